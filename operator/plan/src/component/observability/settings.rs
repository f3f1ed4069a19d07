//! The section `spec.observability`, validated: what the user wrote over what the audience asks for.

use super::{ALERTMANAGER, LOGS, METRICS, NAME, object_name};
use crate::datastore::observability::{Sampling, Settings, Store, Stores};
use crate::names;
use crate::shop::Bytes;
use crate::topology::sizing::{GI, Tier, compute};
use crate::validation::compute::{resources, storage};
use crate::validation::{Context, Problems};
use shop_api::spec::{self, EmailTls, ObservabilityMode};

const FIELD: &str = "spec.observability";

/// `None` with mode `none`.
pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Option<Settings> {
    let spec = &context.spec.observability;
    check_receivers(context, problems);
    let embedded = match spec.mode {
        ObservabilityMode::None => return None,
        ObservabilityMode::Embedded => Some(stores(context, problems)),
        ObservabilityMode::External => None,
    };
    let factor = factor(context.tier);
    let sized = compute(50 * factor, 64 * factor, 192 * factor);
    let field = format!("{FIELD}.collector.resources");
    let is_traced = embedded.is_some() || spec.traces.otlp.is_some();
    Some(Settings {
        collector_image: context.image(None, names::OPERATOR),
        collector_resources: resources(context, &field, &spec.collector.resources, sized, problems).0,
        sampling: is_traced.then(|| sampling(context, problems)),
        embedded,
    })
}

/// Series and log lines grow with the pods of a shop, which are about this many times those of a small one.
fn factor(tier: Tier) -> u64 {
    match tier {
        Tier::Tiny | Tier::Small => 1,
        Tier::Medium => 2,
        Tier::Large => 4,
        Tier::Huge => 10,
    }
}

fn stores(context: &Context, problems: &mut Problems) -> Stores {
    let (spec, factor) = (&context.spec.observability, factor(context.tier));
    let mut store = |section: &str, part, written: (&spec::Storage, &spec::Resources), gi: u64, sized| {
        let field = |name: &str| format!("{FIELD}.{section}.{name}");
        let existing = context.shape.volume(&object_name(context.shop, part));
        Store {
            image: context.image(None, NAME),
            volume: storage(&field("storage"), written.0, Bytes(gi * GI), existing, problems),
            resources: resources(context, &field("resources"), written.1, sized, problems).0,
        }
    };
    let sized = compute(100 * factor, 256 * factor, 512 * factor);
    let (metrics, logs) = (&spec.metrics, &spec.logs);
    let alerts = (&spec.alerts.storage, &spec::Resources::default());
    Stores {
        metrics: store(
            METRICS,
            METRICS,
            (&metrics.storage, &metrics.resources),
            5 * factor,
            sized,
        ),
        // Spans also grow with the orders.
        logs: store(LOGS, LOGS, (&logs.storage, &logs.resources), 5 * factor * factor, sized),
        alertmanager: store("alerts", ALERTMANAGER, alerts, 1, compute(10, 32, 128)),
    }
}

fn sampling(context: &Context, problems: &mut Problems) -> Sampling {
    let traces = &context.spec.observability.traces;
    let share = if context.tier <= Tier::Medium { 1.0 } else { 0.1 };
    let mut of = |field: &str, written: Option<f64>, default: f64| {
        let percent = written.unwrap_or(default * share);
        if percent != 0.0 && !(0.01..=100.0).contains(&percent) {
            problems.add(
                format!("{FIELD}.traces.{field}"),
                percent,
                "must be 0, or between 0.01 and 100",
            );
        }
        (percent * 100.0).round() as u16
    };
    Sampling {
        checkouts: of("checkoutSamplePercent", traces.checkout_sample_percent, 100.0),
        others: of("samplePercent", traces.sample_percent, 1.0),
    }
}

/// Nobody may believe to be on call whom no alert can reach.
fn check_receivers(context: &Context, problems: &mut Problems) {
    let spec = &context.spec.observability;
    let is_routed = !spec.alerts.receivers.is_empty() || spec.alerts.heartbeat.is_some();
    if is_routed && spec.mode != ObservabilityMode::Embedded {
        let rule = "alerts.receivers and alerts.heartbeat need mode embedded: set that mode, or remove them";
        problems.add(format!("{FIELD}.mode"), format!("{:?}", spec.mode).to_lowercase(), rule);
    }
    for (index, receiver) in spec.alerts.receivers.iter().enumerate() {
        let Some(email) = &receiver.email else { continue };
        let rule = match &context.spec.email {
            None => "needs a mail server in spec.email",
            Some(server)
                if server
                    .port
                    .is_some_and(|port| (port == 465) != (server.tls == EmailTls::Tls)) =>
            {
                "Alertmanager uses `tls: tls` on port 465, and only there: change spec.email.port or spec.email.tls"
            }
            Some(_) => continue,
        };
        problems.add(format!("{FIELD}.alerts.receivers[{index}].email"), &email.to, rule);
    }
}
