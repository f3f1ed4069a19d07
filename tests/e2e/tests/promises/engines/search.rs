//! The search engine finds what people mean, follows changes, and gets a new index without anybody noticing.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::{Context, Result, ensure};
use rand::RngExt;
use rand::rngs::StdRng;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use shop_client::Client;
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::{CatalogProduct, ProductPage, SearchIndex, SearchIndexState, Suggestions};
use shop_contract::database::CATALOG;
use shop_contract::degradation::DEGRADED;
use shop_contract::port;
use shop_contract::seed::product_id;
use shop_e2e::catalogue::run_in_pod;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, open_loop, pod, postgres, seed};
use shop_stories::{PASSWORD, Person, customer, log_in};
use shop_workload::closed_loop::{ClosedLoop, Pace};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use uuid::Uuid;

const SEEDED: u32 = 100_000;
/// While searches are slow, the load of a new index pauses for 90 % of the time.
const PACED_REBUILD: Duration = Duration::from_secs(45 * 60);
/// An access token lasts 15 minutes.
const RENEW_TOKEN_AFTER: Duration = Duration::from_secs(10 * 60);

struct Visitor {
    http: reqwest::Client,
    address: String,
}

impl Visitor {
    async fn of(shop: &Shop) -> Result<Self> {
        Ok(Self {
            http: shop_kit_tls::http_client(None)
                .timeout(Duration::from_secs(10))
                .build()?,
            address: shop.gateway().await?.address,
        })
    }

    /// No cache has it, because of a highest price that excludes nothing.
    fn request(&self, words: &str, more: &str) -> RequestBuilder {
        let price = (1_u64 << 40) + u64::from(rand::random::<u32>());
        let url = format!("{}{PRODUCTS}?max_price={price}{more}", self.address);
        self.http.get(url).query(&[("q", words)])
    }

    /// Fails unless the engine has answered.
    async fn search(&self, words: &str, more: &str) -> Result<ProductPage> {
        let answer = self.request(words, more).send().await?.error_for_status()?;
        let degraded = answer.headers().get(DEGRADED).cloned();
        ensure!(degraded.is_none(), "the answer is {degraded:?}");
        Ok(answer.json().await?)
    }

    async fn page(&self, words: &str, more: &str) -> ProductPage {
        eventually(SOON, format!("the engine answers `{words}`"), || {
            self.search(words, more)
        })
        .await
    }

    async fn finds(&self, words: &str, expected: &[Uuid]) {
        eventually(SOON, format!("`{words}` finds {expected:?}"), || async {
            let found = ids(&self.search(words, "").await?);
            ensure!(found == expected, "{found:?}");
            Ok(())
        })
        .await;
    }
}

struct Merchant {
    nobody: Person,
    email: String,
    /// The client with the latest token, and the time of that login.
    session: Mutex<(Client, Instant)>,
}

impl Merchant {
    async fn of(shop: &Shop) -> Self {
        let nobody = Person(shop.gateway().await.unwrap().api);
        let (_, email) = customer(&nobody).await;
        run_in_pod(shop, "user", &["grant", "--email", &email, "--role", "merchant"])
            .await
            .unwrap();
        let session = Mutex::new((log_in(&nobody, &email, PASSWORD).await.0, Instant::now()));
        Self { nobody, email, session }
    }

    async fn client(&self) -> Client {
        let mut session = self.session.lock().await;
        if session.1.elapsed() > RENEW_TOKEN_AFTER {
            *session = (log_in(&self.nobody, &self.email, PASSWORD).await.0, Instant::now());
        }
        session.0.clone()
    }

    async fn send(&self, method: Method, below: &str, body: Value) -> Value {
        let (path, key) = (format!("{PRODUCTS}{below}"), Uuid::now_v7());
        let client = self.client().await;
        eventually(SOON, format!("{method} {path}"), || {
            client.send::<Value>(method.clone(), path.clone(), &body, key)
        })
        .await
    }

    async fn create(&self, name: &str, language: &str, colour: &str) -> Uuid {
        let new = json!({
            "name": name, "description": "Searched for.", "language": language, "attributes": {"colour": colour},
            "price_minor": 1_500, "currency": "EUR",
        });
        self.send(Method::POST, "", new).await["id"]
            .as_str()
            .unwrap()
            .parse()
            .unwrap()
    }

