//! The pod of one server.

use super::config::{DATA, FILE, SECRET_FILE, SECRETS, SOCKET};
use super::{MONITOR, MONITOR_PASSWORD, MONITOR_RULES, NAME, PORT, USER, config, object_name, password};
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::volume::{PodVolumes, tell_free_space};
use crate::component::fragment::{env, passwords, reload, security};
use crate::component::workload::Pod;
use crate::task::SecretRef;
use crate::topology::placement;
use crate::volume::CLAIM;
use k8s_openapi::api::core::v1::{Container, ExecAction, Lifecycle, LifecycleHandler, PodSpec, Probe};
use shop_contract::port::{REDIS, REDIS_BUS};

pub const PROGRAM: &str = "/usr/bin/valkey-server";
const CONFIG: &str = "/etc/valkey";

pub fn pod(owner: &Owner<'_>) -> Pod {
    let name = object_name(&owner.shop.name);
    let volumes = PodVolumes::default()
        .claim(CLAIM, DATA)
        .config("config", &name, CONFIG)
        .passwords(owner.shop, &[super::PASSWORD])
        .empty_dir("users", SECRETS)
        .empty_dir("tmp", "/tmp");
    let spec = PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(15),
        containers: vec![container(owner, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateful(&owner.selector())
    };
    Pod::new(spec)
        .with_config_digest(&config::file(owner.shop))
        .with_certificate(owner.shop, NAME)
        // Setting one file reads all three again.
        .reloading(
            reload::certificate(owner.shop),
            r#"sh $CLI -e config set tls-cert-file "$SHOP_TLS/tls.crt" > /dev/null"#,
        )
}

/// `valkey-cli` with the present password, to this server unless `-h` comes first. Not in the ConfigMap, which a rollback
/// changes under running pods.
const CLI: &str = "/run/valkey/cli";
const CLI_SCRIPT: &str = r#"read -r REDISCLI_AUTH < "$PASSWORD_FILE"
export REDISCLI_AUTH
case $1 in
  -h) to=${SHOP_TLS:+--tls --cacert $SHOP_TLS/ca.crt --cert $SHOP_TLS/tls.crt --key $SHOP_TLS/tls.key} ;;
  *) to="-s $SOCKET" ;;
esac
exec /usr/bin/valkey-cli $to --user "$SHOP_USER" --no-auth-warning "$@"
"#;

/// Writes the users' file, then becomes the server: `default` is off, `shop` may do everything, replicas log in as `shop`.
const START_SCRIPT: &str = r#"umask 077
set -f
{
  printf 'user default off\nuser %s on %s~* &* +@all\n' "$SHOP_USER" "$(printf '>%s ' $PASSWORDS)"
  printf 'masteruser %s\nmasterauth %s\n' "$SHOP_USER" "$PASSWORD"
  printf 'user %s on %s%s\n' "$MONITOR" "$(printf '>%s ' $MONITOR_PASSWORDS)" "$MONITOR_RULES"
} > "$USERS_FILE"
printf %s "$CLI_SCRIPT" > "$CLI"
exec "$@"
"#;

/// Whether a server of a cluster has caught up after its start. Until then no other pod may be evicted, because it
/// might hold the only other copy. While no slot is assigned there is nothing to catch up with, and the cluster is
/// formed only when all servers are ready.
const CAUGHT_UP_SCRIPT: &str = r#"told=$(printf 'cluster info\ninfo replication\n' | sh $CLI -t 1)
case $told in
  *cluster_slots_assigned:0[!0-9]*) exit 0 ;;
  *master_link_status:down*) exit 1 ;;
  *cluster_state:ok*) exit 0 ;;
esac
exit 1
"#;

/// Lets a replica take over from a primary, within 5 s. A drain may stop several primaries together, and those left could
/// not elect successors for them.
const FAILOVER_SCRIPT: &str = r#"online='^slave[0-9]*:ip=\([^,]*\),port=\([0-9]*\),state=online.*'
replica=$(sh $CLI -t 1 info replication | sed -n "s/$online/-h \1 -p \2/p" | sed 1q)
[ -n "$replica" ] || exit 0
sh $CLI $replica -t 1 cluster failover
for _ in 1 2 3 4 5 6 7 8 9 10; do
  case $(sh $CLI -t 1 role) in slave*) exit 0 ;; esac
  sleep 0.5
done
"#;

fn container(owner: &Owner<'_>, volumes: &PodVolumes) -> Container {
    let redis = &owner.shop.datastores.redis;
    let config = format!("{CONFIG}/{FILE}");
    let start = tell_free_space(DATA) + START_SCRIPT;
    let ping = ProbeAction::Exec(&["/bin/sh", CLI, "-t", "3", "ping"]);
    let (password, monitor) = (
        password(&owner.shop.name),
        SecretRef::of(&owner.shop.name, MONITOR_PASSWORD),
    );
    let caught_up = ProbeAction::Exec(&["/bin/sh", "-c", CAUGHT_UP_SCRIPT]);
    // At the port for clients, each connection without a handshake would be a line in the log.
    let bus = ProbeAction::Tcp(REDIS_BUS);
    let (has_started, is_ready) = if redis.cluster() {
        (&caught_up, &bus)
    } else {
        (&ping, &ping)
    };
    Container {
        name: "redis".into(),
        image: Some(redis.image.clone()),
        command: Some(["/bin/sh", "-ec", &start, "start"].map(str::to_owned).into()),
        args: Some(vec![PROGRAM.into(), config]),
        env: Some(vec![
            env::plain("SHOP_USER", USER),
            env::secret("PASSWORD", &password),
            env::secret("PASSWORDS", &password.accepted()),
            env::plain("PASSWORD_FILE", passwords::path(&password.key)),
            env::plain("CLI", CLI),
            env::plain("CLI_SCRIPT", CLI_SCRIPT),
            env::plain("MONITOR", MONITOR),
            env::secret("MONITOR_PASSWORDS", &monitor.accepted()),
            env::plain("MONITOR_RULES", MONITOR_RULES),
            env::plain("SOCKET", SOCKET),
            env::plain("USERS_FILE", SECRET_FILE),
        ]),
        ports: ports(&[(PORT, REDIS), ("bus", REDIS_BUS)]),
        lifecycle: redis.cluster().then(|| pre_stop(FAILOVER_SCRIPT)),
        // A server of a cluster may take as long as the others do, and a restart would not help. Each probe starts
        // several processes, for which a busy machine may need more than the usual 2 s.
        startup_probe: Some(Probe {
            period_seconds: Some(if redis.cluster() { 5 } else { 3 }),
            timeout_seconds: Some(5),
            ..startup(has_started, if redis.cluster() { 60 } else { 1 })
        }),
        readiness_probe: Some(ready(is_ready)),
        // Starts several processes each time, which costs more than the server at rest, so only now and then.
        liveness_probe: Some(Probe {
            period_seconds: Some(45),
            failure_threshold: Some(2),
            ..live(&ping)
        }),
        resources: Some(redis.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}

fn pre_stop(script: &str) -> Lifecycle {
    let command = ["/bin/sh", "-c", script].map(str::to_owned).into();
    Lifecycle {
        pre_stop: Some(LifecycleHandler {
            exec: Some(ExecAction { command: Some(command) }),
            ..LifecycleHandler::default()
        }),
        ..Lifecycle::default()
    }
}
