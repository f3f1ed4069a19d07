//! Edits of the spec as people make them: mistyped, good and refused ones. The `Admin` takes them back, which is an
//! edit as well: what was restarted for more memory is restarted for less.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::{Admin, object, of_engine};
use shop_dev::kube;
use shop_dev::shop::demo::NAME;

/// Those an order passes.
const SERVICES: &[&str] = &["user", "product", "order", "inventory", "payment"];
const DATABASES: &[&str] = &["catalog", "orders", "payments"];
/// More than any engine of a small shop has.
const MEMORY: &str = "1100Mi";

pub fn mistype_image(admin: &mut Admin<'_>, engine: &str) -> Result<String> {
    mistype(admin, &of_engine(engine), |image| json!({engine: {"image": image}}))
}

pub fn mistype_service_image(admin: &mut Admin<'_>) -> Result<String> {
    let service = any(admin, SERVICES)?;
    mistype(
        admin,
        &of_service(service),
        |image| json!({"services": {service: {"image": image}}}),
    )
}

/// A tag that nobody pushed: the status names it, and a pod that is deleted meanwhile comes back as it was.
fn mistype(admin: &mut Admin<'_>, labels: &str, change: impl Fn(&str) -> Value) -> Result<String> {
    admin.wait_until_settled()?;
    let (pod, before) = (admin.any_pod(labels)?, admin.ready(labels)?);
    let name = pod["metadata"]["name"].as_str().context("a pod has a name")?;
    let image = pod["spec"]["containers"][0]["image"].as_str();
    let mistyped = format!("{}-mistyped", image.context("a container has an image")?);
    admin.edit(&change(&mistyped))?;
    admin.until("the status names the mistyped image", || {
        let shop = admin.shop()?;
        let status = shop["status"].to_string();
        ensure!(status.contains(&mistyped), "{}", shop["status"]["message"]);
        Ok(())
    })?;
    admin.run(&["delete", "pod", name, "--timeout=120s"])?;
    admin.until(&format!("{name} has a successor"), || {
        let ready = admin.ready(labels)?;
        ensure!(ready >= before, "{ready} of {before} are ready");
        Ok(())
    })?;
    Ok(format!("deletion of {name} while its image is mistyped"))
}

pub fn resize(admin: &mut Admin<'_>, engine: &str) -> Result<String> {
    restarting(admin, &of_engine(engine), &json!({engine: memory()}))?;
    Ok(format!("more memory for {engine}"))
}

pub fn resize_database(admin: &mut Admin<'_>) -> Result<String> {
    let database = any(admin, DATABASES)?;
    let change = json!({"postgres": {database: memory()}});
    restarting(admin, &of_database(database), &change)?;
    Ok(format!("more memory for {database}"))
}

fn memory() -> Value {
    json!({"resources": {"limits": {"memory": MEMORY}}})
}

/// An edit that replaces every pod with these labels.
fn restarting(admin: &Admin<'_>, labels: &str, change: &Value) -> Result<()> {
    let before = admin.pods(labels)?;
    admin.edit(change)?;
    admin.wait_until_replaced(labels, &before)
}

/// It takes effect with the next restart, which the status asks for: once for it, and once for taking it back.
pub fn set_parameter(admin: &mut Admin<'_>) -> Result<String> {
    let database = any(admin, &["catalog", "payments"])?;
    for value in [json!("2kB"), Value::Null] {
        admin.edit(&json!({"postgres": {database: {"parameters": {"track_activity_query_size": value}}}}))?;
        let workload = format!("statefulset/{NAME}-{database}-0");
        admin.until("the status asks for a restart", || {
            let status = &admin.shop()?["status"];
            let asked = format!("track_activity_query_size: kubectl rollout restart {workload}");
            ensure!(status.to_string().contains(&asked), "{}", status["message"]);
            Ok(())
        })?;
        object::restart(admin, &workload)?;
    }
    Ok(format!("new parameter of {database}"))
}

