//! From what somebody typed to a `tsquery`. The index has words as they are written; their other forms, compounds and typos
//! are resolved here, in the catalogue's vocabulary. See docs/decisions/search.md.

use shop_kit_postgres::{StoreError, Transaction};
use sqlx::Row;
use sqlx::postgres::PgRow;

/// A shorter beginning would find too much.
pub(super) const MIN_PREFIX: usize = 3;

/// Both are empty if nothing is to be found.
pub(super) struct Words {
    pub matching: String,
    /// Any of the words as they were typed: those rank higher.
    pub typed: String,
}

/// A phrase, or what stands between spaces.
pub(super) struct Term<'a> {
    pub text: &'a str,
    pub is_phrase: bool,
    pub is_excluded: bool,
    words: Vec<Word>,
}

struct Word {
    typed: String,
    is_stop: bool,
    forms: Vec<String>,
    alike: Vec<String>,
}

pub(super) async fn expand(transaction: &mut Transaction, text: &str) -> Result<Words, StoreError> {
    let mut terms = terms(text);
    let select = sqlx::query(include_str!("words.sql")).bind(Vec::from_iter(terms.iter().map(|term| term.text)));
    let read = |row: &PgRow| {
        let word = Word {
            typed: row.try_get("typed")?,
            is_stop: row.try_get("is_stop")?,
            forms: row.try_get("forms")?,
            alike: row.try_get("alike")?,
        };
        Ok((row.try_get::<i64, _>("term")?, word))
    };
    for (term, word) in transaction.fetch_all(select, read).await? {
        terms[term as usize - 1].words.push(word);
    }
    terms.retain(|term| !term.words.is_empty());
    let is_or = |term: &Term| term.text == "or" && !term.is_phrase && terms.len() > 2;
    let [strict, mut matching] = [true, false].map(|with_stop_words| {
        let alternatives = terms.split(is_or).filter(|all| !all.is_empty());
        let alternatives: Option<Vec<_>> = alternatives.map(|all| all_of(all, with_stop_words)).collect();
        alternatives.unwrap_or_default().join(" | ")
    });
    // "Down jacket" means it, "shoes for running" does not. With `exists` the planner would walk the table.
    let found = sqlx::query(
        "select count(*) > 0 from products where published and search @@ (select to_tsquery('simple', $1))",
    );
    if strict != matching && transaction.fetch_one(found.bind(&strict), |row| row.try_get(0)).await? {
        matching = strict;
    }
    Ok(Words {
        matching,
        typed: joined(wanted(&terms).map(|word| &word.typed), " | "),
    })
}

pub(super) fn terms(mut rest: &str) -> Vec<Term<'_>> {
    let mut terms = Vec::new();
    while !rest.is_empty() {
        let excluded = rest.strip_prefix('-');
        rest = excluded.unwrap_or(rest);
        let phrase = rest.strip_prefix('"').and_then(|rest| rest.split_once('"'));
        let (text, after) = phrase.or(rest.split_once(' ')).unwrap_or((rest, ""));
        terms.push(Term {
            text,
            is_phrase: phrase.is_some(),
            is_excluded: excluded.is_some(),
            words: Vec::new(),
        });
        rest = after.trim_start();
    }
    terms
}

fn wanted<'a>(terms: &'a [Term]) -> impl Iterator<Item = &'a Word> {
    terms
        .iter()
        .filter(|term| !term.is_excluded)
        .flat_map(|term| &term.words)
}

/// `None` if they only exclude: that would rank the whole catalogue.
fn all_of(terms: &[Term], with_stop_words: bool) -> Option<String> {
    wanted(terms).next()?;
    let (has_others, mut parts) = (wanted(terms).any(|word| !word.is_stop), Vec::new());
    for term in terms {
        let phrase = joined(term.words.iter().map(|word| &word.typed), " <-> ");
        match &term.words[..] {
            [word] if term.is_excluded => {
                parts.push(format!("!({})", joined(word.forms.iter().chain([&word.typed]), " | ")))
            }
            _ if term.is_excluded => parts.push(format!("!({phrase})")),
            _ if term.is_phrase => parts.push(phrase),
            // Not in descriptions, which have the weight C.
            [word] if word.is_stop && has_others => parts.extend(with_stop_words.then(|| format!("{phrase}:ABD"))),
            words => parts.extend(words.iter().map(any_form)),
        }
    }
    Some(parts.join(" & "))
}

fn any_form(word: &Word) -> String {
    let others = word
        .forms
        .iter()
        .chain(&word.alike)
        .filter(|other| **other != word.typed);
    let prefix = if word.typed.chars().count() >= MIN_PREFIX {
        ":*"
    } else {
        ""
    };
    format!("({}{prefix})", joined(others.chain([&word.typed]), " | "))
}

/// Folded words have neither quotes nor backslashes.
fn joined<'a>(words: impl Iterator<Item = &'a String>, operator: &str) -> String {
    Vec::from_iter(words.map(|word| format!("'{word}'"))).join(operator)
}

/// The vocabulary also has the words of withdrawn products, so each completion is tried.
pub(super) async fn complete(transaction: &mut Transaction, text: &str) -> Result<Vec<String>, StoreError> {
    let select = sqlx::query(
        "select before || word from ( \
             select regexp_replace(part[1], ' +', ' ', 'g') as before, word \
             from regexp_match(product_fold($1), '^(.* |)([^ ]{2,})$') as part, lateral ( \
                 select distinct word from product_words \
                 where word >= part[2] and word < part[2] || chr(1114111) order by word limit 200) as words \
             order by length(word), word limit 30) as candidates \
         where exists (select from products where published and search @@ plainto_tsquery('simple', before || word) offset 0) \
         limit 8",
    );
    transaction.fetch_all(select.bind(text), |row| row.try_get(0)).await
}
