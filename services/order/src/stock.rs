//! Reserves stock at inventory for an order that is about to be placed, and releases it when the order was not placed.
//! Inventory knows a reservation by the order's id, so a repeated request is the same reservation.

use crate::service_client::ServiceClient;
use reqwest::StatusCode;
use shop_contract::api::{OrderLine, Page, RESERVATIONS, ReserveStock, STOCK, inventory};
use shop_contract::problem::Problem;
use shop_kit_http::{ApiError, RequestId};
use std::time::Duration;
use uuid::Uuid;

pub const OUT_OF_STOCK: &str = "out-of-stock";
/// A cart is shown without them rather than late.
const LEVELS_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub struct Stock {
    pub inventory: ServiceClient,
}

impl Stock {
    pub fn new(inventory: ServiceClient) -> Self {
        Self { inventory }
    }

    /// False when the order had a reservation that has ended or is for other lines: it needs a new id. After an error
    /// other than `out-of-stock` it is not known whether something is reserved.
    pub async fn reserve(&self, order: Uuid, lines: &[OrderLine], request: &RequestId) -> Result<bool, ApiError> {
        let body = ReserveStock {
            order_id: order,
            lines: lines.to_vec(),
        };
        let response = self.inventory.post(RESERVATIONS, &body, request).await?;
        if response.status == StatusCode::CONFLICT {
            let short = response
                .problem()
                .filter(|problem| problem.kind.ends_with(":out-of-stock"));
            return short.map_or(Ok(false), |short| Err(out_of_stock(short)));
        }
        if response.status.is_success() {
            Ok(true)
        } else {
            Err(self.inventory.unexpected_status(&response))
        }
    }

    /// `None` if inventory does not tell.
    pub async fn levels(&self, lines: &[OrderLine], request: &RequestId) -> Option<Vec<inventory::Stock>> {
        let path = format!("{STOCK}?ids={}", crate::lines::ids(lines));
        let response = tokio::time::timeout(LEVELS_TIMEOUT, self.inventory.get(&path, request))
            .await
            .ok()?
            .ok()?;
        Some(serde_json::from_slice::<Page<_>>(&response.body).ok()?.items)
    }

    /// False when inventory could not do it. An order that was placed all the same is sold what is free when it is paid.
    pub async fn release(&self, order: Uuid, lines: &[OrderLine], request: &RequestId) -> bool {
        let path = format!("{RESERVATIONS}/{order}?products={}", crate::lines::ids(lines));
        let answer = self.inventory.delete(&path, request).await;
        // A conflict: it is sold.
        answer.is_ok_and(|response| response.status.is_success() || response.status == StatusCode::CONFLICT)
    }
}

/// Inventory was sent the order's lines in their order, so its pointers are right for the customer's request too.
fn out_of_stock(problem: Problem) -> ApiError {
    let detail = "there is not as much as was ordered: see `errors`";
    let mut error = ApiError::new(StatusCode::CONFLICT, OUT_OF_STOCK, detail);
    error.errors = problem.errors;
    error
}
