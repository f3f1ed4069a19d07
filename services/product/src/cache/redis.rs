//! Redis as a cache that may be down. A background task connects; requests use the connection and never wait longer than
//! [`TIMEOUT`]. After the first failure Redis is not used until the background task has had an answer from it.

use super::Entry;
use crate::config::RedisSettings;
use redis::aio::MultiplexedConnection;
use redis::cluster_async::ClusterConnection;
use redis::{AsyncConnectionConfig, ConnectionInfo, IntoConnectionInfo, RedisConnectionInfo, RedisError};
use shop_kit_telemetry::trace::Span;
use shop_kit_tls::{redis_address, redis_certificates};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Of a request.
const TIMEOUT: Duration = Duration::from_millis(50);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Of the background task's first request on a connection.
const CHECK_TIMEOUT: Duration = Duration::from_secs(1);
/// Between attempts to connect.
const PAUSE: Duration = Duration::from_secs(1);
/// For so long a connection is used again after a failure, if it answers.
const KEPT: Duration = Duration::from_secs(60);
const PREFIX: &str = "shop:product:";
/// Versions are compared as numbers, which Lua keeps exactly up to 2^53.
const PUT_NEWER: &str = "local held = redis.call('GET', KEYS[1])
local version = held and tonumber(string.match(held, '^(%d+):'))
if version and version > tonumber(ARGV[1]) then return held end
redis.call('SET', KEYS[1], ARGV[2], 'PX', ARGV[3])
return false";

/// Redis does not answer.
#[derive(Clone, Copy, Debug)]
pub struct Down;

/// Cloning shares the connection.
#[derive(Clone)]
pub struct RedisCache {
    inner: Arc<Inner>,
}

struct Inner {
    settings: RedisSettings,
    timeout: Duration,
    connection: RwLock<Option<Connection>>,
    lost: Notify,
}

#[derive(Clone)]
enum Connection {
    Single(MultiplexedConnection),
    Cluster(ClusterConnection),
}

impl RedisCache {
    /// Returns at once; the connection follows.
    pub fn start(settings: RedisSettings, stop: CancellationToken) -> Self {
        Self::start_with(settings, TIMEOUT, stop)
    }

    /// With another timeout, for tests on slow machines.
    pub fn start_with(settings: RedisSettings, timeout: Duration, stop: CancellationToken) -> Self {
        let inner = Inner {
            settings,
            timeout,
            connection: RwLock::default(),
            lost: Notify::new(),
        };
        let this = Self { inner: Arc::new(inner) };
        let connecting = this.clone();
        tokio::spawn(async move {
            tokio::select! {
                () = stop.cancelled() => {}
                () = connecting.stay_connected() => {}
            }
        });
        this
    }

    pub fn is_connected(&self) -> bool {
        self.connection().is_some()
    }

    fn connection(&self) -> Option<Connection> {
        let connection = self.inner.connection.read();
        connection.unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub async fn get(&self, key: &str) -> Result<Option<Entry>, Down> {
        let mut command = redis::cmd("GET");
        command.arg(format!("{PREFIX}{key}"));
        let value: Option<Vec<u8>> = self.run(&command).await?;
        Ok(value.and_then(Entry::decode))
    }

    /// In the order of `keys`, of which there is at least one.
    pub async fn get_many(&self, keys: &[String]) -> Result<Vec<Option<Entry>>, Down> {
        let mut command = redis::cmd("MGET");
        for key in keys {
            command.arg(format!("{PREFIX}{key}"));
        }
        let values: Vec<Option<Vec<u8>>> = self.run(&command).await?;
        Ok(values.into_iter().map(|value| value.and_then(Entry::decode)).collect())
    }

    /// Writes the entry unless there is a newer one, which is then returned.
    pub async fn put_newer(&self, key: &str, entry: &Entry, ttl: Duration) -> Result<Option<Entry>, Down> {
        let mut command = redis::cmd("EVAL");
        command
            .arg(PUT_NEWER)
            .arg(1)
            .arg(format!("{PREFIX}{key}"))
            .arg(entry.version)
            .arg(entry.encode())
            .arg(ttl.as_millis() as u64);
        let newer: Option<Vec<u8>> = self.run(&command).await?;
        Ok(newer.and_then(Entry::decode))
    }

    async fn run<T: redis::FromRedisValue>(&self, command: &redis::Cmd) -> Result<T, Down> {
        let mut connection = self.connection().ok_or(Down)?;
        let mut span = Span::client(operation(command)).with("db.system.name", "redis");
        let why = match tokio::time::timeout(self.inner.timeout, connection.query(command)).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("no answer within {} ms", self.inner.timeout.as_millis()),
        };
        span.fail("unavailable", &why);
        if self.replace(None).is_some() {
            tracing::warn!("redis is not used until it answers again: {why}");
            self.inner.lost.notify_one();
        }
        Err(Down)
    }

