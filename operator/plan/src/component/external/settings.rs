//! The `external` fields of a spec, and the rules for them.

use super::{External, Kind};
use crate::component::{kafka, opensearch, postgres, rabbitmq, redis};
use crate::names;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::transfer::{Subject, optional_databases};
use crate::validation::Problems;
use serde::Serialize;
use serde_json::json;
use shop_api::ShopDeploymentSpec;
use shop_api::rule::DATABASE_IS_MANAGED;
use shop_api::spec::ExternalAccess;
use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};
use shop_contract::event::VHOST;
use shop_contract::shard_map::Address;
use shop_contract::stream::SASL_MECHANISMS;
use std::collections::BTreeSet;
use std::slice::from_ref;

/// An endpoint that is not `host:port` gets port 0, which [`validate`] refuses.
fn address(endpoint: &str) -> Address {
    let is_allowed = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
    let parsed = endpoint
        .split_once(':')
        .and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let valid = parsed.filter(|(host, port)| !host.is_empty() && host.chars().all(is_allowed) && *port > 0);
    let (host, port) = valid.unwrap_or((endpoint, 0));
    Address {
        host: host.to_lowercase(),
        port,
    }
}

/// The external datastores of a spec, with their defaults.
pub(super) fn of(namespace: &str, shop: &str, spec: &ShopDeploymentSpec) -> Vec<External> {
    let mut all = Vec::new();
    let mut add = |name: &str, endpoints: &[String], access: &ExternalAccess, kind| {
        all.push(External {
            name: name.into(),
            owner: format!("{namespace}/{shop}"),
            endpoints: endpoints.iter().map(|it| address(it)).collect(),
            secret: access.secret_ref.name.clone(),
            has_tls: access.tls.unwrap_or(true),
            kind,
        });
    };
    let or = |written: &Option<String>, default: &str| written.as_deref().unwrap_or(default).to_owned();
    if let Some(it) = &spec.postgres.external {
        for (name, endpoints, login) in [
            (CATALOG, from_ref(&it.catalog.endpoint), &it.catalog.login),
            (ORDERS, &it.orders.endpoints[..], &it.orders.login),
            (PAYMENTS, from_ref(&it.payments.endpoint), &it.payments.login),
        ] {
            let database = or(&login.database, name);
            add(name, endpoints, &login.access, Kind::Postgres { database });
        }
    }
    if let Some(it) = &spec.redis.external {
        let kind = Kind::Redis { is_cluster: it.cluster };
        add(redis::NAME, from_ref(&it.endpoint), &it.access, kind);
    }
    if let Some(it) = &spec.rabbitmq.external {
        let (management, vhost) = (address(&it.management_endpoint), or(&it.virtual_host, VHOST));
        add(
            rabbitmq::NAME,
            from_ref(&it.endpoint),
            &it.access,
            Kind::RabbitMq { management, vhost },
        );
    }
    let own_prefix = format!("{namespace}.{shop}.");
    if let Some(it) = spec.kafka.as_ref().and_then(|it| it.external.as_ref()) {
        let (mechanism, prefix) = (
            or(&it.sasl_mechanism, SASL_MECHANISMS[0]),
            or(&it.topic_prefix, &own_prefix),
        );
        add(
            kafka::NAME,
            &it.endpoints,
            &it.access,
            Kind::Kafka { mechanism, prefix },
        );
    }
    if let Some(it) = spec.opensearch.as_ref().and_then(|it| it.external.as_ref()) {
        let prefix = or(&it.index_prefix, &own_prefix);
        add(
            opensearch::NAME,
            from_ref(&it.endpoint),
            &it.access,
            Kind::OpenSearch { prefix },
        );
    }
    all
}

pub(crate) fn validate(
    namespace: &str,
    shop: &str,
    spec: &ShopDeploymentSpec,
    problems: &mut Problems,
) -> Vec<External> {
    let (all, mut databases) = (of(namespace, shop, spec), BTreeSet::new());
    for external in &all {
        let field = external.field();
        if !(1..=256).contains(&external.endpoints.len()) {
            problems.add(&field, external.endpoints.len(), "must have 1 to 256 endpoints");
        }
        let management = match &external.kind {
            Kind::RabbitMq { management, .. } => Some(management),
            _ => None,
        };
        for Address { host, port } in external.endpoints.iter().chain(management) {
            if *port == 0 {
                problems.add(
                    &field,
                    host,
                    "must be a DNS name or an IPv4 address, a colon, and a port from 1 to 65535",
                );
            } else if let Kind::Postgres { database } = &external.kind
                && !databases.insert((host, port, database))
            {
                let rule = "is used twice: each database and each shard needs a database of its own";
                problems.add(&field, format!("{host}:{port}/{database}"), rule);
            }
        }
    }
    for database in optional_databases(&spec.postgres).filter(|_| spec.postgres.external.is_some()) {
        problems.add(format!("spec.postgres.{database}"), "set", DATABASE_IS_MANAGED);
    }
    check_alone(postgres::NAME, &spec.postgres, problems);
    check_alone(redis::NAME, &spec.redis, problems);
    check_alone(rabbitmq::NAME, &spec.rabbitmq, problems);
    spec.kafka.iter().for_each(|it| check_alone(kafka::NAME, it, problems));
    spec.opensearch
        .iter()
        .for_each(|it| check_alone(opensearch::NAME, it, problems));
    for (field, is_set) in [
        ("backup", spec.backup.is_some()),
        ("restoreFrom", spec.restore_from.is_some()),
    ] {
        if is_set && spec.postgres.external.is_some() {
            let rule =
                "cannot be combined with spec.postgres.external: the provider backs up and restores those databases";
            problems.add(format!("spec.{field}"), "set", rule);
        }
    }
    all
}

