//! valkey.conf: `directive value` lines. The password is not here: an included file, written at start, holds it.

use crate::shop::ValidatedShop;
use shop_contract::port::REDIS;
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, path};

pub const FILE: &str = "valkey.conf";
/// Folder of the included file.
pub const SECRETS: &str = "/run/valkey";
pub const SECRET_FILE: &str = "/run/valkey/users.conf";
/// For whoever is in the pod.
pub const SOCKET: &str = "/run/valkey/socket";
pub const DATA: &str = "/data";

pub fn file(shop: &ValidatedShop) -> String {
    let redis = &shop.datastores.redis;
    let mut lines: Vec<(&str, String)> = COMMON_SETTINGS
        .iter()
        .map(|(name, value)| (*name, (*value).to_owned()))
        .collect();
    if shop.is_encrypted {
        lines.extend([
            ("port", "0".into()),
            ("tls-port", REDIS.to_string()),
            ("tls-ca-cert-file", path(AUTHORITIES)),
            ("tls-cert-file", path(CERTIFICATE)),
            ("tls-key-file", path(KEY)),
        ]);
        lines.extend(["tls-auth-clients", "tls-replication", "tls-cluster"].map(|name| (name, "yes".into())));
    } else {
        lines.push(("port", REDIS.to_string()));
    }
    lines.push(("maxmemory", redis.max_memory.0.to_string()));
    if redis.cluster() {
        lines.extend(
            CLUSTER_SETTINGS
                .iter()
                .map(|(name, value)| (*name, (*value).to_owned())),
        );
    }
    lines.iter().map(|(name, value)| format!("{name} {value}\n")).collect()
}

const COMMON_SETTINGS: &[(&str, &str)] = &[
    ("include", SECRET_FILE),
    ("bind", "* -::*"),
    ("unixsocket", SOCKET),
    ("protected-mode", "no"),
    ("dir", DATA),
    ("daemonize", "no"),
    // A cache: what is lost is read again from the database.
    ("save", "\"\""),
    ("appendonly", "no"),
    ("maxmemory-policy", "allkeys-lru"),
    ("tcp-keepalive", "30"),
    // Background tasks run four times a second instead of ten. See docs/decisions/idle-datastores.md.
    ("hz", "4"),
    ("repl-diskless-sync-delay", "0"),
];

const CLUSTER_SETTINGS: &[(&str, &str)] = &[
    ("cluster-enabled", "yes"),
    // Ids and slots survive a restart; addresses do not, and are mended by the driver.
    ("cluster-config-file", "/data/nodes.conf"),
    // After half of it servers connect to each other anew, which a busy one cannot afford. Nobody waits for a failover.
    // The value leaves half a second for the steps of a failover that wait for the next background task.
    ("cluster-node-timeout", "4500"),
    // Without data on disk a replica is never too old to take over.
    ("cluster-replica-validity-factor", "0"),
    // Pairs are chosen by node and must stay as chosen.
    ("cluster-allow-replica-migration", "no"),
    ("cluster-require-full-coverage", "no"),
];
