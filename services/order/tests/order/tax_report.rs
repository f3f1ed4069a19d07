//! Which sales and credits belong to the period of a tax report.

use crate::fake_services::LAMP;
use crate::saga::payment;
use crate::shop::{Shop, line};
use crate::staff::payment_with;
use jiff::{Timestamp, ToSpan};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::event::{PAYMENT_CAPTURED, PAYMENT_DECLINED, PAYMENT_REFUNDED};
use shop_kit_events::Handler;
use shop_kit_postgres::month::Month;
use shop_order::store::partition;

const MARCH: &str = "from=2020-03-01&to=2020-03-31";

/// The gross sales and credits.
async fn sums(shop: &Shop, query: &str) -> [i64; 2] {
    let report = shop
        .merchant(&format!("GET orders/tax-report?{query}"), Value::Null)
        .await;
    let rows = report["rows"].as_array().unwrap();
    ["sales", "credits"].map(|group| rows.iter().map(|row| row[group]["gross_minor"].as_i64().unwrap()).sum())
}

fn today() -> String {
    format!(
        "from={}&to={}",
        Timestamp::now() - 1.hour(),
        Timestamp::now() + 1.hour()
    )
}

/// Adds a delivered order for three lamps with 19 % tax, and 4.95 for shipping at two rates.
async fn old_order(shop: &Shop, placed: &str, paid: &str) -> uuid::Uuid {
    let time: Timestamp = placed.parse().unwrap();
    partition::create(&shop.pool(0), Month::of(time)).await.unwrap();
    let id = shop_order::period::first_id(time.as_millisecond());
    let shares = json!([{"tax_rate_ppm": 70_000, "tax_minor": 13, "total_minor": 200}, {"tax_rate_ppm": 190_000, "tax_minor": 47, "total_minor": 295}]);
    let shipping = json!({"code": "post", "name": "Post", "price_minor": 495, "tax_rate_ppm": 190_000, "tax_minor": 60, "total_minor": 495, "tax_shares": shares});
    let charges = json!({"subtotal_minor": 3570, "discount_minor": 0, "shipping": shipping, "tax_minor": 630, "tax_country": "DE", "prices_include_tax": true});
    let insert = sqlx::query(
        "with line as (insert into order_lines (order_id, position, product_id, quantity, price_minor, tax_rate_ppm, tax_minor, \
             total_minor) values ($1, 1, $2, 3, 1190, 190000, 570, 3570)) \
         insert into orders (id, user_id, status, total_minor, currency, payment_token, created_at, confirmed_at, charges) \
         values ($1, $3, 'delivered', 4065, 'EUR', '', $4::timestamptz, $5::timestamptz, $6)",
    );
    let insert = insert
        .bind(id)
        .bind(LAMP)
        .bind(shop.two.user_in(0))
        .bind(placed)
        .bind(paid)
        .bind(charges);
    shop.pool(0).execute(insert).await.unwrap();
    id
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_sale_counts_when_it_is_paid_and_a_credit_when_it_is_made() {
    let shop = Shop::start().await;
    let returned = old_order(&shop, "2020-03-31T22:30:00Z", "2020-03-31T22:30:02Z").await;
    old_order(&shop, "2020-02-20T12:00:00Z", "2020-03-02T12:00:00Z").await;
    let body = json!({"lines": [line(LAMP, 1)], "reason": "unwanted"});
    let opened = shop.merchant(&format!("POST orders/{returned}/returns"), body).await;
    let receive = format!(
        "POST orders/{returned}/returns/{}/receive",
        opened["returns"][0]["id"].as_str().unwrap()
    );
    shop.merchant(&receive, json!({"restock": true})).await;

    assert_eq!(sums(&shop, "from=2020-02-01&to=2020-02-29").await, [0, 0]);
    assert_eq!(sums(&shop, MARCH).await, [8130, 0]);
    assert_eq!(
        sums(&shop, &format!("{MARCH}&time_zone=Europe/Berlin")).await,
        [4065, 0]
    );
    assert_eq!(sums(&shop, &today()).await, [0, 1190]);
    let file = shop.csv(&format!("orders/tax-report?{MARCH}&format=csv")).await;
    let expected = [
        "EUR,DE,7,3.74,0.26,4.00,0.00,0.00,0.00,3.74,0.26,4.00",
        "EUR,DE,19,64.96,12.34,77.30,0.00,0.00,0.00,64.96,12.34,77.30",
    ];
    assert_eq!(Vec::from_iter(file.lines().skip(1)), expected);
    let file = shop.csv(&format!("orders/tax-report?{}&format=csv", today())).await;
    assert!(
        file.ends_with("EUR,DE,19,0.00,0.00,0.00,10.00,1.90,11.90,-10.00,-1.90,-11.90\r\n"),
        "{file}"
    );

    assert!(
        partition::detach(&shop.pool(0), Month::new(2020, 3).unwrap())
            .await
            .unwrap()
    );
    for (query, status) in [
        (MARCH, 409),
        ("from=2021-01-01&to=2022-01-02", 400),
        ("from=2021-01-01", 400),
    ] {
        let refused = shop
            .staff(Role::Admin, &format!("GET orders/tax-report?{query}"), Value::Null)
            .await;
        assert_eq!(refused.status, status, "{refused:?}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_real_payments_count_and_orders_of_earlier_releases_add_up() {
    let shop = Shop::start().await;
    let (user, other) = (shop.two.user_in(0), shop.two.user_in(1));
    let (declined, tested, refunded) = (shop.order(user).await, shop.order(user).await, shop.order(other).await);
    let batch = [
        payment(PAYMENT_DECLINED, user, declined),
        payment_with(PAYMENT_CAPTURED, user, tested, json!({"test_payment": true})),
        payment(PAYMENT_CAPTURED, other, refunded),
        payment_with(PAYMENT_REFUNDED, other, refunded, json!({"refunded_minor": 250})),
    ];
    shop.saga().handle(&batch).await.unwrap();
    shop.paid_order(user, json!([line(LAMP, 1)])).await;
    assert_eq!(sums(&shop, &today()).await, [1250, 250]);
    assert_eq!(sums(&shop, &format!("{}&test=true", today())).await, [1500, 250]);
    let earlier = "update orders set staff_record = null, credited_at = null, confirmed_at = null, charges = null \
        where confirmed_at is not null";
    assert_eq!(shop.run(1, earlier).await, 1);
    assert_eq!(sums(&shop, &today()).await, [1250, 250]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_report_does_not_read_the_orders_of_other_months() {
    let shop = Shop::start().await;
    old_order(&shop, "2020-03-01T12:00:00Z", "2020-03-01T12:00:01Z").await;
    let copies = "insert into orders (id, user_id, status, total_minor, currency, payment_token, created_at, confirmed_at) \
        select (left(id::text, 28) || lpad(to_hex(n), 8, '0'))::uuid, user_id, status, 0, currency, '', created_at, confirmed_at \
        from orders, generate_series(1, 5000) as n";
    shop.run(0, copies).await;
    shop.run(0, "analyze orders").await;
    let period = shop_order::period::Period::parse(Some("2020-06-01"), Some("2020-06-30"), None).unwrap();
    let explain = format!(
        "explain select id {}",
        shop_order::store::tax_report::candidates(&period, false)
    );
    let query = sqlx::query_scalar(sqlx::AssertSqlSafe(explain));
    let plan: Vec<String> = query.fetch_all(shop.pool(0).executor()).await.unwrap();
    assert!(
        plan.iter().any(|step| step.contains("orders_2020_03_late_entries")),
        "{plan:#?}"
    );
}
