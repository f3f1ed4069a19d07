//! What needs no running search engine: synonyms are kept, and PostgreSQL answers in its place.

use crate::catalogue::{Answer, Catalogue, TIMEOUT};
use futures::future::join_all;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::degradation::DEGRADED;
use shop_product::search::Position;
use shop_product::search::engine::new_name;
use shop_product::store::search::{self, Index, Progress};
use std::net::TcpListener;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use uuid::Uuid;

const SYNONYMS: &str = "/api/v1/products/search/synonyms";
const DEAD: &str = "http://127.0.0.1:1";
const LEASE: Duration = Duration::from_secs(600);

async fn get(shop: &Catalogue, below: &str) -> Answer {
    shop.ask(
        "GET",
        &format!("/api/v1/products{below}"),
        Some(Role::Merchant),
        None,
        &[],
    )
    .await
}

/// As a worker does when it has built one. Returns the holder of the lease.
pub async fn note_index(shop: &Catalogue) -> Uuid {
    let holder = Uuid::now_v7();
    let mut progress = search::take_lease(&shop.pool, holder, LEASE).await.unwrap().unwrap();
    progress.live = Some(Index {
        name: new_name("products"),
        mapping: String::new(),
        rebuilds_asked: 0,
    });
    assert!(search::save(&shop.pool, holder, &progress).await.unwrap());
    holder
}

async fn postgres_finds_the_kettle(shop: &Catalogue, query: &str) {
    let answer = get(shop, &format!("?q=kettle&facets=true{query}")).await;
    assert_eq!(answer.body["items"][0]["name"], "Kettle", "{answer:?}");
    assert_eq!(answer.body["facets"]["total"], 1);
    assert_eq!(answer.headers[DEGRADED], "basic-search");
}