/// The other fields of a section configure servers that the shop would not have.
fn check_alone<T: Serialize + Default>(name: &str, section: &T, problems: &mut Problems) {
    let (written, unset) = (json!(section), json!(T::default()));
    let fields = written.as_object().filter(|it| it.contains_key("external"));
    for (field, _) in fields.into_iter().flatten().filter(|(field, value)| {
        let has_own_rule = Subject::of_database(field).is_some();
        !has_own_rule && !["external", "paymentsDatabase"].contains(&field.as_str()) && **value != unset[field]
    }) {
        let rule = format!("has no effect with spec.{name}.external: remove it");
        problems.add(format!("spec.{name}.{field}"), "set", rule);
    }
}

/// The operator copies no data between its own servers and external ones, or between external shards.
/// `upgrade_blocker` says why the shop's pod templates are held.
pub(crate) fn check_edit(
    shop: &ValidatedShop,
    upgrade_blocker: Option<&str>,
    seen: &Observed,
    problems: &mut Problems,
) {
    let accepted = seen.accepted_spec.known().filter(|it| it.shop == shop.uid);
    let before = accepted
        .map(|it| of(&shop.namespace, &shop.name, &it.spec))
        .unwrap_or_default();
    let is_running = accepted.is_some_and(|it| !it.spec.suspend);
    for (engine, name) in [(postgres::NAME, ORDERS), (rabbitmq::NAME, rabbitmq::NAME)] {
        let field = format!("spec.{engine}.external");
        let was = before.iter().find(|it| it.name == name);
        let is_in_use = |it: &External| match it.is_postgres() {
            true => super::gate::has_started(shop, seen),
            false => super::gate::is_deployed(it, seen),
        };
        match (was, shop.datastores.external(name)) {
            (None, Some(_)) if has_own_servers(engine, seen) => problems.add(
                field,
                "set",
                "cannot be added to a shop that has its own servers or their volumes, because the data would be left behind: \
                 create a shop with another name",
            ),
            (Some(was), None) if is_in_use(was) => problems.add(
                field,
                "nothing",
                "cannot be removed, because the data would be left behind: create a shop with another name",
            ),
            (Some(was), Some(now)) if is_in_use(was) && was.endpoints.len() != now.endpoints.len() => {
                let rule = format!("must list {} shards: external databases cannot be resharded", was.endpoints.len());
                problems.add(format!("{}.endpoints", now.field()), now.endpoints.len(), rule);
            }
            (Some(was), Some(now)) if is_in_use(was) && was.kind != now.kind && is_running => {
                if let (Kind::RabbitMq { vhost: former, .. }, Kind::RabbitMq { vhost, .. }) = (&was.kind, &now.kind)
                    && former != vhost
                {
                    let rule = "can be changed only while the shop is suspended, because queued events are left behind";
                    problems.add(format!("{field}.virtualHost"), vhost, rule);
                }
            }
            _ => {}
        }
    }
    // The shard map would lead to the new servers while the held templates lead to the old ones.
    let mut all = shop.datastores.external.iter().filter(|_| accepted.is_some());
    if let (Some(why), Some(changed)) = (upgrade_blocker, all.find(|it| !before.contains(it))) {
        let rule = format!("cannot be changed while the shop's pods wait for an upgrade: {why}");
        problems.add(changed.field(), "set", rule);
    }
}

/// Whether a claim or a StatefulSet of this engine exists.
fn has_own_servers(engine: &str, seen: &Observed) -> bool {
    let claims = seen.claims.known().into_iter().flatten().map(|it| &it.metadata);
    let sets = seen.stateful_sets.known().into_iter().flatten().map(|it| &it.metadata);
    let mut labels = claims
        .chain(sets)
        .filter_map(|it| it.labels.as_ref()?.get(names::COMPONENT));
    labels.any(|it| it == engine)
}
