//! A Node.js project of the checkout, built in the cache: its packages in a folder named by the digest of the lock file, and
//! below that each version of its sources. Must not write to the checkout.

use std::fs::File;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use sha2::{Digest, Sha256};

use crate::command;
use crate::failure::Failure;
use crate::place::Place;
use crate::user;

const PINS: [&str; 3] = [".npmrc", "package.json", "package-lock.json"];
const NOT_SOURCES: [&str; 5] = ["node_modules", "dist", "web.tar", "src/api/generated", "README.md"];
const FINISHED: &str = "finished";

/// Paths in the project, with their content.
type Files = Vec<(PathBuf, Vec<u8>)>;

/// Installs, and runs `build.js`, unless the cache has that. Gives the folder.
pub fn build(place: &Place, name: &str, source: &str, say: &dyn Fn(&str)) -> Result<PathBuf> {
    let sources = read(&place.checkout.join(source), Path::new(""))?;
    let mut pins = sources.clone();
    pins.retain(|(path, _)| PINS.iter().any(|name| path == Path::new(name)));
    let packages = place.tools().join(format!("{name}-{}", digest(&pins)));
    let folder = packages.join(digest(&sources));
    let log = place.log(name);
    once(&packages, &pins, || {
        say(&format!("installing the {name}'s packages (first time or changed)"));
        command::logged(user::command("npm").arg("ci").current_dir(&packages), &log).map_err(|_| {
            Failure::new(format!("the {name}'s packages cannot be installed"))
                .way_out("Node.js 26 or newer, npm and a reachable npm registry are needed")
                .log(&log)
                .into()
        })
    })?;
    once(&folder, &sources, || {
        say(&format!("building the {name}"));
        command::logged(user::command("node").arg("build.js").current_dir(&folder), &log)
    })?;
    Ok(folder)
}

/// Changes with whatever reaches its build.
pub fn key(project: &Path) -> Result<String> {
    let mut sources = read(project, Path::new(""))?;
    sources.retain(|(path, _)| !path.starts_with("tests") && !path.starts_with("demo"));
    Ok(digest(&sources))
}

/// Fills the folder and does the work, unless that was finished before. Waits while another process is at it.
fn once(folder: &Path, files: &Files, work: impl FnOnce() -> Result<()>) -> Result<()> {
    user::make_folder(folder)?;
    let lock = File::open(folder)?;
    lock.lock()?;
    if folder.join(FINISHED).is_file() {
        return Ok(());
    }
    for (path, content) in files {
        let file = folder.join(path);
        user::make_folder(file.parent().context("a file lies in a folder")?)?;
        user::write_private(&file, content)?;
    }
    work()?;
    user::write_private(&folder.join(FINISHED), b"")
}

fn read(root: &Path, below: &Path) -> Result<Files> {
    let folder = root.join(below);
    let mut files = Files::new();
    for entry in std::fs::read_dir(&folder).with_context(|| format!("cannot read {}", folder.display()))? {
        let path = below.join(entry?.file_name());
        if NOT_SOURCES.iter().any(|name| path == Path::new(name)) {
            continue;
        }
        let source = root.join(&path);
        if source.is_dir() {
            files.extend(read(root, &path)?);
        } else {
            let content = std::fs::read(&source).with_context(|| format!("cannot read {}", source.display()))?;
            files.push((path, content));
        }
    }
    files.sort();
    Ok(files)
}

fn digest(files: &Files) -> String {
    let mut hash = Sha256::new();
    for (path, content) in files {
        hash.update(path.as_os_str().as_encoded_bytes());
        hash.update(content);
    }
    let bytes = hash.finalize();
    bytes.iter().take(6).map(|byte| format!("{byte:02x}")).collect()
}