    async fn change(&self, id: Uuid, change: Value) {
        self.send(Method::PATCH, &format!("/{id}"), change).await;
    }

    /// Waits for one that is current and as wanted.
    async fn index(&self, what: &str, is_wanted: impl Fn(&SearchIndex) -> bool) -> SearchIndex {
        self.index_within(TIMEOUT * 2, what, is_wanted).await
    }

    async fn index_within(
        &self,
        deadline: Duration,
        what: &str,
        is_wanted: impl Fn(&SearchIndex) -> bool,
    ) -> SearchIndex {
        eventually(deadline, format!("the index {what}"), || async {
            let client = self.client().await;
            let index: SearchIndex = client.get(format!("{PRODUCTS}/search/index")).await?;
            ensure!(
                index.state == SearchIndexState::Current && is_wanted(&index),
                "{index:?}"
            );
            Ok(index)
        })
        .await
    }
}

fn ids(page: &ProductPage) -> Vec<Uuid> {
    page.items.iter().map(|product| product.id).collect()
}

/// One that no product has.
fn new_word() -> String {
    (0..12).map(|_| char::from(b'a' + rand::random::<u8>() % 26)).collect()
}

/// Seeds so many, and returns the first 200.
async fn seeded(shop: &Shop, count: u32) -> Vec<CatalogProduct> {
    run_in_pod(shop, "product", &["seed", "--products", &count.to_string()])
        .await
        .unwrap();
    let (api, mut products) = (shop.gateway().await.unwrap().api, Vec::new());
    for first in (0..200).step_by(50) {
        let ids = Vec::from_iter((first..first + 50).map(|number| product_id(number).to_string())).join(",");
        let page = eventually(SOON, "seeded products", || {
            api.get::<ProductPage>(format!("{PRODUCTS}?ids={ids}"))
        })
        .await;
        products.extend(page.items);
    }
    products
}

/// A seeded name without its model number, which would find it alone; with one letter more, fewer or wrong, or two swapped.
fn with_typo(name: &str, random: &mut StdRng) -> String {
    let right = Vec::from_iter(name.rsplit_once(' ').unwrap().0.to_lowercase().chars());
    loop {
        let mut typed = right.clone();
        let (at, letter) = (
            random.random_range(0..right.len() - 1),
            char::from(random.random_range(b'a'..=b'z')),
        );
        match random.random_range(0..4) {
            0 => typed.insert(at, letter),
            1 => typed[at] = letter,
            2 if right[at + 1].is_alphabetic() => typed.swap(at, at + 1),
            _ => _ = typed.remove(at),
        }
        if right[at].is_alphabetic() && typed != right {
            return String::from_iter(typed);
        }
    }
}

pub async fn is_answered_by_engine(shop: &Shop) -> Result<bool> {
    let answer = Visitor::of(shop).await?.request("lamp", "").send().await?;
    Ok(!answer.error_for_status()?.headers().contains_key(DEGRADED))
}

pub async fn finds(shop: &Shop) {
    let products = seeded(shop, 1_000).await;
    let (visitor, merchant) = (Visitor::of(shop).await.unwrap(), Merchant::of(shop).await);
    let [word, synonym, renamed] = [new_word(), new_word(), new_word()];
    let older = merchant.create(&format!("{word} Gartenhäuser"), "de", "red").await;
    let newer = merchant.create(&format!("{word} Running Shoe"), "en", "blue").await;
    merchant
        .index("has the seed", |index| index.products >= Some(1_002))
        .await;

    let (mut random, mut missed) = (seed::generator("search"), Vec::new());
    for product in &products {
        let typed = with_typo(&product.name, &mut random);
        if !ids(&visitor.page(&typed, "&limit=5").await).contains(&product.id) {
            missed.push(typed);
        }
    }
    let found = products.len() - missed.len();
    println!("search: {found} of 200 queries with a typo have their product among the first five");
    assert!(found >= 190, "{missed:?}");

    visitor.finds(&format!("{word} gartenhauses"), &[older]).await;
    visitor.finds(&format!("{word} runs"), &[newer]).await;
    visitor.finds(&format!("{word} -shoes"), &[older]).await;
    let facets = visitor.page(&word, "&facets=true").await.facets.unwrap();
    assert_eq!(
        (
            facets.total,
            facets.attributes["colour"].len(),
            facets.prices[0].from_minor
        ),
        (2, 2, 1_000)
    );
    assert_eq!(ids(&visitor.page(&word, "&attributes=colour:red").await), [older]);
    let suggested: Suggestions = merchant
        .client()
        .await
        .get(format!("{PRODUCTS}/suggestions?q={}", &word[..8]))
        .await
        .unwrap();
    assert_eq!(suggested.items, [word.as_str()]);

    visitor.finds(&synonym, &[]).await;
    merchant
        .send(Method::PUT, "/search/synonyms", json!({"groups": [[word, synonym]]}))
        .await;
    visitor.finds(&synonym, &[newer, older]).await;
    merchant.client().await.restock(older, 5).await.unwrap();
    visitor.finds(&word, &[older, newer]).await;

    finds_words_inside_others(&visitor, &merchant).await;
    answers_during_a_rebuild(&visitor, &merchant).await;

    merchant.change(newer, json!({"name": renamed})).await;
    visitor.finds(&renamed, &[newer]).await;
    for id in [older, newer] {
        merchant.client().await.remove_product(id).await.unwrap();
    }
    eventually(SOON, "what is removed is not counted", || async {
        let page = visitor.search(&format!("{word} or {renamed}"), "&facets=true").await?;
        ensure!(page.facets.as_ref().is_some_and(|facets| facets.total == 0), "{page:?}");
        Ok(())
    })
    .await;
}

