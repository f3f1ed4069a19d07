//! spec → [`ValidatedShop`]: all problems at once, each with field, value and rule; defaults filled in from the audience.
//! Repeats what admission checks, because an object may be older than the rules. Looks at nothing but its arguments.

mod all_in_one;
pub(super) mod cluster;
mod connection_budget;
mod email;
mod gateway;
mod labels;
mod pods;
pub(super) mod region;
mod replicas;
mod service_settings;
mod services;
mod storefront;
mod traffic;

use crate::capacity::Demand;
use crate::component::postgres;
use crate::component::{external, kafka, observability, opensearch, rabbitmq, redis, storage};
use crate::datastore::Datastores;
use crate::inputs::Inputs;
use crate::names;
use crate::operation::{autoscale, maintenance};
use crate::operation::{backup, moves, transfer};
use crate::shop::{Release, ValidatedShop};
use crate::template;
use crate::topology::connections;
use crate::topology::sizing::{self};
use crate::validation::{Context, ImmutableShape, Problem, Problems};
use shop_api::spec::{Audience, Count};
use shop_api::{ShopDeployment, ShopDeploymentStatus};

pub fn validate(shop: &ShopDeployment, inputs: &Inputs, shape: &ImmutableShape) -> Result<ValidatedShop, Vec<Problem>> {
    let mut problems = Problems::default();
    let name = shop.metadata.name.clone().unwrap_or_default();
    check_name(&name, &mut problems);
    check_audience(&shop.spec.audience, &mut problems);
    pods::check(&shop.spec, &mut problems);
    cluster::check(&shop.spec, &mut problems);
    storefront::check(&shop.spec, &mut problems);
    service_settings::check(&shop.spec, &mut problems);
    maintenance::check("spec.maintenanceWindows", &shop.spec.maintenance_windows, &mut problems);
    let has_sold = shop.status.as_ref().is_some_and(ShopDeploymentStatus::has_sold);
    let managed_by = shop.status.as_ref().and_then(|status| status.managed_by.clone());
    let tier = sizing::tier(&shop.spec.audience);
    let transfers = transfer::recorded(shop, shape);
    let is_source_in_use = |subject| transfers.get(&subject).is_some_and(|it| it.source_in_use);
    let context = Context {
        shop: &name,
        status: shop.status.as_ref(),
        spec: &shop.spec,
        inputs,
        shape,
        tier,
        sizes: sizing::sizes(tier),
        demand: postgres::size::with_planned_shards(Demand::of_spec(&shop.spec, is_source_in_use), tier),
    };
    let namespace = shop.metadata.namespace.as_deref().unwrap_or("default");
    let mut validated = ValidatedShop {
        namespace: namespace.into(),
        uid: shop.metadata.uid.clone().unwrap_or_default(),
        map_generation: shop
            .status
            .as_ref()
            .and_then(|status| status.shard_map_generation)
            .unwrap_or_default(),
        has_sold,
        is_overdue: false,
        member_away: None,
        is_drilled: autoscale::is_drilled(shop, inputs.now),
        prices: inputs.prices.clone(),
        demand: context.demand,
        release: Release::new(inputs.release()),
        operations: context.operations(),
        // Customers of a shop that has sold nothing yet lose nothing.
        next_window: shop
            .status
            .as_ref()
            .is_some_and(ShopDeploymentStatus::is_established)
            .then(|| maintenance::next_opening(&shop.spec.maintenance_windows, inputs.now))
            .flatten(),
        generation: shop.metadata.generation.unwrap_or_default(),
        suspend: shop.spec.suspend,
        is_encrypted: context.is_encrypted(),
        rotate: template::annotation(&shop.metadata, names::ROTATE_ANNOTATION)
            .unwrap_or_default()
            .to_owned(),
        restore: shop.status.as_ref().and_then(|status| status.restore.clone()),
        restored_at: shop
            .status
            .as_ref()
            .and_then(|status| status.restored_at.as_ref()?.parse().ok()),
        transfers,
        region: region::validate(shop, &context, &mut problems),
        password_step: Default::default(),
        awaiting_their_turn: Default::default(),
        now: inputs.now,
        installation: managed_by.unwrap_or_else(|| format!("{}/{}", inputs.operator_namespace, names::OPERATOR)),
        image_pull_secrets: inputs.image_pull_secrets.clone(),
        datastores: datastores(namespace, &context, &mut problems),
        gateway: gateway::validate(&context, &mut problems),
        email: email::email(&context, &mut problems),
        services: services::services(&context, &mut problems),
        spec: shop.spec.clone(),
        name,
    };
    validated
        .operations
        .extend(moves::in_progress(&validated.datastores.databases));
    transfer::check(&validated, shape, &mut problems);
    if shop.spec.postgres.external.is_none() {
        backup::validation::check(&validated, &mut problems);
    }
    if problems.0.is_empty() {
        connection_budget::fit(&mut validated);
        let budgets = connections::budgets(&validated);
        for problem in budgets.iter().filter_map(connections::Budget::problem) {
            problems.add("spec.services", "connections", problem);
        }
    }
    if problems.0.is_empty() {
        Ok(validated)
    } else {
        Err(problems.0)
    }
}

fn datastores(namespace: &str, context: &Context, problems: &mut Problems) -> Datastores {
    Datastores {
        databases: match context.spec.postgres.external {
            Some(_) => Vec::new(),
            None => moves::databases(context, problems),
        },
        external: external::validate(namespace, context.shop, context.spec, problems),
        redis: redis::validate(context, problems),
        rabbitmq: rabbitmq::validate(context, problems),
        kafka: kafka::validate(context, problems),
        opensearch: opensearch::validate(context, problems),
        storage: storage::validate(context, problems),
        observability: observability::validate(context, problems),
    }
}

fn check_name(name: &str, problems: &mut Problems) {
    let fits = name.len() <= names::MAX_SHOP_NAME && is_label(name);
    if !fits {
        let rule = "must have at most 30 characters: lower-case letters, digits and '-', starting with a letter";
        problems.add("metadata.name", name, rule);
    }
}

fn check_audience(audience: &Audience, problems: &mut Problems) {
    let counts = [
        ("dailyActiveUsers", audience.daily_active_users, Audience::MOST_USERS),
        (
            "peakRequestsPerSecond",
            audience.peak_requests_per_second,
            Audience::MOST_REQUESTS,
        ),
        ("ordersPerDay", audience.orders_per_day, Audience::MOST_ORDERS),
        ("products", audience.products, Audience::MOST_PRODUCTS),
    ];
    for (field, count, most) in counts {
        let field = format!("spec.audience.{field}");
        match count {
            Some(Count(0)) => problems.add(field, 0, "must be at least 1"),
            Some(count) if count > most => problems.add(field, count, format!("must be at most {most}")),
            _ => {}
        }
    }
    problems.between(
        "spec.audience.growthPercentPerYear",
        audience.growth_percent_per_year,
        0,
        (0, 1000),
    );
}

/// A DNS label that starts with a letter.
fn is_label(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_lowercase())
        && !name.ends_with('-')
        && name
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

#[cfg(test)]
mod tests;
