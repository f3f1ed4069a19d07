//! Paths and bodies of the public API that more than one program reads or writes.

pub mod address;
pub mod fulfillment;
pub mod import;
pub mod inventory;
pub mod notification;
pub mod order;
pub mod payment;
pub mod picture;
pub mod pricing;
pub mod product;
pub mod recommendation;
pub mod reconciliation;
pub mod report;
pub mod user;

use address::PostalAddress;
use order::{Charges, SoldLine};
use serde::{Deserialize, Deserializer, Serialize};
use uuid::Uuid;

pub const USERS: &str = "/api/v1/users";
pub const GUESTS: &str = "/api/v1/users/guests";
pub const PASSWORD_RESETS: &str = "/api/v1/users/password-resets";
pub const SESSIONS: &str = "/api/v1/sessions";
pub const PRODUCTS: &str = "/api/v1/products";
pub const PRODUCT_IMPORTS: &str = "/api/v1/products/imports";
pub const ORDERS: &str = "/api/v1/orders";
pub const FULFILLMENTS: &str = "/api/v1/fulfillments";
pub const CART: &str = "/api/v1/cart";
pub const CATEGORIES: &str = "/api/v1/categories";
pub const NOTIFICATIONS: &str = "/api/v1/notifications";
pub const STOCK: &str = "/api/v1/stock";
pub const PAYMENTS: &str = "/api/v1/payments";
pub const RECOMMENDATIONS: &str = "/api/v1/recommendations";
pub const BEST_SELLERS: &str = "/api/v1/recommendations/best-sellers";
pub const FOR_YOU: &str = "/api/v1/recommendations/for-you";
pub const ANALYTICS: &str = "/api/v1/analytics";
pub const RECONCILIATION: &str = "/api/v1/reconciliation";
pub const JWKS: &str = "/.well-known/jwks.json";
/// Whether this region can acknowledge orders. In a shop with one region, the gateway answers it.
pub const REGION_HEALTH: &str = "/healthz/region";
/// Paths below it are for calls between services; the gateway lets none of them in.
pub const INTERNAL: &str = "/internal";

/// Of a request to a built-in service, but for [`PRODUCT_IMPORTS`].
pub const MAX_BODY_BYTES: usize = 64 << 10;
/// Below [`INTERNAL`].
pub const RESERVATIONS: &str = "/internal/v1/reservations";
pub const OFFERS: &str = "/internal/v1/offers";
pub const REMOVED_VOUCHERS: &str = "/internal/v1/removed-vouchers";
/// For so long stock is reserved for an order that is not paid. It is not charged later.
pub const RESERVATION_TTL: std::time::Duration = std::time::Duration::from_secs(15 * 60);

/// What an account may do; each route names the roles it serves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Role {
    #[default]
    Customer,
    /// Products, prices, stock.
    Merchant,
    /// Orders and payments of all customers.
    Support,
    /// Everything, roles included.
    Admin,
    /// Packs and ships orders. It sees no amounts and cannot pay money out.
    Shipper,
}

impl Role {
    pub const ALL: [Self; 5] = [
        Self::Customer,
        Self::Merchant,
        Self::Support,
        Self::Admin,
        Self::Shipper,
    ];
}

/// `POST /internal/v1/reservations`: holds stock for an order that is about to be placed. The same `order_id` again is
/// the same reservation. 201 held, 409 `out-of-stock` with a pointer per line that is short.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReserveStock {
    pub order_id: Uuid,
    pub lines: Vec<OrderLine>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Reservation {
    pub order_id: Uuid,
    /// RFC 3339; after it the stock goes back on sale unless it was claimed.
    pub expires_at: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RegisterUser {
    pub email: String,
    pub password: String,
    pub name: String,
    /// Only with the synthetic key: the operator chooses ids so that one customer lies in each shard.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<Uuid>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct LogIn {
    pub email: String,
    pub password: String,
    /// With a second factor: from the authenticator app, or a recovery code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Page<T> {
    pub items: Vec<T>,
    /// Pass as `?cursor=`; absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_cursor: Option<String>,
}

/// A checkout. Without `lines` it takes the customer's cart and empties it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PlaceOrder {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines: Option<Vec<OrderLine>>,
    /// What the payment provider gave the client for the card; never a card number.
    pub payment_token: String,
    /// Needed if something is shipped. Kept with the order as it is now; an address the account keeps may change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ship_to: Option<PostalAddress>,
    /// Whose tax applies; needed without `ship_to`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<String>,
    /// Without it: that of the first product.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// Its code. Without it: the cheapest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shipping_method: Option<String>,
    /// Its code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub voucher: Option<String>,
    /// The total that the customer saw: 409 if it is another now. A program that buys at any price sends null.
    #[cfg_attr(feature = "openapi", schema(required = true))]
    #[serde(
        default,
        deserialize_with = "crate::api::present",
        skip_serializing_if = "Option::is_none"
    )]
    pub expected_total_minor: Option<Option<i64>>,
}

/// Tells null from a field that is absent.
fn present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct OrderLine {
    /// Of a product without variants, or of a variant.
    pub product_id: Uuid,
    pub quantity: u32,
}

// The operator reads the orders of shops that wait for their upgrade, so a new field here or in a line needs a default.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Order {
    pub id: Uuid,
    /// For people, such as `1M9QZ-4K8T7-F2DXA`.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required = true))]
    pub number: String,
    pub user_id: Uuid,
    pub status: OrderStatus,
    /// It has been `placed` for 30 seconds or more: payment is delayed. It goes on by itself and may be cancelled; do not
    /// order again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub held: bool,
    pub total_minor: i64,
    pub currency: String,
    /// The shard it lies in.
    pub shard: u16,
    pub lines: Vec<SoldLine>,
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(required = true))]
    pub charges: Charges,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancel_reason: Option<CancelReason>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ship_to: Option<PostalAddress>,
    #[serde(flatten)]
    pub record: fulfillment::OrderRecord,
    /// RFC 3339.
    pub created_at: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum CancelReason {
    Customer,
    Support,
    PaymentDeclined,
    OutOfStock,
    /// All of its money went back before it was shipped.
    Refunded,
}

/// A line as events carry it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PricedLine {
    pub product_id: Uuid,
    pub quantity: u32,
    pub price_minor: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum OrderStatus {
    /// Durable in its shard, its stock reserved; payment is under way.
    Placed,
    /// Paid, and its stock claimed.
    Confirmed,
    /// In the hands of the warehouse, and perhaps shipped in part. The customer can no longer cancel it.
    Packing,
    Shipped,
    Delivered,
    /// By the customer, by support, or because payment or stock failed; `cancel_reason` says which.
    Cancelled,
}

crate::text_enum!(
    Role,
    CancelReason,
    OrderStatus,
    inventory::StockLevel,
    inventory::MovementKind,
    order::OrderActor,
    payment::DisputeStatus,
    payment::PaymentStatus,
    payment::RefundStatus,
    payment::WebhookOutcome,
    picture::PictureStatus,
    product::ProductStatus,
);
