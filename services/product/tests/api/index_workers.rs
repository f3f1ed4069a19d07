//! How a worker builds a search index in an engine that refuses some of its requests.

use crate::catalogue::{TIMEOUT, database};
use crate::index_builds::{HOLDER, fill};
use axum::http::{Method, StatusCode, Uri};
use serde_json::{Map, Value, json};
use shop_kit_postgres::{Pool, Reads};
use shop_product::job::index;
use shop_product::search::engine::{Client, new_name};
use shop_product::store::search::{self, Index, Progress};
use shop_product::store::search_build;
use sqlx::Row;
use sqlx::types::Json;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Stands in for a cluster that requires replicas, and in which every search of the warm-up fails.
#[derive(Default)]
struct Engine {
    indexes: Map<String, Value>,
    /// The setting `auto_expand_replicas` of each request to create an index.
    asked_replicas: Vec<Value>,
    /// The paths of all requests.
    paths: Vec<String>,
    /// The range of IDs of each search that has one.
    compared: Vec<Value>,
    refuses_writes: bool,
}

impl Engine {
    fn answer(&mut self, method: &Method, path: &str, body: &str) -> Result<Value, StatusCode> {
        self.paths.push(path.to_owned());
        let request: Value = serde_json::from_str(body).unwrap_or_default();
        self.compared.extend(request.pointer("/query/range/id").cloned());
        let (name, action) = path.split_once('/').unwrap_or((path, ""));
        match (method.as_str(), name, action) {
            (_, "_cluster", _) => {
                let green = |name: &String| (name.clone(), json!({"status": "green"}));
                Ok(json!({"indices": Map::from_iter(self.indexes.keys().map(green))}))
            }
            (_, "_aliases", _) => {
                for (name, index) in &mut self.indexes {
                    let is_added = request["actions"][0]["add"]["index"] == *name;
                    index["aliases"] = if is_added { json!({"products": {}}) } else { json!({}) };
                }
                Ok(json!({}))
            }
            ("PUT", _, "") => {
                let settings = &request["settings"];
                self.asked_replicas.push(settings["auto_expand_replicas"].clone());
                if settings["number_of_replicas"] == 0 {
                    return Err(StatusCode::BAD_REQUEST);
                }
                self.indexes.insert(name.to_owned(), json!({"mappings": {}}));
                Ok(json!({"shards_acknowledged": true}))
            }
            _ if name != "products*" && !self.indexes.contains_key(name) => Err(StatusCode::NOT_FOUND),
            ("GET", _, "") => Ok(json!(self.indexes)),
            ("DELETE", ..) => Ok(json!(self.indexes.remove(name))),
            (.., "_bulk") if self.refuses_writes => Err(StatusCode::SERVICE_UNAVAILABLE),
            (.., "_bulk") => Ok(json!({"items": vec![json!({"index": {"status": 201}}); body.lines().count()]})),
            (.., "_search") if request.get("aggs").is_some() => Err(StatusCode::INTERNAL_SERVER_ERROR),
            _ => Ok(json!({"_shards": {"failed": 0}})),
        }
    }
}

/// Runs the jobs of a worker until `test` ends.
async fn with_worker(pool: &Pool, test: impl AsyncFnOnce(&Mutex<Engine>)) {
    let engine = Arc::new(Mutex::new(Engine::default()));
    let served = engine.clone();
    let answer = move |method: Method, uri: Uri, body: String| {
        let answer = served.lock().unwrap().answer(&method, &uri.path()[1..], &body);
        std::future::ready(answer.map(axum::Json))
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let client = Client::new(&format!("http://{}", listener.local_addr().unwrap()), None).unwrap();
    tokio::spawn(async { axum::serve(listener, axum::Router::new().fallback(answer)).await });
    let (reads, stop) = (Reads::new(pool.clone(), None), CancellationToken::new());
    let content = Default::default();
    let rebuilds = index::rebuilds(&prometheus::Registry::new()).unwrap();
    tokio::select! {
        () = Box::pin(index::write(&client, pool, &content, &rebuilds, &stop)) => unreachable!(),
        () = Box::pin(index::load(&client, pool, &reads, &content, &rebuilds, 4, &stop)) => unreachable!(),
        () = test(&engine) => {}
    }
}

async fn until<T>(what: &str, look: impl AsyncFn() -> Option<T>) -> T {
    let wait = async {
        loop {
            match look().await {
                Some(found) => return found,
                None => tokio::time::sleep(Duration::from_millis(50)).await,
            }
        }
    };
    tokio::time::timeout(TIMEOUT, wait).await.expect(what)
}

async fn progress(pool: &Pool) -> Progress {
    let select = sqlx::query("select progress from product_search_index");
    let read = pool.fetch_one(select, |row| row.try_get::<Json<Progress>, _>(0));
    read.await.unwrap().0
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn indexes_get_the_replicas_that_they_need_and_a_rebuild_replaces_one_that_is_stuck() {
    let pool = &database().await;
    fill(pool, 3).await;
    search::keep_lease(pool, HOLDER, Duration::ZERO).await.unwrap();
    let rebuild = async |number: i64| {
        search::ask_for_rebuild(pool).await.unwrap();
        let building = async || progress(pool).await.building.filter(|it| it.rebuilds_asked == number);
        until("the rebuild begins", building).await.name
    };
    with_worker(pool, async |engine| {
        until("an index serves without a warm-up", async || progress(pool).await.live).await;
        assert_eq!(engine.lock().unwrap().asked_replicas, ["0-2"]);

        engine.lock().unwrap().refuses_writes = true;
        let stuck = rebuild(1).await;
        assert_eq!(engine.lock().unwrap().asked_replicas[1..], ["false", "0-2"]);
        rebuild(2).await;
        assert!(!engine.lock().unwrap().indexes.contains_key(&stuck));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_worker_whose_engine_lacks_the_new_index_writes_nothing_and_releases_the_range() {
    let pool = &database().await;
    fill(pool, 3).await;
    let name = new_name("products");
    let building = Some(Index {
        name: name.clone(),
        mapping: String::new(),
        rebuilds_asked: 0,
    });
    let begun = Progress {
        building,
        ..Progress::default()
    };
    assert!(search_build::begin(pool, HOLDER, &begun).await.unwrap());
    with_worker(pool, async |engine| {
        let paths = || engine.lock().unwrap().paths.clone();
        until("the worker asks the engine", async || paths().pop()).await;
        assert_eq!(paths()[0], format!("{name}/_alias"));
        let take = async || {
            search_build::take_range(pool, &name, HOLDER, 10, TIMEOUT)
                .await
                .unwrap()
        };
        until("another worker gets the range", take).await;
        assert!(!paths().iter().any(|path| path.ends_with("_bulk")));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_comparison_asks_the_engine_for_one_page_of_ids_at_a_time_and_leaves_none_out() {
    let pool = &database().await;
    let ids = fill(pool, 1_001).await;
    search::keep_lease(pool, HOLDER, Duration::ZERO).await.unwrap();
    with_worker(pool, async |engine| {
        let two_pages = async || engine.lock().unwrap().compared.get(..2).map(<[Value]>::to_vec);
        let expected = [
            json!({"gt": Uuid::nil(), "lte": ids[999]}),
            json!({"gt": ids[999], "lte": Uuid::max()}),
        ];
        assert_eq!(until("two pages are compared", two_pages).await, expected);
    })
    .await;
}
