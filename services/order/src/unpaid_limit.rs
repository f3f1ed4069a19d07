//! An order holds its stock until it is paid. While payments wait, one account could otherwise reserve whole shelves.

use crate::store::order;
use axum::http::StatusCode;
use shop_contract::api::RESERVATION_TTL;
use shop_kit_http::ApiError;
use shop_kit_postgres::Shard;
use uuid::Uuid;

/// Orders of one customer. Checkouts that run at the same time do not count each other: the gateway limits their rate.
#[derive(Clone, Copy)]
pub struct UnpaidLimit(pub u16);

impl UnpaidLimit {
    pub async fn check(self, shard: &Shard, user: Uuid) -> Result<(), ApiError> {
        let unpaid = order::count_reserving(shard, user).await?;
        if unpaid < i64::from(self.0) {
            return Ok(());
        }
        let detail = format!(
            "nothing was ordered: of your orders in the last {} minutes, {unpaid} wait for their payment or were cancelled before it",
            RESERVATION_TTL.as_secs() / 60
        );
        Err(ApiError {
            retry_after_seconds: Some(10),
            ..ApiError::new(StatusCode::TOO_MANY_REQUESTS, "unpaid-orders", detail)
        })
    }
}
