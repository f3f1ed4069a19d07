//! Searches that take long hold nobody else up.

use crate::catalogue::{Catalogue, TIER, database, insert, nowhere};
use crate::engine::note_index;
use crate::search::names;
use serde_json::json;
use shop_kit_postgres::Pool;
use shop_product::search::Position;
use std::time::Duration;
use uuid::Uuid;

/// From now on every search for words sleeps; nothing else does.
async fn make_searches_slow(pool: &Pool) {
    sqlx::raw_sql(
        "alter table products enable row level security; alter table products force row level security; \
         create policy slow on products using \
             (case when current_query() like '%ts_rank%' then pg_sleep(60) is not null else true end)",
    )
    .execute(pool.executor())
    .await
    .unwrap();
}

async fn asleep(pool: &Pool) -> i64 {
    let text = "select count(*) from pg_stat_activity \
                where datname = current_database() and state = 'active' and query like '%ts_rank%' \
                and pid <> pg_backend_pid()";
    sqlx::query_scalar(text).fetch_one(pool.executor()).await.unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_search_that_takes_too_long_fails_alone() {
    let replica = database().await;
    let shop = Catalogue::start_with(&nowhere(), "none", false, Some(replica.clone())).await;
    shop.create(json!({"name": "On the primary"})).await;
    insert(&replica, Uuid::now_v7(), "On the replica").await;
    make_searches_slow(&replica).await;
    let (status, body) = shop.get("/api/v1/products?q=replica").await;
    assert_eq!(
        (status, &body["type"], &body["tier"]),
        (504, &json!("urn:shop:problem:too-slow"), &json!(TIER)),
        "{body}"
    );
    assert_eq!(names(&shop, "").await, ["On the replica"], "it is avoided");
}

/// As while the poolers hold everybody back for a switchover.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn searches_wait_for_a_database_that_pauses() {
    let shop = Catalogue::uncached().await;
    let held = futures::future::try_join_all((0..4).map(|_| shop.pool.begin())).await;
    let resume = async {
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        drop(held.unwrap());
    };
    let search = async |number: usize| shop.get(&format!("/api/v1/products?q=kettle{number}")).await.0;
    let (statuses, ()) = tokio::join!(futures::future::join_all((0..4).map(search)), resume);
    assert_eq!(statuses, [200; 4]);
}

/// Also when nobody waits for their answers any more.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn slow_searches_leave_connections_for_everybody_else() {
    let shop = Catalogue::uncached().await;
    let id = shop.create(json!({"name": "Kettle"})).await;
    make_searches_slow(&shop.pool).await;
    let search = |number: usize| {
        let path = format!("/api/v1/products?q=kettle{number}");
        let shop = &shop;
        async move { shop.get(&path).await.0 }
    };
    for number in 0..8 {
        let left = tokio::time::timeout(Duration::from_millis(50), search(number)).await;
        assert!(left.is_err(), "{left:?}");
    }
    let searches = futures::future::join_all((0..8).map(search));
    let others = async {
        let (sold, asleep) = (names(&shop, &format!("ids={id}")).await, asleep(&shop.pool).await);
        assert!(sold == ["Kettle"] && asleep <= 2, "{sold:?}, {asleep} of 4 connections");
    };
    tokio::select! {
        biased;
        statuses = searches => panic!("the searches were answered first: {statuses:?}"),
        () = others => {}
    }
    assert_eq!(futures::future::join_all((0..8).map(search)).await, [504; 8]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_search_in_the_engine_does_not_wait_for_slow_searches_in_postgres() {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let shop = Catalogue::with_engine(&format!("http://{}", listener.local_addr().unwrap())).await;
    let finds_nothing = axum::Router::new().fallback(async || axum::Json(json!({"hits": {"hits": []}})));
    tokio::spawn(async { axum::serve(listener, finds_nothing).await });
    shop.create(json!({"name": "Kettle"})).await;
    note_index(&shop).await;
    make_searches_slow(&shop.pool).await;
    // A list that PostgreSQL has begun to rank stays there.
    let cursor = shop_kit_http::cursor(&Position::Relevance(1_f32.to_bits(), Uuid::max())).unwrap();
    let paths = [1, 2].map(|limit| format!("/api/v1/products?q=kettle&limit={limit}&cursor={cursor}"));
    let in_engine = async {
        while asleep(&shop.pool).await < 2 {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        shop.get("/api/v1/products?q=urn").await.0
    };
    tokio::select! {
        biased;
        slow = shop.get(&paths[0]) => panic!("a slow search has ended first: {slow:?}"),
        slow = shop.get(&paths[1]) => panic!("a slow search has ended first: {slow:?}"),
        status = in_engine => assert_eq!(status, 200),
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn while_all_searches_time_out_one_is_tried_at_a_time() {
    let shop = Catalogue::uncached().await;
    shop.create(json!({"name": "Kettle"})).await;
    let run = async |text| sqlx::raw_sql(text).execute(shop.pool.executor()).await.unwrap();
    let search = async |number: usize| shop.get(&format!("/api/v1/products?q=kettle{number}")).await.0;
    let four = || futures::future::join_all((0..4).map(search));
    make_searches_slow(&shop.pool).await;
    // The error of a timeout, without the wait.
    run("alter policy slow on products using (pg_cancel_backend(pg_backend_pid()) and pg_sleep(60) is not null)").await;
    assert_eq!([four().await, four().await], [[504; 4]; 2]);
    run("alter policy slow on products using (pg_sleep(0.2) is not null)").await;
    assert!(four().await.contains(&504));
    assert_eq!(four().await, [200; 4]);
}
