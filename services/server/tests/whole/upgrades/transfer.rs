//! The transfers of a released shop's payments into its shard, and of its stock into the database `inventory`.

use super::{recording, resume};
use crate::datastores::{Datastores, run};
use crate::process::{Process, SERVER, free_wake_address};
use crate::sells::is_confirmed;
use crate::shop::{Shop, until};
use anyhow::{Result, ensure};
use futures::future::try_join_all;
use shop_client::payment_token::PAYS;
use shop_contract::database::{CATALOG, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::env::{self, PAYMENT_TRANSFER, STOCK_TRANSFER, TRANSFER_PREPARE, TRANSFER_START};
use sqlx::PgConnection;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use tokio::sync::Mutex;
use uuid::Uuid;

const RELEASE: &str = "56ba8284";
const HAS_BEGUN: &str = "select exists (select from payment_transfer)";
const HAS_FINISHED: &str = "select exists (select from payment_transfer where finished_at is not null)";
const STOCK_HAS_BEGUN: &str = "select exists (select from stock_transfer)";
const STOCK_HAS_FINISHED: &str = "select exists (select from stock_transfer where finished_at is not null)";
const UNITS: i32 = 100_000;

async fn wait_for(database: &Mutex<PgConnection>, condition: &'static str) -> Result<()> {
    let holds = async || {
        sqlx::query_scalar(condition)
            .fetch_one(&mut *database.lock().await)
            .await
    };
    until(holds, |holds: &bool| *holds).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_transferred_shop_gives_the_recorded_answers_and_does_not_start_without_its_shards() -> Result<()> {
    let mut datastores = Datastores::start(&[(PAYMENT_TRANSFER, TRANSFER_START)]).await?;
    let recording = recording::load(RELEASE, &datastores).await?;
    datastores.add_stock_database(TRANSFER_START).await?;
    let central = Mutex::new(datastores.connect(PAYMENTS).await?);
    let catalog = Mutex::new(datastores.connect(CATALOG).await?);
    let shop = Shop::on(datastores).await?;
    wait_for(&central, HAS_FINISHED).await?;
    shop.execute(
        PAYMENTS,
        "truncate payments, payment_idempotency, provider_ledger cascade",
    )
    .await?;
    wait_for(&catalog, STOCK_HAS_FINISHED).await?;
    wait_for(&catalog, "select not exists (select from stock_slots left join stock_availability using (product_id) where in_stock is null)").await?;
    shop.execute(
        CATALOG,
        "truncate stock_slots, inventory_reservations, inventory_idempotency",
    )
    .await?;
    resume(&shop, &recording).await?;

    let mut reverted = shop.environment.clone();
    reverted.retain(|(name, _)| *name != PAYMENT_TRANSFER);
    let refusal = run(SERVER, &["migrate", "payment"], &reverted).await.err();
    ensure!(refusal.is_some_and(|it| it.to_string().contains("spec.postgres.paymentsDatabase")));
    reverted.retain(|(name, _)| *name != env::INVENTORY_SHARDS);
    for (command, hint) in [
        (&["migrate", "inventory"][..], "spec.postgres.inventory"),
        (&["seed"], "a pod of inventory"),
    ] {
        let refusal = run(SERVER, command, &reverted).await.err();
        ensure!(refusal.is_some_and(|it| it.to_string().contains(hint)), "{command:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn customers_are_charged_once_while_the_worker_that_began_the_transfer_is_killed() -> Result<()> {
    let mut datastores = Datastores::start(&[(PAYMENT_TRANSFER, TRANSFER_PREPARE), (env::LOG, "info")]).await?;
    recording::load(RELEASE, &datastores).await?;
    datastores.add_stock_database(TRANSFER_PREPARE).await?;
    let catalog = Mutex::new(datastores.connect(CATALOG).await?);
    let mut stock = datastores.connect(INVENTORY).await?;
    let central = Mutex::new(datastores.connect(PAYMENTS).await?);
    let mut shard = datastores.connect(ORDERS).await?;
    let folder = datastores.folder.path().to_owned();
    let shop = Shop::on(datastores).await?;
    let product = shop.sell(UNITS).await?;

    let (placed, is_done) = (AtomicUsize::new(0), AtomicBool::new(false));
    let keep_ordering = async |_| {
        let ((_, customer), mut orders) = (shop.api.new_customer().await?, Vec::new());
        while !is_done.load(Relaxed) {
            let order = customer.buy(product, PAYS).await?.id;
            placed.fetch_add(1, Relaxed);
            is_confirmed(&customer, order).await?;
            orders.push(order);
        }
        anyhow::Ok(orders)
    };
    let ten_more_orders = async || {
        let wanted = placed.load(Relaxed) + 10;
        until(async || anyhow::Ok(placed.load(Relaxed)), |now| *now >= wanted).await
    };
    let transfer = async {
        ten_more_orders().await?;
        let transfers = [
            ("payment", PAYMENT_TRANSFER, &central, HAS_BEGUN),
            ("inventory", STOCK_TRANSFER, &catalog, STOCK_HAS_BEGUN),
        ];
        for (service, variable, database, has_begun) in transfers {
            // Only the job's owner begins the transfer, so this worker is told that it is the only one.
            let (mut environment, wake) = (shop.environment.clone(), free_wake_address()?.to_string());
            environment.extend([
                (variable, TRANSFER_START.to_owned()),
                (env::WORKERS, wake.clone()),
                (env::LISTEN_WAKE, wake),
            ]);
            let worker = Process::spawn(SERVER, &["work", service], environment, folder.join(service)).await?;
            wait_for(database, has_begun).await?;
            drop(worker);
        }
        wait_for(&central, HAS_FINISHED).await?;
        wait_for(&catalog, STOCK_HAS_FINISHED).await?;
        ten_more_orders().await?;
        is_done.store(true, Relaxed);
        anyhow::Ok(())
    };
    let (orders, ()) = tokio::try_join!(try_join_all((0..6).map(keep_ordering)), Box::pin(transfer))?;

    let mut orders = orders.concat();
    orders.sort();
    for operation in ["authorize", "capture"] {
        let select = "select order_id from provider_ledger where order_id = any($1) and operation = $2 order by 1";
        let select = sqlx::query_scalar(select).bind(&orders).bind(operation);
        let charged: Vec<Uuid> = select.fetch_all(&mut shard).await?;
        assert_eq!(charged, orders, "{operation}");
    }
    let level =
        sqlx::query_as("select sum(on_hand), sum(reserved) from stock_slots where product_id = $1").bind(product);
    let level: (i64, i64) = level.fetch_one(&mut stock).await?;
    assert_eq!(level, (i64::from(UNITS) - orders.len() as i64, 0));
    run(SERVER, &["reconcile"], &shop.environment).await.map(drop)
}
