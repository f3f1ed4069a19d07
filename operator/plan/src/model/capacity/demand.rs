//! Audience → what customers ask of the shop in a second, and what they leave behind in a year.

use super::measured::{self, MEASURED, Measured, UNBATCHED_PER_SHARD, Work};
use super::part;
use super::placement::{Place, Places};
use crate::transfer::Subject;
use shop_api::ShopDeploymentSpec;
use shop_api::spec::{Audience, Count};
use shop_contract::database::ORDERS;
use shop_contract::event::{
    ORDER_CONFIRMED, ORDER_PLACED, PAYMENT_AUTHORIZED, PAYMENT_CAPTURED, QUEUES, STOCK_CLAIMED,
};

pub(super) const DAY: f64 = 86_400.0;
pub const DAYS_A_YEAR: f64 = 365.0;

// Of the reference design, see docs/capacity.md.
pub(super) const PEAK_REQUESTS_PER_USER: f64 = 0.0007;
pub(super) const PEAK_TO_MEAN_ORDERS: f64 = 10.0;

// Assumed.
pub(super) const PEAK_TO_MEAN: f64 = 3.0;
pub(super) const ORDERS_PER_USER: f64 = 0.03;
pub(super) const LOGINS_PER_USER: f64 = 0.1;
pub(super) const PRODUCTS_PER_USER: f64 = 0.1;
pub(super) const CACHED_PRODUCT: f64 = 2048.0;
pub(super) const QUEUED_EVENT: f64 = 1024.0;
/// All events of an order in the topic `shop.orders`.
pub(super) const STREAMED_ORDER: f64 = 1024.0;
pub(super) const INDEXED_PRODUCT: f64 = 2048.0;
/// The working set has the primary keys of every product and its stock, the rows of some products, the account, session and
/// cart of every daily user, and the orders of the last days.
pub(super) const PRODUCT_KEYS: f64 = 64.0;
pub(super) const POPULAR_PRODUCTS: f64 = 0.01;
pub(super) const ACTIVE_USER: f64 = 2048.0;
pub(super) const ACTIVE_DAYS: f64 = 3.0;

/// An order's PaymentIntent is created, confirmed and captured.
pub(super) const PAYMENT_CALLS_PER_ORDER: f64 = 3.0;

/// For how long `product` keeps an entry in Redis.
pub(super) const CACHED_SECONDS: f64 = 300.0;
/// For how long all workers may be away at the peak.
pub(super) const QUEUED_SECONDS: f64 = 3600.0;
/// Percent of its request that a pod is meant to use at the peak.
pub const TARGET_PERCENT: u16 = 70;
/// A volume is half full after so many years; the rest is for WAL, vacuum and rebuilt indexes.
pub const YEARS: f64 = 2.0;

/// A second's.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Load {
    pub requests: f64,
    pub checkouts: f64,
    pub logins: f64,
    /// The shards of `orders` among which the checkouts are divided.
    pub shards: u16,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Demand {
    pub peak: Load,
    pub mean: Load,
    pub products: f64,
    users: f64,
    pub(super) places: Places,
    /// The natural logarithm of a year's factor.
    growth: f64,
}

impl Load {
    /// Of CPU this gives millicores.
    pub fn times(self, work: Work) -> f64 {
        self.requests * work.request + self.checkouts * self.per_checkout(work) + self.logins * work.login
    }

    /// The checkouts a second that share batches with others.
    pub fn batched(self) -> f64 {
        (self.checkouts - UNBATCHED_PER_SHARD * f64::from(self.shards)).max(0.0)
    }

