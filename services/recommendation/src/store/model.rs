//! The learned model and its training. A model is written beside the one in use, and one update switches to it. Only the
//! database's clock counts.

use super::for_sale;
use crate::databases::Route;
use crate::model::Model;
use serde_json::json;
use shop_contract::api::recommendation::{TrainedModel, Training};
use shop_kit_postgres::{Pool, StoreError, Time, purge};
use shop_kit_wake::Job;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{AssertSqlSafe, Row};
use std::time::Duration;
use uuid::Uuid;

pub const TRAINING: Job = Job::new("recommendation.training");

/// Products written by one statement.
const BATCH: usize = 200;

/// With the time at which a training last came to its end.
pub async fn state(pool: &Pool) -> Result<(Training, Option<Time>), StoreError> {
    let select =
        sqlx::query("select due_at <= now() as pending, problem, model, finished_at from recommendation_training");
    let read = |row: &PgRow| {
        let model: Option<Json<TrainedModel>> = row.try_get("model")?;
        let training = Training {
            enabled: true,
            pending: row.try_get("pending")?,
            problem: row.try_get("problem")?,
            model: model.map(|it| it.0),
        };
        Ok((training, row.try_get("finished_at")?))
    };
    pool.fetch_one(select, read).await
}

pub async fn request(pool: &Pool) -> Result<(), StoreError> {
    pool.execute("update recommendation_training set due_at = now()")
        .await?;
    shop_kit_wake::announce(TRAINING);
    Ok(())
}

/// The time until a run is due and nobody has the lease, which is zero if one can begin now.
pub async fn next_run(pool: &Pool) -> Result<Duration, StoreError> {
    let select =
        "select extract(epoch from greatest(due_at, leased_until) - now())::float8 from recommendation_training";
    let seconds: f64 = pool.fetch_one(sqlx::query(select), |row| row.try_get(0)).await?;
    Ok(Duration::try_from_secs_f64(seconds).unwrap_or_default())
}

/// The number of a new run, if one is due and nobody has the lease.
pub async fn begin(pool: &Pool, lease: Duration) -> Result<Option<i64>, StoreError> {
    let update = sqlx::query(
        "update recommendation_training set run = run + 1, started_at = now(), leased_until = now() + $1 * interval '1 second' \
         where due_at <= now() and leased_until <= now() returning run",
    );
    pool.fetch_optional(update.bind(lease.as_secs_f64()), |row| row.try_get(0))
        .await
}

/// Keeps other runs from beginning. False when one has.
pub async fn hold(pool: &Pool, run: i64, lease: Duration, problem: Option<&str>) -> Result<bool, StoreError> {
    let update = sqlx::query(
        "update recommendation_training set leased_until = now() + $2 * interval '1 second', problem = coalesce($3, problem) where run = $1",
    );
    Ok(pool
        .execute(update.bind(run).bind(lease.as_secs_f64()).bind(problem))
        .await?
        == 1)
}

/// A training that was requested meanwhile stays due.
pub async fn finish(pool: &Pool, run: i64, pause: Duration, problem: Option<&str>) -> Result<(), StoreError> {
    let update = sqlx::query(
        "update recommendation_training set leased_until = now(), finished_at = now(), problem = $3, \
         due_at = case when due_at > started_at then due_at else now() + $2 * interval '1 second' end where run = $1",
    );
    pool.execute(update.bind(run).bind(pause.as_secs_f64()).bind(problem))
        .await
        .map(drop)
}

/// `is_new` is false when the neighbours are those in use.
pub async fn switch(pool: &Pool, run: i64, model: &Model, is_new: bool) -> Result<(), StoreError> {
    let products = if is_new {
        model.neighbours.products()
    } else {
        Vec::new()
    };
    for products in products.chunks(BATCH) {
        let rows = Vec::from_iter(products.iter().map(|product| {
            let (others, scores): (Vec<_>, Vec<_>) = model.neighbours.of(*product).unzip();
            json!({"run": run, "product_id": product, "others": others, "scores": scores})
        }));
        let insert = sqlx::query(
            "insert into recommendation_neighbours \
             select * from jsonb_populate_recordset(null::recommendation_neighbours, $1) on conflict do nothing",
        );
        pool.execute(insert.bind(Json(rows))).await?;
    }
    let update = sqlx::query(
        "update recommendation_training set model = $2, model_run = case when $3 then run else model_run end where run = $1",
    );
    pool.execute(update.bind(run).bind(Json(&model.summary)).bind(is_new))
        .await
        .map(drop)
}

/// Of earlier models, and of runs that broke off.
pub async fn remove_unused(pool: &Pool) -> Result<(), StoreError> {
    let unused =
        "run < (select run from recommendation_training) and run <> (select model_run from recommendation_training)";
    purge(pool, "recommendation_neighbours", unused).await.map(drop)
}

/// The neighbours of `products` that are for sale and not `excluded`: best first, with the sum of their similarities.
pub async fn also_liked(
    route: &Route,
    products: &[Uuid],
    excluded: &[Uuid],
    limit: i64,
) -> Result<Vec<(Uuid, f64)>, StoreError> {
    let (is_for_sale, fetched) = for_sale::clauses(route, limit);
    let select = format!(
        "select * from (select other as product_id, sum(score::double precision) as score \
         from recommendation_neighbours, unnest(others, scores) as neighbour (other, score) \
         where run = (select model_run from recommendation_training) and product_id = any($1) and other <> all($2) \
         group by 1 order by 2 desc, 1 offset 0) as candidate where {is_for_sale} order by score desc, product_id limit $3"
    );
    let select = sqlx::query(AssertSqlSafe(select))
        .bind(products)
        .bind(excluded)
        .bind(fetched);
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
    for_sale::keep(route, route.pool.fetch_all(select, read).await?, limit).await
}
