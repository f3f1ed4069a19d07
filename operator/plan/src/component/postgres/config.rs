//! Patroni's configuration, typed. Its file is JSON, which is YAML. Two parts with different lives: the file, read at
//! start (a change restarts pods), and the dynamic part, kept by Patroni in Endpoints and changed by a task.
//! The instance manager adds the hooks and the REST password, and the other passwords come from the environment.
//! See docs/decisions/patroni.md.

use super::Shard;
use super::parameters::{SHARED_BUFFERS, parameters};
use super::{region, sentinel, shards, slots};
pub use crate::datastore::postgres::PATRONI_PORT;
use crate::names;
use crate::shop::Bytes;
use serde::Serialize;
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, path};
use std::collections::BTreeMap;

/// Pods of earlier releases read `patroni.yml`, which names their scripts and stays in the ConfigMap while they exist.
pub const FILE: &str = "patroni.json";
/// Only pods of earlier releases have this file.
pub const START_SCRIPT: &str = "start.py";
/// Where the ConfigMap is mounted.
pub const FOLDER: &str = "/etc/patroni";
pub const DATA: &str = "/data";

/// Names of a member's ports.
pub const POSTGRES_PORT: &str = "postgres";
/// That of a pooler's.
pub const POOLER_PORT: &str = "pgbouncer";
pub const SOCKETS: &str = "/run/postgresql";
/// Patroni sets it on its pod: `primary` or `replica`.
pub const ROLE_LABEL: &str = "role";
/// `postgres` in its image.
pub const OS_USER: i64 = 26;
/// Roles.
pub const SUPERUSER: &str = "postgres";
pub const REPLICATION: &str = "replicator";
pub const REWIND: &str = "rewind";
/// Reads statistics and no data; also a user of the poolers.
pub const MONITOR: &str = "monitor";

/// Who logs in to Patroni's REST interface to change anything. Reading takes no login: probes and scrapes do that.
pub const PATRONI_USER: &str = "operator";

/// The setting with the zone of each member. The patched Patroni prefers a synchronous standby outside the primary's zone.
pub const MEMBER_ZONES: &str = "member_zones";

/// The parameter by which transactions do not write unless they ask to.
pub const READ_ONLY: &str = "default_transaction_read_only";
/// Percent of a volume that must be free for writes, and that must be free again once they were refused.
pub const LEAST_SPACE: u64 = 5;
pub const ENOUGH_SPACE: u64 = 10;
/// With a lower percentage free, logical replication slots retain no additional WAL. PostgreSQL drops them at its
/// next checkpoint, so this leaves room for the WAL between two checkpoints.
pub const SPACE_FOR_A_MOVE: u64 = 15;

/// The first line is for whoever is in the pod, Patroni included: that needs no password and no certificate.
const PLAIN_ACCESS: &[&str] = &[
    "local all postgres peer",
    "host all all all scram-sha-256",
    "host replication replicator all scram-sha-256",
];
/// Loopback is for `kubectl port-forward`.
const ENCRYPTED_ACCESS: &[&str] = &[
    "local all postgres peer",
    "hostssl all replicator,rewind all cert map=members",
    "hostssl replication replicator all cert map=members",
    "host all all 127.0.0.1/32 scram-sha-256",
    "host all all ::1/128 scram-sha-256",
    "hostssl all all all scram-sha-256 clientcert=verify-ca",
];

/// Cluster-wide settings, in the shape of Patroni's `/config`.
#[derive(Serialize)]
pub struct Dynamic {
    /// Seconds the lock lives without renewal: Patroni accepts no less than 20.
    ttl: u32,
    loop_wait: u32,
    retry_timeout: u32,
    maximum_lag_on_failover: u64,
    /// Seconds that a crashed primary gets to recover while a standby could take over. Zero where that loses no commit:
    /// it may come back just before its lock expires. Else Patroni's default.
    primary_start_timeout: u32,
    /// Also for a lone instance, which waits for nobody: Patroni then keeps a record of whose data are the newest.
    synchronous_mode: bool,
    /// With no standby left, commits go on alone: the shop keeps selling.
    synchronous_mode_strict: bool,
    synchronous_node_count: u32,
    /// An API server that cannot be reached costs no primary as long as all members see each other.
    failsafe_mode: bool,
    /// Those with which a move copies tables. Patroni never touches its other slots, because standbys synchronize them.
    ignore_slots: Option<serde_json::Value>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    slots: BTreeMap<String, serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    standby_cluster: Option<serde_json::Value>,
    /// Patroni only keeps it.
    sentinel: Option<sentinel::Policy>,
    postgresql: DynamicPostgresql,
}

