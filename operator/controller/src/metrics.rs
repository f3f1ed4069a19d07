//! The operator's own figures. Labels come from fixed words, names of shops and methods, never from free text.

use prometheus::core::{Collector, MetricVec, MetricVecBuilder};
use prometheus::{CounterVec, Encoder, GaugeVec, HistogramOpts, HistogramVec, IntGauge, Opts, Registry, TextEncoder};
use shop_api::ShopDeploymentStatus;
use shop_api::drill::{DrillSummary, Measured, Verdict};
use shop_api::status::ComponentStatus;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Instant;
use tracing::Instrument;

pub struct Metrics {
    registry: Registry,
    pub step_seconds: HistogramVec,
    pub queue_depth: IntGauge,
    pub queue_busy: IntGauge,
    pub leader: IntGauge,
    pub resident: IntGauge,
    conditions: GaugeVec,
    ready_since: GaugeVec,
    failing_tier: GaugeVec,
    component_states: GaugeVec,
    pub primary_changes: CounterVec,
    pub drift: CounterVec,
    pub shop_managed_elsewhere: GaugeVec,
    pub api_requests: CounterVec,
    pub writes: CounterVec,
    pub tasks: CounterVec,
    pub synthetic_orders: CounterVec,
    pub synthetic_order_seconds: GaugeVec,
    replication_lag_bytes: GaugeVec,
    /// In the order of [`DRILL_FIGURES`].
    drills: Vec<GaugeVec>,
}

