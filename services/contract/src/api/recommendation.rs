//! Bodies of recommendations and of the merchant's figures.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

pub const CLICK_REPORTS: &str = "/api/v1/recommendations/clicks";

pub const CLICK_VIEWED: &str = "click.product_viewed";
pub const CLICK_ADDED_TO_CART: &str = "click.added_to_cart";
pub const CLICK_SHOWN: &str = "click.recommendation_shown";
pub const CLICK_CLICKED: &str = "click.recommendation_clicked";
pub const CLICK_KINDS: &[&str] = &[CLICK_VIEWED, CLICK_ADDED_TO_CART, CLICK_SHOWN, CLICK_CLICKED];

/// Products a customer may like, best first. Ask the catalogue for what they are: `GET /api/v1/products?ids=`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Recommendations {
    pub items: Vec<Recommendation>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Recommendation {
    pub product_id: Uuid,
    pub reason: Reason,
    /// Comparable within one answer and one reason only.
    pub score: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// Often in one order with the product asked for, or with what the customer bought.
    BoughtTogether,
    /// Sold most in the last days.
    BestSeller,
    /// Viewed or bought by the same people, as the model has learned from the event stream.
    AlsoLiked,
    /// In a category of the product asked for, or of what the customer viewed or bought.
    SameCategory,
}

crate::text_enum!(Reason);

impl Reason {
    pub const ALL: [Self; 4] = [
        Self::AlsoLiked,
        Self::BoughtTogether,
        Self::SameCategory,
        Self::BestSeller,
    ];
}

/// Confirmed orders by the hour of their confirmation, and refunds by theirs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Sales {
    /// RFC 3339, the beginning of an hour.
    pub from: String,
    /// RFC 3339, not included.
    pub to: String,
    /// Hours without a sale are left out.
    pub hours: Vec<HourlySales>,
    /// One per currency.
    pub totals: Vec<TotalSales>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct HourlySales {
    pub hour: String,
    pub currency: String,
    pub orders: i64,
    /// Pieces sold.
    pub items: i64,
    pub revenue_minor: i64,
    pub refunded_minor: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TotalSales {
    pub currency: String,
    pub orders: i64,
    pub items: i64,
    pub revenue_minor: i64,
    pub refunded_minor: i64,
}

/// How many came how far, by the hour in which it happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Funnel {
    /// RFC 3339, the beginning of an hour.
    pub from: String,
    /// RFC 3339, not included.
    pub to: String,
    /// Hours in which nothing happened are left out.
    pub hours: Vec<HourlyFunnel>,
    pub total: FunnelCounts,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct HourlyFunnel {
    pub hour: String,
    pub counts: FunnelCounts,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FunnelCounts {
    /// Pages of products. Absent where no clicks were recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub viewed: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added_to_cart: Option<i64>,
    pub registered: i64,
    pub placed: i64,
    pub confirmed: i64,
    /// By reason.
    pub cancelled: BTreeMap<String, i64>,
}

/// What a visitor has done since the last report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ClickReport {
    /// Random, and forgotten when the page is closed.
    pub visit_id: Uuid,
    /// Products, not variants.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_items = 25))]
    pub viewed: Vec<Uuid>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_items = 25))]
    pub added_to_cart: Vec<Uuid>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_items = 25))]
    pub shown: Vec<RecommendedProduct>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(max_items = 25))]
    pub clicked: Vec<RecommendedProduct>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RecommendedProduct {
    pub product_id: Uuid,
    pub reason: Reason,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClickReceipt {
    /// False when the shop keeps no clicks, or none of this caller: send no more.
    pub wanted: bool,
}

/// `click.…`: what a browser has reported. Nobody has checked that it is true, or that the product exists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Click {
    pub event_id: Uuid,
    /// Of somebody who is logged in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_id: Option<Uuid>,
    /// Of anybody else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visit_id: Option<Uuid>,
    pub product_id: Uuid,
    /// Of a recommendation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Reason>,
    /// When it was reported, RFC 3339.
    pub at: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClickShares {
    pub items: Vec<ClickShare>,
}

/// Recommended products that were on a screen, and those that were clicked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClickShare {
    pub reason: Reason,
    pub shown: i64,
    pub clicked: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Cohorts {
    /// Oldest first.
    pub items: Vec<Cohort>,
}

/// The customers whose first confirmed order was in one month (UTC).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Cohort {
    /// Such as `2026-11`.
    pub month: String,
    /// How many of them ordered in that month, and in each since.
    pub customers: Vec<i64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Training {
    /// Whether the shop has an event stream to learn from.
    pub enabled: bool,
    /// A training is due or under way.
    pub pending: bool,
    /// Why the last training has not replaced the model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub model: Option<TrainedModel>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TrainedModel {
    /// SHA-256. The same events give the same.
    pub digest: String,
    /// RFC 3339.
    pub trained_at: String,
    /// Those it has learned from who have ordered.
    pub buyers: u32,
    /// Those who have only clicked.
    pub visitors: u32,
    /// Those that it has recommendations for.
    pub products: u32,
    /// Events that were left out.
    pub unreadable: u32,
    /// Absent while there are too few buyers to tell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quality: Option<ModelQuality>,
}

/// Measured on buyers' last purchases, which were held out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ModelQuality {
    pub purchases: u32,
    /// The share of them that was among the first ten recommendations.
    pub recall: f64,
    pub best_sellers_recall: f64,
    /// The share of the products known to the model that was among anybody's first ten.
    pub coverage: f64,
}
