//! The capacity model. `demand` turns the audience into load, by which `validate` sizes what the user left out. Afterwards the
//! planned objects are added up (`part`), compared with that load (`need`) and priced (`cost`).
//! See docs/capacity.md.

mod cost;
mod demand;
mod figures;
mod measured;
mod need;
pub(crate) mod part;
mod placement;
pub(crate) mod print;
#[cfg(test)]
mod tests;

pub use cost::{Cost, Prices};
pub use demand::{Demand, Load, TARGET_PERCENT, YEARS};
pub use figures::Figure;
pub(crate) use figures::figures;
pub use measured::{BROKER_NODES, Measured, UNBATCHED_PER_SHARD};
pub use need::{Need, ONE_THREAD, Resource};
pub use part::Part;
pub use placement::Place;

use crate::topology::connections::Budget;
use serde::Serialize;

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Capacity {
    pub size: String,
    pub demand: Vec<Figure>,
    pub parts: Vec<Part>,
    pub needs: Vec<Need>,
    /// Why the shop needs a search engine, if it has none.
    pub missing_search_engine: Option<String>,
    /// Rest on assumptions about disks and data. Unlike `needs`, they reach neither a condition nor a metric.
    pub estimates: Vec<Figure>,
    /// Where an estimate exceeds a guideline.
    pub advice: Vec<String>,
    pub connections: Vec<Budget>,
    pub cost: Option<Cost>,
    /// Why there is none.
    pub cost_problem: Option<String>,
}

impl Capacity {
    pub fn warnings(&self) -> Vec<String> {
        let short = self.needs.iter().filter_map(Need::warning);
        short.chain(self.missing_search_engine.clone()).collect()
    }

    /// The needs that limit the load, each with the multiple of the peak at which it is full, the first one first.
    pub fn bottlenecks(&self) -> Vec<(&Need, f64)> {
        // Without reserved CPU, the first bottleneck is on the nodes, about which the model knows nothing.
        if self.needs.iter().all(|it| it.resource != Resource::Cpu) {
            return Vec::new();
        }
        let mut all = Vec::from_iter(self.needs.iter().filter_map(|it| Some((it, it.full_at?))));
        all.sort_by(|a, b| a.1.total_cmp(&b.1));
        all
    }
}
