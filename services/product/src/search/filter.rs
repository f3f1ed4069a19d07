//! A filter as conditions of a statement. What the client sent is bound, never part of the text.

use super::Filter;
use super::words::{self, Words};
use crate::store::category;
use shop_kit_postgres::{StoreError, Transaction};
use sqlx::{Postgres, QueryBuilder};

/// Of a word or a category that its statistics lack, the planner expects so many products that it would walk the table for them.
pub(super) const NO_WALK: &str = "set local enable_seqscan = off; set local enable_indexscan = off";
pub(super) const WALK: &str = "set local enable_indexscan = on";

/// So many products can be ranked or counted while a customer waits.
pub(super) const MANY: i64 = 50_000;

pub(super) struct Conditions<'a> {
    filter: &'a Filter,
    pub words: Option<Words>,
    categories: Option<Vec<String>>,
}

impl<'a> Conditions<'a> {
    pub async fn of(transaction: &mut Transaction, filter: &'a Filter) -> Result<Self, StoreError> {
        let mut this = Self {
            filter,
            words: None,
            categories: None,
        };
        if let Some(text) = &filter.text {
            this.words = Some(words::expand(transaction, text).await?);
        }
        if let Some(slug) = &filter.category {
            this.categories = Some(category::family(transaction, slug).await?);
        }
        Ok(this)
    }

    /// Whether one of them has an inverted index, which gives products in no order.
    pub fn are_inverted(&self) -> bool {
        self.words.is_some() || self.categories.is_some() || !self.filter.attributes.is_empty()
    }

    /// Whether more than [`MANY`] products meet them.
    pub async fn find_too_many(&self, transaction: &mut Transaction) -> Result<bool, StoreError> {
        let mut beyond = QueryBuilder::new("select from products");
        self.push(&mut beyond);
        // No row is smaller than 100 bytes, so a small table is not read.
        beyond.push(format!(
            " and (select pg_relation_size('products')) > {MANY} * 100 offset {MANY} limit 1"
        ));
        Ok(transaction.fetch_optional(beyond.build(), |_| Ok(())).await?.is_some())
    }

    /// Appends ` where …`.
    pub fn push(&self, statement: &mut QueryBuilder<Postgres>) {
        let filter = self.filter;
        statement.push(" where published");
        if let Some(words) = &self.words {
            statement.push(" and search @@ ");
            push_query(statement, &words.matching);
        }
        if let Some(slugs) = &self.categories {
            statement.push(" and categories && ").push_bind(slugs);
        }
        if !filter.brands.is_empty() {
            statement.push(" and brand = any(").push_bind(&filter.brands).push(")");
        }
        if !filter.attributes.is_empty() {
            let pairs = filter.attributes.iter().map(|(key, value)| format!("{key}:{value}"));
            statement.push(" and properties @> ").push_bind(Vec::from_iter(pairs));
        }
        if let Some(price) = filter.min_price_minor {
            statement.push(" and price_minor >= ").push_bind(price);
        }
        if let Some(price) = filter.max_price_minor {
            statement.push(" and price_minor <= ").push_bind(price);
        }
    }
}

/// As a subquery it is parsed once, not for each row.
pub(super) fn push_query(statement: &mut QueryBuilder<Postgres>, query: &str) {
    statement
        .push("(select to_tsquery('simple', ")
        .push_bind(query)
        .push("))");
}
