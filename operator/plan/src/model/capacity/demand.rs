//! Audience → what customers ask of the shop in a second, and what they leave behind in a year.

use super::measured::{self, MEASURED, Work};
use super::print::{bytes, number};
use crate::topology::sizing::tier;
use serde::Serialize;
use shop_api::spec::{Audience, Count};
use shop_contract::database::{self, CATALOG};
use shop_contract::event::{
    ORDER_CONFIRMED, ORDER_PLACED, PAYMENT_AUTHORIZED, PAYMENT_CAPTURED, QUEUES, STOCK_CLAIMED,
};

const DAY: f64 = 86_400.0;
pub const DAYS_A_YEAR: f64 = 365.0;

// Of the reference design, see docs/capacity.md.
const PEAK_REQUESTS_PER_USER: f64 = 0.0007;
const PEAK_TO_MEAN_ORDERS: f64 = 10.0;

// Assumed.
const PEAK_TO_MEAN: f64 = 3.0;
const ORDERS_PER_USER: f64 = 0.03;
const LOGINS_PER_USER: f64 = 0.1;
const PRODUCTS_PER_USER: f64 = 0.1;
const STORED_PRODUCT: f64 = 8192.0;
const CACHED_PRODUCT: f64 = 2048.0;
const QUEUED_EVENT: f64 = 1024.0;

/// For how long `product` keeps an entry in Redis.
const CACHED_SECONDS: f64 = 300.0;
/// For how long all workers may be away at the peak.
const QUEUED_SECONDS: f64 = 3600.0;
/// Percent of its request that a pod is meant to use at the peak.
pub const TARGET_PERCENT: u16 = 70;
/// A volume is half full after so many years; the rest is for WAL, vacuum and rebuilt indexes.
pub const YEARS: f64 = 2.0;

/// A second's.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    pub requests: f64,
    pub checkouts: f64,
    pub logins: f64,
}

#[derive(Clone, Copy, Debug)]
pub struct Demand {
    pub peak: Load,
    pub mean: Load,
    products: f64,
    /// The natural logarithm of a year's factor.
    growth: f64,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Figure {
    pub name: String,
    pub value: String,
    /// With its source.
    pub formula: String,
}

impl Load {
    /// Of CPU this gives millicores.
    pub fn times(self, work: Work) -> f64 {
        self.requests * work.request + self.checkouts * work.checkout + self.logins * work.login
    }

    /// How many pods of a part it takes if each uses so many millicores.
    pub fn pods(self, part: &str, each: u64) -> u16 {
        let work = measured::cpu(part);
        (self.times(work) / (each as f64 - work.rest).max(1.0)).ceil() as u16
    }
}

impl Demand {
    pub fn of(audience: &Audience) -> Self {
        let users = audience.daily_active_users.unwrap_or(Audience::DEFAULT_USERS).0 as f64;
        let or = |written: Option<Count>, per_user: f64| written.map_or(users * per_user, |count| count.0 as f64);
        let requests = or(audience.peak_requests_per_second, PEAK_REQUESTS_PER_USER);
        let mean = Load {
            requests: requests / PEAK_TO_MEAN,
            checkouts: or(audience.orders_per_day, ORDERS_PER_USER) / DAY,
            logins: users * LOGINS_PER_USER / DAY,
        };
        Self {
            peak: Load {
                requests,
                checkouts: mean.checkouts * PEAK_TO_MEAN_ORDERS,
                logins: mean.logins * PEAK_TO_MEAN,
            },
            mean,
            products: or(audience.products, PRODUCTS_PER_USER),
            growth: (f64::from(audience.growth_percent_per_year.unwrap_or_default()) / 100.0).ln_1p(),
        }
    }

