//! Builds the documents of the search engine. PostgreSQL prepares their words, so a description that is stored in the database
//! `content` is fetched and passed to it.

use super::content::Reference;
use crate::content::Content;
use crate::search::engine::layout::{DOCUMENTS, SOURCES, document};
use serde_json::Value;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use uuid::Uuid;

pub struct Document {
    pub id: Uuid,
    pub version: i64,
    /// `None`: it is not to be found.
    pub body: Option<Value>,
}

/// One document for each ID.
pub async fn documents(pool: &Pool, content: &Content, ids: &[Uuid]) -> Result<Vec<Document>, StoreError> {
    let mut reading = Reading::of(ids);
    while let Some(select) = reading.statement() {
        reading.add(pool.fetch_all(select, read).await?, content).await?;
    }
    Ok(reading.documents)
}

/// The same within a transaction.
pub(super) async fn documents_in(
    transaction: &mut Transaction,
    content: &Content,
    ids: &[Uuid],
) -> Result<Vec<Document>, StoreError> {
    let mut reading = Reading::of(ids);
    while let Some(select) = reading.statement() {
        reading.add(transaction.fetch_all(select, read).await?, content).await?;
    }
    Ok(reading.documents)
}

/// Each document comes from one statement, which is repeated for the products whose description it was not given.
#[derive(Default)]
struct Reading {
    ids: Vec<Uuid>,
    digests: Vec<Vec<u8>>,
    /// For each digest its text, or `None` if the shard has lost it.
    texts: Vec<Option<String>>,
    documents: Vec<Document>,
}

impl Reading {
    fn of(ids: &[Uuid]) -> Self {
        Self {
            ids: ids.to_vec(),
            ..Self::default()
        }
    }

    fn statement(&self) -> Option<Query<'static, Postgres, PgArguments>> {
        let select = format!("with sources as not materialized ({SOURCES}) {DOCUMENTS}");
        let select = sqlx::query(AssertSqlSafe(select)).bind(&self.ids);
        (!self.ids.is_empty()).then(|| select.bind(&self.digests).bind(&self.texts))
    }

    async fn add(&mut self, rows: Vec<(Document, Option<Vec<u8>>)>, content: &Content) -> Result<(), StoreError> {
        let mut needed = Vec::new();
        for (document, digest) in rows {
            let product = document.id;
            match digest {
                Some(digest) => needed.push(Reference { product, digest }),
                None => self.documents.push(document),
            }
        }
        let found = content.descriptions(&needed).await?;
        self.texts = needed.iter().map(|it| found.get(it).cloned()).collect();
        (self.ids, self.digests) = needed.into_iter().map(|it| (it.product, it.digest)).unzip();
        Ok(())
    }
}

/// With the digest of the description that the statement lacked.
fn read(row: &PgRow) -> sqlx::Result<(Document, Option<Vec<u8>>)> {
    let found = Document {
        id: row.try_get("wanted")?,
        version: row.try_get("version")?,
        body: row.try_get::<Option<Value>, _>("document")?.map(document),
    };
    Ok((found, row.try_get("needed_digest")?))
}
