//! Reads through Redis: one server, a cluster, none, and one that stops.

use crate::catalogue::{Catalogue, TIMEOUT, database, insert, nowhere, until};
use serde_json::json;
use shop_contract::degradation::DEGRADED;
use shop_kit_config::{HostPort, Secret};
use shop_kit_testbed::{Redis, RedisCluster};
use shop_product::cache::{Entry, Kind, RedisCache};
use shop_product::config::RedisSettings;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_product_is_cached_when_it_was_read() {
    let shop = Catalogue::cached().await;
    let id = uuid::Uuid::now_v7();
    shop.insert(id, "Kettle").await;
    let path = format!("/api/v1/products/{id}");
    assert_eq!(shop.get(&path).await.1["name"], json!("Kettle"));
    sqlx::query("update products set name = 'changed'")
        .execute(shop.pool.executor())
        .await
        .unwrap();
    assert_eq!(shop.get(&path).await.1["name"], json!("Kettle"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_does_not_exist_is_cached_too() {
    let shop = Catalogue::cached().await;
    let id = uuid::Uuid::now_v7();
    let path = format!("/api/v1/products/{id}");
    assert_eq!(shop.get(&path).await.0, 404);
    assert_eq!(shop.cached_entry(id).await, Some(Entry::absent(0)));
    assert_eq!(shop.get(&path).await.0, 404);
    let reads = |outcome| shop.counter("shop_cache_reads_total", &[("cache", "product"), ("outcome", outcome)]);
    assert_eq!((reads("miss"), reads("negative"), reads("hit")), (1.0, 2.0, 0.0));
    let created = shop.create(json!({})).await;
    assert_eq!(shop.get(&format!("/api/v1/products/{created}")).await.0, 200);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_redis_products_come_from_postgres() {
    let shop = Catalogue::uncached().await;
    let id = uuid::Uuid::now_v7();
    shop.insert(id, "Kettle").await;
    let path = format!("/api/v1/products/{id}");
    for name in ["Kettle", "changed"] {
        assert_eq!(shop.get(&path).await.1["name"], json!(name));
        sqlx::query("update products set name = 'changed'")
            .execute(shop.pool.executor())
            .await
            .unwrap();
    }
    assert!(!shop.redis.is_connected());
}

/// Two servers with half of the slots each.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_cluster_is_found_from_one_seed_and_only_the_keys_of_a_lost_server_miss() {
    let mut servers = RedisCluster::start(2).await.unwrap();
    join(&servers).await;
    let seed = HostPort {
        host: servers.ips()[0].clone(),
        port: servers.port(),
    };
    let shop = Catalogue::start_with(&seed, servers.password(), true, None).await;
    until("Redis is in use", || shop.redis.is_connected()).await;
    let keys = Vec::from_iter((0..100).map(|key| key.to_string()));
    for key in &keys {
        shop.cache.put(Kind::Product, key, &Entry::absent(1)).await.unwrap();
    }
    let hits = async || shop.cache.get_many(Kind::Product, &keys).await.iter().flatten().count();
    assert_eq!(hits().await, 100);
    servers.remove(0);
    let (first, second) = (hits().await, hits().await);
    assert!((30..70).contains(&first) && first == second, "{first}, then {second}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_redis_a_product_comes_from_a_replica_and_its_price_from_the_primary() {
    let (replica, id) = (database().await, uuid::Uuid::now_v7());
    insert(&replica, id, "Of the replica").await;
    let shop = Catalogue::start_with(&nowhere(), "none", false, Some(replica)).await;
    shop.insert(id, "Of the primary").await;
    let one = shop
        .ask("GET", &format!("/api/v1/products/{id}"), None, None, &[])
        .await;
    assert!(
        one.body["name"] == "Of the replica" && one.headers[DEGRADED] == "uncached",
        "{one:?}"
    );
    assert_eq!(
        shop.get(&format!("/api/v1/products?ids={id}")).await.1["items"][0]["name"],
        "Of the primary"
    );
}

async fn join(servers: &RedisCluster) {
    let (user, password, port) = (servers.user(), servers.password(), servers.port());
    let mut connections = Vec::new();
    for ip in servers.ips() {
        let client = redis::Client::open(format!("redis://{user}:{password}@{ip}:{port}/")).unwrap();
        let mut connection = client.get_multiplexed_async_connection().await.unwrap();
        // One of two is no majority.
        let mut alone = redis::cmd("CONFIG");
        alone
            .arg(&["SET", "cluster-allow-reads-when-down", "yes"])
            .exec_async(&mut connection)
            .await
            .unwrap();
        connections.push(connection);
    }
    for (connection, slots) in connections.iter_mut().zip([(0, 8_191), (8_192, 16_383)]) {
        ask::<()>(
            connection,
            &["ADDSLOTSRANGE", &slots.0.to_string(), &slots.1.to_string()],
        )
        .await;
    }
    let (other, begun) = (servers.ips()[1].clone(), std::time::Instant::now());
    loop {
        let mut states = Vec::new();
        for connection in &mut connections {
            states.push(ask::<String>(connection, &["INFO"]).await);
        }
        let formed = |state: &String| state.contains("cluster_state:ok") && state.contains("slots_assigned:16384");
        if states.iter().all(formed) {
            return;
        }
        assert!(begun.elapsed() < TIMEOUT, "the cluster does not form: {states:?}");
        // A server forgets a meeting that takes longer than its node timeout, so it is asked again.
        if states[0].contains("known_nodes:1") {
            ask::<()>(&mut connections[0], &["MEET", &other, &port.to_string()]).await;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

async fn ask<T: redis::FromRedisValue>(connection: &mut redis::aio::MultiplexedConnection, words: &[&str]) -> T {
    redis::cmd("CLUSTER").arg(words).query_async(connection).await.unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_a_redis_that_stopped_products_are_still_read() {
    let server = Redis::start().await.unwrap();
    let at = HostPort {
        host: server.host(),
        port: server.port(),
    };
    let shop = Catalogue::start(&at, server.password()).await;
    until("Redis is in use", || shop.redis.is_connected()).await;
    let id = uuid::Uuid::now_v7();
    shop.insert(id, "Kettle").await;
    let path = format!("/api/v1/products/{id}");
    assert_eq!(shop.get(&path).await.0, 200);
    drop(server);
    for _ in 0..3 {
        assert_eq!(shop.get(&path).await.0, 200);
    }
    assert!(!shop.redis.is_connected());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_redis_that_was_late_is_not_logged_in_to_again() {
    let server = Redis::start().await.unwrap();
    let settings = RedisSettings {
        prefix: "shop:".into(),
        tls: None,
        addresses: vec![HostPort {
            host: server.host(),
            port: server.port(),
        }],
        cluster: false,
        user: server.user().to_owned(),
        password: Secret::new(server.password()),
    };
    let cache = RedisCache::start(settings, CancellationToken::new());
    until("Redis is in use", || cache.is_connected()).await;
    let admin = redis::Client::open(server.url()).unwrap();
    let mut admin = admin.get_multiplexed_async_connection().await.unwrap();
    let mut client = async |words: &[&str]| {
        let answer = redis::cmd("CLIENT").arg(words).query_async(&mut admin).await;
        let answer: String = answer.unwrap();
        // Of a list, the ids.
        Vec::from_iter(answer.lines().map(|line| line.split(' ').next().map(str::to_owned)))
    };
    let before = client(&["LIST"]).await;
    client(&["PAUSE", "600000", "WRITE"]).await;
    assert!(cache.put_newer("key", &Entry::absent(0), TIMEOUT).await.is_err());
    client(&["UNPAUSE"]).await;
    until("Redis is in use again", || cache.is_connected()).await;
    assert_eq!(client(&["LIST"]).await, before);
}
