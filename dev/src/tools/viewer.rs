//! The viewer of dev/viewer, built in the cache.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use serde_json::Value;

use super::node;
use crate::command;
use crate::place::Place;
use crate::user;

pub struct Viewer {
    folder: PathBuf,
}

impl Viewer {
    /// Installs and builds what is not in the cache yet.
    pub fn ensure(place: &Place, say: &dyn Fn(&str)) -> Result<Viewer> {
        let folder = node::build(place, "viewer", "dev/viewer", say)?;
        Ok(Viewer { folder })
    }

    /// One of the tasks in dev/viewer/main.ts.
    pub fn task(&self, name: &str, settings: &Value) -> Command {
        let mut node = user::command("node");
        node.arg(self.folder.join("dist/main.js"));
        node.args([name, &settings.to_string()]);
        node
    }

    pub fn check_types(&self, log: &Path) -> Result<()> {
        let mut compiler = user::command(self.folder.join("../node_modules/.bin/tsc"));
        command::logged(compiler.current_dir(&self.folder), log)
    }
}
