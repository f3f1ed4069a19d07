//! Compresses the catalogue's responses on the routes where the edge cache does not. Other routes are left out, because the
//! length of a compressed response can reveal a secret in it (BREACH). See docs/decisions/compression.md.

use super::cluster::Upstream;
use super::config::{self, filter_on};
use serde_json::{Value, json};
use shop_contract::api::{CATEGORIES, PRODUCTS, RECOMMENDATIONS};

pub const GZIP: &str = "gzip";
/// No response to a GET request under these prefixes may contain a secret.
const CATALOGUE: [&str; 4] = [PRODUCTS, CATEGORIES, "/api/v1/markets", RECOMMENDATIONS];
/// A smaller response fits into one packet anyway. `images/gateway/edge.vcl` has the same limit.
const MIN_BYTES: u32 = 1024;

/// The filter runs only for the routes that [`enable`] it.
pub fn filter() -> Value {
    let library = json!({"@type": "type.googleapis.com/envoy.extensions.compression.gzip.compressor.v3.Gzip"});
    let settings = json!({
        "compressor_library": {"name": GZIP, "typed_config": library},
        "response_direction_config": {
            "common_config": {"min_content_length": MIN_BYTES, "content_type_matcher": [{"exact": "application/json"}]},
            // By default, Envoy removes a strong ETag.
            "weaken_etag_on_compress": true,
        },
    });
    let mut filter = config::filter(GZIP, "compressor.v3.Compressor", settings);
    filter["disabled"] = json!(true);
    filter
}

/// Enables compression for a route of GET requests, if its prefix belongs to the catalogue.
pub fn enable(route: &mut Value, prefix: &str, upstream: &Upstream<'_>) {
    if upstream.service.built_in.is_some() && CATALOGUE.iter().any(|catalogue| prefix.starts_with(catalogue)) {
        route["typed_per_filter_config"][GZIP] = filter_on();
    }
}
