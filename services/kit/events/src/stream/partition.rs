//! A connection to the leader of one partition. It never reconnects by itself: the next one may lead to a Kafka that has
//! lost everything, and its user has to look.

use super::{Stream, StreamError};
use crate::Message;
use futures::future::{BoxFuture, FutureExt};
use rskafka::BackoffConfig;
use rskafka::chrono::DateTime;
use rskafka::client::partition::{Compression, OffsetAt, PartitionClient, UnknownTopicHandling};
use rskafka::client::{ClientBuilder, Credentials, SaslConfig, error};
use rskafka::record::{Record, RecordAndOffset};
use shop_contract::stream::Topic;
use shop_kit_postgres::Time;
use std::collections::btree_map::{self, BTreeMap};
use std::fmt;
use std::ops::Range;
use std::time::Duration;
use uuid::Uuid;

/// For an answer. A relay holds a connection to its database meanwhile.
const TIMEOUT: Duration = Duration::from_secs(4);
/// Compressed. A larger batch comes whole.
const FETCHED_BYTES: i32 = 64 * 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PartitionId {
    pub topic: &'static str,
    pub number: i32,
}

pub(super) struct Partition {
    pub id: PartitionId,
    client: PartitionClient,
}

/// Where an event was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Position {
    pub offset: i64,
    pub id: Uuid,
}

pub(super) struct Fetched {
    pub offset: i64,
    /// Seconds since 1970.
    pub written_at: i64,
    pub message: Message,
}

/// Those that are open. After an error, begin with new ones.
#[derive(Default)]
pub(super) struct Partitions(pub BTreeMap<PartitionId, Partition>);

impl Partitions {
    pub async fn open(&mut self, stream: &Stream, id: PartitionId) -> Result<&Partition, StreamError> {
        Ok(match self.0.entry(id) {
            btree_map::Entry::Occupied(open) => open.into_mut(),
            btree_map::Entry::Vacant(room) => room.insert(Partition::open(stream, id).await?),
        })
    }
}

impl PartitionId {
    pub fn all(stream: &Stream, topics: &[Topic]) -> Vec<Self> {
        let of =
            |topic: &'static str| (0..i32::from(stream.partitions.get())).map(move |number| Self { topic, number });
        topics.iter().flat_map(|topic| of(topic.name)).collect()
    }

    pub fn of(stream: &Stream, topic: Topic, key: Uuid) -> Self {
        Self {
            topic: topic.name,
            number: shop_contract::stream::partition_of(key, stream.partitions),
        }
    }

    pub fn error(self, detail: impl ToString) -> StreamError {
        StreamError::Kafka {
            at: self.to_string(),
            detail: detail.to_string(),
        }
    }

    /// The futures of the client nest deeper than the compiler follows.
    async fn within<T>(self, limit: Duration, asked: BoxFuture<'_, error::Result<T>>) -> Result<T, StreamError> {
        match tokio::time::timeout(limit, asked).await {
            Ok(answer) => answer.map_err(|error| {
                self.error(
                    error
                        .to_string()
                        .replace("All retries failed: Retry exceeded deadline. Source: ", ""),
                )
            }),
            Err(_) => Err(self.error(format!("no answer within {} s", limit.as_secs()))),
        }
    }
}

impl fmt::Display for PartitionId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}-{}", self.topic, self.number)
    }
}

impl Partition {
    pub async fn open(stream: &Stream, id: PartitionId) -> Result<Self, StreamError> {
        let login = Credentials::new(stream.user.clone(), stream.password.expose().into());
        let sasl = match stream.mechanism.as_str() {
            "SCRAM-SHA-256" => SaslConfig::ScramSha256(login),
            "SCRAM-SHA-512" => SaslConfig::ScramSha512(login),
            _ => SaslConfig::Plain(login),
        };
        let never = BackoffConfig {
            deadline: Some(Duration::ZERO),
            ..BackoffConfig::default()
        };
        let mut builder = ClientBuilder::new(stream.addresses.iter().map(ToString::to_string).collect())
            .sasl_config(sasl)
            .backoff_config(never);
        if let Some(tls) = &stream.tls {
            builder = builder.tls_config(tls.client_config().into());
        }
        let client = id.within(TIMEOUT * 3, builder.build().boxed()).await?;
        let client = id
            .within(
                TIMEOUT * 3,
                client
                    .partition_client(
                        format!("{}{}", stream.prefix, id.topic),
                        id.number,
                        UnknownTopicHandling::Error,
                    )
                    .boxed(),
            )
            .await?;
        Ok(Self { id, client })
    }

