//! What decides on the cost of an order: offers, the market of its country, and a voucher. See docs/checkout.md.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The market of every country that has none of its own.
pub const OTHER_COUNTRIES: &str = "other";
/// A rate of 100 %, in parts per million.
pub const WHOLE_PPM: u32 = 1_000_000;

/// Tax and shipping in one country.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Market {
    /// Otherwise tax is added to prices, those of shipping too.
    pub prices_include_tax: bool,
    /// The standard rate, in parts per million: 19 % is 190000.
    pub tax_rate_ppm: u32,
    /// Rates by a product's `tax_class`.
    #[serde(default)]
    pub tax_classes: BTreeMap<String, u32>,
    /// Shipping is taxed at the rates of the goods, in proportion to their value. Otherwise it has the standard rate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shipping_tax_follows_goods: bool,
    /// Without one, nothing is shipped there.
    pub shipping_methods: Vec<ShippingMethod>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Markets {
    /// By country (ISO 3166-1 alpha-2), or `other`.
    pub items: BTreeMap<String, Market>,
}

/// `GET /api/v1/markets/tax-classes`: the classes that products use or markets name, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaxClasses {
    pub items: Vec<TaxClass>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TaxClass {
    pub name: String,
    /// The number of products with this class, counted up to 1,000.
    pub products: u32,
    /// The markets that have a rate for it. If there is none, the class is unknown, and probably misspelt.
    pub markets: Vec<String>,
    /// The markets that tax it at their standard rate because they have no rate for it. Markets without tax are left out.
    pub missing_in: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ShippingMethod {
    /// A slug.
    pub code: String,
    pub name: String,
    pub price_minor: i64,
    /// It is for orders in this one. Not needed if it is free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// It is free for goods worth so much after their discount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_from_minor: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_weight_grams: Option<u32>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct VoucherTerms {
    /// Of the goods: 1 to 100.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent_off: Option<u32>,
    /// Instead of `percent_off`. What the goods do not use up is lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount_off_minor: Option<i64>,
    #[serde(default)]
    pub free_shipping: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_subtotal_minor: Option<i64>,
    /// It is for orders in this one. Needed with an amount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<String>,
    /// RFC 3339.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<String>,
    /// Orders of all customers: 1 to 10000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_uses: Option<u32>,
    #[serde(default)]
    pub once_per_customer: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Voucher {
    pub id: Uuid,
    pub code: String,
    pub terms: VoucherTerms,
}

/// As it is stored, if it can be one: 3 to 40 letters, digits and hyphens, in any case.
pub fn voucher_code(typed: &str) -> Option<String> {
    let code = typed.trim().to_ascii_uppercase();
    let is_plain = code.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    (is_plain && (3..=40).contains(&code.len())).then_some(code)
}

/// `GET /internal/v1/offers?ids=&country=&voucher=`, from the primary or a recent standby. What does not exist is left out.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(from = "SentOffers", into = "SentOffers")]
pub struct Offers {
    pub items: Vec<Offer>,
    pub market: Option<Market>,
    pub voucher: Option<Voucher>,
}

/// Earlier releases refuse a market with a field that they do not know, so a newer field travels beside the market.
#[derive(Serialize, Deserialize)]
struct SentOffers {
    items: Vec<Offer>,
    market: Option<Market>,
    voucher: Option<Voucher>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    shipping_tax_follows_goods: bool,
}

impl From<Offers> for SentOffers {
    fn from(mut offers: Offers) -> Self {
        let market = offers.market.as_mut();
        Self {
            shipping_tax_follows_goods: market.is_some_and(|it| std::mem::take(&mut it.shipping_tax_follows_goods)),
            items: offers.items,
            market: offers.market,
            voucher: offers.voucher,
        }
    }
}

impl From<SentOffers> for Offers {
    fn from(sent: SentOffers) -> Self {
        Self {
            items: sent.items,
            market: sent.market.map(|market| Market {
                shipping_tax_follows_goods: sent.shipping_tax_follows_goods,
                ..market
            }),
            voucher: sent.voucher,
        }
    }
}

/// What an order needs to know of a product or a variant.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Offer {
    pub id: Uuid,
    pub variant_of: Option<Uuid>,
    /// Why it cannot be ordered, in words that follow its name.
    pub refusal: Option<String>,
    pub name: String,
    pub sku: Option<String>,
    pub image_url: Option<String>,
    pub price_minor: i64,
    pub currency: String,
    pub other_prices: BTreeMap<String, i64>,
    pub tax_class: Option<String>,
    /// `None` for what is not shipped.
    pub weight_grams: Option<i32>,
}

impl Offer {
    pub fn price_in(&self, currency: &str) -> Option<i64> {
        let own = (self.currency == currency).then_some(self.price_minor);
        own.or_else(|| self.other_prices.get(currency).copied())
    }
}
