//! The rungs of the degradation ladder: what a customer gets while a part of the shop fails. See docs/degradation.md.

use serde::{Deserialize, Serialize};

/// Of an answer; its value is a [`Degradation`]. The gateway counts them.
pub const DEGRADED: &str = "x-shop-degraded";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Degradation {
    Stale,
    Fallback,
    Default,
    Omitted,
    Uncached,
    BasicSearch,
    CategoryList,
    OrderHeld,
    OutboxFull,
    Overloaded,
    BreakerOpen,
    NoDescriptions,
}

crate::text_enum!(Degradation);

impl Degradation {
    pub const ALL: [Self; 12] = [
        Self::Stale,
        Self::Fallback,
        Self::Default,
        Self::Omitted,
        Self::Uncached,
        Self::BasicSearch,
        Self::CategoryList,
        Self::OrderHeld,
        Self::OutboxFull,
        Self::Overloaded,
        Self::BreakerOpen,
        Self::NoDescriptions,
    ];

    /// After the name of a service.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Stale => "fails or is slow; the edge cache serves stale answers",
            Self::Fallback => "fails; customers get the best sellers",
            Self::Default => "fails; customers get its default answer",
            Self::Omitted => "fails; its answers are omitted",
            Self::Uncached => "a Redis server is down or slow; its products are read from PostgreSQL",
            Self::BasicSearch => "the search engine is away or behind; PostgreSQL searches",
            Self::CategoryList => "searches fail; customers get the list of a category",
            Self::OrderHeld => "orders are held until they are paid",
            Self::OutboxFull => "an outbox is full; checkouts in its shard are refused",
            Self::Overloaded => "is overloaded and sheds requests",
            Self::BreakerOpen => "a circuit breaker refuses its calls of another service",
            Self::NoDescriptions => "a shard of the database content is down or slow; lists lack descriptions",
        }
    }

    pub fn header(self) -> [(&'static str, String); 1] {
        [(DEGRADED, self.to_string())]
    }
}
