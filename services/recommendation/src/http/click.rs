//! `POST /api/v1/recommendations/clicks`. It waits for neither the database nor the stream.

use crate::router::AppState;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use jiff::Timestamp;
use prometheus::{IntCounterVec, Registry};
use shop_contract::api::Role;
use shop_contract::api::recommendation::{
    CLICK_ADDED_TO_CART, CLICK_CLICKED, CLICK_SHOWN, CLICK_VIEWED, Click, ClickReceipt, ClickReport, Reason,
};
use shop_kit_events::Outgoing;
use shop_kit_http::{ApiError, Json};
use shop_kit_telemetry::counters;
use shop_kit_token::Caller;
use std::sync::Arc;
use uuid::Uuid;

const MAX_LIST: usize = 25;

/// Where clicks go.
#[derive(Clone)]
pub struct Clicks {
    offer: Arc<dyn Fn(Uuid, Outgoing) + Send + Sync>,
    shown: IntCounterVec,
    clicked: IntCounterVec,
}

impl Clicks {
    pub fn new(
        registry: &Registry,
        offer: impl Fn(Uuid, Outgoing) + Send + Sync + 'static,
    ) -> prometheus::Result<Self> {
        let by_reason = |name, help| counters(registry, name, help, "reason", Reason::ALL);
        Ok(Self {
            offer: Arc::new(offer),
            shown: by_reason(
                "shop_recommendations_shown_total",
                "Recommended products that were displayed to customers.",
            )?,
            clicked: by_reason(
                "shop_recommendations_clicked_total",
                "Recommended products that customers clicked.",
            )?,
        })
    }

    fn record(&self, report: &ClickReport, user_id: Option<Uuid>) {
        let at = Timestamp::now();
        let offer = |kind, product_id, reason| {
            let click = Click {
                event_id: Uuid::now_v7(),
                user_id,
                // Never both: that would name who made the visit's earlier clicks.
                visit_id: user_id.is_none().then_some(report.visit_id),
                product_id,
                reason,
                at: at.to_string(),
            };
            (self.offer)(
                user_id.unwrap_or(report.visit_id),
                Outgoing::new(click.event_id, kind, &click),
            );
        };
        for (kind, products) in [
            (CLICK_VIEWED, &report.viewed),
            (CLICK_ADDED_TO_CART, &report.added_to_cart),
        ] {
            products.iter().for_each(|it| offer(kind, *it, None));
        }
        for (kind, list, counter) in [
            (CLICK_SHOWN, &report.shown, &self.shown),
            (CLICK_CLICKED, &report.clicked, &self.clicked),
        ] {
            for it in list {
                counter.with_label_values(&[it.reason.to_string()]).inc();
                offer(kind, it.product_id, Some(it.reason));
            }
        }
    }
}

/// Tells what a visitor has seen and clicked.
///
/// With a customer's access token it counts for their own recommendations. It is dropped when it has `Sec-GPC: 1` or a token of
/// staff, and in a shop without an event stream.
#[utoipa::path(
    post,
    path = shop_contract::api::recommendation::CLICK_REPORTS,
    operation_id = "reportClicks",
    tag = "recommendations",
    request_body = ClickReport,
    responses((status = 202, description = "Taken, but not durable", body = ClickReceipt))
)]
pub async fn report(
    State(state): State<AppState>,
    caller: Result<Caller, ApiError>,
    headers: HeaderMap,
    Json(report): Json<ClickReport>,
) -> Result<(StatusCode, axum::Json<ClickReceipt>), ApiError> {
    let lengths = [
        ("/viewed", report.viewed.len()),
        ("/added_to_cart", report.added_to_cart.len()),
        ("/shown", report.shown.len()),
        ("/clicked", report.clicked.len()),
    ];
    if let Some((list, length)) = lengths.into_iter().find(|it| it.1 > MAX_LIST) {
        return Err(ApiError::invalid_field(
            list,
            format!("has {length} entries: must have at most {MAX_LIST}"),
        ));
    }
    let caller = caller.ok();
    let objects = headers.get_all("sec-gpc").iter().any(|it| it == "1");
    let is_shopper = caller.is_none_or(|it| it.role == Role::Customer && !it.synthetic);
    let clicks = state.clicks.filter(|_| is_shopper && !objects);
    if let Some(clicks) = &clicks {
        clicks.record(&report, caller.map(|it| it.user));
    }
    Ok((
        StatusCode::ACCEPTED,
        axum::Json(ClickReceipt {
            wanted: clicks.is_some(),
        }),
    ))
}
