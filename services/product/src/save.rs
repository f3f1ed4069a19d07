//! Writes a new or a locked product with all that follows from it: past prices, SKUs, its history and its event.

use crate::edit;
use crate::picture::name_in;
use crate::store::{category, history, picture, product};
use shop_contract::api::product::CatalogProduct;
use shop_kit_http::ApiError;
use shop_kit_postgres::Transaction;
use uuid::Uuid;

/// After an error nothing of it may be committed.
pub async fn save(
    transaction: &mut Transaction,
    actor: Uuid,
    before: Option<&CatalogProduct>,
    after: &mut CatalogProduct,
) -> Result<(), ApiError> {
    if let Some(index) = category::first_unknown(transaction, &after.categories).await? {
        return Err(ApiError::invalid_field(
            format!("/categories/{index}"),
            "there is no such category",
        ));
    }
    for (index, url) in after.image_urls.iter().enumerate() {
        let new = name_in(url).filter(|_| before.is_none_or(|it| !it.image_urls.contains(url)));
        if let Some(name) = new
            && !picture::is_kept(transaction, name).await?
        {
            return Err(ApiError::invalid_field(
                format!("/image_urls/{index}"),
                "this shop has no such picture: upload it",
            ));
        }
    }
    history::note_prices(transaction, before, after).await?;
    let keeps_description = before.is_some_and(|it| it.description == after.description);
    if let Some(index) = product::write(transaction, after, keeps_description).await? {
        let at = after.variants.get(index).map(|_| format!("/variants/{index}"));
        return Err(ApiError::invalid_field(
            at.unwrap_or_default() + "/sku",
            "is that of another product or variant",
        ));
    }
    Ok(history::add(transaction, after.id, actor, edit::differences(before, Some(after))).await?)
}
