//! The pod of one program. That of a built-in service brings its tables up to date before it serves or works.

use super::{Program, environment};
use crate::certificates::CLIENT;
use crate::component::common_objects::Owner;
use crate::component::external;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::security;
use crate::component::fragment::volume::PodVolumes;
use crate::component::storage::external::account_annotations;
use crate::component::workload::Pod;
use crate::names;
use crate::names::ALL_IN_ONE;
use crate::topology::placement;
use crate::transfer::Subject;
use k8s_openapi::api::core::v1::{Container, EnvFromSource, PodSpec, SecretEnvSource};
use shop_api::spec::EnvFrom;
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::service::Uses;
use shop_contract::{probe, shard_map};
use std::collections::BTreeMap;

/// The verb of a built-in service's program that serves its API.
const SERVE: &str = "serve";

/// `stamps` are those of the external datastores that it uses.
pub fn pod(program: &Program<'_>, owner: &Owner<'_>, stamps: Option<&str>) -> Pod {
    let volumes = volumes(program);
    let spec = PodSpec {
        service_account_name: Some(program.object()),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(30),
        containers: vec![container(program, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    };
    let (shop, service) = (program.shop, program.service);
    let mut pod = Pod::new(spec)
        .with_identity(&identity(program))
        .with_certificate(shop, if service.has_tls { &service.name } else { CLIENT });
    if shop.has_barrier() {
        pod.annotations.insert(names::BARRIER_ANNOTATION.into(), "true".into());
    }
    pod.annotations
        .extend(stamps.map(|it| (names::EXTERNAL_ANNOTATION.into(), it.into())));
    for subject in Subject::ALL.into_iter().filter(|it| uses(program, it.terms().uses)) {
        let mode = environment::transfer_mode(subject, shop);
        pod.annotations.insert(subject.terms().annotation.into(), mode.into());
    }
    match service.built_in {
        Some(_) => pod.replaced_with_passwords(shop, &program.object()),
        None => pod,
    }
}

fn uses(program: &Program<'_>, what: Uses) -> bool {
    program
        .service
        .built_in
        .is_some_and(|built_in| built_in.uses.contains(&what))
}

/// The shard map is a folder, not a file: the kubelet replaces it under a running pod, and the service reloads it.
fn volumes(program: &Program<'_>) -> PodVolumes {
    let scratch = PodVolumes::default().empty_dir("tmp", "/tmp");
    let scratch =
        external::gate::used_by(program.shop, program.service).fold(scratch, external::client::with_authorities);
    if uses(program, Uses::Orders) {
        scratch.config(
            "shard-map",
            &names::shard_map(&program.shop.name),
            shard_map::MOUNT_PATH,
        )
    } else {
        scratch
    }
}

fn container(program: &Program<'_>, volumes: &PodVolumes) -> Container {
    let (scheme, port) = (program.shop.scheme_of(program.service), program.service.port);
    let (named, is_ready, is_live) = match program.service.built_in {
        Some(_) => (
            vec![(scheme, port), ("admin", SERVICE_ADMIN)],
            ProbeAction::Http(probe::READY, SERVICE_ADMIN),
            ProbeAction::Http(probe::LIVE, SERVICE_ADMIN),
        ),
        None => (vec![(scheme, port)], ProbeAction::Tcp(port), ProbeAction::Tcp(port)),
    };
    // A built-in service may be running a long migration, which must not be interrupted.
    let minutes_to_start = program.service.built_in.map_or(2, |_| 24 * 60);
    Container {
        name: program.label(),
        args: arguments(program, program.worker.unwrap_or(SERVE)),
        ports: ports(if program.worker.is_some() { &named[1..] } else { &named }),
        // Notices a new pod sooner than the readiness probe does.
        startup_probe: Some(startup(&is_ready, minutes_to_start)),
        readiness_probe: Some(ready(&is_ready)),
        liveness_probe: Some(live(&is_live)),
        image: Some(program.service.image.clone()),
        env: Some(environment::environment(program)),
        env_from: secrets(program),
        resources: Some(program.service.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}

fn secrets(program: &Program<'_>) -> Option<Vec<EnvFromSource>> {
    let source = |from: &EnvFrom| EnvFromSource {
        secret_ref: Some(SecretEnvSource {
            name: from.secret_ref.name.clone(),
            optional: None,
        }),
        ..EnvFromSource::default()
    };
    let written = &program.shop.spec.services.get(&program.service.name)?.env_from;
    (!written.is_empty()).then(|| written.iter().map(source).collect())
}

/// The annotations of its ServiceAccount.
pub fn identity(program: &Program<'_>) -> BTreeMap<String, String> {
    let storage = program.shop.spec.storage.as_ref();
    let storage = storage.filter(|it| it.picture_bucket.is_some() && uses(program, Uses::Pictures));
    account_annotations(storage.and_then(|it| it.external.as_ref()))
}

/// `serve order`; one process for all services names none. A custom service gets no arguments.
fn arguments(program: &Program<'_>, verb: &str) -> Option<Vec<String>> {
    let name = program.service.built_in?.name;
    let service = (name != ALL_IN_ONE).then_some(name);
    Some(std::iter::once(verb).chain(service).map(str::to_owned).collect())
}
