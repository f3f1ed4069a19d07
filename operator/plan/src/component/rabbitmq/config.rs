//! RabbitMQ's files: rabbitmq.conf has `key = value` lines. Passwords come by environment.

use super::{Ports, pods_service};
use crate::names;
use crate::shop::ValidatedShop;
use shop_contract::port::{RABBITMQ_MANAGEMENT, RABBITMQ_METRICS};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, path};

pub const FILE: &str = "rabbitmq.conf";
pub const PLUGINS_FILE: &str = "enabled_plugins";
/// A script that every program of RabbitMQ runs first, also one that a person starts in the pod.
pub const ENVIRONMENT_FILE: &str = "rabbitmq-env.conf";
/// The Erlang module that decides how a node without data starts. It is part of the image, see `images/rabbitmq`.
pub const MEMBERSHIP: &str = "shop_membership";
/// The one that keeps a node's replicas of queues running.
pub const REPLICAS: &str = "shop_replicas";
/// The one that removes a node from the cluster.
pub const RESIZE: &str = "shop_resize";

pub fn files(shop: &ValidatedShop) -> [(&'static str, String); 5] {
    [
        (FILE, file(shop)),
        (PLUGINS_FILE, plugins()),
        (ENVIRONMENT_FILE, ENVIRONMENT.into()),
        (INETRC_FILE, INETRC.into()),
        (DISTRIBUTION_FILE, distribution()),
    ]
}

/// The management API keeps an idle connection for this long, so that the operator's next poll can reuse it.
const KEEP_ALIVE_MS: u32 = 45_000;

/// The same for any number of nodes, so that a change of it restarts none.
pub fn file(shop: &ValidatedShop) -> String {
    let sized = [
        ("management.tcp.port", RABBITMQ_MANAGEMENT.to_string()),
        ("prometheus.tcp.port", RABBITMQ_METRICS.to_string()),
        ("vm_memory_high_watermark.absolute", memory(shop).to_string()),
    ];
    let fixed = COMMON_SETTINGS
        .iter()
        .chain(CLUSTER_SETTINGS)
        .map(|(name, value)| (*name, (*value).to_owned()));
    fixed
        .chain(sized)
        .map(|(name, value)| format!("{name} = {value}\n"))
        .chain([listeners(shop)])
        .collect()
}

/// With TLS, management in clear text is left for `kubectl port-forward`.
fn listeners(shop: &ValidatedShop) -> String {
    let Ports { amqp, management } = Ports::of(shop.is_encrypted);
    if !shop.is_encrypted {
        return format!("listeners.tcp.default = {amqp}\nmanagement.tcp.request_timeout = {KEEP_ALIVE_MS}\n");
    }
    let options = ["ssl_options", "management.ssl"].map(|of| {
        let lines = tls_options().map(|(name, value)| format!("{of}.{name} = {}\n", value.trim_matches('"')));
        lines.concat()
    });
    format!(
        "listeners.tcp = none\nlisteners.ssl.default = {amqp}\nmanagement.tcp.ip = $(LOOPBACK)\n\
         management.ssl.port = {management}\nmanagement.ssl.request_timeout = {KEEP_ALIVE_MS}\n{}",
        options.concat()
    )
}

/// Of a server, as Erlang terms. The last is not for clients.
fn tls_options() -> [(&'static str, String); 5] {
    let quoted = |file| format!("{:?}", path(file));
    [
        ("cacertfile", quoted(AUTHORITIES)),
        ("certfile", quoted(CERTIFICATE)),
        ("keyfile", quoted(KEY)),
        ("verify", "verify_peer".into()),
        ("fail_if_no_peer_cert", "true".into()),
    ]
}

/// TLS between nodes. Names are not checked: those of the command line tools end with the cluster's domain.
fn distribution() -> String {
    let [client @ .., last] = tls_options().map(|(name, value)| format!("{{{name}, {value}}}"));
    let client = client.join(", ");
    format!("[{{server, [{client}, {last}]}},\n {{client, [{client}, {{server_name_indication, disable}}]}}].\n")
}

/// An Erlang term: the list of plugins.
fn plugins() -> String {
    "[rabbitmq_management,rabbitmq_prometheus].\n".into()
}

/// The name of a node's pod, without the cluster's own domain, which the resolver adds. `$(POD_NAME)` works for `pod`.
pub fn host(shop: &ValidatedShop, pod: &str) -> String {
    format!("{pod}.{}", names::host(&shop.namespace, &pods_service(&shop.name)))
}

/// Publishers are held back from here on: 60 % of the limit, because collecting garbage may double a process's heap.
fn memory(shop: &ValidatedShop) -> u64 {
    const UNLIMITED: u64 = 256 << 20;
    let resources = &shop.datastores.rabbitmq.resources;
    let quantity = |map: &Option<std::collections::BTreeMap<String, _>>| -> Option<u64> {
        let k8s_openapi::apimachinery::pkg::api::resource::Quantity(text) = map.as_ref()?.get("memory")?;
        crate::quantity::bytes(text).ok().map(|bytes| bytes.0)
    };
    quantity(&resources.limits)
        .or_else(|| quantity(&resources.requests))
        .map_or(UNLIMITED, |bytes| bytes / 10 * 6)
}

/// Flags of the broker's Erlang runtime, for settings that rabbitmq.conf does not have.
/// See docs/decisions/idle-datastores.md.
pub fn erlang_flags(shop: &ValidatedShop) -> String {
    let schedulers = schedulers(shop).map_or_else(String::new, |count| format!("+S {count}:{count} "));
    // By default, the first scheduler of every broker on a Kubernetes node is bound to the same CPU.
    format!("{schedulers}+stbt u -aten heartbeat_interval {HEARTBEAT_MILLIS}")
}

/// Enough schedulers to use twice the CPU request. Erlang follows a CPU limit by itself, but without one it starts a
/// scheduler for every CPU of the Kubernetes node, and they wake each other for every message.
fn schedulers(shop: &ValidatedShop) -> Option<u64> {
    const ERLANG_MAXIMUM: u64 = 1024;
    let resources = &shop.datastores.rabbitmq.resources;
    if resources
        .limits
        .as_ref()
        .is_some_and(|limits| limits.contains_key("cpu"))
    {
        return None;
    }
    let millicores = crate::quantity::millicores(&resources.requests.as_ref()?.get("cpu")?.0).ok()?;
    Some(millicores.div_ceil(500).clamp(1, ERLANG_MAXIMUM))
}

/// How often each node sends a heartbeat to the failure detector of every other node. The default is 100.
const HEARTBEAT_MILLIS: u32 = 1000;

/// Erlang speaks IPv4 unless it is told otherwise, and never both. It looks for new certificates every 10 s.
/// Not in `ERL_AFLAGS`: a joining node hands its flags to a helper, which would have them twice and not start.
pub const ENVIRONMENT: &str = r#"case $POD_IP in
  *:*) family=inet6; export LOOPBACK=::1 ERL_INETRC="${RABBITMQ_CONF_ENV_FILE%/*}/inetrc" ;;
  *) family=inet; export LOOPBACK=127.0.0.1 ;;
