//! A folder in a bucket, through pgBackRest. Keys are read for each command, so they may be changed while a pod runs.

use super::chain::Backup;
use super::{DATA, output, read_if_there};
use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

/// Seconds for a question. After a failure pgBackRest tries again for `io-timeout`, and only then tells why.
const PATIENCE: u32 = 40;
/// Where asynchronous archiving notes the files that it has stored.
pub const SPOOL: &str = "/tmp/pgbackrest";

#[derive(Clone, Debug, Deserialize)]
pub struct Repository {
    /// `orders-0`
    pub stanza: String,
    /// Its URL.
    pub place: String,
    /// Those of pgBackRest.
    options: BTreeMap<String, String>,
    /// More of them, each with the file that holds it and its Secret in words.
    secrets: BTreeMap<String, (String, String)>,
    /// A file with those to trust, if it exists.
    authorities: String,
    optional_secret: Option<OptionalSecret>,
    /// How many files are transferred at once. The settings of earlier releases lack it.
    processes: Option<u16>,
}

/// An option that is set from a file if that exists. It then replaces an entry of `secrets` for the same option.
#[derive(Clone, Debug, Deserialize)]
struct OptionalSecret {
    option: String,
    file: String,
    implies: BTreeMap<String, String>,
}

impl Repository {
    pub fn database(&self) -> &str {
        self.stanza.rsplit_once('-').map_or("", |(name, _)| name)
    }

    pub fn processes(&self) -> u16 {
        self.processes.unwrap_or(2)
    }

    /// All options that the operator has chosen, with the present contents of the Secrets.
    fn options(&self) -> Result<BTreeMap<String, String>> {
        let read = |file: &str| {
            anyhow::Ok(
                read_if_there(file)?
                    .map(|it| it.trim().to_owned())
                    .filter(|it| !it.is_empty()),
            )
        };
        let mut options = self.options.clone();
        if let Some(secret) = &self.optional_secret
            && let Some(value) = read(&secret.file)?
        {
            options.insert(secret.option.clone(), value);
            options.extend(secret.implies.clone());
        }
        for (name, (file, words)) in &self.secrets {
            if !options.contains_key(name) {
                options.insert(
                    name.clone(),
                    read(file)?.with_context(|| format!("{words} {IS_MISSING}"))?,
                );
            }
        }
        Ok(options)
    }

    /// It ends after so many `seconds`, unless they are 0.
    pub fn command(&self, seconds: u32, arguments: &[&str]) -> Result<Command> {
        let mut command = Command::new("timeout");
        // So that it ends with the group of our processes.
        command.args((seconds == 0).then_some("--foreground"));
        command.args([&seconds.to_string(), "pgbackrest"]).args(arguments);
        let mut set = |name: &str, value: &str| {
            command.env(format!("PGBACKREST_{}", name.replace('-', "_").to_uppercase()), value);
        };
        for (name, value) in [
            ("stanza", self.stanza.as_str()),
            ("pg1-path", DATA),
            ("pg1-port", &crate::variable("PGPORT")?),
            ("repo1-type", "s3"),
            ("repo1-s3-uri-style", "path"),
            ("repo1-cipher-type", "aes-256-cbc"),
            ("repo1-bundle", "y"),
            ("repo1-block", "y"),
            // Each file in blocks costs a restore requests of its own, and a database has hundreds of small ones.
            ("repo1-block-size-map", "2MiB=32KiB:128MiB=64KiB"),
            ("compress-type", "zst"),
            ("io-timeout", if seconds == 0 { "60" } else { "10" }),
            ("log-level-file", "off"),
            ("log-level-console", "off"),
            ("log-level-stderr", "warn"),
            ("spool-path", SPOOL),
        ] {
            set(name, value);
        }
        self.options()?.iter().for_each(|(name, value)| set(name, value));
        if std::fs::exists(&self.authorities)? {
            set("repo1-storage-ca-file", &self.authorities);
        }
        Ok(command)
    }

    pub fn ask(&self, arguments: &[&str]) -> Result<String> {
        output(&mut self.command(PATIENCE, arguments)?, "")
    }

    pub fn list(&self, folder: &str) -> Result<BTreeSet<String>> {
        Ok(self.ask(&["repo-ls", folder])?.lines().map(str::to_owned).collect())
    }

    /// Files of ours hold no secret, and are not encrypted.
    pub fn get(&self, file: &str) -> Result<String> {
        self.ask(&["repo-get", "--raw", file])
    }

    pub fn put(&self, file: &str, text: &str) -> Result<()> {
        output(&mut self.command(PATIENCE, &["repo-put", "--raw", file])?, text).map(drop)
    }

    /// The folder of the archive, and the backups, oldest first. `None`: the stanza is not made yet.
    pub fn info(&self) -> Result<Option<(String, Vec<Backup>)>> {
        // With a wrong key it quotes what it has decrypted.
        let told =
            serde_json::from_str::<Value>(&self.ask(&["info", "--output=json"])?.replace(char::is_control, " "))?;
        let status = &told[0]["repo"][0]["status"];
        // 0 is well, 2 has no backup, 1 and 3 lack the stanza or its files.
        let code = status["code"].as_u64();
        ensure!(
            matches!(code, Some(0..=3)),
            "{}",
            status["message"].as_str().unwrap_or_default()
        );
        let Some(archive) = told[0]["archive"][0]["id"].as_str() else {
            return Ok(None);
        };
        Ok(Some((
            format!("archive/{}/{archive}", self.stanza),
            Vec::deserialize(&told[0]["backup"])?,
        )))
    }
}

pub const BUCKET_MISSING: &str = "BucketMissing";
pub const PATH_TAKEN: &str = "PathTaken";

