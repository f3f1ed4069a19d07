//! spec → [`ValidatedShop`]: all problems at once, each with field, value and rule; defaults filled in from the audience.
//! Repeats what admission checks, because an object may be older than the rules. Looks at nothing but its arguments.

mod all_in_one;
pub(crate) mod compute;
mod edge;
mod email;
mod gateway;
mod labels;
mod pods;
mod problem;
mod replicas;
mod services;
mod shape;
mod storefront;
mod traffic;

pub use all_in_one::NAME as ALL_IN_ONE;
pub(crate) use pods::sections;
pub(crate) use problem::immutable;
pub use problem::{Problem, Problems};
pub use shape::{ImmutableShape, Shape, Volume};

use crate::capacity::Demand;
use crate::component::Datastores;
use crate::component::postgres::moves;
use crate::inputs::Inputs;
use crate::names;
use crate::operation::{Operation, Stage};
use crate::policy::{autoscale, maintenance, template};
use crate::shop::{Release, ValidatedShop};
use crate::topology::connections;
use crate::topology::sizing::{self, Compute, Sizes, Tier};
use shop_api::backup::Phase;
use shop_api::spec::{Audience, Count};
use shop_api::{ShopDeployment, ShopDeploymentSpec, ShopDeploymentStatus};

/// What a common node of 64 has left for one pod.
const MOST_CPU: u64 = 60_000;

/// What a check reads.
pub(crate) struct Context<'a> {
    pub shop: &'a str,
    pub spec: &'a ShopDeploymentSpec,
    pub status: Option<&'a ShopDeploymentStatus>,
    pub inputs: &'a Inputs,
    pub shape: &'a ImmutableShape,
    pub tier: Tier,
    pub sizes: Sizes,
    pub demand: Demand,
}

impl Context<'_> {
    fn is_encrypted(&self) -> bool {
        self.shape.is_encrypted.unwrap_or(self.spec.tls.enabled)
    }

    /// The upgrade, the restore and the known restarts that are in progress or requested.
    pub fn operations(&self) -> Vec<Operation> {
        let Some(status) = self.status else { return Vec::new() };
        let point = self.spec.backup.as_ref().and_then(|it| it.restore_to.as_ref());
        let is_restoring = status.restore.as_ref().map_or(point.is_some(), |it| {
            it.phase != Phase::Done || point.is_some_and(|point| *point != it.point)
        });
        let is_upgrading = status.version != self.inputs.release() || status.upgrading_to.is_some();
        let restarts = self.shape.restarting.iter();
        [(is_upgrading, Stage::Upgrade), (is_restoring, Stage::Restore)]
            .into_iter()
            .filter(|(is_so, _)| *is_so)
            .map(|(_, stage)| Operation::of_shop(stage))
            .chain(restarts.map(|database| Operation::of_database(Stage::Restart, database)))
            .collect()
    }

    /// `least`, with the CPU for the audience's peak when so many pods share the work of a part.
    pub fn for_peak(&self, part: &str, pods: u16, least: Compute) -> Compute {
        let needed = sizing::reserves_cpu(self.spec).then(|| self.demand.request(part, pods));
        Compute {
            cpu: least.cpu.max(needed.unwrap_or_default().min(MOST_CPU)),
            ..least
        }
    }

    /// The image the user wrote, else the one the operator was installed with.
    pub fn image(&self, written: Option<&String>, name: &str) -> String {
        written.cloned().unwrap_or_else(|| self.inputs.images.of(name))
    }
}

pub fn validate(shop: &ShopDeployment, inputs: &Inputs, shape: &ImmutableShape) -> Result<ValidatedShop, Vec<Problem>> {
    let mut problems = Problems::default();
    let name = shop.metadata.name.clone().unwrap_or_default();
    check_name(&name, &mut problems);
    check_audience(&shop.spec.audience, &mut problems);
    pods::check(&shop.spec, &mut problems);
    storefront::check(&shop.spec, &mut problems);
    maintenance::check("spec.maintenanceWindows", &shop.spec.maintenance_windows, &mut problems);
    let has_sold = shop.status.as_ref().is_some_and(ShopDeploymentStatus::has_sold);
    let managed_by = shop.status.as_ref().and_then(|status| status.managed_by.clone());
    let tier = sizing::tier(&shop.spec.audience);
    let context = Context {
        shop: &name,
        status: shop.status.as_ref(),
        spec: &shop.spec,
        inputs,
        shape,
        tier,
        sizes: sizing::sizes(tier),
        demand: Demand::of(&shop.spec.audience),
    };
    let mut validated = ValidatedShop {
        namespace: shop.metadata.namespace.clone().unwrap_or_else(|| "default".into()),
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
        release: Release::new(inputs.release()),
        operations: context.operations(),
        // Customers of a shop that has sold nothing yet lose nothing.
        next_window: has_sold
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
        password_step: Default::default(),
        awaiting_their_turn: Default::default(),
        now: inputs.now,
        installation: managed_by.unwrap_or_else(|| format!("{}/{}", inputs.operator_namespace, names::OPERATOR)),
        image_pull_secrets: inputs.image_pull_secrets.clone(),
        datastores: Datastores::validate(&context, &mut problems),
        gateway: gateway::validate(&context, &mut problems),
        email: email::email(&context, &mut problems),
        services: services::services(&context, &mut problems),
        spec: shop.spec.clone(),
        name,
    };
    validated
        .operations
        .extend(moves::in_progress(&validated.datastores.databases));
    crate::component::postgres::backup::settings::check(&validated, &mut problems);
    if problems.0.is_empty() {
        replicas::fit_connection_budget(&mut validated);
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
