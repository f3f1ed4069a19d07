//! Writes one product of an import, in one transaction with its stock events and the import's counts.

use crate::content::Content;
use crate::edit;
use crate::file::Merge;
use crate::save::save;
use crate::store::import::queue::{self, Outcome, Report, Turn};
use crate::store::import::{ImportOptions, category};
use crate::store::{pricing, product};
use axum::http::StatusCode;
use shop_contract::api::import::StockMode;
use shop_contract::api::product::CatalogProduct;
use shop_contract::problem::FieldError;
use shop_kit_http::ApiError;
use shop_kit_postgres::{Pool, Transaction};
use uuid::Uuid;

/// Returns whether there was a product.
pub async fn import_next(pool: &Pool, content: &Content, turn: &Turn) -> Result<bool, ApiError> {
    let mut transaction = pool.begin().await?;
    let Some(mut next) = queue::take_next(&mut transaction, turn.id).await? else {
        transaction.commit().await?;
        return Ok(false);
    };
    let handle = next.entry.handle.clone();
    let report = match Merge::new(&next.format, &mut next.entry) {
        Err(errors) => Outcome::Failed(errors).into(),
        Ok(mut merge) => match write(&mut transaction, content, next.by, &turn.options, &handle, &mut merge).await {
            Ok(report) => report,
            Err(error) if error.status == StatusCode::UNPROCESSABLE_ENTITY => {
                Outcome::Failed(merge.locate(error.errors)).into()
            }
            // Another attempt would fail again, and would hold up all other products.
            Err(error) if error.status == StatusCode::INTERNAL_SERVER_ERROR => {
                Outcome::Failed(merge.locate(vec![FieldError::new("", error.detail)])).into()
            }
            Err(error) => return Err(error),
        },
    };
    if turn.options.dry_run || !matches!(report.outcome, Outcome::Created | Outcome::Updated) {
        queue::undo(&mut transaction).await?;
    }
    if !turn.options.dry_run {
        for (item, on_hand) in &report.stock {
            product::count_stock(&mut transaction, *item, *on_hand).await?;
        }
    }
    queue::count(&mut transaction, turn.id, next.first_row, &report).await?;
    transaction.commit().await?;
    Ok(true)
}

async fn write(
    transaction: &mut Transaction,
    content: &Content,
    by: Uuid,
    options: &ImportOptions,
    handle: &str,
    merge: &mut Merge<'_>,
) -> Result<Report, ApiError> {
    let old = match product::id_of_handle(transaction, handle).await? {
        Some(id) => match product::lock(transaction, content, id).await? {
            None if merge.version().is_some() => {
                let detail = "the product was deleted after the export: clear this column to create it again";
                return Err(ApiError::invalid_field("/version", detail));
            }
            old => old,
        },
        None => None,
    };
    let paths = merge.categories();
    let mut slugs = Vec::new();
    for path in paths.iter().flatten() {
        let slug = category::ensure(transaction, path).await?;
        slugs.extend(slug.filter(|slug| !slugs.contains(slug)));
    }
    let taken_skus = product::taken_skus(transaction, &merge.skus(), old.as_ref().map(|it| it.id)).await?;
    let mut new = match merge.product(
        old.as_ref(),
        options.currency.as_deref(),
        options.language.as_deref(),
        paths.map(|_| slugs),
        taken_skus,
    ) {
        Ok(new) => new,
        Err(errors) => return Ok(Outcome::Failed(errors).into()),
    };
    let outcome = match &old {
        None => {
            product::set_handle(transaction, new.id, handle).await?;
            Outcome::Created
        }
        Some(old) if edit::differences(Some(old), Some(&new)).is_empty() => Outcome::Unchanged,
        Some(_) if !options.overwrite => return Ok(Outcome::Skipped.into()),
        Some(old)
            if merge
                .version()
                .is_some_and(|exported| exported != old.version.to_string()) =>
        {
            let detail =
                "the product has changed since the export: export it again, or clear this column to overwrite it";
            return Err(ApiError::invalid_field("/version", detail));
        }
        Some(_) => {
            new.version += 1;
            Outcome::Updated
        }
    };
    if outcome != Outcome::Unchanged {
        if let Some(class) = &new.tax_class
            && pricing::is_unknown_tax_class(transaction, class).await?
        {
            merge.warn_of_unknown_tax_class();
        }
        save(transaction, by, old.as_ref(), &mut new).await?;
    }
    Ok(report(
        outcome,
        merge,
        options.stock.unwrap_or_default(),
        old.as_ref(),
        &new,
    ))
}

/// The stock of an existing item is set only on request, because units may have been sold since the file was exported.
fn report(
    outcome: Outcome,
    merge: &mut Merge<'_>,
    mode: StockMode,
    old: Option<&CatalogProduct>,
    new: &CatalogProduct,
) -> Report {
    let mut report = Report::from(outcome);
    report.warnings = std::mem::take(&mut merge.warnings);
    let existing = old.map(edit::items).unwrap_or_default();
    for (position, item) in edit::items(new).iter().enumerate() {
        let is_new = existing.iter().all(|it| it.id != item.id);
        let is_wanted = mode == StockMode::All || mode == StockMode::New && is_new;
        let on_hand = merge.stock.get(&position).copied().filter(|_| is_wanted);
        report.stock.extend(on_hand.map(|on_hand| (item.id, on_hand)));
        report.without_stock += i32::from(is_new && on_hand.unwrap_or_default() == 0);
    }
    report
}
