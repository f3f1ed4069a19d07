//! Somebody who calls the API, and what the answers must hold.

use crate::{TIMEOUT, until};
use serde_json::{Value, json};
use shop_client::Client;
use std::time::{Duration, Instant};
use uuid::Uuid;

#[derive(Clone)]
pub struct Person(pub Client);

impl Person {
    /// `call` is a method and a path. Of a refusal, the problem. It is repeated while the shop is away.
    async fn ask(&self, call: &str, body: &Value) -> Value {
        let (method, path) = call.split_once(' ').unwrap();
        let (key, begun) = (Uuid::now_v7(), Instant::now());
        let answer = loop {
            match self
                .0
                .send(method.parse().unwrap(), format!("/api/v1/{path}"), body, key)
                .await
            {
                Err(error) if error.status.is_none_or(|it| it.as_u16() > 500) && begun.elapsed() < TIMEOUT => {
                    tokio::time::sleep(Duration::from_millis(200)).await
                }
                answer => break answer,
            }
        };
        answer.unwrap_or_else(|error| match error.problem {
            Some(problem) => json!(problem),
            None => json!({"status": error.status.map(|it| it.as_u16())}),
        })
    }

    pub async fn does(&self, call: &str, body: Value, expected: Value) -> Value {
        let answer = self.ask(call, &body).await;
        assert!(
            has(&answer, &expected),
            "{call} {body}\n   gave {answer}\n    not {expected}"
        );
        answer
    }

    /// As soon as caches and workers let it.
    pub async fn sees(&self, path: &str, expected: Value) -> Value {
        let look = async || self.ask(&format!("GET {path}"), &Value::Null).await;
        until(&format!("{path} is {expected}"), look, |seen| has(seen, &expected)).await
    }

    /// Who has the session that this call begins.
    pub async fn becomes(&self, call: &str, body: Value) -> Self {
        Self(
            self.0
                .with_token(self.does(call, body, json!({})).await["access_token"].as_str().unwrap()),
        )
    }
}

/// Objects may have more fields than are expected, but a problem is never what was hoped for.
pub fn has(seen: &Value, expected: &Value) -> bool {
    match (seen, expected) {
        (_, Value::Object(fields)) if seen["title"].is_string() && !fields.contains_key("status") => false,
        (_, Value::Object(fields)) => fields.iter().all(|(key, value)| has(&seen[key], value)),
        (Value::Array(seen), Value::Array(all)) => {
            seen.len() == all.len() && seen.iter().zip(all).all(|(a, b)| has(a, b))
        }
        _ => seen == expected,
    }
}

pub fn id(of: &Value) -> Uuid {
    of["id"].as_str().unwrap().parse().unwrap()
}

pub fn refused(pointer: &str) -> Value {
    json!({"status": 422, "errors": [{"pointer": pointer}]})
}

/// A checkout with these fields too.
pub fn checkout(total: i64, more: Value) -> Value {
    let mut body = json!(shop_client::at_any_price(None, "tok_ok"));
    body["expected_total_minor"] = total.into();
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    body
}

pub fn status(code: u16) -> Value {
    json!({"status": code})
}
