//! A request from its key to its answer.

use crate::ticket::begin_after;
use crate::turn::lock_key;
use crate::{Begin, Preflight, Ticket};
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use shop_kit_http::{ApiError, run_to_completion};
use shop_kit_postgres::{Pool, Transaction};
use std::sync::Arc;
use uuid::Uuid;

/// Does the work under the key of `owner`, or repeats the answer it had; without a key it simply does it. The work
/// keeps its answer with the ticket it is given, see [`commit`]. When it fails, the key can be used again, unless it
/// has an answer all the same. It [runs to completion](run_to_completion).
pub async fn once<F>(
    pool: &Pool,
    table: &'static str,
    owner: Uuid,
    key: Option<String>,
    fingerprint: Vec<u8>,
    work: impl FnOnce(Option<Arc<Ticket>>) -> F + Send + 'static,
) -> Result<Response, ApiError>
where
    F: Future<Output = Result<Response, ApiError>> + Send + 'static,
{
    let work = move |ticket: Option<Arc<Ticket>>, (): ()| work(ticket);
    once_after(pool, table, owner, key, fingerprint, None, work).await
}

/// Like [`once`], and passes what `preflight` has read to the work. Without a preflight, it passes the default value.
pub async fn once_after<T, F>(
    pool: &Pool,
    table: &'static str,
    owner: Uuid,
    key: Option<String>,
    fingerprint: Vec<u8>,
    preflight: Option<Preflight<T>>,
    work: impl FnOnce(Option<Arc<Ticket>>, T) -> F + Send + 'static,
) -> Result<Response, ApiError>
where
    T: Default + Send + 'static,
    F: Future<Output = Result<Response, ApiError>> + Send + 'static,
{
    let Some(key) = key else {
        let found = match &preflight {
            Some(preflight) => preflight.run(pool).await?,
            None => T::default(),
        };
        return run_to_completion(work(None, found)).await;
    };
    // A client that no longer waits gives its turn up.
    let turn = lock_key(table, owner, &key).await;
    let (pool, preflight) = (pool.clone(), preflight.unwrap_or_default());
    run_to_completion(async move {
        let _turn = turn;
        let (begun, found) = begin_after(&pool, table, owner, &key, &fingerprint, &preflight).await?;
        let ticket = match begun {
            Begin::Replay(answer) => return Ok(answer),
            Begin::Fresh(ticket) => Arc::new(ticket),
        };
        let error = match work(Some(ticket.clone()), found).await {
            Ok(response) => return Ok(response),
            Err(error) => error,
        };
        if error.status.is_client_error() && ticket.withdraw().await? {
            return Err(error);
        }
        // Another request with the key was first, or this one was committed before it failed.
        ticket.answer().await.ok().flatten().ok_or(error)
    })
    .await
}

/// Keeps the answer, if the request has a key, commits it with the effect, and answers.
pub async fn commit(
    mut transaction: Transaction,
    ticket: Option<&Ticket>,
    status: StatusCode,
    location: Option<&str>,
    body: &impl Serialize,
) -> Result<Response, ApiError> {
    let body = serde_json::to_string(body).map_err(|error| ApiError::internal("service", error))?;
    if let Some(ticket) = ticket {
        ticket.finish(&mut transaction, status, location, &body).await?;
    }
    transaction.commit().await?;
    Ok(answer(status, location, body))
}

/// A JSON answer, given for the first time or repeated.
pub fn answer(status: StatusCode, location: Option<&str>, body: String) -> Response {
    let json = HeaderValue::from_static("application/json");
    let mut response = (status, [(header::CONTENT_TYPE, json)], body).into_response();
    if let Some(location) = location.and_then(|location| HeaderValue::from_str(location).ok()) {
        response.headers_mut().insert(header::LOCATION, location);
    }
    response
}
