//! Which settings of an external datastore the services may have. New settings or a changed Secret reach their pods only
//! after the preflight check has passed with them. Until then, the pods that run stay as they are.

use super::{External, Step, View, settings, step, view};
use crate::component::service;
use crate::datastore;
use crate::names::{self, EXTERNAL_ANNOTATION};
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::template::annotation;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use shop_api::ShopDeploymentSpec;
use shop_contract::service::Uses;
use shop_contract::shard_map::ShardMap;

/// The stamp of a shop that has been suspended since before its first check.
const UNCHECKED: &str = "unchecked";

/// The external datastores that a service uses.
pub fn used_by<'a>(shop: &'a ValidatedShop, service: &'a crate::shop::Service) -> impl Iterator<Item = &'a External> {
    let uses = service.built_in.into_iter().flat_map(|it| it.uses);
    uses.filter_map(|uses| providing(shop, *uses))
}

pub fn providing(shop: &ValidatedShop, uses: Uses) -> Option<&External> {
    shop.datastores.external(match uses {
        Uses::Catalog => "catalog",
        Uses::Orders => "orders",
        Uses::Payments => "payments",
        Uses::Redis => "redis",
        Uses::RabbitMq => "rabbitmq",
        Uses::Stream => "kafka",
        Uses::Search => "opensearch",
        _ => return None,
    })
}

/// The value of [`EXTERNAL_ANNOTATION`]. Its change replaces the pods.
pub fn stamps(shop: &ValidatedShop, service: &crate::shop::Service, seen: &Observed) -> Option<String> {
    // A stopped service keeps the stamp that it ran with, so that only a change needs a check before it starts again.
    let entry = |it: &External| {
        let stamp = admitted(it, shop, seen).or_else(|| deployed(it, seen).next().map(str::to_owned));
        format!("{}={}", it.name, stamp.as_deref().unwrap_or(UNCHECKED))
    };
    let all = Vec::from_iter(used_by(shop, service).map(entry));
    (!all.is_empty()).then(|| all.join(","))
}

/// The datastore whose check must pass before this component's Deployments may be created or changed.
pub fn awaited_by(shop: &ValidatedShop, component: &ComponentId, seen: &Observed) -> Option<ComponentId> {
    let name = component.0.strip_prefix(service::NAME)?.strip_prefix('/')?;
    let service = shop.services.iter().find(|it| it.name == name)?;
    // Tables in one database of a new shop would keep the others from being claimed.
    let databases = shop.datastores.external.iter().filter(|it| it.is_postgres());
    let mut used = used_by(shop, service).chain(databases.filter(|_| !has_started(shop, seen)));
    used.find(|it| admitted(it, shop, seen).is_none())
        .map(External::component)
}

/// Identifies the present settings and Secret, if they pass the check or are already in use. An outage of the datastore
/// therefore holds up no other change.
pub fn admitted(external: &External, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    if seen.is_offline() {
        return Some(format!("{}/", external.digest()));
    }
    let stamp = stamp(view(external, seen)?)?;
    let has_passed = matches!(step(external, shop, seen), Step::Use(_));
    (has_passed || deployed(external, seen).any(|it| it == stamp)).then_some(stamp)
}

fn stamp(view: &View) -> Option<String> {
    Some(format!("{}/{}", view.checked, view.secret_version.as_ref()?))
}

fn stamp_in<'a>(pod: &'a ObjectMeta, external: &External) -> Option<&'a str> {
    let mut entries = annotation(pod, EXTERNAL_ANNOTATION)?.split(',');
    entries.find_map(|entry| entry.strip_prefix(&external.name)?.strip_prefix('='))
}

fn deployed<'a>(external: &'a External, seen: &'a Observed) -> impl Iterator<Item = &'a str> {
    let deployments = seen.deployments.known().into_iter().flatten();
    let stamps = deployments.filter_map(|it| stamp_in(it.spec.as_ref()?.template.metadata.as_ref()?, external));
    stamps.filter(|it| *it != UNCHECKED)
}

/// Whether any service has been given this datastore.
pub(super) fn is_deployed(external: &External, seen: &Observed) -> bool {
    deployed(external, seen).next().is_some()
}

/// Whether all running pods that use this datastore have been given it.
pub(super) fn is_adopted(external: &External, shop: &ValidatedShop, seen: &Observed) -> bool {
    let uses_it = |pod: &&Pod| {
        let name = pod::label(pod, names::NAME)
            .unwrap_or_default()
            .trim_end_matches("-work");
        let mut services = shop.services.iter().filter(|it| it.name == name);
        services.any(|it| used_by(shop, it).any(|it| it == external))
    };
    let pods = seen
        .pods
        .known()
        .into_iter()
        .flatten()
        .filter(|it| !pod::is_replaced(it));
    let users = Vec::from_iter(pods.filter(uses_it));
    seen.is_offline() || (!users.is_empty() && users.iter().all(|it| stamp_in(&it.metadata, external).is_some()))
}

/// The shard map is first published when all databases are usable, so this tells whether they may have data.
pub(super) fn has_started(shop: &ValidatedShop, seen: &Observed) -> bool {
    shop.map_generation > 0 || seen.shard_map.known().is_some()
}

/// The map to publish for external shards. Running pods follow it, so it too waits for the check.
pub fn shard_map(orders: &External, shop: &ValidatedShop, seen: &Observed) -> Result<ShardMap, String> {
    let mut databases = shop.datastores.external.iter().filter(|it| it.is_postgres());
    let unchecked = databases.find(|it| admitted(it, shop, seen).is_none());
    match (&seen.shard_map, unchecked) {
        (Seen::Unknown(why), _) => Err(format!("the shard map cannot be read, and is not modified: {why}")),
        (Seen::Known(published), Some(_)) => Ok(published.clone()),
        (Seen::Absent, Some(it)) => Err(format!(
            "the shard map is published when {} has passed its preflight check",
            it.component()
        )),
        (_, None) => {
            let address = |index: u16| orders.endpoints[usize::from(index)].clone();
            let count = u16::try_from(orders.endpoints.len()).unwrap_or(u16::MAX);
            Ok(ShardMap::even(1, count, |index| (address(index), address(index))))
        }
    }
}

/// What the checks would find if all passed, for plans that are only explained.
pub fn if_healthy(
    namespace: &str,
    shop: &str,
    spec: &ShopDeploymentSpec,
    seen: &Observed,
) -> Vec<(String, Seen<datastore::View>)> {
    let passed = |external: External| {
        let version = deployed(&external, seen).find_map(|it| Some(it.split_once('/')?.1.to_owned()));
        let view = View {
            checked: external.digest(),
            secret_version: Some(version.unwrap_or_default()),
            usable: u16::try_from(external.endpoints.len()).unwrap_or(u16::MAX),
            ..View::default()
        };
        (external.key(), Seen::Known(datastore::View::External(view)))
    };
    settings::of(namespace, shop, spec).into_iter().map(passed).collect()
}
