//! The statements of an in-place restore that concern the transfer of the stock.

use shop_kit_postgres::Pool;
use shop_kit_testshards::OneDatabase;
use sqlx::migrate::Migrator;

const TRANSFER: &str = include_str!("../../../../operator/sentinel/src/backup/sql/transfer.sql");
/// Stands for loading a restore point of this moment.
const LOAD: &str = "drop schema if exists shop_restored cascade; create schema shop_restored;
    create table shop_restored.stock_transfer as table stock_transfer";

fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/migrations")
}

async fn is_refused(catalog: &Pool) -> bool {
    let refusal = catalog.execute(TRANSFER).await.err().map(|error| error.to_string());
    refusal
        .inspect(|it| assert!(it.contains("the stock was transferred"), "{it}"))
        .is_some()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_point_from_before_the_transfer_is_refused_afterwards() {
    let database = OneDatabase::start(&[(migrator, "inventory_migrations")]).await.unwrap();
    let catalog = database.pool("postgres/catalog");
    let run = async |statements: &'static str| catalog.execute(statements).await.unwrap();
    run(LOAD).await;
    run("select begin_stock_transfer(1)").await;
    assert!(
        !is_refused(&catalog).await,
        "no transfer begins while a point is loaded"
    );
    run("alter schema shop_restored rename to earlier").await;
    run("select begin_stock_transfer(1)").await;
    run("alter schema earlier rename to shop_restored").await;
    assert!(is_refused(&catalog).await);
    run("drop table shop_restored.stock_transfer").await;
    assert!(is_refused(&catalog).await);
    run(LOAD).await;
    assert!(!is_refused(&catalog).await);
}
