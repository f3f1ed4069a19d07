//! The catalogue as CSV files. See docs/import.md.

pub mod import;

use super::Merchant;
use crate::file;
use crate::router::AppState;
use crate::store::product;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use serde::Deserialize;
use shop_kit_http::{ApiError, Query, cursor, position};
use uuid::Uuid;

const EXPORT: &str = "/api/v1/products/export";
/// A file of an export is built in memory.
const MAX_EXPORT_BYTES: usize = 1 << 20;
/// Products read at a time.
const BATCH: i64 = 200;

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
    responses(
        (
            status = 200, description = "One file", body = String, content_type = "text/csv",
            headers(("link" = String, description = "The next file (RFC 8288); absent after the last"))
        ),
        (status = 409, description = "The database `content` has lost the description of a product")
    ),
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
        let (handles, stored): (Vec<_>, _) = product::with_handles(&state.catalog, after, BATCH)
            .await?
            .into_iter()
            .unzip();
        // An import of the file would take an empty cell for the merchant's wish.
        let products = state.content.complete_strictly(stored).await?.map_err(|product| {
            ApiError::conflict(format!(
                "the description of product {product} is lost: restore it or write it again"
            ))
        })?;
        for (handle, product) in handles.iter().zip(&products) {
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
