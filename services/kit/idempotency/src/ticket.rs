//! The ticket of a request under a key: a row that has no status until there is an answer. Requests with the same key
//! and body may run at the same time. They share an id, so that their preparations, such as a reservation, are the same
//! one. The first to commit its effect keeps its answer in that transaction; the others then fail to finish and repeat
//! it. So nobody has to wait for a request that lost its process or its database.
//!
//! Taking a ticket waits for no disk: one that a crash or a failover undid cannot be finished, so its request fails
//! without an effect.
//! See docs/decisions/idempotency-keys.md.

use crate::Preflight;
use crate::once::answer;
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::Response;
use shop_kit_http::ApiError;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{Arguments, AssertSqlSafe, Postgres, Row};
use uuid::Uuid;

const REPLAYED: HeaderName = HeaderName::from_static("idempotency-replayed");

/// An SQL condition that selects the rows which [`purge`] removes.
pub const EXPIRED: &str = "created_at < now() - interval '48 hours'";

pub enum Begin {
    /// There is no answer yet: do it, and finish with the ticket.
    Fresh(Ticket),
    /// It was done before: this is the answer.
    Replay(Response),
}

/// The right to answer a key, as long as nobody else has.
#[derive(Debug)]
pub struct Ticket {
    table: &'static str,
    pool: Pool,
    owner: Uuid,
    key: String,
    fingerprint: Vec<u8>,
    id: Uuid,
    /// When this request took it; one that comes later takes the same ticket again.
    taken_at: Time,
}

/// What is kept of a request.
struct Kept {
    fingerprint: Vec<u8>,
    status: i32,
    location: Option<String>,
    body: Option<String>,
}

/// Takes a ticket for the key of `owner`, or repeats its answer. A key that was answered for another body is 422.
pub async fn begin(
    pool: &Pool,
    table: &'static str,
    owner: Uuid,
    key: &str,
    fingerprint: &[u8],
) -> Result<Begin, ApiError> {
    let preflight = Preflight::<()>::default();
    let (begun, ()) = begin_after(pool, table, owner, key, fingerprint, &preflight).await?;
    Ok(begun)
}

/// Like [`begin`], and also returns what `preflight` has read.
pub(crate) async fn begin_after<T>(
    pool: &Pool,
    table: &'static str,
    owner: Uuid,
    key: &str,
    fingerprint: &[u8],
    preflight: &Preflight<T>,
) -> Result<(Begin, T), ApiError> {
    let mut ticket = Ticket {
        table,
        pool: pool.clone(),
        owner,
        key: key.to_owned(),
        fingerprint: fingerprint.to_vec(),
        id: Uuid::now_v7(),
        taken_at: Time::default(),
    };
    loop {
        let (taken, found) = ticket.take(preflight).await?;
        if let Some(taken) = taken {
            (ticket.id, ticket.taken_at) = taken;
            return Ok((Begin::Fresh(ticket), found));
        }
        // There is none if it was removed just now, because of its age.
        if let Some(answer) = ticket.answer().await? {
            return Ok((Begin::Replay(answer), found));
        }
    }
}

impl Ticket {
    pub fn key(&self) -> &str {
        &self.key
    }

    /// The same for all requests with this key and body, until one is answered: a UUID of version 7, made by the first.
    /// A service that finishes inside a statement of its own compares it there with `token`, and `status` with null.
    pub fn id(&self) -> Uuid {
        self.id
    }

    /// The id of the ticket and the time; `None` when the key has an answer. Another body takes the key over with a new
    /// id, after which requests with the earlier body can no longer finish.
    async fn take<T>(&self, preflight: &Preflight<T>) -> Result<(Option<(Uuid, Time)>, T), ApiError> {
        let (table, select) = (self.table, preflight.select.as_str());
        // These parameters follow those of the preflight.
        let [owner, key, fingerprint, token] = [1, 2, 3, 4].map(|number| preflight.arguments.len() + number);
        let text = format!(
            "/* insert {table} */ with preflight as ({select}), ticket as ( \
                 insert into {table} as known (owner, key, fingerprint, token) \
                 select ${owner}, ${key}, ${fingerprint}, ${token} \
                 from preflight, set_config('synchronous_commit', 'off', true) where allowed \
                 on conflict (owner, key) \
                 do update set fingerprint = excluded.fingerprint, created_at = excluded.created_at, \
                 token = case when known.fingerprint = excluded.fingerprint then known.token else excluded.token end \
                 where known.status is null returning known.token, known.created_at) \
             select * from preflight left join ticket on true"
        );
        let query = sqlx::query_with::<Postgres, _>(AssertSqlSafe(text), preflight.arguments.clone());
        let query = query.bind(self.owner).bind(&self.key);
        let query = query.bind(&self.fingerprint).bind(self.id);
        let read = |row: &PgRow| {
            let (id, at): (Option<Uuid>, Option<Time>) = (row.try_get("token")?, row.try_get("created_at")?);
            Ok((id.zip(at), preflight.read(row)?))
        };
        let (taken, found) = self.pool.fetch_one(query, read).await?;
        Ok((taken, found.ok_or_else(|| preflight.refusal())?))
    }

