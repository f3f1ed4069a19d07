//! The operator's own installation: shops go on whatever becomes of it.

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::Admin;
use shop_dev::command;
use shop_dev::shop::install::{NAMESPACE, RELEASE};

/// They all run the image `server`.
const SERVICES: &str = "app.kubernetes.io/component=service";

pub fn restart(admin: &mut Admin<'_>) -> Result<String> {
    let pods = format!("app.kubernetes.io/name={RELEASE}");
    admin.kube.run(&["-n", NAMESPACE, "delete", "pods", "-l", &pods])?;
    let deployment = format!("deployment/{RELEASE}");
    admin
        .kube
        .run(&["-n", NAMESPACE, "rollout", "status", &deployment, "--timeout=180s"])?;
    Ok("restart of the operator".into())
}

/// To a release that names the image of the services by its digest, which replaces all their pods.
pub fn upgrade(admin: &mut Admin<'_>) -> Result<String> {
    let before = admin.pods(SERVICES)?;
    let image = of_container(admin, "imageID")?;
    with_release(admin, &image, || admin.wait_until_replaced(SERVICES, &before))?;
    Ok("upgrade of all services and rollback".into())
}

/// To a release whose image nobody pushed.
pub fn upgrade_badly(admin: &mut Admin<'_>) -> Result<String> {
    let image = format!("{}-mistyped", of_container(admin, "image")?);
    with_release(admin, &image, || {
        admin.until("the status names the mistyped image", || {
            let status = &admin.shop()?["status"];
            ensure!(status.to_string().contains(&image), "{}", status["message"]);
            Ok(())
        })
    })?;
    Ok("upgrade to a mistyped image and rollback".into())
}

fn of_container(admin: &mut Admin<'_>, field: &str) -> Result<String> {
    let pod = admin.any_pod(SERVICES)?;
    let value = pod["status"]["containerStatuses"][0][field].as_str();
    value.map(str::to_owned).context("a pod that runs has an image")
}

/// `helm upgrade` to this image of the services, and whatever comes of `meanwhile`, `helm rollback`.
fn with_release(admin: &Admin<'_>, image: &str, meanwhile: impl FnOnce() -> Result<()>) -> Result<()> {
    let helm = |args: &[&str]| {
        let mut helm = admin.kube.helm(&[args, &["-n", NAMESPACE]].concat());
        command::logged(&mut helm, &admin.place.log("operator"))
    };
    let version = admin.shop()?["status"]["version"].clone();
    let chart = admin.place.checkout.join("charts").join(RELEASE);
    let value = format!("images.server={image}");
    helm(&[
        "upgrade",
        RELEASE,
        &chart.to_string_lossy(),
        "--reuse-values",
        "--set",
        &value,
    ])?;
    let done = meanwhile();
    helm(&["rollback", RELEASE])?;
    done?;
    admin.until("the shop runs its release again", || {
        let status = &admin.shop()?["status"];
        let is_back = status["version"] == version && status["upgradingTo"] == Value::Null;
        ensure!(is_back, "{}", status["message"]);
        Ok(())
    })
}

pub fn while_stopped(admin: &Admin<'_>, act: impl FnOnce() -> Result<()>) -> Result<()> {
    let run = |args: &[&str]| admin.kube.run(&[&["-n", "shop-system"], args].concat());
    let replicas = run(&["get", "deployment/shop-operator", "-o", "jsonpath={.spec.replicas}"])?;
    run(&["scale", "deployment/shop-operator", "--replicas=0"])?;
    let gone = run(&[
        "wait",
        "pod",
        "-l",
        "app.kubernetes.io/name=shop-operator",
        "--for=delete",
        "--timeout=2m",
    ]);
    let done = gone.and_then(|_| act());
    run(&["scale", "deployment/shop-operator", "--replicas", replicas.trim()])?;
    done
}
