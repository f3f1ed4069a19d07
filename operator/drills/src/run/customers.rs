//! A synthetic customer in each shard, who orders at a fixed rate whatever the shop does, and reads it all back in the end.
//! They call the gateway's pods as a load balancer would, which leaves out one that does not answer.
//! While a region is lost, they order through the gateways of both regions, as customers do until DNS has changed.

use super::history::{Checkout, Failure};
use super::journal::Journal;
use crate::world::{Access, World};
use anyhow::{Context as _, Result, ensure};
use futures::{StreamExt, TryStreamExt, stream};
use serde::de::DeserializeOwned;
use shop_api::drill::Books;
use shop_client::payment_token::PAYS;
use shop_client::synthetic::customer_of;
use shop_client::{Client, Error, one_piece};
use shop_contract::api::payment::{Payment, PaymentStatus};
use shop_contract::api::{ORDERS, Order, OrderStatus, PAYMENTS, Page};
use shop_contract::port::{GATEWAY, GATEWAY_TLS};
use shop_contract::probe::SYNTHETIC_PRODUCT;
use shop_kit_tls::{Tls, http_client, public_http_builder, scheme};
use shop_plan::component::gateway;
use shop_plan::{names, pod};
use shop_workload::open_loop;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use uuid::Uuid;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
const LEFT_OUT_FOR: Duration = Duration::from_secs(5);
/// In bytes. The largest response is a page of 100 orders, each with less than a kilobyte.
const RESPONSE_LIMIT: usize = 1 << 20;
/// Requests beside the measurement.
const AT_ONCE: usize = 4;

pub struct Customers {
    journal: Arc<Journal>,
    tls: Option<Tls>,
    gateways: Mutex<BTreeMap<IpAddr, Gateway>>,
    /// The URL of the other region's gateway, and a client for it.
    other_region: Option<(String, reqwest::Client)>,
    each: BTreeMap<u16, Client>,
    /// Orders of earlier runs.
    earlier: HashSet<Uuid>,
}

enum Route {
    /// To one pod of this region's gateway.
    Pod(IpAddr, reqwest::Client),
    /// To the other region's gateway at this URL.
    OtherRegion(String, reqwest::Client),
}

struct Gateway {
    http: reqwest::Client,
    silent_at: Option<Instant>,
}

/// What is wrong with the orders, and the IDs of those that are missing.
pub struct Audit {
    pub books: Books,
    pub lost: Vec<Uuid>,
}

impl Route {
    fn of(&self, customer: &Client) -> Client {
        match self {
            Self::Pod(_, http) => customer.through(http),
            Self::OtherRegion(url, http) => customer.through(http).at(url),
        }
    }

    fn pod(&self) -> Option<IpAddr> {
        match self {
            Self::Pod(address, _) => Some(*address),
            Self::OtherRegion(..) => None,
        }
    }
}

impl Customers {
    pub async fn log_in(
        journal: &Arc<Journal>,
        world: &World,
        access: &Access,
        other_gateway: Option<String>,
    ) -> Result<Self> {
        let other_region = match other_gateway {
            Some(url) => Some((url, public_http_builder("")?.timeout(ANSWER_TIMEOUT).build()?)),
            None => None,
        };
        let (tls, key) = (access.tls.clone(), &access.synthetic_key);
        let mut all = Self {
            journal: journal.clone(),
            tls,
            gateways: Mutex::default(),
            other_region,
            each: BTreeMap::new(),
            earlier: HashSet::new(),
        };
        all.find_gateways(world)?;
        ensure!(all.gateway(0).is_some(), "no pod of the gateway is ready");
        let port = if all.tls.is_some() { GATEWAY_TLS } else { GATEWAY };
        let url = format!("{}://{}:{port}", scheme(all.tls.as_ref()), host(world));
        let shop = Client::new(shop_kit_tls::plain_http_client(), &url);
        let shop = shop.with_response_limit(RESPONSE_LIMIT).with_synthetic_key(key);
        for shard in access.shard_map.shards.iter().map(|shard| shard.index) {
            // Others than the operator's, whose orders would count as doubled.
            let customer = customer_of(&access.shard_map, shard, &format!("{key}/drill"));
            let customer = customer.with_context(|| format!("shard {shard} has no customers"))?;
            let client = all.route(0).of(&shop).as_synthetic(&customer).await?;
            all.each.insert(shard, client);
            let earlier: Vec<Order> = all.read(shard, ORDERS).await?;
            all.earlier.extend(earlier.iter().map(|order| order.id));
            journal.history().successes.insert(words(shard), Vec::new());
        }
        Ok(all)
    }