#[derive(Serialize)]
struct DynamicPostgresql {
    use_pg_rewind: bool,
    use_slots: bool,
    parameters: BTreeMap<String, String>,
}

/// `memory` and `disk`: what each of its members may count on.
pub fn dynamic(shard: &Shard<'_>, memory: Bytes, disk: Bytes) -> Dynamic {
    let mut parameters = parameters(shard.database, memory, disk);
    parameters.remove(SHARED_BUFFERS);
    // Each table that is being copied takes a slot of its source.
    if shard.is_moving()
        && shard
            .shop
            .database(&shard.id.database)
            .sides()
            .any(|it| it.shards != shard.database.shards)
    {
        parameters.insert("max_sync_workers_per_subscription".into(), "1".into());
    }
    // Standbys copy the slots of a move, so that it can continue after a switchover.
    if shard.is_moving() {
        for name in ["sync_replication_slots", "hot_standby_feedback"] {
            parameters.entry(name.into()).or_insert_with(|| "on".into());
        }
    }
    if shard.shop.spec.backup.is_some() {
        parameters.insert("archive_command".into(), super::backup::ARCHIVE_COMMAND.into());
    }
    Dynamic {
        ttl: 20,
        loop_wait: 5,
        retry_timeout: 5,
        maximum_lag_on_failover: 1 << 20,
        primary_start_timeout: if shard.is_synchronous_as_primary() { 0 } else { 300 },
        synchronous_mode: shard.is_synchronous_as_primary() || shard.database.replicas == 0,
        synchronous_mode_strict: false,
        synchronous_node_count: 1,
        failsafe_mode: true,
        ignore_slots: shard.is_moving().then(|| serde_json::json!([{"type": "logical"}])),
        slots: slots::setting(shard).into_iter().chain(region::slot(shard)).collect(),
        standby_cluster: region::standby_cluster(shard),
        // The sentinels would take a demoted primary for a failed one.
        sentinel: shard.database.failover.filter(|_| !shard.shop.is_inactive_region()),
        postgresql: DynamicPostgresql {
            use_pg_rewind: true,
            use_slots: true,
            parameters,
        },
    }
}

/// The file, without its first dynamic part.
#[derive(Serialize)]
pub struct Static {
    scope: String,
    kubernetes: Kubernetes,
    restapi: Settings,
    /// How members and `patronictl` call each other.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    ctl: Settings,
    postgresql: Postgresql,
    watchdog: Watchdog,
    log: Log,
}

#[derive(Serialize)]
struct Log {
    /// Levels by module.
    loggers: BTreeMap<&'static str, &'static str>,
}

#[derive(Serialize)]
struct Kubernetes {
    namespace: String,
    labels: BTreeMap<String, String>,
    scope_label: &'static str,
    role_label: &'static str,
    use_endpoints: bool,
    bypass_api_service: bool,
    /// The name must be that of the read-write Service's port, else its Endpoints are not used.
    ports: Vec<Port>,
}

#[derive(Serialize)]
struct Port {
    name: &'static str,
    port: u16,
}

type Settings = BTreeMap<&'static str, String>;

#[derive(Serialize)]
struct Watchdog {
    mode: &'static str,
}

#[derive(Serialize)]
struct Postgresql {
    listen: String,
    data_dir: String,
    bin_dir: String,
    pgpass: &'static str,
    parameters: Settings,
    use_unix_socket: bool,
    pg_hba: &'static [&'static str],
    /// The common name of the members' certificate is their scope.
    pg_ident: [String; 2],
    authentication: BTreeMap<&'static str, Settings>,
    basebackup: BTreeMap<&'static str, &'static str>,
    /// A member that cannot be rewound is cloned from the primary instead of waiting for a person.
    remove_data_directory_on_rewind_failure: bool,
    remove_data_directory_on_diverged_timelines: bool,
}

#[derive(Serialize)]
struct Bootstrap {
    dcs: Dynamic,
    initdb: serde_json::Value,
}

#[derive(Serialize)]
struct File {
    #[serde(flatten)]
    fixed: Static,
    bootstrap: Bootstrap,
}

