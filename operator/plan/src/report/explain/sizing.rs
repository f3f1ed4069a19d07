//! How large a shop is and what it costs, beside what its audience alone would have given.

use super::kept::{Kept, kept};
use crate::capacity::{Capacity, Demand, Part};
use crate::decide::{self, Planned};
use crate::inputs::Inputs;
use crate::observed::Observed;
use crate::report::payments;
use crate::shop::Replicas;
use crate::topology::sizing::tier;
use serde::Serialize;
use serde_json::Value;
use shop_api::autoscaling::SelectPolicy;
use shop_api::spec::Audience;
use shop_api::{ShopDeployment, ShopDeploymentSpec};
use std::fmt::{Display, Formatter, Result};

const SECTIONS: [&str; 7] = [
    "postgres",
    "redis",
    "rabbitmq",
    "kafka",
    "opensearch",
    "gateway",
    "storage",
];
/// What the audience sizes, and what is valid only with certain sizes.
const SIZES: [&str; 10] = [
    "replicas",
    "autoscaling",
    "worker",
    "resources",
    "shards",
    "nodes",
    "size",
    "maxMemory",
    "synchronous",
    "parameters",
];

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Sizing {
    pub capacity: Capacity,
    /// Where what is written differs from what the audience gives.
    pub overridden: Vec<String>,
    pub kept: Vec<Kept>,
    /// What is valid, and may not be meant.
    pub doubts: Vec<String>,
    /// By the audience alone, if the spec has sizes of its own.
    #[serde(skip)]
    pub sized: Vec<Part>,
    /// Of the spec that it is compared with.
    pub before: Option<Capacity>,
}

impl Sizing {
    fn lost_redundancy(&self) -> Option<String> {
        let before = self.before.as_ref().map_or(&self.sized, |it| &it.parts);
        let had_spare = |part: &Part| before.iter().any(|it| it.name == part.name && it.min_pods > it.shards);
        let alone = self
            .capacity
            .parts
            .iter()
            .filter(|part| part.min_pods == part.shards && had_spare(part));
        let names = Vec::from_iter(alone.map(|part| part.name.as_str())).join(", ");
        (!names.is_empty()).then(|| format!("no standby or second pod remains for {names}"))
    }

    /// Also those whose objects stay until their successors serve.
    fn lost_parts(&self) -> Option<String> {
        let before = self.before.as_ref()?.parts.iter().map(|it| it.name.as_str());
        let lost = Vec::from_iter(before.filter(|name| self.capacity.parts.iter().all(|it| it.name != *name)));
        (!lost.is_empty()).then(|| format!("no pod remains for {}", lost.join(", ")))
    }

    /// The parts by the audience alone, and where those of the spec differ.
    pub(crate) fn overrides(shop: &ShopDeployment, inputs: &Inputs) -> (Vec<Part>, Vec<String>) {
        let Some(plain) = without_sizes(shop).filter(|it| it.spec != shop.spec) else {
            return Default::default();
        };
        let nothing = &Observed::nothing();
        let as_new = |shop: &ShopDeployment| {
            let valid = decide::validated(shop, inputs, nothing).ok()?;
            Some(decide::planned(valid, nothing).ok()?.plan.capacity.parts)
        };
        let sized = as_new(&plain).unwrap_or_default();
        let overridden = |part: &Part| difference(part, sized.iter().find(|it| it.name == part.name)?);
        let overridden = as_new(shop).iter().flatten().filter_map(overridden).collect();
        (sized, overridden)
    }

    pub fn of(shop: &ShopDeployment, inputs: &Inputs, planned: &Planned) -> Self {
        let (sized, overridden) = Self::overrides(shop, inputs);
        Self {
            capacity: planned.plan.capacity.clone(),
            overridden,
            kept: kept(shop, inputs, &planned.shop),
            doubts: payments::warnings(&shop.spec)
                .chain(doubts(&shop.spec))
                .chain(never_scaled_up(planned))
                .chain(unchecked(planned))
                .chain(crate::operation::moves::announcements(&planned.shop))
                .chain(crate::operation::transfer::added_database::announcements(&planned.shop))
                .collect(),
            sized,
            before: None,
        }
    }
}

