//! From what somebody typed to a query of OpenSearch. A score depends on the query and the document alone, not on the statistics
//! of an index: it is the same on each member and after a rebuild, so that pages can be read by key.

use super::layout::has_stemmer;
use crate::search::variants::{self, Lookup, Variants};
use crate::search::words::{MIN_PREFIX, Term};
use serde::Deserialize;
use serde_json::{Value, json};

/// A shorter end of a compound would find too much.
const MIN_SUFFIX: usize = 4;
/// The engine splits a longer word into several.
const MAX_TOKEN: usize = 255;
/// Looking for typos is costly, and nobody must be able to make the engine seem away.
const MAX_WORDS_WITH_TYPOS: usize = 8;
/// Keeps a query below the engine's limit of 1,024 clauses.
const MAX_WORDS_WITH_SPLITS: usize = 4;
/// The score of a word inside another, by field. A whole word in the name gets more than twice as much.
const PARTS: [(&str, f32); 2] = [("name", 2.5), ("text", 0.5)];

/// What `context.sql` gives.
#[derive(Deserialize)]
pub(super) struct Context {
    pub live: Option<String>,
    pub is_behind: bool,
    languages: Vec<String>,
    pub words: Vec<Word>,
    synonyms: Vec<Vec<String>>,
}

#[derive(Deserialize)]
pub(super) struct Word {
    /// The position of its [`Term`].
    term: usize,
    pub text: String,
    /// A product has or had it.
    is_known: bool,
    is_stop: bool,
    variants: Variants,
}

#[derive(Clone, Copy, PartialEq)]
enum Reading {
    AsTyped,
    WithoutStopWords,
    TyposInUnknownWords,
    TyposInAllWords,
}

impl Context {
    /// The strictest first; the first that finds something counts. There is at least one.
    pub fn readings(&self, terms: &[Term]) -> Vec<Value> {
        let is_or = |word: &Word| terms[word.term].text == "or" && !terms[word.term].is_phrase && terms.len() > 2;
        let read = |reading| {
            let alternatives = self.words.split(is_or).filter(|words| !words.is_empty());
            let alternatives: Option<Vec<_>> = alternatives.map(|words| self.all_of(words, terms, reading)).collect();
            best_of(alternatives.unwrap_or_default())
        };
        let mut readings = Vec::from(
            [
                Reading::AsTyped,
                Reading::WithoutStopWords,
                Reading::TyposInUnknownWords,
                Reading::TyposInAllWords,
            ]
            .map(read),
        );
        readings.dedup();
        readings
    }

    /// `None` if they only exclude.
    fn all_of(&self, words: &[Word], terms: &[Term], reading: Reading) -> Option<Value> {
        let is_plain = |word: &Word| !terms[word.term].is_phrase && !terms[word.term].is_excluded;
        let has_others = words.iter().any(|word| !word.is_stop && !terms[word.term].is_excluded);
        let stands_alone = |word: &Word| words.iter().filter(|other| other.term == word.term).count() == 1;
        let one = |word: &Word| match word.is_stop && has_others && stands_alone(word) {
            true => (reading == Reading::AsTyped)
                .then(|| scored(1.0, vec![phrase("name", &word.text), phrase("labels", &word.text)])),
            false => Some(self.word(word, reading)),
        };
        let (mut must, mut must_not) = (Vec::new(), Vec::new());
        for mut run in words.chunk_by(|one, next| one.term == next.term || (is_plain(one) && is_plain(next))) {
            let (term, text) = (&terms[run[0].term], joined(run));
            if term.is_excluded {
                must_not.extend(self.forms("text", &text));
                must_not.extend(otherwise_written("text", run));
            } else if term.is_phrase {
                must.push(by_field(|field| {
                    [vec![phrase(field, &text)], otherwise_written(field, run)].concat()
                }));
            }
            while run.first().is_some_and(is_plain) {
                let (length, synonyms) = self.synonyms_at(run);
                let typed = Vec::from_iter(run[..length].iter().filter_map(one));
                if synonyms.is_empty() || typed.is_empty() {
                    must.extend(typed);
                } else {
                    let others = by_field(|field| synonyms.iter().flat_map(|other| self.forms(field, other)).collect());
                    must.push(best_of(vec![json!({"bool": {"must": typed}}), others]));
                }
                run = &run[length..];
            }
        }
        (!must.is_empty()).then(|| json!({"bool": {"must": must, "must_not": must_not}}))
    }

    /// The length of the longest beginning that has synonyms, and those.
    fn synonyms_at(&self, words: &[Word]) -> (usize, Vec<&String>) {
        let of = |length| {
            let text = joined(&words[..length]);
            let groups = self.synonyms.iter().filter(|group| group.contains(&text));
            (length, Vec::from_iter(groups.flatten().filter(|other| **other != text)))
        };
        let longest = (1..=words.len()).rev().map(of).find(|(_, others)| !others.is_empty());
        longest.unwrap_or((1, Vec::new()))
    }