    /// The millicores that each of so many pods should request, in steps: a slightly larger audience should restart nothing.
    pub fn request(&self, part: &str, pods: u16) -> u64 {
        let work = measured::cpu(part);
        let used = work.rest + self.peak.times(work) / f64::from(pods.max(1));
        let exact = (used * 100.0 / f64::from(TARGET_PERCENT)).ceil().min(1e9) as u64;
        let steps = [50, 100, 250, 500].into_iter().find(|step| exact <= *step);
        steps.unwrap_or(exact.next_multiple_of(1000))
    }

    /// Bytes in all shards of a database that began without orders.
    pub fn stored(&self, database: &str, years: f64) -> f64 {
        let as_now = if self.growth > 0.0 {
            (self.growth * years).exp_m1() / self.growth
        } else {
            years
        };
        let products = if database == CATALOG {
            self.products * STORED_PRODUCT
        } else {
            0.0
        };
        products + self.stored_a_day(database) * DAYS_A_YEAR * as_now
    }

    pub fn stored_a_day(&self, database: &str) -> f64 {
        self.mean.checkouts * DAY * MEASURED.bytes_per_order[database]
    }

    pub fn days_to_fill(&self, database: &str, bytes: f64) -> f64 {
        let as_now = bytes.max(0.0) / self.stored_a_day(database) / DAYS_A_YEAR;
        DAYS_A_YEAR
            * if self.growth > 0.0 {
                (as_now * self.growth).ln_1p() / self.growth
            } else {
                as_now
            }
    }

    /// `None`: never.
    pub fn days_to_grow(&self, from: f64, beyond: f64) -> Option<f64> {
        let days = DAYS_A_YEAR * (beyond / from).ln() / self.growth;
        if from > beyond {
            Some(0.0)
        } else {
            days.is_finite().then_some(days)
        }
    }

    /// Bytes in Redis, if every request asked for another product.
    pub fn cached(&self) -> f64 {
        self.products.min(self.peak.requests * CACHED_SECONDS) * CACHED_PRODUCT
    }

    /// Bytes on each node of RabbitMQ.
    pub fn queued(&self) -> f64 {
        self.peak.checkouts * deliveries() * QUEUED_SECONDS * QUEUED_EVENT
    }

    /// Bytes to customers.
    pub fn sent_an_hour(&self) -> f64 {
        (self.mean.requests + self.mean.checkouts) * 3600.0 * MEASURED.bytes_per_answer
    }
}

/// Of one order's events.
fn deliveries() -> f64 {
    let events = [
        ORDER_PLACED,
        PAYMENT_AUTHORIZED,
        STOCK_CLAIMED,
        PAYMENT_CAPTURED,
        ORDER_CONFIRMED,
    ];
    let bindings = QUEUES.iter().flat_map(|queue| queue.routing_keys);
    bindings.filter(|key| events.contains(key)).count() as f64
}

pub fn figures(audience: &Audience) -> Vec<Figure> {
    let demand @ Demand {
        peak, mean, products, ..
    } = Demand::of(audience);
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
    let formula = format!("users × {LOGINS_PER_USER} / 86,400 × {PEAK_TO_MEAN} (assumed)");
    add("log-ins/s, peak", number(peak.logins), formula);
    let formula = format!("checkouts × {} (the queues' bindings)", deliveries());
    add("events/s, peak", number(peak.checkouts * deliveries()), formula);
    for (name, work) in &MEASURED.transactions {
        let formula = format!("requests × {} + checkouts × {} (bench)", work.request, work.checkout);
        add(&format!("transactions/s, {name}"), number(peak.times(*work)), formula);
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
    for name in database::ALL {
        let mut formula = format!("orders × {} (bench)", bytes(MEASURED.bytes_per_order[name]));
        formula.extend(
            audience
                .growth_percent_per_year
                .map(|percent| format!(", {percent} % more a year")),
        );
        formula.extend((name == CATALOG).then(|| format!(" + products × {} (assumed)", bytes(STORED_PRODUCT))));
        let by_year = [1.0, 2.0, 3.0].map(|years| bytes(demand.stored(name, years)));
        add(&format!("{name} after 1, 2, 3 years"), by_year.join(", "), formula);
    }
    all
}