/// Name, help and value. The operator exports them, so that a drill is overdue also when its runner is gone.
type DrillFigure = (&'static str, &'static str, fn(&DrillSummary) -> Option<f64>);
const DRILL_FIGURES: [DrillFigure; 6] = [
    (
        "shop_drill_passed",
        "1 when the last result of a drill is Passed, 0 when it is Failed.",
        |drill| Some((drill.last_run.as_ref()?.verdict? == Verdict::Passed).into()),
    ),
    (
        "shop_drill_recovery_seconds",
        "The recovery time of that run.",
        |drill| Some(measured(drill)?.recovery_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_recovery_bound_seconds",
        "What its hypothesis allowed.",
        |drill| Some(measured(drill)?.bound_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_lost_orders",
        "Acknowledged orders that were missing after it.",
        |drill| Some(measured(drill)?.books?.lost_orders.into()),
    ),
    ("shop_drill_timestamp_seconds", "When it began.", |drill| {
        seconds(&drill.last_run.as_ref()?.started_at)
    }),
    (
        "shop_drill_due_timestamp_seconds",
        "The first time of a drill's schedule since its last result.",
        |drill| seconds(drill.due_at.as_ref()?),
    ),
];

fn measured(drill: &DrillSummary) -> Option<&Measured> {
    drill.last_run.as_ref()?.measured.as_ref()
}

fn seconds(time: &str) -> Option<f64> {
    Some(time.parse::<jiff::Timestamp>().ok()?.as_second() as f64)
}

const STEP_BUCKETS: [f64; 10] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.25, 1.0, 5.0];

impl Metrics {
    pub fn new() -> prometheus::Result<Self> {
        let registry = Registry::new();
        let step_seconds = HistogramVec::new(
            HistogramOpts::new("shop_operator_step_seconds", "Time a step of a reconciliation took.")
                .buckets(STEP_BUCKETS.to_vec()),
            &["step"],
        )?;
        registry.register(Box::new(step_seconds.clone()))?;
        let counter = |name: &str, help: &str, labels: &[&str]| -> prometheus::Result<CounterVec> {
            let made = CounterVec::new(Opts::new(name, help), labels)?;
            registry.register(Box::new(made.clone()))?;
            Ok(made)
        };
        let gauges = |name: &str, help: &str, labels: &[&str]| -> prometheus::Result<GaugeVec> {
            let made = GaugeVec::new(Opts::new(name, help), labels)?;
            registry.register(Box::new(made.clone()))?;
            Ok(made)
        };
        let gauge = |name: &str, help: &str| -> prometheus::Result<IntGauge> {
            let made = IntGauge::new(name, help)?;
            registry.register(Box::new(made.clone()))?;
            Ok(made)
        };
        Ok(Self {
            step_seconds,
            queue_depth: gauge("shop_operator_queue_depth", "Shops that wait for a worker.")?,
            queue_busy: gauge("shop_operator_queue_busy", "Shops being worked on.")?,
            leader: gauge("shop_operator_leader", "1 when this process holds the lease.")?,
            resident: gauge("process_resident_memory_bytes", "Memory of this process.")?,
            conditions: gauges(
                "shop_condition",
                "1 when the shop's condition is True, 0 when it is False; absent while it is Unknown.",
                &["namespace", "shop", "condition"],
            )?,
            ready_since: gauges(
                "shop_ready_transition_timestamp_seconds",
                "When the condition Ready last changed its status.",
                &["namespace", "shop"],
            )?,
            failing_tier: gauges(
                "shop_synthetic_order_failure",
                "1 for the tier at which the last synthetic order failed; 0 and no tier when it passed.",
                &["namespace", "shop", "tier"],
            )?,
            component_states: gauges(
                "shop_component_state",
                "The state a component is in, always 1.",
                &["namespace", "shop", "component", "part", "state"],
            )?,
            primary_changes: counter(
                "shop_primary_changes_total",
                "How often another server became the primary of a database, planned or not.",
                &["namespace", "shop", "database"],
            )?,
            drift: counter(
                "shop_drift_total",
                "Edits of a shop's objects that were reverted, by kind.",
                &["namespace", "shop", "kind"],
            )?,
            shop_managed_elsewhere: gauges(
                "shop_managed_elsewhere",
                "1 when another installation of the operator manages the shop.",
                &["namespace", "shop"],
            )?,
            api_requests: counter(
                "shop_operator_api_requests_total",
                "Requests to the API server.",
                &["method"],
            )?,
            writes: counter(
                "shop_operator_writes_total",
                "Writes to the API server, by kind.",
                &["kind"],
            )?,
            tasks: counter(
                "shop_operator_tasks_total",
                "Tasks that ended, by outcome.",
                &["namespace", "shop", "task", "outcome"],
            )?,
            synthetic_orders: counter(
                "shop_synthetic_orders_total",
                "Synthetic orders, by outcome.",
                &["namespace", "shop", "outcome"],
            )?,
            synthetic_order_seconds: gauges(
                "shop_synthetic_order_seconds",
                "How long the last synthetic order took.",
                &["namespace", "shop"],
            )?,
            replication_lag_bytes: gauges(
                "shop_replication_lag_bytes",
                "How far a standby is behind its primary; absent while that is unknown.",
                &["namespace", "shop", "member"],
            )?,
            drills: DRILL_FIGURES
                .iter()
                .map(|(name, help, _)| gauges(name, help, &["namespace", "shop", "drill"]))
                .collect::<Result<_, _>>()?,
            registry,
        })
    }

    /// Measures one step and opens its span.
    pub fn timer(&self, step: &'static str) -> Timer<'_> {
        Timer { metrics: self, step }
    }

    pub fn text(&self) -> String {
        let mut out = Vec::new();
        // Writing into memory cannot fail; an empty page tells if it ever does.
        let _ = TextEncoder::new().encode(&self.registry.gather(), &mut out);
        String::from_utf8(out).unwrap_or_default()
    }

    /// What a status says of its shop.
    pub fn status(&self, namespace: &str, shop: &str, status: &ShopDeploymentStatus) {
        // From the beginning, so that the first one is seen as an increase.
        for kind in ["ConfigMap", "Deployment", "Service", "StatefulSet"] {
            self.drift.with_label_values(&[namespace, shop, kind]);
        }
        let known = |condition: &str| {
            let status = status.condition(condition)?.status.as_str();
            ["False", "True"].iter().position(|word| *word == status)
        };
        for condition in &status.conditions {
            if let Some(value) = known(&condition.kind) {
                let labels = [namespace, shop, &condition.kind];
                self.conditions.with_label_values(&labels).set(value as f64);
            }
        }
        remove(&self.conditions, namespace, shop, |labels| {
            labels
                .get("condition")
                .is_none_or(|condition| known(condition).is_none())
        });
        let ready = status.condition(shop_api::condition::READY);
        if let Some(since) = ready.and_then(|ready| seconds(&ready.last_transition_time)) {
            self.ready_since.with_label_values(&[namespace, shop]).set(since);
        }
        for (gauge, (_, _, value)) in self.drills.iter().zip(DRILL_FIGURES) {
            let known = status
                .drills
                .iter()
                .filter_map(|drill| Some((drill.name.as_str(), value(drill)?)));
            let known = BTreeMap::from_iter(known);
            for (drill, value) in &known {
                gauge.with_label_values(&[namespace, shop, drill]).set(*value);
            }
            remove(gauge, namespace, shop, |labels| {
                labels.get("drill").is_none_or(|drill| !known.contains_key(drill))
            });
        }
        let states: BTreeSet<_> = status.components.iter().map(state_labels).collect();
        for (component, part, state) in &states {
            let labels = [namespace, shop, component, part, state];
            self.component_states.with_label_values(&labels).set(1.0);
        }
        remove(&self.component_states, namespace, shop, |labels| {
            let label = |name| labels.get(name).copied().unwrap_or_default();
            !states.contains(&(label("component"), label("part"), label("state").to_owned()))
        });
    }

    /// Where the last synthetic order failed; `None`: it passed.
    pub fn failing_tier(&self, namespace: &str, shop: &str, tier: Option<&str>) {
        let label = tier.unwrap_or_default();
        let gauge = self.failing_tier.with_label_values(&[namespace, shop, label]);
        gauge.set(f64::from(tier.is_some()));
        remove(&self.failing_tier, namespace, shop, |labels| {
            labels.get("tier") != Some(&label)
        });
    }

    /// How many bytes each standby of a shop is behind. Whoever is not named has no figure any more.
    pub fn replication_lag(&self, namespace: &str, shop: &str, standbys: &BTreeMap<&str, u64>) {
        for (member, bytes) in standbys {
            let labels = [namespace, shop, *member];
            self.replication_lag_bytes.with_label_values(&labels).set(*bytes as f64);
        }
        remove(&self.replication_lag_bytes, namespace, shop, |labels| {
            labels
                .get("member")
                .is_none_or(|member| !standbys.contains_key(*member))
        });
    }

    /// Figures of a shop that is gone are gone too.
    pub fn forget(&self, namespace: &str, shop: &str) {
        let gauges = [
            &self.conditions,
            &self.ready_since,
            &self.failing_tier,
            &self.component_states,
            &self.shop_managed_elsewhere,
            &self.synthetic_order_seconds,
            &self.replication_lag_bytes,
        ];
        for gauge in gauges.into_iter().chain(&self.drills) {
            remove(gauge, namespace, shop, |_| true);
        }
        for counter in [&self.synthetic_orders, &self.primary_changes, &self.drift, &self.tasks] {
            remove(counter, namespace, shop, |_| true);
        }
    }
}

/// `postgres/orders` is the part `orders` of `postgres`, as the pods' labels have it.
fn state_labels(component: &ComponentStatus) -> (&str, &str, String) {
    let (kind, part) = component.name.split_once('/').unwrap_or((&component.name, ""));
    (kind, part, format!("{:?}", component.state))
}

/// Removes those figures of a shop whose labels are `gone`.
fn remove<T: MetricVecBuilder>(
    figures: &MetricVec<T>,
    namespace: &str,
    shop: &str,
    gone: impl Fn(&HashMap<&str, &str>) -> bool,
) {
    for family in figures.collect() {
        for figure in family.get_metric() {
            let labels = figure.get_label().iter().map(|label| (label.name(), label.value()));
            let labels: HashMap<&str, &str> = labels.collect();
            let of_shop = labels.get("namespace") == Some(&namespace) && labels.get("shop") == Some(&shop);
            if of_shop && gone(&labels) {
                // Fails only when it is gone already.
                let _ = figures.remove(&labels);
            }
        }
    }
}

/// One step of a pass, about to begin.
pub struct Timer<'a> {
    metrics: &'a Metrics,
    step: &'static str,
}

impl Timer<'_> {
    /// A pure step.
    pub fn of<T>(self, work: impl FnOnce() -> T) -> T {
        let started = Instant::now();
        let result = tracing::info_span!("step", step = self.step).in_scope(work);
        self.record(started);
        result
    }

    /// A step that waits.
    pub async fn during<T>(self, work: impl Future<Output = T>) -> T {
        let started = Instant::now();
        let result = work.instrument(tracing::info_span!("step", step = self.step)).await;
        self.record(started);
        result
    }

    pub fn record(&self, started: Instant) {
        self.metrics
            .step_seconds
            .with_label_values(&[self.step])
            .observe(started.elapsed().as_secs_f64());
    }
}

#[cfg(test)]
mod tests;
