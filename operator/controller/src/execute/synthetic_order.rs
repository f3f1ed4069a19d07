//! The task `PlaceSyntheticOrder`: in every shard of `orders` a synthetic customer places an order through the gateway, pays
//! with a test token and sees it confirmed, which takes the workers of payment, inventory and order. Asks no datastore
//! itself and decides nothing: what came of it is remembered for the plan. A failure names the tier at fault.

use super::stalled::why_stalled;
use crate::cache::ShopKey;
use crate::context::Context;
use crate::memory::Shared;
use futures::{StreamExt, TryStreamExt, stream};
use shop_client::payment_token::PAYS;
use shop_client::synthetic::customer_of;
use shop_client::{Client, Error};
use shop_contract::api::OrderStatus;
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_contract::service::{self, BuiltIn};
use shop_contract::shard_map::ShardMap;
use shop_kit_tls::{http_client, scheme};
use shop_plan::observed::SyntheticOrder;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A first failure after successes is checked once more before anybody is told.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// From placing an order to its being paid and confirmed.
const CONFIRMED_WITHIN: Duration = Duration::from_secs(20);
/// One request of a synthetic order: longer than a service waits for another tier, which its answer names.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(8);
/// Shards that are tested side by side: 256 have to fit into the time of one task.
const PARALLEL_SHARDS: usize = 8;

/// What the task says.
pub struct Wanted<'a> {
    pub gateway: &'a str,
    pub key: String,

    pub generation: i64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub tier: String,
    pub message: String,
}

pub async fn place(
    context: &Context,
    key: &ShopKey,
    memory: &Shared,
    wanted: Wanted<'_>,
    map: Option<&ShardMap>,
) -> Result<String, String> {
    let map = map.ok_or("the shard map is not published yet")?;
    let tls = memory.lock().certificates.tls.clone();
    let http = http_client(tls.as_ref()).timeout(REQUEST_TIMEOUT).build();
    let url = format!("{}://{}", scheme(tls.as_ref()), wanted.gateway);
    let shop = Client::new(http.map_err(|error| error.to_string())?, &url);
    let shop = shop
        .with_response_limit(shop_client::SYNTHETIC_RESPONSE_LIMIT)
        .with_synthetic_key(&wanted.key);
    let started = Instant::now();
    let mut result = order_in_each(&shop, map, &wanted).await;
    let succeeded_before = memory.lock().synthetic_order.as_ref().is_none_or(|last| last.succeeded);
    if result.is_err() && succeeded_before {
        tokio::time::sleep(RETRY_DELAY).await;
        result = order_in_each(&shop, map, &wanted).await;
    }
    let (namespace, name) = (key.namespace.as_str(), key.name.as_str());
    let (orders, seconds) = (
        &context.metrics.synthetic_orders,
        &context.metrics.synthetic_order_seconds,
    );
    let tier = result.as_ref().err().map(|failure| failure.tier.as_str());
    context.metrics.failing_tier(namespace, name, tier);
    for (outcome, ended_so) in [("succeeded", result.is_ok()), ("failed", result.is_err())] {
        orders.add([namespace, name], &[outcome], ended_so.into());
    }
    seconds.set([namespace, name], [([], started.elapsed().as_secs_f64())]);
    let last = SyntheticOrder {
        at: jiff::Timestamp::now().to_string(),
        generation: wanted.generation,
        succeeded: result.is_ok(),
        tier: result.as_ref().err().map(|failure| failure.tier.clone()),
        message: result.clone().unwrap_or_else(|failure| failure.message),
    };
    let mut memory = memory.lock();
    memory.synthetic_order = Some(last);
    memory.synthetic_order_at = Some(Instant::now());
    result.map_err(|failure| format!("{}: {}", failure.tier, failure.message))
}

/// The first failure, by the order of the shards, ends it.
async fn order_in_each(shop: &Client, map: &ShardMap, wanted: &Wanted<'_>) -> Result<String, Failure> {
    let order = |shard: u16| order_in(shop, map, &wanted.key, shard);
    let orders: Vec<_> = map.shards.iter().map(|it| it.index).map(order).collect();
    let told: Vec<String> = stream::iter(orders).buffered(PARALLEL_SHARDS).try_collect().await?;
    Ok(told.last().cloned().unwrap_or_default())
}

async fn order_in(shop: &Client, map: &ShardMap, key: &str, shard: u16) -> Result<String, Failure> {
    let in_shard = |message: String| Failure {
        tier: format!("postgres/orders/{shard}"),
        message,
    };
    let customer = customer_of(map, shard, key);
    let customer = customer.ok_or_else(|| in_shard("the shard map assigns no bucket to this shard".to_owned()))?;
    let shop = shop.as_synthetic(&customer).await?;
    let started = Instant::now();
    let order = shop.buy(SYNTHETIC_PRODUCT, PAYS).await?;
    // Services hear of a move first.
    if order.shard != shard && map.shards.iter().any(|it| it.index == order.shard) {
        let message = format!("order {} is in shard {}, expected {shard}", order.id, order.shard);
        return Err(in_shard(message));
    }
    let placed = started.elapsed().as_millis();
    confirmed(&shop, order.id).await?;
    let confirmed = started.elapsed().as_millis();
    Ok(format!(
        "order {} in shard {shard}: placed in {placed} ms, confirmed after {confirmed} ms",
        order.id
    ))
}

async fn confirmed(shop: &Client, order: Uuid) -> Result<(), Failure> {
    let order = shop.wait_for_order(order, CONFIRMED_WITHIN).await?;
    let payment = match order.status {
        OrderStatus::Confirmed | OrderStatus::Packing | OrderStatus::Shipped | OrderStatus::Delivered => return Ok(()),
        OrderStatus::Placed => shop.payment_of(order.id).await?.map(|payment| payment.status),
        OrderStatus::Cancelled => None,
    };
    Err(why_stalled(&order, payment, CONFIRMED_WITHIN))
}

/// No answer at all is the gateway's fault; an error that names no tier is that of the service asked.
impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let serves = |service: &&BuiltIn| service.routes.iter().any(|route| error.path.starts_with(route));
        let service = service::ALL.iter().find(serves).filter(|_| error.status.is_some());
        let asked = service.map_or("gateway".to_owned(), |service| format!("service/{}", service.name));
        Self {
            tier: error.tier().map_or(asked, str::to_owned),
            message: match error.status {
                Some(_) => error.reason(),
                None => format!("{}, while requesting {}", error.reason(), error.path),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use shop_client::StatusCode;

    async fn failure(body: &'static str) -> Failure {
        let router = Router::new().fallback(move || async move { (StatusCode::SERVICE_UNAVAILABLE, body) });
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let gateway = format!("http://{}", listener.local_addr().expect("an address"));
        tokio::spawn(async move { axum::serve(listener, router).await });
        let http = shop_kit_tls::plain_http_client();
        let answer = Client::new(http, &gateway).log_in("a@example.com", "secret").await;
        answer.expect_err("it is never available").into()
    }

    #[tokio::test]
    async fn a_problem_names_its_tier_and_plain_text_blames_the_service_asked() {
        let problem = r#"{"type":"about:blank","title":"Unavailable","status":503,"tier":"postgres/orders/1","detail":"no primary"}"#;
        let expected = |tier: &str, message: &str| Failure {
            tier: tier.to_owned(),
            message: format!("503 Service Unavailable: {message}"),
        };
        assert_eq!(failure(problem).await, expected("postgres/orders/1", "no primary"));
        // What Envoy answers when it has no healthy backend.
        let text = "no healthy upstream";
        assert_eq!(failure(text).await, expected("service/user", text));
    }
}
