//! What an index and its documents look like, and what indexes are called. PostgreSQL folds all texts, as for its own search.

use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use shop_contract::search::PRODUCTS_PER_SHARD;
use std::collections::BTreeSet;
use uuid::Uuid;

pub const SOURCES: &str = include_str!("sources.sql");
pub const DOCUMENTS: &str = include_str!("documents.sql");

/// Snowball's, by ISO 639-1.
const STEMMERS: [(&str, &str); 21] = [
    ("ar", "Arabic"),
    ("ca", "Catalan"),
    ("da", "Danish"),
    ("de", "German"),
    ("el", "Greek"),
    ("en", "English"),
    ("es", "Spanish"),
    ("fi", "Finnish"),
    ("fr", "French"),
    ("hi", "Hindi"),
    ("hu", "Hungarian"),
    ("id", "Indonesian"),
    ("it", "Italian"),
    ("nb", "Norwegian"),
    ("nl", "Dutch"),
    ("no", "Norwegian"),
    ("pt", "Portuguese"),
    ("ro", "Romanian"),
    ("ru", "Russian"),
    ("sv", "Swedish"),
    ("tr", "Turkish"),
];
/// Languages that join words.
const COMPOUNDING: [&str; 8] = ["da", "de", "fi", "hu", "nb", "nl", "no", "sv"];

/// Part of the names of this release's indexes. Another value makes the worker build a new index, so change it whenever the
/// mapping changes, or the same data gives another document.
const LAYOUT: &str = "13980395";

/// The layout of the previous release. Its index stays in use until this release has built its own.
const PREVIOUS_LAYOUT: &str = "b9c6f8d3";

/// The default limit of OpenSearch.
const MAX_SHARDS: i64 = 1_024;

/// The names of this release's indexes start with it.
pub fn prefix(alias: &str) -> String {
    format!("{alias}-{LAYOUT}-")
}

pub fn new_name(alias: &str) -> String {
    format!("{}{}", prefix(alias), Uuid::now_v7().simple())
}

pub fn is_of_this_release(alias: &str, index: &str) -> bool {
    index.starts_with(&prefix(alias))
}

pub fn is_of_previous_layout(alias: &str, index: &str) -> bool {
    index.starts_with(&format!("{alias}-{PREVIOUS_LAYOUT}-"))
}

/// Whether this release can search the index and keep it current.
pub fn can_serve(alias: &str, index: &str) -> bool {
    is_of_this_release(alias, index) || is_of_previous_layout(alias, index)
}

pub fn is_of_any_release(alias: &str, index: &str) -> bool {
    let parts = Vec::from_iter(index.strip_prefix(alias).unwrap_or_default().split('-'));
    matches!(parts[..], ["", layout, id] if layout.len() == 8 && Uuid::parse_str(id).is_ok())
}

pub fn digest(mut of: Value) -> String {
    of.sort_all_objects();
    String::from_iter(
        Sha256::digest(of.to_string())[..4]
            .iter()
            .map(|byte| format!("{byte:02x}")),
    )
}

pub fn has_stemmer(language: &str) -> bool {
    STEMMERS.iter().any(|(code, _)| *code == language)
}

/// The primary shards of a new index.
pub fn shards(products: i64) -> i64 {
    ((products + PRODUCTS_PER_SHARD - 1) / PRODUCTS_PER_SHARD).clamp(1, MAX_SHARDS)
}

/// A shard may grow by half, so that an estimate that wavers causes no rebuild.
pub fn is_outgrown(index_shards: i64, products: i64) -> bool {
    index_shards < MAX_SHARDS && products > index_shards * PRODUCTS_PER_SHARD * 3 / 2
}

/// A new index has no refreshes until it gets the [`serving_settings`].
pub fn loading_definition(shards: i64, with_replicas: bool) -> Value {
    let mut definition = definition();
    let settings = &mut definition["settings"];
    settings["number_of_shards"] = json!(shards);
    settings["refresh_interval"] = json!("-1");
    if !with_replicas {
        settings["number_of_replicas"] = json!(0);
        settings["auto_expand_replicas"] = json!("false");
    }
    definition
}

pub fn serving_settings() -> Value {
    let settings = &definition()["settings"];
    Value::from_iter(["auto_expand_replicas", "refresh_interval"].map(|key| (key, settings[key].clone())))
}

