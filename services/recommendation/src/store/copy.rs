//! Copies rows of any table from `catalog` to `analytics` by its primary key. A key travels as a JSON object, and a row as the
//! text of its composite type, which fails to parse while only one of the databases has been migrated.

use shop_kit_postgres::{StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::{BTreeSet, HashSet};

/// The tables that are transferred, in order. `recommendation_best_sellers` is not among them, because its trigger derives it
/// from the copied sales.
pub const TABLES: [&str; 17] = [
    "analytics_clicks",
    "analytics_cohorts",
    "analytics_customers",
    "analytics_funnel",
    "analytics_refunds",
    "analytics_sales",
    "recommendation_former_users",
    "recommendation_inbox",
    "recommendation_items",
    "recommendation_neighbours",
    "recommendation_offsets",
    "recommendation_pairs",
    "recommendation_recent",
    "recommendation_sales",
    "recommendation_set_aside",
    "recommendation_training",
    "recommendation_viewed",
];

/// A table as `catalog` describes it.
pub struct Table {
    pub name: String,
    /// An estimate.
    pub rows: i64,
    /// Whether its changes are logged.
    pub is_logged: bool,
    columns: Vec<String>,
    /// The name and the type of each column of the primary key.
    key: Vec<(String, String)>,
}

/// The result of [`Table::copy_range`].
pub struct Range {
    pub rows: usize,
    /// The keys of the rows that `analytics` lacked, had in another version, or should not have had.
    pub corrected: Vec<String>,
    pub next: Next,
}

pub enum Next {
    After(String),
    /// `analytics` has more surplus rows in this range.
    Again,
    End,
}

/// Describes the [`TABLES`], in their order.
pub async fn describe(catalog: &mut Transaction) -> Result<Vec<Table>, StoreError> {
    let select = sqlx::query(
        "select name, greatest(reltuples, 0)::bigint as rows, \
             exists (select from pg_trigger where tgrelid = indrelid and tgname = 'recommendation_log') as is_logged, \
             array(select attname::text from pg_attribute where attrelid = indrelid and attnum > 0 and not attisdropped \
                 order by attnum) as columns, key.* \
         from unnest($1::text[]) with ordinality as listed (name, place) join pg_class on pg_class.oid = name::regclass \
         join pg_index on indrelid = pg_class.oid and indisprimary cross join lateral ( \
             select array_agg(attname::text order by part) as names, array_agg(format_type(atttypid, atttypmod) order by part) as types \
             from unnest(indkey::smallint[]) with ordinality as parts (number, part) \
             join pg_attribute on attrelid = indrelid and attnum = number) as key order by place",
    );
    let read = |row: &PgRow| {
        let (names, types): (Vec<String>, Vec<String>) = (row.try_get("names")?, row.try_get("types")?);
        Ok(Table {
            name: row.try_get("name")?,
            rows: row.try_get("rows")?,
            is_logged: row.try_get("is_logged")?,
            columns: row.try_get("columns")?,
            key: names.into_iter().zip(types).collect(),
        })
    };
    catalog.fetch_all(select.bind(&TABLES[..]), read).await
}

impl Table {
    /// How many rows one statement may carry, where ordinary tables allow `limit`.
    pub fn batch(&self, limit: usize) -> usize {
        match self.name.as_str() {
            // A row holds a whole Kafka record.
            "recommendation_set_aside" => limit.min(20),
            "recommendation_neighbours" => limit.min(1_000),
            _ => limit,
        }
    }

    /// Creates the triggers that log the table's changes and refuse them once it is frozen. This waits for open writers.
    pub async fn log_changes(&self, catalog: &mut Transaction) -> Result<(), StoreError> {
        let (name, key) = (&self.name, self.key_list(|column, _| format!("'{column}'")));
        // The first lock waits until autovacuum gives way, and blocks no writer. The second does, so it is given up sooner.
        let create = format!(
            "set local lock_timeout = '2s'; lock table {name} in share update exclusive mode; set local lock_timeout = '500ms'; \
             create or replace trigger recommendation_frozen before insert or update or delete or truncate on {name} \
                 for each statement execute function recommendation_refuse_when_frozen(); \
             create trigger recommendation_log after insert or update or delete on {name} \
                 for each row execute function recommendation_log_change({key})"
        );
        catalog.execute(AssertSqlSafe(create)).await.map(drop)
    }

    /// Gives these keys the rows in `analytics` that they have in `catalog` now. Returns the keys that had to be corrected.
    pub async fn copy_keys(
        &self,
        catalog: &mut Transaction,
        analytics: &mut Transaction,
        keys: &[&str],
    ) -> Result<Vec<String>, StoreError> {
        if keys.is_empty() {
            return Ok(Vec::new());
        }
        let (name, stored) = (&self.name, self.key_of("stored"));
        let select = query(format!(
            "select given, (select stored::text from {name} as stored where ({stored}) = ({})) from unnest($1::text[]) as given",
            self.key_from("given")
        ));
        let read = |row: &PgRow| Ok((row.try_get::<String, _>(0)?, row.try_get::<Option<String>, _>(1)?));
        let (mut rows, mut gone) = (BTreeSet::new(), Vec::new());
        for (key, row) in catalog.fetch_all(select.bind(keys), read).await? {
            match row {
                Some(row) => _ = rows.insert(row),
                None => gone.push(key),
            }
        }
        let mut corrected = self.store(analytics, Vec::from_iter(rows)).await?;
        if !gone.is_empty() {
            let delete = query(format!(
                "delete from {name} as stored using unnest($1::text[]) as given where ({stored}) = ({}) returning given",
                self.key_from("given")
            ));
            corrected.extend(analytics.fetch_all(delete.bind(gone), first_text).await?);
        }
        Ok(corrected)
    }

    /// Makes the next `limit` rows after the key `after` equal in both databases.
    pub async fn copy_range(
        &self,
        catalog: &mut Transaction,
        analytics: &mut Transaction,
        after: Option<&str>,
        limit: usize,
    ) -> Result<Range, StoreError> {
        let select = self.select_range("stored::text", after, None, limit);
        let read = |row: &PgRow| Ok((row.try_get::<String, _>(0)?, row.try_get::<String, _>(1)?));
        let (keys, rows): (Vec<_>, Vec<_>) = catalog.fetch_all(select, read).await?.into_iter().unzip();
        let last = keys.get(limit - 1);

        // The databases may sort text differently, so a row is deleted only after `catalog` has been asked for its key.
        let select = self.select_range("true", after, last.map(String::as_str), 2 * limit);
        let present = analytics.fetch_all(select, first_text).await?;
        let expected: HashSet<&String> = keys.iter().collect();
        let surplus = Vec::from_iter(present.iter().filter(|it| !expected.contains(it)).map(String::as_str));
        let mut corrected = self.copy_keys(catalog, analytics, &surplus).await?;
        let next = match last {
            _ if present.len() == 2 * limit && !corrected.is_empty() => Next::Again,
            Some(last) => Next::After(last.clone()),
            None => Next::End,
        };
        corrected.extend(self.store(analytics, rows).await?);
        Ok(Range {
            rows: keys.len(),
            corrected,
            next,
        })
    }

    /// Writes the rows that `analytics` lacks or has in another version, and returns their keys.
    async fn store(&self, analytics: &mut Transaction, rows: Vec<String>) -> Result<Vec<String>, StoreError> {
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let (name, key) = (&self.name, self.key_list(|column, _| format!("\"{column}\"")));
        let assignments = self.columns.iter().map(|it| format!("\"{it}\" = excluded.\"{it}\""));
        let upsert = query(format!(
            "insert into {name} as stored select given.* from unnest($1::text[]::{name}[]) as given where not exists ( \
                 select from {name} as same where ({}) = ({}) and row(same.*) is not distinct from row(given.*) offset 0) \
             on conflict ({key}) do update set {} returning {}",
            self.key_of("same"),
            self.key_of("given"),
            Vec::from_iter(assignments).join(", "),
            self.key_as_text()
        ));
        analytics.fetch_all(upsert.bind(rows), first_text).await
    }

    /// Selects the key and `value` of the rows after one key, up to and including another.
    fn select_range(&self, value: &str, after: Option<&str>, through: Option<&str>, limit: usize) -> Statement {
        let (name, key) = (&self.name, self.key_of("stored"));
        let bound = |given: Option<&str>, operator: &str, parameter: &str| match given {
            Some(_) => format!("({key}) {operator} ({})", self.key_from(parameter)),
            None => format!("{parameter}::text is null"),
        };
        let select = query(format!(
            "select {}, {value} from {name} as stored where {} and {} order by {key} limit {limit}",
            self.key_as_text(),
            bound(after, ">", "$1"),
            bound(through, "<=", "$2")
        ));
        select.bind(after).bind(through)
    }

    fn key_list(&self, item: impl Fn(&str, &str) -> String) -> String {
        Vec::from_iter(self.key.iter().map(|(column, kind)| item(column, kind))).join(", ")
    }

    fn key_of(&self, alias: &str) -> String {
        self.key_list(|column, _| format!("{alias}.\"{column}\""))
    }

    /// The values of the key that the SQL expression `text` holds as JSON.
    fn key_from(&self, text: &str) -> String {
        self.key_list(|column, kind| format!("({text}::jsonb ->> '{column}')::{kind}"))
    }

    /// The key of the row `stored` as JSON.
    fn key_as_text(&self) -> String {
        let fields = self.key_list(|column, _| format!("'{column}', stored.\"{column}\""));
        format!("jsonb_build_object({fields})::text")
    }
}

type Statement = Query<'static, Postgres, PgArguments>;

/// The names in `text` come from [`TABLES`] and from this service's migrations.
fn query(text: String) -> Statement {
    sqlx::query(AssertSqlSafe(text))
}

fn first_text(row: &PgRow) -> sqlx::Result<String> {
    row.try_get(0)
}
