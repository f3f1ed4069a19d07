//! An external PostgreSQL database. The table `shop_identity` records whose it is, so that a mistyped or reordered endpoint
//! never gets the customers of another shard or shop.

use super::{CHECK_TIMEOUT, Login, Outcome, TASK_TIMEOUT, on};
use futures::future::join_all;
use shop_contract::shard_map::Address;
use shop_kit_tls::postgres_options;
use shop_plan::datastore::external::View;
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, PgConnection, Row};

const LEAST_VERSION: i32 = 15;
const FACTS: &str = include_str!("facts.sql");
/// The constant key allows one row, so of two shops that claim a database at once, only one succeeds.
const CREATE: &str = "create table if not exists public.shop_identity (
    only_row boolean primary key default true check (only_row), shop text not null, part text not null)";
const CLAIM: &str = "insert into public.shop_identity (shop, part) values ($1, $2) on conflict do nothing";

struct Found {
    is_claimed: bool,
    has_tables: bool,
    max_connections: u32,
}

/// One database on one server.
struct Shard<'a> {
    login: &'a Login<'a>,
    at: &'a Address,
    database: &'a str,
    /// Such as `orders shard 0 of 2`.
    part: String,
}

fn shards<'a>(login: &'a Login<'a>, database: &'a str) -> Vec<Shard<'a>> {
    let (name, endpoints) = (&login.datastore.name, &login.datastore.endpoints);
    let shard = |(index, at)| Shard {
        login,
        at,
        database,
        part: format!("{name} shard {index} of {}", endpoints.len()),
    };
    endpoints.iter().enumerate().map(shard).collect()
}

pub(super) async fn check(login: &Login<'_>, database: &str) -> View {
    let shards = shards(login, database);
    let checks = Vec::from_iter(shards.iter().map(|it| on(it.at, CHECK_TIMEOUT, it.check())));
    let mut view = View::default();
    for (Shard { at, .. }, outcome) in shards.iter().zip(join_all(checks).await) {
        let found = match outcome {
            Ok(found) => found,
            Err(problem) => {
                view.problems.push(problem);
                continue;
            }
        };
        let table = || format!("table shop_identity in {}:{}/{database}", at.host, at.port);
        view.missing.extend((!found.is_claimed).then(table));
        view.usable += u16::from(found.is_claimed);
        view.has_data |= found.has_tables;
        view.max_connections = view.max_connections.into_iter().chain([found.max_connections]).min();
    }
    view
}

pub(super) async fn claim(login: &Login<'_>, database: &str) -> Outcome<()> {
    let shards = shards(login, database);
    let claims = Vec::from_iter(shards.iter().map(|it| on(it.at, TASK_TIMEOUT, it.claim())));
    join_all(claims).await.into_iter().collect()
}

impl Shard<'_> {
    async fn check(&self) -> Outcome<Found> {
        let mut connection = self.connect().await?;
        let found = self.inspect(&mut connection).await;
        let _ = connection.close().await;
        found
    }

    async fn claim(&self) -> Outcome<()> {
        let mut connection = self.connect().await?;
        if !self.inspect(&mut connection).await?.is_claimed {
            let claiming = async {
                let mut transaction = connection.begin().await?;
                sqlx::query(CREATE).execute(&mut *transaction).await?;
                let insert = sqlx::query(CLAIM).bind(&self.login.datastore.owner).bind(&self.part);
                insert.execute(&mut *transaction).await?;
                transaction.commit().await
            };
            claiming.await.map_err(|error| self.explain(&error))?;
        }
        let _ = connection.close().await;
        Ok(())
    }

    async fn connect(&self) -> Outcome<PgConnection> {
        let options = PgConnectOptions::new_without_pgpass()
            .host(&self.at.host)
            .port(self.at.port)
            .username(&self.login.user)
            .password(&self.login.password)
            .database(self.database)
            .application_name("shop-operator")
            .extra_float_digits(None)
            .disable_statement_logging();
        let options = postgres_options(options, self.login.tls.as_ref());
        options.connect().await.map_err(|error| self.explain(&error))
    }

    fn explain(&self, error: &sqlx::Error) -> String {
        match error.as_database_error() {
            Some(refusal) if refusal.code().as_deref() == Some("28P01") => self.login.refused(),
            Some(refusal) => refusal.message().to_owned(),
            None => self.login.unreachable(error),
        }
    }

    async fn inspect(&self, connection: &mut PgConnection) -> Outcome<Found> {
        let Self { database, part, .. } = self;
        let (user, owner) = (&self.login.user, &self.login.datastore.owner);
        let failed = |error| self.explain(&error);
        let facts = sqlx::query(FACTS).fetch_one(&mut *connection).await.map_err(failed)?;
        let is = |column: &str| facts.try_get::<bool, _>(column).map_err(failed);
        let number = |column: &str| facts.try_get::<i32, _>(column).map_err(failed);
        let version = number("version")?;
        let requirements = [
            (
                version >= LEAST_VERSION,
                format!("it runs PostgreSQL {version}, and the shop needs {LEAST_VERSION} or later"),
            ),
            (
                is("is_primary")?,
                "it is a standby, and the endpoint must lead to the primary".into(),
            ),
            (is("is_writable")?, format!("database {database} is read-only")),
            (
                is("is_utf8")?,
                format!("database {database} must have the encoding UTF8"),
            ),
            (
                is("folds_case")?,
                format!("database {database} needs a locale that knows letters beyond ASCII, such as C.UTF-8"),
            ),
            (
                is("has_plpgsql")?,
                format!("user {user} cannot use the extension plpgsql in database {database}"),
            ),
            (
                is("may_create")?,
                format!(
                    "user {user} lacks a privilege in database {database}: GRANT USAGE, CREATE ON SCHEMA public TO \"{user}\""
                ),
            ),
            (
                is("uses_public")?,
                format!("the search_path of user {user} must start with the schema public"),
            ),
            (
                is("owns_tables")?,
                format!(
                    "database {database} has tables that user {user} does not own: use an empty database, or the user who created them"
                ),
            ),
        ];
        if let Some((_, problem)) = requirements.into_iter().find(|(holds, _)| !holds) {
            return Err(problem);
        }
        let has_tables = is("has_tables")?;
        let mut claim: Option<(String, String)> = None;
        if is("has_identity")? {
            let select = sqlx::query_as("select shop, part from public.shop_identity");
            claim = select.fetch_optional(connection).await.map_err(failed)?;
        }
        match claim {
            None if has_tables => Err(format!(
                "database {database} has tables that are not a shop's: use an empty database"
            )),
            Some((_, other)) if other != *part => Err(format!(
                "database {database} holds {other}, not {part}: correct the endpoints{}",
                if has_tables {
                    ""
                } else {
                    ", or drop its table shop_identity"
                }
            )),
            Some((other, _)) if other != *owner => Err(format!(
                "database {database} belongs to shop {other}; if that shop no longer uses it: UPDATE shop_identity SET shop = '{owner}'"
            )),
            claim => Ok(Found {
                is_claimed: claim.is_some(),
                has_tables,
                max_connections: number("max_connections")?.try_into().unwrap_or_default(),
            }),
        }
    }
}
