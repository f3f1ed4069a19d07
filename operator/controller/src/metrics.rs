//! The operator's own figures. Labels come from fixed words, names of shops and methods, never from free text.

mod by_shop;
mod figures;
mod region;

use by_shop::ByShop;
use figures::{BACKUP_FIGURES, DRILL_FIGURES, MOVE_FIGURES, seconds};
use prometheus::{CounterVec, HistogramOpts, HistogramVec, IntGauge, Opts, Registry, TextEncoder};
use region::Region;
use shop_api::ShopDeploymentStatus;
use shop_api::status::ComponentStatus;
use shop_plan::capacity::Capacity;
use std::collections::BTreeMap;
use std::time::Instant;
use tracing::Instrument;

pub struct Metrics {
    registry: Registry,
    pub step_seconds: HistogramVec,
    pub queue_depth: IntGauge,
    pub queue_busy: IntGauge,
    pub leader: IntGauge,
    pub resident: IntGauge,
    conditions: ByShop,
    ready_since: ByShop,
    failing_tier: ByShop,
    component_states: ByShop,
    pub primary_changes: ByShop,
    pub drift: ByShop,
    pub shop_managed_elsewhere: ByShop,
    pub api_requests: CounterVec,
    pub writes: CounterVec,
    pub tasks: ByShop,
    pub synthetic_orders: ByShop,
    pub synthetic_order_seconds: ByShop,
    replication_lag_bytes: ByShop,
    pub region: Region,
    /// In the order of [`DRILL_FIGURES`].
    drills: Vec<ByShop>,
    /// In that of [`BACKUP_FIGURES`].
    backups: Vec<ByShop>,
    /// In that of [`MOVE_FIGURES`].
    moves: Vec<ByShop>,
    backup_state: ByShop,
    autoscaler_pods: ByShop,
    capacity_needed: ByShop,
    connection_budget: ByShop,
    cost: ByShop,
    overridden: ByShop,
    edit_cost: ByShop,
    edit_restarts: ByShop,
}

const STEP_BUCKETS: [f64; 10] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.25, 1.0, 5.0];

