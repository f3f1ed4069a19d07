//! What comes back into the pool is fit for the next one who asks, over a real Postgres.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod certificates;
mod external;
mod logins;
mod promotion;

use shop_kit_postgres::{Pool, StoreError};
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use sqlx::AssertSqlSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

const MOMENT: Duration = Duration::from_millis(200);
/// Longer than a connection stays warm.
const COLD: Duration = Duration::from_millis(2_500);

async fn database() -> OneDatabase {
    OneDatabase::start(&[]).await.unwrap()
}

/// With one connection, so that every statement gets the one before's.
async fn one_connection() -> Pool {
    let mut database = database().await;
    database.timeouts.connections = 1;
    let pool = database.pool("postgres/test");
    run(&pool, "create table thing (id integer primary key)").await;
    pool
}

async fn run(pool: &Pool, statement: &'static str) {
    sqlx::query(statement).execute(pool.executor()).await.unwrap();
}

async fn number(pool: &Pool, statement: &'static str) -> i32 {
    let answer = sqlx::query_scalar(statement).fetch_one(pool.executor());
    tokio::time::timeout(TIMEOUT, answer).await.unwrap().unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn one_connection_serves_one_statement_after_the_other() {
    let pool = one_connection().await;
    let first = number(&pool, "select pg_backend_pid()").await;
    for _ in 0..20 {
        assert_eq!(number(&pool, "select pg_backend_pid()").await, first);
    }
    tokio::time::sleep(COLD).await;
    assert_eq!(number(&pool, "select pg_backend_pid()").await, first);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_statement_on_a_warm_connection_is_one_round_trip() {
    let mut database = database().await;
    database.timeouts.connections = 1;
    let sent = count_on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    number(&pool, "select 1").await;
    let before = sent.load(Ordering::SeqCst);
    for _ in 0..20 {
        number(&pool, "select 1").await;
    }
    assert_eq!(sent.load(Ordering::SeqCst) - before, 20);
}

/// From now on pools of the database connect to the listener. Returns the database's own address, too.
async fn on_the_way(database: &mut OneDatabase) -> (TcpListener, (String, u16)) {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let listener = socket.listen(32).unwrap();
    let here = listener.local_addr().unwrap();
    let there = (database.address.host.clone(), database.address.port);
    (database.address.host, database.address.port) = (here.ip().to_string(), here.port());
    (listener, there)
}

/// Puts a wire between pools and the database, and counts how often something was sent to the database.
async fn count_on_the_way(database: &mut OneDatabase) -> Arc<AtomicU64> {
    let (listener, there) = on_the_way(database).await;
    let sent = Arc::new(AtomicU64::new(0));
    let count = sent.clone();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let server = TcpStream::connect(there.clone()).await.unwrap();
            let (mut from_client, mut to_client) = client.into_split();
            let (mut from_server, mut to_server) = server.into_split();
            let count = count.clone();
            tokio::spawn(async move { tokio::io::copy(&mut from_server, &mut to_client).await });
            tokio::spawn(async move {
                let mut bytes = [0; 4096];
                while let Ok(length @ 1..) = from_client.read(&mut bytes).await {
                    count.fetch_add(1, Ordering::SeqCst);
                    to_server.write_all(&bytes[..length]).await.unwrap();
                }
            });
        }
    });
    sent
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_statement_nobody_waits_for_any_more_answers_nobody_else() {
    let pool = one_connection().await;
    let slow = sqlx::query("select pg_sleep(1), 1").execute(pool.executor());
    assert!(tokio::time::timeout(MOMENT, slow).await.is_err());
    assert_eq!(number(&pool, "select 2").await, 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_transaction_nobody_finished_is_undone() {
    let pool = one_connection().await;
    let mut transaction = pool.begin().await.unwrap();
    sqlx::query("insert into thing values (1)")
        .execute(&mut *transaction)
        .await
        .unwrap();
    drop(transaction);
    assert_eq!(number(&pool, "select count(*)::integer from thing").await, 0);

    // Also one that was left in the middle of a statement, or of its beginning.
    let mut transaction = pool.begin().await.unwrap();
    sqlx::query("insert into thing values (1)")
        .execute(&mut *transaction)
        .await
        .unwrap();
    let slow = sqlx::query("select pg_sleep(1)").execute(&mut *transaction);
    assert!(tokio::time::timeout(MOMENT, slow).await.is_err());
    drop(transaction);
    assert!(tokio::time::timeout(Duration::ZERO, pool.begin()).await.is_err());
    assert_eq!(number(&pool, "select count(*)::integer from thing").await, 0);
    run(&pool, "insert into thing values (2)").await;

    let transaction = pool.begin_async_commit().await.unwrap();
    transaction.commit().await.unwrap();
    assert_eq!(number(&pool, "select count(*)::integer from thing").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_fleeting_transaction_is_one_alone() {
    let mut database = database().await;
    database.timeouts.connections = 1;
    // The server of the tests waits for no disk at all.
    let wait =
        "do $$ begin execute format('alter database %I set synchronous_commit = on', current_database()); end $$";
    run(&database.pool("postgres/test"), wait).await;
    let (pool, setting) = (
        database.pool("postgres/test"),
        "select current_setting('synchronous_commit')",
    );
    let mut transaction = pool.begin_async_commit().await.unwrap();
    let inside: String = sqlx::query_scalar(setting).fetch_one(&mut *transaction).await.unwrap();
    transaction.commit().await.unwrap();
    let after: String = sqlx::query_scalar(setting).fetch_one(pool.executor()).await.unwrap();
    assert_eq!((inside.as_str(), after.as_str()), ("off", "on"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refused_statement_leaves_a_connection_behind() {
    let pool = one_connection().await;
    run(&pool, "insert into thing values (1)").await;
    for _ in 0..3 {
        let again = sqlx::query("insert into thing values (1)")
            .execute(pool.executor())
            .await;
        assert!(again.unwrap_err().as_database_error().unwrap().is_unique_violation());
    }
    assert_eq!(number(&pool, "select count(*)::integer from thing").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_connection_that_was_lost_while_it_was_cold_troubles_nobody() {
    let database = database().await;
    let (pool, other) = (database.pool("postgres/test"), database.pool("postgres/test"));
    let lost = number(&pool, "select pg_backend_pid()").await;
    tokio::time::sleep(COLD).await;
    sqlx::query("select pg_terminate_backend($1, 60000)")
        .bind(lost)
        .execute(other.executor())
        .await
        .unwrap();
    assert_ne!(number(&pool, "select pg_backend_pid()").await, lost);
}

/// As after the loss of its node: the kernel would wait for a quarter of an hour.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_server_that_says_nothing_is_given_up() {
    let mut database = database().await;
    database.timeouts.statement = Duration::from_secs(1);
    let pool = database.pool("postgres/test");
    let error = pool.execute("select pg_sleep(5)").await.unwrap_err();
    assert!(matches!(error, StoreError::Unavailable { .. }), "{error}");
    assert_eq!(number(&pool, "select 1").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn who_finds_no_connection_in_time_is_told_so_and_many_wait_their_turn() {
    let mut database = database().await;
    database.timeouts.connections = 2;
    let pool = database.pool("postgres/test");
    let all = (0..50).map(|_| number(&pool, "select 1"));
    assert_eq!(futures::future::join_all(all).await.len(), 50);

    database.timeouts.acquire = MOMENT;
    let hurried = database.pool("postgres/test");
    // On a busy machine, a login can take longer than this pool waits.
    let fill = async {
        let mut held = Vec::new();
        while held.len() < 2 {
            held.extend(hurried.begin().await.ok());
        }
        held
    };
    let held = tokio::time::timeout(TIMEOUT, fill).await.unwrap();
    let error = hurried.begin().await.unwrap_err();
    assert!(matches!(error, StoreError::Unavailable { .. }), "{error}");
    drop(held);
    tokio::time::timeout(TIMEOUT, async { while hurried.begin().await.is_err() {} })
        .await
        .unwrap();
}

/// Puts a wire between pools and the database that behaves as PgBouncer does while its server is away. Whether it is,
/// the test says.
async fn pooler(database: &mut OneDatabase) -> Arc<AtomicBool> {
    let (listener, there) = on_the_way(database).await;
    let away = Arc::new(AtomicBool::new(false));
    let known = away.clone();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let server = TcpStream::connect(there.clone()).await.unwrap();
            tokio::spawn(forward(client, server, known.clone()));
        }
    });
    away
}

async fn forward(mut client: TcpStream, mut server: TcpStream, away: Arc<AtomicBool>) {
    let (mut request, mut answer) = ([0; 4096], [0; 4096]);
    loop {
        let sent = tokio::select! {
            read = client.read(&mut request) => {
                let Ok(length @ 1..) = read else { return };
                if away.load(Ordering::SeqCst) {
                    let error = b"E\0\0\0\x32SFATAL\0C08P01\0Mserver login has been failing\0\0";
                    let _ = client.write_all(error).await;
                    return;
                }
                server.write_all(&request[..length]).await
            }
            read = server.read(&mut answer) => {
                let Ok(length @ 1..) = read else { return };
                client.write_all(&answer[..length]).await
            }
        };
        if sent.is_err() {
            return;
        }
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_change_of_primary_is_a_delay_and_no_error() {
    let mut database = database().await;
    let away = pooler(&mut database).await;
    let pool = database.pool("postgres/test");
    // Leaves a connection behind, so that not all of those below have to log in first.
    number(&pool, "select 1").await;
    away.store(true, Ordering::SeqCst);
    let back = async {
        tokio::time::sleep(MOMENT).await;
        away.store(false, Ordering::SeqCst);
    };
    let (one, another) = (number(&pool, "select 1"), number(&pool, "select 2"));
    let (one, another, transaction, ()) = tokio::join!(one, another, pool.begin(), back);
    assert_eq!((one, another), (1, 2));
    transaction.unwrap().commit().await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nobody_waits_long_for_a_server_that_has_long_been_away() {
    const PATIENCE: Duration = Duration::from_secs(1);
    let mut database = database().await;
    database.timeouts.acquire = PATIENCE;
    let away = pooler(&mut database).await;
    let pool = database.pool("postgres/test");
    away.store(true, Ordering::SeqCst);
    let fails_soon = async {
        loop {
            let begun = Instant::now();
            let error = pool.execute("select 1").await.unwrap_err();
            assert!(matches!(error, StoreError::Unavailable { .. }), "{error}");
            if begun.elapsed() < PATIENCE / 2 {
                return;
            }
        }
    };
    tokio::time::timeout(TIMEOUT, fails_soon).await.unwrap();
    away.store(false, Ordering::SeqCst);
    let succeeds = async { while pool.execute("select 1").await.is_err() {} };
    tokio::time::timeout(TIMEOUT, succeeds).await.unwrap();
}

/// As after a change of primary, when a connection leads to the former one.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_statement_waits_for_a_server_that_writes() {
    let mut database = database().await;
    database.timeouts.connections = 1;
    let (pool, admin) = (database.pool("postgres/test"), database.pool("postgres/test"));
    set_read_only(&admin, true).await;
    let writes_again = async {
        tokio::time::sleep(MOMENT).await;
        set_read_only(&admin, false).await;
    };
    tokio::join!(run(&pool, "create table thing (id integer primary key)"), writes_again);
}

/// For connections that are made from now on.
async fn set_read_only(pool: &Pool, value: bool) {
    let setting = format!("set default_transaction_read_only = {value}");
    let statement = format!("do $$ begin execute format('alter database %I {setting}', current_database()); end $$");
    pool.execute(AssertSqlSafe(statement)).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_worker_waits_only_once_for_a_server_that_is_away() {
    let mut database = database().await;
    (database.timeouts.connections, database.timeouts.acquire) = (1, COLD);
    let pool = database.pool("postgres/test");
    let held = pool.begin().await.unwrap();
    assert!(pool.begin_unless_away().await.is_err());
    let at_once = futures::FutureExt::now_or_never(pool.begin_unless_away());
    assert!(matches!(at_once, Some(Err(StoreError::Unavailable { .. }))));
    drop(held);
    let is_back = async {
        while pool.begin_unless_away().await.is_err() {
            tokio::time::sleep(MOMENT).await;
        }
    };
    tokio::time::timeout(TIMEOUT, is_back).await.unwrap();
}
