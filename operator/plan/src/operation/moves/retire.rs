//! The end of a move: the servers that do not serve are removed, and their volumes are deleted once the data is safe
//! without them.

use crate::component::postgres::{Database, Shard, names, rollout, shards};
use crate::component::service;
use crate::names::TEMPLATE_ANNOTATION;
use crate::object::{Object, Plan};
use crate::observed::Observed;
use crate::operation::backup;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::template;
use crate::volume::claim_of;

/// Why these servers are not known to have a primary, all their standbys and, with `spec.backup`, a backup.
pub fn risk(shop: &ValidatedShop, servers: &Database, seen: &Observed) -> Option<String> {
    let of = |shard: &Shard<'_>| {
        let (instances, view) = (1 + u32::from(servers.replicas), shard.view(seen));
        rollout::restart_blocker(&shard.scope(), instances, shard.synchronous(), &view)
            .or_else(|| backup::lacking_backup(shard, seen).map(|it| format!("waiting for {it}")))
    };
    Shard::all_of(shop, servers).iter().find_map(of)
}

/// The objects of these servers are no longer planned. Returns what is being waited for.
pub(super) fn retire(shop: &ValidatedShop, servers: &Database, seen: &Observed, plan: &mut Plan) -> String {
    // A pod that was started with their addresses may not have asked them since the switch.
    let is_outdated = |object: &&Object| {
        let workload = object
            .applied()
            .filter(|_| object.kind() == "Deployment" && object.component.0.starts_with(service::NAME));
        workload.is_some_and(|body| {
            let (planned, pods) = (
                template::digest(&body["spec"]["template"]),
                pod::of_workload(seen, body),
            );
            let mut running = pods
                .known()
                .into_iter()
                .flatten()
                .filter(|it| !pod::is_stranded(it) && !pod::is_replaced(it));
            running.any(|it| template::annotation(&it.metadata, TEMPLATE_ANNOTATION) != planned)
        })
    };
    if let Some(name) = plan.objects.iter().find(is_outdated).map(|it| it.name().to_owned()) {
        plan.keep.push(servers.component());
        return format!("the servers that the move no longer needs are deleted once all pods of {name} are replaced");
    }
    if let Some(why) = risk(shop, shop.database(&servers.name), seen) {
        return format!(
            "the volumes that the move no longer needs are kept until the data is safe without them, or until you \
             delete their claims: {why}"
        );
    }
    let scopes = shards::ids(servers).map(|it| names::scope(&shop.name, &it));
    let gone = Vec::from_iter(
        scopes
            .filter(|it| template::live(seen, it).is_none())
            .map(|it| claim_of(&it)),
    );
    let claims = seen.claims.known().into_iter().flatten().map(|it| &it.metadata);
    plan.tasks
        .extend(claims.filter(|it| it.deletion_timestamp.is_none()).filter_map(|it| {
            let (claim, uid) = (it.name.clone()?, it.uid.clone()?);
            gone.contains(&pod::ordinal(&claim)?.0.to_owned())
                .then_some(Task::DeleteVolume { claim, uid })
        }));
    "the servers that the move no longer needs are being deleted, with their volumes".into()
}
