//! What people do in a shop that has a mail server and Stripe, through its public API. The stories are played against one process in
//! every test run, and in the soak against a cluster, whose shard fails over at each story's turning point.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod accounts;
mod fulfillment;
mod mail;
mod payments;
mod person;
mod stand_in;
pub mod stripe;

pub use mail::MailServer;
pub use person::{Person, checkout, id, refused, status};
pub use stand_in::StandIn;

use futures::future::LocalBoxFuture;
use serde_json::{Value, json};
use std::fmt::Debug;
use std::time::{Duration, Instant};
use uuid::Uuid;

pub const PASSWORD: &str = "correct horse battery";
pub const STOREFRONT: &str = "https://tea.example";
const TIMEOUT: Duration = Duration::from_secs(120);
const VISA: &str = "pm_card_visa";

pub struct Stage<'a> {
    pub nobody: Person,
    pub admin: Person,
    pub mails: &'a MailServer,
    pub stripe: &'a stripe::Stripe,
    pub turning_point: &'a dyn Fn() -> LocalBoxFuture<'a, ()>,
}

/// Registers with a new address, and logs in.
pub async fn customer(nobody: &Person) -> (Person, String) {
    let email = format!("{}@example.com", Uuid::new_v4().simple());
    (register(nobody, &email).await, email)
}

async fn register(nobody: &Person, email: &str) -> Person {
    nobody
        .does(
            "POST users",
            json!({"email": email, "name": "Ada", "password": PASSWORD}),
            json!({}),
        )
        .await;
    log_in(nobody, email, PASSWORD).await
}

pub async fn log_in(nobody: &Person, email: &str, password: &str) -> Person {
    nobody
        .becomes("POST sessions", json!({"email": email, "password": password}))
        .await
}

fn units(product: Uuid, quantity: u32) -> Value {
    json!([{"product_id": product, "quantity": quantity}])
}

impl Stage<'_> {
    /// Three of a new product, of which there are ten at 10 euros each. Returns the order and the product.
    async fn order(&self, customer: &Person, token: &str, outcome: Value) -> (Uuid, Uuid) {
        let cup = json!({"name": "Cup", "description": "", "price_minor": 1000, "currency": "EUR"});
        let cup = id(&self.admin.does("POST products", cup, json!({})).await);
        self.admin
            .does(
                &format!("POST stock/{cup}/restocks"),
                json!({"quantity": 10}),
                json!({}),
            )
            .await;
        let body = checkout(3000, json!({"lines": units(cup, 3), "payment_token": token}));
        let order = id(&customer.does("POST orders", body, json!({})).await);
        customer.sees(&format!("orders/{order}"), outcome).await;
        (order, cup)
    }

    async fn buy(&self, customer: &Person) -> (Uuid, Uuid) {
        self.order(customer, VISA, json!({"status": "confirmed"})).await
    }
}

async fn payment(reader: &Person, order: Uuid, expected: Value) -> Value {
    reader
        .sees(&format!("payments?order_id={order}"), json!({"items": [expected]}))
        .await["items"][0]
        .take()
}

async fn until<T: Debug>(what: &str, look: impl AsyncFn() -> T, is_wanted: impl Fn(&T) -> bool) -> T {
    let begun = Instant::now();
    loop {
        let seen = look().await;
        if is_wanted(&seen) {
            return seen;
        }
        assert!(begun.elapsed() < TIMEOUT, "never: {what}\n but: {seen:?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// They may be played at the same time. Together they sell for 240 euros, and refund 124.
pub fn all<'a>(stage: &'a Stage<'_>) -> [LocalBoxFuture<'a, ()>; 7] {
    [
        Box::pin(accounts::forgot_password(stage)),
        Box::pin(accounts::guest_registers_and_leaves(stage)),
        Box::pin(payments::card_asks_for_authentication(stage)),
        Box::pin(payments::dispute(stage)),
        Box::pin(payments::refund_in_the_dashboard(stage)),
        Box::pin(fulfillment::partial_shipment(stage)),
        Box::pin(fulfillment::goods_come_back(stage)),
    ]
}