async fn finds_words_inside_others(visitor: &Visitor, merchant: &Merchant) {
    let word = new_word();
    let whole = merchant.create(&format!("{word} Tasse"), "de", "red").await;
    let compound = merchant.create(&format!("{word} Kräuterteetasse"), "de", "red").await;
    let japanese = merchant.create(&format!("{word} 青いマグカップ"), "ja", "blue").await;
    visitor.finds(&format!("{word} tasse"), &[whole, compound]).await;
    visitor.finds(&format!("{word} kraeuter"), &[compound]).await;
    visitor.finds(&format!("{word} ｶｯﾌﾟ"), &[japanese]).await;
    visitor
        .finds(&format!("{word} -カップ -tasse -kräuterteetasse"), &[])
        .await;
    for id in [whole, compound, japanese] {
        merchant.client().await.remove_product(id).await.unwrap();
    }
}

async fn answers_during_a_rebuild(visitor: &Visitor, merchant: &Merchant) {
    let word = new_word();
    let removed = merchant.create(&word, "en", "red").await;
    let old = merchant.index("is complete", |index| !index.rebuilding).await;
    merchant.send(Method::PUT, "/search/rebuild", json!({})).await;
    let added = merchant.create(&word, "en", "red").await;
    merchant.client().await.remove_product(removed).await.unwrap();
    eventually(TIMEOUT, "another index is in use", || async {
        let answer = visitor.request(&word, "").send().await.expect("a search is answered");
        assert!(answer.status().is_success(), "{answer:?}");
        let client = merchant.client().await;
        let index: SearchIndex = client.get(format!("{PRODUCTS}/search/index")).await?;
        ensure!(
            !index.rebuilding && index.name != old.name && index.products >= Some(1_000),
            "{index:?}"
        );
        Ok(())
    })
    .await;
    eventually(SOON, "the new index has both changes", || async {
        let page = visitor.search(&word, "&facets=true").await?;
        let total = page.facets.as_ref().map(|facets| facets.total);
        ensure!(ids(&page) == [added] && total == Some(1), "{page:?}");
        Ok(())
    })
    .await;
    merchant.client().await.remove_product(added).await.unwrap();
}

pub async fn at_size(shop: &Shop) {
    let products = seeded(shop, SEEDED).await;
    let (visitor, merchant) = (Visitor::of(shop).await.unwrap(), Merchant::of(shop).await);
    let old = merchant.index("has the seed", |index| index.pending == 0).await;
    let mut random = seed::generator("search at size");
    let queries = Vec::from_iter(products.iter().enumerate().map(|(number, product)| match number % 5 {
        0 => with_typo(&product.name, &mut random),
        1 | 2 => product.name.clone(),
        _ => product.categories[0].clone(),
    }));
    let search = |number: usize| visitor.request(&queries[number % queries.len()], "");
    open_loop::send("20 searches/s, warming up", 20, 30, search).await;
    open_loop::send("50 searches/s", 50, 30, search).await;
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
            let [renamed, withdrawn] = [(); 2].map(|()| product_id(random.random_range(1_000..SEEDED)));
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
