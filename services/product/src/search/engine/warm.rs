//! Searches a new index before customers do, so that its files are cached and the data for its facets is built.

use super::client::entries;
use super::{Client, SAMPLE, context, page};
use crate::search::{Filter, SearchQuery, Sort, words};
use anyhow::Result;
use reqwest::Method;
use serde_json::{Value, json};
use shop_kit_postgres::Pool;

const SORTS: [Sort; 4] = [Sort::Relevance, Sort::Newest, Sort::PriceAsc, Sort::PriceDesc];

/// Sends searches for the most frequent words, with facets and in every order, to each node that has a shard of `index`.
pub(crate) async fn warm(client: &Client, pool: &Pool, index: &str) -> Result<()> {
    let requests = requests(client, pool, index).await?;
    let shards = client.get(&format!("{index}/_search_shards")).await?;
    let nodes = shards["nodes"].as_object().map(|nodes| Vec::from_iter(nodes.keys()));
    for node in nodes.unwrap_or_default() {
        // A search that runs out of time has warmed the index all the same.
        let path =
            format!("{index}/_search?preference=_prefer_nodes:{node}&timeout=10s&allow_partial_search_results=true");
        for request in &requests {
            client.send(Method::POST, &path, request).await?;
        }
    }
    Ok(())
}

async fn requests(client: &Client, pool: &Pool, index: &str) -> Result<Vec<Value>> {
    let frequent = json!({"field": "completions", "size": SORTS.len(), "execution_hint": "map"});
    let sample = json!({"size": 0, "terminate_after": SAMPLE, "aggs": {"words": {"terms": frequent}}});
    let answer = client.send(Method::POST, &format!("{index}/_search"), &sample).await?;
    let buckets = Vec::from_iter(entries(&answer["aggregations"]["words"]["buckets"]));
    let mut requests = Vec::new();
    for (bucket, sort) in buckets.into_iter().zip(SORTS) {
        let terms = words::terms(bucket["key"].as_str().unwrap_or_default());
        let texts = Vec::from_iter(terms.iter().map(|term| term.text.to_owned()));
        let readings = context(pool.clone(), texts).await?.readings(&terms);
        let query = SearchQuery {
            filter: Filter::default(),
            sort,
            after: None,
            limit: 20,
        };
        requests.extend(readings.iter().map(|reading| page::request(&query, reading, true)));
    }
    Ok(requests)
}
