//! Search in Postgres: the column `search` with its GIN index, ranked by `ts_rank` (name, then brand and category,
//! then description, then attributes; divided by length). Pages are read by key, not by offset.
//! See docs/decisions/search.md.

use super::filter::{Conditions, NO_WALK, WALK, push_query};
use super::{Filter, Position, Search, SearchPage, SearchQuery, Sort, facets, suggestions};
use crate::content::Stored;
use crate::http::TIER;
use crate::store::product::{COLUMNS, read};
use futures::FutureExt;
use futures::future::BoxFuture;
use shop_contract::api::product::Facets;
use shop_kit_postgres::{Pool, Reads, StoreError};
use shop_kit_telemetry::Scope;
use sqlx::postgres::PgRow;
use sqlx::{Postgres, QueryBuilder, Row};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// After which the server ends a search: sooner than other statements, because anybody may search for anything.
pub(super) const TIMEOUT: Duration = Duration::from_secs(3);
/// For a permit. Short, so that a flood of searches does not pile up.
const PERMIT_TIMEOUT: Duration = Duration::from_secs(1);
/// So many wait as long as for a connection instead: while the primary changes, no permit comes back.
const PATIENT_SEARCHES: usize = 32;
const PATIENT_TIMEOUT: Duration = Duration::from_secs(5);
/// After so many searches for words in a row have taken too long, one is tried at a time, and the others fail at once.
const TIMEOUTS_IN_A_ROW: u32 = 5;
/// So many products are looked at in the order of a list. A filter that does not fill a page of them is rare enough for its index.
const WALKED: u32 = 5_000;

pub struct PostgresSearch {
    reads: Reads,
    permits: Arc<Semaphore>,
    /// Lists without words and the short statements of the search engine go on while searches take all other permits.
    for_short_reads: Arc<Semaphore>,
    patient: Semaphore,
    timeouts_in_a_row: Arc<AtomicU32>,
    trial: Arc<Semaphore>,
}

impl PostgresSearch {
    /// Searches use at most half of the `connections` to each server, and short reads one more; the others are for prices.
    pub fn new(reads: Reads, connections: u32) -> Self {
        let permits = (connections as usize / 2).max(1);
        Self {
            reads,
            permits: Arc::new(Semaphore::new(permits)),
            for_short_reads: Arc::new(Semaphore::new(usize::from(connections > 2))),
            patient: Semaphore::new(PATIENT_SEARCHES),
            timeouts_in_a_row: Arc::default(),
            trial: Arc::new(Semaphore::new(1)),
        }
    }

    /// With a circuit breaker, so that nobody waits for what stands in for a search.
    async fn find_words(&self, query: SearchQuery) -> Result<SearchPage, StoreError> {
        let timeouts = self.timeouts_in_a_row.clone();
        let trial = (timeouts.load(Relaxed) >= TIMEOUTS_IN_A_ROW).then(|| self.trial.clone().try_acquire_owned());
        let trial = trial
            .transpose()
            .map_err(|_| too_slow("the latest searches have all timed out"))?;
        let counted = move |pool| {
            // The trial lasts as long as the search, also when its client leaves.
            let (_trial, timeouts) = (&trial, timeouts.clone());
            find(pool, query.clone()).inspect(move |found| match found {
                Err(StoreError::TimedOut { .. }) => _ = timeouts.fetch_add(1, Relaxed),
                Err(_) => {}
                Ok(_) => timeouts.store(0, Relaxed),
            })
        };
        self.run(false, counted).await
    }

    /// Runs to completion although the client has hung up: the server goes on too, so the connection is not free.
    pub(super) async fn run<T, R, F>(&self, is_short: bool, read: R) -> Result<T, StoreError>
    where
        T: Send + 'static,
        R: Fn(Pool) -> F + Send + Sync + 'static,
        F: Future<Output = Result<T, StoreError>> + Send,
    {
        let (permit, reads) = (self.permit(is_short).await?, self.reads.clone());
        let search = async move {
            let answer = reads.run(read).await;
            drop(permit);
            answer
        };
        let answer = tokio::spawn(Scope::current().run(search)).await;
        answer.unwrap_or_else(|error| {
            Err(StoreError::Failed {
                tier: TIER.into(),
                detail: format!("a search ended early: {error}"),
            })
        })
    }

    async fn permit(&self, is_short: bool) -> Result<OwnedSemaphorePermit, StoreError> {
        let patient = self.patient.try_acquire();
        let limit = if patient.is_ok() {
            PATIENT_TIMEOUT
        } else {
            PERMIT_TIMEOUT
        };
        let permit = tokio::select! {
            permit = self.permits.clone().acquire_owned() => permit.ok(),
            permit = self.for_short_reads.clone().acquire_owned(), if is_short => permit.ok(),
            () = tokio::time::sleep(limit) => None,
        };
        permit.ok_or_else(|| too_slow("too many searches at the same time"))
    }
}

fn too_slow(detail: &str) -> StoreError {
    let (tier, detail) = (TIER.into(), detail.to_owned());
    StoreError::TimedOut { tier, detail }
}