const IS_MISSING: &str = "is missing or empty";
pub const HAS_EXPIRED: &str = "has expired or never was";
pub const IS_DAMAGED: &str = "is damaged";
pub const HAS_NO_ROOM: &str = "the volume is too small";
pub const IS_TAKEN: &str = "the backups of another database are there: choose another path";
pub const STORE_FULL: &str = "StoreFull";
pub const STORE_FAILS: &str = "StoreFails";

/// The reason for the condition `Recoverable` or `Restored`, and a message that stays the same while the cause does.
pub fn explain(error: &anyhow::Error) -> (&'static str, String) {
    let text = format!("{error:#}");
    let known: [(&[&str], _, _); 13] = [
        (&[HAS_NO_ROOM], "VolumeTooSmall", None),
        (&[IS_DAMAGED], "BackupDamaged", None),
        (&[HAS_EXPIRED, "no restore point at"], "PointExpired", None),
        (&[IS_MISSING], "SecretMissing", None),
        (
            &["service-account.json' for read"],
            "SecretMissing",
            Some("the store's Secret has no entry service-account.json"),
        ),
        (
            &["'AWS_WEB_IDENTITY_TOKEN_FILE' are not set"],
            "AccessDenied",
            Some("the pod has no workload identity: check the annotations of its ServiceAccount"),
        ),
        (
            &["NoSuchBucket", "ContainerNotFound", "bucket does not exist"],
            BUCKET_MISSING,
            Some("the store has no such bucket"),
        ),
        (
            &["QuotaExceeded", "[507]", "StorageFull", "No space left"],
            STORE_FULL,
            Some("the store is full"),
        ),
        (
            &["[ServiceError]"],
            STORE_FAILS,
            Some("the store returns server errors: it may be full"),
        ),
        (
            &[
                "with 403",
                "with 401",
                "unable to get authentication token",
                "InvalidIdentityToken",
            ],
            "AccessDenied",
            Some("the store refuses the credentials"),
        ),
        (
            &["CryptoError", "FormatError"],
            "WrongKey",
            Some("the encryption key cannot decrypt the existing backups"),
        ),
        (&[IS_TAKEN, "do not match the database"], PATH_TAKEN, Some(IS_TAKEN)),
        (
            &[
                "no answer in time",
                "unable to connect",
                "unable to get address",
                "timeout ",
            ],
            "StoreUnreachable",
            None,
        ),
    ];
    // It is a CryptoError too.
    let is_untrusted = text.contains("certificate");
    let found = known
        .iter()
        .find(|(marks, ..)| marks.iter().any(|mark| text.contains(mark)));
    // What follows are the request's headers, and further tries.
    let end = ["***", "[RETRY", "\n"].iter().filter_map(|mark| text.find(mark)).min();
    let first = String::from_iter(text[..end.unwrap_or(text.len())].trim().chars().take(300));
    match found {
        _ if is_untrusted && !text.contains(IS_MISSING) => ("StoreUnreachable", first),
        Some((_, reason, words)) => (reason, words.map_or(first, str::to_owned)),
        None => ("BackupFailed", first),
    }
}

#[cfg(test)]
mod tests {
    use super::Repository;
    use serde_json::{from_value, json};

    #[test]
    fn an_optional_secret_replaces_the_required_one_only_while_it_exists() {
        let folder = tempfile::tempdir().unwrap();
        let [key, token] = ["key", "token"].map(|name| folder.path().join(name));
        let repository = json!({"stanza": "", "place": "", "options": {}, "authorities": "",
            "secrets": {"key": [key, "the key"]},
            "optional_secret": {"option": "key", "file": token, "implies": {"type": "sas"}}});
        let repository: Repository = from_value(repository).unwrap();
        assert_eq!(
            repository.options().unwrap_err().to_string(),
            "the key is missing or empty"
        );
        std::fs::write(key, "shared\n").unwrap();
        assert_eq!(json!(repository.options().unwrap()), json!({"key": "shared"}));
        std::fs::write(token, "signed").unwrap();
        assert_eq!(
            json!(repository.options().unwrap()),
            json!({"key": "signed", "type": "sas"})
        );
    }

    #[test]
    fn what_pgbackrest_says_has_a_reason_and_no_changing_details() {
        for (said, reason) in [
            (
                "HTTP request failed with 404 (Not Found):\n*** Path/Query ***: 1234ms <Code>NoSuchBucket</Code>",
                "BucketMissing",
            ),
            (
                "[HostConnectError] unable to connect to 's3:7071'\n [HostConnectError] on retry at 1234ms",
                "StoreUnreachable",
            ),
            (
                "repo1: [ServiceError] [500] Internal Server Error [ServiceError] on 9 retries from 265-1234ms",
                "StoreFails",
            ),
            (
                "[CryptoError] unable to verify certificate presented by 's3:443'",
                "StoreUnreachable",
            ),
            ("[FormatError] unable to load info file", "WrongKey"),
            (
                "[ProtocolError] unable to get authentication token: [invalid_grant] Invalid JWT Signature.",
                "AccessDenied",
            ),
            (
                "[055]: unable to open missing file '/store/service-account.json' for read",
                "SecretMissing",
            ),
            (
                "option 'repo1-s3-key-type' is 'web-id' but 'AWS_ROLE_ARN' and 'AWS_WEB_IDENTITY_TOKEN_FILE' are not set",
                "AccessDenied",
            ),
        ] {
            let told = super::explain(&anyhow::anyhow!(said));
            assert!(told.0 == reason && !told.1.contains("1234ms"), "{told:?}");
        }
    }
}
