//! The page on retention names every table that a migration creates, and no other.

use crate::refuse;
use anyhow::{Result, ensure};
use regex::Regex;
use shop_compatibility::checkout;
use shop_compatibility::source::captured;
use std::collections::BTreeSet;

const PAGE: &str = "docs/retention.md";
/// A name that is formatted at run time, such as that of a month's partition, does not match.
const STATEMENT: &str = r"(?ix) \b(?:
    create \s+ (?:unlogged\s+)? (?:table|materialized\s+view) \s+ (?:if\s+not\s+exists\s+)? (?<created>\w+)
    | drop \s+ (?:table|materialized\s+view) \s+ (?:if\s+exists\s+)? (?<dropped>\w+)
    | alter \s+ table \s+ (?<old>\w+) \s+ rename \s+ to \s+ (?<new>\w+))";

/// The tables that exist after these statements.
fn tables(sql: &str) -> Result<BTreeSet<String>> {
    let (sql, mut tables) = (Regex::new("--.*")?.replace_all(sql, ""), BTreeSet::new());
    for found in Regex::new(STATEMENT)?.captures_iter(&sql) {
        if let Some(gone) = found.name("dropped").or(found.name("old")) {
            tables.remove(gone.as_str());
        }
        tables.extend(
            found
                .name("created")
                .or(found.name("new"))
                .map(|name| name.as_str().to_owned()),
        );
    }
    Ok(tables)
}

/// Tables are named in the first column of the page's tables.
fn problems(tables: &BTreeSet<String>, page: &str) -> Result<Vec<String>> {
    let first_column = captured(&Regex::new(r"(?m)^\|([^|]*)\|")?, page).concat();
    let named = BTreeSet::from_iter(captured(&Regex::new(r"`(\w+)`")?, &first_column));
    let missing = tables
        .difference(&named)
        .map(|table| format!("{PAGE} does not say how long the rows of `{table}` are kept"));
    let unknown = named
        .difference(tables)
        .map(|table| format!("{PAGE} names `{table}`, which no migration creates"));
    Ok(missing.chain(unknown).collect())
}

#[test]
fn the_retention_of_every_table_is_documented() -> Result<()> {
    let mut sql = String::new();
    for file in checkout::files("services")? {
        if let [_, _, "migrations", _] | [_, _, "shards", "migrations", _] = Vec::from_iter(file.split('/'))[..] {
            sql += &(checkout::read(&file)? + "\n");
        }
    }
    let tables = tables(&sql)?;
    ensure!(tables.contains("orders"), "the migrations were not found");
    refuse(&problems(&tables, &checkout::read(PAGE)?)?)
}

#[test]
fn a_new_table_without_a_retention_is_rejected() -> Result<()> {
    let sql = "create table kept (); -- create table commented
        CREATE UNLOGGED TABLE IF NOT EXISTS added (); execute format('create table %I ()', month);
        create table first (); alter table first rename to second; drop table second;";
    let found = problems(&tables(sql)?, "| `kept`, `second` | Like `added` |\n")?;
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(
        found[0].contains("rows of `added`") && found[1].contains("names `second`"),
        "{found:?}"
    );
    Ok(())
}
