//! A restore point that is made while customers buy in two shards gives a shop that has every order from before it and none from
//! after: also after an outage of the store, and after failovers and backups that a seed chooses. `SHOP_E2E_RESTORES=10` restores
//! so many. Prints how long each took. At last the shop itself goes back.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use futures::future::join_all;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::Secret;
use rand::seq::IndexedRandom;
use serde_json::{Value, json};
use shop_contract::database::ORDERS;
use shop_e2e::backup::{self, KEY, SECRET, next_point, put_secret};
use shop_e2e::fixture::minutes;
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, fault, pod, postgres, seed};
use shop_workload::closed_loop::{ClosedLoop, Pace};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

const COPY: &str = "e2e-restored";
const SHARDS: u16 = 2;
/// A name is cut to the second, and making a point may take two.
const BLUR: SignedDuration = SignedDuration::from_secs(3);
/// Shorter than a token lasts.
const VISIT: Duration = Duration::from_secs(600);

#[derive(Clone)]
struct Bought {
    /// `None`: the request has failed.
    order: Option<Uuid>,
    sent: Timestamp,
    acknowledged: Timestamp,
}

fn spec() -> Value {
    json!({"services": null, "postgres": {"orders": {"shards": SHARDS}}})
}

async fn customer_in(shop: &Shop, shard: u16) -> (Customer, Instant) {
    let storefront = eventually(TIMEOUT, "a gateway is ready", || shop.gateway()).await;
    loop {
        let customer = eventually(TIMEOUT, "a customer registers", || storefront.register()).await;
        if eventually(TIMEOUT, "it buys", || customer.buy()).await.shard == shard {
            return (customer, Instant::now());
        }
    }
}

async fn keep_buying(shop: &Shop, shard: u16, bought: &Mutex<Vec<Bought>>) {
    let (mut customer, mut since) = customer_in(shop, shard).await;
    let mut worker = ClosedLoop::until_stopped(Pace::PauseAfter(Duration::from_millis(500))).worker();
    while worker.next_turn().await {
        if since.elapsed() > VISIT {
            (customer, since) = customer_in(shop, shard).await;
        }
        let sent = Timestamp::now();
        let order = customer.buy().await.ok().map(|it| it.id);
        bought.lock().unwrap().push(Bought {
            order,
            sent,
            acknowledged: Timestamp::now(),
        });
    }
}

async fn fail_over(shop: &Shop, shard: &str) {
    let members = format!("app.kubernetes.io/name={shard}");
    let primary = format!("{members},role=primary");
    let former = shop.pod_names(&primary).await;
    fault::kill(&shop.cluster, shop.namespace(), &former).await;
    eventually(TIMEOUT, "the standby has taken over", || async {
        let now = shop.ready_pods(&primary).await?;
        ensure!(now.len() == 1 && now[0].metadata.name.as_ref() != former.first());
        ensure!(shop.ready_pods(&members).await?.len() == 2);
        shop.is_settled().await
    })
    .await;
}

/// Of those that it has: the milliseconds until each was confirmed, if it is.
async fn orders(shop: &Shop, ids: &[Uuid]) -> BTreeMap<Uuid, Option<i32>> {
    let select = "select id, (select extract(epoch from at - created_at) * 1000 from order_history
        where order_id = id and status = 'confirmed')::int from orders where id = any($1)";
    let mut all = BTreeMap::new();
    for shard in 0..SHARDS {
        let mut server = eventually(SOON, "its shard answers", || postgres::connect(shop, ORDERS, shard)).await;
        all.extend(
            sqlx::query_as::<_, (Uuid, Option<i32>)>(select)
                .bind(ids)
                .fetch_all(&mut server)
                .await
                .unwrap(),
        );
    }
    all
}

/// It knows nothing of the source but its store and its key.
async fn restore(source: &Shop, point: &str, key: &str) -> Shop {
    let namespace = source.namespace();
    let secrets = source.cluster.api::<Secret>(namespace);
    let read = async |name: &str, key: &str| secrets.get(name).await.unwrap().data.unwrap().remove(key);
    let mut spec = spec();
    spec["restoreFrom"] = json!({"point": point, "bucket": "backups", "path": format!("/{namespace}/tiny"), "keySecretRef": {"name": SECRET},
        "store": {"endpoint": format!("https://tiny-storage.{namespace}.svc:7070"), "secretRef": {"name": SECRET}}});
    let copy = Shop::tiny(&source.cluster, COPY, spec);
    let access = json!({"access-key": k8s_openapi::ByteString("backups".into()), "secret-key": read("tiny-storage", "backups.secret-key").await,
        "ca.crt": read("tiny-storage-certificate", "ca.crt").await});
    source.cluster.create_namespace(COPY).await;
    put_secret(&copy, access, key).await;
    copy.create().await;
    copy
}

/// Returns how many those are.
async fn has_the_orders_until(copy: &Shop, bought: &[Bought], point: Timestamp) -> usize {
    let ids = Vec::from_iter(bought.iter().filter_map(|it| it.order));
    let there = eventually(SOON, "the orders that were under way are confirmed", || async {
        let there = orders(copy, &ids).await;
        ensure!(there.values().all(Option::is_some));
        Ok(there)
    })
    .await;
    for (it, order) in bought.iter().filter_map(|it| Some((it, it.order?))) {
        match there.contains_key(&order) {
            true => assert!(it.sent < point + BLUR, "{order} is of {}", it.sent),
            false => assert!(it.acknowledged > point, "{order} of {} is lost", it.acknowledged),
        }
    }
    let there = there.len();
    assert!(
        0 < there && there < ids.len(),
        "nobody bought before the point, or after"
    );
    there
}

