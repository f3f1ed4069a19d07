//! A shop whose stock is transferred at any moment answers like one that keeps it in the catalogue.

use super::{Sharded, levels, release, restock, select_events, texts_of};
use crate::shop::{Shop, authorized, cancelled, credited};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeSet;
use uuid::Uuid;

const ACTIONS: usize = 120;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn random_orders_have_the_same_results_before_during_and_after_the_transfer() {
    futures::future::join_all((1..=4).map(compare)).await;
}

async fn compare(seed: u64) {
    let (reference, sharded) = (Shop::start().await, Sharded::prepared().await);
    let (shops, mut random) = ([&reference, &sharded.shop], StdRng::seed_from_u64(seed));
    let mut products = [Uuid::nil(); 4];
    for (index, product) in products.iter_mut().enumerate() {
        *product = sharded.product_in(index as u16 % 2, 6).await;
        let insert = sqlx::query("insert into product_items values ($1)").bind(*product);
        reference.pool.execute(insert).await.unwrap();
        restock(&reference, *product, 6, &product.to_string()).await;
    }
    let (begins_at, mut orders) = (random.random_range(20..50), Vec::<(Uuid, Vec<(Uuid, i32)>)>::new());
    for action in 0..ACTIONS {
        let at = format!("seed {seed}, action {action}");
        if action == begins_at {
            sharded.begin().await;
            sharded.follow().await;
        } else if action > begins_at + 15 && random.random_bool(0.5) {
            sharded.step().await;
            sharded.follow().await;
        }
        let chosen = orders.choose(&mut random).cloned();
        match (random.random_range(0..12), chosen) {
            (0..=2, Some((order, lines))) => {
                let paid = [authorized(order, &lines, false)];
                for shop in shops {
                    shop.handle(&paid).await;
                }
                let replies = BTreeSet::from_iter(reference.events(order).await);
                let mut found = BTreeSet::from_iter(texts_of(&sharded.shop.pool, &select_events(order)).await);
                if action >= begins_at {
                    found.extend(sharded.events(order).await);
                }
                assert_eq!(found, replies, "{at}");
                // The order service cancels a rejected order, which returns the lines that were sold.
                for shop in shops.into_iter().filter(|_| replies.contains("stock.rejected")) {
                    shop.handle(&[cancelled(order, &lines)]).await;
                }
            }
            (3, Some((order, lines))) => {
                for shop in shops {
                    shop.handle(&[cancelled(order, &lines)]).await;
                }
            }
            (4..=5, Some((order, mut kept))) => {
                kept.iter_mut()
                    .for_each(|(_, quantity)| *quantity = random.random_range(0..=*quantity));
                kept.retain(|(_, quantity)| *quantity > 0);
                for shop in shops {
                    shop.handle(&[credited(order, &kept)]).await;
                }
            }
            (6, Some((order, lines))) => {
                let expected = release(&reference, order, &lines).await;
                assert_eq!(release(&sharded.shop, order, &lines).await, expected, "{at}");
            }
            (7, _) => {
                let index = random.random_range(0..products.len());
                let key = format!("{index}-{}", random.random_range(0..3));
                let expected = restock(&reference, products[index], 3, &key).await;
                let answer = restock(&sharded.shop, products[index], 3, &key).await;
                assert_eq!(
                    (answer.status, &answer.body["on_hand"]),
                    (201, &expected.body["on_hand"]),
                    "{at}"
                );
            }
            (kind, _) => {
                let count = random.random_range(1..=3);
                let chosen = Vec::from_iter(products.sample(&mut random, count).copied());
                let lines = Vec::from_iter(chosen.into_iter().map(|product| (product, random.random_range(1..=2))));
                let order = Uuid::now_v7();
                // Some events arrive for an order that has never reserved.
                if kind != 8 {
                    let (expected, answer) = (
                        reference.reserve(order, &lines).await,
                        sharded.shop.reserve(order, &lines).await,
                    );
                    assert_eq!(
                        (answer.status, &answer.body["errors"]),
                        (expected.status, &expected.body["errors"]),
                        "{at}"
                    );
                }
                orders.push((order, lines));
            }
        }
        assert_eq!(
            levels(&sharded.shop, products).await,
            levels(&reference, products).await,
            "{at}"
        );
    }
    sharded.finish().await;
    sharded.check().await;
}
