//! What each component costs at idle, and what it costs in addition for each request.

use super::meter::{ByComponent, CLUSTER, SHOP, Used};
use super::report::median;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The name of each sum, and the prefix of its components.
const SUMS: [(&str, &str); 3] = [("shop", SHOP), ("cluster", CLUSTER), ("machine", "")];

/// Named figures of one round.
pub type Figures = Vec<(String, f64)>;

/// The value of each component in each round.
#[derive(Default)]
struct Rounds(BTreeMap<String, Vec<f64>>);

impl Rounds {
    fn add(&mut self, round: ByComponent) {
        for (component, value) in round {
            self.0.entry(component).or_default().push(value);
        }
    }

    fn medians(&self) -> ByComponent {
        self.0
            .iter()
            .map(|(name, values)| (name.clone(), median(values)))
            .collect()
    }
}

/// CPU milliseconds for each request.
#[derive(Default)]
struct PerRequest {
    /// Including the CPU time that the idle shop would have used meanwhile.
    total: Rounds,
    marginal: Rounds,
}

#[derive(Default)]
pub struct Costs {
    idle_millicores: Rounds,
    idle_working_set_mib: Rounds,
    requests: BTreeMap<&'static str, PerRequest>,
}

impl Costs {
    /// Returns the sums of this round.
    pub fn add_idle(&mut self, used: &Used, working_set: ByComponent, anonymous: &ByComponent) -> Figures {
        let millicores = divided(&used.millis, used.seconds);
        let mut figures = sums("idle millicores", &millicores);
        figures.push(("idle working set MiB, shop".to_owned(), sum(&working_set, SHOP)));
        figures.push(("idle anonymous memory MiB, shop".to_owned(), sum(anonymous, SHOP)));
        self.idle_millicores.add(millicores);
        self.idle_working_set_mib.add(working_set);
        figures
    }

    /// Subtracts the median idle cost that has been added so far. Returns the sums of this round.
    pub fn add_requests(&mut self, request: &'static str, used: &Used, count: f64) -> Figures {
        let (idle, count) = (self.idle_millicores.medians(), count.max(1.0));
        let total = divided(&used.millis, count);
        let mut idle_share = ByComponent::new();
        let mut marginal = total.clone();
        for (component, millis) in &mut marginal {
            let share = idle.get(component).copied().unwrap_or_default() * used.seconds / count;
            *millis -= share;
            idle_share.insert(component.clone(), share);
        }
        let mut figures = sums(&format!("{request}, marginal CPU ms"), &marginal);
        figures.extend(sums(&format!("{request}, idle CPU ms"), &idle_share));
        let rounds = self.requests.entry(request).or_default();
        rounds.total.add(total);
        rounds.marginal.add(marginal);
        figures
    }

    /// The medians, as an object whose entries belong at the top level of the report.
    pub fn json(&self) -> Value {
        let (mut total, mut marginal) = (json!({}), json!({}));
        for (request, rounds) in &self.requests {
            total[*request] = json!(rounds.total.medians());
            marginal[*request] = json!(rounds.marginal.medians());
        }
        json!({
            "idle_millicores": self.idle_millicores.medians(),
            "idle_working_set_mib": self.idle_working_set_mib.medians(),
            "cpu_ms": total,
            "marginal_cpu_ms": marginal,
        })
    }

    pub fn print(&self) {
        let (idle, memory) = (self.idle_millicores.medians(), self.idle_working_set_mib.medians());
        if !idle.is_empty() {
            println!("{:<44}{:>12}{:>12}", "idle", "millicores", "MiB");
        }
        for (component, millicores) in &idle {
            let mib = memory.get(component).map(|mib| format!("{mib:.1}")).unwrap_or_default();
            println!("  {component:<42}{millicores:>12.1}{mib:>12}");
        }
        for (request, rounds) in &self.requests {
            let (title, totals) = (format!("CPU ms per {request}"), rounds.total.medians());
            println!("{title:<44}{:>12}{:>12}", "marginal", "with idle");
            for (component, marginal) in rounds.marginal.medians() {
                let total = totals[&component];
                if total.abs() >= 0.0005 {
                    println!("  {component:<42}{marginal:>12.3}{total:>12.3}");
                }
            }
        }
    }
}

fn divided(values: &ByComponent, divisor: f64) -> ByComponent {
    values
        .iter()
        .map(|(name, value)| (name.clone(), value / divisor))
        .collect()
}

fn sum(values: &ByComponent, prefix: &str) -> f64 {
    let selected = values.iter().filter(|(name, _)| name.starts_with(prefix));
    selected.map(|(_, value)| value).sum()
}

fn sums(figure: &str, values: &ByComponent) -> Figures {
    Vec::from(SUMS.map(|(name, prefix)| (format!("{figure}, {name}"), sum(values, prefix))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_idle_cost_is_subtracted_and_reported_separately() {
        let used = |seconds: f64, order: f64, daemons: f64| Used {
            seconds,
            millis: ByComponent::from([
                ("shop/order".to_owned(), order),
                ("cluster/node-daemons".to_owned(), daemons),
            ]),
        };
        let mut costs = Costs::default();
        let idle = costs.add_idle(&used(60.0, 600.0, 6_000.0), ByComponent::new(), &ByComponent::new());
        let busy = costs.add_requests("checkout", &used(10.0, 600.0, 1_000.0), 100.0);
        let figures = ByComponent::from_iter(idle.into_iter().chain(busy));
        for (name, expected) in [
            ("idle millicores, shop", 10.0),
            ("idle millicores, machine", 110.0),
            ("checkout, marginal CPU ms, shop", 5.0),
            ("checkout, marginal CPU ms, cluster", 0.0),
            ("checkout, idle CPU ms, machine", 11.0),
        ] {
            assert_eq!(figures[name], expected, "{name}");
        }
        assert_eq!(costs.json()["cpu_ms"]["checkout"]["shop/order"], 6.0);
    }
}