/// It takes connections and never answers.
fn hung() -> (String, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    (format!("http://{}", listener.local_addr().unwrap()), listener)
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn postgres_answers_without_an_index_and_without_the_engine() {
    let shop = Catalogue::with_engine(DEAD).await;
    shop.create(json!({})).await;
    postgres_finds_the_kettle(&shop, "").await;
    assert_eq!(get(&shop, "/search/index").await.body["state"], "missing");
    note_index(&shop).await;
    postgres_finds_the_kettle(&shop, "").await;
    assert_eq!(get(&shop, "/search/index").await.body["state"], "unavailable");
    let cursor = shop_kit_http::cursor(&Position::Score(0, Uuid::nil())).unwrap();
    postgres_finds_the_kettle(&shop, &format!("&cursor={cursor}")).await;
    let suggested = get(&shop, "/suggestions?q=ket").await;
    assert_eq!(suggested.body["items"], json!(["kettle"]));
    assert_eq!(suggested.headers[DEGRADED], "basic-search");
    assert!(!get(&shop, "").await.headers.contains_key(DEGRADED));
    assert_eq!(shop.counter("shop_searches_total", &[("answer", "postgres")]), 3.0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn few_searches_wait_for_an_engine_that_hangs() {
    let (url, listener) = hung();
    let shop = Catalogue::with_engine(&url).await;
    shop.create(json!({})).await;
    note_index(&shop).await;
    for _ in 0..12 {
        postgres_finds_the_kettle(&shop, "").await;
    }
    let asked = listener.incoming().map_while(Result::ok).count();
    assert!((1..12).contains(&asked), "{asked}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn slow_suggestions_and_searches_that_postgres_overtakes_keep_no_search_from_the_engine() {
    for slow in ["/suggestions?q=kettle", "?q=kettle"] {
        let ((release, released), (note, mut requests)) = (watch::channel(false), mpsc::unbounded_channel());
        let answer = move |axum::Json(request): axum::Json<Value>| {
            let (mut released, _) = (released.clone(), note.send(request));
            async move {
                _ = released.wait_for(|is_released| *is_released).await;
                axum::Json(json!({"hits": {"hits": []}}))
            }
        };
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let shop = Catalogue::with_engine(&format!("http://{}", listener.local_addr().unwrap())).await;
        tokio::spawn(async { axum::serve(listener, axum::Router::new().fallback(answer)).await });
        note_index(&shop).await;
        let paths = ["a", "b", "c"].map(|letter| format!("{slow}{letter}"));
        for answer in join_all(paths.iter().map(|path| get(&shop, path))).await {
            assert_eq!(answer.headers[DEGRADED], "basic-search");
        }
        release.send(true).unwrap();
        get(&shop, "?q=teapot").await;
        let requests = Vec::from_iter(std::iter::from_fn(|| requests.try_recv().ok()));
        let is_asked = requests.iter().any(|request| request.to_string().contains("teapot"));
        assert!(is_asked, "after {slow}");
        assert!(requests.iter().all(|request| request["stats"] == json!(["customers"])));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn searches_stay_with_an_engine_that_answers_late() {
    let answer = async || {
        tokio::time::sleep(Duration::from_millis(1_600)).await;
        axum::Json(json!({"hits": {"hits": [{"sort": [1.0, Uuid::nil()]}]}}))
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let shop = Catalogue::with_engine(&format!("http://{}", listener.local_addr().unwrap())).await;
    tokio::spawn(async move { axum::serve(listener, axum::Router::new().fallback(answer)).await });
    note_index(&shop).await;
    // PostgreSQL overtakes the engine until its first answer has arrived.
    let search = async {
        loop {
            let answer = get(&shop, "?q=kettle").await;
            if !answer.headers.contains_key(DEGRADED) {
                return answer;
            }
        }
    };
    let answer = tokio::time::timeout(TIMEOUT, search).await;
    assert_eq!(answer.expect("PostgreSQL has answered every search").status, 200);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_index_of_the_previous_release_is_asked_and_one_of_an_unknown_layout_is_not() {
    let shop = Catalogue::with_engine(DEAD).await;
    note_index(&shop).await;
    for (layout, state) in [("b9c6f8d3", "unavailable"), ("00000000", "missing")] {
        let rename = sqlx::query("update product_search_index set progress = jsonb_set(progress, '{live,name}', $1)");
        let name = json!(format!("products-{layout}-{}", Uuid::nil().simple()));
        shop.pool.execute(rename.bind(name)).await.unwrap();
        assert_eq!(get(&shop, "/search/index").await.body["state"], state);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_index_that_is_behind_is_not_asked() {
    let (url, listener) = hung();
    let shop = Catalogue::with_engine(&url).await;
    note_index(&shop).await;
    shop.insert(Uuid::now_v7(), "Kettle").await;
    let age = sqlx::query("update product_search_pending set due_at = now() - interval '1 minute'");
    shop.pool.execute(age).await.unwrap();
    postgres_finds_the_kettle(&shop, "").await;
    assert!(listener.accept().is_err());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_change_is_pending_until_the_holder_of_the_lease_has_written_it() {
    let shop = Catalogue::with_engine(DEAD).await;
    let (pool, holder, other) = (&shop.pool, note_index(&shop).await, Uuid::now_v7());
    assert!(search::take_lease(pool, other, LEASE).await.unwrap().is_none());
    assert!(!search::save(pool, other, &Progress::default()).await.unwrap());
    let id = shop.create(json!({})).await;
    pool.execute(sqlx::query("update product_search_pending set due_at = now()"))
        .await
        .unwrap();
    let settled = async |by, tokens: Vec<Uuid>| {
        search::settle(pool, by, &[id], &tokens).await.unwrap();
        search::due(pool, 10).await.unwrap().1
    };
    let read = search::due(pool, 10).await.unwrap().1;
    shop.send("PATCH", &format!("/api/v1/products/{id}"), json!({"name": "Urn"}))
        .await;
    let left = settled(other, settled(holder, read).await).await;
    assert_eq!(left.len(), 1);
    assert!(settled(holder, left).await.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_holder_of_the_lease_learns_its_tasks_and_another_worker_how_long_to_wait() {
    let shop = Catalogue::with_engine(DEAD).await;
    let (pool, other) = (&shop.pool, Uuid::now_v7());
    let of_inventory = "create table if not exists stock_movements_of_merchants (id bigint)";
    pool.execute(of_inventory).await.unwrap();
    assert!(search::lease_wait(pool, other).await.unwrap().is_zero());
    let holder = note_index(&shop).await;
    assert!(search::lease_wait(pool, holder).await.unwrap().is_zero());
    assert!(!search::lease_wait(pool, other).await.unwrap().is_zero());
    assert!(search::renew_lease(pool, other, LEASE).await.unwrap().is_none());
    for has_pending in [false, true] {
        let tasks = search::renew_lease(pool, holder, LEASE).await.unwrap().unwrap();
        assert_eq!((tasks.next_due.is_some(), tasks.last_stock_movement), (has_pending, 0));
        shop.insert(Uuid::now_v7(), "Kettle").await;
    }
    assert!(search::keep_lease(pool, holder, Duration::ZERO).await.unwrap());
    assert!(search::lease_wait(pool, other).await.unwrap().is_zero());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn synonyms_are_replaced_whole_or_not_at_all() {
    let shop = Catalogue::uncached().await;
    let good = json!({"groups": [["Sofa", "couch"], ["TV", "télé", "television set"]]});
    for body in [json!({"groups": [["a", "b"]]}), good.clone()] {
        assert_eq!(shop.send("PUT", SYNONYMS, body).await.status, 200);
    }
    for bad in [
        json!(["alone"]),
        json!(["a", "?"]),
        json!(["a", "b\0"]),
        json!(["a", "b".repeat(61)]),
    ] {
        let answer = shop.send("PUT", SYNONYMS, json!({"groups": [["a", "b"], bad]})).await;
        assert_eq!(answer.body["errors"][0]["pointer"], "/groups/1", "{answer:?}");
    }
    assert_eq!(get(&shop, "/search/synonyms").await.body, good);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_query_of_ten_thousand_characters_is_refused_by_name() {
    let shop = Catalogue::with_engine(DEAD).await;
    for below in ["", "/suggestions"] {
        let answer = get(&shop, &format!("{below}?q={}", "a".repeat(10_000))).await;
        assert!(
            answer.status == 400 && answer.text.contains("q: must be at most 200"),
            "{answer:?}"
        );
    }
}
