//! The programs that the embedded cluster, the images and the tests need, kept in the cache. A program is downloaded where
//! conda-forge or Debian has built it for this machine, and compiled from its Go module otherwise.

mod go;
pub mod kubernetes;
pub mod list;
pub mod node;
mod prebuilt;
pub mod python;
pub mod servers;
pub mod supply_chain;
pub mod viewer;
pub mod web;

use std::path::{Path, PathBuf};

use anyhow::Result;

use crate::choice;
use crate::place::Place;
use kubernetes::Kubernetes;
use list::Tool;

/// Where a tool's binary is or will be, for this checkout's version of Kubernetes.
pub fn path(place: &Place, tool: &Tool) -> Result<PathBuf> {
    path_for(place, choice::kubernetes(place), tool)
}

pub fn path_for(place: &Place, kubernetes: Kubernetes, tool: &Tool) -> Result<PathBuf> {
    match prebuilt::find(tool.name, kubernetes)? {
        Some(package) => Ok(package.program(&place.tools(), tool.name)),
        None => go::path(place, tool),
    }
}

/// The tools that are not installed yet.
pub fn missing<'a>(place: &Place, tools: &[&'a Tool]) -> Result<Vec<&'a Tool>> {
    let mut missing = Vec::new();
    for tool in tools {
        if !path(place, tool)?.is_file() {
            missing.push(*tool);
        }
    }
    Ok(missing)
}

/// Installs those that are missing, and reports what it is doing.
pub fn ensure(place: &Place, tools: &[&Tool], log: &Path, say: &dyn Fn(&str)) -> Result<()> {
    ensure_for(place, choice::kubernetes(place), tools, log, say)
}

pub fn ensure_for(
    place: &Place,
    kubernetes: Kubernetes,
    tools: &[&Tool],
    log: &Path,
    say: &dyn Fn(&str),
) -> Result<()> {
    let is_missing = |tool: &Tool| path_for(place, kubernetes, tool).map(|file| !file.is_file());
    // Downloads come first, because they fail soonest.
    for tool in tools {
        if let Some(package) = prebuilt::find(tool.name, kubernetes)?
            && is_missing(tool)?
        {
            say(&format!("downloading {}", tool.name));
            package.install(&place.tools(), log)?;
        }
    }
    for tool in tools {
        if is_missing(tool)? {
            say(&format!("compiling {}", tool.name));
            go::build(place, tool, log)?;
        }
    }
    Ok(())
}

/// The pinned version, such as `v1.34.3`; empty for the project's own programs.
pub fn version(place: &Place, tool: &Tool) -> Result<String> {
    match prebuilt::find(tool.name, choice::kubernetes(place))? {
        Some(package) => Ok(format!("v{}", package.version)),
        None => go::version(place, tool),
    }
}
