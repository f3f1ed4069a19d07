//! The transfers of a released shop's payments into its shard, and of its stock, content and analytics into their own databases.

use super::{recording, resume};
use crate::datastores::{Datastores, run};
use crate::process::{Process, SERVER, free_wake_address};
use crate::sells::is_confirmed;
use crate::shop::{Shop, until};
use anyhow::{Result, ensure};
use futures::future::try_join_all;
use shop_client::payment_token::PAYS;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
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
const CONTENT_HAS_BEGUN: &str = "select exists (select from product_content_transfer)";
const CONTENT_HAS_FINISHED: &str = "select exists (select from product_content_transfer) \
    and not exists (select from products where description <> '') and not exists (select from product_revisions)";
const ANALYTICS_HAS_BEGUN: &str = "select exists (select from recommendation_transfer)";
const ANALYTICS_HAS_FINISHED: &str =
    "select exists (select from recommendation_transfer where finished_at is not null)";
const SALES: &str = "select coalesce(sum(orders), 0)::bigint from analytics_sales";
const UNITS: i32 = 100_000;

async fn wait_for(database: &Mutex<PgConnection>, condition: &'static str) -> Result<()> {
    let holds = async || {
        sqlx::query_scalar(condition)
            .fetch_one(&mut *database.lock().await)
            .await
    };
    until(holds, |holds: &bool| *holds).await.map(drop)
}

/// Spares the tests the two minutes for which content stays in both databases, between the rounds of its transfer.
async fn shorten_pauses(datastores: &Datastores) -> Result<()> {
    run(SERVER, &["migrate"], &datastores.environment).await?;
    let trigger = "create function soon() returns trigger language plpgsql as \
            'begin new.due_at = least(new.due_at, now() + interval ''200 ms''); return new; end'; \
        create trigger soon before update on product_content_transfer for each row execute function soon()";
    let mut catalog = datastores.connect(CATALOG).await?;
    Ok(sqlx::raw_sql(trigger).execute(&mut catalog).await.map(drop)?)
}

async fn wait_for_content(shop: &Shop, catalog: &Mutex<PgConnection>) -> Result<()> {
    wait_for(catalog, CONTENT_HAS_BEGUN).await?;
    let has_finished = async || {
        for aging in [
            "update content_descriptions set stored_at = now() - interval '1 hour'",
            "update content_revisions set stored_at = now() - interval '1 hour'",
        ] {
            shop.execute(CONTENT, aging).await?;
        }
        let select = sqlx::query_scalar(CONTENT_HAS_FINISHED);
        anyhow::Ok(select.fetch_one(&mut *catalog.lock().await).await?)
    };
    until(has_finished, |it: &bool| *it).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_transferred_shop_gives_the_recorded_answers_and_does_not_start_without_its_shards() -> Result<()> {
    let mut datastores = Datastores::start(&[(PAYMENT_TRANSFER, TRANSFER_START)]).await?;
    let recording = recording::load(RELEASE, &datastores).await?;
    datastores.add_optional_databases(TRANSFER_START).await?;
    shorten_pauses(&datastores).await?;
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
    wait_for_content(&shop, &catalog).await?;
    wait_for(&catalog, ANALYTICS_HAS_FINISHED).await?;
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
    datastores.add_optional_databases(TRANSFER_PREPARE).await?;
    shorten_pauses(&datastores).await?;
    let mut content = datastores.connect(CONTENT).await?;
    let analytics = Mutex::new(datastores.connect(ANALYTICS).await?);
    let catalog = Mutex::new(datastores.connect(CATALOG).await?);
    let recorded_sales: i64 = sqlx::query_scalar(SALES).fetch_one(&mut *catalog.lock().await).await?;
    let mut stock = datastores.connect(INVENTORY).await?;
    let central = Mutex::new(datastores.connect(PAYMENTS).await?);
    let mut shard = datastores.connect(ORDERS).await?;
    let folder = datastores.folder.path().to_owned();
    let shop = Shop::on(datastores).await?;
    let product = shop.sell(UNITS).await?;
    let select = sqlx::query_as("select id, description from products where description <> '' order by id");
    let descriptions: Vec<(Uuid, String)> = select.fetch_all(&mut *catalog.lock().await).await?;
    ensure!(!descriptions.is_empty(), "the recording has no descriptions");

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
            ("product", env::CONTENT_TRANSFER, &catalog, CONTENT_HAS_BEGUN),
            ("recommendation", env::ANALYTICS_TRANSFER, &catalog, ANALYTICS_HAS_BEGUN),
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
        wait_for(&catalog, ANALYTICS_HAS_FINISHED).await?;
        wait_for_content(&shop, &catalog).await?;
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
    let select = sqlx::query_as("select product_id, description from content_descriptions order by 1");
    assert_eq!(
        select.fetch_all(&mut content).await? as Vec<(Uuid, String)>,
        descriptions
    );
    // The recorded order that was unfinished has been confirmed too.
    let expected = recorded_sales + 1 + orders.len() as i64;
    let sales = async || sqlx::query_scalar(SALES).fetch_one(&mut *analytics.lock().await).await;
    assert_eq!(until(sales, |it: &i64| *it >= expected).await?, expected);
    run(SERVER, &["reconcile"], &shop.environment).await.map(drop)
}
