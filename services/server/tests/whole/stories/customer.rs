use super::{Person, checkout, id, refused};
use crate::shop::Shop;
use serde_json::json;
use uuid::Uuid;

/// Returns a kettle, a book and a download.
#[rustfmt::skip]
async fn furnish(merchant: &Person) -> anyhow::Result<[Uuid; 3]> {
    let post = |price, currency| json!({"code": "post", "name": "Post", "price_minor": price, "currency": currency, "free_from_minor": 9000});
    let letter = json!({"code": "letter", "name": "Letter", "price_minor": 200, "currency": "EUR", "max_weight_grams": 500});
    let settings = json!({
        "markets/DE": {"prices_include_tax": true, "tax_rate_ppm": 190_000, "tax_classes": {"books": 70_000},
            "shipping_methods": [post(495, "EUR"), letter]},
        "markets/AE": {"prices_include_tax": false, "tax_rate_ppm": 50_000, "shipping_methods": [post(2010, "AED")]},
        "vouchers/welcome": {"amount_off_minor": 500, "currency": "EUR", "min_subtotal_minor": 2000, "once_per_customer": true},
        "vouchers/gift": {"percent_off": 100, "free_shipping": true},
        "vouchers/past": {"percent_off": 10, "ends_at": "2020-01-01T00:00:00Z"},
        "vouchers/soon": {"percent_off": 10, "starts_at": "2999-01-01T00:00:00Z"},
    });
    for (path, body) in settings.as_object().unwrap() {
        merchant.does(&format!("PUT {path}"), body.clone(), json!({})).await;
    }
    merchant.does("DELETE markets/other", json!({}), json!({"status": 204})).await;
    let mut products = [
        json!({"name": "Kettle", "price_minor": 1000, "weight_grams": 900, "image_urls": ["https://example.com/k.jpg"]}),
        json!({"name": "Book", "price_minor": 1299, "weight_grams": 300, "tax_class": "books", "other_prices": {"AED": 5555}}),
        json!({"name": "Download", "price_minor": 119, "requires_shipping": false}),
    ];
    for product in &mut products {
        (product["description"], product["currency"]) = (json!(""), json!("EUR"));
        *product = merchant.does("POST products", product.clone(), json!({})).await;
        merchant.0.restock(id(product), 9).await?;
    }
    Ok(products.map(|it| id(&it)))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
#[rustfmt::skip]
async fn a_customers_month() -> anyhow::Result<()> {
    let shop = Shop::open().await?;
    let (merchant, nobody) = (Person(shop.merchant()?), Person(shop.api.clone()));
    let [kettle, book, download] = furnish(&merchant).await?;
    let one = |id| json!([{"product_id": id, "quantity": 1}]);

    // As a guest. A download needs no address, a book does.
    let guest = nobody.becomes("POST users/guests", json!({"email": "ada@example.com", "name": "Ada"})).await;
    let unsent = |id, total| checkout(total, json!({"lines": one(id), "ship_to": null, "country": "DE"}));
    let first = guest.does("POST orders", unsent(download, 119), json!({"charges": {"tax_minor": 19, "shipping": null}})).await;
    guest.does("POST orders", unsent(book, 1499), refused("/ship_to")).await;
    let by_number = format!("orders?number={}", first["number"].as_str().unwrap().to_lowercase().replace('1', "l"));
    guest.sees(&by_number, json!({"items": [{"id": id(&first), "status": "confirmed"}]})).await;
    shop.counts("shop_mails_total", "\"sent\"", 1).await?;

    // An account with that address has nothing to do with the guest until it is verified.
    let (email, password) = ("ada@example.com", "correct horse battery");
    nobody.does("POST users", json!({"email": email, "name": "Ada", "password": password}), json!({})).await;
    guest.does("DELETE users/me", json!({}), json!({"status": 204})).await;
    let ada = nobody.becomes("POST sessions", json!({"email": email, "password": password})).await;
    ada.sees(&by_number, json!({"items": []})).await;

    // A cart. The letter takes one book, but not two and a kettle.
    ada.0.put_cart_line(book, 1).await?;
    ada.sees("cart?country=DE", json!({"total_minor": 1499, "shipping_methods": [{"code": "letter"}, {"code": "post"}]})).await;
    for code in ["welcome", "past", "soon", "guess"] {
        ada.sees(&format!("cart?country=DE&voucher={code}"), json!({"total_minor": 1499, "problems": [{"pointer": "/voucher"}]})).await;
    }
    ada.sees("cart?country=US", json!({"problems": [{"pointer": "/country"}]})).await;
    ada.0.put_cart_line(book, 2).await?;
    ada.0.put_cart_line(kettle, 1).await?;
    let (cart, shown) = ("cart?country=DE&voucher=Welcome", json!({"name": "Kettle", "image_url": "https://example.com/k.jpg", "stock": "low"}));
    ada.sees(cart, json!({"lines": [{"price_minor": 1299}, shown], "total_minor": 3593})).await;
    ada.does("POST orders", checkout(0, json!({"shipping_method": "letter"})), refused("/shipping_method")).await;

    // The price goes from 10 to 90 before the checkout; shipping is free then.
    merchant.does(&format!("PUT products/{kettle}/price"), json!({"price_minor": 9000, "currency": "EUR"}), json!({})).await;
    ada.sees(cart, json!({"total_minor": 11098})).await;
    ada.does("POST orders", checkout(3593, json!({"voucher": "welcome"})), json!({"status": 409, "total_minor": 11098})).await;

    // A declined card uses up neither the voucher nor the cart.
    let declined = ada.does("POST orders", checkout(11098, json!({"voucher": "welcome", "payment_token": "tok_declined"})), json!({})).await;
    ada.sees(&format!("orders/{}", id(&declined)), json!({"status": "cancelled"})).await;
    let sold = json!({"charges": {"subtotal_minor": 11598, "voucher": "WELCOME", "tax_minor": 1538, "tax_country": "DE"}, "lines": [
        {"name": "Book", "discount_minor": 112, "tax_rate_ppm": 70_000, "tax_minor": 163, "total_minor": 2486},
        {"name": "Kettle", "discount_minor": 388, "tax_rate_ppm": 190_000, "tax_minor": 1375, "total_minor": 8612}]});
    let order = id(&ada.does("POST orders", checkout(11098, json!({"voucher": "welcome"})), sold.clone()).await);
    ada.sees(&format!("payments?order_id={order}"), json!({"items": [{"status": "captured", "amount_minor": 11098}]})).await;
    ada.does("POST orders", checkout(8995, json!({"lines": one(kettle), "voucher": "welcome"})), refused("/voucher")).await;

    // A present to Dubai: no postal code, another currency, and tax on top.
    let dubai = json!({"recipient": "Bo", "line1": "Tower 1", "city": "Dubai", "country": "AE"});
    ada.does("POST users/me/addresses", dubai.clone(), dubai.clone()).await;
    let abroad = |id| checkout(5555 + 278 + 2010 + 101, json!({"lines": one(id), "ship_to": dubai, "currency": "AED", "voucher": ""}));
    ada.does("POST orders", abroad(kettle), refused("/lines/0/product_id")).await;
    ada.does("POST orders", abroad(book), json!({"currency": "AED"})).await;

    // What costs nothing is confirmed and cancelled like any order.
    let free = id(&ada.does("POST orders", checkout(0, json!({"lines": one(book), "voucher": "gift"})), json!({})).await);
    ada.sees(&format!("orders/{free}"), json!({"status": "confirmed"})).await;
    ada.0.cancel_order(free).await?;
    merchant.sees(&format!("stock/{book}"), json!({"on_hand": 6, "reserved": 0})).await;

    merchant.does("DELETE markets/DE", json!({}), json!({"status": 204})).await;
    ada.sees(&format!("orders/{order}"), sold).await;
    Ok(())
}