esac
SERVER_START_ARGS="-proto_dist ${family}_tcp"
[ -z "$SHOP_TLS" ] ||
  SERVER_START_ARGS="-proto_dist ${family}_tls -ssl_dist_optfile ${RABBITMQ_CONF_ENV_FILE%/*}/distribution -ssl ssl_pem_cache_clean 10000"
CTL_ERL_ARGS=$SERVER_START_ARGS
"#;
const DISTRIBUTION_FILE: &str = "distribution";
const INETRC_FILE: &str = "inetrc";
/// How Erlang looks up names, and listens where RabbitMQ does not say at which address: for management and metrics.
const INETRC: &str = "{inet6, true}.\n{tcp, inet6_tcp}.\n";

const COMMON_SETTINGS: &[(&str, &str)] = &[
    ("default_queue_type", "quorum"),
    ("queue_leader_locator", "balanced"),
    // Seconds after which a silent node counts as gone; 60 by default.
    ("net_ticktime", "15"),
    ("heartbeat", "15"),
    ("disk_free_limit.absolute", "100MB"),
    ("collect_statistics_interval", "15000"),
    ("log.console", "true"),
    ("log.console.level", "warning"),
    ("log.file", "false"),
    ("loopback_users", "none"),
];

const CLUSTER_SETTINGS: &[(&str, &str)] = &[
    ("cluster_formation.peer_discovery_backend", MEMBERSHIP),
    // Without end: after the last try a node would found a cluster of its own.
    ("cluster_formation.discovery_retry_limit", "1000000000"),
    ("cluster_partition_handling", "pause_minority"),
    // In milliseconds; the default is 5000. An election starts up to two intervals after the leader's heartbeat is
    // overdue, so the shorter interval compensates for `HEARTBEAT_MILLIS`.
    ("raft.adaptive_failure_detector.poll_interval", "4000"),
    // A node that came without data gets replicas of the queues. In milliseconds: after it came, and from time to time.
    ("quorum_queue.continuous_membership_reconciliation.enabled", "true"),
    (
        "quorum_queue.continuous_membership_reconciliation.trigger_interval",
        "5000",
    ),
    ("quorum_queue.continuous_membership_reconciliation.interval", "15000"),
    // The most nodes there can be: a replica on each.
    (
        "quorum_queue.continuous_membership_reconciliation.target_group_size",
        "7",
    ),
];
