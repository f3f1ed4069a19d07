//! The Kubernetes objects of one shard, besides its pooler.

use super::backup;
use super::config::{PATRONI_PORT, POSTGRES_PORT};
use super::{Shard, config, names, pod};
use crate::component::common_objects::{Backends, port_named};
use crate::component::workload::{Stateful, stateful_set};
use crate::names::{ADDED_ANNOTATION, KEPT_ANNOTATIONS, LAYOUT_ANNOTATION, MEMORY_BASIS_ANNOTATION};
use crate::object::{Body, Object};
use crate::observed::Observed;
use crate::volume::claim_of;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use serde_json::json;
use shop_api::moves::Layout;
use shop_contract::database::SHARDED_BY_PRODUCT;
use shop_contract::port::{PATRONI, POSTGRES};

pub fn objects(shard: &Shard<'_>, instances: u32, seen: &Observed) -> Vec<Object> {
    let (owner, shop, scope) = (shard.owner(), &shard.shop.name, shard.scope());
    let replica = [(config::ROLE_LABEL.to_owned(), "replica".to_owned())].into();
    let postgres = || vec![port_named(POSTGRES_PORT, POSTGRES)];
    let files: Vec<(&str, String)> = [(config::FILE, config::file(shard))]
        .into_iter()
        .chain(backup::file(shard).map(|text| (backup::FILE, text)))
        .collect();
    let mut objects = vec![
        owner.config_map(&names::config(shop, &shard.id), &files),
        owner.service(&scope, Backends::None, postgres()),
        owner.service(&names::replicas(shop, &shard.id), Backends::Pods(replica), postgres()),
        owner.headless(
            &names::pods(shop, &shard.id),
            Backends::Pods([].into()),
            vec![port_named(POSTGRES_PORT, POSTGRES), port_named(PATRONI_PORT, PATRONI)],
        ),
    ];
    // Endpoints without a Service of their name are swept away by Kubernetes, and with one they go when it goes.
    let [config, sync, failover] =
        names::state(shop, &shard.id).map(|name| owner.headless(&name, Backends::None, Vec::new()));
    objects.extend([config, owned_by_claims(sync, &scope, seen), failover]);
    if instances > 1 {
        // A drain waits until another member could take over: without a primary nobody can buy.
        let view = shard.view(seen);
        let has_successor = view.known().is_none_or(|view| view.has_successor(shard.synchronous()));
        objects.push(owner.budget_of(&scope, has_successor.into()));
    }
    // No published map counts the shards of a database that is sharded by product, so each of them records their number.
    let is_by_product = SHARDED_BY_PRODUCT.contains(&shard.id.database.as_str());
    let is_recorded = |it: &Layout| *it != Layout::original(it.shards) || is_by_product;
    let layout = Some(shard.database.layout()).filter(is_recorded);
    let wanted = Stateful {
        name: &scope,
        pods_service: names::pods(shop, &shard.id),
        replicas: instances,
        storage: &shard.database.storage,
        annotations: layout
            .iter()
            .map(|it| (LAYOUT_ANNOTATION.into(), json!(it).to_string()))
            .chain([(
                MEMORY_BASIS_ANNOTATION.into(),
                shard.database.memory_basis.name().into(),
            )])
            .chain(
                shard
                    .database
                    .floor
                    .addition
                    .map(|_| (ADDED_ANNOTATION.into(), "true".into())),
            )
            .collect(),
    };
    objects.push(stateful_set(&owner, &wanted, pod::pod(shard), seen));
    objects
}

/// Patroni's record of who has every commit. A shop that is made again over the volumes has to begin with the newest
/// data, so the record outlives the shop, and goes with the last volume.
fn owned_by_claims(mut service: Object, scope: &str, seen: &Observed) -> Object {
    let volumes = claim_of(scope);
    let claims = seen.claims.known().into_iter().flatten().map(|claim| &claim.metadata);
    let of_shard = claims.filter_map(|meta| {
        let name = meta.name.as_ref()?;
        let (set, _) = crate::pod::ordinal(name)?;
        (set == volumes).then(|| OwnerReference {
            api_version: "v1".into(),
            kind: "PersistentVolumeClaim".into(),
            uid: meta.uid.clone().unwrap_or_default(),
            name: name.clone(),
            ..OwnerReference::default()
        })
    });
    let owners: Vec<OwnerReference> = of_shard.collect();
    if let Body::Applied(body) = &mut service.body {
        for (key, value) in KEPT_ANNOTATIONS {
            body["metadata"]["annotations"][key] = json!(value);
        }
        if !owners.is_empty() {
            body["metadata"]["ownerReferences"] = json!(owners);
        }
    }
    service
}
