//! The catalogue as CSV files. An import is accepted whole and written by the worker. See docs/import.md.

use super::{Merchant, TIER, query_error};
use crate::file;
use crate::router::AppState;
use crate::store::import::{self, ImportOptions};
use crate::store::product;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::Deserialize;
use shop_contract::api::PRODUCT_IMPORTS;
use shop_contract::api::import::ProductImport;
use shop_contract::currency;
use shop_kit_http::{ApiError, Path, Query, cursor, position};
use uuid::Uuid;

const EXPORT: &str = "/api/v1/products/export";
/// The most that the gateway can be told to let in.
const MAX_IMPORT_BYTES: usize = 16 << 20;
/// What it lets in by default, so that each file can be imported again.
const MAX_EXPORT_BYTES: usize = 1 << 20;
/// Products read at a time.
const BATCH: i64 = 200;

/// Creates and changes products from a CSV file that is laid out as Shopify's.
#[utoipa::path(
    post,
    path = PRODUCT_IMPORTS,
    operation_id = "importProducts",
    tag = "products",
    params(ImportOptions),
    request_body(content = String, content_type = "text/csv"),
    responses(
        (status = 202, description = "Accepted: follow it at `location`", body = ProductImport, headers(("location" = String))),
        (status = 422, description = "Nothing is imported; `errors` point to `/ROW/COLUMN`")
    ),
    security(("bearer" = []))
)]
pub async fn import(
    State(state): State<AppState>,
    Merchant(caller): Merchant,
    Query(options): Query<ImportOptions>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, ApiError> {
    if !options.currency.as_deref().is_none_or(currency::exists) {
        return Err(query_error(format!("currency: {}", currency::RULE)));
    }
    // `curl -d` would send another type, and strip the line breaks. A browser calls CSV by the name of Excel, where that is installed.
    let is_csv = |kind: String| kind.starts_with("text/csv") || kind == "application/vnd.ms-excel";
    let kind = headers.get(header::CONTENT_TYPE).and_then(|it| it.to_str().ok());
    if !kind.map(str::to_ascii_lowercase).is_some_and(is_csv) {
        let detail = "send the file itself as the body, with `content-type: text/csv`";
        return Err(ApiError::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "media-type", detail));
    }
    let too_large = |_| {
        ApiError::new(
            StatusCode::PAYLOAD_TOO_LARGE,
            "too-large",
            "the file has more than 16 MiB, or ended early",
        )
    };
    let bytes = axum::body::to_bytes(body, MAX_IMPORT_BYTES).await.map_err(too_large)?;
    let file = tokio::task::spawn_blocking(move || file::read(&bytes)).await;
    let file = file
        .map_err(|error| ApiError::internal(TIER, error))?
        .map_err(ApiError::invalid)?;
    let import = import::insert(&state.catalog, caller.user, &options, &file).await?;
    let location = [(header::LOCATION, format!("{PRODUCT_IMPORTS}/{}", import.id))];
    Ok((StatusCode::ACCEPTED, location, axum::Json(import)).into_response())
}

/// How far an import has come, and what was wrong. It is kept for 30 days.
#[utoipa::path(
    get,
    path = "/api/v1/products/imports/{id}",
    operation_id = "showProductImport",
    tag = "products",
    params(("id" = Uuid, Path)),
    responses((status = 200, description = "Done when `remaining` is 0", body = ProductImport)),
    security(("bearer" = []))
)]
pub async fn show(
    State(state): State<AppState>,
    _: Merchant,
    Path(id): Path<Uuid>,
) -> Result<axum::Json<ProductImport>, ApiError> {
    let found = import::find(&state.catalog, id).await?.map(axum::Json);
    found.ok_or_else(|| ApiError::not_found(format!("there is no import {id}")))
}

#[derive(Deserialize, utoipa::IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ExportPage {
    /// From the `link` of the file before.
    #[param(max_length = 512)]
    cursor: Option<String>,
}

/// Products of every status as CSV, oldest first, in files of up to 1 MiB.
#[utoipa::path(
    get,
    path = EXPORT,
    operation_id = "exportProducts",
    tag = "products",
    params(ExportPage),
    responses((
        status = 200, description = "One file", body = String, content_type = "text/csv",
        headers(("link" = String, description = "The next file (RFC 8288); absent after the last"))
    )),
    security(("bearer" = []))
)]
pub async fn export(
    State(state): State<AppState>,
    _: Merchant,
    Query(page): Query<ExportPage>,
) -> Result<Response, ApiError> {
    let first: Uuid = page.cursor.as_deref().map(position).transpose()?.unwrap_or_default();
    let (mut file, mut after) = (file::header(), first);
    let has_more = 'full: loop {
        let products = product::with_handles(&state.catalog, after, BATCH).await?;
        for (handle, product) in &products {
            let rows = file::rows(handle, product);
            if after != first && file.len() + rows.len() > MAX_EXPORT_BYTES {
                break 'full true;
            }
            file.extend(rows);
            after = product.id;
        }
        if products.len() < BATCH as usize {
            break false;
        }
    };
    let next = [(
        header::LINK,
        format!("<{EXPORT}?cursor={}>; rel=\"next\"", cursor(&after)?),
    )];
    let about = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"products.csv\""),
    ];
    Ok((about, has_more.then_some(next), file).into_response())
}
