//! Shortens the descriptions in the installed CRD. Client-side `kubectl apply` copies the whole CRD into an annotation,
//! and the annotations of an object are limited to 256 KiB.

use serde_json::Value;
use shop_contract::database::ANALYTICS;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// A description that occurs this often belongs to a type that most components have, such as `resources`. The
/// fields of a database occur six times.
const COMMON: usize = 7;

/// A repeated description stays complete where it is nearest to the root. Its other occurrences keep their first
/// sentence, or are removed if the description is common. In `status`, only the direct fields stay described.
pub fn abridge(root: &mut Value) {
    let descriptions = descriptions(root);
    let mut counts = BTreeMap::<&str, usize>::new();
    for (_, text) in &descriptions {
        *counts.entry(text).or_default() += 1;
    }
    let mut kept = BTreeSet::new();
    for (pointer, text) in &descriptions {
        let Some(Value::Object(schema)) = root.pointer_mut(pointer) else {
            continue;
        };
        let in_status = pointer.strip_prefix("/properties/status/properties/");
        let is_first = kept.insert(text);
        if in_status.is_some_and(|field| field.contains('/')) || (!is_first && counts[text.as_str()] >= COMMON) {
            schema.remove("description");
        } else if !is_first {
            schema.insert("description".into(), first_sentence(text).into());
        }
    }
}

/// The JSON pointer and the description of each schema that has one, in breadth-first order.
fn descriptions(root: &Value) -> Vec<(String, String)> {
    let (mut found, mut queue) = (Vec::new(), VecDeque::from([(String::new(), root)]));
    while let Some((pointer, schema)) = queue.pop_front() {
        // The fields are sorted here so that the result does not depend on the features of `serde_json`. Few shops have
        // the database `analytics`, so `catalog` keeps the descriptions that they share.
        let mut fields = Vec::from_iter(schema["properties"].as_object().into_iter().flatten());
        fields.sort_by_key(|(name, _)| (*name == ANALYTICS, *name));
        for (name, field) in fields {
            queue.push_back((format!("{pointer}/properties/{name}"), field));
        }
        for keyword in ["items", "additionalProperties"] {
            queue.extend(schema.get(keyword).map(|inner| (format!("{pointer}/{keyword}"), inner)));
        }
        found.extend(schema["description"].as_str().map(|text| (pointer, text.to_owned())));
    }
    found
}

fn first_sentence(text: &str) -> String {
    let words = Vec::from_iter(text.split_whitespace());
    let mut sentences = words.split_inclusive(|word| word.ends_with('.'));
    sentences.next().unwrap_or_default().join(" ")
}
