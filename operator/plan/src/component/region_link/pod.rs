//! The pod of the link.

use super::{object_name, shards};
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, security};
use crate::component::gateway;
use crate::component::postgres::credentials;
use crate::component::workload::Pod;
use crate::datastore::region::{CONFIG, Config, GatewayConfig, LINK, PASSWORD, Settings, ShardConfig};
use crate::datastore::witness;
use crate::names;
use crate::task::SecretRef;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use serde_json::json;
use shop_contract::port::{GATEWAY_REGION, LINK_CONTROL, LINK_GATEWAY, LINK_PEER, LINK_REPLICATION, POSTGRES};

const PEER_TLS: &str = "/etc/link/peer";
const WITNESS: &str = "/etc/link/witness";

pub fn pod(owner: &Owner<'_>, region: &Settings) -> Pod {
    let shop = owner.shop;
    let mut config = Config {
        shop: shop.name.clone(),
        region: region.own.name.clone(),
        peer_region: region.peer.name.clone(),
        peer_host: region.peer.address.clone(),
        peer_port: region.peer.port.unwrap_or(LINK_PEER),
        peer_tls: PEER_TLS.into(),
        config_map: object_name(&shop.name),
        shards: Default::default(),
        witness: None,
        gateway: region.has_serving_standby.then(|| GatewayConfig {
            name: names::host(&shop.namespace, &names::gateway(&shop.name)),
            host: names::host(&shop.namespace, &gateway::region_service(&shop.name)),
            port: GATEWAY_REGION,
        }),
    };
    let (mut volumes, mut variables) = (PodVolumes::default(), Vec::new());
    if let Some(synchronous) = &region.synchronous {
        config.witness = Some(witness::Config {
            kubeconfig: format!("{WITNESS}/kubeconfig"),
            config_map: format!("{}-witness", shop.name),
            failover_after_seconds: synchronous.failover_after_seconds,
        });
        // Without the Secret, the link must still carry replication and report the problem.
        volumes = volumes.optional_secret("witness", &synchronous.witness_secret, &["kubeconfig"], WITNESS);
        variables.push(env::secret(
            PASSWORD,
            &SecretRef::of(&shop.name, credentials::SUPERUSER),
        ));
    }
    if let Some(spec) = &shop.spec.multi_region {
        volumes = volumes.whole_secret("peer", &spec.link.secret_ref.name, PEER_TLS);
    }
    for shard in shards(shop) {
        let (label, host) = (shard.label(), names::host(&shop.namespace, &shard.scope()));
        let tls = format!("/etc/link/shards/{label}");
        volumes = volumes.whole_secret(&label, &names::certificate(&shop.name, &label), &tls);
        let port = POSTGRES;
        config.shards.insert(label, ShardConfig { host, port, tls });
    }
    variables.push(env::plain(CONFIG, json!(config).to_string()));
    let listens = ProbeAction::Tcp(LINK_CONTROL);
    let mut named = vec![
        ("peer", LINK_PEER),
        ("replication", LINK_REPLICATION),
        ("control", LINK_CONTROL),
    ];
    named.extend(region.has_serving_standby.then_some(("gateway", LINK_GATEWAY)));
    let container = Container {
        name: "link".into(),
        image: Some(region.image.clone()),
        args: Some(vec!["link".into()]),
        env: Some(variables),
        ports: ports(&named),
        startup_probe: Some(startup(&listens, 2)),
        readiness_probe: Some(ready(&listens)),
        liveness_probe: Some(live(&listens)),
        resources: Some(region.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts),
        ..Container::default()
    };
    Pod::new(PodSpec {
        service_account_name: Some(object_name(&shop.name)),
        automount_service_account_token: Some(true),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(5),
        containers: vec![container],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    })
    .with_certificate(shop, LINK)
}
