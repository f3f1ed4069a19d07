//! The demo's backups, which go to a bucket in its own object store.

use std::fs::File;
use std::io::Read;

use anyhow::Result;
use serde_json::{Value, json};

use super::demo::{self, NAME, NAMESPACE};
use crate::kube::Kube;

const BUCKET: &str = "archive";
const KEY_SECRET: &str = "demo-backup-key";

pub fn add_to(spec: &mut Value) {
    if let Some(buckets) = spec["storage"]["buckets"].as_array_mut() {
        buckets.push(json!(BUCKET));
    }
    spec["backup"] = json!({"bucket": BUCKET, "keySecretRef": {"name": KEY_SECRET}});
}

/// An existing key is kept, because the backups that were encrypted with it cannot be read with another.
pub fn ensure_key(kube: &Kube) -> Result<()> {
    if kube.get(NAMESPACE, "secret", KEY_SECRET)?.is_some() {
        return Ok(());
    }
    let mut bytes = [0; 32];
    File::open("/dev/urandom")?.read_exact(&mut bytes)?;
    let key = String::from_iter(bytes.map(|byte| format!("{byte:02x}")));
    kube.apply(&[json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": KEY_SECRET, "namespace": NAMESPACE},
        "stringData": {"encryption-key": key},
    })])
}

/// Returns whether they were enabled. Backups that the user configured are left alone, and so is the bucket.
pub fn disable(kube: &Kube) -> Result<bool> {
    let is_enabled = demo::get(kube)?.is_some_and(|shop| shop["spec"]["backup"]["keySecretRef"]["name"] == KEY_SECRET);
    if is_enabled {
        let patch = r#"--patch={"spec":{"backup":null}}"#;
        kube.run(&["-n", NAMESPACE, "patch", "shopdeployment", NAME, "--type=merge", patch])?;
    }
    Ok(is_enabled)
}
