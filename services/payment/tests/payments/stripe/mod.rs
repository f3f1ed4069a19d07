//! Workers that call the stand-in for Stripe.

mod barrier;
mod cards;
mod keys;
mod load;
mod statements;

use crate::events::Order;
use crate::shop::{Shop, Worker, bearer};
use prometheus::Registry;
use serde_json::Value;
use shop_contract::api::Role;
use shop_kit_config::Secret;
use shop_kit_testshards::TIMEOUT;
use shop_payment::provider::{KeyStatus, Providers, Stripe, StripeSettings};
use shop_stories::stripe::{self, KEY};
use std::fmt::Debug;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};
use uuid::Uuid;

const VISA: &str = "pm_card_visa";

struct Scene {
    shop: Shop,
    stripe: stripe::Stripe,
}

impl Scene {
    async fn start() -> Self {
        let (shop, stripe) = tokio::join!(Shop::start(), stripe::Stripe::start(Ipv4Addr::LOCALHOST.into()));
        stripe.account().is_reliable = true;
        Self { shop, stripe }
    }

    fn worker(&self) -> Worker<Providers> {
        self.worker_with(KEY, 100, &Registry::new())
    }

    fn worker_with(&self, key: &str, rate: u32, registry: &Registry) -> Worker<Providers> {
        let settings = StripeSettings {
            url: self.stripe.url.clone(),
            key: Secret::new(key),
            publishable_key: Some("pk_test_stories".to_owned()),
            calls_per_second: rate.try_into().unwrap(),
        };
        let stripe = Stripe::new(settings, self.shop.databases.clone(), KeyStatus::new(registry).unwrap()).unwrap();
        let call_settings = stripe.call_settings();
        let providers = Providers {
            test: self.shop.provider(),
            stripe: Some(stripe),
            is_rehearsal: false,
        };
        self.shop.worker_with(providers, call_settings).with_provider_jobs()
    }

    /// Returns a paid order and its PaymentIntent.
    async fn buy(&self, worker: &Worker<Providers>) -> (Order, String) {
        let order = Order::new(VISA);
        worker.handle(&[order.placed(), order.claimed()]).await;
        self.shop.until(order.id, "captured").await;
        (order, self.shown(order).await["reference"].as_str().unwrap().to_owned())
    }

    /// The payment as support sees it.
    async fn shown(&self, order: Order) -> Value {
        self.shown_to(&support(), order).await
    }

    async fn shown_to(&self, bearer: &str, order: Order) -> Value {
        let path = format!("/api/v1/payments?order_id={}", order.id);
        self.shop.get(bearer, &path).await.body["items"][0].take()
    }

    /// The payloads of the order's events of one kind.
    async fn published(&self, order: Order, kind: &str) -> Vec<Value> {
        let events = self.shop.events(order.id).await.into_iter();
        events.filter(|event| event.0 == kind).map(|event| event.1).collect()
    }

    fn calls_with(&self, text: &str) -> usize {
        self.stripe
            .account()
            .calls
            .iter()
            .filter(|call| call.contains(text))
            .count()
    }
}

const SUPPORT: Uuid = Uuid::from_u128(1);

fn support() -> String {
    bearer(SUPPORT, Role::Support)
}

async fn until<T: Debug>(look: impl AsyncFn() -> T, is_wanted: impl Fn(&T) -> bool) -> T {
    let begun = Instant::now();
    loop {
        let seen = look().await;
        if is_wanted(&seen) {
            return seen;
        }
        assert!(begun.elapsed() < TIMEOUT, "last seen: {seen:?}");
        tokio::time::sleep(Duration::from_millis(25)).await;
    }
}
