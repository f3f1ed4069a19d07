//! The instance manager, `shop-sentinel`, which starts and stops the server in every member and pooler pod.
//! See docs/decisions/instance-manager.md.

use super::Shard;
use crate::component::fragment::security;
use crate::component::workload::Pod;
use k8s_openapi::api::core::v1::{
    Container, EmptyDirVolumeSource, ExecAction, Lifecycle, LifecycleHandler, Volume, VolumeMount,
};

const BINARY: &str = "/usr/local/bin/shop-sentinel";
const FILE: &str = "shop-sentinel";
/// The name of the init container and of its volume.
const NAME: &str = "instance-manager";
const STAGING: &str = "/instance-manager";

pub fn command<'a>(arguments: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    [BINARY].into_iter().chain(arguments).map(str::to_owned).collect()
}

/// `subcommand` is `instance` or `pgbouncer`.
pub fn pre_stop(subcommand: &str) -> Lifecycle {
    let command = Some(command([subcommand, "pre-stop"]));
    Lifecycle {
        pre_stop: Some(LifecycleHandler {
            exec: Some(ExecAction { command }),
            ..LifecycleHandler::default()
        }),
        ..Lifecycle::default()
    }
}

/// The part of the preflight check that fails if the instance manager is missing, too old or cannot run in the image.
pub fn preflight() -> String {
    let advice = "the image cannot run this release's shop-sentinel: rebuild spec.postgres.image, or the chart's \
                  images.postgres, from this release's PostgreSQL image";
    format!("{BINARY} instance check || {{ echo \"{advice}\"; exit 1; }}")
}

/// A custom image may have an older `shop-sentinel` or none. An init container copies the binary from the installation's
/// image, and the copy is mounted at the usual path.
pub fn install(mut pod: Pod, shard: &Shard<'_>) -> Pod {
    let (Some(image), Some(server)) = (&shard.database.manager_image, pod.spec.containers.first_mut()) else {
        return pod;
    };
    let mount = |path: &str| VolumeMount {
        name: NAME.into(),
        mount_path: path.into(),
        ..VolumeMount::default()
    };
    server.volume_mounts.get_or_insert_default().push(VolumeMount {
        sub_path: Some(FILE.into()),
        read_only: Some(true),
        ..mount(BINARY)
    });
    pod.spec.init_containers = Some(vec![Container {
        name: NAME.into(),
        image: Some(image.clone()),
        command: Some(command(["install", format!("{STAGING}/{FILE}").as_str()])),
        // With the server's own values, the pod requests no more than before and keeps its QoS class.
        resources: server.resources.clone(),
        security_context: Some(security::container()),
        termination_message_policy: Some("FallbackToLogsOnError".into()),
        volume_mounts: Some(vec![mount(STAGING)]),
        ..Container::default()
    }]);
    pod.spec.volumes.get_or_insert_default().push(Volume {
        name: NAME.into(),
        empty_dir: Some(EmptyDirVolumeSource::default()),
        ..Volume::default()
    });
    pod
}
