//! Searches for words in OpenSearch. It says which products are found and in which order; the products themselves come from
//! PostgreSQL. `None` always means that PostgreSQL has to answer instead. See docs/decisions/search.md.

mod breaker;
pub(crate) mod client;
mod hedge;
pub(crate) mod layout;
mod page;
mod patience;
mod query;
mod warm;

pub use client::Client;
pub use layout::new_name;
pub(crate) use warm::warm;

use super::{Filter, PostgresSearch, SearchPage, SearchQuery, suggestions, words};
use crate::store::product;
use breaker::Breaker;
use client::entries;
use hedge::{Winner, hedge};
use patience::Patience;
use prometheus::{Histogram, HistogramOpts, IntCounterVec, Registry};
use query::Context;
use reqwest::StatusCode;
use serde_json::{Value, json};
use shop_contract::api::product::{Facets, SearchIndex, SearchIndexState};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_telemetry::{Scope, counters};
use sqlx::Row;
use sqlx::types::Json;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// After this time, PostgreSQL is asked.
const TIMEOUT: Duration = patience::USUAL;
/// For all that one search asks of the engine. The engine may answer for as long as PostgreSQL may search.
const SEARCH_TIMEOUT: Duration = TIMEOUT.saturating_add(super::postgres::TIMEOUT);
/// Suggestions are taken from so many products.
const SAMPLE: u32 = 5_000;
/// The group under which the engine's statistics count the searches and suggestions of customers.
pub(crate) const CUSTOMERS: &str = "customers";

/// Who has answered a search.
pub enum Answer<T> {
    Engine(SearchPage, Option<Facets>),
    Postgres(Result<T, StoreError>),
}

pub struct Engine {
    client: Client,
    /// For its share of the connections.
    postgres: Arc<PostgresSearch>,
    search_breaker: Breaker,
    /// Suggestions have less time than searches, so their timeouts must not keep searches from the engine.
    suggestion_breaker: Breaker,
    patience: Patience,
    searches: IntCounterVec,
    duration: Histogram,
}

impl Engine {
    pub fn new(client: Client, postgres: Arc<PostgresSearch>, registry: &Registry) -> prometheus::Result<Self> {
        let help = "Duration of full-text searches that were not served from a cache.";
        let duration = Histogram::with_opts(HistogramOpts::new("shop_search_duration_seconds", help))?;
        registry.register(Box::new(duration.clone()))?;
        let help = "Full-text searches that were not served from a cache, by search backend.";
        Ok(Self {
            client,
            postgres,
            search_breaker: Breaker::default(),
            suggestion_breaker: Breaker::default(),
            patience: Patience::default(),
            searches: counters(registry, "shop_searches_total", help, "answer", ["engine", "postgres"])?,
            duration,
        })
    }

    pub fn count_search(&self, is_basic: bool, took: Duration) {
        let answer = if is_basic { "postgres" } else { "engine" };
        self.searches.with_label_values(&[answer]).inc();
        self.duration.observe(took.as_secs_f64());
    }

    /// Runs `in_postgres` if the engine is unavailable or slow.
    pub async fn find<T>(
        self: &Arc<Self>,
        query: &SearchQuery,
        with_facets: bool,
        in_postgres: impl Future<Output = Result<T, StoreError>>,
    ) -> Result<Answer<T>, StoreError> {
        let terms = words::terms(query.filter.text.as_deref().unwrap_or_default());
        let Some(context) = self
            .admit(
                &self.search_breaker,
                terms.iter().map(|term| term.text.to_owned()).collect(),
            )
            .await?
        else {
            return Ok(Answer::Postgres(in_postgres.await));
        };
        let (engine, readings, asked) = (self.clone(), context.readings(&terms), query.clone());
        let mut in_engine = Box::pin(async move {
            let begun = Instant::now();
            let answer = engine.first_that_finds(readings, &asked, with_facets).await?;
            engine.patience.note_answer(begun, Instant::now());
            Some((page::hits(&answer, asked.sort)?, page::facets(&answer)))
        });
        let patience = self.patience.at(Instant::now());
        let (mut hits, facets) = match hedge(&mut in_engine, patience, in_postgres).await {
            Winner::Engine(found) => found,
            Winner::Fallback(result) => return Ok(Answer::Postgres(result)),
            Winner::Overtaken(found) => {
                tracing::warn!("PostgreSQL has answered a search before the search engine");
                // The search may just be cheap in PostgreSQL, so the engine's own outcome decides for the breaker.
                tokio::spawn(Scope::current().run(in_engine));
                return Ok(Answer::Postgres(Ok(found)));
            }
        };
        let limit = usize::try_from(query.limit).unwrap_or_default();
        let more = hits.len() > limit;
        hits.truncate(limit);
        let next = hits.last().filter(|_| more).map(|(_, position)| *position);
        let ids = Vec::from_iter(hits.iter().map(|(id, _)| *id));
        let products = self
            .postgres
            .run(true, move |pool| product::find_published(pool, ids.clone()))
            .await?;
        Ok(Answer::Engine(SearchPage { products, next }, facets))
    }