impl Search for PostgresSearch {
    fn find(&self, query: SearchQuery) -> BoxFuture<'_, Result<SearchPage, StoreError>> {
        match query.filter.text {
            Some(_) => self.find_words(query).boxed(),
            None => self.run(true, move |pool| find(pool, query.clone())).boxed(),
        }
    }

    fn count(&self, filter: Filter) -> BoxFuture<'_, Result<Facets, StoreError>> {
        self.run(false, move |pool| facets::count(pool, filter.clone())).boxed()
    }

    fn suggest(&self, text: String) -> BoxFuture<'_, Result<Vec<String>, StoreError>> {
        self.run(false, move |pool| suggestions::suggest(pool, text.clone()))
            .boxed()
    }
}

async fn find(pool: Pool, mut query: SearchQuery) -> Result<SearchPage, StoreError> {
    let mut transaction = pool.begin_read_only(TIMEOUT).await?;
    let read = |row: &PgRow| Ok((read(row)?, row.try_get("rank")?));
    let conditions = Conditions::of(&mut transaction, &query.filter).await?;
    let limit = usize::try_from(query.limit).unwrap_or_default();
    if query.sort == Sort::Relevance {
        transaction.execute(NO_WALK).await?;
    }
    // A list that the engine has ranked begins anew: products may come again, but none is left out.
    query.after.take_if(|after| matches!(after, Position::Score(..)));
    let is_unranked = match query.after {
        None if query.sort != Sort::Relevance => false,
        None => conditions.words.is_none() || conditions.find_too_many(&mut transaction).await?,
        Some(after) => matches!(after, Position::Unranked(_)),
    };
    if is_unranked {
        query.sort = Sort::Newest;
        transaction.execute(WALK).await?;
    }
    let mut ranked: Vec<(Stored, f32)> = Vec::new();
    if conditions.are_inverted() && query.sort != Sort::Relevance {
        ranked = transaction
            .fetch_all(statement(&query, &conditions, true).build(), read)
            .await?;
        if ranked.len() <= limit {
            transaction.execute(NO_WALK).await?;
        }
    }
    if ranked.len() <= limit {
        ranked = transaction
            .fetch_all(statement(&query, &conditions, false).build(), read)
            .await?;
    }
    let more = ranked.len() > limit;
    ranked.truncate(limit);
    let last = ranked.last().filter(|_| more);
    let next = last.map(|(Stored { product, .. }, rank)| match query.sort {
        Sort::Relevance => Position::Relevance(rank.to_bits(), product.id),
        Sort::Newest if is_unranked => Position::Unranked(product.id),
        Sort::Newest => Position::Newest(product.id),
        Sort::PriceAsc => Position::PriceAsc(product.price_minor, product.id),
        Sort::PriceDesc => Position::PriceDesc(product.price_minor, product.id),
    });
    Ok(SearchPage {
        products: ranked.into_iter().map(|(product, _)| product).collect(),
        next,
    })
}

/// One row more than the limit tells whether there is another page.
fn statement(query: &SearchQuery, conditions: &Conditions, walks: bool) -> QueryBuilder<Postgres> {
    let order = match query.sort {
        Sort::Relevance => " order by rank desc, id desc",
        Sort::Newest => " order by id desc",
        Sort::PriceAsc => " order by price_minor, id",
        Sort::PriceDesc => " order by price_minor desc, id desc",
    };
    let mut statement = QueryBuilder::new(format!("select {COLUMNS}, rank from (select * from (select *, 0::real"));
    if let (Some(words), Sort::Relevance) = (&conditions.words, query.sort) {
        for words in [&words.matching, &words.typed] {
            push_query(statement.push(" + ts_rank(search, "), words);
            statement.push(", 1)");
        }
        // Each `ts_rank` is at most 1, so a whole word comes before a part of one, however long the descriptions are.
        push_query(statement.push(" + 2::real * (search @@ "), &words.whole);
        statement.push(")::integer::real");
    }
    statement.push(" as rank from products where published) as ranked");
    push_after(&mut statement, query.after);
    if walks {
        statement.push(format!("{order} limit {WALKED}"));
    }
    conditions.push(statement.push(") as products"));
    statement.push(order);
    statement.push(" limit ").push_bind(query.limit + 1);
    statement
}

fn push_after(statement: &mut QueryBuilder<Postgres>, after: Option<Position>) {
    let Some(after) = after else { return };
    let id = match after {
        Position::Score(..) => return,
        Position::Relevance(bits, id) => {
            statement
                .push(" where (rank, id) < (")
                .push_bind(f32::from_bits(bits))
                .push(", ");
            id
        }
        Position::Newest(id) | Position::Unranked(id) => {
            statement.push(" where (id) < (");
            id
        }
        Position::PriceAsc(price, id) => {
            statement
                .push(" where (price_minor, id) > (")
                .push_bind(price)
                .push(", ");
            id
        }
        Position::PriceDesc(price, id) => {
            statement
                .push(" where (price_minor, id) < (")
                .push_bind(price)
                .push(", ");
            id
        }
    };
    statement.push_bind(id).push(")");
}