fn unchecked(planned: &Planned) -> Option<String> {
    let names = Vec::from_iter(planned.shop.datastores.external.iter().map(|it| it.name.as_str())).join(", ");
    (!names.is_empty()).then(|| {
        format!(
            "external datastores are not part of the size or the cost, and are checked only after the spec is applied: \
             {names}; suspend the shop before you move one to another server"
        )
    })
}

/// The needs are those of a part with all its pods.
fn never_scaled_up(Planned { shop, plan }: &Planned) -> impl Iterator<Item = String> {
    plan.capacity.parts.iter().filter_map(|part| {
        let Replicas::Auto(auto) = shop.scaled(&part.name)?.replicas else {
            return None;
        };
        let is_disabled = auto.behavior.scale_up.as_ref()?.select_policy == SelectPolicy::Disabled;
        is_disabled.then(|| format!("{} does not scale up on CPU: its scaleUp is Disabled", part.name))
    })
}

fn doubts(spec: &ShopDeploymentSpec) -> Vec<String> {
    let by_users = tier(&Audience {
        daily_active_users: spec.audience.daily_active_users,
        ..Audience::default()
    });
    let peak = Demand::of(&spec.audience).peak;
    let all = [
        (
            tier(&spec.audience) > by_users,
            format!(
                "the peak or the orders raise the size; based on daily users alone it would be {}",
                by_users.name()
            ),
        ),
        (
            peak.checkouts > peak.requests,
            "the peak has more checkouts than requests: raise spec.audience.peakRequestsPerSecond".into(),
        ),
        (
            spec.postgres.content.is_some() && spec.opensearch.is_none(),
            "with spec.postgres.content, searches do not find words that occur only in descriptions: add spec.opensearch"
                .into(),
        ),
        (
            spec.overcommit,
            "with spec.overcommit, requests and cost do not reflect the audience, and CPU is not checked".into(),
        ),
    ];
    all.into_iter()
        .filter_map(|(is_so, words)| is_so.then_some(words))
        .collect()
}

fn without_sizes(shop: &ShopDeployment) -> Option<ShopDeployment> {
    fn clear(section: &mut Value) {
        if let Some(fields) = section.as_object_mut() {
            fields.retain(|name, _| !SIZES.contains(&name.as_str()));
            fields.values_mut().for_each(clear);
        }
    }
    let mut shop = serde_json::to_value(shop).ok()?;
    SECTIONS.iter().for_each(|section| clear(&mut shop["spec"][section]));
    shop["spec"]["services"].as_object_mut()?.values_mut().for_each(clear);
    serde_json::from_value(shop).ok()
}

fn difference(written: &Part, sized: &Part) -> Option<String> {
    let pairs = ["pods", "CPU", "memory", "volume"]
        .into_iter()
        .zip(written.cells())
        .zip(sized.cells());
    let differing = pairs.filter(|((_, written), sized)| written != sized);
    let each = Vec::from_iter(differing.map(|((what, written), sized)| format!("{what} {written} ({sized})")));
    (!each.is_empty()).then(|| format!("{}: {}", written.name, each.join(", ")))
}

impl Display for Sizing {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let capacity = &self.capacity;
        let other_size = self.before.iter().filter(|it| it.size != capacity.size);
        let was = String::from_iter(other_size.map(|it| format!("{} → ", it.size)));
        writeln!(f, "size {was}{}: {}", capacity.size, capacity.requests())?;
        list(
            f,
            "set in the spec (and the value derived from the audience)",
            &self.overridden,
        )?;
        list(f, "kept from earlier (until you set another value)", &self.kept)?;
        list(f, "connections", &capacity.connections)?;
        let losses = Vec::from_iter(self.lost_redundancy().into_iter().chain(self.lost_parts()));
        list(
            f,
            "warnings",
            &[
                losses,
                self.doubts.clone(),
                capacity.warnings(),
                capacity.advice.clone(),
            ]
            .concat(),
        )?;
        writeln!(
            f,
            "cost: {}",
            capacity.cost_in_words(self.before.as_ref().and_then(|it| it.cost.as_ref()))
        )
    }
}

fn list(f: &mut Formatter<'_>, heading: &str, lines: &[impl Display]) -> Result {
    if !lines.is_empty() {
        writeln!(f, "{heading}:")?;
    }
    lines.iter().try_for_each(|line| writeln!(f, "    {line}"))
}
