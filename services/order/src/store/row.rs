//! An order as one row, its lines included, so that one query reads a whole order.

use crate::state::State;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use shop_contract::api::Role;
use shop_contract::api::address::PostalAddress;
use shop_contract::api::fulfillment::OrderRecord;
use shop_contract::api::order::{Charges, ShippingCharge, SoldLine};
use shop_contract::api::report::{AddressChange, Credit};
use shop_contract::order_number;
use shop_kit_postgres::Time;
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use uuid::Uuid;

/// An order that is still placed after this time is shown as held.
const HELD_AFTER_SECONDS: i64 = 30;

/// Of the table `orders`, for [`read`].
pub const COLUMNS: &str = "id, user_id, status, cancel_reason, total_minor, currency, synthetic, ship_to, phone, created_at, \
     record, staff_record, confirmed_at is not null or status not in ('placed', 'cancelled') as is_paid, \
     coalesce(confirmed_at, created_at) as paid_at, charges, (select coalesce(json_agg(line order by position), '[]') from ( \
         select position, product_id, variant_of, coalesce(nullif(name, ''), product_id::text) as name, sku, quantity, \
         price_minor, discount_minor, tax_rate_ppm, tax_minor, \
         coalesce(total_minor, quantity * price_minor) as total_minor from order_lines where order_id = orders.id) as line) as lines";

/// An SQL condition for orders that were confirmed. Unlike `is_paid` in [`COLUMNS`], it also finds those that an earlier
/// release confirmed and cancelled without storing the time of the payment.
pub(super) const WAS_PAID: &str = "(confirmed_at is not null or status not in ('placed', 'cancelled') \
     or (select true from order_history where order_id = orders.id and order_history.status = 'confirmed') is not null)";
/// An SQL condition for orders that were paid with a test card.
pub(super) const IS_TEST: &str = r#"(record @> '{"test_payment": true}')"#;
/// An SQL expression for the country whose tax applies.
pub(super) const COUNTRY: &str = "coalesce(charges ->> 'tax_country', ship_to ->> 'country')";

/// A `with` clause that limits the lines in [`COLUMNS`] to the partitions of an [`id_range`](shop_kit_postgres::month::id_range).
pub fn with_lines_in(range: &str) -> String {
    format!("with order_lines as not materialized (select * from order_lines where order_id {range})")
}

#[derive(Clone, Debug)]
pub struct StoredOrder {
    pub order: OrderView,
    /// `None` for a status or reason that only a later version of this service knows.
    pub state: Option<State>,
    pub synthetic: bool,
    /// Whether the order was ever confirmed.
    pub is_paid: bool,
    /// Until it is, when it was placed.
    pub paid_at: Time,
    pub staff: StaffRecord,
}

/// The column `staff_record`, which customers do not see. Earlier releases neither read nor write it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StaffRecord {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub credits: Vec<Credit>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub address_changes: Vec<AddressChange>,
    /// The time of the latest event about the fraud review, so that an older event cannot undo it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub review_as_of: Option<Timestamp>,
    /// The sum of the manual refunds that support has asked for, including those that the provider has not confirmed yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requested_refunds_minor: Option<i64>,
}

/// The contract's `Order`, with `status` and `cancel_reason` as they are stored. During a rolling update both versions
/// serve, and this one also shows orders that the later one has moved.
#[derive(Clone, Debug, Serialize)]
pub struct OrderView {
    pub id: Uuid,
    pub number: String,
    pub user_id: Uuid,
    pub status: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub held: bool,
    pub total_minor: i64,
    pub currency: String,
    pub shard: u16,
    pub lines: Vec<SoldLine>,
    pub charges: Charges,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancel_reason: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ship_to: Option<PostalAddress>,
    #[serde(flatten)]
    pub record: OrderRecord,
    pub created_at: String,
}

impl OrderView {
    /// Customers must not learn that their payment is suspected of fraud.
    pub fn shown_to(mut self, role: Role) -> Self {
        self.record.in_review &= role != Role::Customer;
        self
    }
}

impl StoredOrder {
    /// The same order in another state.
    pub fn in_state(&self, state: State) -> Self {
        let mut moved = self.clone();
        moved.state = Some(state);
        moved.order.held &= state == State::Placed;
        moved.order.record.authentication_required &= state == State::Placed;
        moved.order.status = state.status().to_string();
        moved.order.cancel_reason = state.reason().map(|reason| reason.to_string());
        moved
    }

    /// Why an order without a known `state` cannot be changed.
    pub fn unknown_state(&self) -> String {
        let OrderView { id, status, .. } = &self.order;
        format!("order {id} is `{status}`, which only a later version of this service knows; it is being rolled out")
    }
}

pub fn read(row: &PgRow, shard: u16) -> sqlx::Result<StoredOrder> {
    let (status, cancel_reason): (String, Option<String>) = (row.try_get("status")?, row.try_get("cancel_reason")?);
    let Json(lines): Json<Vec<SoldLine>> = row.try_get("lines")?;
    let ship_to: Option<Json<PostalAddress>> = row.try_get("ship_to")?;
    let phone = row.try_get("phone")?;
    let (state, created_at) = (
        state(&status, cancel_reason.as_deref()),
        row.try_get::<Time, _>("created_at")?,
    );
    let charges = match row.try_get("charges")? {
        Some(Json(charges)) => charges,
        None => Charges {
            subtotal_minor: row.try_get("total_minor")?,
            shipping: Some(ShippingCharge {
                code: "standard".into(),
                name: "Standard".into(),
                ..ShippingCharge::default()
            }),
            ..Charges::default()
        },
    };
    let Json(mut record): Json<OrderRecord> = row.try_get("record")?;
    record.authentication_required &= state == Some(State::Placed);
    let staff: Option<Json<StaffRecord>> = row.try_get("staff_record")?;
    let age = Time::now().0.duration_since(created_at.0);
    Ok(StoredOrder {
        state,
        synthetic: row.try_get("synthetic")?,
        is_paid: row.try_get("is_paid")?,
        paid_at: row.try_get("paid_at")?,
        staff: staff.map(|Json(staff)| staff).unwrap_or_default(),
        order: OrderView {
            id: row.try_get("id")?,
            number: order_number::of(row.try_get("id")?),
            user_id: row.try_get("user_id")?,
            status,
            held: state == Some(State::Placed)
                && age.as_secs() >= HELD_AFTER_SECONDS
                && !record.authentication_required,
            record,
            total_minor: row.try_get("total_minor")?,
            currency: row.try_get("currency")?,
            shard,
            lines,
            charges,
            cancel_reason,
            ship_to: ship_to.map(|Json(address)| PostalAddress { phone, ..address }),
            created_at: created_at.to_string(),
        },
    })
}

fn state(status: &str, reason: Option<&str>) -> Option<State> {
    let reason = reason.map(str::parse).transpose().ok()?;
    State::of(status.parse().ok()?, reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::api::CancelReason;

    #[test]
    fn values_of_a_later_version_are_no_state() {
        assert_eq!(state("shipped", None), Some(State::Shipped));
        let cancelled = State::Cancelled(CancelReason::Support);
        assert_eq!(state("cancelled", Some("support")), Some(cancelled));
        for (status, reason) in [
            ("packed", None),
            ("cancelled", Some("fraud")),
            ("placed", Some("support")),
        ] {
            assert_eq!(state(status, reason), None, "{status}");
        }
    }
}
