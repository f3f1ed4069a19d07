//! A read that a request needs before it starts. It is part of the statement that takes the ticket, so that both need
//! only one round trip.

use shop_kit_http::ApiError;
use shop_kit_postgres::Pool;
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Execute, Postgres, Row, SqlStr};

pub struct Preflight<T> {
    pub(crate) select: SqlStr,
    pub(crate) arguments: PgArguments,
    read: fn(&PgRow) -> sqlx::Result<T>,
    refusal: fn() -> ApiError,
}

impl<T> Preflight<T> {
    /// `query` must return exactly one row, with a boolean column `allowed` and without columns named `token` or
    /// `created_at`. If `allowed` is false, the request fails with `refusal`. It then takes no ticket and gets no stored
    /// response.
    pub fn new(
        mut query: Query<'_, Postgres, PgArguments>,
        read: fn(&PgRow) -> sqlx::Result<T>,
        refusal: fn() -> ApiError,
    ) -> Result<Self, ApiError> {
        let arguments = query.take_arguments();
        let arguments = arguments.map_err(|error| ApiError::internal("service", error))?;
        Ok(Self {
            select: query.sql(),
            arguments: arguments.unwrap_or_default(),
            read,
            refusal,
        })
    }

    /// Runs the query by itself, for a request without a key.
    pub(crate) async fn run(&self, pool: &Pool) -> Result<T, ApiError> {
        let query = sqlx::query_with(self.select.clone(), self.arguments.clone());
        let found = pool.fetch_one(query, |row| self.read(row)).await?;
        found.ok_or_else(|| self.refusal())
    }

    /// Returns `None` if the request is not allowed.
    pub(crate) fn read(&self, row: &PgRow) -> sqlx::Result<Option<T>> {
        let is_allowed: bool = row.try_get("allowed")?;
        is_allowed.then(|| (self.read)(row)).transpose()
    }

    pub(crate) fn refusal(&self) -> ApiError {
        (self.refusal)()
    }
}

/// Allows every request and reads nothing.
impl<T: Default> Default for Preflight<T> {
    fn default() -> Self {
        Self {
            select: SqlStr::from_static("select true as allowed"),
            arguments: PgArguments::default(),
            read: |_| Ok(T::default()),
            refusal: || ApiError::forbidden("the request is not allowed"),
        }
    }
}
