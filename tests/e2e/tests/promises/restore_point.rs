//! A restore point that is made while customers buy, after a failover and an outage of the store, gives a shop that has every
//! order from before it and none from after. `SHOP_E2E_RESTORES=10` restores so many. Prints how long each took.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::{Context, ensure};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use shop_contract::database::ORDERS;
use shop_e2e::fixture::minutes;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, fault, pod, postgres, seed};
use std::time::{Duration, Instant};
use uuid::Uuid;

const KEY: &str = "what a person has put into a vault";
const COPY: &str = "e2e-restored";

struct Bought {
    order: Uuid,
    sent: Timestamp,
    acknowledged: Timestamp,
}

fn spec() -> Value {
    json!({"services": null, "postgres": {"orders": {"replicas": 1}}})
}

async fn put_secret(shop: &Shop, data: Value, key: &str) {
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "backup"}, "data": data, "stringData": {"encryption-key": key}});
    let secrets = shop.cluster.api::<Secret>(shop.namespace());
    secrets
        .patch("backup", &PatchParams::apply("e2e").force(), &Patch::Apply(secret))
        .await
        .unwrap();
}

/// Its name and its time.
async fn next_point(shop: &Shop, after: Timestamp) -> (String, Timestamp) {
    eventually(TIMEOUT, "a new restore point is told", || async {
        let status = shop.get().await?.status.context("no status")?;
        let name = status.backup.clone().and_then(|it| it.newest_point).unwrap_or_default();
        let time = name.parse::<Timestamp>().ok().filter(|time| *time > after);
        anyhow::Ok((
            name,
            time.with_context(|| format!("{:?}", status.condition("Recoverable")))?,
        ))
    })
    .await
}

/// Until a point is told that lies among their orders. None may fail.
async fn buy_across_a_point(shop: &Shop) -> (Vec<Bought>, (String, Timestamp)) {
    let storefront = shop.storefront().await;
    let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
    let (mut bought, mut waits) = (Vec::new(), Vec::new());
    let (orders, mut unconfirmed) = tokio::sync::mpsc::unbounded_channel();
    let buying = async {
        loop {
            let sent = Timestamp::now();
            let order = customer.buy().await.expect("no request fails").id;
            bought.push(Bought {
                order,
                sent,
                acknowledged: Timestamp::now(),
            });
            orders.send((order, sent)).unwrap();
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    let confirming = async {
        while let Some((order, sent)) = unconfirmed.recv().await {
            while customer.sees_confirmed(order).await.is_err() {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            waits.push((sent, Timestamp::now().duration_since(sent).as_millis()));
        }
    };
    let waiting = async {
        let point = next_point(shop, Timestamp::now() + SignedDuration::from_secs(10)).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        point
    };
    let point = tokio::select! {
        point = waiting => point,
        ((), ()) = async { tokio::join!(buying, confirming) } => unreachable!(),
    };
    waits.retain(|(sent, _)| sent.duration_since(point.1).as_secs().abs() < 5);
    let slowest = waits.iter().map(|it| it.1).max().expect("orders are confirmed");
    eprintln!(
        "{} orders; the slowest near the point was confirmed after {slowest} ms",
        bought.len()
    );
    (bought, point)
}

/// It knows nothing of the source but its store and its key.
async fn restore(source: &Shop, point: &str, key: &str) -> Shop {
    let namespace = source.namespace();
    let secrets = source.cluster.api::<Secret>(namespace);
    let read = async |name: &str, key: &str| secrets.get(name).await.unwrap().data.unwrap().remove(key);
    let mut spec = spec();
    spec["restoreFrom"] = json!({"point": point, "bucket": "backups", "path": format!("/{namespace}/tiny"), "keySecretRef": {"name": "backup"},
        "store": {"endpoint": format!("https://tiny-storage.{namespace}.svc:7070"), "secretRef": {"name": "backup"}}});
    let copy = Shop::tiny(&source.cluster, COPY, spec);
    let access = json!({"access-key": k8s_openapi::ByteString("backups".into()), "secret-key": read("tiny-storage", "backups.secret-key").await,
        "ca.crt": read("tiny-storage-certificate", "ca.crt").await});
    source.cluster.create_namespace(COPY).await;
    put_secret(&copy, access, key).await;
    copy.create().await;
    copy
}

async fn is_as_it_was(copy: &Shop, bought: &[Bought], point: Timestamp) {
    // A name is cut to the second, and making a point may take two.
    let before = Vec::from_iter(bought.iter().filter(|it| it.acknowledged < point).map(|it| it.order));
    let after = Vec::from_iter(
        bought
            .iter()
            .filter(|it| it.sent > point + SignedDuration::from_secs(3))
            .map(|it| it.order),
    );
    assert!(!before.is_empty() && !after.is_empty());
    assert_eq!(
        postgres::orders_missing(copy, 0, &before).await.unwrap(),
        Vec::<Uuid>::new()
    );
    assert_eq!(
        postgres::orders_missing(copy, 0, &after).await.unwrap().len(),
        after.len()
    );
    eventually(SOON, "the orders that were under way are confirmed", || async {
        let open =
            sqlx::query_scalar::<_, i64>("select count(*) from orders where id = any($1) and status <> 'confirmed'");
        let open = open
            .bind(Vec::from_iter(bought.iter().map(|it| it.order)))
            .fetch_one(&mut postgres::connect(copy, ORDERS, 0).await?)
            .await?;
        ensure!(open == 0, "{open} are not");
        Ok(())
    })
    .await;
    let ids = Vec::from_iter(bought.iter().map(|it| it.order));
    let there = ids.len() - postgres::orders_missing(copy, 0, &ids).await.unwrap().len();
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
        next_point(&shop, Timestamp::now()).await;

        let primary = "app.kubernetes.io/name=orders-0,role=primary";
        let former = shop.pod_names(primary).await;
        fault::kill(cluster, namespace, &former).await;
        eventually(TIMEOUT, "the standby has taken over", || async {
            let now = shop.ready_pods(primary).await?;
            ensure!(now.len() == 1 && now[0].metadata.name.as_ref() != former.first());
            ensure!(shop.ready_pods("app.kubernetes.io/name=orders-0").await?.len() == 2);
            shop.is_settled().await
        })
        .await;

        let mut last = String::new();
        for _ in 0..restores {
            let (bought, (point, time)) = buy_across_a_point(&shop).await;
            let copy = restore(&shop, &point, KEY).await;
            let begun = Instant::now();
            copy.settles().await;
            eprintln!("{point} sells after {} s", begun.elapsed().as_secs());
            is_as_it_was(&copy, &bought, time).await;
            last = point;
        }
        for (point, key, words) in [
            (&*last, "another", "encryption key"),
            ("20200101T000000Z", KEY, "has expired"),
        ] {
            restore(&shop, point, key)
                .await
                .until_condition("Stalled", "True", &[words])
                .await;
        }
        cluster.begin_to_delete_namespace(COPY).await;
    };
    let mut spec = spec();
    spec["storage"] = json!({"buckets": ["backups"]});
    spec["backup"] = json!({"bucket": "backups", "keySecretRef": {"name": "backup"}});
    minutes(20 + 5 * restores).with_tiny_shop("backed-up", spec, test).await;
}
