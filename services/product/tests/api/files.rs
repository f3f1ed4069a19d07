//! The catalogue as CSV files.

use crate::catalogue::Catalogue;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_product::job::import;
use tokio_util::sync::CancellationToken;

/// With Shopify's older names, as a spreadsheet has sorted and saved it.
const FILE: &str = "\u{feff}Handle,Title,Body (HTML),Vendor,Type,Tags,Published,Option1 Name,Option1 Value,Variant SKU,Variant Grams,\
Variant Inventory Qty,Variant Price,Variant Compare At Price,Image Src,Image Position,SEO Title\r
shirt,,,,,,,,,,,,,,https://example.com/2.jpg,2,\r
mug,Mug,Holds tea.,,,,FALSE,Title,Default Title,'007,300.0,4,9.5,0.00,,,\r
shirt,Linen Shirt,\"<p>Soft &amp; light,</p>\n<p>for summer.</p>\",Alder,Shirts & Tops,\"new, Fabric:Linen, 16:9, sale:, fabric:silk\",true,Größe,M,LS-M,200,5,30.00,,https://example.com/1.jpg,1,\r
shirt,,,,,,,,L,LS-L,220,5,25.00,32.00,,,\r
,,,,,,,,,,,,,,,,\r
";

pub async fn work(shop: &Catalogue) {
    import::run(&shop.pool, &shop.content, &CancellationToken::new())
        .await
        .unwrap();
}

pub async fn read(shop: &Catalogue, path: &str) -> crate::catalogue::Answer {
    let answer = shop.ask("GET", path, Some(Role::Merchant), None, &[]).await;
    assert_eq!(answer.status, 200, "{path}: {answer:?}");
    answer
}

/// Imports a file and returns the final status.
pub async fn status_of(shop: &Catalogue, query: &str, file: impl AsRef<[u8]>) -> Value {
    let accepted = shop.upload(query, file.as_ref().to_vec()).await;
    assert_eq!(accepted.status, 202, "{accepted:?}");
    work(shop).await;
    read(shop, &accepted.location.unwrap()).await.body
}

pub async fn imported(shop: &Catalogue, query: &str, file: &str) -> String {
    summary(&status_of(shop, query, file).await)
}

/// The counts that are not 0, and where the errors are.
pub fn summary(done: &Value) -> String {
    let counts = ["remaining", "created", "updated", "unchanged", "skipped", "failed"].into_iter();
    let counts = counts.filter(|it| done[it] != 0).map(|it| format!("{} {it}", done[it]));
    Vec::from_iter(counts.chain(pointers(done))).join(", ")
}

pub fn pointers(answer: &Value) -> Vec<String> {
    let errors = answer["errors"].as_array().unwrap().iter();
    errors.map(|it| it["pointer"].as_str().unwrap().to_owned()).collect()
}

/// Newest first.
pub async fn all(shop: &Catalogue) -> Value {
    read(shop, "/api/v1/products/all").await.body["items"].take()
}