impl Metrics {
    pub fn new() -> prometheus::Result<Self> {
        let registry = Registry::new();
        let step_seconds = HistogramVec::new(
            HistogramOpts::new("shop_operator_step_seconds", "Duration of a reconciliation step.")
                .buckets(STEP_BUCKETS.to_vec()),
            &["step"],
        )?;
        registry.register(Box::new(step_seconds.clone()))?;
        let counter = |name: &str, help: &str, labels: &[&str]| -> prometheus::Result<CounterVec> {
            let made = CounterVec::new(Opts::new(name, help), labels)?;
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
            queue_depth: gauge("shop_operator_queue_depth", "Number of shops waiting to be reconciled.")?,
            queue_busy: gauge("shop_operator_queue_busy", "Number of shops being reconciled.")?,
            leader: gauge("shop_operator_leader", "1 when this process holds the lease.")?,
            resident: gauge("process_resident_memory_bytes", "Resident memory of this process.")?,
            conditions: ByShop::new(
                "shop_condition",
                "1 when the shop's condition is True, 0 when it is False; absent while it is Unknown.",
                &["condition"],
            )?,
            ready_since: ByShop::new(
                "shop_ready_transition_timestamp_seconds",
                "Time when the Ready condition last changed its status.",
                &[],
            )?,
            failing_tier: ByShop::new(
                "shop_synthetic_order_failure",
                "1 for the tier at which the last synthetic order failed; 0 and no tier when it passed.",
                &["tier"],
            )?,
            component_states: ByShop::new(
                "shop_component_state",
                "Always 1; a label holds the state of the component.",
                &["component", "part", "state"],
            )?,
            primary_changes: ByShop::new(
                "shop_primary_changes_total",
                "Number of times a database changed its primary, by switchover or failover.",
                &["database"],
            )?,
            drift: ByShop::new(
                "shop_drift_total",
                "Edits of a shop's objects that were reverted, by kind.",
                &["kind"],
            )?,
            shop_managed_elsewhere: ByShop::new(
                "shop_managed_elsewhere",
                "1 when another installation of the operator manages the shop.",
                &[],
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
            tasks: ByShop::new(
                "shop_operator_tasks_total",
                "Finished tasks, by outcome.",
                &["task", "outcome"],
            )?,
            synthetic_orders: ByShop::new(
                "shop_synthetic_orders_total",
                "Synthetic orders, by outcome.",
                &["outcome"],
            )?,
            synthetic_order_seconds: ByShop::new(
                "shop_synthetic_order_seconds",
                "Duration of the last synthetic order.",
                &[],
            )?,
            replication_lag_bytes: ByShop::new(
                "shop_replication_lag_bytes",
                "How far a standby is behind its primary; absent while that is unknown.",
                &["member"],
            )?,
            region: Region::new()?,
            drills: DRILL_FIGURES
                .iter()
                .map(|(name, help, _)| ByShop::new(name, help, &["drill"]))
                .collect::<Result<_, _>>()?,
            backups: BACKUP_FIGURES
                .iter()
                .map(|(name, help, _)| ByShop::new(name, help, &[]))
                .collect::<Result<_, _>>()?,
            moves: MOVE_FIGURES
                .iter()
                .map(|(name, help, _)| ByShop::new(name, help, &["database"]))
                .collect::<Result<_, _>>()?,
            backup_state: ByShop::new(
                "shop_backup_state",
                "Always 1; a label holds the reason of the Recoverable condition.",
                &["reason"],
            )?,
            autoscaler_pods: ByShop::new(
                "shop_autoscaler_pods",
                "Minimum and maximum number of pods of an autoscaled component.",
                &["part", "bound"],
            )?,
            capacity_needed: ByShop::new(
                "shop_capacity_needed_ratio",
                "Capacity that a component needs according to the capacity model, divided by the capacity it has.",
                &["part", "resource"],
            )?,
            connection_budget: ByShop::new(
                "shop_connection_budget_ratio",
                "Connections that all service pods may open to a shard, divided by the connections that its poolers \
                 accept.",
                &["database"],
            )?,
            cost: ByShop::new(
                "shop_monthly_cost",
                "Estimated monthly cost at the audience's mean load, according to the price list.",
                &["item", "currency"],
            )?,
            overridden: ByShop::new(
                "shop_size_overridden",
                "Number of a component's sizes that differ from those derived from the audience, because they are \
                 set in the spec or kept from its creation.",
                &["part", "difference"],
            )?,
            edit_cost: ByShop::new(
                "shop_last_edit_monthly_cost",
                "Change in monthly cost caused by the last edit of the spec.",
                &["currency"],
            )?,
            edit_restarts: ByShop::new(
                "shop_last_edit_restarts",
                "Pods that had to restart after the last edit of the spec.",
                &["part"],
            )?,
            registry,
        })
    }

