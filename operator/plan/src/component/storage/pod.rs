//! The pod of the server.

use super::{NAME, object_name};
use super::{ROOT, secret_key};
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, reload, security};
use crate::component::workload::Pod;
use crate::topology::placement;
use crate::volume::CLAIM;
use k8s_openapi::api::core::v1::{Container, PodSpec, ResourceRequirements};
use serde_json::json;
use shop_contract::port::{FREE_SPACE, STORAGE};
use shop_contract::tls::{CERTIFICATE, KEY, path};

pub const PROGRAM: &str = "/usr/bin/versitygw";
/// A folder for each bucket, and a file with the access keys.
const DATA: &str = "/data";
/// No bucket can have this name.
const HEALTH: &str = "/_/health";

pub fn pod(owner: &Owner<'_>, image: &str, own_image: &str, resources: &ResourceRequirements) -> Pod {
    let name = object_name(&owner.shop.name);
    let volumes = PodVolumes::default().claim(CLAIM, DATA).empty_dir("tmp", "/tmp");
    let is_encrypted = owner.shop.is_encrypted;
    let health = if is_encrypted {
        ProbeAction::Https(HEALTH, STORAGE)
    } else {
        ProbeAction::Http(HEALTH, STORAGE)
    };
    let container = Container {
        name: NAME.into(),
        image: Some(image.into()),
        command: Some(vec![PROGRAM.into()]),
        args: Some(arguments(is_encrypted)),
        env: Some(vec![
            env::plain("ROOT_ACCESS_KEY_ID", ROOT),
            env::secret("ROOT_SECRET_ACCESS_KEY", &secret_key(&name, ROOT)),
        ]),
        ports: ports(&[("s3", STORAGE)]),
        startup_probe: Some(startup(&health, 2)),
        readiness_probe: Some(ready(&health)),
        liveness_probe: Some(live(&health)),
        resources: Some(resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    };
    let mut pod = Pod::new(PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(30),
        containers: vec![container, free_space(own_image, &volumes)],
        volumes: Some(volumes.volumes),
        share_process_namespace: is_encrypted.then_some(true),
        ..placement::stateful(&owner.selector())
    })
    .with_certificate(owner.shop, NAME);
    // The image has no shell, so the second container tells the server of a new certificate.
    if let (Some(file), [server, beside]) = (reload::certificate(owner.shop), &mut pod.spec.containers[..]) {
        beside.command.get_or_insert_default().push(file);
        beside.volume_mounts.clone_from(&server.volume_mounts);
    }
    pod
}

/// For the collector. Without a probe, so that a slow answer does not take the server out of its Service.
fn free_space(image: &str, volumes: &PodVolumes) -> Container {
    let resources = json!({"requests": {"cpu": "1m", "memory": "8Mi"}, "limits": {"cpu": "100m", "memory": "32Mi"}});
    Container {
        name: "free-space".into(),
        image: Some(image.into()),
        command: Some(vec![
            "/usr/bin/free-space".into(),
            DATA.into(),
            format!(":{FREE_SPACE}"),
        ]),
        resources: serde_json::from_value(resources).ok(),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}

fn arguments(is_encrypted: bool) -> Vec<String> {
    let port = format!(":{STORAGE}");
    let server = [
        "--port",
        &port,
        "--health",
        HEALTH,
        "--iam-dir",
        DATA,
        "--keep-alive",
        "--quiet",
    ];
    let [certificate, key] = [CERTIFICATE, KEY].map(path);
    let tls = ["--cert", &certificate, "--key", &key]
        .into_iter()
        .filter(|_| is_encrypted);
    server
        .into_iter()
        .chain(tls)
        .chain(["posix", DATA])
        .map(str::to_owned)
        .collect()
}
