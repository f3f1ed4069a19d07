//! `shop-server migrate-legacy`: the offline conversion of the databases of baa0d5db.
//!
//! The old tables are set aside, the first current migration of each service creates new ones, and the rows are copied. A
//! converted database therefore has exactly the schema of a new one, and the ordinary migrations continue from there.

mod recognize;

use anyhow::{Context, Result};
use recognize::{Found, recognize};
use shop_kit_config::Env;
use shop_kit_postgres::{DatabaseSettings, OrdersSettings, Pool};
use sqlx::migrate::Migrator;
use sqlx::{ConnectOptions, Connection, PgConnection, PgTransaction};

/// The services' role has time limits that are too short for a copy. A lock that is not granted means that a service is
/// still running.
const SETTINGS: &str = "set statement_timeout = 0; set idle_in_transaction_session_timeout = 0; set lock_timeout = '10s'; \
    set search_path = public";

/// The second migration of `product` withdraws every unpublished product from sale, but baa0d5db sold those by their ID.
const KEEP_UNLISTED_PRODUCTS_ON_SALE: &str =
    "update products set status = 'unlisted' where status = 'withdrawn' and deleted_at is null";

/// The table of a service's applied migrations, and its current migrations.
type Migrations = (&'static str, fn() -> Migrator);

/// One of the three kinds of database.
struct Schema {
    /// The objects and applied migrations that baa0d5db creates, one on each line.
    legacy_objects: &'static str,
    migrations: &'static [Migrations],
    copy_rows: &'static str,
    has_products: bool,
}

const PRODUCT: Migrations = (shop_product::MIGRATIONS_TABLE, shop_product::migrator);

const ORDERS: Schema = Schema {
    legacy_objects: include_str!("orders.txt"),
    migrations: &[
        (shop_user::MIGRATIONS_TABLE, shop_user::migrator),
        (shop_order::MIGRATIONS_TABLE, shop_order::migrator),
    ],
    copy_rows: include_str!("orders.sql"),
    has_products: false,
};

const CATALOG: Schema = Schema {
    legacy_objects: include_str!("catalog.txt"),
    migrations: &[
        PRODUCT,
        (shop_inventory::MIGRATIONS_TABLE, shop_inventory::migrator),
        (shop_recommendation::MIGRATIONS_TABLE, shop_recommendation::migrator),
    ],
    copy_rows: include_str!("catalog.sql"),
    has_products: true,
};

const PAYMENTS: Schema = Schema {
    legacy_objects: include_str!("payments.txt"),
    migrations: &[
        (shop_payment::MIGRATIONS_TABLE, shop_payment::migrator),
        (shop_reconciliation::MIGRATIONS_TABLE, shop_reconciliation::migrator),
    ],
    copy_rows: include_str!("payments.sql"),
    has_products: false,
};

/// All databases of a shop.
pub struct Databases {
    orders: OrdersSettings,
    catalog: DatabaseSettings,
    payments: DatabaseSettings,
}

impl Databases {
    pub fn read(env: &Env) -> Option<Self> {
        let orders = OrdersSettings::read(env);
        let (catalog, payments) = (DatabaseSettings::catalog(env), DatabaseSettings::payments(env));
        Some(Self {
            orders: orders?,
            catalog: catalog?,
            payments: payments?,
        })
    }

    /// Converts each database in one transaction, and commits none of them before all are converted. Prints one line for
    /// each database.
    pub async fn convert(&self, dry_run: bool) -> Result<()> {
        let mut databases = Vec::new();
        for (primary, schema) in self.primaries()? {
            let name = primary.tier().clone();
            let connection = primary.connect_options().connect().await;
            let connection = connection.with_context(|| format!("no database was changed: {name}"))?;
            databases.push((name, connection, schema));
        }
        let mut open = Vec::new();
        for (name, connection, schema) in &mut databases {
            let converted = convert_uncommitted(connection, schema).await;
            let (transaction, found) = converted.with_context(|| format!("no database was changed: {name}"))?;
            open.push((name, transaction, found));
        }
        for (name, transaction, found) in open {
            let (ended, outcome) = match found {
                Found::Current => (transaction.rollback().await, "needs no conversion"),
                Found::Legacy if dry_run => (transaction.rollback().await, "can be converted"),
                Found::Legacy => (transaction.commit().await, "converted"),
            };
            ended.with_context(|| format!("{name}: cannot end the transaction; run the command again"))?;
            println!("{name}: {outcome}");
        }
        Ok(())
    }

    fn primaries(&self) -> Result<Vec<(Pool, &'static Schema)>> {
        let primary = |database: &DatabaseSettings| {
            let name = format!("postgres/{}", database.credentials.database);
            Pool::lazy(&name, &database.primary, &database.credentials, database.timeouts)
        };
        let mut all = vec![(primary(&self.catalog), &CATALOG), (primary(&self.payments), &PAYMENTS)];
        all.extend(self.orders.primaries()?.into_iter().map(|shard| (shard.pool, &ORDERS)));
        Ok(all)
    }
}

/// The transaction must be one that sqlx knows about. Otherwise, its migrator would commit instead of using savepoints.
async fn convert_uncommitted<'a>(
    connection: &'a mut PgConnection,
    schema: &Schema,
) -> Result<(PgTransaction<'a>, Found)> {
    sqlx::raw_sql(SETTINGS).execute(&mut *connection).await?;
    let mut transaction = connection.begin().await?;
    let found = recognize(&mut transaction, schema).await?;
    if found == Found::Legacy {
        rebuild(&mut transaction, schema).await?;
    }
    Ok((transaction, found))
}

async fn rebuild(connection: &mut PgConnection, schema: &Schema) -> Result<()> {
    let set_aside = sqlx::raw_sql(include_str!("set_aside.sql")).execute(&mut *connection);
    set_aside.await.context("cannot set the old tables aside")?;
    for migrations in schema.migrations {
        migrate_to(connection, migrations, 1).await?;
    }
    let copy = sqlx::raw_sql(schema.copy_rows).execute(&mut *connection);
    copy.await.context("cannot copy the rows")?;
    if schema.has_products {
        migrate_to(connection, &PRODUCT, 2).await?;
        let update = sqlx::raw_sql(KEEP_UNLISTED_PRODUCTS_ON_SALE);
        update.execute(&mut *connection).await?;
    }
    let drop = sqlx::raw_sql(include_str!("drop.sql")).execute(connection);
    drop.await.context("cannot drop the old tables")?;
    Ok(())
}

async fn migrate_to(connection: &mut PgConnection, &(table, migrator): &Migrations, version: i64) -> Result<()> {
    let mut migrator = migrator();
    migrator.dangerous_set_table_name(table);
    Ok(migrator.run_direct(Some(version), connection, false).await?)
}
