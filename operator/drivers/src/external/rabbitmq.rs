//! An external RabbitMQ: its AMQP listener, and the shop's virtual host through the management API.

use super::{CHECK_TIMEOUT, Login, Outcome, TASK_TIMEOUT, on, require_version};
use crate::rabbitmq::tenant::Tenant;
use crate::rabbitmq::{Admin, RabbitError};
use lapin::runtime::default_runtime;
use lapin::uri::{AMQPAuthority, AMQPScheme, AMQPUri, AMQPUserInfo};
use lapin::{Connection, ConnectionProperties};
use shop_contract::shard_map::Address;
use shop_plan::component::rabbitmq;
use shop_plan::datastore::external::View;

/// The first with at-least-once dead-lettering in quorum queues.
const LEAST_VERSION: [u32; 2] = [3, 10];

fn tenant<'a>(login: &'a Login<'_>, management: &Address, vhost: &'a str) -> Tenant<'a> {
    let admin = Admin {
        host: management.host.clone(),
        port: management.port,
        tls: login.tls.clone(),
        user: login.user.clone(),
        password: login.password.clone(),
    };
    let owner = &login.datastore.owner;
    Tenant { admin, vhost, owner }
}

fn explain(login: &Login<'_>, vhost: &str, error: RabbitError) -> String {
    match error {
        // The management API answers 401 to each of these.
        RabbitError::LoginRefused { user, .. } => format!(
            "user {user} needs the tag policymaker, and the permissions configure, write and read on virtual host {vhost}"
        ),
        RabbitError::Unreachable { cause, .. } => login.unreachable(cause),
        other => other.to_string(),
    }
}

pub(super) async fn check(login: &Login<'_>, management: &Address, vhost: &str) -> Outcome<View> {
    let reading = async {
        let found = tenant(login, management, vhost).read().await;
        let found = found.map_err(|error| explain(login, vhost, error))?;
        require_version("RabbitMQ", &found.version, LEAST_VERSION)?;
        if let Some(obstacle) = found.obstacle {
            return Err(obstacle);
        }
        Ok(View {
            missing: found.missing,
            broker: Some(rabbitmq::View {
                backlogs: found.backlogs,
                ..rabbitmq::View::default()
            }),
            ..View::default()
        })
    };
    let connecting = on(login.endpoint(), CHECK_TIMEOUT, connect(login, vhost));
    let (connected, view) = futures::join!(connecting, on(management, CHECK_TIMEOUT, reading));
    connected.and(view)
}

pub(super) async fn prepare(login: &Login<'_>, management: &Address, vhost: &str) -> Outcome<()> {
    let tenant = tenant(login, management, vhost);
    let declaring = async { tenant.declare().await.map_err(|error| explain(login, vhost, error)) };
    on(management, TASK_TIMEOUT, declaring).await
}

pub(super) async fn purge(login: &Login<'_>, management: &Address, vhost: &str) -> Outcome<()> {
    let tenant = tenant(login, management, vhost);
    let purging = async { tenant.purge().await.map_err(|error| explain(login, vhost, error)) };
    on(management, TASK_TIMEOUT, purging).await
}

async fn connect(login: &Login<'_>, vhost: &str) -> Outcome<()> {
    let (username, password) = (login.user.clone(), login.password.clone());
    let uri = AMQPUri {
        scheme: login.tls.as_ref().map_or(AMQPScheme::AMQP, |_| AMQPScheme::AMQPS),
        authority: AMQPAuthority {
            userinfo: AMQPUserInfo { username, password },
            host: login.endpoint().host.clone(),
            port: login.endpoint().port,
        },
        vhost: vhost.into(),
        ..AMQPUri::default()
    };
    let connecting = async {
        let properties = ConnectionProperties::default().with_connection_name("shop-operator".into());
        let tls = shop_kit_tls::amqp_config(login.tls.as_ref())?;
        let connection = Connection::connect_uri_with_config(uri, properties, tls, default_runtime()?).await?;
        let _ = connection.close(200, "checked".into()).await;
        lapin::Result::Ok(())
    };
    connecting.await.map_err(|error| match error.to_string() {
        text if text.contains("ACCESS_REFUSED") => login.refused(),
        text if text.contains("NOT_ALLOWED") => {
            format!(
                "virtual host {vhost} does not exist, or user {} has no permissions on it",
                login.user
            )
        }
        text => login.unreachable(text),
    })
}
