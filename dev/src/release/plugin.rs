//! The archives of `kubectl-shop`, one for each architecture, and their krew manifest.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::Job;
use crate::architecture::Architecture;
use crate::{command, images, user};

const BINARY: &str = "kubectl-shop";

pub(super) fn package(job: &Job<'_>, download_url: Option<&str>) -> Result<()> {
    let platforms = job.architectures.iter().map(|it| platform(job, *it, download_url));
    let platforms: Vec<Value> = platforms.collect::<Result<_>>()?;
    let manifest = json!({
        "apiVersion": "krew.googlecontainertools.github.com/v1alpha2",
        "kind": "Plugin",
        "metadata": {"name": "shop"},
        "spec": {
            "version": format!("v{}", job.version),
            "shortDescription": "Operate the shops of shop-operator",
            "description": "Plans, inspects, backs up, restores and drills the shops that ShopDeployments describe.",
            "platforms": platforms,
        },
    });
    job.write("shop.yaml", &serde_saphyr::to_string(&manifest)?)
}

/// Writes the archive, and returns its entry in the manifest.
fn platform(job: &Job<'_>, architecture: Architecture, download_url: Option<&str>) -> Result<Value> {
    let name = format!("{BINARY}-{}-linux-{architecture}.tar.gz", job.version);
    let (archive, binary) = (
        job.folder.join(&name),
        images::program(&job.place.for_architecture(architecture), BINARY, &job.log)?,
    );
    let mut tar = user::command("bsdtar");
    tar.args(["--uid=0", "--gid=0", "--numeric-owner", "-czf"])
        .arg(&archive);
    tar.arg("-C")
        .arg(binary.parent().context("a binary is in a folder")?)
        .arg(BINARY);
    command::logged(tar.arg("-C").arg(&job.place.checkout).arg("LICENSE"), &job.log)?;
    Ok(json!({
        "selector": {"matchLabels": {"os": "linux", "arch": architecture.to_string()}},
        "uri": download_url.map_or(name.clone(), |url| format!("{}/{name}", url.trim_end_matches('/'))),
        "sha256": super::sha256(&archive)?,
        "bin": BINARY,
    }))
}
