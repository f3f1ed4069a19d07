//! Bodies of the catalogue: products as they are shown and as a merchant writes them, categories and facets.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A product as the catalogue shows it. One without variants is stocked and ordered by its own id; one with variants by theirs,
/// and it shows the prices of the cheapest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CatalogProduct {
    pub id: Uuid,
    pub status: ProductStatus,
    pub name: String,
    pub description: String,
    /// Of its texts (ISO 639-1).
    pub language: String,
    /// Slugs.
    pub categories: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub brand: Option<String>,
    /// What it can be filtered by, such as `colour`.
    pub attributes: BTreeMap<String, String>,
    pub image_urls: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<String>,
    pub requires_shipping: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sku: Option<String>,
    pub weight_grams: i32,
    pub price_minor: i64,
    pub currency: String,
    /// During a sale: the regular price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_at_minor: Option<i64>,
    /// During a sale: the lowest price in the 30 days before this one, if it had another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prior_price_minor: Option<i64>,
    /// In minor units, by currency.
    pub other_prices: BTreeMap<String, i64>,
    pub variants: Vec<Variant>,
    /// Grows with every change of this product.
    pub version: i64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProductStatus {
    /// Only merchants see it.
    Draft,
    #[default]
    Published,
    /// In no list, but shown and sold by its id.
    Unlisted,
    /// Shown by its id, and not sold.
    Withdrawn,
}

impl ProductStatus {
    pub fn is_sold(self) -> bool {
        matches!(self, Self::Published | Self::Unlisted)
    }
}

/// One size or colour of a product, with stock of its own. Prices are as a product's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Variant {
    /// Without it: the variant that has these options or this SKU, or else a new one.
    #[serde(default)]
    pub id: Uuid,
    /// 1 to 3, with the same keys in all variants, such as `{"size": "M"}`.
    pub options: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sku: Option<String>,
    /// Without it: the product's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weight_grams: Option<i32>,
    pub price_minor: i64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_at_minor: Option<i64>,
    /// Set by the shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prior_price_minor: Option<i64>,
    #[serde(default)]
    pub other_prices: BTreeMap<String, i64>,
}

/// What made one version of a product.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Revision {
    pub version: i64,
    /// The merchant's account.
    pub by: Uuid,
    /// RFC 3339.
    pub at: String,
    pub changes: Vec<FieldChange>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FieldChange {
    /// Such as `name`, `attributes.colour` or `variants.<id>.price_minor`.
    pub field: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

/// Searches that begin with what was typed and find something.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Suggestions {
    pub items: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProductPage {
    pub items: Vec<CatalogProduct>,
    /// Pass as `?cursor=`; absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
    /// With `?facets=true`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub facets: Option<Facets>,
    /// The search has failed, and these are the products of the category with this slug instead. Ask for it to get more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fallback_category: Option<String>,
}

/// How many of all the products found there are by each property; the most frequent values of each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Facets {
    /// All products found, on every page.
    pub total: i64,
    /// Whether the counts are taken from a sample, because there are too many products to count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub estimated: bool,
    pub categories: Vec<FacetCount>,
    pub brands: Vec<FacetCount>,
    pub attributes: BTreeMap<String, Vec<FacetCount>>,
    pub prices: Vec<PriceBand>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FacetCount {
    pub value: String,
    pub count: i64,
}

/// Prices from `from_minor` up to, but not including, `below_minor`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PriceBand {
    pub from_minor: i64,
    /// Absent in the highest band.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub below_minor: Option<i64>,
    pub count: i64,
}

/// `POST /api/v1/products`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewProduct {
    #[serde(default)]
    pub status: ProductStatus,
    pub name: String,
    pub description: String,
    /// ISO 639-1; `en` without it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    #[serde(default)]
    pub categories: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub brand: Option<String>,
    #[serde(default)]
    pub attributes: BTreeMap<String, String>,
    #[serde(default)]
    pub image_urls: Vec<String>,
    /// A key in the `tax_classes` of markets; without it their standard rate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tax_class: Option<String>,
    /// True without it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requires_shipping: Option<bool>,
    /// Unique in the shop.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sku: Option<String>,
    #[serde(default)]
    pub weight_grams: i32,
    /// Needed without variants; with them, all prices are theirs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price_minor: Option<i64>,
    /// ISO 4217.
    pub currency: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_at_minor: Option<i64>,
    #[serde(default)]
    pub other_prices: BTreeMap<String, i64>,
    #[serde(default)]
    pub variants: Vec<Variant>,
}

/// `PATCH /api/v1/products/{id}`: what is absent stays. Lists and objects are replaced whole; null empties `brand`, `tax_class` and
/// `sku`. Prices have a route of their own.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ProductChange {
    /// The version that was edited: 409 if there is a newer one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<ProductStatus>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub categories: Option<Vec<String>>,
    #[serde(
        default,
        deserialize_with = "crate::api::present",
        skip_serializing_if = "Option::is_none"
    )]
    pub brand: Option<Option<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attributes: Option<BTreeMap<String, String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image_urls: Option<Vec<String>>,
    #[serde(
        default,
        deserialize_with = "crate::api::present",
        skip_serializing_if = "Option::is_none"
    )]
    pub tax_class: Option<Option<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requires_shipping: Option<bool>,
    #[serde(
        default,
        deserialize_with = "crate::api::present",
        skip_serializing_if = "Option::is_none"
    )]
    pub sku: Option<Option<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weight_grams: Option<i32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variants: Option<Vec<Variant>>,
}

/// `PUT /api/v1/products/{id}/price`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPrice {
    /// The version that was edited: 409 if there is a newer one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    /// Needed if the product has variants.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variant_id: Option<Uuid>,
    pub price_minor: i64,
    /// ISO 4217.
    pub currency: String,
    /// The regular price, which makes this one a sale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_at_minor: Option<i64>,
    /// They stay without it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_prices: Option<BTreeMap<String, i64>>,
}

/// A category of the upper level and those below it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Category {
    pub slug: String,
    pub name: String,
    pub children: Vec<Subcategory>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Subcategory {
    pub slug: String,
    pub name: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Categories {
    pub items: Vec<Category>,
}

/// `PUT /api/v1/categories/{slug}`: makes a category or renames one.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewCategory {
    pub name: String,
    /// A category of the upper level; absent for one that is itself of the upper level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
}

/// What the search engine takes for the same.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Synonyms {
    /// Up to 1,000, each of 2 to 10 words or phrases, such as `["sofa", "couch"]`.
    pub groups: Vec<Vec<String>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SearchIndex {
    pub state: SearchIndexState,
    /// Of the index in use. Each rebuild gives another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// How many can be found in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub products: Option<i64>,
    /// Changes that it does not have yet.
    pub pending: i64,
    /// Whether a new one is asked for or being built.
    pub rebuilding: bool,
    /// Up to 20 products that the engine has refused.
    pub refused: Vec<Uuid>,
    /// The last index that was taken out of use for its mapping.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub set_aside: Option<String>,
}

/// Unless it is `current`, PostgreSQL answers searches.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum SearchIndexState {
    /// The shop has no search engine.
    #[default]
    Off,
    Missing,
    Unavailable,
    Behind,
    Current,
}