pub fn without_ids(mut products: Value) -> Value {
    for product in products.as_array_mut().unwrap() {
        product["id"].take();
        product["variants"]
            .as_array_mut()
            .unwrap()
            .iter_mut()
            .for_each(|it| _ = it["id"].take());
    }
    products
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_file_of_shopify_becomes_products_that_are_found() {
    let shop = Catalogue::uncached().await;
    let accepted = shop.upload("currency=EUR&dry_run=true", FILE).await.body;
    assert_eq!(
        (&accepted["remaining"], &accepted["ignored_columns"]),
        (&json!(2), &json!([]))
    );
    assert_eq!(imported(&shop, "currency=EUR&dry_run=true", FILE).await, "2 created");
    assert_eq!(all(&shop).await, json!([]));
    assert_eq!(imported(&shop, "currency=EUR", FILE).await, "2 created");
    let mug = json!({"id": null, "status": "draft", "name": "Mug", "description": "Holds tea.", "language": "en", "categories": [],
        "attributes": {}, "image_urls": [], "requires_shipping": true, "sku": "007", "weight_grams": 300, "price_minor": 950,
        "currency": "EUR", "other_prices": {}, "variants": [], "version": 1});
    let shirt = json!({"id": null, "status": "published", "name": "Linen Shirt", "description": "Soft & light,\nfor summer.",
        "language": "en", "categories": ["shirts-tops"], "brand": "Alder", "attributes": {"fabric": "Linen"},
        "image_urls": ["https://example.com/1.jpg", "https://example.com/2.jpg"], "requires_shipping": true, "weight_grams": 0,
        "price_minor": 2500, "compare_at_minor": 3200, "currency": "EUR", "other_prices": {}, "version": 1, "variants": [
            {"id": null, "options": {"Größe": "M"}, "sku": "LS-M", "weight_grams": 200, "price_minor": 3000, "other_prices": {}},
            {"id": null, "options": {"Größe": "L"}, "sku": "LS-L", "weight_grams": 220, "price_minor": 2500, "compare_at_minor": 3200,
                "other_prices": {}}]});
    assert_eq!(without_ids(all(&shop).await), json!([mug, shirt]));
    let found = shop.get("/api/v1/products?q=summer&category=shirts-tops").await.1;
    let history = read(
        &shop,
        &format!("/api/v1/products/{}/history", found["items"][0]["id"].as_str().unwrap()),
    )
    .await;
    assert_eq!(history.body["items"][0]["by"], json!(shop.merchant));
    assert_eq!(imported(&shop, "currency=EUR", FILE).await, "2 unchanged");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_export_changes_nothing_here_and_gives_the_same_products_elsewhere() {
    let (shop, other) = (Catalogue::uncached().await, Catalogue::uncached().await);
    imported(&shop, "currency=EUR", FILE).await;
    shop.create(json!({"name": "=HYPERLINK(\"x\")", "description": " a <b> &amp;\n\n\t\"c\" ", "brand": "'s", "status": "unlisted",
        "language": "ja", "categories": ["shirts-tops"], "attributes": {"a__b": "x, y\\", "c": "1:2"}, "tax_class": "books",
        "requires_shipping": false, "sku": "4006381333931", "currency": "JPY", "other_prices": {"KWD": 1500, "USD": 5}}))
        .await;
    let variants = json!([{"options": {"a": "1", "b": "-", "c": "0"}, "price_minor": 0, "weight_grams": 7}]);
    shop.create(json!({"status": "withdrawn", "price_minor": null, "variants": variants}))
        .await;
    let file = read(&shop, "/api/v1/products/export").await.text;
    assert!(
        file.contains("'=HYPERLINK") && file.contains(",'4006381333931,"),
        "{file}"
    );
    assert_eq!(imported(&shop, "overwrite=true", &file).await, "4 unchanged");
    assert_eq!(imported(&other, "", &file).await, "4 created");
    assert_eq!(without_ids(all(&other).await), without_ids(all(&shop).await));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_file_changes_only_what_it_names_and_only_when_told_to() {
    let shop = Catalogue::uncached().await;
    imported(&shop, "currency=EUR", FILE).await;
    let (mut expected, exported) = (all(&shop).await, read(&shop, "/api/v1/products/export").await.text);
    let prices = "URL handle;SKU;Price\nshirt;LS-M;31,50\n";
    assert_eq!(imported(&shop, "", prices).await, "1 skipped");
    assert_eq!(
        imported(&shop, "overwrite=true&currency=USD", prices).await,
        "1 failed, /2/Currency"
    );
    assert_eq!(imported(&shop, "overwrite=true", prices).await, "1 updated");
    (expected[1]["variants"][0]["price_minor"], expected[1]["version"]) = (json!(3150), json!(2));
    assert_eq!(all(&shop).await, expected);
    // Yesterday's export does not take the price back, and a variant's row alone empties nothing.
    assert_eq!(
        imported(&shop, "overwrite=true", &exported).await,
        "1 unchanged, 1 failed, /2/Version"
    );
    let lines = Vec::from_iter(
        exported
            .lines()
            .filter(|it| it.contains("Title,URL") || it.contains("LS-L")),
    );
    let cheaper = lines.join("\n").replace("25.00", "24.00");
    assert_eq!(
        imported(&shop, "overwrite=true", &cheaper).await,
        "1 failed, /2/Version"
    );
    assert_eq!(
        imported(&shop, "overwrite=true", &lines.join("\n")).await,
        "1 unchanged"
    );
    assert_eq!(
        imported(&shop, "overwrite=true", "Handle,Vendor\nshirt,\n").await,
        "1 updated"
    );
    assert_eq!(all(&shop).await[1]["brand"], Value::Null);
    // A removed product's handle is free, but yesterday's export does not bring it back.
    shop.send(
        "DELETE",
        &format!("/api/v1/products/{}", expected[0]["id"].as_str().unwrap()),
        json!({}),
    )
    .await;
    assert_eq!(imported(&shop, "", &exported).await, "1 skipped, 1 failed, /4/Version");
    assert_eq!(
        imported(&shop, "currency=EUR", "Title,Price\nMug,1\n").await,
        "1 created"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_sheet_that_was_filtered_filled_down_or_sorted_loses_nothing() {
    let shop = Catalogue::uncached().await;
    shop.send("PUT", "/api/v1/categories/tops", json!({"name": "Shirts & tops"}))
        .await;
    imported(&shop, "currency=EUR", FILE).await;
    let before = all(&shop).await[1].take();
    assert_eq!(before["categories"], json!(["tops"]));
    for file in [
        "Handle,Title,Vendor,SKU\nshirt,Linen Shirt,,LS-L\nshirt,Linen Shirt,Alder,LS-M\n",
        "Handle,Title,Status,Vendor,SKU\nshirt,Linen Shirt,,,LS-L\n",
        "Handle,Image Src,Image Position\nshirt,https://example.com/1.jpg,1\n",
        "Handle,SKU,Price\nshirt,LS-L,25\n",
        "sep=;\r\nHandle;SKU;Requires shipping\r\nshirt;LS-L;\"WAHR\"",
    ] {
        assert_eq!(imported(&shop, "overwrite=true", file).await, "1 unchanged", "{file}");
    }
    let wrong = "Handle,SKU,Requires shipping,Variant Grams\nshirt,LS-M,FALSE,1.200\nshirt,LS-L,TRUE,\n";
    assert_eq!(
        imported(&shop, "overwrite=true", wrong).await,
        "1 failed, /2/Variant Grams"
    );
    // A new variant takes the options of one that is renamed, and not its stock.
    let file = "Handle,Option1 name,Option1 value,SKU,Price,Image Src,Image Position\n\
        shirt,Größe,L,NEW,1,,1\nshirt,,XL,LS-L,24,,\n";
    assert_eq!(imported(&shop, "overwrite=true", file).await, "1 updated");
    let after = all(&shop).await[1].take();
    let (renamed, new) = (&after["variants"][1], &after["variants"][2]);
    assert_eq!(
        (&renamed["id"], &renamed["options"]),
        (&before["variants"][1]["id"], &json!({"Größe": "XL"}))
    );
    assert_eq!(
        (&renamed["compare_at_minor"], &new["sku"]),
        (&json!(3200), &json!("NEW"))
    );
    assert_eq!(after["image_urls"], json!(["https://example.com/2.jpg"]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_wrong_product_is_named_by_row_and_column_and_leaves_nothing() {
    let shop = Catalogue::uncached().await;
    let file = "Handle,Title,Type,Status,Option1 Name,Option1 Value,SKU,Price,Compare-at price
a,A,Lost,,Size,S,,1,
a,,,,,M,,-1,
b,B,,sold,,,,\"1,000\",
c,C,,,Size,S,,5,
c,,,,,M,,5,soon
d,D,,,Size,S,,1,
d,,,,,S,,1,
e,E,,,,,,,
f,,,,,,,1,
01900000-0000-7000-8000-000000000001,,,draft,,,,,
g,G,,,,,,1,
g,Other,,,,,,,
fine,Fine,,,,,,1,
";
    let errors = "/3/Price, /4/Status, /4/Price, /6/Compare-at price, /8/Option1 Value, /9/Price, /10/Handle, /11/Handle, /13/Title";
    assert_eq!(
        imported(&shop, "currency=EUR&overwrite=true", file).await,
        format!("1 created, 8 failed, {errors}")
    );
    assert_eq!(
        imported(&shop, "", "Title,Price\nCup,1\n").await,
        "1 failed, /2/Currency"
    );
    assert_eq!(all(&shop).await.as_array().unwrap().len(), 1);
    assert_eq!(shop.get("/api/v1/categories").await.1["items"], json!([]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_file_that_is_wrong_as_a_whole_is_refused() {
    let shop = Catalogue::uncached().await;
    let quotes = format!("Title,Price\n{}", "a\",\"b\n".repeat(300));
    for (file, cause) in [
        (&b""[..], "is empty"),
        (b"Title\n", "no products"),
        (b"PK\x03\x04\x14\0", "workbook"),
        (
            b"sku,product_type,name,price,qty\nJ-1,simple,Jug,9,5\n",
            "`Name` and `Regular price`",
        ),
        (b"Title,SKU,Variant SKU\na,1,2\n", "`SKU` and `Variant SKU`"),
        (quotes.as_bytes(), "never closed"),
    ] {
        let answer = shop.upload("currency=EUR", file.to_vec()).await;
        let detail = answer.body["errors"][0]["detail"].as_str().unwrap_or_default();
        assert!(answer.status == 422 && detail.contains(cause), "{cause}: {answer:?}");
    }
    assert_eq!(shop.upload("encoding=morse", FILE).await.status, 400);
    assert_eq!(shop.upload("currency=euro", FILE).await.status, 400);
    work(&shop).await;
    assert_eq!(all(&shop).await, json!([]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn workers_side_by_side_write_each_product_once_and_files_in_their_order() {
    let shop = Catalogue::uncached().await;
    let file = |price: i32, last: i32| String::from_iter((0..=last).rev().map(|n| format!("Cup {n},{price}\n")));
    let first = shop
        .upload("currency=EUR", format!("Title,Price\n{}", file(1, 14)))
        .await;
    shop.upload("overwrite=true", format!("Title,Price\n{}", file(2, 0)))
        .await;
    tokio::join!(work(&shop), work(&shop), work(&shop));
    assert_eq!(read(&shop, &first.location.unwrap()).await.body["created"], 15);
    let all = all(&shop).await;
    assert_eq!(
        (all.as_array().unwrap().len(), &all[0]["price_minor"]),
        (15, &json!(200))
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_large_export_comes_in_files_that_can_be_imported() {
    let shop = Catalogue::uncached().await;
    let insert = "insert into products (id, name, description, price_minor, currency) \
        select gen_random_uuid(), 'Cup', repeat('x', 4000), 100, 'EUR' from generate_series(1, 300)";
    shop.pool.execute(insert).await.unwrap();
    let first = read(&shop, "/api/v1/products/export").await;
    let link = first.headers["link"].to_str().unwrap();
    let second = read(&shop, link.split(['<', '>']).nth(1).unwrap()).await;
    assert!(first.text.len() <= 1 << 20 && !second.headers.contains_key("link"));
    let rows = Vec::from_iter([&first, &second].into_iter().flat_map(|it| it.text.lines().skip(1)));
    assert_eq!(
        (rows.len(), std::collections::BTreeSet::from_iter(&rows).len()),
        (300, 300)
    );
}
