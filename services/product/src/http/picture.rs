//! Uploads of pictures, which go to the store and not through here, and their files for the edge cache.

use super::Merchant;
use crate::picture::bucket::{Bucket, file_key};
use crate::picture::{files, is_name};
use crate::router::AppState;
use crate::store::picture;
use crate::validate;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use shop_contract::api::picture::{NewPicture, Picture, PictureUpload};
use shop_kit_http::{ApiError, Json, Path};
use uuid::Uuid;

/// A file never changes. Shared caches ask again, so that one that was withdrawn goes.
const LIFETIME: &str = "public, max-age=2592000, s-maxage=3600, immutable";

/// Gives a signed address that takes exactly this file.
#[utoipa::path(
    post,
    path = "/api/v1/products/pictures",
    operation_id = "beginUpload",
    tag = "pictures",
    request_body = NewPicture,
    responses(
        (status = 200, description = "Where to upload it", body = PictureUpload),
        (status = 409, description = "`no-picture-bucket`: the shop has no `spec.storage.pictureBucket`")
    ),
    security(("bearer" = []))
)]
pub async fn begin(
    State(state): State<AppState>,
    _: Merchant,
    Json(file): Json<NewPicture>,
) -> Result<axum::Json<PictureUpload>, ApiError> {
    ApiError::reject_if_any(validate::new_picture(&file))?;
    let detail = "this shop has no spec.storage.pictureBucket";
    let bucket = state
        .pictures
        .ok_or_else(|| ApiError::new(StatusCode::CONFLICT, "no-picture-bucket", detail))?;
    let id = Uuid::now_v7();
    let upload = bucket.presign(id, &file).await?;
    picture::begin_upload(&state.catalog, id, &file).await?;
    Ok(axum::Json(upload))
}

/// The file is uploaded: have it checked and resized.
#[utoipa::path(
    put,
    path = "/api/v1/products/pictures/{id}/completion",
    operation_id = "completeUpload",
    tag = "pictures",
    params(("id" = Uuid, Path)),
    responses((status = 200, description = "How far it is", body = Picture)),
    security(("bearer" = []))
)]
pub async fn complete(
    State(state): State<AppState>,
    merchant: Merchant,
    Path(id): Path<Uuid>,
) -> Result<axum::Json<Picture>, ApiError> {
    picture::complete_upload(&state.catalog, id).await?;
    show(State(state), merchant, Path(id)).await
}

/// What has become of an upload. It is known for a day.
#[utoipa::path(
    get,
    path = "/api/v1/products/pictures/{id}",
    operation_id = "showUpload",
    tag = "pictures",
    params(("id" = Uuid, Path)),
    responses((status = 200, description = "How far it is", body = Picture)),
    security(("bearer" = []))
)]
pub async fn show(
    State(state): State<AppState>,
    _: Merchant,
    Path(id): Path<Uuid>,
) -> Result<axum::Json<Picture>, ApiError> {
    let found = picture::find_upload(&state.catalog, id).await?;
    found
        .map(axum::Json)
        .ok_or_else(|| ApiError::not_found(format!("there is no upload {id}")))
}

pub async fn file(
    State(state): State<AppState>,
    Path((name, file)): Path<(String, String)>,
) -> Result<Response, ApiError> {
    let unknown = || ApiError::not_found("there is no such picture");
    let (_, content_type) = files()
        .find(|(known, _)| *known == file && is_name(&name))
        .ok_or_else(unknown)?;
    let bucket: &Bucket = state.pictures.as_ref().ok_or_else(unknown)?;
    // The store is asked first: made-up names, which no rate limit counts, never reach the database.
    let content = bucket.get_soon(&file_key(&name, &file)).await?.ok_or_else(unknown)?;
    if !picture::is_shown(&state.catalog, &name).await? {
        return Err(ApiError::new(
            StatusCode::GONE,
            "withdrawn",
            "no product has this picture",
        ));
    }
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, LIFETIME),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    Ok((headers, content).into_response())
}
