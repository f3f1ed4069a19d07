//! Neither a shard that is away nor a later release holds up anybody, and the shard is migrated when it is back.

use serde_json::{Value, json};
use shop_contract::gate::Note;
use shop_contract::shard_map::{Address, ShardMap};
use shop_kit_postgres::{DatabaseSettings, Pool, ShardedPool, StoreError, migrate, migrate_remaining, migrate_shards};
use shop_kit_testshards::{OneDatabase, TIMEOUT, TwoShards};
use sqlx::migrate::{Migration, MigrationType, Migrator};
use sqlx::{AssertSqlSafe, SqlSafeStr};
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

const TABLE: &str = "_migrations_test";
const AWAY: Duration = Duration::from_secs(2);

fn migrator() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/tests/migrations")
}

/// Whether the migration was made in each shard.
async fn migrated(two: &TwoShards) -> Vec<bool> {
    let map = ShardedPool::read_map(&two.settings.shard_map).expect("the map was written before");
    let mut all = Vec::new();
    for shard in map.shards {
        let pool = Pool::lazy("test", &shard.primary, &two.settings.credentials, two.settings.timeouts);
        let found = sqlx::query_scalar("select to_regclass('shop_test') is not null");
        all.push(found.fetch_one(pool.executor()).await.expect("the shard answers"));
    }
    all
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shard_that_is_away_is_migrated_when_it_is_back() {
    let two = TwoShards::start(&[]).await.unwrap();
    let whole = std::fs::read_to_string(&two.settings.shard_map).unwrap();
    // A server that hangs up on everybody.
    let nobody = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut map: Value = serde_json::from_str(&whole).unwrap();
    map["shards"][1]["primary"]["port"] = nobody.local_addr().unwrap().port().into();
    tokio::spawn(async move { while nobody.accept().await.is_ok() {} });
    std::fs::write(&two.settings.shard_map, map.to_string()).unwrap();

    let deadline = Instant::now() + TIMEOUT;
    migrate_shards(&two.settings, migrator, TABLE, AWAY, deadline)
        .await
        .unwrap();
    let stop = CancellationToken::new();
    let rest = tokio::spawn(migrate_remaining(two.settings.clone(), migrator, TABLE, stop));
    std::fs::write(&two.settings.shard_map, &whole).unwrap();
    assert!(migrated(&two).await[0]);
    tokio::time::timeout(TIMEOUT, rest).await.unwrap().unwrap();
    assert_eq!(migrated(&two).await, [true, true]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_any_shard_nothing_is_well() {
    let two = TwoShards::start(&[]).await.unwrap();
    let nobody = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let whole = std::fs::read_to_string(&two.settings.shard_map).unwrap();
    let mut map: Value = serde_json::from_str(&whole).unwrap();
    for shard in 0..2 {
        map["shards"][shard]["primary"]["port"] = nobody.local_addr().unwrap().port().into();
    }
    tokio::spawn(async move { while nobody.accept().await.is_ok() {} });
    std::fs::write(&two.settings.shard_map, map.to_string()).unwrap();
    let failed = migrate_shards(&two.settings, migrator, TABLE, AWAY, Instant::now() + 2 * AWAY).await;
    let words = failed.unwrap_err().to_string();
    assert!(
        words.contains("postgres/orders/0") && words.contains("postgres/orders/1"),
        "{words}"
    );
}

/// The next release: its migration runs until the table `finish` has a row.
fn later() -> Migrator {
    let slow = "do $$ begin while not exists (select from finish) loop perform pg_sleep(0.1); end loop; end $$";
    let slow = Migration::new(2, "slow".into(), MigrationType::Simple, slow.into_sql_str(), false);
    Migrator::with_migrations(migrator().iter().cloned().chain([slow]).collect())
}

/// Without time to spare: only what cannot be reached is waited for.
async fn run(database: &OneDatabase, migrator: Migrator) -> Result<(), StoreError> {
    let OneDatabase {
        credentials,
        address,
        timeouts,
    } = database;
    migrate("test", address, credentials, *timeouts, migrator, TABLE, Instant::now()).await
}

/// As after a rollback, or when a pod is replaced during a rolling update.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_earlier_release_starts_while_a_later_one_migrates_and_afterwards() {
    let database = OneDatabase::start(&[(migrator, TABLE)]).await.unwrap();
    let (pool, own) = (database.pool("test"), database.clone());
    pool.execute("create table finish (id integer)").await.unwrap();
    let slow = tokio::spawn(async move { run(&own, later()).await });
    let sleeping = "select exists (select from pg_stat_activity where datname = current_database() \
                    and wait_event = 'PgSleep')";
    let is_sleeping = async || sqlx::query_scalar::<_, bool>(sleeping).fetch_one(&pool).await.unwrap();
    while !is_sleeping().await {
        assert!(!slow.is_finished());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let earlier = tokio::time::timeout(TIMEOUT, run(&database, migrator())).await;
    earlier.expect("it does not wait for the later release").unwrap();
    assert!(!slow.is_finished(), "the later release ended too early");
    pool.execute("insert into finish values (1)").await.unwrap();
    slow.await.unwrap().unwrap();

    run(&database, migrator()).await.unwrap();
    let another = Migration::new(3, "fix".into(), MigrationType::Simple, "select 1".into_sql_str(), false);
    let fixed = Migrator::with_migrations(migrator().iter().cloned().chain([another]).collect());
    run(&database, fixed).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_migration_that_waits_for_a_lock_lets_others_pass() {
    let database = OneDatabase::start(&[(migrator, TABLE)]).await.unwrap();
    let pool = database.pool("test");
    pool.execute("create table busy ()").await.unwrap();
    let mut forgotten = pool.begin().await.unwrap();
    forgotten.execute("table busy").await.unwrap();
    let alter = Migration::new(
        2,
        "alter".into(),
        MigrationType::Simple,
        "alter table busy add it int".into_sql_str(),
        false,
    );
    let migrator = Migrator::with_migrations(migrator().iter().cloned().chain([alter]).collect());
    let migration = tokio::spawn(async move {
        migrate(
            "test",
            &database.address,
            &database.credentials,
            database.timeouts,
            migrator,
            TABLE,
            Instant::now() + TIMEOUT,
        )
        .await
    });
    while pool
        .execute("select from pg_locks where relation = 'busy'::regclass and not granted")
        .await
        .unwrap()
        == 0
    {
        assert!(!migration.is_finished());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    pool.execute("table busy").await.unwrap();
    forgotten.commit().await.unwrap();
    migration.await.unwrap().unwrap();
}

/// The two servers stand for the old and the new primary of a database without shards.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_pod_with_the_address_of_a_closed_primary_starts_on_its_successor() {
    let two = TwoShards::start(&[(migrator, TABLE)]).await.unwrap();
    let map = ShardedPool::read_map(&two.settings.shard_map).unwrap();
    let (old, new) = (&map.shards[0].primary, &map.shards[1].primary);
    let settings = DatabaseSettings {
        credentials: two.settings.credentials.clone(),
        pooler: old.clone(),
        primary: old.clone(),
        replica: None,
        timeouts: two.settings.timeouts,
    };
    let closed = Pool::lazy("test", old, &settings.credentials, settings.timeouts);
    let point_to = |serving: &Address| {
        let note = json!(Note {
            buckets: None,
            map: Some(ShardMap::even(1, 1, |_| (serving.clone(), serving.clone()))),
        });
        let database = &settings.credentials.database;
        AssertSqlSafe(format!("comment on database {database} is '{note}'"))
    };

    // The cutover has begun, and no server is open.
    closed.execute(point_to(old)).await.unwrap();
    let close = "revoke usage on schema public from public, pg_database_owner";
    closed.execute(close).await.unwrap();
    let error = settings.migrate(migrator(), TABLE, Instant::now()).await.unwrap_err();
    assert!(error.is_unavailable(), "{error}");

    closed.execute(point_to(new)).await.unwrap();
    settings.migrate(migrator(), TABLE, Instant::now()).await.unwrap();
    settings.pool().execute("table shop_test").await.unwrap();

    // A pending migration runs on the new primary.
    let sql = "create table added ()".into_sql_str();
    let added = Migration::new(2, "add".into(), MigrationType::Simple, sql, false);
    let next = Migrator::with_migrations(migrator().iter().cloned().chain([added]).collect());
    settings.migrate(next, TABLE, Instant::now()).await.unwrap();
    settings.pool().execute("table added").await.unwrap();
}
