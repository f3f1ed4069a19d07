//! cosign and syft. They are not in the Go module of the other tools, whose dependencies they would change.

use std::path::{Path, PathBuf};

use anyhow::Result;

use super::kubernetes::Kubernetes;
use super::prebuilt;
use crate::place::Place;
use crate::{command, user};

pub fn cosign(place: &Place, log: &Path) -> Result<PathBuf> {
    ensure(place, "cosign", "github.com/sigstore/cosign/v3/cmd/cosign@v3.0.4", log)
}

pub fn syft(place: &Place, log: &Path) -> Result<PathBuf> {
    ensure(place, "syft", "github.com/anchore/syft/cmd/syft@v1.44.0", log)
}

/// `source` is compiled on machines for which no package is pinned.
fn ensure(place: &Place, name: &str, source: &str, log: &Path) -> Result<PathBuf> {
    let tools = place.tools();
    if let Some(package) = prebuilt::find(name, Kubernetes::DEFAULT)? {
        let program = package.program(&tools, name);
        if !program.is_file() {
            package.install(&tools, log)?;
        }
        return Ok(program);
    }
    let folder = tools.join(source.rsplit('/').next().unwrap_or(name));
    if !folder.join(name).is_file() {
        user::make_folder(&folder)?;
        command::logged(user::command("go").env("GOBIN", &folder).args(["install", source]), log)?;
    }
    Ok(folder.join(name))
}
