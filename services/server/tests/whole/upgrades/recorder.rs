//! Runs a small shop through the HTTP API of a release's own server, and records the result.

use super::api::{ADMIN, ALICE, Api, BOB, PASSWORD, Request};
use super::recording::{self, Exchange, Recording};
use super::{legacy, replay};
use crate::datastores::{Datastores, run};
use crate::process::{Process, SERVER};
use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};
use shop_client::payment_token::{DECLINED, PAYS};
use shop_contract::env::SMTP_FROM;
use shop_kit_testbroker::Wire;
use uuid::Uuid;

const CAROL: &str = "carol@example.com";

/// Every run checks that the current server can be recorded and repeats its own responses. With `RECORD_RELEASE`, the
/// recording is saved. `RECORD_SERVER` selects another binary than the current one.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shop_can_be_recorded() -> Result<()> {
    let commit = std::env::var("RECORD_RELEASE").ok();
    let server = std::env::var("RECORD_SERVER").unwrap_or(SERVER.to_owned());
    // Old releases reject the sender name that the other tests use.
    let datastores = Datastores::start(&[(SMTP_FROM, "shop@tea.example")]).await?;
    let (environment, log) = (&datastores.environment, datastores.folder.path().join("output"));
    run(&server, &["migrate"], environment).await?;
    let process = Process::spawn(&server, &["serve"], environment.clone(), log).await?;
    let mut recorder = Recorder {
        api: Api::new(&datastores.url)?,
        is_legacy: commit.as_deref() == Some(legacy::COMMIT),
        exchanges: Vec::new(),
    };

    recorder.register().await?;
    run(&server, &["grant", "--email", ADMIN, "--role", "admin"], environment).await?;
    let products = recorder.fill_catalogue().await?;
    let open_order = recorder.trade(&products).await?;
    recorder.read_everything(&products).await?;
    replay(&recorder.api, &recorder.exchanges).await?;

    let refresh_token = recorder.api.log_in(ALICE, "refresh_token").await?;
    datastores.broker.set(Wire::Cut);
    let checkout = recorder.checkout(BOB, products.pot, 1, PAYS).await?;
    let unfinished_order = id(&recorder.record(checkout.with_key("unfinished-checkout")).await?)?;
    let order = format!("GET orders/{unfinished_order}");
    recorder.api.wait_for(BOB, &order, json!({"status": "placed"})).await?;
    drop(process);

    let recording = Recording {
        recorded_at: Timestamp::now(),
        refresh_token,
        unfinished_order,
        open_order,
        unlisted_product: products.cup,
        exchanges: recorder.exchanges,
    };
    match commit {
        Some(commit) => recording::save(&commit, &recording, &datastores).await,
        None => Ok(()),
    }
}

struct Recorder {
    api: Api,
    /// Whether the server has the API of baa0d5db.
    is_legacy: bool,
    exchanges: Vec<Exchange>,
}

struct Products {
    tea: Uuid,
    cup: Uuid,
    /// Only the unfinished order has this product, so that its completion changes no recorded response.
    pot: Uuid,
}

impl Recorder {
    /// Sends a request that the upgrade test repeats. It must be a read or have an idempotency key.
    async fn record(&mut self, request: Request) -> Result<Value> {
        let response = self.api.send(&request).await?;
        ensure!(response.status < 300, "{}: {response:?}", request.line);
        self.exchanges.push(Exchange {
            request,
            status: response.status,
            response: response.body.clone(),
        });
        Ok(response.body)
    }

    async fn record_write(&mut self, key: &str, caller: &str, line: &str, body: Value) -> Result<Value> {
        self.record(Request::new(caller, line, body).with_key(key)).await
    }

    async fn record_read(&mut self, caller: &str, path: &str) -> Result<Value> {
        self.record(Request::new(caller, &format!("GET {path}"), Value::Null))
            .await
    }

    /// Sends a request that is not repeated.
    async fn call(&self, caller: &str, line: &str, body: Value) -> Result<Value> {
        self.api.call(Request::new(caller, line, body)).await
    }

