//! `POST` and `DELETE /internal/v1/reservations`, for the order service; the gateway routes nothing here. Both may be
//! repeated: the order's id is the key.

use crate::SERVICE;
use crate::batcher::ReservationBatcher;
use crate::databases::Route;
use crate::decide::{Command, Outcome};
use crate::reservation::{Line, Reservation, State};
use crate::router::AppState;
use crate::store::execute::{PartCommand, execute};
use crate::store::reserve::Request;
use axum::extract;
use axum::http::StatusCode;
use futures::future::join_all;
use shop_contract::api::{self, OrderLine, ReserveStock};
use shop_contract::problem::FieldError;
use shop_kit_http::{ApiError, Json, Path, Query, id_list};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_telemetry::Scope;
use std::collections::HashSet;
use uuid::Uuid;

const MAX_LINES: usize = 50;
const MAX_QUANTITY: u32 = 10_000;

pub async fn reserve(
    extract::State(batcher): extract::State<ReservationBatcher>,
    Json(body): Json<ReserveStock>,
) -> Result<(StatusCode, axum::Json<api::Reservation>), ApiError> {
    Scope::current().set_order(body.order_id);
    ApiError::reject_if_any(validate(&body.lines))?;
    let lines: Vec<Line> = body.lines.iter().map(Line::from).collect();
    let request = Request {
        order: body.order_id,
        lines: lines.clone(),
    };
    let reservation = match batcher.reserve(request).await? {
        Outcome::Reserved(reservation) => reservation,
        Outcome::Unchanged(existing) => repeated(existing, &lines)?,
        Outcome::Short(positions) => return Err(out_of_stock(&positions)),
        other @ (Outcome::Claimed | Outcome::Rejected | Outcome::Released | Outcome::NotFound) => {
            return Err(ApiError::internal(SERVICE, format!("reserving led to {other:?}")));
        }
    };
    let body = api::Reservation {
        order_id: reservation.order,
        expires_at: reservation.expires_at.map(|time| time.to_string()).unwrap_or_default(),
    };
    Ok((StatusCode::CREATED, axum::Json(body)))
}

/// The same request again has the same answer, as long as the order holds its stock.
fn repeated(existing: Reservation, lines: &[Line]) -> Result<Reservation, ApiError> {
    let Reservation { order, state, .. } = existing;
    if !existing.allocations.is_empty() && !existing.is_for(lines) {
        let detail = format!("order {order} has a reservation for other lines");
        return Err(ApiError::new(StatusCode::CONFLICT, "reservation-differs", detail));
    }
    match state {
        State::Reserved | State::Claimed => Ok(existing),
        State::Released | State::Expired | State::Rejected | State::Tombstone => {
            let detail = format!("the reservation of order {order} is {state}");
            Err(ApiError::new(StatusCode::CONFLICT, "reservation-ended", detail))
        }
    }
}

#[derive(serde::Deserialize)]
pub struct Release {
    /// The order's products, separated by commas. Without them, every shard of the database `inventory` is searched.
    products: Option<String>,
}

/// 204 when the order holds nothing afterwards and cannot reserve again; 409 when its stock was sold already.
pub async fn release(
    extract::State(state): extract::State<AppState>,
    Path(order): Path<Uuid>,
    Query(query): Query<Release>,
) -> Result<StatusCode, ApiError> {
    Scope::current().set_order(order);
    let products = &query.products.as_deref().map(id_list).transpose()?.unwrap_or_default();
    let outcomes = state.databases.run(|route| release_at(route, order, products)).await?;
    if outcomes.iter().any(|outcome| matches!(outcome, Outcome::Unchanged(_))) {
        let detail = format!("the stock of order {order} is sold: cancel the order instead");
        return Err(ApiError::conflict(detail));
    }
    Ok(StatusCode::NO_CONTENT)
}

async fn release_at(route: Route, order: Uuid, named: &[Uuid]) -> Result<Vec<Outcome>, StoreError> {
    if route.shards.is_none() {
        return execute(&route.catalog, &[Command::Release { order }]).await;
    }
    route.bring_orders(&[(order, named.to_vec())]).await?;
    let (products, search) = match named {
        [] => {
            let (found, search) = route.find_lines(&[order]).await;
            (found.into_iter().map(|(product, _)| product).collect(), search)
        }
        named => (named.to_vec(), Ok(())),
    };
    let release = |(shard, products): (Pool, Vec<Uuid>)| async move {
        let command = |product| PartCommand {
            part: Some(product),
            command: Command::Release { order },
        };
        let commands = Vec::from_iter(products.into_iter().map(command));
        execute(&shard, commands.as_slice()).await
    };
    let groups = route.group(products, |product| *product)?;
    let outcomes: Result<Vec<_>, _> = join_all(groups.into_iter().map(release)).await.into_iter().collect();
    search.and(outcomes).map(|outcomes| outcomes.concat())
}

fn out_of_stock(positions: &[usize]) -> ApiError {
    let mut error = ApiError::new(StatusCode::CONFLICT, "out-of-stock", "see `errors`");
    let short = |position| FieldError::new(format!("/lines/{position}"), "there is not so much in stock");
    error.errors = positions.iter().map(short).collect();
    error
}

fn validate(lines: &[OrderLine]) -> Vec<FieldError> {
    let mut errors = Vec::new();
    if !(1..=MAX_LINES).contains(&lines.len()) {
        errors.push(FieldError::new("/lines", format!("must have 1 to {MAX_LINES} entries")));
    }
    let mut products = HashSet::new();
    for (index, line) in lines.iter().take(MAX_LINES).enumerate() {
        if !(1..=MAX_QUANTITY).contains(&line.quantity) {
            let detail = format!("is {}: must be between 1 and {MAX_QUANTITY}", line.quantity);
            errors.push(FieldError::new(format!("/lines/{index}/quantity"), detail));
        }
        if !products.insert(line.product_id) {
            let detail = "is in an earlier line too: add the quantities";
            errors.push(FieldError::new(format!("/lines/{index}/product_id"), detail));
        }
    }
    errors
}
