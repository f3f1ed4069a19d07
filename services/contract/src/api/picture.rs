//! Pictures of products: their uploads, and the addresses of their files. See docs/pictures.md.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Below it: `NAME/SIZE.jpg` and `NAME/SIZE.webp`.
pub const PICTURES: &str = "/pictures";
/// The gateway passes what is put below it to the folder [`UPLOAD_FOLDER`] of the shop's own store.
pub const UPLOADS: &str = "/api/v1/products/uploads";
pub const UPLOAD_FOLDER: &str = "uploads";
/// Of an upload.
pub const MAX_BYTES: u64 = 10 << 20;

/// A file that is about to be uploaded.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPicture {
    /// `image/jpeg`, `image/png` or `image/webp`.
    pub content_type: String,
    /// Its size, at most 10 MiB.
    pub bytes: u64,
    /// Of its content, in base64.
    pub sha256: String,
}

/// Where to upload it: one PUT with these headers.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PictureUpload {
    pub id: Uuid,
    /// A path is the shop's, and needs your token as well. Send the token to no other address.
    pub url: String,
    pub headers: BTreeMap<String, String>,
    /// In seconds.
    pub expires_in: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Picture {
    pub status: PictureStatus,
    /// When it is ready: for the `image_urls` of products.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Why it was refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PictureStatus {
    Uploading,
    Processing,
    Ready,
    Refused,
}
