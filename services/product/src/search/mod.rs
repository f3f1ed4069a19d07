//! Product search. PostgreSQL can answer everything; a shop with an [`engine`] asks that first for words. Each has its own
//! ranking; syntax, filters and the other orders are the same.

pub mod backfill;
pub mod engine;
mod facets;
mod filter;
mod postgres;
mod suggestions;
mod variants;
mod words;

pub use postgres::PostgresSearch;

use crate::content::Stored;
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use shop_contract::api::product::Facets;
use shop_kit_postgres::StoreError;
use std::collections::BTreeMap;
use uuid::Uuid;

pub trait Search: Send + Sync + 'static {
    /// One page of what matches.
    fn find(&self, query: SearchQuery) -> BoxFuture<'_, Result<SearchPage, StoreError>>;
    /// Counts over everything that matches.
    fn count(&self, filter: Filter) -> BoxFuture<'_, Result<Facets, StoreError>>;
    /// Searches that complete this text and find something.
    fn suggest(&self, text: String) -> BoxFuture<'_, Result<Vec<String>, StoreError>>;
}

/// Published products that meet every condition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// Words, "quoted phrases", -exclusions and `or`, as people type them. What only excludes finds nothing.
    pub text: Option<String>,
    /// A category and those below it.
    pub category: Option<String>,
    /// One of these; empty for any.
    pub brands: Vec<String>,
    /// All of these.
    pub attributes: BTreeMap<String, String>,
    pub min_price_minor: Option<i64>,
    pub max_price_minor: Option<i64>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SearchQuery {
    pub filter: Filter,
    pub sort: Sort,
    /// Where the page before ended.
    pub after: Option<Position>,
    pub limit: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Sort {
    /// Best match first; the default when there is a text.
    Relevance,
    /// The default without a text.
    Newest,
    PriceAsc,
    PriceDesc,
}

/// The last product of a page, by what the list is sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Position {
    /// The rank as bits, because a decimal number may not be read back as the same rank.
    Relevance(u32, Uuid),
    /// Likewise the search engine's, which means nothing to PostgreSQL.
    Score(u32, Uuid),
    /// Too many were found to rank them, so the newest come first.
    Unranked(Uuid),
    Newest(Uuid),
    PriceAsc(i64, Uuid),
    PriceDesc(i64, Uuid),
}

#[derive(Clone, Debug)]
pub struct SearchPage {
    pub products: Vec<Stored>,
    /// Absent on the last page.
    pub next: Option<Position>,
}

impl SearchQuery {
    /// A list that PostgreSQL has begun to rank stays there.
    pub fn suits_engine(&self) -> bool {
        self.filter.text.is_some() && !matches!(self.after, Some(Position::Relevance(..) | Position::Unranked(_)))
    }
}

impl Position {
    pub fn sort(self) -> Sort {
        match self {
            Self::Relevance(..) | Self::Score(..) | Self::Unranked(_) => Sort::Relevance,
            Self::Newest(_) => Sort::Newest,
            Self::PriceAsc(..) => Sort::PriceAsc,
            Self::PriceDesc(..) => Sort::PriceDesc,
        }
    }
}