    fn word(&self, word: &Word, reading: Reading) -> Value {
        let fuzziness = if word.is_known || self.words.len() > MAX_WORDS_WITH_TYPOS / 2 {
            "1"
        } else {
            "AUTO:1,9"
        };
        let is_doubted =
            reading == Reading::TyposInAllWords || (reading == Reading::TyposInUnknownWords && !word.is_known);
        let mut partly = Vec::new();
        for (field, score) in PARTS {
            partly.push(scored(score, inside(field, word)));
            if self.words.len() <= MAX_WORDS_WITH_SPLITS {
                partly.push(scored(score / 2.0, split_in_two(field, word)));
            }
        }
        let spelled = &word.variants.spelled;
        let (word, length) = (&*word.text, word.text.chars().count());
        // With a typo, the shortest words could be anything: others have to narrow that down.
        let shortest = if self.words.len() > 2 { 1 } else { 3 };
        let is_number = word.starts_with(|first: char| first.is_ascii_digit());
        let alike = by_field(|field| {
            let mut any = self.forms(field, word);
            if length >= MIN_PREFIX {
                // The prefix finds the word itself, and every further clause costs time for each match.
                any.retain(|it| *it != phrase(field, word) || word.len() > MAX_TOKEN);
                any.push(json!({"prefix": {field: word}}));
            }
            any.extend(spelled.iter().map(|spelled| json!({"prefix": {field: spelled}})));
            if length >= MIN_SUFFIX && !is_number && field == "text" {
                any.push(json!({"prefix": {"text_reversed": String::from_iter(word.chars().rev())}}));
            }
            if is_doubted
                && self.words.len() <= MAX_WORDS_WITH_TYPOS
                && !is_number
                && (shortest..=30).contains(&length)
                && field != "labels"
            {
                any.push(
                    json!({"fuzzy": {field: {"value": word, "fuzziness": fuzziness, "rewrite": "constant_score"}}}),
                );
                any.push(json!({"term": {"joined": word}}));
            }
            any
        });
        let whole = spelled
            .as_deref()
            .into_iter()
            .chain([word])
            .map(|word| phrase("text", word));
        let found = best_of([alike].into_iter().chain(partly).collect());
        json!({"bool": {"must": found, "should": scored(1.0, whole.collect())}})
    }

    /// As it is written, and by its stems in the catalogue's languages.
    fn forms(&self, field: &str, text: &str) -> Vec<Value> {
        let languages = self
            .languages
            .iter()
            .filter(|code| field != "labels" && has_stemmer(code));
        let stems = languages.map(|code| phrase(&format!("{field}_{code}"), text));
        stems.chain([phrase(field, text)]).collect()
    }
}

pub(super) fn joined(words: &[Word]) -> String {
    Vec::from_iter(words.iter().map(|word| &*word.text)).join(" ")
}

/// Alternatives that find a word inside other words of the field `name` or `text`.
fn inside(field: &str, word: &Word) -> Vec<Value> {
    let (parts, lookups) = (format!("{field}_parts"), word.variants.any_of(&word.text));
    // The parts include the words that adjoin a script without spaces.
    let adjoining = variants::word(&word.text);
    let any = lookups.iter().chain([&adjoining]).map(|lookup| look_up(&parts, lookup));
    any.chain(unspaced(field, word)).collect()
}

fn split_in_two(field: &str, word: &Word) -> Vec<Value> {
    let parts = format!("{field}_parts");
    let both = |words: [Lookup; 2]| json!({"bool": {"must": words.map(|word| look_up(&parts, &word))}});
    word.variants.splits().into_iter().map(both).collect()
}

/// `None` unless the word has letters of a script without spaces.
fn unspaced(field: &str, word: &Word) -> Option<Value> {
    let parts = format!("{field}_parts");
    let anywhere = |piece: &Lookup| json!({"bool": {"should": [look_up(&parts, piece), look_up(field, piece)]}});
    let pieces = Vec::from_iter(word.variants.all_of().iter().map(anywhere));
    (!pieces.is_empty()).then(|| json!({"bool": {"must": pieces}}))
}

/// Alternatives to a phrase: its other spelling, and its words anywhere in text without spaces.
fn otherwise_written(field: &str, words: &[Word]) -> Vec<Value> {
    let mut any = Vec::new();
    if words.iter().any(|word| word.variants.spelled.is_some()) {
        let spelled = words
            .iter()
            .map(|word| word.variants.spelled.as_deref().unwrap_or(&word.text));
        any.push(phrase(field, &Vec::from_iter(spelled).join(" ")));
    }
    if field != "labels" && words.iter().any(|word| unspaced(field, word).is_some()) {
        let anywhere = |word: &Word| unspaced(field, word).unwrap_or_else(|| phrase(field, &word.text));
        any.push(json!({"bool": {"must": Vec::from_iter(words.iter().map(anywhere))}}));
    }
    any
}

fn look_up(field: &str, lookup: &Lookup) -> Value {
    match lookup {
        Lookup::Phrase(lexemes) => phrase(field, lexemes),
        Lookup::Prefix(beginning) => json!({"prefix": {field: beginning}}),
    }
}

fn by_field(any: impl Fn(&str) -> Vec<Value>) -> Value {
    let fields = [("name", 8.0), ("labels", 3.0), ("text", 1.0)];
    best_of(fields.map(|(field, score)| scored(score, any(field))).into())
}

fn scored(score: f32, any: Vec<Value>) -> Value {
    // A `bool` query without clauses would match every product.
    if any.is_empty() {
        return best_of(any);
    }
    json!({"constant_score": {"boost": score, "filter": {"bool": {"should": any}}}})
}

fn best_of(mut queries: Vec<Value>) -> Value {
    queries.retain(|it| it.get("match_none").is_none());
    match queries.is_empty() {
        true => json!({"match_none": {}}),
        false => json!({"dis_max": {"queries": queries}}),
    }
}

fn phrase(field: &str, text: &str) -> Value {
    json!({"match_phrase": {field: text}})
}