    fn replace(&self, connection: Option<Connection>) -> Option<Connection> {
        let held = self.inner.connection.write();
        std::mem::replace(&mut *held.unwrap_or_else(PoisonError::into_inner), connection)
    }

    /// A new connection after a loss, because every address and the certificates may have changed.
    async fn stay_connected(&self) {
        loop {
            match self.connect().await {
                Ok(connection) => self.keep_using(connection).await,
                Err(error) => tracing::debug!("redis: {error}"),
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// A busy Redis is often late, and a handshake with each of its servers each time would keep it busy.
    async fn keep_using(&self, mut connection: Connection) {
        let connected = Instant::now();
        while connected.elapsed() < KEPT {
            tracing::info!("redis is in use");
            self.replace(Some(connection.clone()));
            self.inner.lost.notified().await;
            tokio::time::sleep(PAUSE).await;
            // Of a cluster this asks the primaries that it is connected to.
            let answer = tokio::time::timeout(CONNECT_TIMEOUT, connection.query::<()>(&redis::cmd("PING"))).await;
            if !matches!(answer, Ok(Ok(()))) {
                return;
            }
        }
    }

    /// A connection that has answered.
    async fn connect(&self) -> Result<Connection, String> {
        let timeout = self.inner.timeout.max(CHECK_TIMEOUT);
        let connected = tokio::time::timeout(CONNECT_TIMEOUT, connect(&self.inner.settings, timeout)).await;
        let connected = connected.map_err(|_| "no connection in time".to_owned())?;
        let mut connection = connected.map_err(|error| error.to_string())?;
        let mut check = redis::cmd("GET");
        check.arg(format!("{PREFIX}check:{}", rand::random::<u16>()));
        let answer = tokio::time::timeout(timeout, connection.query::<Option<Vec<u8>>>(&check)).await;
        let answer = answer.map_err(|_| "no answer in time".to_owned())?;
        answer.map_err(|error| error.to_string())?;
        Ok(connection)
    }
}

impl Connection {
    async fn query<T: redis::FromRedisValue>(&mut self, command: &redis::Cmd) -> Result<T, RedisError> {
        match self {
            Self::Single(connection) => command.query_async(connection).await,
            Self::Cluster(connection) => command.query_async(connection).await,
        }
    }
}

async fn connect(settings: &RedisSettings, timeout: Duration) -> Result<Connection, RedisError> {
    let login = || {
        RedisConnectionInfo::default()
            .set_username(&settings.user)
            .set_password(settings.password.expose())
    };
    let infos = settings.addresses.iter().map(|at| {
        let info = redis_address(&at.host, at.port, settings.tls.as_ref())?.into_connection_info()?;
        Ok(info.set_redis_settings(login()))
    });
    let infos = infos.collect::<Result<Vec<ConnectionInfo>, RedisError>>()?;
    if settings.cluster {
        let mut client = redis::cluster::ClusterClientBuilder::new(infos)
            .connection_timeout(CONNECT_TIMEOUT)
            .response_timeout(timeout)
            .retries(1);
        if let Some(tls) = &settings.tls {
            // The servers of a cluster name each other by address.
            client = client
                .certs(redis_certificates(tls)?)
                .danger_accept_invalid_hostnames(true);
        }
        return client.build()?.get_async_connection().await.map(Connection::Cluster);
    }
    let Some(info) = infos.into_iter().next() else {
        return Err((redis::ErrorKind::InvalidClientConfig, "no address").into());
    };
    let config = AsyncConnectionConfig::new()
        .set_connection_timeout(Some(CONNECT_TIMEOUT))
        .set_response_timeout(Some(timeout));
    let client = redis::Client::open(info)?;
    client
        .get_multiplexed_async_connection_with_config(&config)
        .await
        .map(Connection::Single)
}

/// Such as `GET`.
fn operation(command: &redis::Cmd) -> &str {
    match command.args_iter().next() {
        Some(redis::Arg::Simple(name)) => str::from_utf8(name).unwrap_or_default(),
        _ => "redis",
    }
}
