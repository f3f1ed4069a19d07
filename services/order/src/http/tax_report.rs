//! `/api/v1/orders/tax-report`: sales and credits by currency, country and tax rate. See docs/reports.md.

use crate::period::{Period, wrong_query};
use crate::router::AppState;
use crate::spreadsheet::{self, BYTE_ORDER_MARK};
use crate::store::tax_report::{Key, Sums, Totals, totals};
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use jiff::SignedDuration;
use serde::Deserialize;
use shop_contract::api::report::{TaxReport, TaxReportRow, TaxedAmount};
use shop_contract::api::{ORDERS, Role};
use shop_contract::currency;
use shop_kit_http::{ApiError, Query};
use shop_kit_postgres::StoreError;
use shop_kit_postgres::month::Month;
use shop_kit_token::Caller;
use utoipa::{IntoParams, ToSchema};

/// A leap year, and an hour for a change of daylight saving time.
const LONGEST_PERIOD: SignedDuration = SignedDuration::from_hours(366 * 24 + 1);

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct Parameters {
    /// The first day (`2027-01-01`), or an RFC 3339 time.
    from: String,
    /// The last day, or the RFC 3339 time at which the period ends. A period has at most 366 days.
    to: String,
    /// The IANA time zone of dates, such as `Europe/Berlin`. The default is UTC.
    time_zone: Option<String>,
    /// `true` includes orders with test payments.
    test: Option<bool>,
    #[param(inline)]
    format: Option<Format>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Format {
    Json,
    Csv,
}

/// Sum up sales and credits by currency, country and tax rate.
///
/// A sale counts at the time of its payment, and a credit at its own time.
#[utoipa::path(
    get, context_path = ORDERS, path = "/tax-report", operation_id = "showTaxReport", tag = "orders",
    security(("bearer" = [])), params(Parameters),
    responses(
        (status = 200, description = "The report", content((TaxReport = "application/json"), (String = "text/csv"))),
        (status = 409, description = "The orders of a month in the period have been archived")
    )
)]
pub async fn show(
    State(state): State<AppState>,
    caller: Caller,
    Query(parameters): Query<Parameters>,
) -> Result<Response, ApiError> {
    caller.require(&[Role::Merchant, Role::Admin])?;
    let period = &Period::parse(
        Some(&parameters.from),
        Some(&parameters.to),
        parameters.time_zone.as_deref(),
    )?;
    if period.to.duration_since(period.from) > LONGEST_PERIOD {
        return Err(wrong_query("to: the period must have at most 366 days"));
    }
    let with_tests = parameters.test.unwrap_or_default();
    let read = |shard| async move { totals(&shard, period, with_tests).await };
    let mut all = Totals::default();
    for of_shard in state.shards.read_all(read).await {
        let of_shard = of_shard.map_err(with_advice)?;
        require_attached(period, &of_shard.detached)?;
        of_shard.sums.into_iter().for_each(|(key, sums)| all.add(key, sums));
    }
    let report = TaxReport {
        from: period.local(period.from),
        to: period.local(period.to),
        rows: all.sums.into_iter().map(row).collect(),
    };
    Ok(match parameters.format {
        None | Some(Format::Json) => Json(report).into_response(),
        Some(Format::Csv) => (spreadsheet::download("tax-report.csv"), csv(&report)?).into_response(),
    })
}

fn with_advice(error: StoreError) -> ApiError {
    let is_slow = matches!(error, StoreError::TimedOut { .. });
    let mut error = ApiError::from(error);
    if is_slow {
        error.detail += "; request shorter periods and add them up";
    }
    error
}

fn require_attached(period: &Period, detached: &[Month]) -> Result<(), ApiError> {
    let months = Month::of(period.from)..=Month::of(period.to - SignedDuration::from_nanos(1));
    match detached.iter().filter(|month| months.contains(month)).max() {
        None => Ok(()),
        Some(month) => {
            let detail = format!(
                "the orders of the month that begins on {month} have been archived, so the report would be incomplete; \
                 choose a later period"
            );
            Err(ApiError::new(StatusCode::CONFLICT, "archived", detail))
        }
    }
}

fn row(((currency, country, tax_rate_ppm), sums): (Key, Sums)) -> TaxReportRow {
    TaxReportRow {
        currency,
        country,
        tax_rate_ppm,
        sales: TaxedAmount::new(sums.sales_gross, sums.sales_tax),
        credits: TaxedAmount::new(sums.credits_gross, sums.credits_tax),
        balance: TaxedAmount::new(sums.sales_gross - sums.credits_gross, sums.sales_tax - sums.credits_tax),
    }
}

fn csv(report: &TaxReport) -> Result<Vec<u8>, ApiError> {
    let mut header = Vec::from(["currency", "country", "tax_rate_percent"].map(str::to_owned));
    for group in ["sales", "credits", "balance"] {
        header.extend(["net", "tax", "gross"].map(|column| format!("{group}_{column}")));
    }
    let cells = |row: &TaxReportRow| {
        let percent = (f64::from(row.tax_rate_ppm) / 10_000.0).to_string();
        let mut cells = vec![row.currency.clone(), row.country.clone().unwrap_or_default(), percent];
        for amount in [row.sales, row.credits, row.balance] {
            let amounts = [amount.net_minor, amount.tax_minor, amount.gross_minor];
            cells.extend(amounts.map(|minor| currency::decimal(minor, &row.currency)));
        }
        cells
    };
    let lines = spreadsheet::lines([header].into_iter().chain(report.rows.iter().map(cells)))?;
    Ok([BYTE_ORDER_MARK, &lines].concat())
}
