//! The answers Envoy gives itself, as problem details like every service's: an unknown path, a tier that is down.

use serde_json::{Value, json};
use shop_contract::problem::CONTENT_TYPE;

/// Status, title, and whether an upstream tier is at fault.
const TITLES: &[(u16, &str, bool)] = &[
    (400, "Bad request", false),
    (404, "Not found", false),
    (408, "Request timeout", false),
    (413, "Content too large", false),
    (431, "Request header fields too large", false),
    (502, "Bad gateway", true),
    (503, "Service unavailable", true),
    (504, "Gateway timeout", true),
];

pub fn local_replies() -> Value {
    let titled = TITLES
        .iter()
        .map(|(status, title, upstream)| mapper("EQ", *status, title, *upstream));
    // The first that fits is taken. Answers that are no error, such as the health's, stay as they are.
    let other = mapper("GE", 400, "Request refused", false);
    json!({"mappers": refusals().into_iter().chain(titled).chain([other]).collect::<Vec<Value>>()})
}

/// Of the same types as those of the services.
fn refusals() -> [Value; 3] {
    [
        (401, "Unauthorized", "unauthorized", "gateway: %LOCAL_REPLY_BODY%"),
        (
            403,
            "Forbidden",
            "role",
            "gateway: your access token has not the role that this takes",
        ),
        (
            429,
            "Too Many Requests",
            "rate-limit",
            "gateway: wait for as many seconds as `retry-after` says",
        ),
    ]
    .map(|(status, title, kind, detail)| {
        let mut mapper = mapper("EQ", status, title, false);
        let problem = &mut mapper["body_format_override"]["json_format"];
        (problem["type"], problem["detail"]) = (json!(format!("urn:shop:problem:{kind}")), json!(detail));
        mapper
    })
}

fn mapper(comparison: &str, status: u16, title: &str, upstream: bool) -> Value {
    let value = json!({"default_value": status, "runtime_key": format!("shop.reply.{status}")});
    json!({
        "filter": {"status_code_filter": {"comparison": {"op": comparison, "value": value}}},
        "body_format_override": body(title, upstream),
    })
}

fn body(title: &str, upstream: bool) -> Value {
    let mut problem = json!({
        "type": "about:blank",
        "title": title,
        "status": "%RESPONSE_CODE%",
        "detail": "gateway: %RESPONSE_CODE_DETAILS%",
        "request_id": "%REQ(X-REQUEST-ID)%",
    });
    if upstream {
        problem["detail"] = json!("gateway: %RESPONSE_CODE_DETAILS%; a change may have taken effect all the same");
        problem["tier"] = json!("%UPSTREAM_CLUSTER%");
    }
    json!({"json_format": problem, "content_type": CONTENT_TYPE})
}
