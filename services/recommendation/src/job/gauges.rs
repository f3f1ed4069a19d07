//! The model's quality and today's analytics as metrics. They are read from the tables, so every worker tells the same. What is
//! not known is left out.

use crate::analytics::total_of;
use crate::store::{analytics, cohorts, model};
use jiff::Timestamp;
use prometheus::{GaugeVec, Opts, Registry};
use shop_kit_postgres::{Pool, StoreError};
use shop_kit_wake::{Alarm, Intervals};
use std::collections::BTreeMap;
use std::time::Duration;

/// The shortest time between two refreshes.
const PAUSE: Duration = Duration::from_secs(15);
const INTERVALS: Intervals = Intervals {
    poll: PAUSE,
    sweep: Duration::from_secs(120),
};
const DAY: i64 = 86_400;
const NO_LABELS: &[&str] = &[];

pub struct Gauges {
    has_stream: bool,
    recall: GaugeVec,
    coverage: GaugeVec,
    trained: GaugeVec,
    money: GaugeVec,
    steps: GaugeVec,
    returning: GaugeVec,
}

impl Gauges {
    pub fn new(registry: &Registry, has_stream: bool) -> prometheus::Result<Self> {
        let gauge = |name: &str, help: &str, labels: &[&str]| {
            let gauge = GaugeVec::new(Opts::new(name, help), labels)?;
            registry.register(Box::new(gauge.clone())).map(|()| gauge)
        };
        Ok(Self {
            has_stream,
            recall: gauge(
                "shop_recommendation_recall_ratio",
                "Share of held-out purchases that are among the top ten recommendations.",
                &["kind"],
            )?,
            coverage: gauge(
                "shop_recommendation_coverage_ratio",
                "Share of the model's products that appear in any recommendation.",
                &[],
            )?,
            trained: gauge(
                "shop_recommendation_trained_timestamp_seconds",
                "Time at which training last finished, or 0 if it has never finished.",
                &[],
            )?,
            money: gauge(
                "shop_analytics_today_minor",
                "Sales amounts since midnight UTC, in minor units.",
                &["currency", "kind"],
            )?,
            steps: gauge(
                "shop_analytics_today",
                "Count of each stage of the sales funnel since midnight UTC.",
                &["step"],
            )?,
            returning: gauge(
                "shop_analytics_returning_ratio",
                "Share of customers who order again, by months since their first order.",
                &["age"],
            )?,
        })
    }

    /// Refreshes the gauges after each change. Never returns, and can be cancelled at any point.
    pub async fn run(&self, pool: &Pool) {
        let mut alarm = Alarm::new(analytics::GAUGES);
        loop {
            alarm.clear();
            let mut due = None;
            if let Err(error) = self.refresh(pool).await {
                tracing::warn!("gauges: {error}");
                due = Some(PAUSE);
            }
            tokio::join!(tokio::time::sleep(PAUSE), alarm.sleep(INTERVALS, due));
        }
    }

    pub async fn refresh(&self, pool: &Pool) -> Result<(), StoreError> {
        let read = async {
            self.today(pool).await?;
            self.cohorts(pool).await?;
            self.model(pool).await
        };
        let all = [
            &self.recall,
            &self.coverage,
            &self.trained,
            &self.money,
            &self.steps,
            &self.returning,
        ];
        read.await.inspect_err(|_| all.into_iter().for_each(GaugeVec::reset))
    }

    async fn today(&self, pool: &Pool) -> Result<(), StoreError> {
        let midnight = Timestamp::now().as_second() / DAY * DAY;
        let mut money = BTreeMap::<_, i64>::new();
        for hour in analytics::sales(pool, midnight, midnight + DAY).await? {
            *money.entry((hour.currency.clone(), "revenue")).or_default() += hour.revenue_minor;
            *money.entry((hour.currency, "refunded")).or_default() += hour.refunded_minor;
        }
        self.money.reset();
        for ((currency, kind), minor) in money {
            self.money
                .with_label_values(&[currency.as_str(), kind])
                .set(minor as f64);
        }
        let total = total_of(&analytics::funnel(pool, midnight, midnight + DAY).await?);
        let clicks = [
            ("viewed", total.viewed.unwrap_or(0)),
            ("added_to_cart", total.added_to_cart.unwrap_or(0)),
        ];
        let steps = [
            ("registered", total.registered),
            ("placed", total.placed),
            ("confirmed", total.confirmed),
            ("cancelled", total.cancelled.values().sum()),
        ];
        for (step, count) in clicks.into_iter().filter(|_| self.has_stream).chain(steps) {
            self.steps.with_label_values(&[step]).set(count as f64);
        }
        Ok(())
    }

    async fn cohorts(&self, pool: &Pool) -> Result<(), StoreError> {
        let cohorts = cohorts::list(pool).await?;
        self.returning.reset();
        for age in 1..=6 {
            // Only months that are over.
            let old_enough = cohorts.iter().filter(|it| it.customers.len() > age + 1);
            let sum = |age: usize| old_enough.clone().map(|it| it.customers[age]).sum::<i64>() as f64;
            if sum(0) > 0.0 {
                self.returning
                    .with_label_values(&[age.to_string()])
                    .set(sum(age) / sum(0));
            }
        }
        Ok(())
    }

    async fn model(&self, pool: &Pool) -> Result<(), StoreError> {
        if !self.has_stream {
            return Ok(());
        }
        let (training, finished) = model::state(pool).await?;
        self.trained
            .with_label_values(NO_LABELS)
            .set(finished.map_or(0, |it| it.0.as_second()) as f64);
        if let Some(quality) = training.model.and_then(|it| it.quality) {
            self.recall.with_label_values(&["model"]).set(quality.recall);
            self.recall
                .with_label_values(&["best_sellers"])
                .set(quality.best_sellers_recall);
            self.coverage.with_label_values(NO_LABELS).set(quality.coverage);
        } else {
            self.recall.reset();
            self.coverage.reset();
        }
        Ok(())
    }
}
