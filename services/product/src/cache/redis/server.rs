//! One Redis server. A background task connects; requests never wait for that. After a request without an answer the server is
//! not used until that task has had one.

use super::Down;
use crate::config::RedisSettings;
use redis::aio::MultiplexedConnection;
use redis::{AsyncConnectionConfig, FromRedisValue, IntoConnectionInfo, RedisConnectionInfo, RedisResult};
use shop_kit_config::HostPort;
use shop_kit_telemetry::trace::Span;
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::task::AbortOnDropHandle;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Of the requests of background tasks.
pub const CHECK_TIMEOUT: Duration = Duration::from_secs(1);
/// Between attempts to connect.
pub const PAUSE: Duration = Duration::from_secs(1);
/// For so long a connection is used again after a failure, if it answers.
const KEPT: Duration = Duration::from_secs(60);

type InUse = watch::Sender<Option<MultiplexedConnection>>;

pub struct Server {
    pub address: HostPort,
    in_use: InUse,
    _connecting: AbortOnDropHandle<()>,
}

impl Server {
    pub fn start(address: HostPort, settings: &RedisSettings) -> Self {
        let in_use = InUse::default();
        let connecting = tokio::spawn(stay_connected(address.clone(), settings.clone(), in_use.clone()));
        Self {
            address,
            in_use,
            _connecting: AbortOnDropHandle::new(connecting),
        }
    }

    pub fn is_connected(&self) -> bool {
        self.in_use.borrow().is_some()
    }

    pub async fn run<T: FromRedisValue>(&self, command: &redis::Cmd, limit: Duration) -> Result<T, Down> {
        let mut connection = self.in_use.borrow().clone().ok_or(Down)?;
        let mut span = Span::client(operation(command)).with("db.system.name", "redis");
        let (why, is_lost) = match timeout(limit, command.query_async(&mut connection)).await {
            Ok(Ok(value)) => return Ok(value),
            // A server whose slot has moved still serves its others.
            Ok(Err(error)) => (error.to_string(), error.redirect_node().is_none()),
            Err(_) => (format!("no answer within {} ms", limit.as_millis()), true),
        };
        span.fail("unavailable", &why);
        if is_lost && self.in_use.send_replace(None).is_some() {
            tracing::warn!(
                server = self.address.host,
                "redis is not used until it answers again: {why}"
            );
        }
        Err(Down)
    }
}

async fn stay_connected(address: HostPort, settings: RedisSettings, in_use: InUse) {
    loop {
        match connect(&address, &settings).await {
            Ok(connection) => keep_using(connection, &address, &in_use).await,
            Err(error) => tracing::debug!(server = address.host, "redis: {error}"),
        }
        sleep(PAUSE).await;
    }
}

/// A busy Redis is often late, and a handshake each time would keep it busy.
async fn keep_using(mut connection: MultiplexedConnection, address: &HostPort, in_use: &InUse) {
    let (connected, ping) = (Instant::now(), redis::cmd("PING"));
    while connected.elapsed() < KEPT
        && matches!(
            timeout(CHECK_TIMEOUT, ping.exec_async(&mut connection)).await,
            Ok(Ok(()))
        )
    {
        tracing::info!(server = address.host, "redis is in use");
        in_use.send_replace(Some(connection.clone()));
        let _ = in_use.subscribe().wait_for(Option::is_none).await;
        sleep(PAUSE).await;
    }
}

/// With the certificate of this moment.
pub async fn connect(at: &HostPort, settings: &RedisSettings) -> RedisResult<MultiplexedConnection> {
    let login = RedisConnectionInfo::default()
        .set_username(&settings.user)
        .set_password(settings.password.expose());
    let info = shop_kit_tls::redis_address(&at.host, at.port, settings.tls.as_ref())?.into_connection_info()?;
    let config = AsyncConnectionConfig::new()
        .set_connection_timeout(Some(CONNECT_TIMEOUT))
        .set_response_timeout(None);
    let client = redis::Client::open(info.set_redis_settings(login))?;
    client.get_multiplexed_async_connection_with_config(&config).await
}

/// Such as `GET`.
fn operation(command: &redis::Cmd) -> &str {
    match command.args_iter().next() {
        Some(redis::Arg::Simple(name)) => str::from_utf8(name).unwrap_or_default(),
        _ => "redis",
    }
}
