//! The pod of one Envoy, with its agent and the edge cache.

use super::config::BOOTSTRAP;
use super::health::HEALTH;
use super::{NAME, THREADS, edge};
use crate::capacity::ONE_THREAD;
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready_often};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, passwords, security};
use crate::component::workload::Pod;
use crate::component::{observability, service, storage};
use crate::datastore::region::LINK;
use crate::names::{self, key};
use crate::quantity::millicores;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{
    Container, EnvVar, ExecAction, Lifecycle, LifecycleHandler, PodSpec, ResourceRequirements,
};
use shop_contract::port::{GATEWAY, GATEWAY_ADMIN, GATEWAY_RATE_LIMIT, GATEWAY_REGION, GATEWAY_TLS, SERVICE_ADMIN};

pub const CONFIG: &str = "/etc/envoy";
/// Where the kernel has no IPv6, Envoy would not start.
const START_SCRIPT: &str = r#"if [ ! -e /proc/net/if_inet6 ]; then
  sed 's/"::"/"0.0.0.0"/; s/"ipv4_compat": true/"ipv4_compat": false/' "$BOOTSTRAP" > /tmp/bootstrap.json
  BOOTSTRAP=/tmp/bootstrap.json
fi
command -v shop-gateway-agent > /dev/null || { echo "this image lacks shop-gateway-agent" >&2; exit 1; }
while :; do shop-gateway-agent || sleep 1; done &
while command -v shop-edge > /dev/null; do shop-edge "$EDGE_BYTES" || true; sleep 2; done &
exec /usr/bin/envoy -c "$BOOTSTRAP" "$@"
"#;

/// Envoy ends at once when it is told to. So first every answer closes its connection, while the Service stops sending new
/// ones; then the requests under way get the time that a route allows them. Its arguments are the admin port and the
/// seconds of [`notice`].
const STOP_SCRIPT: &str = r#"port=$1
ask() {
  exec 3<>"/dev/tcp/127.0.0.1/$port" && printf '%s HTTP/1.1\r\nhost: admin\r\nconnection: close\r\n\r\n' "$1" >&3 && cat <&3
}
ask 'POST /healthcheck/fail'
sleep "$2"
while ((SECONDS < $2 + 17)) && [[ $(ask 'GET /stats?filter=public.downstream_rq_active') =~ active:\ [1-9] ]]; do sleep 0.2; done
"#;

/// `made_for` changes with what a running pod cannot take over.
pub fn pod(owner: &Owner<'_>, made_for: &str) -> Pod {
    let name = names::gateway(&owner.shop.name);
    let volumes = PodVolumes::default()
        .config("config", &name, CONFIG)
        .passwords(owner.shop, &[key::TOKEN_PUBLIC_KEY, &synthetic_keys()])
        // A full disk must not keep the agent from its work.
        .memory("tmp", "/tmp", "16Mi");
    let spec = PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(true),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(i64::from(notice(owner)) + 25),
        containers: vec![container(owner, &volumes, made_for)],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    };
    Pod::new(spec).with_certificate(owner.shop, NAME)
}

fn synthetic_keys() -> String {
    format!("{}{}", key::SYNTHETIC_KEY, key::ACCEPTED)
}

fn environment(owner: &Owner<'_>, made_for: &str) -> Vec<EnvVar> {
    let shop = &owner.shop.name;
    // An EndpointSlice has the labels of its Service.
    let link = owner.shop.has_serving_standby().then(|| format!(",{LINK}"));
    let slices = format!(
        "{}={shop},{} in ({NAME},{},{},{}{})",
        names::INSTANCE,
        names::COMPONENT,
        service::NAME,
        observability::NAME,
        storage::NAME,
        link.unwrap_or_default()
    );
    vec![
        env::plain("BOOTSTRAP", format!("{CONFIG}/{BOOTSTRAP}")),
        env::plain("CONFIG", CONFIG),
        env::plain("CONFIG_MAP", names::gateway(shop)),
        env::plain("EDGE_BYTES", edge::storage(owner.shop.gateway.memory).0.to_string()),
        env::plain("MADE_FOR", made_for),
        env::plain("SLICES", slices),
        env::plain("TOKEN_KEYS_FILE", passwords::path(key::TOKEN_PUBLIC_KEY)),
        env::plain("SYNTHETIC_KEYS_FILE", passwords::path(&synthetic_keys())),
    ]
}

/// For so many seconds a pod that stops still takes connections.
fn notice(owner: &Owner<'_>) -> u16 {
    owner.shop.gateway.drain_time.as_secs_f64().ceil() as u16
}

/// Each worker thread has its own timers and upstream connections, so a gateway with little to do has only one. A request
/// is no upper bound: a pod uses more than it when the spec has fewer replicas than the capacity model assumes.
pub fn workers(resources: &ResourceRequirements) -> u64 {
    const SMALL_REQUEST: u64 = 250;
    let [limit, request] =
        [&resources.limits, &resources.requests].map(|list| millicores(&list.as_ref()?.get("cpu")?.0).ok());
    match (limit, request) {
        (Some(limit), _) => limit.div_ceil(ONE_THREAD).clamp(1, THREADS),
        (None, Some(..=SMALL_REQUEST)) => 1,
        (None, _) => THREADS,
    }
}

fn container(owner: &Owner<'_>, volumes: &PodVolumes, made_for: &str) -> Container {
    let gateway = &owner.shop.gateway;
    let health = |port| ProbeAction::Http(HEALTH, port);
    // A listener that is replaced has each of its connections end with the next answer.
    let args = format!(
        "--concurrency {} --disable-hot-restart --drain-strategy immediate --log-level warning --file-flush-interval-msec 1000",
        workers(&gateway.resources)
    );
    let [port, notice] = [GATEWAY_ADMIN, notice(owner)].map(|number| number.to_string());
    let stop = ["/bin/bash", "-c", STOP_SCRIPT, "stop", &port, &notice].map(str::to_owned);
    let drain = LifecycleHandler {
        exec: Some(ExecAction {
            command: Some(stop.into()),
        }),
        ..LifecycleHandler::default()
    };
    let mut named = vec![
        ("http", GATEWAY),
        ("admin", SERVICE_ADMIN),
        ("rate-limit", GATEWAY_RATE_LIMIT),
    ];
    named.extend(owner.shop.is_encrypted.then_some(("https", GATEWAY_TLS)));
    named.extend(owner.shop.has_serving_standby().then_some(("region", GATEWAY_REGION)));
    Container {
        name: NAME.into(),
        image: Some(gateway.image.clone()),
        command: Some(["/bin/sh", "-ec", START_SCRIPT, "start"].map(str::to_owned).into()),
        args: Some(args.split(' ').map(str::to_owned).collect()),
        env: Some(environment(owner, made_for)),
        ports: ports(&named),
        readiness_probe: Some(ready_often(&health(GATEWAY))),
        // A pod whose connections are all taken is not restarted for that.
        liveness_probe: Some(live(&health(SERVICE_ADMIN))),
        lifecycle: Some(Lifecycle {
            pre_stop: Some(drain),
            ..Lifecycle::default()
        }),
        resources: Some(gateway.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}