    async fn register(&mut self) -> Result<()> {
        for (email, name) in [
            (ADMIN, "Ada"),
            (ALICE, "Alice O'Neill"),
            (BOB, "Bob Müller"),
            (CAROL, "Carol"),
        ] {
            let account = json!({"email": email, "name": name, "password": PASSWORD});
            self.api.call(Request::anonymous("POST users", account)).await?;
        }
        self.call(CAROL, "DELETE users/me", Value::Null).await?;
        self.record_write("address", ALICE, "POST users/me/addresses", address())
            .await?;
        Ok(())
    }

    async fn fill_catalogue(&mut self) -> Result<Products> {
        self.call(ADMIN, "PUT categories/kitchen", json!({"name": "Kitchen"}))
            .await?;
        let tea = self.create_product("tea", 1250, true).await?;
        let cup = self.create_product("cup", 800, false).await?;
        let pot = self.create_product("pot", 3400, true).await?;
        let removed = self.create_product("sieve", 300, true).await?;
        self.call(ADMIN, &format!("DELETE products/{removed}"), Value::Null)
            .await?;
        let (line, loss) = (
            format!("POST stock/{tea}/adjustments"),
            json!({"quantity": -1, "reason": "Damaged"}),
        );
        self.record_write("adjustment", ADMIN, &line, loss).await?;
        if !self.is_legacy {
            let shipping = json!([{"code": "parcel", "name": "Parcel", "price_minor": 490, "currency": "EUR"}]);
            let market = json!({"prices_include_tax": true, "tax_rate_ppm": 190_000, "shipping_methods": shipping});
            self.call(ADMIN, "PUT markets/DE", market).await?;
            self.call(ADMIN, "PUT vouchers/WELCOME", json!({"percent_off": 10, "max_uses": 5}))
                .await?;
            let size =
                |size: &str| json!({"options": {"size": size}, "sku": format!("APRON-{size}"), "price_minor": 1900});
            let apron =
                json!({"name": "Apron", "description": "", "currency": "EUR", "variants": [size("M"), size("L")]});
            self.record_write("product-apron", ADMIN, "POST products", apron)
                .await?;
        }
        Ok(Products { tea, cup, pot })
    }

    async fn create_product(&mut self, name: &str, price: i64, listed: bool) -> Result<Uuid> {
        let mut product = if self.is_legacy {
            json!({"price_cents": price, "category": "kitchen", "listed": listed})
        } else {
            let status = if listed { "published" } else { "unlisted" };
            json!({"price_minor": price, "categories": ["kitchen"], "status": status})
        };
        product["name"] = format!("Green {name}").into();
        product["description"] = "From Kyōto".into();
        product["currency"] = "EUR".into();
        product["attributes"] = json!({"colour": "green"});
        let product = id(&self
            .record_write(&format!("product-{name}"), ADMIN, "POST products", product)
            .await?)?;
        let (key, line) = (format!("restock-{name}"), format!("POST stock/{product}/restocks"));
        self.record_write(&key, ADMIN, &line, json!({"quantity": 20})).await?;
        Ok(product)
    }

    /// The request that orders a product at its current total.
    async fn checkout(&self, caller: &str, product: Uuid, quantity: u32, token: &str) -> Result<Request> {
        let lines = json!([{"product_id": product, "quantity": quantity}]);
        let mut order = json!({"lines": lines, "payment_token": token, "ship_to": address()});
        if !self.is_legacy {
            order["voucher"] = "WELCOME".into();
            order["expected_total_minor"] = 1.into();
            let rejection = self
                .api
                .send(&Request::new(caller, "POST orders", order.clone()))
                .await?;
            ensure!(rejection.body["total_minor"].is_i64(), "no total: {rejection:?}");
            order["expected_total_minor"] = rejection.body["total_minor"].clone();
        }
        Ok(Request::new(caller, "POST orders", order))
    }

    /// Places an order of Alice, and waits for its outcome.
    async fn order(&mut self, name: &str, product: Uuid, quantity: u32, token: &str) -> Result<Uuid> {
        let checkout = self.checkout(ALICE, product, quantity, token).await?;
        let order = id(&self.record(checkout.with_key(&format!("{name}-checkout"))).await?)?;
        let outcome = json!({"status": if token == PAYS { "confirmed" } else { "cancelled" }});
        self.api
            .wait_for(ALICE, &format!("GET orders/{order}"), outcome)
            .await?;
        Ok(order)
    }