    /// Measures one step and opens its span.
    pub fn timer(&self, step: &'static str) -> Timer<'_> {
        Timer { metrics: self, step }
    }

    /// The page comes piece by piece, since that of many shops is large.
    pub fn piece(&self, index: usize) -> Option<String> {
        match index.checked_sub(1) {
            None => TextEncoder::new().encode_to_string(&self.registry.gather()).ok(),
            Some(index) => self.by_shop().nth(index).map(ByShop::text),
        }
    }

    fn by_shop(&self) -> impl Iterator<Item = &ByShop> {
        let all = [
            &self.primary_changes,
            &self.drift,
            &self.tasks,
            &self.synthetic_orders,
            &self.conditions,
            &self.ready_since,
            &self.failing_tier,
            &self.component_states,
            &self.shop_managed_elsewhere,
            &self.synthetic_order_seconds,
            &self.replication_lag_bytes,
            &self.autoscaler_pods,
            &self.capacity_needed,
            &self.connection_budget,
            &self.cost,
            &self.overridden,
            &self.edit_cost,
            &self.edit_restarts,
            &self.backup_state,
        ];
        all.into_iter()
            .chain(self.region.all())
            .chain(&self.drills)
            .chain(&self.backups)
            .chain(&self.moves)
    }

    /// What a status says of its shop.
    pub fn status(&self, namespace: &str, shop: &str, status: &ShopDeploymentStatus) {
        for kind in ["ConfigMap", "Deployment", "Service", "StatefulSet"] {
            self.drift.add([namespace, shop], &[kind], 0);
        }
        let shop = [namespace, shop];
        let known = status.conditions.iter().filter(|it| it.status != "Unknown");
        self.conditions
            .set(shop, known.map(|it| ([&*it.kind], (it.status == "True").into())));
        let ready = status.condition(shop_api::condition::READY);
        let since = ready.and_then(|ready| seconds(&ready.last_transition_time));
        self.ready_since.set(shop, since.map(|since| ([], since)));
        for (gauge, (_, _, value)) in self.drills.iter().zip(DRILL_FIGURES) {
            gauge.set(
                shop,
                status.drills.iter().filter_map(|it| Some(([&*it.name], value(it)?))),
            );
        }
        for (gauge, (_, _, value)) in self.backups.iter().zip(BACKUP_FIGURES) {
            gauge.set(shop, status.backup.as_ref().and_then(value).map(|it| ([], it)));
        }
        for (gauge, (_, _, value)) in self.moves.iter().zip(MOVE_FIGURES) {
            gauge.set(
                shop,
                status.moves.iter().filter_map(|it| Some(([&*it.database], value(it)?))),
            );
        }
        let recoverable = status.condition(shop_api::condition::RECOVERABLE);
        self.backup_state.set(shop, recoverable.map(|it| ([&*it.reason], 1.0)));
        self.region.status(shop, status.region.as_ref());
        let states = Vec::from_iter(status.components.iter().map(state_labels));
        let states = states
            .iter()
            .map(|(component, part, state)| ([*component, part, state], 1.0));
        self.component_states.set(shop, states);
        let bounds = status.autoscaling.iter().flat_map(|it| {
            [("min", it.min_replicas), ("max", it.max_replicas)].map(|(bound, pods)| ([&*it.name, bound], pods.into()))
        });
        self.autoscaler_pods.set(shop, bounds);
        let Some(capacity) = &status.capacity else { return };
        let overridden = capacity
            .overridden
            .iter()
            .chain(&capacity.kept)
            .filter_map(|it| it.split_once(": "));
        self.overridden.set(
            shop,
            overridden.map(|(part, how)| ([part, how], how.split(", ").count() as f64)),
        );
        let edit = capacity.last_edit.iter();
        let costs = edit
            .clone()
            .filter_map(|it| Some(([&*it.currency], it.added_monthly_cents? as f64 / 100.0)));
        self.edit_cost.set(shop, costs);
        let restarts = edit.flat_map(|it| &it.restarts);
        self.edit_restarts
            .set(shop, restarts.map(|it| ([&*it.part], it.pods.into())));
    }

    pub fn capacity(&self, namespace: &str, shop: &str, capacity: &Capacity) {
        let shop = [namespace, shop];
        let needs = capacity
            .needs
            .iter()
            .map(|it| ([&*it.part, it.resource.name()], it.needs / it.has));
        self.capacity_needed.set(shop, needs);
        let budgets = capacity.connections.iter();
        let budgets = budgets.map(|it| ([&*it.database], f64::from(it.clients) / f64::from(it.clients_accepted)));
        self.connection_budget.set(shop, budgets);
        let cost = capacity.cost.iter();
        let items = cost.flat_map(|it| it.items.iter().map(|(item, amount)| ([&**item, &it.currency], *amount)));
        self.cost.set(shop, items);
    }

    /// Where the last synthetic order failed; `None`: it passed.
    pub fn failing_tier(&self, namespace: &str, shop: &str, tier: Option<&str>) {
        self.failing_tier
            .set([namespace, shop], [([tier.unwrap_or_default()], tier.is_some().into())]);
    }

    /// How many bytes each standby of a shop is behind. Whoever is not named has no figure any more.
    pub fn replication_lag(&self, namespace: &str, shop: &str, standbys: &BTreeMap<&str, u64>) {
        let series = standbys.iter().map(|(member, bytes)| ([*member], *bytes as f64));
        self.replication_lag_bytes.set([namespace, shop], series);
    }

    /// Figures of a shop that is gone are gone too.
    pub fn forget(&self, namespace: &str, shop: &str) {
        self.by_shop().for_each(|metric| metric.forget([namespace, shop]));
    }
}

/// `postgres/orders` is the part `orders` of `postgres`, as the pods' labels have it.
fn state_labels(component: &ComponentStatus) -> (&str, &str, String) {
    let (kind, part) = component.name.split_once('/').unwrap_or((&component.name, ""));
    (kind, part, format!("{:?}", component.state))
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