    /// The mean work of a checkout at this load.
    pub fn per_checkout(self, work: Work) -> f64 {
        work.checkout - work.batching * self.batched() / self.checkouts.max(f64::MIN_POSITIVE)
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
            shards: 1,
        };
        Self {
            peak: Load {
                requests,
                checkouts: mean.checkouts * PEAK_TO_MEAN_ORDERS,
                logins: mean.logins * PEAK_TO_MEAN,
                ..mean
            },
            mean,
            users,
            places: Places::default(),
            products: or(audience.products, PRODUCTS_PER_USER),
            growth: (f64::from(audience.growth_percent_per_year.unwrap_or_default()) / 100.0).ln_1p(),
        }
    }

    /// The demand on the databases of a spec. `is_source_in_use` says which transfers have yet to complete.
    pub fn of_spec(spec: &ShopDeploymentSpec, is_source_in_use: impl Fn(Subject) -> bool) -> Self {
        let requested = Subject::ALL.into_iter().filter(|it| it.is_requested(&spec.postgres));
        requested.fold(Self::of(&spec.audience), |demand, it| {
            demand.with(
                it,
                if is_source_in_use(it) {
                    Place::Both
                } else {
                    Place::Target
                },
            )
        })
    }

    pub fn with(self, subject: Subject, place: Place) -> Self {
        Self {
            places: self.places.with(subject, place),
            ..self
        }
    }

    pub fn with_order_shards(mut self, shards: u16) -> Self {
        (self.peak.shards, self.mean.shards) = (shards, shards);
        self
    }

    pub fn with_payments_in_shards(self, is_so: bool) -> Self {
        self.with(Subject::Payments, if is_so { Place::Target } else { Place::Source })
    }

    pub fn with_stock_in_shards(self, is_so: bool) -> Self {
        self.with(Subject::Stock, if is_so { Place::Target } else { Place::Source })
    }

    /// The share of its source database that a subject is expected to be before its transfer.
    pub fn share_of(&self, subject: Subject) -> f64 {
        let (during, terms) = (self.with(subject, Place::Both), subject.terms());
        match subject {
            Subject::Payments => 1.0,
            _ => (during.stored(terms.target, YEARS) / during.stored(terms.source, YEARS)).min(1.0),
        }
    }

    /// In milliseconds. `None`: the part was not measured.
    pub fn cpu(&self, part: &str) -> Option<Work> {
        self.cpu_from(&MEASURED, part)
    }

    /// Like [`Self::cpu`], from the figures of another run of the benchmark.
    pub fn cpu_from(&self, figures: &Measured, part: &str) -> Option<Work> {
        self.places.work(part, |it| figures.cpu.get(it).copied())
    }

    pub fn transactions(&self, database: &str) -> Work {
        let placed = self
            .places
            .work(part::of_database(database), |it| MEASURED.transactions.get(it).copied());
        placed.unwrap_or_default()
    }

    pub fn bytes_per_order(&self, database: &str) -> f64 {
        self.places.bytes_per_order(database)
    }

    /// The millicores that each of so many pods should request, in steps: a slightly larger audience should restart nothing.
    pub fn request(&self, part: &str, pods: u16) -> u64 {
        let work = self.cpu(part).unwrap_or_default();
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
        let products = self.products * self.places.bytes_per_product(database).unwrap_or_default();
        products + self.stored_a_day(database) * DAYS_A_YEAR * as_now
    }

    pub fn stored_a_day(&self, database: &str) -> f64 {
        self.mean.checkouts * DAY * self.bytes_per_order(database)
    }

    /// The bytes of all shards of a database that are read so often that they should be in memory.
    pub fn working_set(&self, database: &str) -> f64 {
        let besides_orders = match self.places.bytes_per_product(database) {
            Some(bytes) => self.products * (PRODUCT_KEYS + POPULAR_PRODUCTS * bytes),
            None if database == ORDERS => self.users * ACTIVE_USER,
            None => 0.0,
        };
        besides_orders + self.stored_a_day(database) * ACTIVE_DAYS
    }

    pub fn days_to_fill(&self, database: &str, bytes: f64) -> f64 {
        // A database that orders add nothing to can still be too small for the products.
        if bytes <= 0.0 {
            return 0.0;
        }
        let as_now = bytes / self.stored_a_day(database) / DAYS_A_YEAR;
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

    /// Bytes in the topic `shop.orders`.
    pub fn streamed_a_day(&self) -> f64 {
        self.mean.checkouts * DAY * STREAMED_ORDER
    }

    /// Bytes in one copy of the search index.
    pub fn indexed(&self) -> f64 {
        self.products * INDEXED_PRODUCT
    }

    /// Calls per second to the payment provider at the peak.
    pub fn payment_calls(&self) -> f64 {
        self.peak.checkouts * PAYMENT_CALLS_PER_ORDER
    }

    /// Bytes to customers.
    pub fn sent_an_hour(&self) -> f64 {
        (self.mean.requests + self.mean.checkouts) * 3600.0 * MEASURED.bytes_per_answer
    }
}

/// Of one order's events.
pub(super) fn deliveries() -> f64 {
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
