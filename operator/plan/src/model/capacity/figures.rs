//! The demand as a table, in which each figure has its formula and its source.

use super::demand::{
    ACTIVE_DAYS, ACTIVE_USER, CACHED_PRODUCT, CACHED_SECONDS, DAY, Demand, INDEXED_PRODUCT, LOGINS_PER_USER,
    ORDERS_PER_USER, PAYMENT_CALLS_PER_ORDER, PEAK_REQUESTS_PER_USER, PEAK_TO_MEAN, PEAK_TO_MEAN_ORDERS,
    POPULAR_PRODUCTS, PRODUCT_KEYS, PRODUCTS_PER_USER, QUEUED_EVENT, QUEUED_SECONDS, STREAMED_ORDER, deliveries,
};
use super::measured::{MEASURED, UNBATCHED_PER_SHARD};
use super::print::{bytes, number};
use crate::topology::sizing::tier;
use serde::Serialize;
use shop_api::spec::{Audience, Count};
use shop_contract::database::ORDERS;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Figure {
    pub name: String,
    pub value: String,
    /// With its source.
    pub formula: String,
}

pub fn figures(audience: &Audience, demand: &Demand) -> Vec<Figure> {
    let Demand {
        peak, mean, products, ..
    } = *demand;
    let mut all = Vec::new();
    let mut add = |name: &str, value, formula| {
        all.push(Figure {
            name: name.into(),
            value,
            formula,
        })
    };
    let per_user = |written: Option<Count>, factor: f64, source: &str| {
        written.map_or(format!("users × {factor} ({source})"), |_| "written".into())
    };
    let source_of = |database| match demand.places.is_apportioned(database) {
        true => "bench of catalog, assumed share",
        false => "bench",
    };
    let users = audience.daily_active_users;
    let source = users.map_or("default", |_| "written").to_owned();
    add(
        "users a day",
        number(users.unwrap_or(Audience::DEFAULT_USERS).0 as f64),
        source,
    );
    let formula = per_user(audience.orders_per_day, ORDERS_PER_USER, "assumed");
    add("orders a day", number(mean.checkouts * DAY), formula);
    let formula = "the most of users, orders and 100 × a written peak: up to 10k, 100k, 1M, 10M, above (design)".into();
    add("size", tier(audience).name(), formula);
    let formula = per_user(audience.products, PRODUCTS_PER_USER, "assumed");
    add("products", number(products), formula);
    let formula = per_user(audience.peak_requests_per_second, PEAK_REQUESTS_PER_USER, "design");
    add("requests/s, peak", number(peak.requests), formula);
    let formula = format!("peak / {PEAK_TO_MEAN} (assumed)");
    add("requests/s, mean", number(mean.requests), formula);
    let formula = format!("orders / 86,400 × {PEAK_TO_MEAN_ORDERS} (design)");
    add("checkouts/s, peak", number(peak.checkouts), formula);
    let formula = format!(
        "checkouts above {UNBATCHED_PER_SHARD} in each of {} shards, which cost less (bench)",
        peak.shards
    );
    add("batched checkouts/s, peak", number(peak.batched()), formula);
    let formula = format!("users × {LOGINS_PER_USER} / 86,400 × {PEAK_TO_MEAN} (assumed)");
    add("log-ins/s, peak", number(peak.logins), formula);
    let formula = format!("checkouts × {} (the queues' bindings)", deliveries());
    add("events/s, peak", number(peak.checkouts * deliveries()), formula);
    let formula = format!("checkouts × {PAYMENT_CALLS_PER_ORDER} (create, confirm and capture)");
    add("payment calls/s, peak", number(demand.payment_calls()), formula);
    for name in demand.places.databases() {
        let work = demand.transactions(name);
        let [request, checkout] = [work.request, peak.per_checkout(work)].map(|it| (it * 1000.0).round() / 1000.0);
        let formula = format!("requests × {request} + checkouts × {checkout} ({})", source_of(name));
        add(&format!("transactions/s, {name}"), number(peak.times(work)), formula);
    }
    let formula = format!(
        "mean requests and checkouts × {} (bench)",
        bytes(MEASURED.bytes_per_answer)
    );
    add("sent a day", bytes(demand.sent_an_hour() * 24.0), formula);
    let formula = format!(
        "min(products, requests × {CACHED_SECONDS} s) × {} (assumed)",
        bytes(CACHED_PRODUCT)
    );
    add("cached", bytes(demand.cached()), formula);
    let formula = format!(
        "events × {QUEUED_SECONDS} s without workers × {} (assumed)",
        bytes(QUEUED_EVENT)
    );
    add("queued", bytes(demand.queued()), formula);
    let formula = format!("orders × {} in the topic shop.orders (assumed)", bytes(STREAMED_ORDER));
    add("streamed a day", bytes(demand.streamed_a_day()), formula);
    let formula = format!("products × {} (assumed)", bytes(INDEXED_PRODUCT));
    add("search index", bytes(demand.indexed()), formula);
    for name in demand.places.databases() {
        let mut formula = format!("orders × {} ({})", bytes(demand.bytes_per_order(name)), source_of(name));
        formula.extend(
            audience
                .growth_percent_per_year
                .map(|percent| format!(", {percent} % more a year")),
        );
        let product = demand.places.bytes_per_product(name);
        formula.extend(product.map(|it| format!(" + products × {} (assumed)", bytes(it))));
        let by_year = [1.0, 2.0, 3.0].map(|years| bytes(demand.stored(name, years)));
        add(&format!("{name} after 1, 2, 3 years"), by_year.join(", "), formula);
    }
    for name in demand.places.databases() {
        let besides_orders = match name {
            _ if demand.places.bytes_per_product(name).is_some() => format!(
                " + products × {} of keys + {} % of products",
                bytes(PRODUCT_KEYS),
                POPULAR_PRODUCTS * 100.0
            ),
            ORDERS => format!(" + users × {}", bytes(ACTIVE_USER)),
            _ => String::new(),
        };
        let formula = format!("{ACTIVE_DAYS} days of orders{besides_orders} (assumed)");
        add(&format!("{name} working set"), bytes(demand.working_set(name)), formula);
    }
    all
}
