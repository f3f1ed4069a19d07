//! Bulk reads at real standbys.

use crate::cost::reads;
use crate::history::{BULB, History};
use crate::shop::{LAMP, Shop, catalog_on};
use crate::stock_shop::{StockShop, inventory_shard};
use shop_contract::shard_map::Address;
use shop_kit_postgres::{Credentials, Pool, Timeouts};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::{TIMEOUT, TwoShards};
use shop_reconciliation::job::recheck;
use shop_reconciliation::read::StandbySet;
use sqlx::{Connection, PgConnection};
use std::collections::BTreeSet;
use uuid::Uuid;

fn pool_at(server: &Postgres, credentials: &Credentials) -> Pool {
    let address = Address {
        host: server.host().to_owned(),
        port: server.port(),
    };
    let timeouts = Timeouts {
        acquire: TIMEOUT,
        statement: TIMEOUT,
        connections: 1,
        barrier: None,
        accepts_standby: false,
    };
    Pool::lazy("postgres/replica", &address, credentials, timeouts)
}

/// Standbys that have not failed before, in the order of their shards.
fn set_of(standbys: &[Pool]) -> StandbySet {
    let standbys = standbys.to_vec();
    StandbySet::new(TIMEOUT, move |shard| standbys[usize::from(shard)].clone())
}

async fn rows_read(pools: &[Pool], tables: &str) -> Vec<i64> {
    let mut rows = Vec::new();
    for pool in pools {
        rows.push(reads(pool, tables).await.rows);
    }
    rows
}

async fn as_superuser(server: &Postgres, statement: &'static str) {
    let mut connection = PgConnection::connect(&server.url("postgres")).await.unwrap();
    sqlx::query(statement).execute(&mut connection).await.unwrap();
}