    pub fn find_gateways(&self, world: &World) -> Result<()> {
        let ready = world.part(gateway::NAME).filter(|pod| pod::is_ready(pod));
        let addresses = Vec::from_iter(ready.filter_map(|pod| pod::ip(pod)?.parse::<IpAddr>().ok()));
        let mut gateways = self.gateways.lock().unwrap_or_else(PoisonError::into_inner);
        gateways.retain(|address, _| addresses.is_empty() || addresses.contains(address));
        for address in addresses {
            if let std::collections::btree_map::Entry::Vacant(new) = gateways.entry(address) {
                let http = http_client(self.tls.as_ref()).resolve(&host(world), SocketAddr::new(address, 0));
                let http = http.connect_timeout(CONNECT_TIMEOUT).timeout(ANSWER_TIMEOUT).build()?;
                new.insert(Gateway { http, silent_at: None });
            }
        }
        Ok(())
    }

    fn gateway(&self, turn: usize) -> Option<Route> {
        let gateways = self.gateways.lock().unwrap_or_else(PoisonError::into_inner);
        let answers = |gateway: &Gateway| gateway.silent_at.is_none_or(|at| at.elapsed() > LEFT_OUT_FOR);
        let has_choice = gateways.values().any(answers);
        let able = Vec::from_iter(gateways.iter().filter(|(_, gateway)| answers(gateway) || !has_choice));
        let (address, gateway) = able.get(turn % able.len().max(1))?;
        Some(Route::Pod(**address, gateway.http.clone()))
    }

    fn route(&self, turn: usize) -> Route {
        self.gateway(turn)
            .expect("the last gateways stay until there are others")
    }

    /// After the loss of this region, only the other has all orders.
    fn surviving_route(&self, turn: usize) -> Route {
        match self.other_region.clone() {
            Some((url, http)) => Route::OtherRegion(url, http),
            None => self.route(turn),
        }
    }

    async fn call<T, F>(&self, shard: u16, route: Route, request: impl FnOnce(Client) -> F) -> Result<T, Error>
    where
        F: Future<Output = Result<T, Error>>,
    {
        let answer = request(route.of(&self.each[&shard])).await;
        let is_silent = answer.as_ref().is_err_and(|error| error.status.is_none());
        if let Some(address) = route.pod().filter(|_| is_silent) {
            let mut gateways = self.gateways.lock().unwrap_or_else(PoisonError::into_inner);
            gateways
                .entry(address)
                .and_modify(|gateway| gateway.silent_at = Some(Instant::now()));
        }
        answer
    }

    async fn place(&self, Checkout { shard, key, .. }: Checkout, route: Route) -> Result<Uuid, Error> {
        let order = one_piece(SYNTHETIC_PRODUCT, PAYS);
        let placed = self.call(shard, route, |shop| async move { shop.place_order(&order, key).await });
        Ok(placed.await?.id)
    }

    /// Until it is dropped. Nothing is tried again meanwhile, which would add to an overload.
    pub async fn order(self: Arc<Self>, per_second: u16) {
        let shards = Vec::from_iter(self.each.keys().copied());
        let regions = 1 + usize::from(self.other_region.is_some());
        let period = Duration::from_secs(1) / (u32::from(per_second) * (shards.len() * regions) as u32);
        let request = move |number: usize| {
            let (shard, turn) = (shards[number % shards.len()], number / shards.len());
            let through_other_region = turn % regions == 1;
            let checkout = Checkout {
                shard,
                key: Uuid::now_v7(),
                order: None,
                begun: self.journal.now(),
                failure: None,
                through_other_region,
            };
            self.journal.history().checkouts.push(checkout.clone());
            let route = if through_other_region {
                self.surviving_route(turn)
            } else {
                self.route(turn / regions)
            };
            let all = self.clone();
            async move {
                let (gateway, placed) = (route.pod(), all.place(checkout, route).await);
                let (mut history, now) = (all.journal.history(), all.journal.now());
                let checkout = &mut history.checkouts[number];
                match placed {
                    Ok(order) => {
                        checkout.order = Some(order);
                        history.successes.entry(words(shard)).or_default().push(now);
                    }
                    Err(error) => {
                        checkout.failure = Some(match error.status {
                            None => gateway.map_or(Failure::Unavailable, Failure::NoAnswer),
                            Some(_) if error.may_have_succeeded() => Failure::Unavailable,
                            Some(_) => Failure::Declined,
                        });
                        history.last_failure = Some(error.to_string());
                    }
                }
            }
        };
        open_loop::until_dropped(period, request).await;
    }

