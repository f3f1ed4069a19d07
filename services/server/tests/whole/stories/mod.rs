//! Ordinary days, through the public API alone. Amounts are worked out by hand.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod customer;
mod merchant;

use crate::shop::until;
use serde_json::{Value, json};
use shop_client::Client;
use uuid::Uuid;

struct Person(Client);

impl Person {
    /// `call` is a method and a path. Of a refusal, the problem.
    async fn ask(&self, call: &str, body: &Value) -> Value {
        let (method, path) = call.split_once(' ').unwrap();
        let answer = self
            .0
            .send(method.parse().unwrap(), format!("/api/v1/{path}"), body)
            .await;
        answer.unwrap_or_else(|error| match error.problem {
            Some(problem) => json!(problem),
            None => json!({"status": error.status.map(|it| it.as_u16())}),
        })
    }

    async fn does(&self, call: &str, body: Value, expected: Value) -> Value {
        let answer = self.ask(call, &body).await;
        assert!(
            has(&answer, &expected),
            "{call} {body}\n   gave {answer}\n    not {expected}"
        );
        answer
    }

    /// As soon as caches and workers let it.
    async fn sees(&self, path: &str, expected: Value) -> Value {
        let look = async || anyhow::Ok(self.ask(&format!("GET {path}"), &Value::Null).await);
        let seen = until(look, |seen| has(seen, &expected)).await;
        seen.unwrap_or_else(|seen| panic!("{path}: {seen}\n not {expected}"))
    }
}

/// Objects may have more fields than are expected, but a problem is never what was hoped for.
fn has(seen: &Value, expected: &Value) -> bool {
    match (seen, expected) {
        (_, Value::Object(fields)) if seen["title"].is_string() && !fields.contains_key("status") => false,
        (_, Value::Object(fields)) => fields.iter().all(|(key, value)| has(&seen[key], value)),
        (Value::Array(seen), Value::Array(all)) => {
            seen.len() == all.len() && seen.iter().zip(all).all(|(a, b)| has(a, b))
        }
        _ => seen == expected,
    }
}

fn id(of: &Value) -> Uuid {
    of["id"].as_str().unwrap().parse().unwrap()
}

fn refused(pointer: &str) -> Value {
    json!({"status": 422, "errors": [{"pointer": pointer}]})
}

/// A checkout with these fields too.
fn checkout(total: i64, more: Value) -> Value {
    let mut body = json!(shop_client::at_any_price(None, "tok_ok"));
    body["expected_total_minor"] = total.into();
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    body
}
