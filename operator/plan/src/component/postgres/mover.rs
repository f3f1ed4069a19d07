//! The mover of a database, and the ConfigMap with its order.

use super::{Database, NAME, credentials, names};
use crate::component::common_objects::{Owner, rule};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{passwords, security};
use crate::component::workload::{Pod, deployment};
use crate::datastore::postgres::moves::{MOVER, Move};
use crate::names::key::{ACCEPTED, LOGIN_SUFFIX};
use crate::object::Object;
use crate::shop::ValidatedShop;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use k8s_openapi::api::rbac::v1::PolicyRule;
use serde_json::json;
use shop_api::moves::{ORDER_FILE, Order};

pub fn objects(shop: &ValidatedShop, database: &Database, moving: &Move, order: &Order) -> Vec<Object> {
    let name = names::mover(&shop.name, &database.name);
    let owner = Owner {
        shop,
        id: database.component(),
        component: NAME,
        name: names::mover_label(&database.name),
    };
    let order = json!(order).to_string();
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
