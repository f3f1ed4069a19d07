//! Imports of a file of products.

use crate::problem::FieldError;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A file that was accepted, and what has become of its products so far. Each is written whole or not at all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProductImport {
    pub id: Uuid,
    /// The merchant's account.
    pub by: Uuid,
    /// RFC 3339.
    pub at: String,
    /// Nothing is written: the counts say what would be.
    pub dry_run: bool,
    /// Products of the file that are still to come; it is done at 0.
    pub remaining: u32,
    pub created: u32,
    pub updated: u32,
    pub unchanged: u32,
    /// They exist and differ, and `overwrite` was not asked for.
    pub skipped: u32,
    pub failed: u32,
    /// Why, up to 1,000. A pointer is `/ROW/COLUMN`; the header is row 1.
    pub errors: Vec<FieldError>,
    /// Those that have values and mean nothing to this shop.
    pub ignored_columns: Vec<String>,
}