async fn is_as_it_was(copy: &Shop, bought: &[Bought], point: Timestamp) {
    let there = has_the_orders_until(copy, bought, point).await;
    let ids = Vec::from_iter(bought.iter().filter_map(|it| it.order));
    for (database, rows) in [
        ("payments", "select count(*) from payments where order_id = any($1)"),
        (
            "payments",
            "select count(*) from provider_ledger where order_id = any($1) and operation = 'capture'",
        ),
        (
            "catalog",
            "select count(*) from stock_movements where order_id = any($1) and kind = 'claimed'",
        ),
    ] {
        let mut server = postgres::connect(copy, database, 0).await.unwrap();
        let found: i64 = sqlx::query_scalar(rows)
            .bind(&ids)
            .fetch_one(&mut server)
            .await
            .unwrap();
        assert_eq!(found as usize, there, "{rows}");
    }
}

/// No request around `point` has failed. Tells the slowest confirmation then, and just before.
async fn cost_of(shop: &Shop, bought: &[Bought], point: Timestamp) -> String {
    let near = |time: Timestamp| {
        let is_near = move |it: &&Bought| it.sent < time + BLUR && it.acknowledged > time - BLUR;
        bought.iter().filter(is_near).map(|it| it.order)
    };
    assert!(near(point).all(|it| it.is_some()), "a point fails no request");
    let slowest = async |time| {
        let confirmed = orders(shop, &Vec::from_iter(near(time).flatten())).await;
        confirmed.into_values().flatten().max().unwrap_or_default()
    };
    let (with, without) = (slowest(point).await, slowest(point - 3 * BLUR).await);
    format!("slowest confirmation {with} ms, before it {without} ms")
}

/// Returns the last point.
async fn restore_each(shop: &Shop, restores: u64, bought: &Mutex<Vec<Bought>>) -> String {
    let (mut random, mut last) = (seed::generator("restore_point"), String::new());
    let mut disturb = async || {
        let what = *["orders-0", "orders-1", "backup"].choose(&mut random).unwrap();
        match what {
            "backup" => drop(shop.plugin(&["backup", "now"]).await.unwrap()),
            shard => fail_over(shop, shard).await,
        }
        (what, Timestamp::now() + 2 * BLUR)
    };
    while bought.lock().unwrap().len() < 20 {
        sleep(Duration::from_secs(1)).await;
    }
    // The first point is made among backups and later ones while a copy starts, which takes the processors of a small machine.
    let (_, first) = next_point(shop, Timestamp::now()).await;
    let (point, time) = next_point(shop, first + 4 * BLUR).await;
    sleep(Duration::from_secs(10)).await;
    let so_far = bought.lock().unwrap().clone();
    eprintln!("{point}, undisturbed: {}", cost_of(shop, &so_far, time).await);
    let mut disturbed = disturb().await;
    for _ in 0..restores {
        let (what, (point, time)) = (disturbed.0, next_point(shop, disturbed.1).await);
        let copy = restore(shop, &point, KEY).await;
        let starting = async {
            let begun = Instant::now();
            copy.settles().await;
            begun.elapsed().as_secs()
        };
        let seconds;
        (seconds, disturbed) = tokio::join!(starting, async {
            sleep(Duration::from_secs(10)).await;
            disturb().await
        });
        let bought = bought.lock().unwrap().clone();
        is_as_it_was(&copy, &bought, time).await;
        let cost = cost_of(shop, &bought, time).await;
        eprintln!("{point}, after {what}: sells after {seconds} s; {cost}");
        last = point;
    }
    last
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_new_shop_begins_at_a_restore_point() {
    let restores = seed::number("SHOP_E2E_RESTORES").unwrap_or(1);
    let test = async |shop: Shop| {
        let (cluster, namespace) = (&shop.cluster, shop.namespace());
        put_secret(&shop, json!({}), KEY).await;
        shop.comes_up().await;
        shop.until_condition("Recoverable", "False", &["StoreInCluster"]).await;

        // More WAL than may wait, so the archive gets a gap.
        let outage = fault::take_down(cluster, namespace, &["tiny-storage-0".into()]).await;
        let write = "for _ in $(seq 30); do psql -qc \"select pg_create_restore_point('x'), pg_switch_wal()\" > /dev/null; done";
        pod::run(&shop, "tiny-payments-0-0", &["sh", "-c", write])
            .await
            .unwrap();
        shop.until_condition("Recoverable", "False", &["StoreUnreachable"])
            .await;
        let waiting = [
            "sh",
            "-c",
            "[ $(ls /data/postgres/pg_wal/archive_status | grep -c ready) -le 16 ]",
        ];
        eventually(TIMEOUT, "WAL is dropped", || {
            pod::run(&shop, "tiny-payments-0-0", &waiting)
        })
        .await;
        outage.end().await;

        shop.storefront().await;
        let bought = Mutex::default();
        let last = tokio::select! {
            last = restore_each(&shop, restores, &bought) => last,
            _ = join_all((0..SHARDS).map(|shard| keep_buying(&shop, shard, &bought))) => unreachable!(),
        };
        for (point, key, reason) in [
            (&*last, "another", "WrongKey"),
            ("20200101T000000Z", KEY, "PointExpired"),
        ] {
            restore(&shop, point, key)
                .await
                .until_condition("Restored", "False", &[reason])
                .await;
        }
        cluster.begin_to_delete_namespace(COPY).await;
        shop.plugin(&["restore", &last, "--yes"]).await.unwrap();
        has_the_orders_until(&shop, &bought.into_inner().unwrap(), last.parse().unwrap()).await;
    };
    let mut spec = backup::spec();
    spec["postgres"] = json!({"orders": {"shards": SHARDS, "replicas": 1}});
    minutes(25 + 5 * restores).with_tiny_shop("backed-up", spec, test).await;
}
