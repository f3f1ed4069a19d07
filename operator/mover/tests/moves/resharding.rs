//! Customers, their orders and their payments are split into more shards and merged again.

use super::{Servers, TIMEOUTS, under_load};
use futures::future::join_all;
use shop_api::moves::{Order, Phase};
use shop_contract::bucket::bucket_of_key;
use shop_contract::shard_map::ShardMap;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{OrdersSettings, Pool, ShardedPool};
use sqlx::AssertSqlSafe;
use std::time::Duration;
use tokio::time::sleep;
use uuid::Uuid;

/// Of all lengths, because the hash has a way for each.
fn email(user: Uuid) -> String {
    format!(
        "{}ü@{}",
        &user.simple().to_string()[20..],
        "x".repeat(usize::from(user.as_bytes()[0] % 70))
    )
}

async fn buy(shards: &ShardedPool) -> Uuid {
    let (user, order) = (Uuid::new_v4(), Uuid::now_v7());
    let directory = sqlx::query("insert into user_emails values ($1, $2)")
        .bind(email(user))
        .bind(user);
    shards
        .of_key(email(user).as_bytes())
        .unwrap()
        .pool
        .execute(directory)
        .await
        .unwrap();
    let pool = shards.of_user(user).unwrap().pool;
    let place = format!(
        "insert into users values ('{user}', '', '', '');
         insert into orders (id, user_id, total_minor, currency, payment_token) values ('{order}', '{user}', 1, '', '');
         insert into order_lines values ('{order}', 1, '{order}', 1, 1); insert into outbox values ('{order}', '', '');
         insert into payments values ('{order}', '{order}', '{user}', 'captured', true, false, 1, '', '', '', 0, null, false);
         insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor) values ('{order}', '{order}', '{order}', '{user}', 1);
         insert into provider_ledger (key, operation, payment_id, order_id, user_id, amount_minor, currency, outcome, synthetic)
         values ('{order}', 'capture', '{order}', '{order}', '{user}', 1, '', 'done', false);
         insert into payment_outbox (id, kind, payload) values ('{order}', '', '')"
    );
    pool.execute(AssertSqlSafe(place)).await.unwrap();
    let mut transaction = pool.begin().await.unwrap();
    for statement in [
        "insert into inbox values ('', $1)",
        "update orders set total_minor = total_minor + 1 where id = $1",
    ] {
        assert_eq!(
            transaction.execute(sqlx::query(statement).bind(order)).await.unwrap(),
            1
        );
        sleep(Duration::from_millis(10)).await;
    }
    transaction.commit().await.unwrap();
    user
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn customers_are_split_and_merged_while_they_buy() {
    let servers = Servers::start("orders", 6, &["user", "order", "payment/shards"]).await;
    let month = Month::of_id(Uuid::now_v7()).unwrap();
    for month in [month, month.plus(1)] {
        let [first, next] = [month, month.plus(1)].map(|it| *it.ids().unwrap().start());
        let create = format!("select create_payment_partitions('{month}', '{first}', '{next}')");
        servers.settings().pool().execute(AssertSqlSafe(create)).await.unwrap();
    }
    // This file never changes.
    let shard_map = servers.folder.path().join("map");
    std::fs::write(
        &shard_map,
        serde_json::to_string(&ShardMap::even(1, 1, |it| servers.at(it))).unwrap(),
    )
    .unwrap();
    let settings = OrdersSettings {
        credentials: servers.credentials.clone(),
        shard_map,
        timeouts: TIMEOUTS,
    };
    let shards = settings.open(Default::default()).unwrap();
    let first = buy(&shards).await;
    let work = async {
        let order = servers.order([0, 1, 4]);
        servers.reach(&order, Phase::Switching).await;
        let stale = Pool::lazy("", &servers.at(0).0, &servers.credentials, TIMEOUTS);
        assert!(stale.execute("delete from carts").await.unwrap_err().is_unavailable());
        assert!(stale.begin().await.is_err());
        for length in [0, 3, 4, 8, 15, 32, 64, 79] {
            let key = "k".repeat(length);
            assert_eq!(
                servers.sql(0, &format!("select shop_move.bucket('{key}')")).await,
                bucket_of_key(key.as_bytes()).0.to_string()
            );
        }

        // Until the stream has turned round, the change would reach the other side too.
        while servers.sql(0, "select count(*) from pg_subscription").await == "0" {
            servers.until(&order, |_| true).await;
        }
        servers
            .sql(0, &format!("update users set name = 'altered' where id = '{first}'"))
            .await;
        let order = Order {
            undo_seconds: 0,
            ..order
        };
        let told = servers.until(&order, |it| it.message.contains("differs")).await.message;
        assert!(
            told.starts_with("users differs") && told.contains(&first.to_string()),
            "{told}"
        );
        servers
            .sql(0, "update users set name = '' where name = 'altered'")
            .await;
        servers.reach(&order, Phase::Completed).await;

        let order = servers.order([1, 4, 6]);
        servers.reach(&order, Phase::Switched).await;
        assert!(
            !servers
                .reach(
                    &Order {
                        undo: true,
                        ..order.clone()
                    },
                    Phase::Switched
                )
                .await
                .is_switched
        );
        servers
            .reach(
                &Order {
                    undo_seconds: 0,
                    ..order
                },
                Phase::Completed,
            )
            .await;
    };
    let users = under_load(async || buy(&shards).await, work).await;

    assert_eq!(Vec::from_iter(shards.all().iter().map(|it| it.index)), [4, 5]);
    for table in [
        "users",
        "user_emails",
        "orders",
        "order_lines",
        "outbox",
        "payments",
        "provider_ledger",
        "payment_outbox",
    ] {
        let counts =
            join_all([4, 5].map(async |it| servers.sql(it, &format!("select count(*) from {table}")).await)).await;
        assert_eq!(
            counts.iter().map(|it| it.parse::<usize>().unwrap()).sum::<usize>(),
            users.len() + 1,
            "{table}"
        );
    }
    for shard in shards.all() {
        let whole = sqlx::query(
            "select from users join orders on user_id = users.id join order_lines on order_id = orders.id join inbox on event_id = order_id
             join payments using (order_id) join payment_refunds using (order_id) join provider_ledger using (order_id)
             where took_effect and users.id = any($1) and orders.total_minor = 2 union all select from user_emails where user_id = any($2)",
        );
        let own = Vec::from_iter(
            users
                .iter()
                .copied()
                .filter(|it| shards.of_user(*it).unwrap().index == shard.index),
        );
        let listed = Vec::from_iter(
            users
                .iter()
                .copied()
                .filter(|it| shards.of_key(email(*it).as_bytes()).unwrap().index == shard.index),
        );
        assert_eq!(
            shard.pool.execute(whole.bind(&own).bind(&listed)).await.unwrap(),
            (own.len() + listed.len()) as u64
        );
    }
}
