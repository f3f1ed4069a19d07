//! Deprecated aliases for the routes and JSON fields of baa0d5db. A request may use the old names, and a response has the
//! old names in addition to the current ones. The aliases are opt-in, because responses are parsed and written again.

use axum::Router;
use axum::body::{Body, Bytes, to_bytes};
use axum::extract::{MatchedPath, Request};
use axum::http::{Extensions, HeaderMap, Method, StatusCode, header};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use axum::routing::get;
use serde_json::{Map, Value, json};
use shop_contract::api::{FULFILLMENTS, MAX_BODY_BYTES, ORDERS, PAYMENTS, PRODUCTS, RECONCILIATION};
use shop_contract::service;
use shop_kit_config::Env;
use shop_kit_http::{Actor, ApiError, RequestId};
use tower::ServiceExt;

/// The environment variable that enables the aliases. Users cannot set names that start with `SHOP_`.
pub const LEGACY_API: &str = "LEGACY_API";

const BOOKS: &str = "/api/v1/books";
const SHIPPING: &str = "/api/v1/orders/shipping";
const SALES: &str = "/api/v1/analytics/sales";

/// The old path prefix, the current one, and the routes below them.
const ROUTES: [(&str, &str, &[&str]); 2] = [
    (BOOKS, RECONCILIATION, &["", "/audit", "/openapi.json"]),
    (SHIPPING, FULFILLMENTS, &["", "/{id}"]),
];

/// The path prefix, the fields that lead to an object in the response, the current name of a field, and its old name.
const RESPONSE_FIELDS: [(&str, &[&str], &str, &str); 13] = [
    (ORDERS, &[], "total_minor", "total_cents"),
    (ORDERS, &["lines"], "price_minor", "price_cents"),
    (PAYMENTS, &[], "amount_minor", "amount_cents"),
    (PAYMENTS, &[], "refunded_minor", "refunded_cents"),
    (PAYMENTS, &["refunds"], "amount_minor", "amount_cents"),
    (PRODUCTS, &[], "price_minor", "price_cents"),
    (PRODUCTS, &["facets", "prices"], "from_minor", "from_cents"),
    (PRODUCTS, &["facets", "prices"], "below_minor", "below_cents"),
    (SALES, &["hours"], "revenue_minor", "cents"),
    (SALES, &["totals"], "revenue_minor", "cents"),
    (BOOKS, &["totals"], "confirmed_minor", "confirmed_cents"),
    (BOOKS, &["totals"], "captured_minor", "captured_cents"),
    (BOOKS, &["totals"], "refunded_minor", "refunded_cents"),
];

type Object = Map<String, Value>;

pub struct Aliases {
    enabled: bool,
}

impl Aliases {
    pub fn read(env: &Env) -> Option<Self> {
        env.parsed_or(LEGACY_API, false).map(|enabled| Self { enabled })
    }

    /// Adds the aliases to the API of the service with this name.
    pub fn add_to(&self, name: &str, api: Router) -> Router {
        if !self.enabled {
            return api;
        }
        let mut router = api.clone();
        for (old, current, routes) in ROUTES {
            if service::of_path(current) != Some(name) {
                continue;
            }
            for route in routes {
                let api = api.clone();
                let handler = move |request: Request| forward(api, request, old, current);
                router = router.route(&format!("{old}{route}"), get(handler));
            }
        }
        router.route_layer(from_fn(translate))
    }
}

/// Serves a request for an old route from the current route.
async fn forward(api: Router, request: Request, old: &str, current: &str) -> Result<Response, ApiError> {
    let (mut parts, body) = request.into_parts();
    let target = parts.uri.path_and_query().map_or("", |it| it.as_str());
    let uri = target.replacen(old, current, 1).parse();
    parts.uri = uri.map_err(|error| ApiError::internal("service", error))?;
    // The router would add the path parameters of the second match to those of the first, so they are left behind.
    let mut extensions = Extensions::new();
    if let Some(id) = parts.extensions.remove::<RequestId>() {
        extensions.insert(id);
    }
    if let Some(actor) = parts.extensions.remove::<Actor>() {
        extensions.insert(actor);
    }
    parts.extensions = extensions;
    let Ok(response) = api.oneshot(Request::from_parts(parts, body)).await;
    Ok(response)
}

async fn translate(route: MatchedPath, request: Request, next: Next) -> Result<Response, ApiError> {
    let route = route.as_str();
    let request = match request_translation(request.method(), route) {
        Some(translation) => {
            let (mut parts, body) = request.into_parts();
            let body = to_bytes(body, MAX_BODY_BYTES).await.map_err(|_| {
                let detail = "the body is too large or could not be read";
                ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", detail)
            })?;
            let body = edit(&mut parts.headers, body, translation);
            Request::from_parts(parts, body)
        }
        None => request,
    };
    let response = next.run(request).await;
    let has_aliases = RESPONSE_FIELDS.iter().any(|(prefix, ..)| route.starts_with(prefix));
    let content_type = response.headers().get(header::CONTENT_TYPE);
    if !has_aliases || content_type.is_none_or(|it| it != "application/json") {
        return Ok(response);
    }
    let (mut parts, body) = response.into_parts();
    let body = to_bytes(body, usize::MAX).await;
    let body = body.map_err(|error| ApiError::internal("service", error))?;
    let body = edit(&mut parts.headers, body, |object| add_old_fields(route, object));
    Ok(Response::from_parts(parts, body))
}

