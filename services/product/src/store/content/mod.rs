//! The statements that move descriptions and revisions from the catalogue to the shards of `content`, and read them there.

pub mod catalog;
pub mod shard;
pub mod transfer;

use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// Names one description of a product.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reference {
    pub product: Uuid,
    pub digest: Vec<u8>,
}

/// A row of `product_revisions`.
#[derive(Clone)]
pub struct RevisionRow {
    pub id: i64,
    pub product: Uuid,
    /// All columns.
    pub json: String,
}

/// Reads the first two columns.
fn read_reference(row: &PgRow) -> sqlx::Result<Reference> {
    Ok(Reference {
        product: row.try_get(0)?,
        digest: row.try_get(1)?,
    })
}

/// The products and the digests, for `unnest`.
fn columns<'a>(references: impl IntoIterator<Item = &'a Reference>) -> (Vec<Uuid>, Vec<Vec<u8>>) {
    references.into_iter().map(|it| (it.product, it.digest.clone())).unzip()
}