pub fn fixed(shard: &Shard<'_>) -> Static {
    let ports = shards::ports(&shard.id);
    let users = [
        ("superuser", SUPERUSER),
        ("replication", REPLICATION),
        ("rewind", REWIND),
    ];
    let is_encrypted = shard.shop.is_encrypted;
    // `names` are those of the authorities, the certificate and the key.
    let with_tls = |always: &[(&'static str, &str)], names: [&'static str; 3], more: &[(&'static str, &str)]| {
        let owned = |(name, value): &(&'static str, &str)| (*name, (*value).to_owned());
        let files = names.into_iter().zip([AUTHORITIES, CERTIFICATE, KEY].map(path));
        let tls = files.chain(more.iter().map(owned)).filter(|_| is_encrypted);
        Settings::from_iter(always.iter().map(owned).chain(tls))
    };
    // Members call each other by address.
    let user = |name| {
        with_tls(
            &[("username", name)],
            ["sslrootcert", "sslcert", "sslkey"],
            &[("sslmode", "verify-ca")],
        )
    };
    Static {
        scope: shard.scope(),
        kubernetes: Kubernetes {
            namespace: shard.shop.namespace.clone(),
            labels: [
                (names::INSTANCE, shard.shop.name.as_str()),
                (names::COMPONENT, super::NAME),
            ]
            .map(|(label, value)| (label.to_owned(), value.to_owned()))
            .into(),
            scope_label: super::names::SCOPE_LABEL,
            role_label: ROLE_LABEL,
            use_endpoints: true,
            bypass_api_service: false,
            ports: vec![Port {
                name: POSTGRES_PORT,
                port: ports.postgres,
            }],
        },
        restapi: with_tls(
            &[
                ("listen", &format!("*:{}", ports.patroni)),
                // Patroni 4.1 would drop a client on a busy node after 2 s and 5 s, and five slow clients would hold up
                // failsafe mode. Earlier versions ignore these settings.
                ("thread_pool_size", "32"),
                ("handshake_timeout", "10"),
                ("request_timeout", "10"),
            ],
            ["cafile", "certfile", "keyfile"],
            // For whatever changes something.
            &[("verify_client", "optional")],
        ),
        // With a certificate of its own, `insecure` only leaves out the check of the name.
        ctl: with_tls(&[], ["cacert", "certfile", "keyfile"], &[("insecure", "true")]),
        postgresql: Postgresql {
            listen: format!("*:{}", ports.postgres),
            data_dir: format!("{DATA}/postgres"),
            bin_dir: programs(shard.database.version),
            pgpass: "/tmp/pgpass",
            parameters: with_tls(
                // For the streams of a move: all worker processes but their launcher.
                &[
                    ("unix_socket_directories", SOCKETS),
                    ("max_logical_replication_workers", "7"),
                ],
                ["ssl_ca_file", "ssl_cert_file", "ssl_key_file"],
                &[("ssl", "on")],
            ),
            use_unix_socket: true,
            pg_hba: if is_encrypted { ENCRYPTED_ACCESS } else { PLAIN_ACCESS },
            pg_ident: [REPLICATION, REWIND].map(|role| format!("members {} {role}", shard.scope())),
            authentication: users.map(|(role, name)| (role, user(name))).into(),
            basebackup: [("checkpoint", "fast")].into(),
            remove_data_directory_on_rewind_failure: true,
            remove_data_directory_on_diverged_timelines: true,
        },
        watchdog: Watchdog { mode: "off" },
        // It warns with 30 lines of every probe that has stopped waiting.
        log: Log {
            loggers: [("patroni.api", "ERROR")].into(),
        },
    }
}

/// It comes by environment, and the instance manager adds it to the file: a container that restarts in an old pod reads the newest file,
/// and has the old memory.
pub fn shared_buffers(shard: &Shard<'_>) -> String {
    let mut sized = parameters(shard.database, shard.database.memory, shard.database.storage.size);
    sized.remove(SHARED_BUFFERS).unwrap_or_default()
}

/// Of PostgreSQL, whose major version must not change under existing data.
pub fn programs(version: u16) -> String {
    format!("/usr/lib/postgresql/{version}/bin")
}

pub fn file(shard: &Shard<'_>) -> String {
    let initdb = serde_json::json!([{"encoding": "UTF8"}, {"locale": "C.UTF-8"}, "data-checksums"]);
    let file = File {
        fixed: fixed(shard),
        bootstrap: Bootstrap {
            dcs: dynamic(shard, shard.database.memory, shard.database.storage.size),
            initdb,
        },
    };
    serde_json::to_string_pretty(&file).expect("plain data are JSON")
}
