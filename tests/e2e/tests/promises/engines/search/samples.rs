//! Products to search for, and words to search with.

use rand::RngExt;
use rand::rngs::StdRng;
use shop_contract::api::PRODUCTS;
use shop_contract::api::product::{CatalogProduct, ProductPage};
use shop_contract::seed::product_id;
use shop_e2e::catalogue::run_in_pod;
use shop_e2e::{SOON, Shop, eventually};

/// One that no product has.
pub fn new_word() -> String {
    (0..12).map(|_| char::from(b'a' + rand::random::<u8>() % 26)).collect()
}

/// Seeds so many, and returns the first 200.
pub async fn seeded(shop: &Shop, count: u32) -> Vec<CatalogProduct> {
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
pub fn with_typo(name: &str, random: &mut StdRng) -> String {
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
