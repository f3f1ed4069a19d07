//! One key, one effect, over a real Postgres.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use axum::body::to_bytes;
use axum::extract::FromRequestParts;
use axum::http::{Request, StatusCode};
use axum::response::Response;
use shop_kit_http::ApiError;
use shop_kit_idempotency::{Begin, IdempotencyKey, TABLE_SQL, Ticket, begin, commit, fingerprint, once, purge};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;
use tokio::time::timeout;
use uuid::Uuid;

const TABLE: &str = "idempotency";
const OWNER: Uuid = Uuid::from_u128(7);
const MOMENT: Duration = Duration::from_millis(500);

async fn pool() -> Pool {
    let pool = OneDatabase::start(&[]).await.unwrap().pool("postgres/test");
    sqlx::raw_sql(TABLE_SQL).execute(pool.executor()).await.unwrap();
    pool
}

async fn ticket(pool: &Pool, key: &str, body: &[u8]) -> Option<Ticket> {
    match begin(pool, TABLE, OWNER, key, body).await.unwrap() {
        Begin::Fresh(ticket) => Some(ticket),
        Begin::Replay(_) => None,
    }
}

async fn refused(pool: &Pool, key: &str, body: &[u8]) -> (u16, &'static str) {
    let error = begin(pool, TABLE, OWNER, key, body).await.err().unwrap();
    (error.status.as_u16(), error.kind)
}

async fn replayed(pool: &Pool, key: &str, body: &[u8]) -> Response {
    match begin(pool, TABLE, OWNER, key, body).await.unwrap() {
        Begin::Fresh(_) => panic!("the key was free"),
        Begin::Replay(response) => response,
    }
}

async fn finish(pool: &Pool, ticket: &Ticket) -> Result<(), StoreError> {
    let mut transaction = pool.begin().await.unwrap();
    ticket
        .finish(&mut transaction, StatusCode::CREATED, Some("/there"), "{\"a\":1}")
        .await?;
    transaction.commit().await.unwrap();
    Ok(())
}

/// As if all keys had been used so long ago.
async fn age(pool: &Pool, by: &str) {
    sqlx::query("update idempotency set created_at = now() - $1::interval")
        .bind(by)
        .execute(pool.executor())
        .await
        .unwrap();
}

