//! The stream as a subscriber sees it, with Kafka's own client. See docs/events.md.

use anyhow::ensure;
use k8s_openapi::api::core::v1::Secret;
use serde_json::Value;
use shop_contract::database::{CATALOG, ORDERS};
use shop_e2e::pod::address_of;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, operator, postgres, throughout};
use sqlx::{AssertSqlSafe, Connection, Executor};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

async fn count(shop: &Shop, database: &str, rows: &str) -> anyhow::Result<i64> {
    let mut connection = postgres::connect_to(shop, database).await?;
    Ok(
        sqlx::query_scalar(AssertSqlSafe(format!("select count(*) from {rows}")))
            .fetch_one(&mut connection)
            .await?,
    )
}

async fn until_count(shop: &Shop, database: &str, rows: &str, wanted: i64) {
    eventually(SOON, format!("{wanted} of {rows}"), || async {
        let found = count(shop, database, rows).await?;
        ensure!(found == wanted, "{found}");
        Ok(())
    })
    .await;
}

/// What it printed, and its complaints.
async fn subscriber(shop: &Shop, arguments: &str) -> [String; 2] {
    let secret: Secret = shop.cluster.api(shop.namespace()).get("tiny-kafka").await.unwrap();
    let password = String::from_utf8(secret.data.unwrap()["erp.password"].0.clone()).unwrap();
    let line = format!(
        "-n {} exec tiny-kafka-0 -- env KAFKA_USER=erp KAFKA_PASSWORD={password} kafka-tool {arguments}",
        shop.namespace()
    );
    let ended = tokio::process::Command::new("kubectl")
        .args(line.split(' '))
        .kill_on_drop(true)
        .output()
        .await
        .unwrap();
    [ended.stdout, ended.stderr].map(|it| String::from_utf8_lossy(&it).into())
}

pub async fn a_subscriber_reads_nothing_else(shop: &Shop) {
    for other in [
        "--topic shop.payments --group erp.test",
        "--topic shop.orders --group theirs",
    ] {
        let [read, complaint] = subscriber(
            shop,
            &format!("console-consumer {other} --from-beginning --max-messages 1"),
        )
        .await;
        assert!(
            !read.contains("event_id") && complaint.contains("AuthorizationException"),
            "{read}{complaint}"
        );
    }
}

