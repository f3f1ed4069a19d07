//! The pod of one member: Patroni, which starts and stops Postgres as its child.
//! See docs/decisions/interrupted-startup.md.

use super::backup;
use super::config::{self, DATA, FILE, FOLDER, PATRONI_PORT, POSTGRES_PORT, SOCKETS};
use super::pooler::{self, Upstream};
use super::shards::{self, Ports};
use super::{Shard, credentials, manager, names};
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready_often, startup};
use crate::component::fragment::volume::{self, PodVolumes};
use crate::component::fragment::{env, passwords, security};
use crate::component::workload::Pod;
use crate::datastore::postgres::FAR_BEHIND;
use crate::names::FILES_ANNOTATION;
use crate::task::SecretRef;
use crate::topology::placement;
use crate::volume::CLAIM;
use k8s_openapi::api::core::v1::{Container, EnvVar, PodSpec};

pub const PROGRAM: &str = "/usr/bin/patroni";
pub const CONTAINER: &str = "postgres";

pub fn pod(shard: &Shard<'_>) -> Pod {
    let shop = shard.shop;
    let volumes = PodVolumes::default()
        .claim(CLAIM, DATA)
        .config("config", &names::config(&shop.name, &shard.id), FOLDER)
        .passwords(
            shop,
            &[
                credentials::PATRONI,
                credentials::POOLER,
                crate::names::key::LOGIN_SUFFIX,
            ],
        )
        .empty_dir("tmp", "/tmp")
        .empty_dir("sockets", SOCKETS)
        .memory(
            "shared-memory",
            "/dev/shm",
            &crate::shop::Bytes(shard.database.memory.0 / 4).to_string(),
        );
    let volumes = backup::with_secrets(shard, volumes);
    let selector = shard.owner().selector();
    let spec = PodSpec {
        service_account_name: Some(names::account(&shop.name)),
        automount_service_account_token: Some(true),
        enable_service_links: Some(false),
        security_context: Some(security::pod(config::OS_USER)),
        // Patroni releases the leader lock and stops Postgres cleanly; a fast shutdown writes one checkpoint.
        termination_grace_period_seconds: Some(60),
        containers: vec![container(shard, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateful(&selector)
    };
    let pod = Pod::new(spec)
        .with_config_digest(&config::fixed(shard))
        .with_identity(&backup::identity(shop))
        .with_certificate(shop, &shard.label());
    let mut pod = manager::install(pod, shard);
    pod.annotations.insert(FILES_ANNOTATION.into(), FILE.into());
    pod.labels.insert(names::SCOPE_LABEL.into(), shard.scope());
    pod
}

fn container(shard: &Shard<'_>, volumes: &PodVolumes) -> Container {
    let Ports { postgres, patroni, .. } = shards::ports(&shard.id);
    // The primary, and standbys that follow it closely: whoever merely runs must not count when a node is drained.
    // Patroni compares with the primary's current position, so the limit must allow for a burst of writes.
    let caught_up = format!("/read-only?lag={FAR_BEHIND}");
    let ask = if shard.shop.is_encrypted {
        ProbeAction::Https
    } else {
        ProbeAction::Http
    };
    let backup = shard.shop.spec.backup.as_ref().map(|_| "--backup");
    let launch = manager::command(["instance", "launch"].into_iter().chain(backup));
    Container {
        name: CONTAINER.into(),
        image: Some(shard.database.image.clone()),
        command: Some([launch, volume::lock_command(DATA)].concat()),
        args: Some(manager::command(["instance", "start", PROGRAM])),
        env: Some(environment(shard)),
        ports: ports(&[(POSTGRES_PORT, postgres), (PATRONI_PORT, patroni)]),
        // Each costs Patroni a thread, a handshake and a query. The operator hears by it of a standby that has failed.
        readiness_probe: Some(ready_often(&ask(&caught_up, patroni))),
        liveness_probe: Some(live(&ask("/liveness", patroni))),
        // A clone of a large database keeps Patroni's loop busy; it answers all the while.
        startup_probe: Some(startup(&ask("/liveness", patroni), 10)),
        // A primary hands over before it stops, whoever stops it.
        lifecycle: Some(manager::pre_stop("instance")),
        resources: Some(shard.database.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}

fn environment(shard: &Shard<'_>) -> Vec<EnvVar> {
    let password = |name: &str, key: &str| env::secret(name, &SecretRef::of(&shard.shop.name, key));
    let ports = shards::ports(&shard.id);
    vec![
        env::field_ref("POD_IP", "status.podIP"),
        env::field_ref("PATRONI_NAME", "metadata.name"),
        // Patroni takes its own variables away from the programs that it starts.
        env::field_ref("POD_NAME", "metadata.name"),
        env::plain("SCOPE", shard.scope()),
        env::plain("REST_PORT", ports.patroni.to_string()),
        env::plain("POOLERS", Upstream::Primary.pods(shard)),
        env::plain("POOLER_PORT", ports.pooler.to_string()),
        env::plain("POOLER_USER", pooler::ADMIN),
        env::plain("PASSWORDS", passwords::FOLDER),
        env::field_ref("PATRONI_KUBERNETES_POD_IP", "status.podIP"),
        // Patroni puts an IPv6 address in brackets itself.
        env::plain(
            "PATRONI_POSTGRESQL_CONNECT_ADDRESS",
            format!("$(POD_IP):{}", ports.postgres),
        ),
        env::plain(
            "PATRONI_RESTAPI_CONNECT_ADDRESS",
            format!("$(POD_IP):{}", ports.patroni),
        ),
        env::plain("REST_USER", config::PATRONI_USER),
        env::plain("PATRONICTL_CONFIG_FILE", "/tmp/patroni.yml"),
        // With these the first member creates the roles.
        env::plain("PATRONI_SUPERUSER_USERNAME", config::SUPERUSER),
        password("PATRONI_SUPERUSER_PASSWORD", credentials::SUPERUSER),
        env::plain("PATRONI_REPLICATION_USERNAME", config::REPLICATION),
        password("PATRONI_REPLICATION_PASSWORD", credentials::REPLICATION),
        env::plain("PATRONI_REWIND_USERNAME", config::REWIND),
        password("PATRONI_REWIND_PASSWORD", credentials::REWIND),
        env::plain("SHARED_BUFFERS", config::shared_buffers(shard)),
        env::plain("LANG", "C.UTF-8"),
        // For psql in the pod.
        env::plain("PGPORT", ports.postgres.to_string()),
    ]
}