/// As after a crash of a primary that is cut off from its standby.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_answer_that_the_standby_may_lack_is_not_repeated() {
    let database = OneDatabase::start(&[]).await.unwrap();
    let before = database.pool("postgres/test");
    sqlx::raw_sql(TABLE_SQL).execute(before.executor()).await.unwrap();
    let first = ticket(&before, "k", b"one").await.unwrap();
    finish(&before, &first).await.unwrap();
    database.lose_standby().await.unwrap();
    let pool = database.pool("postgres/test");
    let waits =
        "select exists (select from pg_stat_activity where datname = current_database() and wait_event = 'SyncRep')";
    let wait = async {
        while !sqlx::query_scalar::<_, bool>(waits)
            .fetch_one(before.executor())
            .await
            .unwrap()
        {}
    };
    tokio::select! {
        _ = replayed(&pool, "k", b"one") => panic!("it was repeated"),
        () = wait => {}
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_repeated_request_gets_the_kept_answer() {
    let pool = pool().await;
    let first = ticket(&pool, "k", b"one").await.unwrap();
    finish(&pool, &first).await.unwrap();
    let answer = replayed(&pool, "k", b"one").await;
    assert_eq!(answer.status(), 201);
    assert_eq!(answer.headers()["location"], "/there");
    assert_eq!(answer.headers()["content-type"], "application/json");
    assert_eq!(answer.headers()["idempotency-replayed"], "true");
    assert_eq!(to_bytes(answer.into_body(), 1024).await.unwrap(), "{\"a\":1}");
    assert_eq!(refused(&pool, "k", b"two").await, (422, "idempotency-key-reused"));
    // Somebody else's key of the same name is another key.
    let other = begin(&pool, TABLE, Uuid::from_u128(8), "k", b"two").await.unwrap();
    assert!(matches!(other, Begin::Fresh(_)));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_the_answer_waits_until_it_is_durable() {
    let database = OneDatabase::start(&[]).await.unwrap();
    let pool = database.pool("postgres/test");
    sqlx::raw_sql(TABLE_SQL).execute(pool.executor()).await.unwrap();
    database.lose_standby().await.unwrap();
    let pool = database.pool("postgres/test");
    let first = timeout(TIMEOUT, ticket(&pool, "k", b"one")).await.unwrap().unwrap();
    let answer = timeout(Duration::from_secs(1), finish(&pool, &first)).await;
    assert!(answer.is_err(), "an answer was kept that a failover can lose");
}

/// Its process is gone, or waits for a database that is: the next one need not wait for anything.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_request_that_was_cut_off_is_repeated_at_once_under_the_same_id() {
    let pool = pool().await;
    let lost = ticket(&pool, "k", b"one").await.unwrap();
    let second = ticket(&pool, "k", b"one").await.unwrap();
    assert_eq!(lost.id(), second.id());
    finish(&pool, &second).await.unwrap();
    assert!(finish(&pool, &lost).await.is_err(), "two answers");
    assert_eq!(lost.answer().await.unwrap().unwrap().status(), 201);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_key_without_an_answer_is_free_for_another_body() {
    let pool = pool().await;
    let first = ticket(&pool, "k", b"one").await.unwrap();
    let second = ticket(&pool, "k", b"two").await.unwrap();
    assert_ne!(first.id(), second.id());
    assert!(finish(&pool, &first).await.is_err(), "the key is another body's");
    finish(&pool, &second).await.unwrap();
    assert_eq!(refused(&pool, "k", b"one").await, (422, "idempotency-key-reused"));
    assert_eq!(first.answer().await.unwrap_err().status, 422);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_the_last_request_with_an_id_closes_it() {
    let pool = pool().await;
    let first = ticket(&pool, "a", b"x").await.unwrap();
    let second = ticket(&pool, "a", b"x").await.unwrap();
    assert_eq!(first.id(), second.id());
    assert!(!first.close().await.unwrap(), "the second may still finish");
    age(&pool, "61 seconds").await;
    assert!(first.close().await.unwrap(), "the second has ended");
    let first = ticket(&pool, "a", b"x").await.unwrap();
    let second = ticket(&pool, "a", b"x").await.unwrap();
    assert!(second.close().await.unwrap());
    assert!(finish(&pool, &first).await.is_err());
    assert!(first.close().await.unwrap(), "nobody can finish any more");
    let answered = ticket(&pool, "b", b"x").await.unwrap();
    finish(&pool, &answered).await.unwrap();
    assert!(answered.close().await.unwrap());
    replayed(&pool, "b", b"x").await;
}

/// Its client was told that nothing was done.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn after_a_refusal_no_other_request_with_the_key_can_finish() {
    let pool = pool().await;
    let slow = ticket(&pool, "k", b"one").await.unwrap();
    let refuse = |_| async { Err(ApiError::conflict("sold out")) };
    let told = once(&pool, TABLE, OWNER, Some("k".to_owned()), b"one".to_vec(), refuse).await;
    assert_eq!(told.unwrap_err().status, 409);
    assert!(finish(&pool, &slow).await.is_err(), "it was done all the same");
    assert!(
        ticket(&pool, "k", b"one").await.is_some(),
        "the key cannot be used again"
    );
}

/// Creates a thing, in a moment. Tests run at the same time in one process, where requests with one key take turns: each
/// test has a key of its own.
async fn create(pool: &Pool, key: &str, fails: bool) -> Result<Response, ApiError> {
    let own = pool.clone();
    let work = move |ticket: Option<Arc<Ticket>>| async move {
        tokio::time::sleep(MOMENT).await;
        let mut transaction = own.begin().await?;
        transaction.execute("insert into things default values").await?;
        let done = commit(transaction, ticket.as_deref(), StatusCode::CREATED, None, &"done").await?;
        match fails {
            true => Err(ApiError::unavailable("service/test", "after the commit")),
            false => Ok(done),
        }
    };
    once(pool, TABLE, OWNER, Some(key.to_owned()), b"one".to_vec(), work).await
}

async fn things(pool: &Pool) -> i64 {
    let count = sqlx::query_scalar("select count(*) from things");
    count.fetch_one(pool.executor()).await.unwrap()
}

async fn pool_with_things() -> Pool {
    let pool = pool().await;
    pool.execute("create table things (id bigint generated always as identity)")
        .await
        .unwrap();
    pool
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn of_many_at_once_one_has_an_effect_and_all_have_its_answer() {
    let pool = pool_with_things().await;
    let answers = futures::future::join_all((0..8).map(|_| create(&pool, "many", false))).await;
    let replayed = answers
        .iter()
        .map(|answer| answer.as_ref().unwrap())
        .filter(|answer| answer.headers().contains_key("idempotency-replayed"));
    assert_eq!((replayed.count(), things(&pool).await), (7, 1));
}

/// A client that repeats because the answer is late adds no work.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn requests_with_one_key_take_turns() {
    let (pool, begun) = (pool().await, Arc::new(AtomicU32::new(0)));
    let repeat = || {
        let begun = begun.clone();
        let fail = move |_| async move {
            begun.fetch_add(1, Ordering::Relaxed);
            tokio::time::sleep(MOMENT).await;
            Err(ApiError::unavailable("service/test", "not now"))
        };
        let request = once(&pool, TABLE, OWNER, Some("turns".to_owned()), b"one".to_vec(), fail);
        timeout(MOMENT / 2, request)
    };
    let left = futures::future::join_all((0..8).map(|_| repeat())).await;
    assert!(left.iter().all(Result::is_err));
    let first = async {
        while begun.load(Ordering::Relaxed) == 0 {
            tokio::time::sleep(MOMENT / 10).await;
        }
    };
    timeout(TIMEOUT, first).await.unwrap();
    // Longer than it takes: the next one would have begun.
    tokio::time::sleep(2 * MOMENT).await;
    assert_eq!(
        begun.load(Ordering::Relaxed),
        1,
        "requests whose clients had left were begun"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_request_goes_to_its_end_without_its_client() {
    let pool = pool_with_things().await;
    let left = timeout(MOMENT / 2, create(&pool, "left", false)).await;
    assert!(left.is_err(), "{left:?}");
    let ended = async {
        while things(&pool).await == 0 {
            tokio::time::sleep(MOMENT / 10).await;
        }
    };
    timeout(TIMEOUT, ended).await.unwrap();
    assert_eq!(replayed(&pool, "left", b"one").await.status(), 201);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_request_that_failed_can_be_repeated() {
    let pool = pool_with_things().await;
    let fail = |_| async { Err(ApiError::unavailable("service/test", "not now")) };
    let failed = once(&pool, TABLE, OWNER, Some("failed".to_owned()), b"one".to_vec(), fail).await;
    assert_eq!(failed.unwrap_err().status, 503);
    // One that failed after its commit has been done.
    let answer = create(&pool, "failed", true).await.unwrap();
    assert_eq!(answer.headers()["idempotency-replayed"], "true");
    assert_eq!(things(&pool).await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_request_without_a_key_is_done_each_time() {
    let pool = pool().await;
    for _ in 0..2 {
        let own = pool.clone();
        let work = move |ticket: Option<Arc<Ticket>>| async move {
            let transaction = own.begin().await?;
            commit(
                transaction,
                ticket.as_deref(),
                StatusCode::CREATED,
                Some("/there"),
                &"done",
            )
            .await
        };
        let answer = once(&pool, TABLE, OWNER, None, Vec::new(), work).await.unwrap();
        assert!(answer.headers()["location"] == "/there" && !answer.headers().contains_key("idempotency-replayed"));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_rolled_back_effect_leaves_no_answer() {
    let pool = pool().await;
    let first = ticket(&pool, "k", b"one").await.unwrap();
    let mut transaction = pool.begin().await.unwrap();
    first
        .finish(&mut transaction, StatusCode::CREATED, None, "{}")
        .await
        .unwrap();
    drop(transaction);
    assert!(ticket(&pool, "k", b"one").await.is_some());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn answers_are_kept_for_two_days() {
    let pool = pool().await;
    let first = ticket(&pool, "k", b"one").await.unwrap();
    finish(&pool, &first).await.unwrap();
    age(&pool, "47 hours").await;
    assert_eq!(purge(&pool, TABLE).await.unwrap(), 0);
    assert_eq!(replayed(&pool, "k", b"one").await.status(), 201);
    age(&pool, "49 hours").await;
    assert_eq!(purge(&pool, TABLE).await.unwrap(), 1);
    assert!(ticket(&pool, "k", b"two").await.is_some());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn whatever_is_too_old_is_removed_at_once() {
    let pool = pool().await;
    let fill = "insert into idempotency (owner, key, fingerprint, token, created_at) \
                select $1, number::text, '', $1, now() - interval '49 hours' from generate_series(1, 12000) as number";
    sqlx::query(fill).bind(OWNER).execute(pool.executor()).await.unwrap();
    assert_eq!(purge(&pool, TABLE).await.unwrap(), 12_000);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_malformed_key_is_400() {
    let read = async |values: &[&[u8]]| {
        let mut request = Request::builder();
        for value in values {
            request = request.header("idempotency-key", *value);
        }
        let (mut parts, ()) = request.body(()).unwrap().into_parts();
        IdempotencyKey::from_request_parts(&mut parts, &()).await
    };
    let long = [b'a'; 256];
    assert_eq!(read(&[]).await.unwrap(), IdempotencyKey(None));
    assert_eq!(read(&[b"k-1"]).await.unwrap(), IdempotencyKey(Some("k-1".to_owned())));
    assert!(read(&[&long[..255]]).await.is_ok());
    let bad: [&[&[u8]]; 5] = [&[b""], &[&long], &[b"a b"], &["ä".as_bytes()], &[b"a", b"b"]];
    for values in bad {
        assert_eq!(read(values).await.unwrap_err().status, 400, "{values:?}");
    }
}

#[test]
fn a_fingerprint_tells_routes_and_bodies_apart() {
    let of = |route, body| fingerprint(route, &body).unwrap();
    assert_eq!(of("POST /a", "x"), of("POST /a", "x"));
    assert_ne!(of("POST /a", "x"), of("POST /b", "x"));
    assert_ne!(of("POST /a", "x"), of("POST /a", "y"));
}