    /// Returns their offsets once every replica that is in sync has them.
    pub async fn write(&self, records: Vec<Record>) -> Result<Vec<i64>, StreamError> {
        self.id
            .within(TIMEOUT, self.client.produce(records, Compression::Gzip).boxed())
            .await
    }

    pub async fn offsets(&self) -> Result<Range<i64>, StreamError> {
        let first = self
            .id
            .within(TIMEOUT, self.client.get_offset(OffsetAt::Earliest).boxed())
            .await?;
        Ok(first
            ..self
                .id
                .within(TIMEOUT, self.client.get_offset(OffsetAt::Latest).boxed())
                .await?)
    }

    /// Some records from this offset on, as soon as there is one.
    pub async fn fetch(&self, from: i64, wait: Duration) -> Result<Vec<Fetched>, StreamError> {
        let asked = self
            .client
            .fetch_records(from, 1..FETCHED_BYTES, wait.as_millis() as i32)
            .boxed();
        let (records, _) = self.id.within(wait + TIMEOUT, asked).await?;
        Ok(records.into_iter().map(fetched).collect())
    }

    /// Whether this is another log than the one to which that event was written. What has expired tells nothing.
    pub async fn has_lost(&self, known: Position) -> Result<bool, StreamError> {
        let offsets = self.offsets().await?;
        if !offsets.contains(&known.offset) {
            return Ok(known.offset >= offsets.end);
        }
        let found = self.fetch(known.offset, Duration::ZERO).await?;
        let found = found
            .first()
            .ok_or_else(|| self.id.error("its leader is not up to date yet"))?;
        Ok(found.message.id != known.id)
    }
}

/// In the binary mode of CloudEvents' Kafka binding, 1.0.2.
pub(super) fn record(key: Uuid, id: Uuid, kind: &str, payload: String, at: Time) -> Record {
    let headers = [
        ("ce_specversion", "1.0".into()),
        ("ce_id", id.to_string()),
        ("ce_type", kind.into()),
        ("ce_source", "/shop".into()),
        ("ce_time", at.to_string()),
        ("content-type", "application/json".into()),
    ];
    Record {
        key: Some(key.to_string().into()),
        value: Some(payload.into()),
        headers: headers
            .map(|(name, value): (&str, String)| (name.into(), value.into()))
            .into(),
        timestamp: DateTime::from_timestamp_millis(Time::now().0.as_millisecond()).unwrap_or_default(),
    }
}

/// A header that is missing is empty, or the nil id.
fn fetched(RecordAndOffset { record, offset }: RecordAndOffset) -> Fetched {
    let header = |name: &str| {
        record
            .headers
            .get(name)
            .and_then(|value| std::str::from_utf8(value).ok())
            .unwrap_or_default()
    };
    let (id, kind) = (
        header("ce_id").parse().unwrap_or_default(),
        header("ce_type").replace('\0', ""),
    );
    let message = Message {
        id,
        kind,
        payload: record.value.unwrap_or_default(),
        attempt: 1,
    };
    Fetched {
        offset,
        written_at: record.timestamp.timestamp(),
        message,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::bucket::bucket_of;
    use shop_contract::env::{KAFKA_ADDRESSES, KAFKA_PARTITIONS, KAFKA_PASSWORD, KAFKA_USER};
    use shop_contract::stream::ORDERS;
    use shop_kit_config::Env;
    use std::collections::BTreeSet;

    fn stream(partitions: Option<&str>) -> Option<Stream> {
        let login = [
            (KAFKA_ADDRESSES, "kafka:9092"),
            (KAFKA_USER, "shop"),
            (KAFKA_PASSWORD, "secret"),
        ];
        let all = login.into_iter().chain(partitions.map(|it| (KAFKA_PARTITIONS, it)));
        Stream::read(&Env::of(all.map(|(name, value)| (name, value.to_owned())))).flatten()
    }

    #[test]
    fn readers_cover_exactly_the_partitions_that_are_written() {
        for (given, count) in [(None, 3), (Some("12"), 12)] {
            let stream = stream(given).unwrap();
            let mut written = BTreeSet::new();
            for key in (0..500).map(Uuid::from_u128) {
                let id = PartitionId::of(&stream, ORDERS, key);
                assert_eq!(id.number, i32::from(bucket_of(key).0) % count);
                written.insert(id);
            }
            assert_eq!(Vec::from_iter(written), PartitionId::all(&stream, &[ORDERS]));
        }
        assert!(stream(Some("0")).is_none() && stream(Some("many")).is_none());
    }
}
