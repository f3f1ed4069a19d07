//! Writes the configuration file that this pod's Patroni reads. The file in the ConfigMap is shared by all members, and may
//! be newer than this pod or belong to another release.

use super::rewind;
use super::volume::unless_missing;
use crate::{own_binary, password, replace_file, variable};
use anyhow::{Context, Result};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

const FOLDER: &str = "/etc/patroni";
/// Both files are JSON. The ConfigMap has only the second while the operator is being rolled back to an earlier release.
const SHARED_FILES: [&str; 2] = ["patroni.json", "patroni.yml"];
const OWN_FILE: &str = "/tmp/patroni.yml";

/// Returns the path of the file.
pub fn write() -> Result<&'static str> {
    let binary = own_binary()?;
    rewind::install(&binary)?;
    let shared = read_shared(Path::new(FOLDER))?;
    write_with_password(for_this_pod(shared, &binary, &variable("SHARED_BUFFERS")?))?;
    Ok(OWN_FILE)
}

/// The operator turns this on while the database moves.
pub fn synchronizes_slots() -> Result<bool> {
    let shared = read_shared(Path::new(FOLDER))?;
    Ok(shared["bootstrap"]["dcs"]["postgresql"]["parameters"]["sync_replication_slots"] == "on")
}

/// Whether the cluster copies its database from the other region instead of creating one.
pub fn follows_other_region() -> Result<bool> {
    let shared = read_shared(Path::new(FOLDER))?;
    Ok(shared["bootstrap"]["dcs"]["standby_cluster"]["host"].is_string())
}

pub fn update_password() -> Result<()> {
    let text = fs::read(OWN_FILE).context("Patroni has not started yet")?;
    write_with_password(serde_json::from_slice(&text)?)
}

fn read_shared(folder: &Path) -> Result<Value> {
    let read = |name| unless_missing(&folder.join(name), |path| fs::read(path)).transpose();
    let text = SHARED_FILES.into_iter().find_map(read);
    let text = text.with_context(|| format!("{}/{} is missing", folder.display(), SHARED_FILES[0]))??;
    serde_json::from_slice(&text).context("Patroni's configuration is not valid JSON")
}

/// `shared_buffers` must fit the memory of this pod, and the hooks must be those of this binary.
fn for_this_pod(mut config: Value, binary: &Path, shared_buffers: &str) -> Value {
    let (postgresql, manager) = (&mut config["postgresql"], format!("{} instance", binary.display()));
    postgresql["parameters"]["shared_buffers"] = json!(shared_buffers);
    postgresql["bin_name"] = json!({"pg_rewind": rewind::LINK});
    let callback = format!("{manager} callback");
    postgresql["callbacks"] = json!({"on_start": callback, "on_restart": callback, "on_role_change": callback});
    // A primary that has lost its lock must stop soon, even if the hook hangs on the disk.
    postgresql["before_stop"] = json!(format!("/usr/bin/timeout 2 {manager} before-stop"));
    config
}

fn write_with_password(mut config: Value) -> Result<()> {
    let (user, password) = (variable("REST_USER")?, password("postgres-patroni")?);
    config["restapi"]["authentication"] = json!({"username": user, "password": password});
    replace_file(Path::new(OWN_FILE), &serde_json::to_string_pretty(&config)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_pod_keeps_the_buffers_that_fit_its_memory() {
        let newer = json!({"postgresql": {"parameters": {"shared_buffers": "8GB", "ssl": "on"}}});
        let own = for_this_pod(newer, Path::new("/bin/shop-sentinel"), "128MB");
        let expected = json!({"shared_buffers": "128MB", "ssl": "on"});
        assert_eq!(own["postgresql"]["parameters"], expected);
    }

    #[test]
    fn after_a_rollback_the_file_of_the_earlier_release_is_used_without_its_scripts() {
        let folder = tempfile::tempdir().unwrap();
        assert!(read_shared(folder.path()).is_err());
        let script = "/bin/bash /etc/patroni/switchover.sh";
        let earlier = json!({"scope": "old", "postgresql": {"callbacks": {"on_stop": script}, "before_stop": script}});
        fs::write(folder.path().join("patroni.yml"), earlier.to_string()).unwrap();
        let own = for_this_pod(read_shared(folder.path()).unwrap(), Path::new("/bin/sentinel"), "1MB");
        assert_eq!(own["scope"], "old");
        assert_eq!(
            own["postgresql"]["callbacks"]["on_start"],
            "/bin/sentinel instance callback"
        );
        assert!(!own.to_string().contains(script), "{own}");
        fs::write(folder.path().join("patroni.json"), r#"{"scope": "new"}"#).unwrap();
        assert_eq!(read_shared(folder.path()).unwrap()["scope"], "new");
    }
}
