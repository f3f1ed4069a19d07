//! A release: images and charts in a registry, signed and pinned by digest, and a folder with everything else.
//! See docs/releases.md.

mod charts;
mod images;
pub mod licences;
mod plugin;
mod sbom;
mod signing;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use sha2::{Digest, Sha256};

use crate::architecture::Architecture;
use crate::failure::Failure;
use crate::place::Place;
use crate::shop::install::{CRDS, RELEASE};
use crate::user;
use crate::verbs::release::Release;
use charts::Charts;
use signing::Signer;

pub const CHECKSUMS: &str = "SHA256SUMS";

/// What all parts of a release share.
struct Job<'a> {
    place: &'a Place,
    registry: &'a str,
    plain_http: bool,
    version: String,
    architectures: BTreeSet<Architecture>,
    folder: &'a Path,
    log: PathBuf,
}

/// Returns the reference of the operator's chart. It is pushed last, so that a failed release can be repeated with its version.
pub fn publish(place: &Place, flags: &Release, say: &dyn Fn(&str)) -> Result<String> {
    let out = std::path::absolute(&flags.out)?;
    if out.exists() && !out.read_dir().is_ok_and(|mut entries| entries.next().is_none()) {
        let failure = Failure::new(format!("{} exists and is not an empty folder", out.display()));
        return Err(failure.way_out("choose another folder with --out").into());
    }
    user::make_folder(&out)?;
    let job = Job {
        place,
        registry: flags.registry.trim_end_matches('/'),
        plain_http: crate::verbs::images::is_embedded(&flags.registry),
        version: flags.version.to_string(),
        architectures: flags.arch.iter().copied().collect(),
        folder: &out,
        log: place.log("publish"),
    };
    let _ = std::fs::remove_file(&job.log);
    let (signer, charts) = prepare(&job, flags, say).inspect_err(|_| job.discard_files())?;
    let reference = charts.push(RELEASE).inspect_err(|_| job.discard_files())?;
    let signed = signer.pin(&reference).and_then(|it| signer.sign(&it).map(|()| it));
    signed.with_context(|| format!("the release is complete, but you must sign {reference} with cosign sign"))
}

/// Everything but the operator's chart in the registry.
fn prepare<'a>(job: &'a Job<'a>, flags: &Release, say: &dyn Fn(&str)) -> Result<(Signer<'a>, Charts<'a>)> {
    say("checking the key, the version and the licences");
    let mut foreign = job.architectures.iter().filter(|it| **it != Architecture::HOST);
    foreign.try_for_each(|it| it.require_tools())?;
    let signer = Signer::new(job, &flags.key, flags.password_file.as_deref())?;
    let charts = Charts::new(job)?;
    charts.require_new_version()?;
    licences::check(job.place)?;

    let pinned = images::publish(job, &signer, say)?;
    say("packaging the charts and the plugin");
    sbom::of_sources(job)?;
    charts.package(&pinned)?;
    plugin::package(job, flags.download_url.as_deref())?;
    job.write(CHECKSUMS, &checksums(job.folder)?)?;
    signer.sign_file(CHECKSUMS)?;
    signer.sign(&signer.pin(&charts.push(CRDS)?)?)?;
    Ok((signer, charts))
}

impl Job<'_> {
    /// The folder was empty at the start, and must be so for the next attempt.
    fn discard_files(&self) {
        for entry in self.folder.read_dir().into_iter().flatten().flatten() {
            let _ = std::fs::remove_file(entry.path());
        }
    }

    fn write(&self, name: &str, text: &str) -> Result<()> {
        let file = self.folder.join(name);
        std::fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
        user::chown(&file)
    }
}

/// In the format of `sha256sum`.
fn checksums(folder: &Path) -> Result<String> {
    let mut lines = BTreeMap::new();
    for entry in folder.read_dir()? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        lines.insert(name.clone(), format!("{}  {name}\n", sha256(&entry.path())?));
    }
    Ok(lines.into_values().collect())
}

fn sha256(file: &Path) -> Result<String> {
    let content = std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
    Ok(Sha256::digest(content)
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect())
}
