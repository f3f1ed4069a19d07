//! `GET /api/v1/reconciliation` and `GET /api/v1/reconciliation/audit`.

use crate::router::AppState;
use crate::store::{audit, finding, total};
use axum::Json;
use axum::extract::State;
use shop_contract::api::reconciliation::{AuditEntry, InvariantState, Reconciliation};
use shop_contract::api::{Page, Role};
use shop_kit_http::{ApiError, PageQuery, Query, page};
use shop_kit_token::Caller;

const READERS: &[Role] = &[Role::Support, Role::Admin];
/// Findings in one answer.
const MAX_FINDINGS: i64 = 200;

/// What the last check found.
#[utoipa::path(
    get,
    path = shop_contract::api::RECONCILIATION,
    operation_id = "getReconciliation",
    tag = "reconciliation",
    security(("bearer" = [])),
    responses((status = 200, description = "Invariants, open findings and sums", body = Reconciliation))
)]
pub async fn show(State(state): State<AppState>, caller: Caller) -> Result<Json<Reconciliation>, ApiError> {
    caller.require(READERS)?;
    let states = finding::states(&state.payments).await?.into_iter();
    let invariants = states.map(|(invariant, violations, checked)| InvariantState {
        name: invariant.to_string(),
        meaning: invariant.meaning().to_owned(),
        violations: violations.unsigned_abs(),
        checked_at: checked.map(|time| time.to_string()),
    });
    Ok(Json(Reconciliation {
        invariants: invariants.collect(),
        findings: finding::list(&state.payments, MAX_FINDINGS).await?,
        totals: total::list(&state.payments).await?,
    }))
}

/// What was repaired, newest first.
#[utoipa::path(
    get,
    path = shop_contract::api::reconciliation::AUDIT,
    operation_id = "listReconciliationAudit",
    tag = "reconciliation",
    security(("bearer" = [])),
    params(PageQuery),
    responses((status = 200, description = "Repairs", body = Page<AuditEntry>))
)]
pub async fn list_audit(
    State(state): State<AppState>,
    caller: Caller,
    Query(query): Query<PageQuery>,
) -> Result<Json<Page<AuditEntry>>, ApiError> {
    caller.require(READERS)?;
    let (limit, before) = (query.limit()?, query.position()?);
    let entries = audit::list(&state.payments, before, limit + 1).await?;
    Ok(Json(page(entries, limit, |entry| entry.id)?))
}
