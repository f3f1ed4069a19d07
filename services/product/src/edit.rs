//! What a merchant's request makes of a product, and what differs afterwards. Pure but for new ids.

use crate::validate;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use shop_contract::api::product::{CatalogProduct, FieldChange, NewPrice, NewProduct, ProductChange, Variant};
use shop_kit_http::ApiError;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

pub fn create(id: Uuid, new: NewProduct) -> Result<CatalogProduct, ApiError> {
    let has_prices = new.price_minor.or(new.compare_at_minor).is_some() || !new.other_prices.is_empty();
    if has_prices && !new.variants.is_empty() {
        return Err(ApiError::invalid_field(
            "/price_minor",
            "with variants, all prices are theirs",
        ));
    }
    if new.price_minor.is_none() && new.variants.is_empty() {
        return Err(ApiError::invalid_field("/price_minor", "is needed without variants"));
    }
    checked(CatalogProduct {
        id,
        status: new.status,
        name: new.name,
        description: new.description,
        language: new.language.unwrap_or_else(|| "en".to_owned()),
        categories: new.categories,
        brand: new.brand,
        attributes: new.attributes,
        image_urls: new.image_urls,
        tax_class: new.tax_class,
        requires_shipping: new.requires_shipping.unwrap_or(true),
        sku: new.sku,
        weight_grams: new.weight_grams,
        price_minor: new.price_minor.unwrap_or_default(),
        currency: new.currency,
        compare_at_minor: new.compare_at_minor,
        prior_price_minor: None,
        other_prices: new.other_prices,
        variants: identify(id, new.variants, &[])?,
        version: 1,
    })
}

pub fn change(old: CatalogProduct, change: ProductChange) -> Result<CatalogProduct, ApiError> {
    let loses_all = !old.variants.is_empty() && change.variants.as_ref().is_some_and(Vec::is_empty);
    if loses_all && change.status.unwrap_or(old.status).is_sold() {
        return Err(ApiError::invalid_field(
            "/variants",
            "the product itself would be sold: withdraw it, and then give it a price",
        ));
    }
    checked(CatalogProduct {
        status: change.status.unwrap_or(old.status),
        name: change.name.unwrap_or(old.name),
        description: change.description.unwrap_or(old.description),
        language: change.language.unwrap_or(old.language),
        categories: change.categories.unwrap_or(old.categories),
        brand: change.brand.unwrap_or(old.brand),
        attributes: change.attributes.unwrap_or(old.attributes),
        image_urls: change.image_urls.unwrap_or(old.image_urls),
        tax_class: change.tax_class.unwrap_or(old.tax_class),
        requires_shipping: change.requires_shipping.unwrap_or(old.requires_shipping),
        sku: change.sku.unwrap_or(old.sku),
        weight_grams: change.weight_grams.unwrap_or(old.weight_grams),
        variants: match change.variants {
            Some(new) => identify(old.id, new, &old.variants)?,
            None => old.variants,
        },
        ..old
    })
}

pub fn set_price(mut product: CatalogProduct, price: NewPrice) -> Result<CatalogProduct, ApiError> {
    let (mut items, id) = (items(&product), price.variant_id.unwrap_or(product.id));
    if items.len() > 1 && price.currency != product.currency {
        let rule = format!("must be {}, as that of the other variants", product.currency);
        return Err(ApiError::invalid_field("/currency", rule));
    }
    let item = items.iter_mut().find(|item| item.id == id);
    let item = item.ok_or_else(|| ApiError::invalid_field("/variant_id", NO_VARIANT))?;
    (item.price_minor, item.compare_at_minor) = (price.price_minor, price.compare_at_minor);
    if let Some(others) = price.other_prices {
        item.other_prices = others;
    }
    ApiError::reject_if_any(validate::price(item, &price.currency))?;
    product.currency = price.currency;
    set_items(&mut product, items);
    Ok(product)
}

fn checked(product: CatalogProduct) -> Result<CatalogProduct, ApiError> {
    ApiError::reject_if_any(validate::product(&product)).map(|()| product)
}

const NO_VARIANT: &str = "must be one of this product's variants";

