//! Writes documents in bulk requests, and adapts to an engine that is busy or limits the size of a request.

use crate::search::engine::{Client, layout};
use crate::store::document::Document;
use crate::store::search_build::LOADED_VERSION;
use anyhow::{Context, Result, bail, ensure};
use reqwest::StatusCode;
use serde_json::{Value, json};
use shop_kit_backoff::Backoff;
use std::collections::VecDeque;
use std::time::Duration;

/// Products read and written at a time.
pub(super) const BATCH: usize = 200;
/// A request is split at this size, and at a smaller one after status 413.
const MAX_BYTES: usize = 4 << 20;
const BUSY_PAUSE: Backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(1));
/// After so many answers with status 429, the caller has to try again later.
const BUSY_RETRIES: u32 = 5;

/// A document with its lines in a request.
struct Item {
    document: Document,
    lines: String,
}

impl Item {
    fn new(document: Document) -> Self {
        let target = json!({"_id": document.id, "version": document.version, "version_type": "external_gte"});
        let lines = match &document.body {
            Some(body) => format!("{}\n{body}\n", json!({"index": target})),
            None => format!("{}\n", json!({"delete": target})),
        };
        Self { document, lines }
    }

    /// The document that takes the place of a refused one. It reports the refusal, and no search finds it.
    fn refused(self, index: &str, reason: &str) -> Result<Self> {
        let Document { id, version, body } = self.document;
        let Some(body) = body.filter(|body| body["refused"] != true) else {
            bail!("{index} takes no documents ({reason}): rebuild it");
        };
        tracing::error!("search index: product {id} is refused, and not found until it is changed: {reason}");
        let body = Some(json!({"id": id, "digest": body["digest"], "refused": true}));
        Ok(Self::new(Document { id, version, body }))
    }
}

/// With `refresh`, searches find the documents when this returns.
pub(super) async fn write(client: &Client, index: &str, mut documents: Vec<Document>, refresh: bool) -> Result<()> {
    if layout::is_of_previous_layout(client.alias(), index) {
        let bodies = documents.iter_mut().filter_map(|document| document.body.as_mut());
        bodies.for_each(layout::to_previous_layout);
    }
    let mut queue = VecDeque::from_iter(documents.into_iter().map(Item::new));
    let (mut max_bytes, mut pause) = (MAX_BYTES, BUSY_PAUSE);
    while !queue.is_empty() {
        let sent = take(&mut queue, max_bytes);
        let lines = String::from_iter(sent.iter().map(|item| item.lines.as_str()));
        let (bytes, mut busy) = (lines.len(), None);
        match client.bulk(index, lines, refresh).await {
            Ok(answer) => busy = requeue_failed(index, sent, &answer, &mut queue)?,
            Err(error) if error.status == Some(StatusCode::TOO_MANY_REQUESTS) => {
                busy = Some(error.to_string());
                queue.extend(sent);
            }
            Err(error) if error.status != Some(StatusCode::PAYLOAD_TOO_LARGE) => return Err(error.into()),
            Err(_) if sent.len() > 1 => {
                max_bytes = bytes / 2;
                queue.extend(sent);
            }
            Err(error) => {
                for item in sent {
                    queue.push_back(item.refused(index, &error.to_string())?);
                }
            }
        }
        if let Some(reason) = busy {
            ensure!(pause.failures() < BUSY_RETRIES, "{index} rejects writes: {reason}");
            tokio::time::sleep(pause.next_delay()).await;
        }
    }
    Ok(())
}

/// Takes the items that fit into `max_bytes`, and at least one.
fn take(queue: &mut VecDeque<Item>, max_bytes: usize) -> Vec<Item> {
    let mut bytes = 0;
    let fitting = queue.iter().take_while(|item| {
        bytes += item.lines.len();
        bytes <= max_bytes
    });
    let count = fitting.count().max(1);
    queue.drain(..count).collect()
}

