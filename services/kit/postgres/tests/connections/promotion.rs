//! A process on the databases of a standby region.

use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_postgres::{DatabaseSettings, Promotion};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::TIMEOUT;
use sqlx::migrate::Migrator;
use sqlx::{Connection, PgConnection};
use std::time::Duration;
use tokio::time::{Instant, timeout};

const TABLE: &str = "_migrations_test";

fn environment(server: &Postgres, may_be_standby: bool) -> Env {
    let (host, port) = (server.host().to_owned(), server.port().to_string());
    Env::of([
        (env::CATALOG_USER, server.superuser().to_owned()),
        (env::CATALOG_PASSWORD, server.password().to_owned()),
        (env::CATALOG_HOST, host.clone()),
        (env::CATALOG_PORT, port.clone()),
        (env::CATALOG_PRIMARY_HOST, host),
        (env::CATALOG_PRIMARY_PORT, port),
        (env::SERVING_STANDBY, may_be_standby.to_string()),
    ])
}

/// Makes one attempt.
async fn migrates(server: &Postgres, may_be_standby: bool, table: &'static str) -> bool {
    let migrator: Migrator = shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/tests/migrations");
    let catalog = DatabaseSettings::catalog(&environment(server, may_be_standby)).unwrap();
    catalog.migrate(migrator, table, Instant::now()).await.is_ok()
}

async fn run(server: &Postgres, statement: &'static str) {
    let mut connection = PgConnection::connect(&server.url("postgres")).await.unwrap();
    sqlx::raw_sql(statement).execute(&mut connection).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn it_starts_if_the_standby_has_its_tables_and_works_after_the_promotion() {
    let primary = Postgres::start().await.unwrap();
    run(&primary, "create database catalog").await;
    assert!(migrates(&primary, false, TABLE).await);
    let standby = primary.standby().await.unwrap();
    assert!(migrates(&standby, true, TABLE).await);
    assert!(!migrates(&standby, true, "_migrations_of_a_later_release").await);
    assert!(!migrates(&standby, false, TABLE).await);

    let promotion = Promotion::read(&environment(&standby, true)).unwrap();
    let mut waiting = Box::pin(promotion.wait());
    assert!(timeout(Duration::from_millis(1500), &mut waiting).await.is_err());
    run(&standby, "select pg_promote()").await;
    timeout(TIMEOUT, waiting).await.unwrap().unwrap();
}
