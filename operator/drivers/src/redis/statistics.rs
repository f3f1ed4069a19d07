//! The statistics of one server, from `INFO`. The connection is kept, because a TLS handshake costs more than a
//! reading.

use super::link::Link;
use super::{Auth, RedisError, Server};
use crate::Secrets;
use crate::statistics::{Failure, Instance, Sample, Session, Statistics};
use shop_plan::component::redis::{MONITOR, MONITOR_PASSWORD, PORT};

/// Metrics that are a field of `INFO` as it is.
const NUMBERS: [(&str, &str); 7] = [
    ("redis_connected_clients", "connected_clients"),
    ("redis_memory_used_bytes", "used_memory"),
    ("redis_memory_max_bytes", "maxmemory"),
    ("redis_commands_processed_total", "total_commands_processed"),
    ("redis_keyspace_hits_total", "keyspace_hits"),
    ("redis_keyspace_misses_total", "keyspace_misses"),
    ("redis_evicted_keys_total", "evicted_keys"),
];
/// Those that tell whether a field has a value.
const FLAGS: [(&str, &str, &str); 2] = [
    ("redis_is_primary", "role", "master"),
    ("redis_master_link_up", "master_link_status", "up"),
];

pub async fn read(instance: &Instance, session: &mut Session, secrets: &Secrets<'_>) -> Statistics {
    let Some(&port) = instance.ports.get(PORT) else {
        return Statistics::default();
    };
    let reading = async {
        let server = Server {
            pod: instance.pod.clone(),
            ip: instance.ip()?.to_owned(),
            port,
            node: String::new(),
        };
        let auth = Auth {
            user: MONITOR.to_owned(),
            password: instance.password(MONITOR_PASSWORD, secrets)?,
            tls: secrets.tls.clone(),
        };
        let kept = session.redis.take();
        let (link, info) = Link::resume::<String>(&server, &auth, kept, &["INFO"]).await?;
        session.redis = Some(link.into_connection());
        Ok(Statistics {
            samples: samples(&info),
            ..Statistics::default()
        })
    };
    let server = Statistics::read(Some("redis_up"), reading);
    let (statistics, beside) = tokio::join!(server, Statistics::read_beside_server(instance));
    Statistics {
        free_space: beside.free_space,
        ..statistics
    }
}

fn samples(info: &str) -> Vec<Sample> {
    let field = |name: &str| info.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
    let number = |(metric, name)| Some(Sample::new(metric, field(name)?.parse::<f64>().ok()?));
    let flag = |(metric, name, value)| Some(Sample::new(metric, field(name)? == value));
    // An empty database is not listed.
    let keys = field("db0").map_or(Some(0.0), |db| {
        db.strip_prefix("keys=")?.split(',').next()?.parse().ok()
    });
    let keys = keys.map(|keys: f64| Sample::new("redis_db_keys", keys));
    let samples = NUMBERS.map(number).into_iter().chain(FLAGS.map(flag));
    samples.chain([keys]).flatten().collect()
}

impl From<RedisError> for Failure {
    fn from(error: RedisError) -> Self {
        if matches!(error, RedisError::LoginRefused { .. }) {
            Self::NoAccess(error.to_string())
        } else {
            Self::Down(error.to_string())
        }
    }
}
