//! Measures searches in a large catalogue, and rebuilds its index under load.

use super::people::{Merchant, Visitor, ids};
use super::samples::{new_word, seeded, with_typo};
use anyhow::{Context, Result};
use rand::RngExt;
use reqwest::Method;
use serde_json::json;
use shop_contract::api::product::SearchIndex;
use shop_contract::database::CATALOG;
use shop_contract::port;
use shop_contract::seed::product_id;
use shop_e2e::{SOON, Shop, open_loop, pod, postgres, seed};
use shop_workload::closed_loop::{ClosedLoop, Pace};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// While searches are slow, the load of a new index pauses for 90 % of the time.
const PACED_REBUILD: Duration = Duration::from_secs(45 * 60);

pub async fn at_size(shop: &Shop, count: u32) {
    let begun = Instant::now();
    let products = seeded(shop, count).await;
    let (visitor, merchant) = (Visitor::of(shop).await.unwrap(), Merchant::of(shop).await);
    let has_seed = |index: &SearchIndex| index.pending == 0 && index.products >= Some(count.into());
    let old = merchant.index_within(PACED_REBUILD, "has the seed", has_seed).await;
    println!(
        "search: {count} products were seeded and indexed in {:.0?}",
        begun.elapsed()
    );
    let mut random = seed::generator("search at size");
    let queries = Vec::from_iter(products.iter().enumerate().map(|(number, product)| match number % 5 {
        0 => with_typo(&product.name, &mut random),
        1 | 2 => product.name.clone(),
        _ => product.categories[0].clone(),
    }));
    let search = |number: usize| visitor.request(&queries[number % queries.len()], "");
    open_loop::send("20 searches/s, warming up", 20, 30, search).await;
    open_loop::send("50 searches/s", 50, 30, search).await;
    let with_facets = |number: usize| visitor.request(&queries[number % queries.len()], "&facets=true");
    open_loop::send("20 searches/s with facets, warming up", 20, 30, with_facets).await;
    open_loop::send("50 searches/s with facets", 50, 60, with_facets).await;
    print_time_until_searchable(&visitor, &merchant).await;

    let word = new_word();
    let load = ClosedLoop::until_stopped(Pace::Every(Duration::from_millis(500)));
    let rebuild = async {
        let begun = Instant::now();
        merchant.send(Method::PUT, "/search/rebuild", json!({})).await;
        merchant
            .index_within(PACED_REBUILD, "is another", |index| index.name != old.name)
            .await;
        println!("search: a rebuild took {:.0?}", begun.elapsed());
        load.stop();
    };
    let searches = async {
        while !load.is_stopped() {
            let answers = open_loop::send("searches during a rebuild", 5, 10, search).await;
            assert_eq!(answers.share("200"), 1.0);
        }
    };
    let writes = async {
        let (mut named, mut worker) = (BTreeSet::new(), load.worker());
        while worker.next_turn().await {
            let [renamed, withdrawn] = [(); 2].map(|()| product_id(random.random_range(1_000..count)));
            merchant
                .change(renamed, json!({"name": word, "status": "published"}))
                .await;
            merchant.change(withdrawn, json!({"status": "withdrawn"})).await;
            named.extend([renamed, merchant.create(&word, "en", "red").await]);
            named.remove(&withdrawn);
        }
        named
    };
    let ((), (), named) = tokio::join!(rebuild, searches, writes);

    let index = merchant.index("has every change", |index| index.pending == 0).await;
    let mut catalog = postgres::connect_to(shop, CATALOG).await.unwrap();
    let published: i64 = sqlx::query_scalar("select count(*) from products where published")
        .fetch_one(&mut catalog)
        .await
        .unwrap();
    assert_eq!(index.products, Some(published));
    let (mut found, mut next) = (Vec::new(), Some(String::new()));
    while let Some(more) = next {
        let page = visitor.page(&word, &more).await;
        found.extend(ids(&page));
        next = page.next_cursor.map(|cursor| format!("&cursor={cursor}"));
    }
    found.sort();
    assert_eq!(found, Vec::from_iter(named));

    match change_mapping(shop).await {
        Ok(answer) => {
            assert!(answer.status().is_success(), "{answer:?}");
            merchant
                .index("is set aside and replaced", |new| {
                    new.set_aside == index.name && new.products == index.products
                })
                .await;
        }
        Err(error) => println!("search: another mapping is NOT tried, the engine cannot be reached: {error:#}"),
    }
}

async fn print_time_until_searchable(visitor: &Visitor, merchant: &Merchant) {
    let (id, mut times) = (merchant.create("Nameless", "en", "red").await, Vec::new());
    for _ in 0..21 {
        let word = new_word();
        merchant.change(id, json!({"name": word})).await;
        let (begun, mut pace) = (Instant::now(), tokio::time::interval(Duration::from_millis(50)));
        while visitor.page(&word, "").await.items.is_empty() {
            assert!(begun.elapsed() < SOON, "{id} is not found by its new name");
            pace.tick().await;
        }
        times.push(begun.elapsed());
    }
    times.sort();
    println!(
        "search: a change is found after {:.1?} (median), {:.1?} at most",
        times[10], times[20]
    );
}

async fn change_mapping(shop: &Shop) -> Result<reqwest::Response> {
    let (tls, members) = (
        shop.tls().await?,
        shop.ready_pods("app.kubernetes.io/component=opensearch").await?,
    );
    let address = members
        .first()
        .and_then(pod::address_of)
        .context("no member is ready")?;
    let url = format!(
        "{}://{address}:{}/products/_mapping",
        shop_kit_tls::scheme(tls.as_ref()),
        port::SEARCH
    );
    let http = shop_kit_tls::http_client(tls.as_ref())
        .timeout(Duration::from_secs(20))
        .build()?;
    let mapping = json!({"properties": {"foreign": {"type": "keyword"}}});
    Ok(http.put(url).json(&mapping).send().await?)
}
