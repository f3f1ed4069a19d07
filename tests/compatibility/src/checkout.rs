//! Reads the files of the checkout without git. Paths are relative to its root.

use anyhow::{Context, Result};
use serde_json::Value;
use std::path::{Path, PathBuf};

const SKIPPED: [&str; 5] = [".git", ".shop", "dist", "node_modules", "target"];

/// Checkouts may share a target directory, so the path that cargo passes at run time comes first.
pub fn root() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    PathBuf::from(package).join("../..")
}

pub fn read(path: &str) -> Result<String> {
    std::fs::read_to_string(root().join(path)).with_context(|| format!("cannot read {path}"))
}

pub fn read_json(path: &str) -> Result<Value> {
    serde_json::from_str(&read(path)?).with_context(|| format!("{path} is not JSON"))
}

/// The file `path`, or all files below the directory `path`, sorted. An empty path stands for the whole checkout.
/// Build output and symbolic links are left out.
pub fn files(path: &str) -> Result<Vec<String>> {
    if root().join(path).is_file() {
        return Ok(vec![path.to_owned()]);
    }
    let mut found = Vec::new();
    collect(Path::new(path), &mut found).with_context(|| format!("cannot list {path}"))?;
    found.sort();
    Ok(found)
}

fn collect(directory: &Path, found: &mut Vec<String>) -> std::io::Result<()> {
    for entry in std::fs::read_dir(root().join(directory))? {
        let entry = entry?;
        let (name, kind) = (entry.file_name(), entry.file_type()?);
        if SKIPPED.iter().any(|skipped| name == *skipped) {
            continue;
        }
        let path = directory.join(name);
        if kind.is_dir() {
            collect(&path, found)?;
        } else if kind.is_file() {
            found.push(path.to_string_lossy().into_owned());
        }
    }
    Ok(())
}
