//! What every other component needs: the generated Secret, the shard map, the last accepted spec, and the objects an
//! engine's components share.
//! The map never changes on a guess: customers are where the published one says.

#[cfg(test)]
mod tests;

use super::common_objects::Owner;
use super::postgres::shards;
use super::{ENGINES, service};
use crate::accepted;
use crate::contract::{Component, ComponentPlan, Listener, PlanError};
use crate::health::{Health, State};
use crate::names::{self, key};
use crate::object::{Body, ComponentId, GeneratedKey, Generator, Object, Waiting, Wave};
use crate::observed::{Observed, Seen};
use crate::policy::{certificates, passwords, rotate};
use crate::shop::ValidatedShop;
use shop_contract::shard_map::{FILE, ShardMap};

pub const ID: &str = "shop";

pub struct Prerequisites;

impl Component for Prerequisites {
    fn id(&self) -> ComponentId {
        ID.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let owner = Owner {
            shop,
            id: self.id(),
            component: service::NAME,
            name: ID.into(),
        };
        let map = wanted_map(shop, &seen.shard_map);
        let mut plan = ComponentPlan {
            objects: vec![secret(&owner), accepted_spec(&owner)],
            incomplete: map.is_err(),
            ..ComponentPlan::default()
        };
        let shared = ENGINES
            .iter()
            .flat_map(|engine| engine.shared_objects(&owner.id, shop, seen));
        plan.objects.extend(shared);
        match map {
            Ok(map) => plan.objects.push(map_object(&owner, &map)),
            Err(reason) => plan.waiting.push(Waiting {
                component: self.id(),
                reason,
            }),
        }
        Ok(plan)
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        Vec::new()
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let mut problems = certificates::problems(shop, seen);
        problems.extend(passwords::problems(shop, seen));
        problems.extend(rotate::problem(shop));
        match (&seen.shard_map, wanted_map(shop, &seen.shard_map)) {
            (Seen::Known(_), _) if problems.is_empty() => Health::new(State::Ready, "", 0, 0),
            (Seen::Known(_), _) => Health::new(State::Degraded, problems.join("; "), 0, 0),
            (Seen::Absent, Ok(_)) => Health::new(State::Progressing, "the shard map is not published yet", 0, 0),
            (Seen::Absent, Err(why)) => Health::new(State::Unavailable, why, 0, 0),
            (Seen::Unknown(why), _) => Health::unknown(format!("the shard map cannot be read: {why}")),
        }
    }
}

fn secret(owner: &Owner<'_>) -> Object {
    let own = [key::SYNTHETIC_KEY, key::WEBHOOK_SECRET].map(str::to_owned);
    let passwords = ENGINES.iter().flat_map(|engine| engine.credentials()).chain(own);
    let mut keys: Vec<GeneratedKey> = passwords
        .map(|key| GeneratedKey {
            key,
            how: Generator::Password { length: 32 },
        })
        .collect();
    keys.push(GeneratedKey {
        key: key::TOKEN_SEED.into(),
        how: Generator::Seed,
    });
    keys.push(GeneratedKey {
        key: key::TOKEN_PUBLIC_KEY.into(),
        how: Generator::Ed25519PublicKeyOf {
            key: key::TOKEN_SEED.into(),
        },
    });
    Object {
        component: owner.id.clone(),
        wave: Wave::Prerequisites,
        body: Body::Generated {
            name: names::secret(&owner.shop.name),
            labels: owner.labels(),
            keys,
        },
    }
}

/// The map to publish. One that exists keeps its buckets, whatever an even distribution would be today. One that was
/// deleted or spoilt is written again only if it was the first: the status remembers its generation.
fn wanted_map(shop: &ValidatedShop, published: &Seen<ShardMap>) -> Result<ShardMap, String> {
    let first = shards::even_map(shop);
    match published {
        Seen::Known(found) => Ok(shards::with_addresses(shop, found.clone())),
        Seen::Absent if shop.map_generation <= first.generation => Ok(first),
        Seen::Absent => Err(format!(
            "the shard map is lost, and customers have moved since the first one: create ConfigMap {} from a backup",
            names::shard_map(&shop.name)
        )),
        Seen::Unknown(why) => Err(format!("the shard map is left as it is: it cannot be read: {why}")),
    }
}

fn map_object(owner: &Owner<'_>, map: &ShardMap) -> Object {
    let text = serde_json::to_string_pretty(map).expect("a shard map is JSON");
    owner.config_map(&names::shard_map(&owner.shop.name), &[(FILE, text)])
}

/// Applied only with a plan that passed its check, so it is the last spec that could be carried out. Before the first pod
/// gets a new release it is noted here, so that nothing stops half way when the operator does.
fn accepted_spec(owner: &Owner<'_>) -> Object {
    let (shop, name) = (owner.shop, names::accepted_spec(&owner.shop.name));
    let (spec, release) = (accepted::text(&shop.spec), shop.release.version.clone());
    owner.config_map(&name, &[(accepted::FILE, spec), (accepted::RELEASE, release)])
}
