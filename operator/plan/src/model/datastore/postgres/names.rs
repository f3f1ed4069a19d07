//! Object names and labels of the databases' parts. Comes in: the shop's name and a shard. Goes out: strings.

use super::ShardId;
use crate::names::INSTANCE;
use shop_contract::env::SHARD_PLACEHOLDER;

/// Label of a Patroni's pods and Endpoints: the scope that holds them together.
pub const SCOPE_LABEL: &str = "shop-operator.io/scope";

/// Selects what the Patronis of a shop run in (pods) and keep their state in (Endpoints).
pub fn selector(shop: &str) -> String {
    format!("{INSTANCE}={shop},{SCOPE_LABEL}")
}
/// The value of the `name` label of one shard: `orders-0`.
pub fn label(shard: &ShardId) -> String {
    format!("{}-{}", shard.database, shard.index)
}
/// Patroni's scope, its StatefulSet and its read-write Service: `demo-orders-0`.
pub fn scope(shop: &str, shard: &ShardId) -> String {
    format!("{shop}-{}", label(shard))
}
pub fn pods(shop: &str, shard: &ShardId) -> String {
    format!("{}-pods", scope(shop, shard))
}
pub fn replicas(shop: &str, shard: &ShardId) -> String {
    format!("{}-replicas", scope(shop, shard))
}
/// Like [`replicas`], with a placeholder for the index of the shard.
pub fn replicas_of_any_shard(shop: &str, database: &str) -> String {
    format!("{shop}-{database}-{SHARD_PLACEHOLDER}-replicas")
}
/// What Patroni keeps its state in, beside the scope itself: Endpoints, each held by a Service of the same name.
pub fn state(shop: &str, shard: &ShardId) -> [String; 3] {
    ["config", "sync", "failover"].map(|part| format!("{}-{part}", scope(shop, shard)))
}
/// Patroni's account, role and role binding.
pub fn account(shop: &str) -> String {
    format!("{shop}-postgres")
}
/// The ConfigMap of one shard's Patroni.
pub fn config(shop: &str, shard: &ShardId) -> String {
    format!("{}-patroni", scope(shop, shard))
}
pub fn pooler(shop: &str, shard: &ShardId) -> String {
    format!("{}-pooler", scope(shop, shard))
}
/// The pooler in front of a shard's standbys.
pub fn readers_pooler(shop: &str, shard: &ShardId) -> String {
    format!("{}-readers-pooler", scope(shop, shard))
}

/// The `name` label of a database's mover.
pub fn mover_label(database: &str) -> String {
    format!("{database}-{}", super::moves::MOVER)
}

/// Its Deployment, and the ConfigMap of the move.
pub fn mover(shop: &str, database: &str) -> String {
    format!("{shop}-{}", mover_label(database))
}
