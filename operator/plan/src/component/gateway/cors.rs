//! Which web pages of other origins may call the shop. The gateway answers their preflight requests itself.

use serde_json::{Value, json};
use shop_api::spec::Cors;

const FILTER: &str = "envoy.filters.http.cors";
const TYPES: &str = "type.googleapis.com/envoy.extensions.filters.http.cors.v3";
/// What the built-in services read and write, as far as a browser does not allow it anyway.
const READ: [&str; 5] = [
    "authorization",
    "content-type",
    "if-none-match",
    "idempotency-key",
    "x-amz-checksum-sha256",
];
const WRITTEN: [&str; 10] = [
    "etag",
    "idempotency-replayed",
    "location",
    "retry-after",
    "www-authenticate",
    "x-ratelimit-limit",
    "x-ratelimit-remaining",
    "x-ratelimit-reset",
    "x-request-id",
    shop_contract::degradation::DEGRADED,
];

pub fn allow(manager: &mut Value, cors: &Cors) {
    // First, so that a page can also read the refusals of the filters after it.
    if let Some(filters) = manager["http_filters"].as_array_mut() {
        filters.insert(
            0,
            json!({"name": FILTER, "typed_config": {"@type": format!("{TYPES}.Cors")}}),
        );
    }
    let list = |own: &[&str], more: &Option<Vec<String>>| {
        let more = more.iter().flatten().map(String::as_str);
        Vec::from_iter(own.iter().copied().chain(more)).join(", ")
    };
    let routes = &mut manager["route_config"];
    routes["typed_per_filter_config"][FILTER] = json!({
        "@type": format!("{TYPES}.CorsPolicy"),
        "allow_origin_string_match": Vec::from_iter(cors.allow_origins.iter().map(|origin| matcher(origin))),
        "allow_methods": "GET, HEAD, POST, PUT, PATCH, DELETE",
        "allow_headers": list(&READ, &cors.allow_headers),
        "expose_headers": list(&WRITTEN, &cors.expose_headers),
        "allow_credentials": cors.allow_credentials,
        "max_age": "3600",
        "forward_not_matching_preflights": false,
    });
    // Also without an origin: a cache must not give that answer to a page.
    routes["response_headers_to_add"] = json!([{"header": {"key": "vary", "value": "Origin"}}]);
}

fn matcher(origin: &str) -> Value {
    // A browser leaves the scheme's own port out.
    let own_port = match origin.split_once("://") {
        Some(("https", _)) => origin.strip_suffix(":443"),
        Some(("http", _)) => origin.strip_suffix(":80"),
        _ => None,
    };
    let origin = own_port.unwrap_or(origin);
    match origin.split_once("://*.") {
        Some((scheme, domain)) => {
            let pattern = format!(r"{scheme}://[a-z0-9.-]+\.{}", domain.replace('.', r"\."));
            json!({"safe_regex": {"regex": pattern}})
        }
        // Envoy takes `*` for all.
        None => json!({"exact": origin}),
    }
}
