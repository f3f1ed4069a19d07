//! `GET /internal/v1/offers`, for the order service. What it says is charged, so it comes from no cache, and from a standby
//! only while the primary does not answer.

use crate::edit;
use crate::router::AppState;
use crate::store;
use axum::Json;
use axum::extract::State;
use serde::Deserialize;
use shop_contract::api::pricing::{Offer, Offers};
use shop_contract::api::product::{CatalogProduct, Variant};
use shop_kit_http::{ApiError, Query, id_list};

#[derive(Deserialize)]
pub struct Wanted {
    ids: String,
    country: Option<String>,
    voucher: Option<String>,
}

pub async fn show(State(state): State<AppState>, Query(wanted): Query<Wanted>) -> Result<Json<Offers>, ApiError> {
    let ids = id_list(&wanted.ids)?;
    let (country, voucher) = (wanted.country.as_deref(), wanted.voucher.as_deref());
    let found = state
        .offers
        .find(store::offer::Wanted {
            ids: &ids,
            country,
            voucher,
        })
        .await?;
    let mut offers = Offers {
        items: Vec::new(),
        market: found.market,
        voucher: found.voucher,
    };
    for product in found.products {
        let itself = edit::itself(&product);
        let items = product
            .variants
            .iter()
            .chain([&itself])
            .filter(|item| ids.contains(&item.id));
        offers.items.extend(items.map(|item| offer(&product, item)));
    }
    Ok(Json(offers))
}

fn offer(product: &CatalogProduct, item: &Variant) -> Offer {
    let variant_of = (item.id != product.id).then_some(product.id);
    let withdrawn = (!product.status.is_sold()).then_some("is no longer sold");
    let ambiguous =
        (variant_of.is_none() && !product.variants.is_empty()).then_some("has variants: take the id of one");
    let name = [&product.name].into_iter().chain(item.options.values());
    Offer {
        id: item.id,
        variant_of,
        refusal: withdrawn.or(ambiguous).map(str::to_owned),
        name: Vec::from_iter(name.map(String::as_str)).join(", "),
        sku: item.sku.clone(),
        image_url: product.image_urls.first().cloned(),
        price_minor: item.price_minor,
        currency: product.currency.clone(),
        other_prices: item.other_prices.clone(),
        tax_class: product.tax_class.clone(),
        weight_grams: product
            .requires_shipping
            .then_some(item.weight_grams.unwrap_or(product.weight_grams)),
    }
}
