//! The offline migration of the databases of baa0d5db, and the aliases for its API.

use super::api::{ADMIN, ALICE, Api, Request, differences};
use super::content::{Content, Row};
use super::recorder::id;
use super::recording::{self, Exchange};
use super::resume;
use crate::datastores::{Datastores, run};
use crate::process::SERVER;
use crate::shop::Shop;
use anyhow::Result;
use serde_json::{Value, json};
use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};
use shop_server::legacy::api::LEGACY_API;

pub const COMMIT: &str = "baa0d5db";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_legacy_shop_is_converted_and_serves_its_old_clients() -> Result<()> {
    let datastores = Datastores::start(&[(LEGACY_API, "true")]).await?;
    let mut recording = recording::load(COMMIT, &datastores).await?;
    let server = async |command| run(SERVER, &[command], &datastores.environment).await;
    let before = Content::read(&datastores).await?;

    assert_eq!(server("migrate-legacy").await?.matches(": converted\n").count(), 3);
    let converted = Content::read(&datastores).await?;
    assert_eq!(
        server("migrate-legacy")
            .await?
            .matches(": needs no conversion\n")
            .count(),
        3
    );
    assert!(
        Content::read(&datastores).await? == converted,
        "a second run changed data"
    );
    server("migrate").await?;
    assert_eq!(
        server("migrate-legacy")
            .await?
            .matches(": needs no conversion\n")
            .count(),
        3
    );
    with_current_names(before)?.is_kept_in(Content::read(&datastores).await?)?;

    let shop = Shop::on(datastores).await?;
    recording.exchanges.iter_mut().for_each(expect_documented_changes);
    resume(&shop, &recording).await?;
    writes_accept_old_names(&Api::new(&shop.url)?).await?;
    reports_have_old_names(&Api::new(&shop.url)?).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refused_or_failed_conversion_changes_no_database() -> Result<()> {
    let datastores = Datastores::start(&[]).await?;
    let environment = &datastores.environment;
    let empty = run(SERVER, &["migrate-legacy"], environment).await;
    assert!(
        empty
            .expect_err("an empty database")
            .to_string()
            .contains("missing: table products")
    );

    recording::load(COMMIT, &datastores).await?;
    let before = Content::read(&datastores).await?;
    // The shards come last, so the other databases have been converted when a shard fails.
    for (database, change, undo, reported) in [
        (
            CATALOG,
            "create table notes (text text)",
            "drop table notes",
            "unexpected: table notes",
        ),
        (
            PAYMENTS,
            "alter table payments add note text",
            "alter table payments drop note",
            "note text",
        ),
        (
            ORDERS,
            "update user_migrations set version = 7 where version = 6",
            "update user_migrations set version = 6 where version = 7",
            "unexpected: migration 7 in user_migrations",
        ),
        (
            ORDERS,
            "create schema reports; create view reports.sales as select * from orders",
            "drop schema reports cascade",
            "cannot drop the old tables",
        ),
        (
            ORDERS,
            "update orders set status = 'accepted' where status = 'shipped'",
            "update orders set status = 'shipped' where status = 'accepted'",
            "cannot copy the rows",
        ),
    ] {
        let mut connection = datastores.connect(database).await?;
        sqlx::raw_sql(change).execute(&mut connection).await?;
        let error = run(SERVER, &["migrate-legacy"], environment).await.expect_err(change);
        assert!(error.to_string().contains(reported), "{change}: {error}");
        sqlx::raw_sql(undo).execute(&mut connection).await?;
        assert!(
            Content::read(&datastores).await? == before,
            "{change}: data has changed"
        );
    }

    let dry_run = run(SERVER, &["migrate-legacy", "--dry-run"], environment).await?;
    assert_eq!(dry_run.matches(": can be converted\n").count(), 3);
    let unconverted = run(SERVER, &["migrate"], environment)
        .await
        .expect_err("the old migrations differ");
    assert!(unconverted.to_string().contains("has been modified"), "{unconverted}");
    assert!(Content::read(&datastores).await? == before, "data has changed");
    Ok(())
}

/// What the old rows must look like after the conversion. This is written independently of the conversion's SQL.
fn with_current_names(old: Content) -> Result<Content> {
    let mut current = Content(Default::default());
    for (table, rows) in old.0 {
        if table.ends_with("_migrations") || ["idempotency", "books_lease", "books_cursors"].contains(&table.as_str()) {
            continue;
        }
        let rows = rows
            .into_iter()
            .map(|row| current_row(&table, row))
            .collect::<Result<_>>()?;
        let table = table
            .replace("books_", "reconciliation_")
            .replace("user_removed_emails", "user_emails_to_release");
        current.0.insert(table, rows);
    }
    Ok(current)
}

fn current_row(table: &str, old: Row) -> Result<Row> {
    let mut row = Row::new();
    for (column, value) in &old {
        let renamed = || value.as_str().unwrap_or_default().replace("_cents", "_minor");
        let (column, value) = match (table, column.as_str()) {
            ("carts", "updated_at") | ("orders", "accepted_at") | ("payments", "changed_at") => continue,
            ("user_sessions", "synthetic") | ("products", "search") => continue,
            ("products", "category") => ("categories", json!(Vec::from_iter(value.as_str()))),
            ("products", "version") => ("version", json!(value.as_i64().map(|version| version + 1))),
            ("products", "listed") if value == true => ("status", json!("published")),
            ("products", "listed") if old["deleted_at"].is_null() => ("status", json!("unlisted")),
            ("products", "listed") => ("status", json!("withdrawn")),
            ("analytics_sales", "cents") => ("revenue_minor", value.clone()),
            ("provider_ledger", "operation") if value == "authorise" => ("operation", json!("authorize")),
            ("user_mails", "facts") => ("data", serde_json::from_str(&renamed())?),
            (_, column @ "payload") | ("payments", column @ "lines") => (column, json!(renamed())),
            (_, column) => (column, value.clone()),
        };
        row.insert(column.replace("_cents", "_minor"), value);
    }
    Ok(row)
}

/// Applies the exceptions that docs/upgrades.md lists to a recorded exchange.
fn expect_documented_changes(exchange: &mut Exchange) {
    let key = exchange.request.key.as_deref().unwrap_or_default();
    if key.ends_with("-checkout") {
        (exchange.status, exchange.response) = (422, json!({"errors": [{"pointer": "/expected_total_minor"}]}));
    } else if key.starts_with("product-") || ["refund", "cancel", "ship"].contains(&key) {
        (exchange.status, exchange.response) = (422, json!({}));
    } else if exchange.request.line == "GET payments" {
        exchange.response["items"][1]["refunds"][0]["reason"] = Value::Null;
    } else if exchange.request.line.starts_with("GET products") {
        let products = match exchange.response.get_mut("items") {
            Some(Value::Array(items)) => items.as_mut_slice(),
            _ => std::slice::from_mut(&mut exchange.response),
        };
        for product in products {
            product["version"] = json!(product["version"].as_i64().map(|version| version + 1));
        }
    }
}

async fn writes_accept_old_names(api: &Api) -> Result<()> {
    let expect = async |request: Request, expected: Value| {
        let response = api.call(request).await?;
        assert_eq!(differences(&expected, &response), [""; 0]);
        anyhow::Ok(response)
    };
    let mut kettle = json!({"name": "Kettle", "description": "", "currency": "EUR", "price_cents": 4500,
        "category": "kitchen", "listed": false, "attributes": {"price_cents": "low"}});
    let created = expect(Request::new(ADMIN, "POST products", kettle.clone()), kettle.clone()).await?;
    let current = json!({"price_minor": 4500, "categories": ["kitchen"], "status": "unlisted"});
    assert_eq!(differences(&current, &created), [""; 0]);

    let path = format!("products/{}", id(&created)?);
    let publish = Request::new(
        ADMIN,
        &format!("PATCH {path}"),
        json!({"listed": true, "category": null}),
    );
    expect(
        publish,
        json!({"listed": true, "status": "published", "category": "kitchen"}),
    )
    .await?;
    let price = json!({"price_cents": 3900, "currency": "EUR"});
    expect(Request::new(ADMIN, &format!("PUT {path}/price"), price.clone()), price).await?;

    kettle["price_minor"] = 1.into();
    let ambiguous = api.send(&Request::new(ADMIN, "POST products", kettle)).await?;
    assert_eq!(ambiguous.status, 422, "{ambiguous:?}");

    // Alice's second newest payment is that of her shipped order.
    let payments = api.call(Request::new(ALICE, "GET payments", Value::Null)).await?;
    let line = format!("POST payments/{}/refunds", id(&payments["items"][1])?);
    let refund = Request::new(ADMIN, &line, json!({"amount_cents": 50})).with_key("second-refund");
    expect(refund, json!({"amount_cents": 50, "amount_minor": 50})).await?;
    Ok(())
}

async fn reports_have_old_names(api: &Api) -> Result<()> {
    let read = async |line| api.call(Request::new(ADMIN, line, Value::Null)).await;
    let sales = read("GET analytics/sales").await?;
    for sums in [&sales["totals"][0], &sales["hours"][0]] {
        assert!(
            sums["cents"].is_i64() && sums["cents"] == sums["revenue_minor"],
            "{sums}"
        );
    }
    assert!(read("GET books").await?["invariants"][0]["name"].is_string());
    assert!(read("GET books/audit?limit=1").await?["items"].is_array());
    for line in ["GET books", "GET orders/shipping"] {
        assert_eq!(
            api.send(&Request::new(ALICE, line, Value::Null)).await?.status,
            403,
            "{line}"
        );
    }
    Ok(())
}