    /// Checkouts whose outcome is not known are repeated under their key first, as a customer's browser would.
    pub async fn audit(&self) -> Result<Audit> {
        let checkouts = self.journal.history().checkouts.clone();
        let open = checkouts
            .into_iter()
            .enumerate()
            .filter(|(_, it)| it.order.is_none() && it.failure != Some(Failure::Declined));
        let repeated = stream::iter(open).map(|(number, checkout)| async move {
            let order = self.place(checkout, self.surviving_route(number)).await?;
            self.journal.history().checkouts[number].order = Some(order);
            anyhow::Ok(())
        });
        repeated.buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        let (mut orders, mut payments) = (Vec::<Order>::new(), Vec::new());
        for shard in self.each.keys().copied() {
            orders.extend(self.read(shard, ORDERS).await?);
            payments.extend(self.read(shard, PAYMENTS).await?);
        }
        orders.retain(|order| !self.earlier.contains(&order.id));
        let acknowledged = Vec::from_iter(self.journal.history().checkouts.iter().filter_map(|it| it.order));
        Ok(compare(&acknowledged, &orders, &payments))
    }

    async fn read<T: DeserializeOwned>(&self, shard: u16, path: &str) -> Result<Vec<T>, Error> {
        let (mut all, mut cursor) = (Vec::new(), String::new());
        loop {
            let path = format!("{path}?limit=100{cursor}");
            let page: Page<T> = self
                .call(
                    shard,
                    self.surviving_route(0),
                    |shop| async move { shop.get(path).await },
                )
                .await?;
            all.extend(page.items);
            let Some(next) = page.next_cursor else { return Ok(all) };
            cursor = format!("&cursor={next}");
        }
    }
}

fn host(world: &World) -> String {
    names::host(&world.namespace, &names::gateway(&world.name))
}

fn words(shard: u16) -> String {
    format!("checkouts in shard {shard}")
}

fn compare(acknowledged: &[Uuid], orders: &[Order], payments: &[Payment]) -> Audit {
    let mut paid = HashMap::<Uuid, Vec<i64>>::new();
    for payment in payments
        .iter()
        .filter(|payment| payment.status == PaymentStatus::Captured)
    {
        paid.entry(payment.order_id).or_default().push(payment.amount_minor);
    }
    let is_paid = |order: &&Order| {
        order.status == OrderStatus::Confirmed && paid.get(&order.id) == Some(&vec![order.total_minor])
    };
    let mut unclaimed = HashSet::<Uuid>::from_iter(orders.iter().map(|order| order.id));
    let lost = Vec::from_iter(acknowledged.iter().copied().filter(|id| !unclaimed.remove(id)));
    let books = Books {
        lost_orders: lost.len() as u32,
        doubled_orders: unclaimed.len() as u32,
        unpaid_orders: (orders.len() - orders.iter().filter(is_paid).count()) as u32,
    };
    Audit { books, lost }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{from_value, json};

    #[test]
    fn each_checkout_has_one_order_and_each_order_one_payment() {
        let books = |acknowledged: &[u128], orders: &[u128], payments: &[(u128, i64)]| {
            let (id, nil) = (Uuid::from_u128, Uuid::nil());
            let order = |number: &u128| {
                json!({"id": id(*number), "user_id": nil, "status": "confirmed", "total_minor": 100,
                "currency": "EUR", "shard": 0, "lines": [], "created_at": ""})
            };
            let payment = |(order, amount): &(u128, i64)| {
                json!({"id": nil, "order_id": id(*order), "user_id": nil, "status": "captured",
                "amount_minor": amount, "refunded_minor": 0, "currency": "EUR", "refunds": [], "created_at": ""})
            };
            let orders: Vec<_> = from_value(orders.iter().map(order).collect()).unwrap();
            let payments: Vec<_> = from_value(payments.iter().map(payment).collect()).unwrap();
            let found = compare(
                &Vec::from_iter(acknowledged.iter().copied().map(id)),
                &orders,
                &payments,
            )
            .books;
            [found.lost_orders, found.doubled_orders, found.unpaid_orders]
        };
        assert_eq!(books(&[1, 2], &[2, 1], &[(1, 100), (2, 100)]), [0, 0, 0]);
        assert_eq!(books(&[1, 2], &[1, 3], &[(1, 100), (3, 100)]), [1, 1, 0]);
        assert_eq!(books(&[1, 2, 3], &[1, 2, 3], &[(1, 100), (1, 100), (2, 99)]), [0, 0, 3]);
    }
}