/// Returns the engine's reason if it was too busy for some of the items.
fn requeue_failed(index: &str, sent: Vec<Item>, answer: &Value, queue: &mut VecDeque<Item>) -> Result<Option<String>> {
    let mut busy = None;
    for (at, item) in sent.into_iter().enumerate() {
        let outcome = &answer["items"][at];
        let outcome = outcome.get("index").or(outcome.get("delete"));
        let outcome = outcome.context("an answer lacks a document")?;
        let Some(error) = outcome.get("error") else { continue };
        let reason = format!("{} {}", error["type"], error["reason"]);
        match outcome["status"].as_u64() {
            // The index already has a later change of the product.
            Some(409) if item.document.version == LOADED_VERSION => {}
            Some(429) => {
                busy = Some(reason);
                queue.push_back(item);
            }
            Some(400) if error["type"] != "index_closed_exception" => queue.push_back(item.refused(index, &reason)?),
            _ => bail!("{index} cannot be written: {reason}"),
        }
    }
    Ok(busy)
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::response::{IntoResponse, Response};
    use std::sync::{Arc, Mutex};
    use uuid::Uuid;

    /// Answers bulk requests of up to 1,000 bytes. `status` gives the status of the nth document that arrives.
    async fn engine(status: fn(usize) -> u16) -> (Client, Arc<Mutex<Vec<(u16, Value)>>>) {
        let arrived = Arc::new(Mutex::new(Vec::new()));
        let noted = arrived.clone();
        let answer = move |lines: String| -> Response {
            if lines.len() > 1_000 {
                return StatusCode::PAYLOAD_TOO_LARGE.into_response();
            }
            let (mut noted, mut items) = (noted.lock().unwrap(), Vec::new());
            for body in lines.lines().skip(1).step_by(2) {
                let status = status(noted.len());
                noted.push((status, serde_json::from_str::<Value>(body).unwrap()));
                items.push(match status {
                    201 => json!({"index": {"status": status}}),
                    _ => json!({"index": {"status": status, "error": {"type": "rejected", "reason": "no"}}}),
                });
            }
            axum::Json(json!({"items": items})).into_response()
        };
        let app = axum::Router::new().fallback(move |lines: String| std::future::ready(answer(lines)));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = Client::new(&format!("http://{}", listener.local_addr().unwrap()), None).unwrap();
        tokio::spawn(async move { axum::serve(listener, app).await });
        (client, arrived)
    }

    fn document(number: u128, version: i64, bytes: usize) -> Document {
        let id = Uuid::from_u128(number);
        let body = Some(json!({"id": id, "digest": "d", "name": "n".repeat(bytes)}));
        Document { id, version, body }
    }

    #[tokio::test]
    async fn each_document_is_written_once_although_requests_are_too_large_and_the_engine_is_busy() {
        let (client, arrived) = engine(|number| if number == 3 || number == 4 { 429 } else { 201 }).await;
        let sized = |number| document(number, 7, if number == 5 { 2_000 } else { 50 });
        write(&client, "new", Vec::from_iter((0..20).map(sized)), false)
            .await
            .unwrap();
        let arrived = arrived.lock().unwrap();
        let accepted = arrived.iter().filter(|(status, _)| *status == 201);
        let mut written = Vec::from_iter(accepted.map(|(_, body)| (body["id"].to_string(), body["refused"] == true)));
        written.sort();
        let expected = (0..20).map(|number| (json!(Uuid::from_u128(number)).to_string(), number == 5));
        assert_eq!(written, Vec::from_iter(expected));
    }

    #[tokio::test]
    async fn an_engine_that_stays_busy_is_reported() {
        let (client, arrived) = engine(|_| 429).await;
        let error = write(&client, "new", vec![document(1, 7, 1)], false).await.unwrap_err();
        assert!(error.to_string().starts_with("new rejects writes"), "{error}");
        assert_eq!(arrived.lock().unwrap().len(), 1 + BUSY_RETRIES as usize);
    }

    #[tokio::test]
    async fn only_a_loaded_document_gives_way_to_a_newer_one() {
        let (client, _) = engine(|_| 409).await;
        for (version, is_done) in [(LOADED_VERSION, true), (7, false)] {
            let written = write(&client, "new", vec![document(1, version, 1)], false).await;
            assert_eq!(written.is_ok(), is_done, "{written:?}");
        }
    }
}
