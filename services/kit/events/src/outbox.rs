//! The outbox: an event is a row written in the transaction of the change it reports, so neither exists without the
//! other.

use crate::Tables;
use serde::Serialize;
use shop_kit_postgres::{StoreError, Transaction};
use shop_kit_telemetry::Scope;
use shop_kit_telemetry::trace::{SpanContext, TRACEPARENT};
use shop_kit_wake::Job;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

/// An event to append. `id` is what consumers recognise a second delivery by.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outgoing {
    pub id: Uuid,
    pub kind: &'static str,
    pub payload: String,
}

impl Outgoing {
    pub fn new(id: Uuid, kind: &'static str, event: &impl Serialize) -> Self {
        let payload = serde_json::to_string(event).expect("events are structs of plain values, which become JSON");
        Self { id, kind, payload }
    }

    /// Continues the trace of the span that caused the event.
    pub fn caused_by(mut self, span: Option<SpanContext>) -> Self {
        if let Some(span) = span.filter(|_| self.payload.starts_with("{\"")) {
            let member = format!(",\"{TRACEPARENT}\":\"{span}\"");
            self.payload.insert_str(self.payload.len() - 1, &member);
        }
        self
    }
}

/// Adds an event to the transaction under way, in the trace of the current request.
pub async fn append(
    transaction: &mut Transaction,
    tables: &Tables,
    id: Uuid,
    kind: &'static str,
    event: &impl Serialize,
) -> Result<(), StoreError> {
    let event = Outgoing::new(id, kind, event).caused_by(Scope::current().span());
    append_all(transaction, tables, &[event]).await
}

/// Adds several in one statement.
pub async fn append_all(transaction: &mut Transaction, tables: &Tables, events: &[Outgoing]) -> Result<(), StoreError> {
    if events.is_empty() {
        return Ok(());
    }
    let ids: Vec<Uuid> = events.iter().map(|event| event.id).collect();
    let kinds: Vec<&str> = events.iter().map(|event| event.kind).collect();
    let payloads: Vec<&str> = events.iter().map(|event| event.payload.as_str()).collect();
    let statement = format!(
        "insert into {} (id, kind, payload) select * from unnest($1::uuid[], $2::text[], $3::text[])",
        tables.outbox
    );
    let query = sqlx::query(AssertSqlSafe(statement))
        .bind(ids)
        .bind(kinds)
        .bind(payloads);
    transaction.execute(query).await?;
    let (tables, shard) = (*tables, transaction.shard());
    transaction.after_commit(move || wake_relay(&tables, shard));
    Ok(())
}

/// Wakes the relay of one outbox. Code that inserts events with a statement of its own calls this after the commit;
/// [`append`] and [`append_all`] do so themselves.
pub fn wake_relay(tables: &Tables, shard: Option<u16>) {
    shop_kit_wake::workers().announce_to_owner(relay_job(tables, shard));
}

pub(crate) fn relay_job(tables: &Tables, shard: Option<u16>) -> Job {
    Job::new(tables.outbox).in_shard(shard)
}
