//! Admission rules (CEL, `x-kubernetes-validations`), each with the message a user reads after `kubectl apply`.
//! Every rule is cheap: lists, maps and strings it walks are bounded, so that the API server's cost budget admits it.

mod cluster;
mod optional_database;
mod payment;
mod staff;
mod traffic;

pub use cluster::*;
pub use optional_database::*;
pub use payment::*;
pub use staff::*;
pub use traffic::*;

use crate::quantity::Count;
use kube::core::Rule;
use shop_contract::api::INTERNAL;
use shop_contract::service;

/// Parameters of postgresql.conf that the operator or Patroni sets; a user's value would be overwritten or would break
/// replication or durability, so it is refused.
pub const RESERVED_PARAMETERS: [&str; 35] = [
    "archive_cleanup_command",
    "archive_command",
    "archive_library",
    "archive_mode",
    "cluster_name",
    "config_file",
    "data_checksums",
    "data_directory",
    "default_transaction_read_only",
    "fsync",
    "full_page_writes",
    "hba_file",
    "hot_standby",
    "ident_file",
    "listen_addresses",
    "local_preload_libraries",
    "max_connections",
    "max_replication_slots",
    "max_wal_senders",
    "port",
    "primary_conninfo",
    "primary_slot_name",
    "recovery_target",
    "reserved_connections",
    "restore_command",
    "session_preload_libraries",
    "shared_preload_libraries",
    "ssl",
    "superuser_reserved_connections",
    "synchronous_commit",
    "synchronous_standby_names",
    "unix_socket_directories",
    "unix_socket_group",
    "wal_level",
    "wal_log_hints",
];

/// Beginnings of labels that the operator sets: Services, budgets and the operator itself find pods by them.
pub const RESERVED_LABEL_PREFIXES: [&str; 2] = ["app.kubernetes.io/", RESERVED_ANNOTATION_PREFIX];
/// Labels that Kubernetes and Patroni set.
pub const RESERVED_LABELS: [&str; 3] = ["controller-revision-hash", "pod-template-hash", "role"];
/// The beginning of the operator's annotations.
pub const RESERVED_ANNOTATION_PREFIX: &str = "shop-operator.io/";

/// A number within bounds, both included.
pub fn between(min: u32, max: u32) -> Rule {
    rule(
        format!("self >= {min} && self <= {max}"),
        format!("must be between {min} and {max}"),
    )
}

/// The size of a cluster that is either one server or has a majority to spare one.
pub fn one_or_between(min: u32, max: u32) -> Rule {
    rule(
        format!("self == 1 || (self >= {min} && self <= {max})"),
        format!("must be 1, or between {min} and {max}"),
    )
}

/// Why a detection time is too short, and too long.
pub const DETECTION_TOO_SHORT: &str =
    "must be at least 1s: probes run every 500ms, and each needs a network round trip and a disk write";
pub const DETECTION_TOO_LONG: &str =
    "must be at most 10s: after that, PostgreSQL disconnects the standby, which then cannot be promoted";
pub const AT_MOST_AN_HOUR: &str = "must be at most 1h";

pub fn detection_time() -> [Rule; 2] {
    [
        rule("duration(self) >= duration('1s')", DETECTION_TOO_SHORT),
        rule("duration(self) <= duration('10s')", DETECTION_TOO_LONG),
    ]
}

pub fn at_most_an_hour() -> Rule {
    rule("duration(self) <= duration('1h')", AT_MOST_AN_HOUR)
}

/// One of a few numbers.
pub fn one_of(allowed: &[u32]) -> Rule {
    let list = allowed.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
    rule(format!("self in [{list}]"), format!("must be one of {list}"))
}

/// A field that keeps its first value. The rule stands on the struct that holds it, because a rule on an absent field is
/// not evaluated. It may be taken out: the operator goes on with what stands, which is also the way back for whoever wrote
/// another value than the shop was made with, since only the operator can tell.
pub fn immutable(field: &str, way_out: &str) -> Rule {
    let rule = rule(
        format!("!has(oldSelf.{field}) || !has(self.{field}) || self.{field} == oldSelf.{field}"),
        format!("cannot be changed after creation: {way_out}"),
    );
    Rule {
        field_path: Some(format!(".{field}")),
        ..rule
    }
}

