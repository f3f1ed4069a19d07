//! Spans of what a request asks of a database: one for a statement of its own, one for a whole transaction. They include
//! the wait for a connection, and hold no parameter.

use crate::Pool;
use shop_kit_telemetry::trace::{Span, SpanContext};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::fmt::{self, Display};

impl Pool {
    /// Empty outside of a request.
    pub fn span(&self, name: impl Display) -> Span {
        let mut span = Span::client(name);
        if span.context().is_some() {
            let database = self.tier().split('/').nth(1).unwrap_or_default();
            span.set("db.system.name", "postgresql");
            span.set("db.namespace", database.to_owned());
        }
        span.shard(self.shard())
    }
}

/// The column `traceparent` of work that is done later.
pub fn traceparent(row: &PgRow) -> sqlx::Result<Option<SpanContext>> {
    let text: Option<&str> = row.try_get("traceparent")?;
    Ok(text.and_then(SpanContext::parse))
}

pub(crate) fn fail(span: &mut Span, error: &sqlx::Error) {
    match error.as_database_error().and_then(|error| error.code()) {
        Some(code) => span.fail(code.into_owned(), error),
        None => span.fail("_OTHER", error),
    }
}

/// A statement in a few words: the comment it begins with, or its first operation and table.
pub(crate) struct Summary<'a>(pub &'a str);

impl Display for Summary<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((comment, _)) = self.0.strip_prefix("/* ").and_then(|rest| rest.split_once(" */")) {
            return formatter.write_str(comment);
        }
        let mut words = self.0.split([' ', '\n', '(', ')', ',']).filter(|word| !word.is_empty());
        let operation = words.find(|word| ["select", "insert", "update", "delete"].contains(word));
        formatter.write_str(operation.unwrap_or("postgresql"))?;
        let table = match operation {
            Some("update") => words.next(),
            _ => words.skip_while(|word| !["from", "into"].contains(word)).nth(1),
        };
        match table {
            None | Some("select") => Ok(()),
            Some(table) => write!(formatter, " {table}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statement_is_named_by_operation_and_table() {
        for (statement, summary) in [
            ("select id, name from users where email = $1", "select users"),
            (
                "with new as (insert into carts(id) values ($1)) select 1",
                "insert carts",
            ),
            ("update orders set a = b from other", "update orders"),
            ("select now()", "select"),
            ("/* insert orders */ with a as (select from b)", "insert orders"),
            ("vacuum", "postgresql"),
        ] {
            assert_eq!(Summary(statement).to_string(), summary);
        }
    }
}
