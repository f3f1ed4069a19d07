//! How workers share the build of a search index through the database.

use crate::catalogue::{TIER, TIMEOUT, database, insert};
use futures::future::join_all;
use shop_kit_postgres::{Pool, Reads};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::OneDatabase;
use shop_product::store::search::{self, Index, Progress};
use shop_product::store::search_build::{self, Range};
use shop_product::{MIGRATIONS_TABLE, migrator};
use sqlx::{Connection, PgConnection, Row};
use std::time::Duration;
use uuid::Uuid;

const PREFIX: &str = "products-layout-";
const INDEX: &str = "products-layout-1";
const LEASE: Duration = Duration::from_secs(600);
pub const HOLDER: Uuid = Uuid::from_u128(1);

/// Adds the tables of other services that documents are made of, and products with the IDs 1 to `count`.
pub async fn fill(pool: &Pool, count: u128) -> Vec<Uuid> {
    let tables = "create table stock_slots (product_id uuid, on_hand integer, reserved integer); \
        create table recommendation_best_sellers (product_id uuid, quantity bigint); \
        create table stock_movements_of_merchants (id bigint, product_id uuid, kind text)";
    pool.execute(tables).await.unwrap();
    let ids = Vec::from_iter((1..=count).map(Uuid::from_u128));
    for id in &ids {
        insert(pool, *id, "Kettle").await;
    }
    search::take_lease(pool, HOLDER, LEASE).await.unwrap().unwrap();
    ids
}

fn building() -> Progress {
    let index = Index {
        name: INDEX.into(),
        mapping: String::new(),
        rebuilds_asked: 0,
    };
    Progress {
        building: Some(index),
        ..Progress::default()
    }
}

async fn begin(pool: &Pool) {
    assert!(search_build::begin(pool, HOLDER, &building()).await.unwrap());
}

async fn take(pool: &Pool, worker: Uuid, size: i64) -> Option<Range> {
    search_build::take_range(pool, PREFIX, worker, size, LEASE)
        .await
        .unwrap()
}

/// Loads four products, and gives the range's lease this `time`.
async fn load_batch(pool: &Pool, worker: Uuid, range: &mut Range, time: Duration) -> Vec<Uuid> {
    let reads = Reads::new(pool.clone(), None);
    let batch = search_build::batch(&reads, pool, &Default::default(), range, 4)
        .await
        .unwrap()
        .unwrap();
    assert!(
        search_build::advance(pool, worker, range, batch.through, time)
            .await
            .unwrap()
    );
    range.loaded_through = batch.through;
    batch.documents.iter().map(|document| document.id).collect()
}

async fn load_range(pool: &Pool, worker: Uuid, mut range: Range) -> Vec<Uuid> {
    let mut loaded = Vec::new();
    while range.loaded_through < range.last_id {
        loaded.extend(load_batch(pool, worker, &mut range, LEASE).await);
    }
    loaded
}

