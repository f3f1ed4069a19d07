//! `GET /api/v1/analytics/…`: the merchant's analytics.

use super::{MERCHANTS, query_error};
use crate::analytics::{hour_of, total_of};
use crate::router::AppState;
use crate::store::{self, analytics};
use axum::Json;
use axum::extract::State;
use jiff::Timestamp;
use serde::Deserialize;
use shop_contract::api::recommendation::{ClickShares, Cohorts, Funnel, Sales, TotalSales};
use shop_kit_http::{ApiError, Query};
use shop_kit_token::Caller;
use std::collections::BTreeMap;

const HOUR: i64 = 3_600;
const DAY: i64 = 24 * HOUR;
const MAX_RANGE: i64 = 92 * DAY;

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct TimeRange {
    /// RFC 3339; the hour it lies in is included. Without it: a day before `to`.
    from: Option<String>,
    /// RFC 3339; the hour it lies in is included. Without it: now. At most 92 days after `from`.
    to: Option<String>,
}

/// Full hours in seconds since 1970; `to` is not included.
struct Hours {
    from: i64,
    to: i64,
}

/// Confirmed orders, pieces and money by hour and currency.
#[utoipa::path(
    get,
    path = "/api/v1/analytics/sales",
    operation_id = "hourlySales",
    tag = "analytics",
    params(TimeRange),
    responses((status = 200, description = "By hour", body = Sales)),
    security(("bearer" = []))
)]
pub async fn sales(
    State(state): State<AppState>,
    caller: Caller,
    Query(range): Query<TimeRange>,
) -> Result<Json<Sales>, ApiError> {
    caller.require(&MERCHANTS)?;
    let range = range.hours()?;
    let hours = analytics::sales(&state.databases.pool().await?, range.from, range.to).await?;
    let mut totals: BTreeMap<&str, TotalSales> = BTreeMap::new();
    for hour in &hours {
        let total = totals.entry(&hour.currency).or_insert_with(|| TotalSales {
            currency: hour.currency.clone(),
            orders: 0,
            items: 0,
            revenue_minor: 0,
            refunded_minor: 0,
        });
        total.orders += hour.orders;
        total.items += hour.items;
        total.revenue_minor += hour.revenue_minor;
        total.refunded_minor += hour.refunded_minor;
    }
    Ok(Json(Sales {
        totals: totals.into_values().collect(),
        from: rfc3339(range.from)?,
        to: rfc3339(range.to)?,
        hours,
    }))
}

/// How many viewed, added to the cart, registered, ordered, were confirmed and cancelled, by hour.
#[utoipa::path(
    get,
    path = "/api/v1/analytics/funnel",
    operation_id = "hourlyFunnel",
    tag = "analytics",
    params(TimeRange),
    responses((status = 200, description = "By hour", body = Funnel)),
    security(("bearer" = []))
)]
pub async fn funnel(
    State(state): State<AppState>,
    caller: Caller,
    Query(range): Query<TimeRange>,
) -> Result<Json<Funnel>, ApiError> {
    caller.require(&MERCHANTS)?;
    let range = range.hours()?;
    let hours = analytics::funnel(&state.databases.pool().await?, range.from, range.to).await?;
    let total = total_of(&hours);
    Ok(Json(Funnel {
        from: rfc3339(range.from)?,
        to: rfc3339(range.to)?,
        hours,
        total,
    }))
}

/// Of the customers who first ordered in this month or one of the twelve before, how many came back.
#[utoipa::path(
    get,
    path = "/api/v1/analytics/cohorts",
    operation_id = "monthlyCohorts",
    tag = "analytics",
    responses((status = 200, description = "By month", body = Cohorts)),
    security(("bearer" = []))
)]
pub async fn cohorts(State(state): State<AppState>, caller: Caller) -> Result<Json<Cohorts>, ApiError> {
    caller.require(&MERCHANTS)?;
    let items = store::cohorts::list(&state.databases.pool().await?).await?;
    Ok(Json(Cohorts { items }))
}

/// How many recommended products were shown and clicked.
#[utoipa::path(
    get,
    path = "/api/v1/analytics/click-share",
    operation_id = "clickShare",
    tag = "analytics",
    params(TimeRange),
    responses((status = 200, description = "By reason", body = ClickShares)),
    security(("bearer" = []))
)]
pub async fn click_share(
    State(state): State<AppState>,
    caller: Caller,
    Query(range): Query<TimeRange>,
) -> Result<Json<ClickShares>, ApiError> {
    caller.require(&MERCHANTS)?;
    let range = range.hours()?;
    let items = store::clicks::shares(&state.databases.pool().await?, range.from, range.to).await?;
    Ok(Json(ClickShares { items }))
}

impl TimeRange {
    fn hours(&self) -> Result<Hours, ApiError> {
        let to = parse("to", self.to.as_deref())?;
        let to = hour_of(to.unwrap_or_else(Timestamp::now)) + HOUR;
        let from = parse("from", self.from.as_deref())?;
        let from = from.map_or(to - DAY, hour_of);
        if from >= to || to - from > MAX_RANGE + HOUR {
            return Err(query_error("from must be before to, and at most 92 days before it"));
        }
        rfc3339(from).and(rfc3339(to)).map(|_| Hours { from, to })
    }
}

fn parse(name: &str, text: Option<&str>) -> Result<Option<Timestamp>, ApiError> {
    let parsed = text.map(str::parse).transpose();
    parsed.map_err(|_| query_error(format!("{name}: must be a time such as 2026-11-24T13:00:00Z")))
}

fn rfc3339(second: i64) -> Result<String, ApiError> {
    let time = Timestamp::from_second(second).map_err(|_| query_error("from, to: no such time"))?;
    Ok(time.to_string())
}
