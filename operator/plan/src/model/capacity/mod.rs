//! The capacity model. `demand` turns the audience into load, by which `validate` sizes what the user left out. Afterwards the
//! planned objects are added up (`part`), compared with that load (`need`) and priced (`cost`).
//! See docs/capacity.md.

mod cost;
mod demand;
mod measured;
mod need;
pub(crate) mod part;
pub(crate) mod print;
#[cfg(test)]
mod tests;

pub use cost::{Cost, Prices};
pub(crate) use demand::figures;
pub use demand::{Demand, Figure, TARGET_PERCENT, YEARS};
pub use measured::BROKER_NODES;
pub(crate) use measured::MEASURED;
pub use need::{Need, ONE_THREAD, Resource};
pub use part::Part;

use crate::topology::connections::Budget;
use serde::Serialize;

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Capacity {
    pub size: String,
    pub demand: Vec<Figure>,
    pub parts: Vec<Part>,
    pub needs: Vec<Need>,
    pub connections: Vec<Budget>,
    pub cost: Option<Cost>,
    /// Why there is none.
    pub cost_problem: Option<String>,
}

impl Capacity {
    pub fn warnings(&self) -> Vec<String> {
        self.needs.iter().filter_map(Need::warning).collect()
    }
}
