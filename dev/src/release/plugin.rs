//! The archive of `kubectl-shop` for this machine's architecture, and its krew manifest.

use anyhow::{Context, Result};
use serde_json::json;

use super::Job;
use crate::{command, images, user};

const BINARY: &str = "kubectl-shop";

pub(super) fn package(job: &Job<'_>, download_url: Option<&str>) -> Result<()> {
    let architecture = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    let name = format!("{BINARY}-{}-linux-{architecture}.tar.gz", job.version);
    let (archive, binary) = (job.folder.join(&name), images::program(job.place, BINARY, &job.log)?);
    let mut tar = user::command("bsdtar");
    tar.args(["--uid=0", "--gid=0", "--numeric-owner", "-czf"])
        .arg(&archive);
    tar.arg("-C")
        .arg(binary.parent().context("a binary is in a folder")?)
        .arg(BINARY);
    command::logged(tar.arg("-C").arg(&job.place.checkout).arg("LICENSE"), &job.log)?;
    let manifest = json!({
        "apiVersion": "krew.googlecontainertools.github.com/v1alpha2",
        "kind": "Plugin",
        "metadata": {"name": "shop"},
        "spec": {
            "version": format!("v{}", job.version),
            "shortDescription": "Operate the shops of shop-operator",
            "description": "Plans, inspects, backs up, restores and drills the shops that ShopDeployments describe.",
            "platforms": [{
                "selector": {"matchLabels": {"os": "linux", "arch": architecture}},
                "uri": download_url.map_or(name.clone(), |url| format!("{}/{name}", url.trim_end_matches('/'))),
                "sha256": super::sha256(&archive)?,
                "bin": BINARY,
            }],
        },
    });
    job.write("shop.yaml", &serde_saphyr::to_string(&manifest)?)
}
