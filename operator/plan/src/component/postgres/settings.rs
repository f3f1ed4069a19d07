//! The section `spec.postgres`, validated: what the user wrote over what the audience asks for.

use super::floor::Floor;
use super::moves::{Move, Pending, Wish, image_name};
use super::size::{Size, sizes};
use super::{names, pg_settings, sentinel};
use crate::object::ComponentId;
use crate::shop::{Bytes, Storage};
use crate::topology::connections::{self, RESERVED};
use crate::validate::{Context, Problems, compute};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::Serialize;
use shop_api::moves::Layout;
use shop_api::rule::RESERVED_PARAMETERS;
use shop_api::spec;
use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};
use std::collections::BTreeMap;

pub const MOST_STANDBYS: u16 = 8;
/// Server connections of one pooler beyond which Postgres only gets slower.
const USEFUL_CONNECTIONS: u32 = 40;
/// Idle clients cost PgBouncer about 2 KiB each.
const CLIENTS_PER_POOLER: u32 = 2000;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Database {
    /// `catalog`, `orders` or `payments`.
    pub name: String,
    pub image: String,
    /// These four are its [`Layout`].
    pub first: u16,
    pub shards: u16,
    pub version: u16,
    pub revision: u16,
    #[serde(skip)]
    pub moving: Option<Box<Move>>,
    #[serde(skip)]
    pub pending: Option<Pending>,
    #[serde(skip)]
    pub floor: Floor,
    /// Standbys beside the primary, per shard.
    pub replicas: u16,
    pub storage: Storage,
    pub resources: ResourceRequirements,
    /// What Postgres may count on: the memory limit, else the request. `shared_buffers` is a quarter of it.
    pub memory: Bytes,
    /// The user's postgresql.conf settings; none of them is one the operator sets itself.
    pub parameters: BTreeMap<String, String>,
    /// A commit waits for a standby.
    pub synchronous: bool,
    /// `None`: Patroni alone fails over.
    pub failover: Option<sentinel::Policy>,
    /// `max_connections` of each instance.
    pub max_connections: u32,
    pub pooler: Pooler,
}

/// PgBouncer in front of each shard's primary.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Pooler {
    pub replicas: u16,
    /// Connections one PgBouncer holds to Postgres (`default_pool_size`).
    pub pool_size: u32,
    /// Clients one PgBouncer accepts (`max_client_conn`).
    pub max_clients: u32,
    pub resources: ResourceRequirements,
}

impl Database {
    pub fn layout(&self) -> Layout {
        let Self {
            first,
            shards,
            version,
            revision,
            ..
        } = *self;
        Layout {
            first,
            shards,
            version,
            revision,
        }
    }

    /// Itself, and during a move the servers that do not serve.
    pub fn sides(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(self.moving.as_ref().map(|it| &it.other))
    }

    /// Of the pods with this label `name`.
    pub fn is_only_for_move(&self, label: &str) -> bool {
        let is_of = |id| format!("{label}-").starts_with(&format!("{}-", names::label(&id)));
        self.moving
            .as_ref()
            .is_some_and(|it| label == names::mover_label(&self.name) || super::shards::ids(&it.other).any(is_of))
    }

    pub fn component(&self) -> ComponentId {
        super::component(&self.name)
    }

    /// Whether standbys answer reads that may lag: the catalogue's do, if there are several. A single one takes over
    /// when the primary is lost, and nobody would be left to answer.
    pub fn reads_standbys(&self) -> bool {
        self.name == CATALOG && self.replicas > 1
    }
}

pub(in crate::component) fn databases(context: &Context, problems: &mut Problems) -> Vec<Database> {
    let spec = &context.spec.postgres;
    let shards = spec
        .orders
        .shards
        .map(|it| problems.between("spec.postgres.orders.shards", Some(it), it, (1, 256)));
    let all = [
        (CATALOG, &spec.catalog, None),
        (ORDERS, &spec.orders.database, shards),
        (PAYMENTS, &spec.payments, None),
    ];
    let mut databases = Vec::from_iter(all.into_iter().enumerate().map(|(position, (name, spec, shards))| {
        let size = problems.bytes(
            &format!("spec.postgres.{name}.storage.size"),
            spec.storage.size.as_ref(),
        );
        let (wish, new) = (
            Wish {
                context,
                name,
                shards,
                size,
                spec,
            },
            sizes(context, shards)[position],
        );
        wish.resolve((new.shards, new.storage), problems, |layout, storage, problems| {
            database(
                &wish,
                layout,
                storage,
                sizes(context, Some(layout.shards))[position],
                problems,
            )
        })
    }));
    sentinel::validate(&context.spec.policies.failover, &mut databases, problems);
    databases
}

fn database(wish: &Wish, layout: Layout, storage: Storage, mut size: Size, problems: &mut Problems) -> Database {
    let (
        Wish {
            context, name, spec, ..
        },
        Layout {
            first,
            shards,
            version,
            revision,
        },
    ) = (*wish, layout);
    let field = format!("spec.postgres.{name}");
    let at = |part: &str| format!("{field}.{part}");
    let floor = context.shape.floors.get(name).copied().unwrap_or_default();
    let floor = floor.raise(&mut size, spec);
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

    Database {
        name: name.into(),
        image: context.image(context.spec.postgres.image.as_ref(), &image_name(version)),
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
        parameters: spec.parameters.clone(),
        synchronous: spec.synchronous.unwrap_or(replicas > 0),
        failover: None,
        max_connections: size.max_connections,
        pooler: pooler(context, size, problems),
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

fn pooler(context: &Context, size: Size, problems: &mut Problems) -> Pooler {
    let (resources, _) = compute::resources(context, "", &spec::Resources::default(), size.pooler, problems);
    let share = size.max_connections.saturating_sub(RESERVED) / connections::most_pods(size.poolers);
    Pooler {
        replicas: size.poolers,
        pool_size: share.min(USEFUL_CONNECTIONS),
        max_clients: CLIENTS_PER_POOLER,
        resources,
    }
}