/// While the spec is refused the shop goes on with the last good one, and is repaired by it.
pub fn ask_for_less_storage(admin: &mut Admin<'_>) -> Result<String> {
    let less = json!({"rabbitmq": {"storage": {"size": "500Mi"}}});
    admin.edit(&less)?;
    admin.until("the edit is refused", || {
        let shop = admin.shop()?;
        let valid = kube::condition_of(&shop, "Valid").context("no condition Valid")?;
        ensure!(valid["status"] == "False", "Valid is {}", valid["status"]);
        Ok(())
    })?;
    let done = object::delete(admin, &format!("deployment/{NAME}-gateway"))?;
    Ok(format!("{done} while an edit is refused"))
}

/// Volumes never shrink, so they stay as they are when the edit is taken back.
pub fn grow_volumes(admin: &mut Admin<'_>) -> Result<String> {
    let database = any(admin, DATABASES)?;
    let labels = of_database(database);
    let before = uids(&admin.pods(&labels)?);
    let claim = format!("persistentvolumeclaim/data-{NAME}-{database}-0-0");
    let capacity = || admin.run(&["get", &claim, "-o", "jsonpath={.status.capacity.storage}"]);
    let gib: Option<u32> = capacity()?.strip_suffix("Gi").and_then(|size| size.parse().ok());
    let size = format!("{}Gi", gib.context("a volume has whole GiB")? + 1);
    admin.edit(&json!({"postgres": {database: {"storage": {"size": size}}}}))?;
    admin.until(&format!("{claim} has {size}"), || {
        let capacity = capacity()?;
        ensure!(capacity == size, "it has {capacity}");
        Ok(())
    })?;
    ensure!(
        uids(&admin.pods(&labels)?) == before,
        "pods of {database} were replaced"
    );
    Ok(format!("{size} for each volume of {database}"))
}

fn uids(pods: &[Value]) -> Vec<String> {
    pods.iter().map(|pod| pod["metadata"]["uid"].to_string()).collect()
}

pub fn scale_service(admin: &mut Admin<'_>) -> Result<String> {
    let service = any(admin, SERVICES)?;
    let wanted = admin.pods(&of_service(service))?.len() + 1;
    admin.edit(&json!({"services": {service: {"replicas": wanted}}}))?;
    wait_for_pods(admin, &of_service(service), wanted)?;
    Ok(format!("{wanted} pods of {service}"))
}

/// To one standby less, where there is one, or one more.
pub fn scale_database(admin: &mut Admin<'_>) -> Result<String> {
    let database = any(admin, DATABASES)?;
    let standbys = admin.pods(&of_database(database))?.len().saturating_sub(1);
    let less = standbys > 0 && admin.random.below(2) == 0;
    let wanted = if less { standbys - 1 } else { standbys + 1 };
    admin.edit(&json!({"postgres": {database: {"replicas": wanted}}}))?;
    wait_for_pods(admin, &of_database(database), wanted + 1)?;
    Ok(format!("{wanted} standbys of {database}"))
}

fn wait_for_pods(admin: &Admin<'_>, labels: &str, wanted: usize) -> Result<()> {
    admin.until(&format!("{wanted} pods with {labels}"), || {
        let (ready, all) = (admin.ready(labels)?, admin.pods(labels)?.len());
        ensure!((ready, all) == (wanted, wanted), "{ready} of {all} are ready");
        Ok(())
    })
}

fn any(admin: &mut Admin<'_>, of: &[&'static str]) -> Result<&'static str> {
    admin.random.choose(of).copied().context("there is none")
}

fn of_service(service: &str) -> String {
    format!("app.kubernetes.io/component=service,app.kubernetes.io/name={service}")
}

/// Of its first shard.
fn of_database(database: &str) -> String {
    format!("app.kubernetes.io/component=postgres,app.kubernetes.io/name={database}-0")
}