/// Reads all history with a standby that has not failed before.
async fn recheck_with(old: &mut History, standby: &Pool) {
    old.shop.sources.standbys.catalog = set_of(std::slice::from_ref(standby));
    recheck::request(&old.shop.payments).await.unwrap();
    old.round().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_standby_takes_the_bulk_reads_but_decides_nothing() {
    let primary = Postgres::start().await.unwrap();
    let (catalog, other) = (catalog_on(&primary).await, catalog_on(&primary).await);
    let mut old = History::of(Shop::start_with(catalog.clone(), 1).await);
    old.add(1..=3, 1..=20).await;
    old.finish().await;
    let wrong_level = format!("insert into stock_slots (product_id, slot, on_hand) values ('{LAMP}', 0, 5)");
    let other_pool = other.pool("postgres/other");
    other_pool.execute(sqlx::AssertSqlSafe(wrong_level)).await.unwrap();
    let server = primary.standby().await.unwrap();
    let standby = pool_at(&server, &catalog.credentials);

    let tables = "^stock_(movements|slots)";
    let before = reads(&old.shop.catalog, tables).await;
    recheck_with(&mut old, &standby).await;
    assert_eq!(reads(&old.shop.catalog, tables).await, before, "the primary was read");
    assert!(reads(&standby, tables).await.rows >= 60);
    assert_eq!(old.totals().await.unwrap().orders, 60);

    // Another database on the standby is up to date, but has no claims and a wrong stock level.
    let misleading = pool_at(&server, &other.credentials);
    recheck_with(&mut old, &misleading).await;
    assert!(reads(&misleading, tables).await.rows > 0);
    assert_eq!(old.found().await, BTreeSet::new(), "the primary confirms no suspicion");
    assert_eq!(old.open_days().await, [""; 0]);

    // The standby still shows a consistent day.
    as_superuser(&server, "select pg_wal_replay_pause()").await;
    let order = old.id(2, 1);
    old.shop
        .catalog(format!(
            "set synchronous_commit = local; update stock_slots set on_hand = on_hand + 1; \
             insert into stock_movements (product_id, order_id, kind, quantity) values ('{BULB}', '{order}', 'returned', 1)"
        ))
        .await;
    for case in ["lagging", "up to date", "unavailable"] {
        old.shop
            .payments("delete from reconciliation_findings; delete from reconciliation_open_days".into())
            .await;
        match case {
            "up to date" => as_superuser(&server, "select pg_wal_replay_resume()").await,
            "unavailable" => standby.close().await,
            _ => {}
        }
        recheck_with(&mut old, &standby).await;
        assert_eq!(old.found().await, BTreeSet::from([LAMP, order]), "{case}");
        assert_eq!(old.open_days().await, ["2 inconsistent"], "{case}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_standbys_of_orders_and_payments_take_the_bulk_reads_if_they_follow_the_primaries() {
    let servers = [Postgres::start().await.unwrap(), Postgres::start().await.unwrap()];
    let (shop, payments) = Shop::start_on(servers.each_ref()).await;
    let shards = shop.shards().all().into_iter().map(|shard| shard.pool);
    let primaries = Vec::from_iter(shards.chain([shop.payments.clone()]));
    for pool in &primaries {
        // A look at the recent orders then reads none of the older rows.
        pool.execute("set enable_seqscan = off").await.unwrap();
    }
    let mut old = History::of(shop);
    old.add(1..=3, 1..=20).await;
    old.finish().await;
    let copies = [servers[0].standby().await.unwrap(), servers[1].standby().await.unwrap()];
    let [first, second] = copies
        .each_ref()
        .map(|it| pool_at(it, &old.shop.two.settings.credentials));
    let standbys = [
        first.clone(),
        second.clone(),
        pool_at(&copies[0], &payments.credentials),
    ];
    let read_all_history = async |old: &mut History, of_shards: &[Pool]| {
        old.shop.sources.standbys.orders = set_of(of_shards);
        old.shop.sources.standbys.payments = set_of(&standbys[2..]);
        recheck::request(&old.shop.payments).await.unwrap();
        old.round().await;
    };

    let tables = "^(order_lines|provider_ledger)";
    let before = rows_read(&primaries, tables).await;
    read_all_history(&mut old, &standbys[..2]).await;
    assert_eq!(rows_read(&primaries, tables).await, before, "a primary was read");
    let read = rows_read(&standbys, tables).await;
    assert!(read.iter().all(|rows| *rows >= 30), "{read:?}");
    assert_eq!(old.totals().await.unwrap().orders, 60);

    // As after a move. One of the two is ahead of the other's primary, judging by the WAL positions alone.
    let before = rows_read(&standbys[..2], "^orders").await;
    read_all_history(&mut old, &[second, first]).await;
    let after = rows_read(&standbys[..2], "^orders").await;
    assert_eq!(after, before, "a foreign standby was read");
    assert_eq!(old.totals().await.unwrap().orders, 60);
    assert_eq!(old.found().await, BTreeSet::new());

    // The standby still shows a consistent order.
    as_superuser(&copies[1], "select pg_wal_replay_pause()").await;
    let order = old.id(2, 1);
    let damage = format!("set synchronous_commit = local; update orders set total_minor = 1 where id = '{order}'");
    old.shop.shard(1, damage).await;
    read_all_history(&mut old, &standbys[..2]).await;
    assert_eq!(old.found().await, BTreeSet::from([order]));
    assert!(
        rows_read(&standbys[..1], tables).await[0] > read[0],
        "the other shard's standby is still read"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_standbys_of_inventory_take_the_stock_scan() {
    let servers = [Postgres::start().await.unwrap(), Postgres::start().await.unwrap()];
    let two = TwoShards::start_on(servers.each_ref(), &[(inventory_shard, "inventory_migrations")]);
    let mut two = two.await.unwrap();
    two.settings.timeouts.connections = 1;
    let stock = StockShop::of(Shop::start().await, two).await;
    stock.transfer().await;
    let copies = [servers[0].standby().await.unwrap(), servers[1].standby().await.unwrap()];
    let standbys = copies.each_ref().map(|it| pool_at(it, &stock.two.settings.credentials));
    let primaries = Vec::from_iter(stock.shards.all().into_iter().map(|shard| shard.pool));
    let mut history = History::of(stock.shop);
    history.shop.sources.standbys.inventory = set_of(&standbys);

    let before = rows_read(&primaries, "^stock_slots").await;
    history.round().await;
    assert_eq!(
        rows_read(&primaries, "^stock_slots").await,
        before,
        "a primary was read"
    );
    assert!(!rows_read(&standbys, "^stock_slots").await.contains(&0));
    assert_eq!(history.found().await, BTreeSet::new());

    let damage = "set synchronous_commit = local; update stock_slots set on_hand = on_hand + 1";
    let of_lamp = stock.shards.of_key(LAMP.as_bytes()).unwrap().pool;
    of_lamp.execute(damage).await.unwrap();
    history.round().await;
    assert_eq!(history.found().await, BTreeSet::from([LAMP]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_standby_is_not_asked_just_after_a_failover() {
    let former = Postgres::start().await.unwrap();
    let catalog = catalog_on(&former).await;
    let mut shop = Shop::start_with(catalog.clone(), 1).await;
    let successor = former.standby().await.unwrap();
    let standby = pool_at(&successor, &catalog.credentials);
    shop.sources.standbys.catalog = set_of(std::slice::from_ref(&standby));
    let products = async |shop: &Shop| shop.sources.products_after(Uuid::nil(), 10).await.unwrap();
    assert!(products(&shop).await.contains(&LAMP));
    assert!(reads(&standby, "^stock_slots").await.rows > 0);

    as_superuser(&successor, "select pg_promote()").await;
    shop.sources.catalog = pool_at(&successor, &catalog.credentials);
    // The pool has one connection, so whoever asks the standby now waits for this transaction.
    let _busy = standby.begin().await.unwrap();
    let answer = tokio::time::timeout(TIMEOUT / 2, products(&shop)).await;
    assert!(answer.expect("the standby was asked").contains(&LAMP));
}