/// Changes a product, and settles the change as the holder of the lease does after writing it to the index in use.
async fn rename(pool: &Pool, id: Uuid) {
    let update = sqlx::query("update products set name = name || '!' where id = $1");
    pool.execute(update.bind(id)).await.unwrap();
    pool.execute("update product_search_pending set due_at = now()")
        .await
        .unwrap();
    let (ids, tokens, _) = search::due(pool, 10).await.unwrap();
    search::settle(pool, HOLDER, &ids, &tokens).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn workers_that_start_together_get_a_range_each_and_load_every_product_once() {
    let pool = &database().await;
    let products = fill(pool, 35).await;
    assert_eq!(search_build::is_loaded(pool, INDEX).await.unwrap(), None);
    begin(pool).await;
    let workers = [(); 4].map(|()| Uuid::now_v7());
    let ranges = join_all(workers.map(|worker| take(pool, worker, 10))).await;
    assert_eq!(take(pool, HOLDER, 10).await, None);
    let mut loaded = Vec::new();
    for (worker, range) in workers.into_iter().zip(ranges) {
        assert_eq!(search_build::is_loaded(pool, INDEX).await.unwrap(), Some(false));
        loaded.extend(load_range(pool, worker, range.unwrap()).await);
    }
    loaded.sort();
    assert_eq!(loaded, products);
    assert_eq!(search_build::is_loaded(pool, INDEX).await.unwrap(), Some(true));
    assert!(!search_build::has_open_ranges(pool, PREFIX).await.unwrap());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn another_worker_continues_a_range_whose_lease_has_expired_or_was_released() {
    let pool = &database().await;
    let products = fill(pool, 10).await;
    begin(pool).await;
    let [killed, stopped, last] = [(); 3].map(|()| Uuid::now_v7());
    let mut first = take(pool, killed, 100).await.unwrap();
    let mut loaded = load_batch(pool, killed, &mut first, Duration::ZERO).await;
    let mut second = take(pool, stopped, 100).await.unwrap();
    assert!(
        !search_build::advance(pool, killed, &first, first.last_id, LEASE)
            .await
            .unwrap()
    );
    loaded.extend(load_batch(pool, stopped, &mut second, LEASE).await);
    assert_eq!(take(pool, last, 100).await, None);
    search_build::release_ranges(pool, stopped).await.unwrap();
    loaded.extend(load_range(pool, last, take(pool, last, 100).await.unwrap()).await);
    assert_eq!(loaded, products);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_change_during_a_build_is_kept_until_the_new_index_has_it() {
    let pool = &database().await;
    let products = fill(pool, 2).await;
    rename(pool, products[0]).await;
    begin(pool).await;
    rename(pool, products[1]).await;
    let changes = async || search_build::changes(pool, 10).await.unwrap();
    let (ids, tokens) = changes().await;
    assert_eq!(ids, [products[1]]);
    rename(pool, products[1]).await;
    search_build::settle_changes(pool, HOLDER, &ids, &tokens).await.unwrap();
    let (_, tokens) = changes().await;
    search_build::settle_changes(pool, Uuid::now_v7(), &ids, &tokens)
        .await
        .unwrap();
    assert_eq!(changes().await.0, ids);
    search_build::settle_changes(pool, HOLDER, &ids, &tokens).await.unwrap();
    assert!(changes().await.0.is_empty());

    rename(pool, products[0]).await;
    assert!(
        !search_build::finish(pool, Uuid::now_v7(), &Progress::default())
            .await
            .unwrap()
    );
    assert!(search_build::finish(pool, HOLDER, &Progress::default()).await.unwrap());
    assert_eq!(search::due(pool, 10).await.unwrap().0, [products[0]]);
    assert!(changes().await.0.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_changes_that_a_restore_has_brought_back_become_pending_in_short_transactions() {
    let pool = &database().await;
    fill(pool, 0).await;
    begin(pool).await;
    let restore = "insert into product_search_changes select gen_random_uuid() from generate_series(1, 2500)";
    pool.execute(restore).await.unwrap();
    assert!(search_build::finish(pool, HOLDER, &Progress::default()).await.unwrap());
    let by_transaction = sqlx::query("select count(*) from product_search_pending group by xmin::text order by 1");
    let moved = pool.fetch_all(by_transaction, |row| row.try_get::<i64, _>(0)).await;
    assert_eq!(moved.unwrap(), [500, 1_000, 1_000]);
    assert!(search_build::changes(pool, 1).await.unwrap().0.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nobody_loads_an_index_of_another_layout_or_one_that_an_earlier_release_has_discarded() {
    let pool = &database().await;
    fill(pool, 3).await;
    begin(pool).await;
    let of_other_layout = search_build::take_range(pool, "products-other-", HOLDER, 1, LEASE);
    assert_eq!(of_other_layout.await.unwrap(), None);
    let range = take(pool, HOLDER, 1).await.unwrap();
    // An earlier release saves only the keys that it knows.
    let save = "update product_search_index set progress = jsonb_build_object('building', progress -> 'building')";
    pool.execute(save).await.unwrap();
    assert_eq!(take(pool, HOLDER, 1).await, None);
    assert!(!search_build::has_open_ranges(pool, PREFIX).await.unwrap());
    let reads = Reads::new(pool.clone(), None);
    assert!(
        search_build::batch(&reads, pool, &Default::default(), &range, 4)
            .await
            .unwrap()
            .is_none()
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_holder_of_the_lease_learns_how_many_products_are_published() {
    let pool = &database().await;
    fill(pool, 7).await;
    pool.execute("analyze products").await.unwrap();
    assert_eq!(
        search::renew_lease(pool, HOLDER, LEASE)
            .await
            .unwrap()
            .unwrap()
            .products,
        7
    );
}

async fn until_true(pool: &Pool, condition: &'static str) {
    let holds = || pool.fetch_one(sqlx::query(condition), |row| row.try_get::<bool, _>(0));
    let wait = async {
        while !holds().await.unwrap() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, wait).await.expect(condition);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_standby_is_read_only_after_it_has_replayed_the_beginning_of_the_build() {
    let server = Postgres::start().await.unwrap();
    let mut database = OneDatabase::start_on(&server, &[(migrator, MIGRATIONS_TABLE)])
        .await
        .unwrap();
    let pool = &database.pool(TIER);
    let products = fill(pool, 3).await;
    let standby = server.standby().await.unwrap();
    (database.address.host, database.address.port) = (standby.host().to_owned(), standby.port());
    let replica = &database.pool("standby");
    let reads = Reads::new(pool.clone(), Some(replica.clone()));
    let mut admin = PgConnection::connect(&standby.url("postgres")).await.unwrap();
    let (pause, paused) = (
        "select pg_wal_replay_pause()",
        "select pg_get_wal_replay_pause_state() = 'paused'",
    );
    let withdraw = async |id: Uuid| {
        let delete = sqlx::query("delete from products where id = $1");
        pool.execute(delete.bind(id)).await.unwrap();
    };

    sqlx::query(pause).execute(&mut admin).await.unwrap();
    until_true(replica, paused).await;
    withdraw(products[0]).await;
    begin(pool).await;
    let range = take(pool, HOLDER, 100).await.unwrap();
    let read = async || {
        let batch = search_build::batch(&reads, pool, &Default::default(), &range, 4)
            .await
            .unwrap()
            .unwrap();
        assert!(
            batch
                .documents
                .iter()
                .all(|it| it.version == search_build::LOADED_VERSION)
        );
        Vec::from_iter(batch.documents.iter().map(|document| document.id))
    };
    assert_eq!(read().await, products[1..]);

    sqlx::query("select pg_wal_replay_resume()")
        .execute(&mut admin)
        .await
        .unwrap();
    until_true(replica, "select exists (select from product_search_ranges)").await;
    sqlx::query(pause).execute(&mut admin).await.unwrap();
    until_true(replica, paused).await;
    withdraw(products[1]).await;
    assert_eq!(read().await, products[1..], "only the standby still has the product");
}
