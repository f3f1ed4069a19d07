use super::{Person, checkout, id, refused};
use crate::shop::Shop;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
#[rustfmt::skip]
async fn a_merchants_week() -> anyhow::Result<()> {
    let shop = Shop::open().await?;
    let (merchant, colleague) = (Person(shop.merchant()?), Person(shop.merchant()?));
    let customer = Person(shop.api.new_customer().await?.1);
    let one = |id, total| checkout(total, json!({"lines": [{"product_id": id, "quantity": 1}]}));

    // Monday: a draft, of which customers learn nothing.
    for slug in ["shirts", "summer"] {
        merchant.does(&format!("PUT categories/{slug}"), json!({"name": slug}), json!({"status": 204})).await;
    }
    let size = |size: &str, price| json!({"options": {"size": size}, "sku": format!("LS-{size}"), "price_minor": price});
    let new = json!({"status": "draft", "name": "Linen Shirt", "description": "", "brand": "Alder", "currency": "EUR",
        "categories": ["shirts", "summer"], "variants": [size("L", 3200), size("M", 3000)]});
    let shirt = merchant.does("POST products", new.clone(), json!({"price_minor": 3000})).await;
    let (path, large) = (format!("products/{}", id(&shirt)), id(&shirt["variants"][0]));
    let (edit, set_price) = (format!("PATCH {path}"), format!("PUT {path}/price"));
    colleague.does("POST products", new, refused("/variants/0/sku")).await;
    merchant.0.restock(id(&shirt), 5).await.expect_err("its sizes have the stock");
    merchant.0.restock(large, 5).await?;
    merchant.sees(&path, json!({"status": "draft"})).await;
    customer.sees(&path, json!({"status": 404})).await;
    customer.sees(&format!("products?ids={}", id(&shirt)), json!({"items": []})).await;
    customer.does("POST orders", one(large, 3200), refused("/lines/0/product_id")).await;

    // Tuesday: two edit it at once. Another size leaves the others their stock.
    let change = json!({"version": 1, "status": "published", "brand": null, "variants": [size("M", 3000), size("L", 3200), size("XL", 3400)]});
    merchant.does(&edit, change, json!({"brand": null, "variants": [{}, {"id": large}, {}]})).await;
    colleague.does(&edit, json!({"version": 1, "name": "Shirt"}), json!({"status": 409})).await;
    let found = json!({"items": [{"name": "Linen Shirt"}], "facets": {"total": 1, "attributes": {"size": [{}, {}, {"count": 1}]}}});
    customer.sees("products?q=ls-xl&category=summer&attributes=size:L&facets=true", found).await;
    customer.does("POST orders", one(id(&shirt), 3000), refused("/lines/0/product_id")).await;

    // Wednesday: a sale names the lowest price before it, not the one it was raised to.
    let price = |price, regular: Option<i64>| json!({"variant_id": large, "price_minor": price, "compare_at_minor": regular, "currency": "EUR"});
    merchant.does(&set_price, price(5000, None), json!({"price_minor": 3000})).await;
    let sale = json!({"price_minor": 2500, "compare_at_minor": 5000, "prior_price_minor": 3200});
    colleague.does(&set_price, price(2500, Some(5000)), sale.clone()).await;
    let raised = json!({"version": 3, "changes": [{"field": format!("variants.{large}.price_minor"), "from": "3200", "to": "5000"}]});
    let history = merchant.sees(&format!("{path}/history"), json!({"items": [{}, raised, {}, {}]})).await;
    assert_ne!(history["items"][0]["by"], history["items"][1]["by"]);

    // Thursday: it sells, and is packed under the name that it had.
    let order = customer.does("POST orders", one(large, 2500), json!({"status": "placed"})).await;
    merchant.does(&edit, json!({"name": "Summer Shirt"}), sale).await;
    let lines = json!([{"name": "Linen Shirt, L", "sku": "LS-L", "quantity": 1}]);
    merchant.sees("fulfillments", json!({"items": [{"number": order["number"], "lines": lines, "shipping_method": "standard"}]})).await;

    // Friday: a recall, while it lies in a cart.
    customer.0.put_cart_line(large, 1).await?;
    merchant.does(&edit, json!({"variants": []}), refused("/variants")).await;
    merchant.does(&edit, json!({"status": "withdrawn", "variants": []}), json!({})).await;
    merchant.does(&edit, json!({"variants": [size("L", 1), size("M", 1)]}), json!({"variants": [{"id": large}, {}]})).await;
    customer.sees("cart", json!({"total_minor": null, "problems": [{"detail": "Summer Shirt, L is no longer sold"}]})).await;
    customer.does("POST orders", checkout(2500, json!({})), refused("/lines/0/product_id")).await;
    merchant.sees("products/all?status=withdrawn&sku=LS-M", json!({"items": [{"id": id(&shirt)}]})).await;
    merchant.sees("products/all?status=published", json!({"items": []})).await;

    // Saturday: clearing up.
    merchant.does("DELETE categories/summer", json!({}), json!({"status": 409})).await;
    merchant.0.remove_product(id(&shirt)).await?;
    merchant.does("DELETE categories/summer", json!({}), json!({"status": 204})).await;
    customer.sees(&format!("orders/{}", id(&order)), json!({"lines": lines})).await;
    Ok(())
}