/// A quantity that may be raised and not lowered. Like [`immutable`] it may be taken out. One that is written as a bare
/// number is left to the operator's own check, and one that is no quantity to the field's pattern.
pub fn never_lowered(field: &str, way_out: &str) -> Rule {
    let absent = format!("!has(oldSelf.{field}) || !has(self.{field})");
    let number = format!("type(oldSelf.{field}) != string || type(self.{field}) != string");
    let invalid = format!("!isQuantity(self.{field})");
    let raised = format!("quantity(self.{field}).compareTo(quantity(oldSelf.{field})) >= 0");
    let rule = rule(
        format!("{absent} || {number} || {invalid} || {raised}"),
        format!("cannot be lowered: {way_out}"),
    );
    Rule {
        field_path: Some(format!(".{field}")),
        ..rule
    }
}

pub fn synchronous_needs_a_standby() -> Rule {
    let rule = rule(
        "!has(self.synchronous) || !self.synchronous || !has(self.replicas) || self.replicas >= 1",
        "needs replicas of at least 1: a commit waits for a standby",
    );
    Rule {
        field_path: Some(".synchronous".into()),
        ..rule
    }
}

pub fn no_reserved_parameters() -> Rule {
    let list = RESERVED_PARAMETERS.map(|name| format!("'{name}'")).join(", ");
    rule(
        format!("self.all(name, !(name in [{list}]))"),
        format!(
            "must not contain a parameter that the operator manages: {}",
            RESERVED_PARAMETERS.join(", ")
        ),
    )
}

/// Postgres takes any mix of cases for the same parameter; here it has one name, so that a reserved one is recognised.
pub fn parameters_have_one_spelling() -> Rule {
    rule(
        "self.all(name, name.matches('^[a-z_][a-z0-9_.]*$'))",
        "parameter names must consist of lower-case letters, digits, '_' and '.', and start with a letter or '_'",
    )
}

pub fn no_reserved_env() -> Rule {
    rule(
        "self.all(name, !name.startsWith('SHOP_'))",
        "names starting with SHOP_ are set by the operator",
    )
}

pub fn no_reserved_labels() -> Rule {
    let prefixes = RESERVED_LABEL_PREFIXES.map(|prefix| format!("!key.startsWith('{prefix}')"));
    let names = RESERVED_LABELS.map(|name| format!("'{name}'")).join(", ");
    rule(
        format!("self.all(key, {} && !(key in [{names}]))", prefixes.join(" && ")),
        format!(
            "must not contain a label reserved for the operator or Kubernetes ({}…, {})",
            RESERVED_LABEL_PREFIXES.join("…, "),
            RESERVED_LABELS.join(", ")
        ),
    )
}

pub fn no_reserved_annotations() -> Rule {
    rule(
        format!("self.all(key, !key.startsWith('{RESERVED_ANNOTATION_PREFIX}'))"),
        format!("annotations starting with {RESERVED_ANNOTATION_PREFIX} are reserved for the operator"),
    )
}

/// The built-in services' names, each between a pair of `quote`s.
fn built_in(quote: &str) -> String {
    let names = service::ALL.iter().map(|known| format!("{quote}{}{quote}", known.name));
    names.collect::<Vec<_>>().join(", ")
}

pub fn custom_services_are_complete() -> Rule {
    let list = built_in("'");
    rule(
        format!("self.all(name, name in [{list}] || (has(self[name].image) && has(self[name].port)))"),
        format!("a custom service needs image and port (built in are {})", built_in("")),
    )
}

pub fn built_in_services_keep_their_port() -> Rule {
    let list = built_in("'");
    rule(
        format!("self.all(name, !(name in [{list}]) || (!has(self[name].port) && !has(self[name].route)))"),
        format!(
            "a built-in service ({}) has a fixed port and route: leave both out",
            built_in("")
        ),
    )
}

