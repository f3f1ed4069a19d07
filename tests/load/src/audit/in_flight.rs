//! What is still in flight: events in outboxes, messages in queues, dead letters. While there are any, the run is not over.

use crate::arguments::Access;
use crate::history::Violation;
use crate::target;
use anyhow::Context;
use serde_json::Value;
use shop_contract::event::{DELAYS, QUEUES, VHOST};
use shop_reconciliation::read::Sources;

pub async fn in_flight(access: &Access, sources: &Sources) -> anyhow::Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for outbox in sources.outboxes().await {
        if outbox.waiting > 0 {
            let detail = format!(
                "{} events pending, the oldest for {} s",
                outbox.waiting, outbox.oldest_seconds
            );
            violations.push(violation("unfinished", &outbox.object, detail));
        }
    }
    if let Some(rabbitmq) = &access.rabbitmq {
        violations.extend(queues(access, rabbitmq).await?);
    }
    Ok(violations)
}

fn violation(what: &'static str, object: &str, detail: String) -> Violation {
    Violation {
        what,
        object: object.to_owned(),
        detail,
    }
}

async fn queues(access: &Access, rabbitmq: &str) -> anyhow::Result<Vec<Violation>> {
    let url = format!("{}/api/queues/{VHOST}", target::url(rabbitmq)?);
    let client = shop_kit_tls::http_client(access.tls.clone().map(shop_kit_tls::Tls::Folder).as_ref()).build()?;
    let password = access.rabbitmq_password.as_deref();
    let answer = client.get(url).basic_auth(&access.rabbitmq_user, password).send().await;
    let answer = answer
        .and_then(reqwest::Response::error_for_status)
        .context("RabbitMQ's queues")?;
    let queues: Vec<Value> = answer.json().await.context("RabbitMQ's queues")?;
    let find = |name: &str| queues.iter().find(|queue| queue["name"] == name);
    let messages = |name: &str| find(name).and_then(|queue| queue["messages"].as_i64()).unwrap_or(0);
    let mut violations = Vec::new();
    let delays = DELAYS.iter().map(|delay| delay.name);
    for name in QUEUES.iter().map(|queue| queue.name).chain(delays) {
        if messages(name) > 0 {
            violations.push(violation(
                "unfinished",
                name,
                format!(
                    "{} messages queued{}",
                    messages(name),
                    find(name).map_or(String::new(), why)
                ),
            ));
        }
    }
    for queue in QUEUES {
        if messages(queue.dead_letters) > 0 {
            let detail = format!("{} dead letters", messages(queue.dead_letters));
            violations.push(violation("unfinished", queue.dead_letters, detail));
        }
    }
    Ok(violations)
}

/// What tells a slow consumer from one that is missing, and both from a queue that gives nothing.
fn why(queue: &Value) -> String {
    let online = queue["online"].as_array().map_or(0, Vec::len);
    format!(
        " ({} ready, {} unacknowledged, {} consumers, leader {}, {online} replicas online)",
        queue["messages_ready"], queue["messages_unacknowledged"], queue["consumers"], queue["leader"]
    )
}
