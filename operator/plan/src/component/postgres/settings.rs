//! The section `spec.postgres`, validated: what the user wrote over what the audience asks for.

use super::pg_settings;
use super::size::Size;
use super::{Database, Pooler, floor, slots};
use crate::shop::Storage;
use crate::topology::connections::{self, RESERVED};
use crate::validation::{Context, Problems, compute};
use shop_api::moves::{Layout, VERSIONS};
use shop_api::rule::RESERVED_PARAMETERS;
use shop_api::spec;

pub const MOST_STANDBYS: u16 = 8;
/// Server connections of one pooler beyond which Postgres only gets slower.
const USEFUL_CONNECTIONS: u32 = 40;
/// Idle clients cost PgBouncer about 2 KiB each.
const CLIENTS_PER_POOLER: u32 = 2000;

/// The key of a version's image among those of the installation.
pub fn image_name(version: u16) -> String {
    if version == VERSIONS[0] {
        super::NAME.into()
    } else {
        format!("{}-{version}", super::NAME)
    }
}

/// Validates the servers of one layout.
pub(crate) fn database(
    context: &Context,
    name: &str,
    spec: &spec::Database,
    layout: Layout,
    storage: Storage,
    mut size: Size,
    problems: &mut Problems,
) -> Database {
    let Layout {
        first,
        shards,
        version,
        revision,
    } = layout;
    let field = format!("spec.postgres.{name}");
    let at = |part: &str| format!("{field}.{part}");
    let floor = context.shape.floors.get(name).cloned().unwrap_or_default();
    let floor = floor::raise(floor, &mut size, spec);
    let replicas = problems.between(&at("replicas"), spec.replicas, size.replicas, (0, MOST_STANDBYS));
    if spec.synchronous == Some(true) && replicas == 0 {
        let rule = "needs replicas of at least 1: a commit waits for a standby";
        problems.add(at("synchronous"), true, rule);
    }
    let (resources, memory) = compute::resources(context, &at("resources"), &spec.resources, size.compute, problems);
    let connections = size.max_connections;
    check_parameters(
        &at("parameters"),
        spec,
        pg_settings::Limits { memory, connections },
        problems,
    );
    let scope = format!("{}-{name}-", context.shop);
    let slots = slots::validate(
        &at("replicationSlots"),
        &spec.replication_slots,
        &scope,
        replicas,
        problems,
    );

    Database {
        name: name.into(),
        image: context.image(context.spec.postgres.image.as_ref(), &image_name(version)),
        manager_image: Some(context.image(None, super::NAME))
            .filter(|own| context.spec.postgres.image.as_ref().is_some_and(|custom| custom != own)),
        first,
        shards,
        version,
        revision,
        moving: None,
        pending: None,
        floor,
        replicas,
        storage,
        resources,
        memory,
        memory_basis: size.memory_basis,
        parameters: spec.parameters.clone(),
        slots,
        synchronous: spec.synchronous.unwrap_or(replicas > 0),
        failover: None,
        max_connections: size.max_connections,
        pooler: pooler(context, &at("pooler.resources"), spec, size, problems),
    }
}

fn check_parameters(field: &str, spec: &spec::Database, limits: pg_settings::Limits, problems: &mut Problems) {
    for (parameter, value) in &spec.parameters {
        if !is_parameter(parameter) {
            let rule =
                "must be a parameter's name: lower-case letters, digits, '_' and '.', starting with a letter or '_'";
            problems.add(field, parameter, rule);
        } else if RESERVED_PARAMETERS.contains(&parameter.as_str()) {
            problems.add(field, parameter, "is set by the operator itself: omit it");
        } else if let Some(rule) = pg_settings::name_problem(parameter) {
            problems.add(field, parameter, rule);
        } else if let Some(rule) = pg_settings::value_problem(parameter, value) {
            problems.add(format!("{field}.{parameter}"), value, rule);
        } else if let Some(rule) = pg_settings::limit_problem(parameter, value, limits) {
            problems.add(format!("{field}.{parameter}"), value, rule);
        }
    }
}

/// Postgres takes any mix of cases for the same parameter; here it has one name, so that a reserved one is recognised.
fn is_parameter(name: &str) -> bool {
    let within = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_' || byte == b'.';
    name.starts_with(|first: char| first.is_ascii_lowercase() || first == '_') && name.bytes().all(within)
}

fn pooler(context: &Context, field: &str, spec: &spec::Database, size: Size, problems: &mut Problems) -> Pooler {
    let written = spec.pooler.clone().unwrap_or_default().resources;
    let (resources, _) = compute::resources(context, field, &written, size.pooler, problems);
    let share = size.max_connections.saturating_sub(RESERVED) / connections::most_pods(size.poolers);
    Pooler {
        replicas: size.poolers,
        pool_size: share.min(USEFUL_CONNECTIONS),
        max_clients: CLIENTS_PER_POOLER,
        resources,
    }
}
