//! The search engine finds what people mean, follows changes, and gets a new index without anybody noticing.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod at_size;
mod people;
mod samples;

use anyhow::{Result, ensure};
pub use at_size::at_size;
use people::{Merchant, Visitor, ids};
use reqwest::Method;
use samples::{new_word, seeded, with_typo};
use serde_json::json;
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::{SearchIndex, Suggestions};
use shop_contract::degradation::DEGRADED;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually, seed};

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