    /// The answer that the key has by now, from this request or from another. A primary may show commits that its
    /// standby never got, as after a crash. The row lock is a write, so the answer waits until the standby has all before it.
    pub async fn answer(&self) -> Result<Option<Response>, ApiError> {
        let table = self.table;
        let text = format!(
            "select fingerprint, status, location, body from {table} \
             where owner = $1 and key = $2 and status is not null for key share"
        );
        let query = sqlx::query(AssertSqlSafe(text)).bind(self.owner).bind(&self.key);
        let read = |row: &PgRow| {
            Ok(Kept {
                fingerprint: row.try_get("fingerprint")?,
                status: row.try_get("status")?,
                location: row.try_get("location")?,
                body: row.try_get("body")?,
            })
        };
        let kept = self.pool.fetch_optional(query, read).await?;
        kept.map(|kept| replay(kept, &self.fingerprint)).transpose()
    }

    /// Keeps the answer. After an error the transaction must be rolled back; [`Ticket::answer`] then tells whether
    /// another request was first.
    pub async fn finish(
        &self,
        transaction: &mut Transaction,
        status: StatusCode,
        location: Option<&str>,
        body: &str,
    ) -> Result<(), StoreError> {
        let table = self.table;
        let text = format!(
            "update {table} set status = $4, location = $5, body = $6 \
             where owner = $1 and key = $2 and token = $3 and status is null"
        );
        let query = sqlx::query(AssertSqlSafe(text))
            .bind(self.owner)
            .bind(&self.key)
            .bind(self.id)
            .bind(i32::from(status.as_u16()))
            .bind(location)
            .bind(body);
        match transaction.execute(query).await? {
            1 => Ok(()),
            _ => Err(self.lost_error()),
        }
    }

    /// After a refusal, which its client takes for final: no other request with this id can finish any more. False when
    /// one has.
    pub(crate) async fn withdraw(&self) -> Result<bool, StoreError> {
        let table = self.table;
        let text = format!("delete from {table} where owner = $1 and key = $2 and token = $3 and status is null");
        let query = sqlx::query(AssertSqlSafe(text)).bind(self.owner).bind(&self.key);
        Ok(self.pool.execute(query.bind(self.id)).await? == 1)
    }

    /// After a failure, to undo what was prepared under the id: true when no request with this id can finish any more.
    /// False while a later one may: ask again, because it may end without undoing anything. After a minute it has ended.
    pub async fn close(&self) -> Result<bool, StoreError> {
        let table = self.table;
        let text = format!(
            "with open as (select created_at from {table} where owner = $1 and key = $2 and token = $3 \
                 and status is null), \
             closed as (delete from {table} where owner = $1 and key = $2 and token = $3 \
                 and status is null \
                 and (created_at = $4 or created_at < now() - interval '1 minute') returning 1) \
             select not exists (select from open) or exists (select from closed)"
        );
        let query = sqlx::query(AssertSqlSafe(text)).bind(self.owner).bind(&self.key);
        let query = query.bind(self.id).bind(self.taken_at);
        self.pool.fetch_one(query, |row| row.try_get(0)).await
    }

    /// The error of a request whose ticket is gone. Its client sees it only when the key has no answer: after a failover
    /// or a refusal, or when another body took the key over.
    pub fn lost_error(&self) -> StoreError {
        StoreError::Unavailable {
            tier: self.pool.tier().clone(),
            detail: "the request lost its `idempotency-key` to another one or in a failover".to_owned(),
        }
    }
}

/// Removes answers older than two days; returns how many.
pub async fn purge(pool: &Pool, table: &'static str) -> Result<u64, StoreError> {
    shop_kit_postgres::purge(pool, table, EXPIRED).await
}

fn replay(kept: Kept, fingerprint: &[u8]) -> Result<Response, ApiError> {
    if kept.fingerprint != fingerprint {
        let detail = "this `idempotency-key` was used for another request: use a new one";
        let status = StatusCode::UNPROCESSABLE_ENTITY;
        return Err(ApiError::new(status, "idempotency-key-reused", detail));
    }
    let status = u16::try_from(kept.status)
        .ok()
        .and_then(|status| StatusCode::from_u16(status).ok());
    let status = status.ok_or_else(|| ApiError::internal("service", "a kept status is no HTTP status"))?;
    let mut response = answer(status, kept.location.as_deref(), kept.body.unwrap_or_default());
    response
        .headers_mut()
        .insert(REPLAYED, HeaderValue::from_static("true"));
    Ok(response)
}