/// Stock and carts know a variant by its id, so one that comes without gets the id that it had.
fn identify(product: Uuid, mut new: Vec<Variant>, old: &[Variant]) -> Result<Vec<Variant>, ApiError> {
    // From its options, so that one that was left out for a while comes back with its stock.
    let new_id = |variant: &Variant| {
        let hash = Sha256::digest(json!([product, variant.options]).to_string());
        let id = uuid::Builder::from_custom_bytes(std::array::from_fn(|index| hash[index])).into_uuid();
        old.iter().all(|it| it.id != id).then_some(id)
    };
    let mut free = Vec::from_iter(old);
    let mut take = |is_it: &dyn Fn(&Variant) -> bool| Some(free.remove(free.iter().position(|it| is_it(it))?).id);
    for (index, variant) in new
        .iter()
        .enumerate()
        .filter(|(_, it)| !it.id.is_nil() && Some(it.id) != new_id(it))
    {
        let unknown = || ApiError::invalid_field(format!("/variants/{index}/id"), format!("{NO_VARIANT}, each once"));
        take(&|old| old.id == variant.id).ok_or_else(unknown)?;
    }
    for variant in new.iter_mut().filter(|it| it.id.is_nil() && it.sku.is_some()) {
        variant.id = take(&|old| old.sku == variant.sku).unwrap_or_default();
    }
    for variant in new.iter_mut().filter(|it| it.id.is_nil()) {
        variant.id = take(&|old| old.options == variant.options)
            .or(new_id(variant))
            .unwrap_or_else(Uuid::now_v7);
    }
    Ok(new)
}

/// What is priced, stocked and ordered: the variants, or else the product as its only one.
pub fn items(product: &CatalogProduct) -> Vec<Variant> {
    match product.variants.is_empty() {
        true => vec![itself(product)],
        false => product.variants.clone(),
    }
}

pub fn itself(product: &CatalogProduct) -> Variant {
    Variant {
        id: product.id,
        options: BTreeMap::new(),
        sku: product.sku.clone(),
        weight_grams: Some(product.weight_grams),
        price_minor: product.price_minor,
        compare_at_minor: product.compare_at_minor,
        prior_price_minor: product.prior_price_minor,
        other_prices: product.other_prices.clone(),
    }
}

/// Takes back [`items`] with other prices.
pub fn set_items(product: &mut CatalogProduct, items: Vec<Variant>) {
    if let Some(cheapest) = items.iter().min_by_key(|item| item.price_minor) {
        product.price_minor = cheapest.price_minor;
        product.compare_at_minor = cheapest.compare_at_minor;
        product.prior_price_minor = cheapest.prior_price_minor;
        product.other_prices = cheapest.other_prices.clone();
    }
    if !product.variants.is_empty() {
        product.variants = items;
    }
}

/// `None` before it was created and after it was removed.
pub fn differences(before: Option<&CatalogProduct>, after: Option<&CatalogProduct>) -> Vec<FieldChange> {
    let [before, after] = [before, after].map(|product| BTreeMap::from_iter(fields("", &json!(product))));
    let change = |field: &String| FieldChange {
        field: field[1..].to_owned(),
        from: before.get(field).cloned(),
        to: after.get(field).cloned(),
    };
    let all = BTreeSet::from_iter(before.keys().chain(after.keys()))
        .into_iter()
        .map(change);
    all.filter(|it| it.from != it.to && it.field != "version").collect()
}

fn fields(path: &str, value: &Value) -> Vec<(String, String)> {
    let below = |key: &str, value: &Value| fields(&format!("{path}.{key}"), value);
    match value {
        Value::Null => Vec::new(),
        Value::Object(all) => all.iter().flat_map(|(key, value)| below(key, value)).collect(),
        Value::Array(variants) if variants.iter().all(Value::is_object) => variants
            .iter()
            .flat_map(|it| below(it["id"].as_str().unwrap_or_default(), it))
            .collect(),
        Value::String(text) => vec![(path.to_owned(), text.clone())],
        other => vec![(path.to_owned(), other.to_string())],
    }
}
