//! Divides work and data among the databases that a shop has. The benchmark measures a shop that has the payments in a
//! database of their own, and the stock, the descriptions and the analytics in `catalog`.

use super::measured::{MEASURED, Work};
use super::part;
use crate::transfer::Subject;
use shop_contract::database::{ALL, ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};

// The bytes of a product, with indexes. The first figure is measured in docs/benchmarks.md, and the others are assumed.
/// Its name, prices and facets, which always stay in `catalog`.
const LISTED_PRODUCT: f64 = 2560.0;
/// Its description and the history of its edits.
const DESCRIBED_PRODUCT: f64 = 5632.0;
/// Its stock in the database `inventory`.
const STOCKED_PRODUCT: f64 = 512.0;

// Assumed: the shares of what a checkout costs `catalog`.
/// Of CPU, transactions and bytes. The database `inventory` is nevertheless sized for the whole cost.
const CHECKOUT_FOR_STOCK: f64 = 0.75;
/// Of CPU and transactions. The rest is for reading prices.
const CHECKOUT_FOR_ANALYTICS: f64 = 0.15;
/// Reading prices stores nothing.
const BYTES_FOR_ANALYTICS: f64 = 1.0 - CHECKOUT_FOR_STOCK;

/// Where the data of a [`Subject`] is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Place {
    #[default]
    Source,
    /// During a transfer, the data counts in both databases.
    Both,
    Target,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Places([Place; Subject::ALL.len()]);

impl Places {
    pub fn with(mut self, subject: Subject, place: Place) -> Self {
        self.0[subject as usize] = place;
        self
    }

    fn is_in_target(self, subject: Subject) -> bool {
        self.0[subject as usize] != Place::Source
    }

    fn has_left(self, subject: Subject) -> bool {
        self.0[subject as usize] == Place::Target
    }

    /// The amount that a subject has taken out of its source.
    fn taken(self, subject: Subject, amount: f64) -> f64 {
        if self.has_left(subject) { amount } else { 0.0 }
    }

    fn own_databases(self) -> impl Iterator<Item = &'static str> {
        let placed = Subject::WITH_OWN_DATABASE
            .into_iter()
            .filter(move |it| self.is_in_target(*it));
        placed.map(|it| it.terms().target)
    }

    pub fn databases(self) -> impl Iterator<Item = &'static str> {
        ALL.into_iter().chain(self.own_databases())
    }

    /// Whether the measured figures of this database are derived from those of `catalog` by an assumed share.
    pub fn is_apportioned(self, database: &str) -> bool {
        let is_relieved = self.has_left(Subject::Stock) || self.has_left(Subject::Analytics);
        Subject::of_database(database).is_some() || (database == CATALOG && is_relieved)
    }

    /// The work of a part, given the work of the parts that were `measured`.
    pub fn work(self, part: &str, measured: impl Fn(&str) -> Option<Work>) -> Option<Work> {
        if let Some((database, suffix)) = self.own_databases().find_map(|it| Some((it, suffix(part, it)?))) {
            let whole = measured(&format!("{CATALOG}{suffix}"))?;
            return Some(match database {
                // A request that misses the cache reads the description as well as the row in `catalog`.
                CONTENT => whole.with_checkouts(0.0),
                ANALYTICS => whole.only_checkouts().with_checkouts(CHECKOUT_FOR_ANALYTICS),
                _ => whole.only_checkouts(),
            });
        }
        let own = measured(part)?;
        Some(match part.strip_prefix(ORDERS) {
            Some(suffix) if self.is_in_target(Subject::Payments) => {
                own.and(measured(&format!("{PAYMENTS}{suffix}")).unwrap_or_default())
            }
            _ if part.starts_with(PAYMENTS) && self.has_left(Subject::Payments) => own.at_rest(),
            _ if part.starts_with(CATALOG) => own.with_checkouts(self.left_of_checkout(CHECKOUT_FOR_ANALYTICS)),
            _ => own,
        })
    }

    /// The share of a checkout that `catalog` keeps.
    fn left_of_checkout(self, for_analytics: f64) -> f64 {
        1.0 - self.taken(Subject::Stock, CHECKOUT_FOR_STOCK) - self.taken(Subject::Analytics, for_analytics)
    }

    pub fn bytes_per_order(self, database: &str) -> f64 {
        let measured = &MEASURED.bytes_per_order;
        match database {
            ORDERS if self.is_in_target(Subject::Payments) => measured[ORDERS] + measured[PAYMENTS],
            PAYMENTS if self.has_left(Subject::Payments) => 0.0,
            CATALOG => measured[CATALOG] * self.left_of_checkout(BYTES_FOR_ANALYTICS),
            INVENTORY => measured[CATALOG],
            CONTENT => 0.0,
            ANALYTICS => measured[CATALOG] * BYTES_FOR_ANALYTICS,
            _ => measured[database],
        }
    }

    /// `None` if the database has no row for each product.
    pub fn bytes_per_product(self, database: &str) -> Option<f64> {
        match database {
            CATALOG if self.has_left(Subject::Content) => Some(LISTED_PRODUCT),
            CATALOG => Some(LISTED_PRODUCT + DESCRIBED_PRODUCT),
            INVENTORY => Some(STOCKED_PRODUCT),
            CONTENT => Some(DESCRIBED_PRODUCT),
            _ => None,
        }
    }
}

/// If the part belongs to this optional database, the end of the name of the same part of `catalog`.
fn suffix<'a>(part: &'a str, database: &str) -> Option<&'a str> {
    let of_servers = part.strip_prefix(part::of_database(database));
    let of_poolers = part.strip_prefix(database).filter(|it| *it == "-pooler");
    of_servers.filter(|it| ["", "-standby"].contains(it)).or(of_poolers)
}
