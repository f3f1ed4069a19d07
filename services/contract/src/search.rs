//! What the product service and the operator both know of the search index.

/// A new index has one primary shard for each this many published products.
pub const PRODUCTS_PER_SHARD: i64 = 20_000_000;
