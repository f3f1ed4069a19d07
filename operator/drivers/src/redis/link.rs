//! One connection to one server: logs in, asks, and puts server and action to every failure. Each call has a deadline.

use super::seen::{self, Answer, NodeReport};
use super::{Auth, RedisError, Server};
use futures::future::join_all;
use redis::aio::MultiplexedConnection;
use redis::{AsyncConnectionConfig, Client, Cmd, FromRedisValue, IntoConnectionInfo, RedisConnectionInfo};
use shop_plan::names::host_port;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, timeout};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// A connection that the server has closed fails sooner than this. A later failure means that the server is slow.
const CLOSED_WITHIN: Duration = Duration::from_secs(1);

pub(super) struct Link<'a> {
    server: &'a Server,
    connection: MultiplexedConnection,
}

impl<'a> Link<'a> {
    pub async fn open(server: &'a Server, auth: &Auth) -> Result<Self, RedisError> {
        let action = "connecting";
        let named = |error| named(server, action, &error);
        let info = shop_kit_tls::redis_address(&server.ip, server.port, auth.tls.as_ref())
            .and_then(IntoConnectionInfo::into_connection_info)
            .map_err(named)?
            .set_redis_settings(
                RedisConnectionInfo::default()
                    .set_username(&auth.user)
                    .set_password(&auth.password)
                    .set_skip_set_lib_name(),
            );
        let client = Client::open(info).map_err(named)?;
        let config = AsyncConnectionConfig::new()
            .set_connection_timeout(Some(CONNECT_TIMEOUT))
            .set_response_timeout(Some(ANSWER_TIMEOUT));
        match timeout(
            CONNECT_TIMEOUT,
            client.get_multiplexed_async_connection_with_config(&config),
        )
        .await
        {
            Ok(opened) => Ok(Self {
                server,
                connection: opened.map_err(named)?,
            }),
            Err(_) => Err(late(server, action, CONNECT_TIMEOUT)),
        }
    }

    /// Sends a command that only reads. It uses the `kept` connection, or a new one if that has been closed.
    pub async fn resume<T: FromRedisValue>(
        server: &'a Server,
        auth: &Auth,
        kept: Option<MultiplexedConnection>,
        words: &[&str],
    ) -> Result<(Self, T), RedisError> {
        if let Some(connection) = kept {
            let (mut link, began) = (Self { server, connection }, Instant::now());
            let answer = link.ask::<T>(words).await;
            if answer.is_ok() || began.elapsed() >= CLOSED_WITHIN {
                return answer.map(|answer| (link, answer));
            }
        }
        let mut link = Self::open(server, auth).await?;
        let answer = link.ask::<T>(words).await?;
        Ok((link, answer))
    }

    pub fn into_connection(self) -> MultiplexedConnection {
        self.connection
    }

    /// Sends one command, given as its words.
    pub async fn ask<T: FromRedisValue>(&mut self, words: &[&str]) -> Result<T, RedisError> {
        let mut command = Cmd::new();
        words.iter().for_each(|word| {
            command.arg(*word);
        });
        // The first two words say what is done without the arguments.
        let action = words[..words.len().min(2)].join(" ");
        match timeout(ANSWER_TIMEOUT, command.query_async(&mut self.connection)).await {
            Ok(answer) => answer.map_err(|error| named(self.server, &action, &error)),
            Err(_) => Err(late(self.server, &action, ANSWER_TIMEOUT)),
        }
    }

    /// Takes slots that another primary holds, in one transaction. The claim with the higher epoch wins everywhere.
    pub async fn claim(&mut self, ranges: &[(u16, u16)]) -> Result<(), RedisError> {
        let ends = Vec::from_iter(ranges.iter().flat_map(|(first, last)| [*first, *last]));
        let (mut commands, action) = (redis::pipe(), "taking slots");
        commands.atomic();
        commands.cmd("CLUSTER").arg("DELSLOTSRANGE").arg(&ends);
        commands.cmd("CLUSTER").arg("ADDSLOTSRANGE").arg(&ends);
        commands.cmd("CLUSTER").arg("BUMPEPOCH");
        match timeout(ANSWER_TIMEOUT, commands.exec_async(&mut self.connection)).await {
            Ok(answer) => answer.map_err(|error| named(self.server, action, &error)),
            Err(_) => Err(late(self.server, action, ANSWER_TIMEOUT)),
        }
    }

    pub async fn report(&mut self) -> Result<NodeReport, RedisError> {
        let info: String = self.ask(&["CLUSTER", "INFO"]).await?;
        self.finish_report(&info).await
    }

    /// `info` is the answer to `CLUSTER INFO`.
    async fn finish_report(&mut self, info: &str) -> Result<NodeReport, RedisError> {
        let keys: u64 = self.ask(&["DBSIZE"]).await?;
        let replication: String = self.ask(&["INFO", "replication"]).await?;
        let nodes: String = self.ask(&["CLUSTER", "NODES"]).await?;
        seen::report(&nodes, info, &replication, keys).map_err(|cause| RedisError::Unreadable {
            pod: self.server.pod.clone(),
            address: address(self.server),
            action: "CLUSTER NODES".to_owned(),
            cause,
        })
    }
}

/// Connections that outlast one poll, by pod. A handshake for each poll would keep a busy server from answering.
pub(crate) type Links = BTreeMap<String, MultiplexedConnection>;

/// Asks all servers at once. A refused login is an error: it is wrong everywhere and does not mend itself.
pub(super) async fn look(servers: &[Server], auth: &Auth, links: &mut Links) -> Result<Vec<Answer>, RedisError> {
    let asked = servers.iter().map(|server| {
        let kept = links.remove(server.pod.as_str());
        async move {
            let (mut link, info) = Link::resume::<String>(server, auth, kept, &["CLUSTER", "INFO"]).await?;
            let report = link.finish_report(&info).await?;
            Ok::<_, RedisError>((report, link.into_connection()))
        }
    });
    let mut seen = Vec::new();
    for (server, answer) in servers.iter().zip(join_all(asked).await) {
        let report = answer.map(|(report, connection)| {
            links.insert(server.pod.clone(), connection);
            report
        });
        match report {
            Err(refused @ RedisError::LoginRefused { .. }) => return Err(refused),
            report => seen.push(Answer {
                server: server.clone(),
                report: report.map_err(|error| error.to_string()),
            }),
        }
    }
    Ok(seen)
}

pub(super) fn address(server: &Server) -> String {
    host_port(&server.ip, server.port)
}

fn late(server: &Server, action: &str, limit: Duration) -> RedisError {
    RedisError::Deadline {
        pod: server.pod.clone(),
        address: address(server),
        action: action.to_owned(),
        seconds: limit.as_secs(),
    }
}

fn named(server: &Server, action: &str, error: &redis::RedisError) -> RedisError {
    let (pod, address, action, cause) = (
        server.pod.clone(),
        address(server),
        action.to_owned(),
        error.to_string(),
    );
    match error.code() {
        Some("WRONGPASS" | "NOAUTH" | "NOPERM") => RedisError::LoginRefused { pod, address, cause },
        _ if error.kind() == redis::ErrorKind::AuthenticationFailed => RedisError::LoginRefused { pod, address, cause },
        Some(_) => RedisError::Refused {
            pod,
            address,
            action,
            cause,
        },
        None => RedisError::Unreachable {
            pod,
            address,
            action,
            cause,
        },
    }
}
