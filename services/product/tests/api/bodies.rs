//! Every field of every body with values that it must not have.

use crate::merchant::{kettle, shop};
use serde_json::{Value, json};
use uuid::Uuid;

/// For each field, lists with one entry that has a wrong value there.
fn entries(good: &Value, wrong: &[&Value]) -> Vec<Value> {
    let twice = json!([good, good]);
    spoilt(good, wrong)
        .into_iter()
        .map(|(_, entry)| json!([entry]))
        .chain([twice])
        .collect()
}

fn spoilt(good: &Value, wrong: &[&Value]) -> Vec<(String, Value)> {
    let (unknown, mut all) = (json!({"else": []}), Vec::new());
    for (field, values) in wrong.iter().chain([&&unknown]).flat_map(|it| it.as_object().unwrap()) {
        let never = [
            json!("x".repeat(6_000)),
            json!("\u{0}"),
            json!(1.5),
            json!([1]),
            json!(1e30),
        ];
        for value in values.as_array().unwrap().iter().chain(&never) {
            let mut body = good.clone();
            body[field] = value.clone();
            all.push((field.clone(), body));
        }
    }
    all
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_field_of_every_body_may_be_wrong() {
    let shop = shop().await;
    shop.create(json!({"sku": "TAKEN"})).await;
    let path = format!("products/{}", shop.create(json!({})).await);
    let (amounts, lines) = (json!([-1, 100_000_000_001_i64, "1"]), json!(["", "  ", "a\nb"]));
    let many = Value::from_iter((0..31).map(|n| (format!("k{n}"), "v")));
    let pairs = json!([{"Colour": "x"}, {"": "x"}, {"colour": ""}, {"colour": "x".repeat(101)}, {"colour": 1}, many]);
    let currency = json!({"currency": ["eur", "EURO", "", "ABC", "R F", 978]});
    let item = json!({"sku": ["", "TAKEN", "TAKEN "], "weight_grams": amounts});
    let price = json!({"price_minor": amounts, "compare_at_minor": [1, i64::MAX], "other_prices": [{"ABC": 1}, {"EUR": 1}, {"USD": -1}]});
    let product = json!({"name": lines, "description": [], "brand": lines, "attributes": pairs, "status": ["gone", 0],
        "categories": [["Kettles"], ["no-such"], ["a--b"], ["kettles", "kettles"]], "language": ["EN", "eng"], "tax_class": ["A"],
        "image_urls": [["javascript:x"], vec!["https://a"; 21]], "requires_shipping": ["yes"]});
    let variant = json!({"id": [Uuid::now_v7()], "options": pairs});
    let change = json!({"version": [], "variants": entries(&json!({"options": {"size": "M"}, "price_minor": 1}), &[&item, &price, &variant])});
    let method = json!({"code": ["A"], "name": lines, "price_minor": amounts, "free_from_minor": amounts, "max_weight_grams": [0], "currency": [null]});
    let market = json!({"prices_include_tax": [null], "tax_rate_ppm": [19, -1, 1_000_001], "tax_classes": [{"A": 0}, {"a": 7}],
        "shipping_methods": entries(&json!({"code": "post", "name": "Post", "price_minor": 1, "currency": "EUR"}), &[&method, &currency])});
    let voucher = json!({"percent_off": [0, 101], "amount_off_minor": [0, 1], "min_subtotal_minor": amounts, "max_uses": [0, 10_001],
        "starts_at": ["2027-01-01"], "ends_at": ["2020-01-01T00:00:00Z"], "free_shipping": [], "once_per_customer": []});
    let check = async |method: &str, path: &str, good: Value, wrong: &[&Value]| {
        let path = format!("/api/v1/{path}");
        for (field, bad) in spoilt(&good, wrong) {
            let answer = shop.send(method, &path, bad.clone()).await;
            let pointer = answer.body["errors"][0]["pointer"].as_str().unwrap_or_default();
            assert!(
                answer.status == 422 && pointer.starts_with(&format!("/{field}")),
                "{method} {path} {bad}: {answer:?}"
            );
        }
        for odd in [json!(null), json!([]), json!("text"), json!(1)] {
            assert_eq!(shop.send(method, &path, odd).await.status, 422);
        }
    };
    check("POST", "products", kettle(), &[&product, &item, &price, &currency]).await;
    check("PATCH", &path, json!({}), &[&product, &item, &change]).await;
    let (good, foreign) = (
        json!({"price_minor": 1, "currency": "EUR"}),
        json!({"variant_id": [Uuid::now_v7()], "version": []}),
    );
    check("PUT", &format!("{path}/price"), good, &[&price, &currency, &foreign]).await;
    let category = json!({"name": lines, "parent": ["nowhere", "kettles", "_"]});
    check("PUT", "categories/pots", json!({"name": "Pots"}), &[&category]).await;
    let (good, image) = (
        json!({"content_type": "image/png", "bytes": 1, "sha256": "A".repeat(43) + "="}),
        json!({"content_type": ["image/svg+xml"], "sha256": ["AAAA", "?"], "bytes": [0, -1, 10_485_761]}),
    );
    check("POST", "products/pictures", good, &[&image]).await;
    let good = json!({"prices_include_tax": true, "tax_rate_ppm": 0, "shipping_methods": []});
    check("PUT", "markets/DE", good, &[&market]).await;
    let good = json!({"percent_off": 1, "starts_at": "2027-01-01T00:00:00Z"});
    check("PUT", "vouchers/TEN", good, &[&voucher, &currency]).await;
    assert_eq!(shop.get(&format!("/api/v1/{path}")).await.1["version"], 1);
}
