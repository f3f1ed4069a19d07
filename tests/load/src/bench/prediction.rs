//! The CPU time that the capacity model predicts for the pods of a running shop.

use shop_contract::database::{CATALOG, ORDERS, PAYMENTS};
use shop_plan::capacity::{Demand, Load, Measured, Place};
use shop_plan::transfer::Subject;
use std::collections::BTreeMap;

const STANDBY: &str = "-standby";

/// The number of pods of each part, and where the shop keeps its payments and its stock.
pub struct Shape<'a> {
    pub pods: BTreeMap<&'a str, usize>,
    pub has_payments_in_shards: bool,
    pub has_stock_in_shards: bool,
}

impl Shape<'_> {
    /// Whether figures that are measured on this shop mean what those of the model do.
    pub fn is_that_of_the_model(&self) -> bool {
        let has_one_standby = [CATALOG, ORDERS, PAYMENTS]
            .into_iter()
            .all(|database| self.pods.get(&*format!("{database}{STANDBY}")) == self.pods.get(database));
        let has_all_in_place = Subject::ALL.into_iter().all(|it| self.place(it) == Place::Source);
        has_one_standby && has_all_in_place
    }

    /// A benchmark reads neither `content` nor `analytics`, and takes their transfers to be complete if they have pods.
    fn place(&self, subject: Subject) -> Place {
        let has_moved = match subject {
            Subject::Payments => self.has_payments_in_shards,
            Subject::Stock => self.has_stock_in_shards,
            Subject::Content => self.pods.contains_key("content-database"),
            Subject::Analytics => self.pods.contains_key("analytics-database"),
        };
        if has_moved { Place::Target } else { Place::Source }
    }

    /// The millicores of each part. A part without figures is left out.
    pub fn millicores(&self, figures: &Measured, load: Load) -> BTreeMap<&str, f64> {
        let place = |demand: Demand, subject| demand.with(subject, self.place(subject));
        let demand = Subject::ALL.into_iter().fold(Demand::of(&Default::default()), place);
        let parts = self.pods.iter().filter_map(|(&part, &pods)| {
            let work = demand.cpu_from(figures, part)?;
            Some((part, work.rest * pods as f64 + load.times(work) * self.copies(part)))
        });
        parts.collect()
    }

    /// The figures of standbys are for one in each shard, and every further one replays the same WAL.
    fn copies(&self, part: &str) -> f64 {
        match part.strip_suffix(STANDBY).and_then(|database| self.pods.get(database)) {
            Some(&primaries) => self.pods[part] as f64 / primaries as f64,
            None => 1.0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const LOAD: Load = Load {
        requests: 10.0,
        checkouts: 2.0,
        logins: 0.0,
        shards: 1,
    };

    fn figures() -> Measured {
        let cpu = json!({
            "catalog": {"rest": 10, "request": 1, "checkout": 4},
            "catalog-standby": {"rest": 5, "checkout": 2},
            "orders": {"rest": 10, "checkout": 6},
            "orders-standby": {"rest": 5, "checkout": 1},
            "payments": {"rest": 10, "checkout": 3},
            "inventory": {"rest": 1, "checkout": 0.5},
        });
        serde_json::from_value(json!({"cpu": cpu, "transactions": {}, "bytesPerOrder": {}, "bytesPerAnswer": 0}))
            .unwrap()
    }

    fn shape<'a>(pods: &[(&'a str, usize)], is_sharded: bool) -> Shape<'a> {
        Shape {
            pods: pods.iter().copied().collect(),
            has_payments_in_shards: is_sharded,
            has_stock_in_shards: is_sharded,
        }
    }

    #[test]
    fn shards_divide_the_work_and_standbys_repeat_it() {
        let one = shape(&[("orders", 2), ("orders-standby", 2), ("custom", 1)], false);
        let two = shape(&[("orders", 4), ("orders-standby", 8)], false);
        let [of_one, of_two] = [&one, &two].map(|it| Vec::from_iter(it.millicores(&figures(), LOAD)));
        assert_eq!(of_one, [("orders", 32.0), ("orders-standby", 12.0)]);
        assert_eq!(of_two, [("orders", 52.0), ("orders-standby", 44.0)]);
        assert!(one.is_that_of_the_model() && !two.is_that_of_the_model());
        assert!(!shape(&[("orders", 2)], false).is_that_of_the_model());
    }

    #[test]
    fn the_work_of_payments_and_stock_follows_them_into_the_shards() {
        let expected = [
            ("catalog", 22.0),
            ("inventory", 2.0),
            ("inventory-database", 18.0),
            ("inventory-database-standby", 9.0),
            ("orders", 28.0),
            ("payments", 10.0),
        ];
        let sharded = shape(&expected.map(|(part, _)| (part, 1)), true);
        assert_eq!(Vec::from_iter(sharded.millicores(&figures(), LOAD)), expected);
        assert!(!sharded.is_that_of_the_model());
    }

    #[test]
    fn an_analytics_database_takes_work_from_the_catalogue() {
        let [without, with] = [&[][..], &[("analytics-database", 1)]]
            .map(|more| shape(&[&[("catalog", 1), ("catalog-standby", 1)], more].concat(), false));
        let [before, after] = [&without, &with].map(|it| it.millicores(&figures(), LOAD));
        assert!(
            after["catalog"] < before["catalog"] && after["analytics-database"] > 0.0,
            "{after:?}"
        );
        assert!(without.is_that_of_the_model() && !with.is_that_of_the_model());
    }
}
