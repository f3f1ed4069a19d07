//! VictoriaLogs, which keeps log lines and spans.

use crate::client::{Client, Failure, url};
use crate::record::Record;
use axum::body::Bytes;
use http::Request;
use http::header::CONTENT_TYPE;
use std::time::Duration;

/// Its value of the label `destination`.
pub const NAME: &str = "store";
pub const QUERY: &str = "/select/logsql/query";
const DEADLINE: Duration = Duration::from_secs(30);

/// `lines` are records; `stream` names the fields that tell where they come from. A store that is full refuses even none.
pub async fn insert(client: &Client, base: &str, stream: &[&str], lines: Bytes) -> Result<(), Failure> {
    let url = url(base, "/insert/jsonline", &[("_stream_fields", &stream.join(","))]);
    let request = Request::post(url).header(CONTENT_TYPE, "application/stream+json");
    client.send(request, lines, DEADLINE).await.map(drop)
}

pub async fn query(client: &Client, base: &str, query: &str) -> Result<Vec<Record>, Failure> {
    let request = Request::get(url(base, QUERY, &[("query", query)]));
    let lines = client.send(request, Bytes::new(), DEADLINE).await?;
    Record::from_lines(&lines).map_err(|_| Failure::Other("an unreadable response".into()))
}
