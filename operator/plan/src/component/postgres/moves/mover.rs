//! The mover of a database, and the ConfigMap with its order.

use super::super::{Database, NAME, credentials, names, shards};
use super::{MOVER, Move};
use crate::component::common_objects::{Owner, rule};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{passwords, security};
use crate::component::workload::{Pod, deployment};
use crate::names::key::{ACCEPTED, LOGIN_SUFFIX};
use crate::object::Object;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::topology::placement;
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use k8s_openapi::api::rbac::v1::PolicyRule;
use serde_json::json;
use shop_api::moves::{ORDER_FILE, Order, UNDO_WINDOW};

pub fn objects(shop: &ValidatedShop, database: &Database, seen: &Observed) -> Vec<Object> {
    let Some(moving) = &database.moving else {
        return Vec::new();
    };
    let name = names::mover(&shop.name, &database.name);
    let owner = Owner {
        shop,
        id: database.component(),
        component: NAME,
        name: names::mover_label(&database.name),
    };
    let order = json!(order(shop, database, moving, seen)).to_string();
    let mut objects = vec![owner.config_map(&name, &[(ORDER_FILE, order)])];
    if !moving.has_ended() {
        let own = PolicyRule {
            resource_names: Some(vec![name.clone()]),
            ..rule("", "configmaps", &["get", "patch"])
        };
        objects.extend(owner.role(&name, vec![own]));
        // A second one opens the database if the first is lost in a pause.
        objects.extend([
            owner.account(&name),
            deployment(&owner, &name, 2, pod(&owner, &name, database, moving)),
        ]);
    }
    objects
}

fn order(shop: &ValidatedShop, database: &Database, moving: &Move, seen: &Observed) -> Order {
    let [from, to] = moving.sides(database);
    let written = shop.spec.postgres.moves.clone().unwrap_or_default();
    let duration = |text: Option<&str>| text?.parse::<SignedDuration>().ok();
    // An undone move ends soon, unless the servers that it returns to are at risk.
    let window = if moving.undo && super::retire::risk(shop, from, seen).is_none() {
        Some(UNDO_WINDOW[0])
    } else {
        written.undo_window.as_deref()
    };
    Order {
        database: database.name.clone(),
        from: from.layout(),
        to: to.layout(),
        addresses: shards::ids(from)
            .chain(shards::ids(to))
            .map(|it| shards::addresses(shop, &it))
            .collect(),
        volume_bytes: to.storage.size.0,
        generation: shop.map_generation.max(1),
        undo: moving.undo,
        is_adopted: moving.is_adopted,
        hold: super::hold(shop, moving, seen),
        max_pause_milliseconds: duration(written.max_pause.as_deref()).map_or(400, |it| it.as_millis() as u64),
        undo_seconds: duration(window).unwrap_or(SignedDuration::from_hours(24)).as_secs(),
    }
}

fn pod(owner: &Owner<'_>, name: &str, database: &Database, moving: &Move) -> Pod {
    let key = format!("{}{ACCEPTED}", credentials::SUPERUSER);
    let volumes = PodVolumes::default().passwords(
        owner.shop,
        &[&key, &credentials::of_database(&database.name), LOGIN_SUFFIX],
    );
    let container = Container {
        name: MOVER.into(),
        image: Some(moving.image.clone()),
        args: Some(vec![name.into(), passwords::FOLDER.into()]),
        // The same on both sides of the switch.
        resources: Some(moving.sides(database)[0].pooler.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts),
        ..Container::default()
    };
    Pod::new(PodSpec {
        service_account_name: Some(name.into()),
        automount_service_account_token: Some(true),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        containers: vec![container],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    })
    .with_certificate(owner.shop, &owner.name)
}
