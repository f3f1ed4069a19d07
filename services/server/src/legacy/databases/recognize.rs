//! Decides whether a database is exactly what baa0d5db creates. The conversion would lose anything else.

use super::Schema;
use anyhow::{Result, ensure};
use sqlx::{AssertSqlSafe, PgConnection};
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Found {
    Legacy,
    /// The database has been converted, or was created by a later release.
    Current,
}

/// Fails with a list of the differences if the database is neither legacy nor current.
pub(super) async fn recognize(connection: &mut PgConnection, schema: &Schema) -> Result<Found> {
    let actual = objects(connection).await?;
    if first_current_migrations(schema).all(|line| actual.contains(&line)) {
        return Ok(Found::Current);
    }
    let expected = BTreeSet::from_iter(schema.legacy_objects.lines().map(str::to_owned));
    let unexpected = actual
        .difference(&expected)
        .map(|line| format!("  unexpected: {line}\n"));
    let missing = expected.difference(&actual).map(|line| format!("  missing: {line}\n"));
    let differences = String::from_iter(unexpected.chain(missing));
    ensure!(
        differences.is_empty(),
        "the database differs from the schema of baa0d5db:\n{differences}\
         Undo these changes, or move your own objects to another schema, and run the command again."
    );
    Ok(Found::Legacy)
}

/// The objects of the database and its applied migrations, in the format of [`Schema::legacy_objects`].
async fn objects(connection: &mut PgConnection) -> sqlx::Result<BTreeSet<String>> {
    let select = sqlx::query_scalar(include_str!("objects.sql"));
    let mut lines: Vec<String> = select.fetch_all(&mut *connection).await?;
    let select = sqlx::query_scalar(
        "select attrelid::regclass::text from pg_attribute join pg_class on oid = attrelid \
         where relnamespace = 'public'::regnamespace and relname ~ '^[a-z]+_migrations$' and attname = 'checksum'",
    );
    let tables: Vec<String> = select.fetch_all(&mut *connection).await?;
    for table in tables {
        let select = AssertSqlSafe(format!("select version, checksum from {table} where success"));
        let applied: Vec<(i64, Vec<u8>)> = sqlx::query_as(select).fetch_all(&mut *connection).await?;
        for (version, checksum) in applied {
            lines.push(migration_line(&table, version, &checksum));
        }
    }
    Ok(BTreeSet::from_iter(lines))
}

fn first_current_migrations(schema: &Schema) -> impl Iterator<Item = String> {
    schema.migrations.iter().filter_map(|(table, migrator)| {
        let migrator = migrator();
        let first = migrator.iter().next()?;
        Some(migration_line(table, first.version, &first.checksum))
    })
}

fn migration_line(table: &str, version: i64, checksum: &[u8]) -> String {
    let prefix = String::from_iter(checksum.iter().take(8).map(|byte| format!("{byte:02x}")));
    format!("migration {version} in {table} with checksum {prefix}")
}
