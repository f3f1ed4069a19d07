//! What is restarted or deleted by hand: workloads, children of the shop, volumes.

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::Admin;

/// `kubectl rollout restart` of any workload of a kind: all its pods are replaced.
pub fn restart_any(admin: &mut Admin<'_>, kind: &str) -> Result<String> {
    let workload = admin.any(kind)?;
    restart(admin, &workload)
}

pub fn restart(admin: &Admin<'_>, workload: &str) -> Result<String> {
    let found: Value = serde_json::from_str(&admin.run(&["get", workload, "-o", "json"])?)?;
    let labels = found["spec"]["selector"]["matchLabels"].as_object();
    let labels = labels.with_context(|| format!("{workload} selects no pods"))?;
    let labels = labels
        .iter()
        .map(|(key, value)| format!("{key}={}", value.as_str().unwrap_or_default()));
    let labels = labels.collect::<Vec<_>>().join(",");
    let before = admin.pods(&labels)?;
    admin.run(&["rollout", "restart", workload])?;
    admin.wait_until_replaced(&labels, &before)?;
    Ok(format!("restart of {workload}"))
}

/// It hands over before it stops.
pub fn delete_primary(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    let pod = admin.any_pod("app.kubernetes.io/component=postgres,role=primary")?;
    let name = pod["metadata"]["name"].as_str().context("a pod has a name")?;
    delete(admin, &format!("pod/{name}"))
}

/// Its container is back before its lock expires, and must not have customers wait for its recovery.
pub fn crash_primary(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    let pod = admin.any_pod("app.kubernetes.io/component=postgres,role=primary")?;
    let name = pod["metadata"]["name"].as_str().context("a pod has a name")?;
    // The command may end with its container.
    let _ = admin.run(&["exec", name, "-c", "postgres", "--", "sh", "-c", "kill -9 -1"]);
    admin.until(&format!("{name} is a standby"), || {
        let is_standby = format!("statefulset.kubernetes.io/pod-name={name},role=replica");
        ensure!(admin.ready(&is_standby)? == 1, "it is not");
        Ok(())
    })?;
    Ok(format!("crash of {name}"))
}

/// The operator makes it again.
pub fn delete_any(admin: &mut Admin<'_>, kind: &str) -> Result<String> {
    let object = admin.any(kind)?;
    delete(admin, &object)
}

pub fn delete(admin: &Admin<'_>, object: &str) -> Result<String> {
    let before = uid(admin, object)?;
    admin.run(&["delete", object, "--wait=false"])?;
    admin.until(&format!("{object} is there again"), || {
        ensure!(uid(admin, object)? != before, "it is still the old one");
        Ok(())
    })?;
    Ok(format!("deletion of {object}"))
}

/// Of one server among several: it comes back empty, and gets from the others what it had.
pub fn lose_volume(admin: &mut Admin<'_>, labels: &str) -> Result<String> {
    admin.wait_until_settled()?;
    let pod = admin.any_pod(labels)?;
    let name = pod["metadata"]["name"].as_str().context("a pod has a name")?;
    let claim = format!("persistentvolumeclaim/data-{name}");
    let before = uid(admin, &claim)?;
    admin.run(&["delete", &claim, "--wait=false"])?;
    admin.run(&["delete", "pod", name, "--timeout=120s"])?;
    let its = format!("statefulset.kubernetes.io/pod-name={name}");
    admin.wait_until_replaced(&its, std::slice::from_ref(&pod))?;
    ensure!(uid(admin, &claim)? != before, "{claim} is still the old one");
    Ok(format!("loss of the volume of {name}"))
}

fn uid(admin: &Admin<'_>, object: &str) -> Result<String> {
    admin.run(&["get", object, "-o", "jsonpath={.metadata.uid}"])
}
