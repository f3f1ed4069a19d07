//! The collector's Deployment, Service and rights. Of the shop's passwords it gets those that only read statistics.

use super::collector::{AUTHORITY, CONFIG, Config, HEADERS, Otlp};
use super::{ALERTMANAGER, COLLECTOR, LOGS, METRICS, Settings, logs, object_name, routing, url};
use crate::component::ENGINES;
use crate::component::common_objects::{Backends, Owner, port, rule};
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, security};
use crate::component::workload::{Pod, deployment};
use crate::contract::ComponentPlan;
use crate::names;
use crate::shop::ValidatedShop;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use serde_json::json;
use shop_contract::port::{OTLP_HTTP, SERVICE_ADMIN, VICTORIA_LOGS, VICTORIA_METRICS};
use shop_contract::probe;

const CREDENTIALS: &str = "/credentials";
const OTLP_SECRET: &str = "/otlp";

pub fn plan(owner: &Owner<'_>, settings: &Settings) -> ComponentPlan {
    let name = object_name(&owner.shop.name, COLLECTOR);
    let mut rules = vec![
        rule("", "pods", &["get", "list", "watch"]),
        rule("", "persistentvolumeclaims", &["list"]),
        rule("metrics.k8s.io", "pods", &["list"]),
    ];
    rules.extend(settings.embedded.as_ref().map(|_| rule("", "pods/log", &["get"])));
    let mut objects = vec![
        owner.account(&name),
        owner.service(&name, Backends::Pods([].into()), vec![port("otlp-http", OTLP_HTTP)]),
        deployment(owner, &name, 1, pod(owner, &name, settings)),
    ];
    objects.extend(owner.role(&name, rules));
    ComponentPlan {
        objects,
        ..ComponentPlan::default()
    }
}

fn pod(owner: &Owner<'_>, name: &str, settings: &Settings) -> Pod {
    let volumes = volumes(owner.shop);
    let container = Container {
        name: COLLECTOR.into(),
        image: Some(settings.collector_image.clone()),
        args: Some(vec!["collect".into()]),
        env: Some(vec![env::plain(
            CONFIG,
            json!(config(owner.shop, settings)).to_string(),
        )]),
        ports: ports(&[("otlp-http", OTLP_HTTP), ("metrics", SERVICE_ADMIN)]),
        startup_probe: Some(startup(&ProbeAction::Http(probe::READY, SERVICE_ADMIN), 2)),
        readiness_probe: Some(ready(&ProbeAction::Http(probe::READY, SERVICE_ADMIN))),
        liveness_probe: Some(live(&ProbeAction::Http(probe::LIVE, SERVICE_ADMIN))),
        resources: Some(settings.collector_resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts),
        ..Container::default()
    };
    Pod::new(PodSpec {
        service_account_name: Some(name.into()),
        automount_service_account_token: Some(true),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(15),
        containers: vec![container],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    })
    .with_certificate(owner.shop, COLLECTOR)
}

fn volumes(shop: &ValidatedShop) -> PodVolumes {
    let keys: Vec<String> = ENGINES
        .iter()
        .flat_map(|engine| engine.monitoring_credentials())
        .flat_map(|key| [format!("{key}{}", names::key::ACCEPTED), key])
        .collect();
    let mut volumes =
        PodVolumes::default().optional_secret("credentials", &names::secret_in_use(&shop.name), &keys, CREDENTIALS);
    let otlp = shop.spec.observability.traces.otlp.as_ref();
    if let Some(secret) = otlp.and_then(|otlp| otlp.secret_ref.as_ref()) {
        volumes = volumes.optional_secret("otlp", &secret.name, &[HEADERS, AUTHORITY], OTLP_SECRET);
    }
    routing::mount_secrets(shop, volumes)
}

pub(super) fn config(shop: &ValidatedShop, settings: &Settings) -> Config {
    let spec = &shop.spec.observability;
    let embedded = |part, port| settings.embedded.as_ref().map(|_| url(shop, part, port));
    let base = |url: &String| url.trim_end_matches('/').trim_end_matches("/v1/traces").to_owned();
    let stores = settings.embedded.as_ref();
    let intake = stores.map_or(0, |stores| logs::bytes_per_second(&stores.logs));
    Config {
        span_bytes_per_second: intake / 2,
        log_bytes_per_second: intake / 16,
        namespace: shop.namespace.clone(),
        shop: shop.name.clone(),
        credentials: CREDENTIALS.into(),
        logs_url: embedded(LOGS, VICTORIA_LOGS),
        otlp: spec.traces.otlp.as_ref().map(|otlp| Otlp {
            endpoint: base(&otlp.endpoint),
            secret: otlp.secret_ref.as_ref().map(|_| OTLP_SECRET.into()),
        }),
        prometheus_url: embedded(METRICS, VICTORIA_METRICS).or_else(|| spec.prometheus_url.as_ref().map(base)),
        alertmanager_url: embedded(ALERTMANAGER, shop_contract::port::ALERTMANAGER),
        expects_scrapes: settings.embedded.is_none(),
        required_files: routing::required_files(shop),
    }
}
