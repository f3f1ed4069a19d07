//! The request for a page with its facets, and how the answer is read.

use super::client::entries;
use crate::search::facets::{self, BANDS, Counted, MAX_ATTRIBUTE_VALUES, MAX_VALUES};
use crate::search::{Filter, Position, SearchQuery, Sort};
use serde_json::{Value, json};
use shop_contract::api::product::Facets;
use uuid::Uuid;

/// One hit more than the limit tells whether there is another page.
pub(super) fn request(query: &SearchQuery, words: &Value, with_facets: bool) -> Value {
    let sort = match query.sort {
        Sort::Relevance => json!([{"_score": "desc"}, {"id": "desc"}]),
        Sort::Newest => json!([{"id": "desc"}]),
        Sort::PriceAsc => json!([{"price_minor": "asc"}, {"id": "asc"}]),
        Sort::PriceDesc => json!([{"price_minor": "desc"}, {"id": "desc"}]),
    };
    let mut request = json!({
        "query": {"function_score": {
            "query": {"bool": {"must": words, "filter": conditions(&query.filter)}},
            "field_value_factor": {"field": "weight", "missing": 1},
        }},
        "sort": sort, "size": query.limit + 1, "stored_fields": "_none_", "track_total_hits": with_facets,
    });
    match query.after {
        Some(Position::Score(bits, id)) => request["search_after"] = json!([f32::from_bits(bits), id]),
        Some(Position::Newest(id)) => request["search_after"] = json!([id]),
        Some(Position::PriceAsc(price, id) | Position::PriceDesc(price, id)) => {
            request["search_after"] = json!([price, id])
        }
        Some(Position::Relevance(..) | Position::Unranked(_)) | None => {}
    }
    if with_facets {
        let band =
            |number: usize| json!({"key": number.to_string(), "from": BANDS[number - 1], "to": BANDS.get(number)});
        request["aggs"] = json!({
            "category": {"terms": {"field": "categories", "size": MAX_VALUES}},
            "brand": {"terms": {"field": "brand", "size": MAX_VALUES}},
            "attribute": {"terms": {"field": "properties", "size": MAX_ATTRIBUTE_VALUES}},
            "price": {"range": {"field": "price_minor", "ranges": Vec::from_iter((1..=BANDS.len()).map(band))}},
        });
    }
    request
}

fn conditions(filter: &Filter) -> Vec<Value> {
    let pairs = filter.attributes.iter().map(|(key, value)| format!("{key}:{value}"));
    let mut all = Vec::from_iter(pairs.map(|pair| json!({"term": {"properties": pair}})));
    all.extend(filter.category.iter().map(|slug| json!({"term": {"categories": slug}})));
    all.extend((!filter.brands.is_empty()).then(|| json!({"terms": {"brand": filter.brands}})));
    all.extend(
        filter
            .min_price_minor
            .map(|price| json!({"range": {"price_minor": {"gte": price}}})),
    );
    all.extend(
        filter
            .max_price_minor
            .map(|price| json!({"range": {"price_minor": {"lte": price}}})),
    );
    all
}

/// `None` if they are not of an index of products.
pub(super) fn hits(answer: &Value, sort: Sort) -> Option<Vec<(Uuid, Position)>> {
    let read = |hit: &Value| {
        let (key, id) = (&hit["sort"][0], entries(&hit["sort"]).last()?.as_str()?.parse().ok()?);
        let position = match sort {
            Sort::Relevance => Position::Score((key.as_f64()? as f32).to_bits(), id),
            Sort::Newest => Position::Newest(id),
            Sort::PriceAsc => Position::PriceAsc(key.as_i64()?, id),
            Sort::PriceDesc => Position::PriceDesc(key.as_i64()?, id),
        };
        Some((id, position))
    };
    answer["hits"]["hits"].as_array()?.iter().map(read).collect()
}

pub(super) fn facets(answer: &Value) -> Option<Facets> {
    let mut counted = Vec::new();
    for (facet, counts) in answer["aggregations"].as_object()? {
        for bucket in entries(&counts["buckets"]).filter(|bucket| bucket["doc_count"] != 0) {
            let text = bucket["key"].as_str()?;
            let (key, value) = text
                .split_once(':')
                .filter(|_| facet == "attribute")
                .unwrap_or(("", text));
            counted.push(Counted {
                facet: facet.clone(),
                key: key.to_owned(),
                value: value.to_owned(),
                count: bucket["doc_count"].as_i64()?,
            });
        }
    }
    Some(Facets {
        total: answer["hits"]["total"]["value"].as_i64()?,
        ..facets::facets(counted)
    })
}
