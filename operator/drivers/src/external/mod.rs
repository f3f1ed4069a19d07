//! The preflight check of an external datastore, and the creation of what a shop needs in it. Both use the services' own
//! login, so they find what the services would find. See docs/decisions/external-datastores.md.

mod kafka;
mod opensearch;
mod postgres;
mod rabbitmq;
mod redis;

use crate::Secrets;
use shop_contract::shard_map::Address;
use shop_kit_tls::Tls;
use shop_plan::datastore::external::{AUTHORITIES, External, Kind, PASSWORD, SECRET_VERSION, Task, USERNAME, View};
use std::fmt::Display;
use std::time::Duration;

/// For one server. It is below the deadline of a poll, so that the result names the server that is silent.
const CHECK_TIMEOUT: Duration = Duration::from_secs(8);
const TASK_TIMEOUT: Duration = Duration::from_secs(60);
/// The most characters of a server's own message that reach the status.
const MOST_QUOTED: usize = 400;

/// An error is a sentence for the user.
type Outcome<T> = Result<T, String>;

/// A datastore with the content of its Secret.
struct Login<'a> {
    datastore: &'a External,
    user: String,
    password: String,
    tls: Option<Tls>,
}

impl<'a> Login<'a> {
    fn of(datastore: &'a External, secrets: &Secrets<'_>) -> Outcome<Self> {
        let secret = &datastore.secret;
        // The services trim their variables too.
        let required = |key| match secrets.get(&datastore.secret_key(key))?.trim() {
            "" => Err(format!("{key} in Secret {secret} is empty")),
            value => Ok(value.to_owned()),
        };
        let (user, password) = (required(USERNAME)?, required(PASSWORD)?);
        let authorities = secrets.get(&datastore.secret_key(AUTHORITIES)).ok();
        let tls = datastore.has_tls.then(|| Tls::external(authorities.as_deref()));
        let tls = tls
            .transpose()
            .map_err(|why| format!("{AUTHORITIES} in Secret {secret} {why}"))?;
        Ok(Self {
            datastore,
            user,
            password,
            tls,
        })
    }

    /// Of a datastore that has one.
    fn endpoint(&self) -> &Address {
        &self.datastore.endpoints[0]
    }

    fn refused(&self) -> String {
        format!(
            "the password of user {} is refused: check Secret {}",
            self.user, self.datastore.secret
        )
    }

    /// The client libraries wrap TLS errors in different types, so only their text tells them apart.
    fn unreachable(&self, error: impl Display) -> String {
        let (text, secret) = (error.to_string(), &self.datastore.secret);
        if ["UnknownIssuer", "BadSignature"].iter().any(|it| text.contains(it)) {
            format!(
                "its certificate is not signed by a trusted CA: put the provider's CA into {AUTHORITIES} of Secret {secret}"
            )
        } else if text.contains("certificate") {
            format!("its certificate is refused: {text}")
        } else {
            format!("the connection fails: {text}")
        }
    }
}

/// Limits the time of the work on one server, and names the server in the error.
async fn on<T>(server: &Address, limit: Duration, work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    // A server that expects plaintext may wait for the rest of a request instead of refusing the TLS handshake.
    let silent = |_| {
        Err(format!(
            "no answer within {} s: check the network, and whether tls is set as the server expects",
            limit.as_secs()
        ))
    };
    let outcome = tokio::time::timeout(limit, work).await.unwrap_or_else(silent);
    outcome.map_err(|why| format!("{}:{}: {why:.MOST_QUOTED$}", server.host, server.port))
}

/// Whether a version such as `3.13.7` is at least this major and minor version. An unreadable one passes.
fn require_version(product: &str, version: &str, least: [u32; 2]) -> Outcome<()> {
    let numbers = Vec::from_iter(version.split('.').map_while(|it| it.parse::<u32>().ok()));
    match numbers[..] {
        [major, minor, ..] if [major, minor] < least => Err(format!(
            "it runs {product} {version}, and the shop needs {}.{} or later",
            least[0], least[1]
        )),
        _ => Ok(()),
    }
}

/// A failure is part of the result, because it is what the user has to see.
pub(crate) async fn check(datastore: &External, secrets: &Secrets<'_>) -> View {
    let checking = async {
        let login = &Login::of(datastore, secrets)?;
        match &datastore.kind {
            Kind::Postgres { database } => Ok(postgres::check(login, database).await),
            Kind::Redis { is_cluster } => redis::check(login, *is_cluster).await,
            Kind::RabbitMq { management, vhost } => rabbitmq::check(login, management, vhost).await,
            Kind::Kafka { mechanism, prefix } => kafka::check(login, mechanism, prefix).await,
            Kind::OpenSearch { prefix } => opensearch::check(login, prefix).await,
        }
    };
    // Boxed, so that the polls of other datastores stay small.
    let found = Box::pin(checking).await.unwrap_or_else(|problem| View {
        problems: vec![problem],
        ..View::default()
    });
    View {
        checked: datastore.digest(),
        secret_version: secrets.get(&datastore.secret_key(SECRET_VERSION)).ok(),
        ..found
    }
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Outcome<String> {
    let login = &Login::of(task.datastore(), secrets)?;
    let running = async {
        match (task, &login.datastore.kind) {
            (Task::Prepare(_), Kind::Postgres { database }) => postgres::claim(login, database).await,
            (Task::Prepare(_), Kind::RabbitMq { management, vhost }) => {
                rabbitmq::prepare(login, management, vhost).await
            }
            (Task::Purge(..), Kind::RabbitMq { management, vhost }) => rabbitmq::purge(login, management, vhost).await,
            (Task::Prepare(_), Kind::Kafka { mechanism, prefix }) => {
                kafka::create_topics(login, mechanism, prefix).await
            }
            _ => Ok(()),
        }
    };
    Box::pin(running).await.map(|()| String::new())
}

#[cfg(test)]
mod tests {
    use super::require_version;

    #[test]
    fn versions_are_compared_as_numbers() {
        let passes = |version| require_version("RabbitMQ", version, [3, 10]).is_ok();
        let versions = ["3.9.29", "3.10.0", "4.0.0-rc.1", "2.99.0", "unknown"];
        assert_eq!(versions.map(passes), [false, true, true, false, true]);
    }
}
