//! The search engine. Its index belongs to the service `product`, which builds it again when it is lost. See docs/search.md.

mod awareness;

use super::fragment::env::plain;
use super::fragment::volume::PodVolumes;
use super::self_managed::{COPIES, Engine, Load, Settings};
use crate::capacity::Demand;
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
use crate::health::{Health, State};
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::shop::{Bytes, ValidatedShop};
use crate::validation::{Context, Problems};
use crate::{names, pod};
use awareness::Awareness;
use k8s_openapi::api::core::v1::EnvVar;
use serde_json::json;
use shop_contract::env::SEARCH_URL;
use shop_contract::port::{SEARCH, SEARCH_TRANSPORT};
use shop_contract::service::Uses;
use std::collections::BTreeSet;

pub const NAME: &str = "opensearch";
pub const ENGINE: Engine = Engine {
    name: NAME,
    program: "/usr/local/bin/shop-search",
    client_ports: &[("search", SEARCH)],
    member_ports: &[("transport", SEARCH_TRANSPORT)],
    credentials: &[],
    keeps_data: false,
    reads_zone: true,
    least_memory: Bytes(960 << 20),
    while_away: "PostgreSQL answers searches",
};

/// Assumed: the bytes of index that a node serves well for each byte of its memory.
pub(crate) const INDEX_PER_MEMORY: f64 = 30.0;
/// The service `product` gives a new index one shard for so many, up to `MOST_SHARDS`.
const PRODUCTS_PER_SHARD: f64 = shop_contract::search::PRODUCTS_PER_SHARD as f64;
const MOST_SHARDS: f64 = 1024.0;

pub struct OpenSearch(pub Settings);

pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Option<Settings> {
    let spec = context.spec.opensearch.as_ref()?;
    if context.spec.kafka.is_none() {
        problems.add(
            "spec.opensearch",
            "set",
            "its index follows the event stream: add `kafka: {}`, or remove both",
        );
    }
    let is_own = spec.external.is_none();
    let demand = &context.demand;
    let shards = (demand.products / PRODUCTS_PER_SHARD).ceil().clamp(1.0, MOST_SHARDS);
    let load = Load {
        bytes: volume_for(demand),
        // A node without a shard would add nothing.
        nodes_per_copy: &|memory| {
            let per_node = memory.0 as f64 * INDEX_PER_MEMORY / (demand.indexed() / shards);
            shards / per_node.floor().max(1.0)
        },
        pieces: &|_| shards as u16,
    };
    is_own.then(|| ENGINE.validate(context, &spec.members, &load, problems))
}

/// The bytes of a volume with room for the whole index, for a second one during a rebuild, and for the merging of segments.
pub(crate) fn volume_for(demand: &Demand) -> f64 {
    3.0 * demand.indexed()
}

/// In which a service finds it.
pub(super) fn environment(shop: &ValidatedShop) -> Option<Vec<EnvVar>> {
    shop.datastores.opensearch.as_ref()?;
    let scheme = if shop.is_encrypted { "https" } else { "http" };
    let address = names::address(&shop.namespace, &ENGINE.object_name(&shop.name), SEARCH);
    Some(vec![plain(SEARCH_URL, format!("{scheme}://{address}"))])
}

/// The nodes that are to hold no shards. A removed node stays excluded until its pod is gone, because OpenSearch would move
/// shards back to it while it stops. `None` leaves the cluster's setting as it is.
fn excluded(stateful_set: &str, count: u16, staying: u16, seen: &Observed) -> Option<Vec<String>> {
    seen.pods.known()?;
    let pods = pod::of_stateful_set(seen, stateful_set).into_iter();
    let running = pods.filter_map(|it| Some(pod::ordinal(pod::name(it))?.1));
    let all = BTreeSet::from_iter(running.chain(0..count.into()));
    let leaving = all.range(u32::from(staying.max(COPIES))..);
    Some(leaving.map(|ordinal| names::pod(stateful_set, *ordinal)).collect())
}

impl OpenSearch {
    fn awareness(&self, shop: &ValidatedShop, seen: &Observed) -> Awareness {
        let (nodes, view) = (ENGINE.nodes(shop, &self.0, seen), ENGINE.view(shop, seen));
        Awareness::of(&ENGINE.members(shop, nodes.count), nodes.staying, view.known().copied())
    }
}

impl Component for OpenSearch {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let nodes = ENGINE.nodes(shop, &self.0, seen);
        let excluded = excluded(&ENGINE.object_name(&shop.name), nodes.count, nodes.staying, seen);
        let mut config = excluded.map_or_else(|| json!({}), |pods| json!({"excluded": pods}));
        if let Some(attributes) = self.awareness(shop, seen).attributes() {
            config["awareness"] = attributes.into();
        }
        Ok(ENGINE.plan(shop, &self.0, config, PodVolumes::default(), [].into(), seen))
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        ENGINE.listeners([Listener::new(
            NAME,
            SEARCH,
            [Caller::UsersOf(Uses::Search), Caller::Operator],
        )])
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        ENGINE.certificates(shop)
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let mut health = ENGINE.health(shop, &self.0, seen);
        if let Awareness::Impossible(why) = self.awareness(shop, seen)
            && shop.spec.spans_zones()
            && health.state == State::Ready
        {
            health.message = format!("all copies of a shard can share a zone, because {why}; see docs/zones.md");
        }
        health
    }
}
