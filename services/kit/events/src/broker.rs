//! Connections to RabbitMQ. In: the nodes' addresses. Out: a connection to one that answers; each attempt begins at
//! the next node, so a lost node costs one attempt.

use crate::stream::Stream;
use lapin::options::ConfirmSelectOptions;
use lapin::protocol::{AMQPErrorKind, AMQPSoftError};
use lapin::runtime::default_runtime;
use lapin::uri::{AMQPAuthority, AMQPQueryString, AMQPScheme, AMQPUri, AMQPUserInfo};
use lapin::{Channel, Connection, ConnectionProperties, ErrorKind};
use shop_contract::env;
use shop_kit_config::{Env, HostPort, Secret};
use shop_kit_tls::Tls;
use shop_kit_wake::Workers;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// For an answer to anything else, and for room to send it.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// A peer that says nothing for twice this long is lost.
const HEARTBEAT_SECONDS: u16 = 10;
/// Bytes. The client keeps room for 64 frames of each connection, which with the server's 128 KiB are 8 MiB.
const FRAME_BYTES: u32 = 16 * 1024;

#[derive(Debug, thiserror::Error)]
#[error("rabbitmq {at}: {detail}")]
pub struct BrokerError {
    pub at: String,
    pub detail: String,
}

/// RabbitMQ need not answer on a connection that is well: a queue without a leader is waited for, and the answer may be
/// lost with the one that comes next.
pub(crate) async fn answered<T>(answer: impl Future<Output = lapin::Result<T>>) -> lapin::Result<T> {
    let late = |_| {
        Err(io::Error::new(
            io::ErrorKind::TimedOut,
            format!("no answer within {} s", ANSWER_TIMEOUT.as_secs()),
        )
        .into())
    };
    tokio::time::timeout(ANSWER_TIMEOUT, answer).await.unwrap_or_else(late)
}

/// The answer to a passive declaration, or `None` if the queue or exchange is missing. RabbitMQ then closes the channel.
pub(crate) fn found<T>(declared: lapin::Result<T>) -> lapin::Result<Option<T>> {
    let missing = AMQPErrorKind::Soft(AMQPSoftError::NOTFOUND);
    declared.map(Some).or_else(|error| match error.kind() {
        ErrorKind::ProtocolError(cause) if *cause.kind() == missing => Ok(None),
        _ => Err(error),
    })
}

/// Where RabbitMQ is. Cloning shares the turn of the nodes.
#[derive(Clone, Debug)]
pub struct Broker {
    pub addresses: Vec<HostPort>,
    pub vhost: String,
    pub user: String,
    pub password: Secret,
    pub tls: Option<Tls>,
    /// For one attempt to connect.
    pub timeout: Duration,
    /// Where relays write every event as well.
    pub stream: Option<Stream>,
    /// The workers among which the outboxes are divided. By default, those of this process's service.
    pub workers: Workers,
    turn: Arc<AtomicUsize>,
}

impl Broker {
    pub fn new(addresses: Vec<HostPort>, vhost: &str, user: &str, password: Secret) -> Self {
        Self {
            addresses,
            vhost: vhost.to_owned(),
            user: user.to_owned(),
            password,
            tls: None,
            timeout: CONNECT_TIMEOUT,
            stream: None,
            workers: shop_kit_wake::workers().clone(),
            turn: Arc::default(),
        }
    }

    pub fn read(env: &Env) -> Option<Self> {
        let (addresses, user) = (env.host_ports(env::RABBITMQ_ADDRESSES), env.text(env::RABBITMQ_USER));
        let password = env.secret(env::RABBITMQ_PASSWORD);
        let vhost = env
            .optional(env::RABBITMQ_VHOST)
            .unwrap_or_else(|| shop_contract::event::VHOST.to_owned());
        Some(Self {
            tls: Tls::for_datastore(env, "rabbitmq"),
            stream: Stream::read(env)?,
            ..Self::new(addresses?, &vhost, &user?, password?)
        })
    }

    /// A connection to the node whose turn it is, with one channel in confirm mode.
    pub async fn open(&self, name: &str) -> Result<(Connection, Channel), BrokerError> {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        let count = self.addresses.len().max(1);
        let Some(at) = self.addresses.get(turn % count) else {
            return Err(BrokerError {
                at: "(no address)".to_owned(),
                detail: "no node is configured".to_owned(),
            });
        };
        let failed = |detail: String| BrokerError {
            at: at.to_string(),
            detail,
        };
        match tokio::time::timeout(self.timeout, self.dial(at, name)).await {
            Ok(opened) => opened.map_err(|error| failed(error.to_string())),
            Err(_) => Err(failed(format!("no answer within {} s", self.timeout.as_secs()))),
        }
    }

    async fn dial(&self, at: &HostPort, name: &str) -> lapin::Result<(Connection, Channel)> {
        let properties = ConnectionProperties::default().with_connection_name(name.into());
        let tls = shop_kit_tls::amqp_config(self.tls.as_ref())?;
        let connection = Connection::connect_uri_with_config(self.uri(at), properties, tls, default_runtime()?).await?;
        let channel = connection.create_channel().await?;
        channel.confirm_select(ConfirmSelectOptions::default()).await?;
        Ok((connection, channel))
    }

    fn uri(&self, at: &HostPort) -> AMQPUri {
        let userinfo = AMQPUserInfo {
            username: self.user.clone(),
            password: self.password.expose().to_owned(),
        };
        AMQPUri {
            scheme: if self.tls.is_some() {
                AMQPScheme::AMQPS
            } else {
                AMQPScheme::AMQP
            },
            authority: AMQPAuthority {
                userinfo,
                host: at.host.clone(),
                port: at.port,
            },
            vhost: self.vhost.clone(),
            query: AMQPQueryString {
                heartbeat: Some(HEARTBEAT_SECONDS),
                frame_max: Some(FRAME_BYTES),
                ..AMQPQueryString::default()
            },
        }
    }
}
