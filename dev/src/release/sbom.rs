//! Software bills of materials, in SPDX.

use anyhow::Result;

use super::Job;
use crate::architecture::Architecture;
use crate::tools::supply_chain;
use crate::{command, user};

/// A scan of an image does not see the crates in its binaries or the packages in the storefront's bundle.
const LOCK_FILES: [(&str, &str); 2] = [("rust", "Cargo.lock"), ("storefront", "web/package-lock.json")];

pub(super) fn of_image(job: &Job<'_>, name: &str, architecture: Architecture, reference: &str) -> Result<()> {
    let platform = format!("--platform=linux/{architecture}");
    scan(job, name, &[&format!("registry:{reference}"), &platform])
}

pub(super) fn of_sources(job: &Job<'_>) -> Result<()> {
    let mut files = LOCK_FILES.iter();
    files.try_for_each(|(name, file)| scan(job, name, &[&format!("file:{file}")]))
}

fn scan(job: &Job<'_>, name: &str, source: &[&str]) -> Result<()> {
    let mut syft = user::command(supply_chain::syft(job.place, &job.log)?);
    syft.current_dir(&job.place.checkout)
        .env("SYFT_CHECK_FOR_APP_UPDATE", "false")
        .env("SYFT_FILE_METADATA_SELECTION", "none")
        .env("SYFT_RELATIONSHIPS_PACKAGE_FILE_OWNERSHIP", "false")
        .env("SYFT_REGISTRY_INSECURE_USE_HTTP", job.plain_http.to_string());
    let output = format!("--output=spdx-json={}/{name}.spdx.json", job.folder.display());
    command::logged(syft.args(["scan", &output]).args(source), &job.log)
}
