//! An early route for anonymous reads of products, which make up most requests. It leads to the edge cache like the general
//! route, but skips the filters that cannot affect these requests. See docs/decisions/edge-cache.md.

use super::authorization::{ROLES, TOKENS};
use super::cluster::Upstream;
use super::config::{filter_off, fits};
use super::edge;
use super::route::VALID_PATH;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::api::PRODUCTS;

/// Returns no route if an authorization rule or another service's route could apply to the same requests.
pub fn route(shop: &ValidatedShop, upstreams: &[Upstream<'_>]) -> Option<Value> {
    let rules = shop.spec.gateway.authorization.iter().flatten();
    let mut protected = rules.map(|rule| rule.path.to_lowercase());
    let mut prefixes = upstreams.iter().flat_map(|upstream| &upstream.routes);
    if protected.any(|path| path.starts_with(PRODUCTS) || PRODUCTS.starts_with(&path))
        || prefixes.any(|prefix| *prefix != PRODUCTS && prefix.starts_with(PRODUCTS))
    {
        return None;
    }
    let upstream = upstreams.iter().find(|upstream| upstream.routes.contains(&PRODUCTS))?;
    let mut route = edge::routes(shop, PRODUCTS, upstream).pop()?;
    let absent = |header: &str| json!({"name": header, "present_match": false});
    let headers = [
        json!({"name": ":method", "string_match": {"exact": "GET"}}),
        absent("authorization"),
        // This matcher and the last one replace the checks for malformed requests that follow this route.
        absent("content-length"),
        edge::accepts_cached(),
        // No path that requires a token consists of hexadecimal digits.
        fits(":path", &format!(r"{PRODUCTS}(?:/[0-9a-f-]+)?(?:\?{VALID_PATH})?")),
    ];
    route["match"] = json!({"prefix": PRODUCTS, "headers": headers});
    for filter in [TOKENS, ROLES] {
        route["typed_per_filter_config"][filter] = filter_off();
    }
    Some(route)
}
