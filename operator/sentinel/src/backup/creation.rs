//! Decides whether an empty database may be created. Restore points at the backup path belong to an earlier shop, which a
//! new one must not silently replace. The operator parses the refusal, which is the last line of the container's log.
//! See docs/decisions/backups.md.

use super::point::POINTS;
use super::repository::{BUCKET_MISSING, PATH_TAKEN, explain};
use super::settings;
use anyhow::Result;
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::process::Command;

/// The exit code of a refusal.
const REFUSED: i32 = 2;

pub fn guard() -> ! {
    let refusal = check().unwrap_or_else(|error| Some(unchecked(&error)));
    if let Some(refusal) = &refusal {
        eprintln!("not created: {refusal}");
    }
    std::process::exit(refusal.map_or(0, |_| REFUSED))
}

fn check() -> Result<Option<String>> {
    let settings = settings()?;
    if !settings.guards_creation {
        return Ok(None);
    }
    // A pod that can restore does not run this command. This one has the new settings, but not yet their Secrets.
    if settings.restore.is_some() {
        return Ok(Some("Restoring: this pod is about to be replaced for a restore".into()));
    }
    // A custom image may lack it, and then takes no backups either.
    let version = Command::new("pgbackrest").arg("version").output();
    if version.is_err_and(|error| error.kind() == ErrorKind::NotFound) {
        return Ok(None);
    }
    let repository = settings.backup.map(|backup| backup.repository);
    Ok(repository.and_then(|repository| refusal(&repository.place, repository.list(POINTS))))
}

/// The reason and the message, unless the path is known to have no restore points.
fn refusal(place: &str, points: Result<BTreeSet<String>>) -> Option<String> {
    match points {
        Ok(points) => Some(format!(
            "{PATH_TAKEN}: see the condition Recoverable; an earlier shop has restore points up to {} at {place}",
            points.last()?
        )),
        Err(error) if explain(&error).0 == BUCKET_MISSING => None,
        Err(error) => Some(unchecked(&error)),
    }
}

fn unchecked(error: &anyhow::Error) -> String {
    let (reason, words) = explain(error);
    format!("{reason}: {words}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use anyhow::anyhow;

    const PLACE: &str = "https://s3.example.com/copies/default/demo";

    #[test]
    fn a_database_is_created_only_if_the_path_is_known_to_have_no_restore_points() {
        assert_eq!(refusal(PLACE, Ok(BTreeSet::new())), None);
        assert_eq!(refusal(PLACE, Err(anyhow!("<Code>NoSuchBucket</Code>"))), None);
        let points = ["20270101T120200Z", "20270101T120000Z"].map(String::from);
        let taken = refusal(PLACE, Ok(points.into())).unwrap();
        assert!(taken.starts_with("PathTaken: "), "{taken}");
        assert!(taken.ends_with(&format!(" 20270101T120200Z at {PLACE}")), "{taken}");
        for (error, reason) in [
            ("key access-key of Secret s3 is missing or empty", "SecretMissing: "),
            ("HTTP request failed with 403", "AccessDenied: "),
            ("the store gives no answer in time", "StoreUnreachable: "),
        ] {
            assert!(refusal(PLACE, Err(anyhow!(error))).unwrap().starts_with(reason));
        }
    }
}