    /// Takes orders to several states, and returns the one that is left open.
    async fn trade(&mut self, products: &Products) -> Result<Uuid> {
        let tea = products.tea;
        self.order("declined", tea, 1, DECLINED).await?;

        let cancelled = self.order("cancelled", tea, 1, PAYS).await?;
        self.record_write("cancel", ALICE, &format!("POST orders/{cancelled}/cancel"), Value::Null)
            .await?;
        self.wait_for_refund(cancelled).await?;

        let shipped = self.order("shipped", tea, 2, PAYS).await?;
        self.record_write("ship", ADMIN, &format!("POST orders/{shipped}/ship"), Value::Null)
            .await?;
        let payments = self
            .call(ALICE, &format!("GET payments?order_id={shipped}"), Value::Null)
            .await?;
        let line = format!("POST payments/{}/refunds", id(&payments["items"][0])?);
        let amount = if self.is_legacy { "amount_cents" } else { "amount_minor" };
        self.record_write("refund", ADMIN, &line, json!({amount: 300, "reason": "Late"}))
            .await?;
        self.wait_for_refund(shipped).await?;

        let open = self.order("open", tea, 3, PAYS).await?;
        let mut sold = 5;
        if !self.is_legacy {
            let (line, lines) = (
                format!("POST orders/{open}/cancellations"),
                json!([{"product_id": tea, "quantity": 1}]),
            );
            self.record_write("cancel-line", ADMIN, &line, json!({"lines": lines}))
                .await?;
            self.wait_for_refund(open).await?;
            sold -= 1;
        }
        let stock = json!({"on_hand": 19 - sold, "reserved": 0});
        self.api.wait_for(ADMIN, &format!("GET stock/{tea}"), stock).await?;
        self.call(
            ALICE,
            &format!("PUT cart/lines/{}", products.cup),
            json!({"quantity": 2}),
        )
        .await?;
        Ok(open)
    }

    /// Waits until the payment and, in releases that report it there, the order show a completed refund.
    async fn wait_for_refund(&self, order: Uuid) -> Result<()> {
        let (line, done) = (
            format!("GET payments?order_id={order}"),
            json!({"items": [{"refunds": [{"status": "done"}]}]}),
        );
        let payments = self.api.wait_for(ALICE, &line, done).await?;
        if !self.is_legacy {
            let refunded = json!({"refunded_minor": payments["items"][0]["refunded_minor"]});
            self.api
                .wait_for(ALICE, &format!("GET orders/{order}"), refunded)
                .await?;
        }
        Ok(())
    }

    async fn read_everything(&mut self, Products { tea, cup, .. }: &Products) -> Result<()> {
        for path in ["users/me", "users/me/addresses", "cart", "payments", "categories"] {
            self.record_read(ALICE, path).await?;
        }
        for path in [
            "products?facets=true",
            "products?q=tea&category=kitchen",
            &format!("products/{cup}"),
        ] {
            self.record_read(ALICE, path).await?;
        }
        for path in [format!("stock/{tea}"), format!("stock/{tea}/movements")] {
            self.record_read(ADMIN, &path).await?;
        }
        let orders = self.record_read(ALICE, "orders").await?;
        let fulfillments = if self.is_legacy {
            "orders/shipping"
        } else {
            "fulfillments"
        };
        self.record_read(ADMIN, &format!("{fulfillments}?status=shipped"))
            .await?;
        for order in orders["items"].as_array().context("no orders")? {
            self.record_read(ALICE, &format!("orders/{}/history", id(order)?))
                .await?;
            if order["status"] == "confirmed" {
                self.record_read(ADMIN, &format!("{fulfillments}/{}", id(order)?))
                    .await?;
            }
        }
        Ok(())
    }
}

fn address() -> Value {
    json!({"recipient": "Alice O'Neill", "line1": "Teestraße 1", "city": "Berlin", "postal_code": "10115", "country": "DE"})
}

pub fn id(object: &Value) -> Result<Uuid> {
    Ok(object["id"]
        .as_str()
        .with_context(|| format!("no ID in {object}"))?
        .parse()?)
}