pub fn routes_stay_public() -> Rule {
    rule(
        format!("self != '{INTERNAL}' && !self.startsWith('{INTERNAL}/')"),
        format!("must not lie below {INTERNAL}: the gateway lets no such path in"),
    )
}

pub fn a_password_is_not_sent_in_clear() -> Rule {
    let rule = rule(
        "!has(self.secretRef) || !has(self.tls) || self.tls != 'none'",
        "needs tls starttls or tls: a password is not sent in clear text",
    );
    Rule {
        field_path: Some(".secretRef".into()),
        ..rule
    }
}

pub fn a_receiver_has_a_channel() -> Rule {
    rule(
        "has(self.email) || has(self.webhook) || has(self.slack) || has(self.pagerDuty)",
        "must set at least one of email, webhook, slack or pagerDuty",
    )
}

pub fn replicas_or_autoscaling() -> Rule {
    rule(
        "!(has(self.replicas) && has(self.autoscaling))",
        "give either replicas or autoscaling, not both",
    )
}

pub const EXTERNAL_HAS_ONLY_BOUNDS: &str =
    "external requires maxReplicas for the connection budget, and does not allow targetCpuUtilization or behavior";

pub fn external_has_only_bounds() -> Rule {
    rule(
        "!has(self.external) || !self.external || has(self.maxReplicas) && !has(self.targetCpuUtilization) && !has(self.behavior)",
        EXTERNAL_HAS_ONLY_BOUNDS,
    )
}

/// One with a capital `K` is no quantity, and left to the operator.
pub fn at_most(most: Count) -> Rule {
    let number = most.0;
    rule(
        format!(
            "type(self) == int ? self <= {number} : !isQuantity(self) || quantity(self).compareTo(quantity('{most}')) <= 0"
        ),
        format!("must be at most {most}"),
    )
}

pub fn max_not_below_min() -> Rule {
    let rule = rule(
        "!has(self.maxReplicas) || !has(self.minReplicas) || self.maxReplicas >= self.minReplicas",
        "must not be less than minReplicas",
    );
    Rule {
        field_path: Some(".maxReplicas".into()),
        ..rule
    }
}

pub const NEEDS_NODE_PORTS: &str = "needs serviceType NodePort or LoadBalancer";
pub const NEEDS_A_HOSTNAME: &str = "needs spec.gateway.hostname";
pub const NEEDS_NAMED_ORIGINS: &str = "needs named origins: with * any web page could act with a customer's cookies";
pub const NOT_EVERYBODY: &str = "must not cover all addresses, because that would include every customer";
pub const BODY_SIZE: &str = "must be between 64Ki and 16Mi";
pub const A_SECOND_TO_AN_HOUR: Bounds = ["1s", "1h"];

pub fn node_port_needs_its_type() -> Rule {
    let holds = "!has(self.nodePort) || self.serviceType != 'ClusterIP'";
    rule(holds, NEEDS_NODE_PORTS).field_path(".nodePort")
}

pub fn traffic_policy_needs_its_type() -> Rule {
    let holds = "!has(self.externalTrafficPolicy) || self.serviceType != 'ClusterIP'";
    rule(holds, NEEDS_NODE_PORTS).field_path(".externalTrafficPolicy")
}

pub fn aliases_need_a_hostname() -> Rule {
    let holds = "!has(self.aliases) || size(self.aliases) == 0 || has(self.hostname)";
    rule(holds, NEEDS_A_HOSTNAME).field_path(".aliases")
}

pub fn credentials_need_named_origins() -> Rule {
    let holds = "!self.allowCredentials || !('*' in self.allowOrigins)";
    rule(holds, NEEDS_NAMED_ORIGINS).field_path(".allowCredentials")
}

pub fn not_everybody() -> Rule {
    rule("!self.endsWith('/0')", NOT_EVERYBODY)
}

/// What is no quantity is left to the field's pattern.
pub fn body_size() -> Rule {
    let size = "quantity(string(self))";
    let is_within = format!("{size}.compareTo(quantity('64Ki')) >= 0 && {size}.compareTo(quantity('16Mi')) <= 0");
    rule(format!("!isQuantity(string(self)) || {is_within}"), BODY_SIZE)
}

