//! Writes the products of imports, each in one transaction with its count, so a worker may be lost at any moment. Their events
//! bring them to the cache.

use crate::file::Merge;
use crate::job::when_due::run_when_due;
use crate::save::save;
use crate::store::import::{self, Next, Outcome};
use crate::store::{category, product};
use crate::{edit, validate};
use axum::http::StatusCode;
use shop_contract::api::product::NewCategory;
use shop_contract::problem::FieldError;
use shop_kit_http::ApiError;
use shop_kit_postgres::{Pool, Transaction};
use shop_kit_wake::Intervals;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// While an import is unfinished, every worker checks this often whether it has to take over.
const TAKEOVER_INTERVAL: Duration = Duration::from_secs(2);
const INTERVALS: Intervals = Intervals {
    poll: TAKEOVER_INTERVAL,
    sweep: Duration::from_secs(60),
};

/// Returns after `stop`.
pub async fn work(pool: &Pool, stop: &CancellationToken) {
    run_when_due(import::JOB, INTERVALS, stop, || run_if_needed(pool, stop)).await;
}

async fn run_if_needed(pool: &Pool, stop: &CancellationToken) -> Result<Option<Duration>, String> {
    if !import::any_unfinished(pool).await.map_err(|error| error.to_string())? {
        return Ok(None);
    }
    run(pool, stop).await?;
    Ok(Some(TAKEOVER_INTERVAL))
}

/// Until nothing is left for this worker.
pub async fn run(pool: &Pool, stop: &CancellationToken) -> Result<(), String> {
    while !stop.is_cancelled() && step(pool).await.map_err(|error| error.detail)? {}
    Ok(())
}

/// Whether there was a product.
async fn step(pool: &Pool) -> Result<bool, ApiError> {
    let mut transaction = pool.begin().await?;
    let Some(next) = import::take_next(&mut transaction).await? else {
        return transaction.commit().await.map(|()| false).map_err(Into::into);
    };
    transaction.execute("savepoint product").await?;
    let mut merge = Merge::new(&next.header, &next.entry);
    let outcome = match write(&mut transaction, &next, &mut merge).await {
        Ok(outcome) => outcome,
        Err(error) if error.status == StatusCode::UNPROCESSABLE_ENTITY => Outcome::Failed(merge.locate(error.errors)),
        // It would fail again, and hold up all others.
        Err(error) if error.status == StatusCode::INTERNAL_SERVER_ERROR => {
            Outcome::Failed(merge.locate(vec![FieldError::new("", error.detail)]))
        }
        Err(error) => return Err(error),
    };
    if next.options.dry_run || matches!(outcome, Outcome::Failed(_)) {
        transaction.execute("rollback to product").await?;
    }
    import::count(&mut transaction, next.import, outcome).await?;
    transaction.commit().await?;
    Ok(true)
}

async fn write(transaction: &mut Transaction, next: &Next, merge: &mut Merge<'_>) -> Result<Outcome, ApiError> {
    let old = match product::id_of_handle(transaction, &next.entry.handle).await? {
        Some(id) => match product::lock(transaction, id).await? {
            None if merge.version().is_some() => {
                let detail = "the product was removed since: empty this column to create it anew";
                return Err(ApiError::invalid_field("/version", detail));
            }
            old => old,
        },
        None => None,
    };
    let mut categories = merge.categories();
    for (slug, name) in categories.iter_mut().flatten() {
        if let Some(known) = category::find(transaction, slug, name).await? {
            *slug = known;
        }
    }
    let slugs = categories
        .as_ref()
        .map(|all| all.iter().map(|(slug, _)| slug.clone()).collect());
    let mut new = match merge.product(old.as_ref(), next.options.currency.as_deref(), slugs) {
        Ok(new) => new,
        Err(errors) => return Ok(Outcome::Failed(errors)),
    };
    match &old {
        None => product::set_handle(transaction, new.id, &next.entry.handle).await?,
        Some(old) if edit::differences(Some(old), Some(&new)).is_empty() => return Ok(Outcome::Unchanged),
        Some(_) if !next.options.overwrite => return Ok(Outcome::Skipped),
        Some(old)
            if merge
                .version()
                .is_some_and(|exported| exported != old.version.to_string()) =>
        {
            let detail = "the product has changed since: export it again, or empty this column to overwrite it";
            return Err(ApiError::invalid_field("/version", detail));
        }
        Some(_) => new.version += 1,
    }
    for (slug, name) in categories.unwrap_or_default() {
        let category = NewCategory { name, parent: None };
        let is_fit = validate::new_category(&category).is_empty();
        category::ensure(transaction, &slug, if is_fit { &category.name } else { &slug }).await?;
    }
    save(transaction, next.by, old.as_ref(), &mut new).await?;
    Ok(old.map_or(Outcome::Created, |_| Outcome::Updated))
}
