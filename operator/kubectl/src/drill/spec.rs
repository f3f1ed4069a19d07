//! The drill that is made for an action and its flags.

use crate::duration;
use jiff::SignedDuration;
use serde_json::{Value, json};
use shop_api::drill::Action;
use shop_contract::database::ORDERS;

#[derive(clap::Args, Default, PartialEq)]
#[command(next_help_heading = "Options for an action")]
pub struct Spec {
    /// Target component, such as `orders-1`, `catalog`, `redis` or `gateway` [default: the next shard of orders]
    #[arg(long, visible_alias = "shard", value_name = "PART")]
    pub on: Option<String>,
    /// Maximum recovery time for the drill to pass [default: 10s; 45s for regionLoss; 30m for restore]
    #[arg(long, value_parser = duration)]
    bound: Option<SignedDuration>,
    /// How long the fault lasts [default: 10s longer than the bound; at least 30s for regionCut]
    #[arg(long = "for", value_parser = duration)]
    lasts: Option<SignedDuration>,
    /// Test orders per second in every shard [default: 2]
    #[arg(long)]
    rate: Option<u16>,
    /// Minimum remaining error budget to start the drill; 0 disables the check [default: 20]
    #[arg(long, value_name = "PERCENT")]
    error_budget: Option<u8>,
}

impl Spec {
    /// Whether it says more than what is hit.
    pub fn has_settings(&self) -> bool {
        let on = self.on.clone();
        *self != Self { on, ..Self::default() }
    }

    pub fn has_only_a_bound(&self) -> bool {
        *self
            == Self {
                bound: self.bound,
                ..Self::default()
            }
    }

    /// The same action on the same part is the same drill, so that its runs can be compared.
    pub fn drill(&self, shop: &str, action: Action) -> Value {
        let part = self.on.as_deref().unwrap_or(ORDERS).replace('/', "-");
        let of_shard = part
            .rsplit_once('-')
            .and_then(|(database, index)| Some((database, index.parse::<u16>().ok()?)));
        let (component, shard) = of_shard.map_or((part.as_str(), None), |(database, index)| (database, Some(index)));
        let seconds = SignedDuration::from_secs;
        let usual_bound = if action == Action::RegionLoss { 45 } else { 10 };
        let bound = self.bound.unwrap_or(seconds(usual_bound));
        let text = |time: SignedDuration| match time.subsec_millis() {
            0 => format!("{}s", time.as_secs()),
            rest => format!("{}s{rest}ms", time.as_secs()),
        };
        let lasts = self.lasts.unwrap_or(match action {
            Action::RegionCut => seconds(30).max(seconds(10) + bound),
            _ if action.is_lasting() => seconds(10) + bound,
            _ => seconds(10),
        });
        let mut spec = json!({
            "shop": shop,
            "target": {"action": action, "component": component, "duration": text(lasts)},
            "hypothesis": {"recoveryTime": text(bound)},
            "stop": {"outage": text(seconds(15).max(bound + seconds(5)))},
        });
        if let Some(shard) = shard {
            spec["target"]["shard"] = json!(shard);
        }
        if let Some(rate) = self.rate {
            spec["ordersPerSecond"] = json!(rate);
        }
        if let Some(percent) = self.error_budget {
            spec["guards"]["errorBudgetLeft"] = json!(percent);
        }
        let mut name = format!("{shop}-{}-{part}", action.to_string().to_lowercase());
        if action.hits_region() {
            name = format!("{shop}-{}", action.to_string().to_lowercase());
        }
        if action == Action::Restore {
            name = format!("{shop}-{action}");
            spec = json!({"shop": shop, "target": {"action": action}});
            if self.bound.is_some() {
                spec["hypothesis"]["restoreTime"] = text(bound).into();
            }
        }
        json!({"apiVersion": "shop-operator.io/v1alpha1", "kind": "FailoverDrill", "metadata": {"name": name}, "spec": spec})
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_api::drill::FailoverDrill;

    #[test]
    fn the_defaults_of_a_region_drill_let_it_start() {
        for (action, expected) in [
            (Action::RegionCut, ["demo-regioncut", "10s", "30s", "15s"]),
            (Action::RegionLoss, ["demo-regionloss", "45s", "55s", "50s"]),
        ] {
            let drill: FailoverDrill = serde_json::from_value(Spec::default().drill("demo", action)).unwrap();
            let (name, spec) = (drill.metadata.name.unwrap(), drill.spec);
            let bound = spec.hypothesis.recovery_time;
            assert_eq!([name, bound, spec.target.duration, spec.stop.outage], expected);
        }
    }

    #[test]
    fn a_shard_is_named_as_everywhere_else() {
        for (on, component, shard) in [
            ("orders/1", "orders", Some(1)),
            ("catalog", "catalog", None),
            ("orders-0-pooler", "orders-0-pooler", None),
        ] {
            let spec = Spec {
                on: Some(on.into()),
                bound: "20s500ms".parse().ok(),
                ..Spec::default()
            };
            let drill: FailoverDrill = serde_json::from_value(spec.drill("demo", Action::NodeCut)).unwrap();
            let (target, stop) = (drill.spec.target, drill.spec.stop);
            assert_eq!((&*target.component, target.shard), (component, shard));
            assert_eq!([target.duration, stop.outage], ["30s500ms", "25s500ms"]);
        }
    }
}
