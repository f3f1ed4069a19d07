//! One table or one customer of a point, step by step for `kubectl shop restore`.

use super::beside::{self, DEFINITION};
use super::repository::Repository;
use super::sql;
use anyhow::Result;

pub const BRING: &str = include_str!("sql/bring.sql");
const DESCRIPTIONS: &str = include_str!("sql/descriptions.sql");

/// `overwrite` has columns, with commas between them. `count` and `apply` print a line for each table.
pub fn run(repository: &Repository, step: &str, point: &str, selection: &str, overwrite: &str) -> Result<()> {
    let id = format!("{point} {selection}");
    let end = match step {
        "load" => return beside::load(repository, point, selection, &id, || true),
        "discard" => return beside::lock().and_then(|_lock| beside::discard(repository, selection)),
        "apply" => "commit",
        _ => "rollback",
    };
    let _lock = beside::lock()?;
    let selected = selection.split_once(':').unwrap_or_default();
    let variables = [
        selected,
        ("id", &id),
        ("overwrite", overwrite),
        ("definition", DEFINITION),
    ];
    let script = ["begin;\n", BRING, DESCRIPTIONS, include_str!("sql/rows.sql"), end].concat();
    print!("{}", sql(repository.database(), &variables, &script)?);
    Ok(())
}

#[cfg(test)]
mod tests;
