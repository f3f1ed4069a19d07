//! Counts over everything a filter finds, in one statement that reads the matching rows once. Where there are more
//! than can be read while a customer waits, a sample of the table's pages is read and the counts are estimated from it.

use super::Filter;
use super::filter::{Conditions, MANY, NO_WALK};
use super::postgres::TIMEOUT;
use serde_json::Value;
use shop_contract::api::product::{FacetCount, Facets, PriceBand};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{QueryBuilder, Row};

/// Values returned per property.
pub(super) const MAX_VALUES: usize = 20;
/// Attribute values read at most.
pub(super) const MAX_ATTRIBUTE_VALUES: usize = 1_000;
/// Where price bands begin, in minor units.
pub(super) const BANDS: [i64; 8] = [0, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000];

pub(super) async fn count(pool: Pool, filter: Filter) -> Result<Facets, StoreError> {
    let mut transaction = pool.begin_read_only(TIMEOUT).await?;
    let conditions = Conditions::of(&mut transaction, &filter).await?;
    if conditions.are_inverted() {
        transaction.execute(NO_WALK).await?;
    }
    if !conditions.find_too_many(&mut transaction).await? {
        return Ok(facets(read(&mut transaction, &conditions, None).await?));
    }
    let share = (MANY as f64 / table_rows(&mut transaction).await?).min(1.0);
    let mut facets = facets(read(&mut transaction, &conditions, Some(share)).await?);
    scale(&mut facets, 1.0 / share);
    Ok(Facets {
        estimated: true,
        total: facets.total.max(MANY),
        ..facets
    })
}

/// As the planner estimates them.
async fn table_rows(transaction: &mut Transaction) -> Result<f64, StoreError> {
    let explain = sqlx::query("explain (format json) select from products");
    let read = |row: &PgRow| {
        let Json(plan): Json<Value> = row.try_get(0)?;
        let rows = plan.pointer("/0/Plan/Plan Rows").and_then(Value::as_f64);
        rows.ok_or_else(|| sqlx::Error::Decode("a plan without a number of rows".into()))
    };
    transaction.fetch_one(explain, read).await
}

/// From this share of the table's pages, or from all of them.
async fn read(
    transaction: &mut Transaction,
    conditions: &Conditions<'_>,
    share: Option<f64>,
) -> Result<Vec<Counted>, StoreError> {
    let mut statement = QueryBuilder::new(
        "with matching as materialized (select categories, brand, properties, price_minor from products",
    );
    if let Some(share) = share {
        statement
            .push(" tablesample system (")
            .push_bind(share * 100.0)
            .push(")");
    }
    conditions.push(&mut statement);
    statement.push(format!(
        ") select 'total' as facet, '' as key, '' as value, count(*) as count from matching \
         union all (select 'category', '', category, sum(products)::bigint \
             from (select categories, count(*) as products from matching group by 1) as sets, lateral ( \
                 select distinct unnest(array[slug, parent]) as category from product_categories where slug = any(categories) \
             ) as family where category is not null group by category order by 4 desc, 3 limit {MAX_VALUES}) \
         union all (select 'brand', '', brand, count(*) from matching where brand is not null \
             group by brand order by 4 desc, 3 limit {MAX_VALUES}) \
         union all (select 'attribute', split_part(pair, ':', 1), substr(pair, strpos(pair, ':') + 1), count(*) \
             from matching, unnest(properties) as pair group by pair order by 4 desc, 2, 3 limit {MAX_ATTRIBUTE_VALUES}) \
         union all (select 'price', '', width_bucket(price_minor, "
    ));
    statement
        .push_bind(BANDS.to_vec())
        .push(")::text, count(*) from matching group by 3)");
    let read = |row: &PgRow| {
        Ok(Counted {
            facet: row.try_get("facet")?,
            key: row.try_get("key")?,
            value: row.try_get("value")?,
            count: row.try_get("count")?,
        })
    };
    transaction.fetch_all(statement.build(), read).await
}

pub(super) struct Counted {
    pub facet: String,
    pub key: String,
    pub value: String,
    pub count: i64,
}

/// Rows of each facet come most frequent first.
pub(super) fn facets(counted: Vec<Counted>) -> Facets {
    let mut facets = Facets::default();
    for Counted {
        facet,
        key,
        value,
        count,
    } in counted
    {
        match facet.as_str() {
            "total" => facets.total = count,
            "category" => facets.categories.push(FacetCount { value, count }),
            "brand" => facets.brands.push(FacetCount { value, count }),
            "price" => facets.prices.extend(band(&value, count)),
            _ => {
                let values = facets.attributes.entry(key).or_default();
                if values.len() < MAX_VALUES {
                    values.push(FacetCount { value, count });
                }
            }
        }
    }
    facets.prices.sort_by_key(|band| band.from_minor);
    facets
}

/// From the counts of a sample to estimates.
fn scale(facets: &mut Facets, factor: f64) {
    let scaled = |count: &mut i64| *count = (*count as f64 * factor).round() as i64;
    scaled(&mut facets.total);
    let lists = [&mut facets.categories, &mut facets.brands];
    let counts = lists.into_iter().chain(facets.attributes.values_mut()).flatten();
    counts.for_each(|entry| scaled(&mut entry.count));
    facets.prices.iter_mut().for_each(|band| scaled(&mut band.count));
}

/// `width_bucket` counts from 1; prices are never below the first band.
fn band(number: &str, count: i64) -> Option<PriceBand> {
    let number: usize = number.parse().ok()?;
    Some(PriceBand {
        from_minor: *BANDS.get(number.checked_sub(1)?)?,
        below_minor: BANDS.get(number).copied(),
        count,
    })
}