pub fn one_or_a_cluster() -> Rule {
    rule(
        "self == 1 || (self >= 3 && self <= 100)",
        "must be 1 (a single server) or between 3 and 100 (a cluster)",
    )
}

pub const SINGLE_OR_CLUSTER: &str =
    "cannot change between 1 (a single server) and a cluster; omit it to keep the current value";

pub fn stays_single_or_a_cluster() -> Rule {
    let holds = "!has(oldSelf.shards) || !has(self.shards) || (self.shards == 1) == (oldSelf.shards == 1)";
    rule(holds, SINGLE_OR_CLUSTER).field_path(".shards")
}

pub fn a_single_server_has_no_replica() -> Rule {
    let rule = rule(
        "!has(self.shards) || self.shards != 1 || !has(self.replicas) || self.replicas == 0",
        "must be 0 when shards is 1: a single server has no replica",
    );
    Rule {
        field_path: Some(".replicas".into()),
        ..rule
    }
}

/// At the root: the name is the first part of every object's name.
pub fn short_name() -> Rule {
    rule(
        "self.metadata.name.size() <= 30 && self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')",
        "metadata.name must have at most 30 characters: lower-case letters, digits and '-', starting with a letter",
    )
}

/// At the root: its reports have its name and a number, and it is the value of a label.
pub fn drill_name() -> Rule {
    rule(
        "self.metadata.name.size() <= 63",
        "metadata.name must have at most 63 characters",
    )
}

pub fn only_a_database_has_a_primary() -> Rule {
    let databases = shop_contract::database::KNOWN;
    let rule = rule(
        format!(
            "self.spec.target.component in {databases:?} \
             || !(has(self.spec.target.shard) || self.spec.target.action in ['switchover', 'diskHang', 'move'])"
        ),
        format!(
            "must be one of {} when shard is set or the action is switchover, diskHang or move",
            databases.join(", ")
        ),
    );
    rule.field_path(".spec.target.component")
}

pub fn only_dependencies_go_down() -> Rule {
    let rule = rule(
        "self.spec.target.action != 'dependencyDown' || self.spec.target.component in ['redis', 'rabbitmq', 'kafka', 'opensearch']",
        "must be redis, rabbitmq, kafka or opensearch when the action is dependencyDown",
    );
    rule.field_path(".spec.target.component")
}

pub fn recovery_before_the_fault_ends() -> Rule {
    let why = "otherwise a run would pass merely because the fault ends";
    let mut rule = shorter("hypothesis.recoveryTime", "target.duration", why);
    rule.rule += " || self.spec.target.action in ['podKill', 'switchover', 'restore', 'move']";
    rule
}

pub fn recovery_before_the_stop() -> Rule {
    shorter(
        "hypothesis.recoveryTime",
        "stop.outage",
        "otherwise a run that could still pass would be stopped",
    )
}

pub fn fault_before_the_end() -> Rule {
    shorter(
        "target.duration",
        "stop.maxDuration",
        "otherwise the shop would have no time to recover",
    )
}

fn shorter(field: &str, other: &str, otherwise: &str) -> Rule {
    let rule = rule(
        format!("duration(self.spec.{field}) < duration(self.spec.{other})"),
        format!("must be shorter than spec.{other}: {otherwise}"),
    );
    rule.field_path(format!(".spec.{field}"))
}

pub fn same_shop() -> Rule {
    rule(
        "self == oldSelf",
        "cannot be changed: the run history belongs to this shop",
    )
}

pub fn five_fields() -> Rule {
    rule(
        "self.matches('^[^ ]+( +[^ ]+){4}$')",
        "must be a cron expression with five fields: minute, hour, day of month, month and day of week",
    )
}

/// A duration within bounds, both included.
pub fn lasts([least, most]: Bounds) -> Rule {
    rule(
        format!("duration(self) >= duration('{least}') && duration(self) <= duration('{most}')"),
        format!("must be between {least} and {most}"),
    )
}

fn rule(rule: impl Into<String>, message: impl Into<String>) -> Rule {
    Rule::new(rule).message(message.into().as_str())
}
