//! What every other component needs: the generated Secret, the shard map, the last accepted spec, and the objects an
//! engine's components share.
//! The map never changes on a guess: customers are where the published one says.

#[cfg(test)]
mod tests;

use super::common_objects::Owner;
use super::postgres::{credentials, shards};
use super::{ENGINES, service};
use crate::accepted;
use crate::contract::{Component, ComponentPlan, Listener, PlanError};
use crate::health::{Health, State};
use crate::names::{self, key};
use crate::object::{Body, ComponentId, GeneratedKey, Generator, Object, Waiting, Wave};
use crate::observed::{Observed, Seen};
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
        let map = shards::map(shop, seen);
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
        match (&seen.shard_map, shards::map(shop, seen)) {
            (Seen::Known(_), _) => Health::new(State::Ready, "", 0, 0),
            (Seen::Absent, Ok(_)) => Health::new(State::Progressing, "the shard map is not published yet", 0, 0),
            (Seen::Absent, Err(why)) if !shop.has_sold => Health::new(State::Progressing, why, 0, 0),
            (Seen::Absent, Err(why)) => Health::new(State::Unavailable, why, 0, 0),
            (Seen::Unknown(why), _) => Health::unknown(format!("the shard map cannot be read: {why}")),
        }
    }
}

fn secret(owner: &Owner<'_>) -> Object {
    let own = [key::SYNTHETIC_KEY, key::WEBHOOK_SECRET].map(str::to_owned);
    let passwords = ENGINES.iter().flat_map(|engine| engine.credentials()).chain(own);
    let passwords = passwords.chain(credentials::optional(&owner.shop.spec.postgres));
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

fn map_object(owner: &Owner<'_>, map: &ShardMap) -> Object {
    let text = serde_json::to_string_pretty(map).expect("a shard map is JSON");
    owner.config_map(&names::shard_map(&owner.shop.name), &[(FILE, text)])
}

/// Applied only with a plan that passed its check, so it is the last spec that could be carried out. Before the first pod
/// gets a new release it is noted here, so that nothing stops half way when the operator does.
fn accepted_spec(owner: &Owner<'_>) -> Object {
    let (shop, name) = (owner.shop, names::accepted_spec(&owner.shop.name));
    let (spec, release) = (accepted::text(&shop.spec), shop.release.version.clone());
    let mut files = vec![(accepted::FILE, spec), (accepted::RELEASE, release)];
    files.extend(accepted::format(&shop.spec));
    files.extend(super::external::client::cache_prefix(shop));
    files.extend(crate::component::postgres::floor::record(shop).map(|text| (accepted::FLOORS, text)));
    owner.config_map(&name, &files)
}
