//! An external Kafka. The check lists the topics and reads the offsets of each, which reaches the partition leaders.

use super::{CHECK_TIMEOUT, Login, Outcome, TASK_TIMEOUT, on};
use futures::future::{BoxFuture, FutureExt, try_join_all};
use rskafka::BackoffConfig;
use rskafka::client::error::Error;
use rskafka::client::partition::{OffsetAt, UnknownTopicHandling};
use rskafka::client::{Client, ClientBuilder, Credentials, SaslConfig};
use shop_contract::stream::{PARTITIONS, TOPICS};
use shop_plan::datastore::external::View;
use std::time::Duration;

/// The list of all topics of a large shared cluster must fit.
const MOST_BYTES: usize = 16 << 20;
/// Asks for the broker's `default.replication.factor`.
const DEFAULT_REPLICATION: i16 = -1;
const CREATE_TIMEOUT_MS: i32 = 10_000;

pub(super) async fn check(login: &Login<'_>, mechanism: &str, prefix: &str) -> Outcome<View> {
    let checking = async {
        let client = connect(login, mechanism).await?;
        let missing = missing(&client, login, prefix).await?;
        let present = names(prefix).filter(|it| !missing.contains(it));
        let ends = try_join_all(Vec::from_iter(present.map(|topic| read(&client, topic)))).await?;
        Ok(View {
            has_data: ends.iter().any(|end| *end > 0),
            missing: missing.iter().map(|it| format!("topic {it}")).collect(),
            ..View::default()
        })
    };
    on(login.endpoint(), CHECK_TIMEOUT, checking).await
}

pub(super) async fn create_topics(login: &Login<'_>, mechanism: &str, prefix: &str) -> Outcome<()> {
    let creating = async {
        let client = connect(login, mechanism).await?;
        let controller = client.controller_client().map_err(|error| words(&error))?;
        for topic in missing(&client, login, prefix).await? {
            let created = controller.create_topic(topic, PARTITIONS, DEFAULT_REPLICATION, CREATE_TIMEOUT_MS);
            created.boxed().await.map_err(|error| {
                format!(
                    "create it with {PARTITIONS} partitions and let user {} read and write it, or let that user create topics: {}",
                    login.user,
                    words(&error)
                )
            })?;
        }
        Ok(())
    };
    on(login.endpoint(), TASK_TIMEOUT, creating).await
}

fn names(prefix: &str) -> impl Iterator<Item = String> {
    TOPICS.iter().map(move |it| format!("{prefix}{}", it.name))
}

fn words(error: &Error) -> String {
    let text = error.to_string();
    text.replace("All retries failed: Retry exceeded deadline. Source: ", "")
}

async fn connect(login: &Login<'_>, mechanism: &str) -> Outcome<Client> {
    let account = Credentials::new(login.user.clone(), login.password.clone());
    let sasl = match mechanism {
        "SCRAM-SHA-256" => SaslConfig::ScramSha256(account),
        "SCRAM-SHA-512" => SaslConfig::ScramSha512(account),
        _ => SaslConfig::Plain(account),
    };
    let never = BackoffConfig {
        deadline: Some(Duration::ZERO),
        ..BackoffConfig::default()
    };
    let servers = login
        .datastore
        .endpoints
        .iter()
        .map(|it| format!("{}:{}", it.host, it.port));
    let mut builder = ClientBuilder::new(servers.collect())
        .sasl_config(sasl)
        .max_message_size(MOST_BYTES)
        .backoff_config(never);
    if let Some(tls) = &login.tls {
        builder = builder.tls_config(tls.client_config().into());
    }
    builder.build().boxed().await.map_err(|error| match words(&error) {
        text if text.contains("SaslAuthenticationFailed") => login.refused(),
        text if text.contains("UnsupportedSaslMechanism") => {
            format!("it does not accept {mechanism}: set spec.kafka.external.saslMechanism")
        }
        text => login.unreachable(text),
    })
}

/// Kafka hides the topics that the user may not describe.
async fn missing(client: &Client, login: &Login<'_>, prefix: &str) -> Outcome<Vec<String>> {
    let listed = client.list_topics().boxed().await;
    let listed = listed.map_err(|error| login.unreachable(words(&error)))?;
    let mut missing = Vec::new();
    for name in names(prefix) {
        match listed.iter().find(|it| it.name == name) {
            None => missing.push(name),
            Some(it) if !it.partitions.contains(&(PARTITIONS - 1)) => {
                return Err(format!(
                    "topic {name} needs {PARTITIONS} partitions, and has {}",
                    it.partitions.len()
                ));
            }
            Some(_) => {}
        }
    }
    Ok(missing)
}

/// Returns the end offset of its first partition. Boxed, because the futures of the client nest deeper than the compiler follows.
fn read(client: &Client, topic: String) -> BoxFuture<'_, Outcome<i64>> {
    Box::pin(async move {
        let failed = |error| format!("topic {topic} cannot be read: {}", words(&error));
        let partition = client.partition_client(topic.clone(), 0, UnknownTopicHandling::Error);
        let partition = partition.boxed().await.map_err(failed)?;
        let end = partition.get_offset(OffsetAt::Latest).boxed().await.map_err(failed)?;
        partition.fetch_records(end, 0..1, 0).boxed().await.map_err(failed)?;
        Ok(end)
    })
}
