//! The charts with the release's images as their defaults, and the same objects as a plain manifest.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, ensure};
use serde_json::json;

use super::Job;
use crate::failure::Failure;
use crate::shop::install::{CRDS, NAMESPACE, RELEASE};
use crate::tools::{self, list::HELM};
use crate::{command, user};

const NO_IMAGES: &str = "\nimages: {}\n";
/// Without a cluster, Helm assumes a version that the charts may refuse.
const OLDEST_KUBERNETES: &str = "--kube-version=1.30.0";

pub(super) struct Charts<'a> {
    job: &'a Job<'a>,
    helm: PathBuf,
}

impl<'a> Charts<'a> {
    pub fn new(job: &'a Job<'a>) -> Result<Self> {
        tools::ensure(job.place, &[&HELM], &job.log, &|_| ())?;
        let helm = tools::path(job.place, &HELM)?;
        Ok(Self { job, helm })
    }

    fn helm(&self, args: &[&str]) -> Command {
        let mut helm = user::command(&self.helm);
        helm.current_dir(self.job.folder).args(args);
        helm
    }

    fn on_registry(&self, args: &[&str]) -> Command {
        let mut helm = self.helm(args);
        helm.args(self.job.plain_http.then_some("--plain-http"));
        helm
    }

    fn repository(&self) -> String {
        format!("{}/charts", self.job.registry)
    }

    fn archive(&self, chart: &str) -> String {
        format!("{chart}-{}.tgz", self.job.version)
    }

    /// A registry that cannot say whether it has the version stops the release too.
    pub fn require_new_version(&self) -> Result<()> {
        let (chart, version) = (format!("oci://{}/{RELEASE}", self.repository()), &self.job.version);
        let shown = self
            .on_registry(&["show", "chart", &chart, "--version", version])
            .output()?;
        let answer = String::from_utf8_lossy(&shown.stderr);
        let failure = match shown.status.success() {
            true => Failure::new(format!("{chart} already has version {version}")).way_out("choose another --version"),
            false if answer.contains("not found") => return Ok(()),
            false => Failure::new(format!("cannot find out whether {chart} has version {version}"))
                .detail(answer.trim())
                .way_out("check --registry, and log in with docker login or helm registry login"),
        };
        Err(failure.into())
    }

    pub fn package(&self, images: &BTreeMap<String, String>) -> Result<()> {
        let (job, copy) = (self.job, tempfile::tempdir()?);
        user::chown(copy.path())?;
        let mut cp = user::command("cp");
        cp.arg("-RL").arg(job.place.checkout.join("charts/.")).arg(copy.path());
        command::logged(&mut cp, &job.log)?;
        let values = copy.path().join(RELEASE).join("values.yaml");
        std::fs::write(&values, with_images(&std::fs::read_to_string(&values)?, images)?)?;
        job.write(
            "images.txt",
            &String::from_iter(images.values().map(|it| format!("{it}\n"))),
        )?;

        let mut manifest = format!("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {NAMESPACE}\n");
        for chart in [CRDS, RELEASE] {
            let mut helm = self.helm(&["package", "--version", &job.version, "--app-version", &job.version]);
            command::logged(helm.arg(copy.path().join(chart)), &job.log)?;
            let template = [
                "template",
                chart,
                &self.archive(chart),
                "-n",
                NAMESPACE,
                OLDEST_KUBERNETES,
            ];
            manifest += &command::output(&mut self.helm(&template))?;
        }
        job.write("install.yaml", &manifest)
    }

    /// Returns its reference.
    pub fn push(&self, chart: &str) -> Result<String> {
        let repository = self.repository();
        let mut helm = self.on_registry(&["push", &self.archive(chart), &format!("oci://{repository}")]);
        command::logged(&mut helm, &self.job.log)?;
        Ok(format!("{repository}/{chart}:{}", self.job.version))
    }
}

/// Edits the text, so that `helm show values` keeps the comments.
fn with_images(values: &str, images: &BTreeMap<String, String>) -> Result<String> {
    ensure!(values.contains(NO_IMAGES), "values.yaml lacks the line `images: {{}}`");
    let entries = String::from_iter(
        images
            .iter()
            .map(|(name, image)| format!("  {name}: {}\n", json!(image))),
    );
    Ok(values.replace(NO_IMAGES, &format!("\nimages:\n{entries}")))
}
