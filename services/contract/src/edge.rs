//! What Envoy, its agent and the services tell the edge cache (`images/gateway/edge.vcl`), and it them.

use std::time::Duration;

/// Headers of a request to the cache, which no client can send. The name of the service that answers it.
pub const SERVICE: &str = "x-edge-service";
/// [`ANONYMOUS`]; `on`: only for requests without credentials; or `off`.
pub const CACHE: &str = "x-edge-cache";
/// Such as `3600s`.
pub const MAX_STALE: &str = "x-edge-max-stale";
/// The `mode` of the policy `degrade`, its `body`, and a path whose cached answer is preferred to that.
pub const MODE: &str = "x-edge-mode";
pub const DEFAULT: &str = "x-edge-default";
pub const FALLBACK: &str = "x-edge-fallback";
/// With the one that the cache adds.
pub const POLICY: [&str; 7] = [SERVICE, CACHE, MAX_STALE, MODE, DEFAULT, FALLBACK, "x-edge-step"];

/// The answer is the same for every customer.
pub const ANONYMOUS: &str = "anonymous";

/// Of a request to a service: the cache will keep the answer.
pub const FILLS: &str = "x-shop-edge";
/// Of that answer: for how long, as `max-age=300`, and the products in it, with spaces between them.
pub const SURROGATE_CONTROL: &str = "surrogate-control";
pub const SURROGATE_KEY: &str = "surrogate-key";

/// A stream of lines, each a [`SURROGATE_KEY`] to purge. An empty one says that all changes until now were named.
pub const PRODUCT_CHANGES: &str = "/internal/v1/product-changes";
/// After so long without an empty line, changes may have been missed.
pub const LONGEST_GAP: Duration = Duration::from_secs(10);
