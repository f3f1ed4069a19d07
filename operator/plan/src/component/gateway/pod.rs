//! The pod of one Envoy.

use super::config::FILE;
use super::{NAME, route};
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, security};
use crate::component::workload::Pod;
use crate::names;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{Container, ExecAction, Lifecycle, LifecycleHandler, PodSpec};
use shop_contract::port::{GATEWAY, GATEWAY_ADMIN, GATEWAY_TLS, SERVICE_ADMIN};

pub const CONFIG: &str = "/etc/envoy";
/// Where the kernel has no IPv6, Envoy would not start.
const START_SCRIPT: &str = r#"if [ ! -e /proc/net/if_inet6 ]; then
  sed 's/"::"/"0.0.0.0"/; s/"ipv4_compat": true/"ipv4_compat": false/' "$CONFIG" > /tmp/envoy.json
  CONFIG=/tmp/envoy.json
fi
exec /usr/bin/envoy -c "$CONFIG" "$@"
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

/// `config` is Envoy's.
pub fn pod(owner: &Owner<'_>, config: &str) -> Pod {
    let name = names::gateway(&owner.shop.name);
    let volumes = PodVolumes::default()
        .config("config", &name, CONFIG)
        .empty_dir("tmp", "/tmp");
    let spec = PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(i64::from(notice(owner)) + 25),
        containers: vec![container(owner, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&owner.selector())
    };
    Pod::new(spec)
        .with_config_digest(&config)
        .with_certificate(owner.shop, NAME)
}

/// For so many seconds a pod that stops still takes connections. A load balancer needs several health checks to leave a node
/// whose last gateway it was, and to find that of its successor.
fn notice(owner: &Owner<'_>) -> u16 {
    if owner.shop.gateway.is_local { 45 } else { 5 }
}

fn container(owner: &Owner<'_>, volumes: &PodVolumes) -> Container {
    let gateway = &owner.shop.gateway;
    let health = ProbeAction::Http(route::HEALTH, GATEWAY);
    let args = ["--concurrency", "2", "--disable-hot-restart", "--log-level", "warning"];
    let [port, notice] = [GATEWAY_ADMIN, notice(owner)].map(|number| number.to_string());
    let stop = ["/bin/bash", "-c", STOP_SCRIPT, "stop", &port, &notice].map(str::to_owned);
    let drain = LifecycleHandler {
        exec: Some(ExecAction {
            command: Some(stop.into()),
        }),
        ..LifecycleHandler::default()
    };
    let named = [("http", GATEWAY), ("admin", SERVICE_ADMIN), ("https", GATEWAY_TLS)];
    Container {
        name: NAME.into(),
        image: Some(gateway.image.clone()),
        command: Some(["/bin/sh", "-ec", START_SCRIPT, "start"].map(str::to_owned).into()),
        args: Some(args.map(str::to_owned).into()),
        env: Some(vec![env::plain("CONFIG", format!("{CONFIG}/{FILE}"))]),
        ports: ports(if owner.shop.is_encrypted { &named } else { &named[..2] }),
        readiness_probe: Some(ready(&health)),
        liveness_probe: Some(live(&health)),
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