/// Leaves anything but a JSON object as it is, so that the handler reports the error.
fn edit(headers: &mut HeaderMap, body: Bytes, change: impl FnOnce(&mut Object)) -> Body {
    let Ok(mut object) = serde_json::from_slice::<Object>(&body) else {
        return body.into();
    };
    change(&mut object);
    headers.remove(header::CONTENT_LENGTH);
    Value::Object(object).to_string().into()
}

fn request_translation(method: &Method, route: &str) -> Option<fn(&mut Object)> {
    match (method.as_str(), route) {
        ("POST", PRODUCTS) | ("PATCH", "/api/v1/products/{id}") | ("PUT", "/api/v1/products/{id}/price") => {
            Some(read_old_product)
        }
        ("POST", "/api/v1/payments/{id}/refunds") => Some(read_old_refund),
        _ => None,
    }
}

fn read_old_product(product: &mut Object) {
    rename(product, "price_cents", "price_minor", |price| Some(price.clone()));
    // baa0d5db treated null like an absent field.
    product.retain(|name, value| !(value.is_null() && ["category", "listed"].contains(&name.as_str())));
    rename(product, "category", "categories", |slug| Some(json!([slug.as_str()?])));
    rename(product, "listed", "status", |listed| {
        Some(json!(if listed.as_bool()? { "published" } else { "unlisted" }))
    });
}

fn read_old_refund(refund: &mut Object) {
    rename(refund, "amount_cents", "amount_minor", |amount| Some(amount.clone()));
}

/// Keeps the old field if it cannot be converted or the current one is also present. The handler then rejects the request.
fn rename(object: &mut Object, old: &str, current: &str, convert: fn(&Value) -> Option<Value>) {
    if let Some(value) = object.get(old).and_then(convert)
        && !object.contains_key(current)
    {
        object.remove(old);
        object.insert(current.to_owned(), value);
    }
}

/// Adds the old fields to a response and, if it is a page, to each of its items.
fn add_old_fields(route: &str, object: &mut Object) {
    for (prefix, path, current, old) in RESPONSE_FIELDS {
        if route.starts_with(prefix) {
            for_each_at(object, path, &|object| {
                if let Some(value) = object.get(current).cloned() {
                    object.insert(old.to_owned(), value);
                }
            });
        }
    }
    if route.starts_with(PRODUCTS) {
        add_old_product_fields(object);
    }
    // Today, `lines` lists what is left to ship. baa0d5db also listed the lines of a shipped order.
    if route.starts_with(SHIPPING)
        && object.get("lines") == Some(&json!([]))
        && let Some(ordered) = object.get("ordered").cloned()
    {
        object.insert("lines".to_owned(), ordered);
    }
    for_each_at(object, &["items"], &|item| add_old_fields(route, item));
}

fn add_old_product_fields(product: &mut Object) {
    let (Some(categories), Some(status)) = (product.get("categories"), product.get("status")) else {
        return;
    };
    let (category, listed) = (categories.get(0).cloned(), status == "published");
    product.extend(category.map(|slug| ("category".to_owned(), slug)));
    product.insert("listed".to_owned(), listed.into());
}

/// Follows the field names in `path`, through objects and lists of objects.
fn for_each_at(object: &mut Object, path: &[&str], change: &dyn Fn(&mut Object)) {
    let Some((name, rest)) = path.split_first() else {
        return change(object);
    };
    let values = match object.get_mut(*name) {
        Some(Value::Array(values)) => values.as_mut_slice(),
        Some(value) => std::slice::from_mut(value),
        None => return,
    };
    for inner in values.iter_mut().filter_map(Value::as_object_mut) {
        for_each_at(inner, rest, change);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_old_fields(route: &str, mut response: Value) -> Value {
        add_old_fields(route, response.as_object_mut().unwrap());
        response
    }

    #[test]
    fn reconciliation_totals_have_their_old_names() {
        let totals = json!({"totals": [{"confirmed_minor": 1, "captured_minor": 2, "refunded_minor": 3}]});
        let totals = &with_old_fields(BOOKS, totals)["totals"][0];
        let old = ["confirmed_cents", "captured_cents", "refunded_cents"].map(|name| totals[name].as_i64());
        assert_eq!(old, [Some(1), Some(2), Some(3)]);
    }

    /// Clients send variants back in an edit, which rejects unknown fields.
    #[test]
    fn variants_and_attributes_are_not_changed() {
        let product = json!({"variants": [{"price_minor": 1}], "attributes": {"price_minor": "low"}});
        assert_eq!(with_old_fields(PRODUCTS, product.clone()), product);
    }
}
