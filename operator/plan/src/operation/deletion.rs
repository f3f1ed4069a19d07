//! The one gate for deleting volumes. Components and operations only ask for a deletion. It stays in the plan if the
//! observations prove that the volume belongs to this shop, that nothing uses it, and that the data is safe without it.
//! Otherwise the plan says what is missing. See docs/decisions/deleting-data.md.

#[cfg(test)]
mod tests;

use super::region::rebuild;
use super::{lost_volume, moves};
use crate::component::postgres::{self, Database};
use crate::component::workload_status::existing_replicas;
use crate::component::{self, kafka, rabbitmq};
use crate::datastore::View;
use crate::datastore::self_managed::COPIES;
use crate::names::{self, FORMER_REPLICAS_ANNOTATION, REPLICAS_ANNOTATION};
use crate::object::{Body, ComponentId, Plan, Waiting};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::volume::{CLAIM, claim_of};
use crate::{pod, template};
use kube::ResourceExt;
use serde_json::{Value, json};

/// A claim that was observed with the labels of this shop.
struct Claim<'a> {
    engine: &'a str,
    pod: &'a str,
    stateful_set: &'a str,
    ordinal: u32,
}

/// It must run after everything else that adds tasks.
pub fn gate(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    for name in [rabbitmq::object_name(&shop.name), kafka::ENGINE.object_name(&shop.name)] {
        record_scale_down(name, seen, plan);
    }
    for task in std::mem::take(&mut plan.tasks) {
        let (name, proof) = match &task {
            Task::DeleteVolume { claim, uid } => {
                let proof = own_claim(shop, claim, uid, seen).and_then(|it| {
                    if it.engine == postgres::NAME && rebuild::is_in_progress(shop) {
                        rebuild::may_delete(shop, it.stateful_set, seen)
                    } else {
                        is_surplus(shop, &it, seen, plan)
                    }
                });
                (claim, proof)
            }
            Task::ReplaceVolume { claim, uid, node: _ } => (
                claim,
                own_claim(shop, claim, uid, seen).and_then(|it| is_lost(&it, uid, seen)),
            ),
            Task::Datastore(_)
            | Task::RestartPod { .. }
            | Task::GrowVolume { .. }
            | Task::MarkVolumeInUse { .. }
            | Task::DeletePatroniState { .. }
            | Task::PlaceSyntheticOrder { .. } => {
                plan.tasks.push(task);
                continue;
            }
        };
        match proof {
            Ok(()) => plan.tasks.push(task),
            Err(why) => {
                let component = component_of(shop, name);
                // This reason takes the place of the requester's, which says that the volume is being deleted.
                plan.waiting.retain(|it| it.component != component);
                let reason = format!("volume {name} is not deleted: {why}");
                plan.waiting.push(Waiting { component, reason });
            }
        }
    }
}

fn component_of(shop: &ValidatedShop, claim: &str) -> ComponentId {
    let rest = claim.strip_prefix(&format!("{CLAIM}-{}-", shop.name));
    let name = rest.and_then(|it| it.split('-').next()).unwrap_or_default();
    let database = shop.datastores.databases.iter().find(|it| it.name == name);
    database.map_or_else(|| name.into(), Database::component)
}

fn own_claim<'a>(shop: &ValidatedShop, name: &'a str, uid: &str, seen: &'a Observed) -> Result<Claim<'a>, String> {
    let (Some(claims), Some(_), Some(_)) = (seen.claims.known(), seen.pods.known(), seen.stateful_sets.known()) else {
        return Err("the shop's claims, pods or StatefulSets are unknown".into());
    };
    let own = || {
        let mut claims = claims.iter();
        let found = claims.find(|it| it.name_any() == name && it.metadata.uid.as_deref() == Some(uid))?;
        found.labels().get(names::INSTANCE).filter(|it| **it == shop.name)?;
        let pod = name.strip_prefix(CLAIM)?.strip_prefix('-')?;
        let (stateful_set, ordinal) = pod::ordinal(pod)?;
        Some(Claim {
            engine: found.labels().get(names::COMPONENT)?,
            pod,
            stateful_set,
            ordinal,
        })
    };
    own().ok_or_else(|| "it does not have the labels of this shop; delete its claim if you do not need it".into())
}

fn is_cache(claim: &Claim<'_>) -> bool {
    component::engine(claim.engine).is_some_and(|engine| !engine.keeps_data())
}

fn is_lost(claim: &Claim<'_>, uid: &str, seen: &Observed) -> Result<(), String> {
    if !seen.claims_without_node.contains_key(uid) {
        return Err("its node is not known to be deleted".into());
    }
    let is_safe = is_cache(claim) || lost_volume::others_have_the_data(claim.stateful_set, seen);
    is_safe
        .then_some(())
        .ok_or_else(|| "the other members are not known to have its data".into())
}

