//! An external OpenSearch. It authorizes a request before it validates it, so requests that are bound to fail show the
//! user's permissions without changing anything.

use super::{CHECK_TIMEOUT, Login, Outcome, on};
use crate::cause::innermost;
use crate::limit;
use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use shop_kit_tls::{http_client, read_body, scheme};
use shop_plan::datastore::external::View;

pub(super) async fn check(login: &Login<'_>, prefix: &str) -> Outcome<View> {
    on(login.endpoint(), CHECK_TIMEOUT, inspect(login, prefix)).await?;
    Ok(View::default())
}

async fn inspect(login: &Login<'_>, prefix: &str) -> Outcome<()> {
    let (at, tls) = (login.endpoint(), login.tls.as_ref());
    let client = http_client(tls).redirect(reqwest::redirect::Policy::none()).build();
    let client = client.map_err(|error| error.to_string())?;
    let absent = format!("{prefix}products-preflight");
    let invalid = json!({"settings": {"number_of_shards": 0}});
    let (ok, not_found) = (StatusCode::OK, StatusCode::NOT_FOUND);
    let requests = [
        (Method::GET, "_cluster/health".to_owned(), None, ok),
        (
            Method::GET,
            format!("{prefix}products*?filter_path=*.aliases"),
            None,
            ok,
        ),
        (Method::PUT, absent.clone(), Some(invalid), StatusCode::BAD_REQUEST),
        (Method::GET, format!("{absent}/_search"), None, not_found),
        (Method::DELETE, absent, None, not_found),
    ];
    for (method, path, body, expected) in requests {
        let url = format!("{}://{}:{}/{path}", scheme(tls), at.host, at.port);
        let mut request = client
            .request(method.clone(), url)
            .basic_auth(&login.user, Some(&login.password));
        if let Some(body) = &body {
            request = request.json(body);
        }
        let response = request
            .send()
            .await
            .map_err(|error| login.unreachable(innermost(&error)))?;
        let status = response.status();
        let body = read_body(response, limit::REPORT).await.unwrap_or_default();
        if status == StatusCode::UNAUTHORIZED {
            return Err(login.refused());
        } else if status != expected {
            let body: Value = serde_json::from_slice(&body).unwrap_or_default();
            let reason = body["error"]["reason"].as_str().unwrap_or("it gives no reason");
            return Err(format!(
                "it answers {method} /{path} of user {} with {status}: {reason}",
                login.user
            ));
        }
    }
    Ok(())
}