/// The number of shards is not part of the layout: [`loading_definition`] replaces it.
fn definition() -> Value {
    let text = |analyzer: &str| json!({"type": "text", "analyzer": analyzer, "norms": false});
    let analyzer = |filter: &str| json!({"tokenizer": "whitespace", "filter": [filter]});
    let keyword = json!({"type": "keyword"});
    let mut filters = json!({"joined": {"type": "shingle", "token_separator": "", "output_unigrams": false}});
    let mut analyzers = json!({"joined": analyzer("joined"), "reversed": analyzer("reverse")});
    let mut fields = json!({
        "id": keyword, "brand": keyword, "categories": keyword, "properties": keyword, "language": keyword, "completions": keyword,
        "digest": {"type": "keyword", "index": false}, "refused": {"type": "boolean"},
        "price_minor": {"type": "long"}, "weight": {"type": "float"},
        "name": text("whitespace"), "labels": text("whitespace"), "text": text("whitespace"),
        "name_parts": text("whitespace"), "text_parts": text("whitespace"),
        "joined": text("joined"), "text_reversed": text("reversed"),
    });
    for (code, language) in STEMMERS {
        filters[code] = json!({"type": "snowball", "language": language});
        analyzers[code] = analyzer(code);
        fields[format!("name_{code}")] = text(code);
        fields[format!("text_{code}")] = text(code);
    }
    json!({
        "settings": {
            "number_of_shards": 1, "auto_expand_replicas": "0-2", "refresh_interval": "1s",
            // What is not flushed is indexed again after a crash.
            "translog.flush_threshold_size": "16mb",
            // For so long a late write cannot bring back what was deleted.
            "gc_deletes": "10m",
            "analysis": {"filter": filters, "analyzer": analyzers},
        },
        "mappings": {"dynamic": "strict", "properties": fields},
    })
}

/// From what [`DOCUMENTS`] gives.
pub fn document(mut row: Value) -> Value {
    let spelled = row["spelled"].take();
    // Each field has its text once, or twice if it can be spelled in two ways.
    let [name, labels, description] = ["name", "labels", "description"].map(|key| {
        let spellings = [&row[key], &spelled[key]].into_iter().filter_map(Value::as_str);
        Vec::from_iter(BTreeSet::from_iter(spellings.map(str::to_owned)))
    });
    if let Some(fields) = row.as_object_mut() {
        fields.retain(|key, _| key != "description" && key != "spelled");
    }
    let short = [&name[..], &labels].concat();
    let words = short.iter().flat_map(|text| text.split_whitespace());
    let is_word = |word: &&str| word.len() > 1 && !word.starts_with(|first: char| first.is_ascii_digit());
    row["completions"] = json!(BTreeSet::from_iter(words.filter(is_word)));
    row["text"] = json!([&short[..], &description].concat());
    row["joined"] = json!(short);
    row["name"] = json!(name);
    row["labels"] = json!(labels);
    let language = row["language"].as_str().unwrap_or_default().to_owned();
    if has_stemmer(&language) {
        for field in ["name", "text"] {
            row[format!("{field}_{language}")] = row[field].clone();
        }
    }
    if COMPOUNDING.contains(&&*language) {
        row["text_reversed"] = row["text"].clone();
    }
    row
}

/// Turns a [`document`] into one that the mapping of [`PREVIOUS_LAYOUT`] accepts.
pub fn to_previous_layout(document: &mut Value) {
    if let Some(fields) = document.as_object_mut() {
        fields.retain(|key, _| key != "name_parts" && key != "text_parts");
    }
    if document.get("text_reversed").is_some() {
        document["name_reversed"] = document["name"].clone();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_layout_changes_only_on_purpose() {
        let sample = document(json!({"name": "ab 1", "labels": "cd", "description": "ef", "language": "de"}));
        let made_of = digest(json!([definition(), SOURCES, DOCUMENTS, sample]));
        let advice = "if the mapping or the documents differ, set LAYOUT to the new digest, which makes every shop rebuild \
            its index, and adapt PREVIOUS_LAYOUT and to_previous_layout to the last release";
        assert_eq!((LAYOUT, &*made_of), ("13980395", "3d099bc5"), "{advice}");
    }

    #[test]
    fn shards_follow_from_the_products_and_a_new_index_is_never_outgrown() {
        for (products, expected) in [
            (0, 1),
            (20_000_000, 1),
            (20_000_001, 2),
            (500_000_000, 25),
            (1 << 40, 1_024),
        ] {
            assert_eq!(shards(products), expected);
            assert!(!is_outgrown(expected, products));
        }
        assert!(!is_outgrown(1, 30_000_000) && is_outgrown(1, 30_000_001));
    }

    #[test]
    fn a_document_for_the_previous_layout_has_only_its_fields() {
        let mut written = document(json!({"name": "tasse", "language": "de", "name_parts": "a", "text_parts": ["a"]}));
        to_previous_layout(&mut written);
        assert_eq!((written.get("name_parts"), written.get("text_parts")), (None, None));
        assert_eq!(written["name_reversed"], json!(["tasse"]));
    }
}
