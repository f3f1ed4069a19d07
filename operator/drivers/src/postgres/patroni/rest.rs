//! The HTTP calls to Patroni. Patroni closes each connection after one response, so every request costs it a TLS
//! handshake. A read therefore goes to one member, and to all others only if that member fails or is slow.

use super::{Patroni, PostgresError};
use crate::cause::innermost;
use crate::limit;
use futures::future::{FutureExt, join_all, select_ok};
use serde_json::{Value, json};
use shop_kit_tls::{BodyError, Tls, http_client, read_body, scheme};
use shop_plan::component::postgres::PATRONI_USER;
use shop_plan::names::host_port;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// A read goes to the other members too if the first one has not answered within this time.
const HEAD_START: Duration = Duration::from_millis(250);
/// Patroni answers a switchover when it is over.
const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(40);
/// Of an answer that is not a success, what is kept for the message.
const SHOWN_BODY_LENGTH: usize = 200;

pub(super) struct Answer {
    pub host: String,
    pub body: Value,
}

pub(super) async fn get(
    members: &[Patroni],
    tls: Option<&Tls>,
    path: &str,
    action: &'static str,
) -> Result<Answer, PostgresError> {
    let client = client(tls, ANSWER_TIMEOUT, action)?;
    if members.is_empty() {
        return Err(none(members, action, "there are no members".to_owned()));
    }
    let asked = members.iter().map(|member| {
        let (request, member) = (client.get(url(member, tls, path)), member.clone());
        async move {
            let text = send(request, &member, action).await?;
            let unreadable = |cause: serde_json::Error| PostgresError::Unreadable {
                host: member.ip.clone(),
                action,
                cause: cause.to_string(),
            };
            Ok::<_, PostgresError>(Answer {
                host: member.ip.clone(),
                body: serde_json::from_str(&text).map_err(unreadable)?,
            })
        }
        .boxed()
    });
    let mut asked = Vec::from_iter(asked);
    let early = tokio::time::timeout(HEAD_START, &mut asked[0]).await;
    match early {
        Ok(Ok(answer)) => return Ok(answer),
        Ok(Err(error)) if members.len() == 1 => return Err(none(members, action, error.to_string())),
        Ok(Err(_)) => drop(asked.remove(0)),
        Err(_) => {}
    }
    match select_ok(asked).await {
        Ok((answer, slower)) => {
            // Patroni logs a traceback for each client that hangs up.
            tokio::spawn(join_all(slower));
            Ok(answer)
        }
        Err(last) => Err(none(members, action, last.to_string())),
    }
}

/// One after the other until a member takes it: a patch is the same whoever writes it.
pub(super) async fn patch_config(
    members: &[Patroni],
    tls: Option<&Tls>,
    password: &str,
    patch: &Value,
) -> Result<(), PostgresError> {
    let action = "changing the configuration";
    let client = client(tls, ANSWER_TIMEOUT, action)?;
    let mut last = String::from("there are no members");
    for member in members {
        let request = logged_in(client.patch(url(member, tls, "/config")), password);
        match send(request.json(patch), member, action).await {
            Ok(_) => return Ok(()),
            Err(refused @ PostgresError::Patroni { status: 400..=499, .. }) => return Err(refused),
            Err(error) => last = error.to_string(),
        }
    }
    Err(none(members, action, last))
}

/// Asked of this very member.
pub(super) async fn post_reinitialize(
    member: &Patroni,
    tls: Option<&Tls>,
    password: &str,
) -> Result<(), PostgresError> {
    let action = "cloning a standby again";
    let request = client(tls, ANSWER_TIMEOUT, action)?.post(url(member, tls, "/reinitialize"));
    send(logged_in(request, password), member, action).await.map(drop)
}

/// Asked of the primary, or of the next that can be reached.
pub(super) async fn post_switchover(
    members: &[Patroni],
    tls: Option<&Tls>,
    password: &str,
    from: &str,
    to: &str,
) -> Result<(), PostgresError> {
    let action = "switching over";
    let client = client(tls, SWITCHOVER_TIMEOUT, action)?;
    let (primary, others): (Vec<_>, Vec<_>) = members.iter().partition(|member| member.pod == from);
    let mut last = String::from("there are no members");
    for member in primary.into_iter().chain(others) {
        let request = client
            .post(url(member, tls, "/switchover"))
            .json(&json!({"leader": from, "candidate": to}));
        match send(logged_in(request, password), member, action).await {
            Ok(_) => return Ok(()),
            Err(PostgresError::Unreachable { cause, .. }) => last = cause,
            Err(other) => return Err(other),
        }
    }
    Err(none(members, action, last))
}

fn logged_in(request: reqwest::RequestBuilder, password: &str) -> reqwest::RequestBuilder {
    request.basic_auth(PATRONI_USER, Some(password))
}

async fn send(
    request: reqwest::RequestBuilder,
    member: &Patroni,
    action: &'static str,
) -> Result<String, PostgresError> {
    let host = member.ip.clone();
    let failed = |error: reqwest::Error| {
        if error.is_timeout() && !error.is_connect() {
            PostgresError::Deadline {
                host: host.clone(),
                action,
                seconds: ANSWER_TIMEOUT.as_secs(),
            }
        } else {
            PostgresError::Unreachable {
                host: host.clone(),
                action,
                cause: innermost(&error),
            }
        }
    };
    let response = request.send().await.map_err(failed)?;
    let status = response.status();
    let body = read_body(response, limit::REPORT).await.map_err(|error| match error {
        BodyError::Transport(error) => failed(error),
        BodyError::TooLarge(_) => PostgresError::Unreadable {
            host: host.clone(),
            action,
            cause: error.to_string(),
        },
    })?;
    let text = String::from_utf8_lossy(&body).into_owned();
    if status.is_success() {
        return Ok(text);
    }
    let body = match status {
        // It hands over by itself, with the password that it has.
        reqwest::StatusCode::UNAUTHORIZED => {
            format!("it still uses an old password: kubectl delete pod {}", member.pod)
        }
        _ => text.trim().chars().take(SHOWN_BODY_LENGTH).collect(),
    };
    Err(PostgresError::Patroni {
        host,
        action,
        status: status.as_u16(),
        body,
    })
}

fn client(tls: Option<&Tls>, answer: Duration, action: &'static str) -> Result<reqwest::Client, PostgresError> {
    http_client(tls)
        .connect_timeout(CONNECT_TIMEOUT)
        .timeout(answer)
        .build()
        .map_err(|error| PostgresError::Unreachable {
            host: "the HTTP client".to_owned(),
            action,
            cause: error.to_string(),
        })
}

fn url(member: &Patroni, tls: Option<&Tls>, path: &str) -> String {
    format!("{}://{}{path}", scheme(tls), host_port(&member.ip, member.port))
}

fn none(members: &[Patroni], action: &'static str, cause: String) -> PostgresError {
    let hosts = members
        .iter()
        .map(|member| member.pod.as_str())
        .collect::<Vec<_>>()
        .join(", ");
    PostgresError::NoPatroni { hosts, action, cause }
}
