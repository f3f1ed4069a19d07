//! Signatures with a given key. Nothing is sent to Sigstore's public services, because a release may be private.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::Job;
use crate::failure::Failure;
use crate::tools::supply_chain;
use crate::{command, user};

/// The older format is also understood by cosign 2 and by the admission controllers that are built on it.
const OFFLINE: [&str; 4] = [
    "--yes",
    "--tlog-upload=false",
    "--use-signing-config=false",
    "--new-bundle-format=false",
];

pub(super) struct Signer<'a> {
    job: &'a Job<'a>,
    cosign: PathBuf,
    key: PathBuf,
    password: String,
}

impl<'a> Signer<'a> {
    /// Adds the public key to the release, which also shows that the private key can be read.
    pub fn new(job: &'a Job<'a>, key: &Path, password_file: Option<&Path>) -> Result<Self> {
        let read =
            |file: &Path| std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()));
        let password = password_file.map(read).transpose()?.unwrap_or_default();
        let signer = Self {
            job,
            cosign: supply_chain::cosign(job.place, &job.log)?,
            key: std::path::absolute(key)?,
            password: password.trim_end_matches(['\r', '\n']).to_owned(),
        };
        let public = command::output(signer.command("public-key").arg("--key").arg(&signer.key)).map_err(|error| {
            Failure::new(format!("cannot read the signing key {}", key.display()))
                .detail(error.to_string())
                .way_out("create one with cosign generate-key-pair, and pass its password with --password-file")
        })?;
        job.write("cosign.pub", &public)?;
        Ok(signer)
    }

    fn command(&self, verb: &str) -> Command {
        let mut cosign = user::command(&self.cosign);
        cosign.env("COSIGN_PASSWORD", &self.password).arg(verb);
        cosign
    }

    fn on_registry(&self, verb: &str) -> Command {
        let mut cosign = self.command(verb);
        if self.job.plain_http {
            cosign.args(["--allow-http-registry", "--allow-insecure-registry"]);
        }
        cosign
    }

    /// `REPOSITORY:TAG` becomes `REPOSITORY:TAG@DIGEST`.
    pub fn pin(&self, reference: &str) -> Result<String> {
        let found = command::output(self.on_registry("triangulate").args(["--type=digest", reference]))?;
        let (_, digest) = found.trim().split_once('@').context("cosign returned no digest")?;
        Ok(format!("{reference}@{digest}"))
    }

    pub fn sign(&self, pinned: &str) -> Result<()> {
        let mut cosign = self.on_registry("sign");
        command::logged(
            cosign.args(OFFLINE).arg("--key").arg(&self.key).arg(pinned),
            &self.job.log,
        )
    }

    pub fn sign_file(&self, name: &str) -> Result<()> {
        let mut cosign = self.command("sign-blob");
        cosign
            .current_dir(self.job.folder)
            .args(OFFLINE)
            .arg("--key")
            .arg(&self.key);
        command::logged(
            cosign.args([&format!("--output-signature={name}.sig"), name]),
            &self.job.log,
        )
    }
}
