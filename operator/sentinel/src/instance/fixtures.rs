//! A volume in a temporary folder and an API server in memory.

use super::api::{Api, annotation};
use super::bootstrap::Member;
use super::volume::Volume;
use anyhow::Result;
use reqwest::Method;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

pub const SCOPE: &str = "demo-orders-0";
pub const CONFIG: &str = "endpoints/demo-orders-0-config";
pub const SYNC: &str = "endpoints/demo-orders-0-sync";
pub const CONTROL: &str = "postgres/global/pg_control";

/// A path in the volume, and the content.
pub type File = (String, String);

pub fn file(path: &str, content: &str) -> File {
    (path.into(), content.into())
}

/// A data directory, with this control file or with none.
pub fn database(control: Option<String>) -> Vec<File> {
    let control = control.map(|text| file(CONTROL, &text));
    [file("postgres/PG_VERSION", "17")].into_iter().chain(control).collect()
}

#[derive(Clone, Copy)]
pub struct Control {
    pub identifier: &'static str,
    pub state: &'static str,
    pub checkpoint: &'static str,
    pub timeline: &'static str,
}

impl Control {
    pub const YOUNG: Self = Self {
        identifier: "7",
        state: "in production",
        checkpoint: "0/14E0000",
        timeline: "1",
    };
    pub const STANDBY: Self = Self {
        state: "in archive recovery",
        checkpoint: "0/2000080",
        ..Self::YOUNG
    };

    pub fn text(self) -> String {
        format!(
            "Database system identifier:           {}\n\
             Database cluster state:               {}\n\
             Latest checkpoint location:           {}\n\
             Latest checkpoint's TimeLineID:       {}\n",
            self.identifier, self.state, self.checkpoint, self.timeline
        )
    }
}

pub struct Fixture {
    _folder: TempDir,
    pub volume: Volume,
    pub api: Objects,
}

impl Fixture {
    /// Its `pg_controldata` prints the control file.
    pub fn new(files: &[File]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let [root, binaries, scratch] = ["data", "bin", "tmp"].map(|name| folder.path().join(name));
        for path in [&root, &binaries, &scratch] {
            fs::create_dir(path).unwrap();
        }
        for (path, content) in files {
            fs::create_dir_all(root.join(path).parent().unwrap()).unwrap();
            fs::write(root.join(path), content).unwrap();
        }
        let fixture = Self {
            _folder: folder,
            volume: Volume {
                root,
                binaries,
                scratch,
            },
            api: Objects::default(),
        };
        fixture.install("pg_controldata", r#"cat "$1/global/pg_control""#);
        fixture
    }

    /// Another process writes the script. If this one did, a child of a concurrent test could still have the file open
    /// when the script is run, which fails.
    pub fn install(&self, name: &str, script: &str) {
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", r#"printf '#!/bin/sh\n%s\n' "$1" > "$0" && chmod 755 "$0""#]);
        let status = shell.arg(self.volume.binaries.join(name)).arg(script).status();
        assert!(status.unwrap().success());
    }

    pub fn member(&self, name: &str) -> Member<&Objects> {
        Member {
            api: &self.api,
            volume: self.volume.clone(),
            scope: SCOPE.into(),
            name: name.into(),
            follows_other_region: false,
        }
    }

    pub fn set_identifier(&self, identifier: Option<&str>) {
        self.api.set(CONFIG, json!({"initialize": identifier}));
    }

    /// The paths of all files in the volume.
    pub fn files(&self) -> BTreeSet<String> {
        fn below(path: &Path) -> Vec<String> {
            match fs::read_dir(path) {
                Ok(entries) => entries.flat_map(|entry| below(&entry.unwrap().path())).collect(),
                Err(_) => vec![path.display().to_string()],
            }
        }
        let root = format!("{}/", self.volume.root.display());
        below(&self.volume.root)
            .iter()
            .map(|path| path.replace(&root, ""))
            .collect()
    }
}

/// Objects by path. A patch changes only annotations.
#[derive(Default)]
pub struct Objects(pub RefCell<BTreeMap<String, Value>>);

impl Objects {
    pub fn set(&self, path: &str, annotations: Value) {
        let metadata = json!({"resourceVersion": "1", "labels": {"scope": "x"}, "annotations": annotations});
        self.0.borrow_mut().insert(path.into(), json!({"metadata": metadata}));
    }

    pub fn annotation(&self, path: &str, key: &str) -> Option<String> {
        annotation(self.0.borrow().get(path)?, key).map(str::to_owned)
    }
}

impl Api for &Objects {
    async fn send(&self, method: Method, path: &str, body: Option<&Value>) -> Result<Option<Value>> {
        let mut objects = self.0.borrow_mut();
        let Some(body) = body else {
            return Ok(objects.get(path).cloned());
        };
        let metadata = &body["metadata"];
        if method == Method::POST {
            let path = format!("{path}/{}", metadata["name"].as_str().unwrap());
            return Ok(Some(objects.entry(path).or_insert_with(|| body.clone()).clone()));
        }
        let version = metadata.get("resourceVersion");
        let is_current = |object: &&mut Value| version.is_none_or(|it| *it == object["metadata"]["resourceVersion"]);
        Ok(objects.get_mut(path).filter(is_current).map(|object| {
            for (key, value) in metadata["annotations"].as_object().unwrap() {
                object["metadata"]["annotations"][key] = value.clone();
            }
            object.clone()
        }))
    }
}