/// Of those that the outbox has now, but for repetitions.
pub async fn a_subscriber_reads_every_order_event_in_order(shop: &Shop) {
    let select = "select payload::json ->> 'order_id', array_agg(id::text order by position) from outbox \
        where payload::json ->> 'synthetic' = 'false' group by 1";
    let mut connection = postgres::connect_to(shop, ORDERS).await.unwrap();
    let written: Vec<(String, Vec<String>)> = sqlx::query_as(select).fetch_all(&mut connection).await.unwrap();
    assert!(!written.is_empty());
    let (begun, mut patience) = (std::time::Instant::now(), 12);
    loop {
        // While customers order, it would never end by itself.
        let most = count(shop, ORDERS, "outbox where stream_offset >= 0")
            .await
            .unwrap()
            .max(1)
            + (patience - 12) * 3;
        let limits = format!("--timeout-ms {patience}000 --max-messages {most}");
        let asked = format!(
            "console-consumer --topic shop.orders --group erp.{} --from-beginning {limits}",
            Uuid::now_v7()
        );
        let [lines, complaint] = subscriber(shop, &asked).await;
        assert!(!lines.contains("payment_token") && !lines.contains(r#""synthetic":true"#));
        let mut read = BTreeMap::<String, Vec<String>>::new();
        for event in lines.lines().filter_map(|line| line.parse::<Value>().ok()) {
            let [order, id] =
                ["order_id", "event_id"].map(|field| event[field].as_str().unwrap_or_default().to_owned());
            let ids = read.entry(order).or_default();
            ids.extend((!ids.contains(&id)).then_some(id));
        }
        let is_read = |order, ids: &[String]| {
            read.get(order)
                .is_some_and(|all| all.iter().filter(|it| ids.contains(it)).eq(ids))
        };
        let Some((order, ids)) = written.iter().find(|(order, ids)| !is_read(order, ids)) else {
            return eprintln!("a subscriber has the events of {} orders", written.len());
        };
        assert!(
            begun.elapsed() < TIMEOUT / 2,
            "{order} has {ids:?}, and the stream {:?}: {complaint}",
            read.get(order)
        );
        patience *= 2;
    }
}

/// A relay with a cursor would pass the first, and a consumer that stops at the second would never see it.
pub async fn a_late_and_unreadable_event_is_set_aside(shop: &Shop) {
    let (order, [late, prompt]) = (Uuid::now_v7(), [Uuid::now_v7(), Uuid::now_v7()]);
    let insert = |id| {
        AssertSqlSafe(format!(
            "insert into outbox (id, kind, payload, published_at) \
             values ('{id}', 'order.confirmed', json_build_object('event_id', '{id}', 'order_id', '{order}'), now())"
        ))
    };
    let set_aside = |id| {
        format!("recommendation_set_aside where position('{id}' in payload) > 0 and reason like '%missing field%'")
    };
    let mut connection = postgres::connect_to(shop, ORDERS).await.unwrap();
    let mut slow = connection.begin().await.unwrap();
    slow.execute(insert(late)).await.unwrap();
    postgres::connect_to(shop, ORDERS)
        .await
        .unwrap()
        .execute(insert(prompt))
        .await
        .unwrap();
    until_count(shop, CATALOG, &set_aside(prompt), 1).await;
    slow.commit().await.unwrap();
    until_count(shop, CATALOG, &set_aside(late), 1).await;
}

/// While Kafka is away. They are dated back, and a purge runs every minute.
pub async fn events_outlast_two_hours(shop: &Shop) {
    let waiting = "stream_offset is null and published_at is not null";
    until_count(
        shop,
        ORDERS,
        &format!("(select from outbox where {waiting} limit 10) as first"),
        10,
    )
    .await;
    let shift = |by: &str, rows: &str| {
        format!("update outbox set created_at = created_at + '{by}', published_at = published_at + '{by}' where {rows}")
    };
    shop.sql("orders-0", &shift("-2 hours", waiting)).await;
    let old = "created_at < now() - interval '2 hours'";
    let rows = format!("outbox where {old}");
    let kept = count(shop, ORDERS, &rows).await.unwrap();
    throughout(Duration::from_secs(65), "they are kept", || async {
        tokio::time::sleep(Duration::from_secs(5)).await;
        ensure!(count(shop, ORDERS, &rows).await? >= kept, "some are gone");
        Ok(())
    })
    .await;
    // So that they are still there to be compared with the stream.
    shop.sql("orders-0", &shift("2 hours", old)).await;
}

/// Five events of an order's size for each, all in one outbox, for a minute.
pub async fn keeps_up_with_a_hundred_orders_a_second(shop: &Shop) {
    let insert = "insert into outbox (id, kind, payload, published_at) select gen_random_uuid(), 'order.measured', \
        json_build_object('order_id', gen_random_uuid(), 'filling', repeat(md5(number::text || now()), 20)), now() from generate_series(1, 5) as number";
    let mut connection = postgres::connect_to(shop, ORDERS).await.unwrap();
    let mut tick = tokio::time::interval(Duration::from_millis(10));
    let begun = tick.tick().await;
    for _ in 0..6_000 {
        tick.tick().await;
        sqlx::query(insert).execute(&mut connection).await.unwrap();
    }
    eprintln!("30,000 events in {:.0?}", begun.elapsed());
    until_count(
        shop,
        ORDERS,
        "outbox where kind = 'order.measured' and stream_offset >= 0",
        30_000,
    )
    .await;
    let pods = shop.ready_pods("app.kubernetes.io/name=all-in-one").await.unwrap();
    let asked = shop_kit_tls::plain_http_client().get(format!("http://{}:8081/metrics", address_of(&pods[0]).unwrap()));
    for (name, value) in operator::parse(&asked.send().await.unwrap().text().await.unwrap()) {
        if name.starts_with("shop_stream_delay_seconds_bucket") && name.contains(r#"outbox="outbox""#) {
            eprintln!("{value:>7} {name}");
        }
    }
}
