//! `./shop images`: builds all images, pushes them to the running registry if there is one, lists them.

use anyhow::{Context, Result};
use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::architecture::Architecture;
use crate::images::{self, Built, Request};
use crate::place::{Build, Place};
use crate::screen::{self, Screen};

#[derive(clap::Args, Debug)]
pub struct Images {
    /// Push to this registry instead of the embedded cluster's, e.g. registry.example.com/team
    #[arg(long)]
    pub registry: Option<String>,
    /// Write the image references to this file, as values for the shop-operator Helm chart
    #[arg(long)]
    pub values: Option<PathBuf>,
    /// Rebuild all images with the latest security updates, under new tags; commit images/refreshed afterwards
    #[arg(long)]
    pub refresh: bool,
    /// Build for this CPU architecture; another one than this machine's is built under emulation
    #[arg(long, default_value_t = Architecture::HOST)]
    pub arch: Architecture,
    /// Compile in a container, so that this machine needs only docker or podman
    #[arg(long)]
    pub in_container: bool,
    /// Write a build context for each image to this new folder, and build no image
    #[arg(long, hide = true)]
    pub contexts: Option<PathBuf>,
}

pub fn run(place: &Place, flags: &Images) -> Result<()> {
    anyhow::ensure!(!flags.in_container, "--in-container works only through ./shop");
    let embedded = crate::owner::running(place).is_ok();
    let own = crate::cluster::address::REGISTRY;
    let registry = flags.registry.as_deref().or(embedded.then_some(own));
    let place = &for_registry(place, registry).for_architecture(flags.arch);
    place.build.foreign().map(Architecture::require_tools).transpose()?;
    if flags.refresh {
        images::refresh::request(&place.checkout)?;
    }
    let references = Screen::new(1).step("images", |step| {
        let progress = |text: &str| step.say(text);
        if let Some(folder) = &flags.contexts {
            let references = logged(place, registry, &[], &progress, |it| {
                images::contexts::export(it, folder)
            })?;
            return Ok((references, format!("build contexts in {}", folder.display())));
        }
        let built = self::build(place, registry, &[], &progress)?;
        let text = format!("{} images, {}", built.references.len(), screen::size(built.bytes));
        Ok((built.references, text))
    })?;
    for (name, reference) in &references {
        screen_line!("{name:<16} {reference}");
    }
    if let Some(file) = &flags.values {
        let values = serde_saphyr::to_string(&BTreeMap::from([("images", &references)]))?;
        std::fs::write(file, values).with_context(|| format!("write {}", file.display()))?;
    }
    Ok(())
}

/// Only the embedded registry gets binaries that are not optimised.
pub fn for_registry(place: &Place, registry: Option<&str>) -> Place {
    let build = match registry == Some(crate::cluster::address::REGISTRY) {
        true => place.build,
        false => Build::Release,
    };
    Place { build, ..place.clone() }
}

/// It is the only one that is reached without TLS.
pub fn is_embedded(registry: &str) -> bool {
    registry.split('/').next() == Some(crate::cluster::address::REGISTRY)
}

pub fn build(place: &Place, registry: Option<&str>, skipped: &[&str], progress: &dyn Fn(&str)) -> Result<Built> {
    logged(place, registry, skipped, progress, images::build_and_push)
}

/// The log starts anew, so that its end belongs to this run.
fn logged<T>(
    place: &Place,
    registry: Option<&str>,
    skipped: &[&str],
    progress: &dyn Fn(&str),
    work: impl FnOnce(&Request<'_>) -> Result<T>,
) -> Result<T> {
    let log = place.log("images");
    let _ = std::fs::remove_file(&log);
    let request = Request {
        place,
        registry,
        skipped,
        plain_http: registry.is_some_and(is_embedded),
        log: &log,
        progress,
    };
    work(&request).map_err(|error| {
        if error.downcast_ref::<crate::failure::Failure>().is_some() {
            return error;
        }
        crate::failure::Failure::new(format!("{error:#}"))
            .log(&log)
            .way_out("see the full log for details; run ./shop images to retry")
            .into()
    })
}