    /// The words alone choose their reading, so that it is the same with each filter and on each page.
    async fn first_that_finds(&self, readings: Vec<Value>, query: &SearchQuery, with_facets: bool) -> Option<Value> {
        let (breaker, deadline) = (&self.search_breaker, Instant::now() + SEARCH_TIMEOUT);
        let words_alone = Filter {
            text: query.filter.text.clone(),
            ..Filter::default()
        };
        let is_narrowed = query.after.is_some() || query.filter != words_alone;
        let mut answer = Value::Null;
        for reading in &readings {
            answer = self
                .ask(breaker, page::request(query, reading, with_facets), deadline)
                .await?;
            if entries(&answer["hits"]["hits"]).next().is_some() {
                break;
            }
            let any = json!({"query": reading, "size": 0, "track_total_hits": 1});
            if is_narrowed && self.ask(breaker, any, deadline).await?["hits"]["total"]["value"] != 0 {
                break;
            }
        }
        breaker.note(false);
        Some(answer)
    }

    /// The most frequent completions come first. If there are none, PostgreSQL suggests words that contain the last word.
    pub async fn suggest(&self, text: &str) -> Result<Option<Vec<String>>, StoreError> {
        let Some(context) = self.admit(&self.suggestion_breaker, vec![text.to_owned()]).await? else {
            return Ok(None);
        };
        let completions = self.complete(&context).await;
        if completions.as_ref().is_some_and(Vec::is_empty) {
            let text = text.to_owned();
            let containing = move |pool| suggestions::suggest_containing(pool, text.clone());
            return self.postgres.run(false, containing).await.map(Some);
        }
        Ok(completions.map(suggestions::shortened))
    }

    async fn complete(&self, context: &Context) -> Option<Vec<String>> {
        let words = context.words.split_last();
        let Some((last, before)) = words.filter(|(last, _)| last.text.chars().count() > 1) else {
            return Some(Vec::new());
        };
        let mut all = Vec::from_iter(before.iter().map(|word| json!({"term": {"text": word.text}})));
        all.push(json!({"prefix": {"completions": last.text}}));
        // A folded word has no character that means something in a regular expression.
        let words =
            json!({"field": "completions", "include": format!("{}.*", last.text), "size": 12, "execution_hint": "map"});
        let request = json!({
            "query": {"bool": {"filter": all}}, "size": 0, "terminate_after": SAMPLE, "aggs": {"words": {"terms": words}},
        });
        let before = query::joined(before);
        let complete = |bucket: &Value| Some(format!("{before} {}", bucket["key"].as_str()?).trim_start().to_owned());
        let answer = self
            .ask(&self.suggestion_breaker, request, Instant::now() + TIMEOUT)
            .await?;
        self.suggestion_breaker.note(false);
        entries(&answer["aggregations"]["words"]["buckets"])
            .map(complete)
            .collect()
    }

    pub async fn index(&self, pool: &Pool) -> Result<SearchIndex, StoreError> {
        let mut index = crate::store::search::index(pool).await?;
        index.state = state(self.client.alias(), &context(pool.clone(), Vec::new()).await?);
        if index.state == SearchIndexState::Missing {
            return Ok(index);
        }
        let request = json!({
            "post_filter": {"term": {"refused": true}}, "size": 20, "_source": false,
            "aggs": {"found": {"value_count": {"field": "weight"}}},
        });
        match self.client.search(self.client.alias(), &request, TIMEOUT).await {
            Ok(answer) => {
                index.products = answer["aggregations"]["found"]["value"].as_i64();
                index.refused = entries(&answer["hits"]["hits"])
                    .filter_map(|hit| hit["_id"].as_str()?.parse().ok())
                    .collect();
            }
            Err(_) => index.state = SearchIndexState::Unavailable,
        }
        Ok(index)
    }

    async fn admit(&self, breaker: &Breaker, terms: Vec<String>) -> Result<Option<Context>, StoreError> {
        if !breaker.admits() {
            return Ok(None);
        }
        let context = self
            .postgres
            .run(true, move |pool| context(pool, terms.clone()))
            .await?;
        Ok(Some(context).filter(|context| state(self.client.alias(), context) == SearchIndexState::Current))
    }

    async fn ask(&self, breaker: &Breaker, mut request: Value, deadline: Instant) -> Option<Value> {
        request["stats"] = json!([CUSTOMERS]);
        let limit = deadline.saturating_duration_since(Instant::now());
        let answer = self.client.search(self.client.alias(), &request, limit).await;
        if let Err(error) = &answer {
            tracing::warn!("searching in PostgreSQL instead: {error}");
            // Else anybody could open it, with a search that the engine refuses.
            breaker.note(error.status.is_none_or(|status| {
                status == StatusCode::TOO_MANY_REQUESTS || status == StatusCode::SERVICE_UNAVAILABLE
            }));
        }
        answer.ok()
    }
}

async fn context(pool: Pool, terms: Vec<String>) -> Result<Context, StoreError> {
    let select = sqlx::query(include_str!("context.sql")).bind(terms);
    pool.fetch_one(select, |row| Ok(row.try_get::<Json<_>, _>(0)?.0)).await
}

fn state(alias: &str, context: &Context) -> SearchIndexState {
    match (
        context.live.as_deref().is_some_and(|it| layout::can_serve(alias, it)),
        context.is_behind,
    ) {
        (false, _) => SearchIndexState::Missing,
        (true, true) => SearchIndexState::Behind,
        (true, false) => SearchIndexState::Current,
    }
}
