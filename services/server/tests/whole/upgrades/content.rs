//! All rows of a shop's databases, for a comparison before and after a migration.

use crate::datastores::Datastores;
use anyhow::{Result, ensure};
use serde_json::{Map, Value};
use shop_contract::database;
use sqlx::AssertSqlSafe;
use sqlx::types::Json;
use std::collections::BTreeMap;

pub type Row = Map<String, Value>;

/// Partitions are read through their parent, because a migration may partition a table.
const TABLES: &str = "select relname::text from pg_class \
    where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition";
const SEQUENCES: &str = "(select sequencename, last_value from pg_sequences)";

/// The rows by table. The values of the sequences appear as the table `sequences`.
#[derive(Debug, PartialEq)]
pub struct Content(pub BTreeMap<String, Vec<Row>>);

impl Content {
    pub async fn read(datastores: &Datastores) -> Result<Self> {
        let mut content = BTreeMap::<String, Vec<Row>>::new();
        for name in database::ALL {
            let mut connection = datastores.connect(name).await?;
            let tables: Vec<String> = sqlx::query_scalar(TABLES).fetch_all(&mut connection).await?;
            let sources = tables.iter().map(|table| (table.as_str(), table.as_str()));
            for (table, source) in sources.chain([("sequences", SEQUENCES)]) {
                let select = AssertSqlSafe(format!("select to_jsonb(source) from {source} as source order by 1"));
                let rows: Vec<Json<Row>> = sqlx::query_scalar(select).fetch_all(&mut connection).await?;
                let rows = rows.into_iter().map(|Json(row)| row);
                content.entry(table.to_owned()).or_default().extend(rows);
            }
        }
        Ok(Self(content))
    }

    /// Fails unless every row is in `after` with the same values. New tables and columns are allowed.
    pub fn is_kept_in(&self, mut after: Self) -> Result<()> {
        let has_orders = self.0.get("orders").is_some_and(|rows| !rows.is_empty());
        ensure!(has_orders, "the databases had no orders to compare");
        let mut problems = Vec::new();
        for (table, rows) in &self.0 {
            let Some(mut others) = after.0.remove(table) else {
                problems.push(format!("the table {table} is missing"));
                continue;
            };
            for row in rows {
                let is_same = |other: &Row| row.iter().all(|(column, value)| other.get(column) == Some(value));
                match others.iter().position(is_same) {
                    Some(index) => drop(others.swap_remove(index)),
                    None => problems.push(format!("{table} has lost {}", Value::from(row.clone()))),
                }
            }
            if !may_gain_rows(table) {
                let gained = others.into_iter().map(Value::from);
                problems.extend(gained.map(|row| format!("{table} has gained {row}")));
            }
        }
        ensure!(problems.is_empty(), "the data has changed:\n{}", problems.join("\n"));
        Ok(())
    }
}

/// A migration copies the idempotency keys of staff in `order_idempotency`.
fn may_gain_rows(table: &str) -> bool {
    table.ends_with("_migrations") || ["sequences", "order_idempotency"].contains(&table)
}