fn is_surplus(shop: &ValidatedShop, claim: &Claim<'_>, seen: &Observed, plan: &Plan) -> Result<(), String> {
    let sets = plan
        .objects
        .iter()
        .filter(|it| (it.kind(), it.name()) == ("StatefulSet", claim.stateful_set));
    let planned = sets.filter_map(|it| replicas(it.applied()?)).max();
    let is_running = seen
        .pods
        .known()
        .into_iter()
        .flatten()
        .any(|it| pod::name(it) == claim.pod);
    if is_running || planned.max(existing_replicas(seen, claim.stateful_set)) > Some(claim.ordinal) {
        return Err(format!("pod {} has not been removed yet", claim.pod));
    }
    match claim.engine {
        postgres::NAME => is_retired_by_move(shop, claim, seen),
        rabbitmq::NAME => has_left_broker(claim, seen),
        kafka::NAME if claim.ordinal >= COPIES.into() => has_left_stream(claim, seen),
        _ if is_cache(claim) => Ok(()),
        _ => Err("the operator never deletes this volume".into()),
    }
}

fn is_retired_by_move(shop: &ValidatedShop, claim: &Claim<'_>, seen: &Observed) -> Result<(), String> {
    let has_retired_it = |database: &&Database| {
        let ended = database.moving.as_ref().filter(|it| it.has_ended());
        let mut shards = ended.into_iter().flat_map(|it| postgres::shards::ids(&it.other));
        shards.any(|it| postgres::names::scope(&shop.name, &it) == claim.stateful_set)
    };
    let serving = shop.datastores.databases.iter().find(has_retired_it);
    let serving = serving.ok_or("no move of this shop has retired its server")?;
    moves::risk(shop, serving, seen).map_or(Ok(()), Err)
}

fn has_left_broker(claim: &Claim<'_>, seen: &Observed) -> Result<(), String> {
    let view = seen.datastore(claim.stateful_set, View::rabbitmq);
    let view = view.known().ok_or("the members of RabbitMQ are unknown")?;
    let was_member =
        view.leaving.as_deref() == Some(claim.pod) || former_replicas(claim.stateful_set, seen) > Some(claim.ordinal);
    if !was_member {
        return Err(
            "this shop has no record of its node, so it may hold the messages of an earlier shop; \
                    delete its claim if you do not need them"
                .into(),
        );
    }
    if view.has_member(claim.pod) {
        return Err("its node is still a member of the cluster".into());
    }
    let stopped = view.stopped_nodes.first().map(|it| format!("node {it} is not running"));
    let leaderless = view.leaderless.first().map(|it| format!("queue {it} has no leader"));
    stopped.or(leaderless).map_or(Ok(()), Err)
}

/// A replica on a member that is gone would not be in sync.
fn has_left_stream(claim: &Claim<'_>, seen: &Observed) -> Result<(), String> {
    if former_replicas(claim.stateful_set, seen) <= Some(claim.ordinal) {
        return Err("this shop has no record of its node; delete its claim if you do not need its events".into());
    }
    let view = seen.datastore(claim.stateful_set, View::self_managed);
    let view = view.known().filter(|it| !it.is_empty());
    let mut members = view.ok_or("the members of Kafka do not answer")?.values();
    members.find_map(|it| it.weakness()).map_or(Ok(()), Err)
}

/// The replicas of a planned StatefulSet when the shop is not suspended.
fn replicas(body: &Value) -> Option<u32> {
    body["metadata"]["annotations"][REPLICAS_ANNOTATION]
        .as_str()?
        .parse()
        .ok()
}

fn former_replicas(stateful_set: &str, seen: &Observed) -> Option<u32> {
    let set = seen
        .stateful_sets
        .known()?
        .iter()
        .find(|it| it.name_any() == stateful_set)?;
    template::annotation(&set.metadata, FORMER_REPLICAS_ANNOTATION)?
        .parse()
        .ok()
}

/// The write that scales RabbitMQ or Kafka down also records that the claims of the removed pods were its own. The record
/// ends with the last of these claims, so that it does not cover one that is restored later.
fn record_scale_down(name: String, seen: &Observed, plan: &mut Plan) {
    let present = existing_replicas(seen, &name);
    let is_left =
        |claim: &str| pod::ordinal(claim).is_some_and(|(set, it)| set == claim_of(&name) && Some(it) >= present);
    let has_leftovers = seen
        .claims
        .known()
        .is_none_or(|all| all.iter().any(|it| is_left(&it.name_any())));
    let most = former_replicas(&name, seen).filter(|_| has_leftovers).max(present);
    for object in plan
        .objects
        .iter_mut()
        .filter(|it| (it.kind(), it.name()) == ("StatefulSet", &name))
    {
        if let (Body::Applied(body), Some(most)) = (&mut object.body, most)
            && replicas(body) < Some(most)
        {
            body["metadata"]["annotations"][FORMER_REPLICAS_ANNOTATION] = json!(most.to_string());
        }
    }
}
