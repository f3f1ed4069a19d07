//! What watches a shop: its collector, and with mode `embedded` the stores of metrics and logs and Alertmanager. Each is a
//! component with one pod. No request waits for any of them, and no other component needs one.
//! See docs/decisions/observability.md.

mod alertmanager;
mod collector_pod;
mod engine;
mod logs;
mod metrics;
mod routing;
mod settings;
mod store;
#[cfg(test)]
mod tests;

use super::common_objects::Owner;
use super::workload_status::stateless;
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
pub use crate::datastore::observability::{Sampling, Settings, Store, collector};
use crate::health::{Health, State};
use crate::names;
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
pub use engine::Engine;
pub use metrics::RUNBOOKS;
pub(crate) use settings::validate;
use shop_contract::port::{self, OTLP_HTTP};

pub const NAME: &str = "observability";
pub const COLLECTOR: &str = "collector";
pub const METRICS: &str = "metrics";
pub const LOGS: &str = "logs";
const ALERTMANAGER: &str = "alertmanager";
/// Their objects are called `<shop>-<part>`.
pub const PARTS: [&str; 4] = [COLLECTOR, METRICS, LOGS, ALERTMANAGER];

pub enum Part {
    Collector(Box<Settings>),
    Metrics(Store),
    Logs(Store),
    Alertmanager(Store),
}

pub fn parts(settings: &Settings) -> Vec<Part> {
    let mut parts = vec![Part::Collector(Box::new(settings.clone()))];
    if let Some(stores) = settings.embedded.clone() {
        parts.extend([
            Part::Metrics(stores.metrics),
            Part::Logs(stores.logs),
            Part::Alertmanager(stores.alertmanager),
        ]);
    }
    parts
}

/// `None`: nothing is traced.
pub fn sampling(shop: &ValidatedShop) -> Option<Sampling> {
    shop.datastores.observability.as_ref()?.sampling
}

pub fn collector_host(shop: &ValidatedShop) -> String {
    names::host(&shop.namespace, &object_name(&shop.name, COLLECTOR))
}

/// Where services send their spans.
pub fn otlp_endpoint(shop: &ValidatedShop) -> Option<String> {
    sampling(shop).map(|_| url(shop, COLLECTOR, OTLP_HTTP))
}

/// What the collector said last.
pub fn status<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a collector::Status> {
    seen.datastore(&object_name(&shop.name, COLLECTOR), super::View::observability)
}

pub fn object_name(shop: &str, part: &str) -> String {
    format!("{shop}-{part}")
}

fn url(shop: &ValidatedShop, part: &str, port: u16) -> String {
    let address = names::address(&shop.namespace, &object_name(&shop.name, part), port);
    format!("http://{address}")
}

impl Part {
    fn name(&self) -> &'static str {
        match self {
            Part::Collector(_) => COLLECTOR,
            Part::Metrics(_) => METRICS,
            Part::Logs(_) => LOGS,
            Part::Alertmanager(_) => ALERTMANAGER,
        }
    }
}

impl Component for Part {
    /// As the section of the spec is called.
    fn id(&self) -> ComponentId {
        let section = if self.name() == ALERTMANAGER {
            "alerts"
        } else {
            self.name()
        };
        ComponentId(format!("{NAME}/{section}"))
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let owner = Owner {
            shop,
            id: self.id(),
            component: NAME,
            name: self.name().into(),
        };
        Ok(match self {
            Part::Collector(settings) => collector_pod::plan(&owner, settings),
            Part::Metrics(store) => metrics::server(shop, store).plan(&owner, store, seen),
            Part::Logs(store) => logs::server(shop, store).plan(&owner, store, seen),
            Part::Alertmanager(store) => alertmanager::server(shop, store).plan(&owner, store, seen),
        })
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        let listener = |port, callers: &[Caller]| Listener::new(self.name(), port, callers.to_vec());
        let readers = [Caller::Monitoring, Caller::Collector];
        match self {
            Part::Collector(_) => vec![
                listener(OTLP_HTTP, &[Caller::Gateway, Caller::AllServices]),
                listener(port::SERVICE_ADMIN, &[Caller::Monitoring, Caller::Operator]),
            ],
            Part::Metrics(_) => vec![
                listener(port::VICTORIA_METRICS, &readers),
                listener(port::VMALERT, &[Caller::Monitoring]),
            ],
            Part::Logs(_) => vec![listener(port::VICTORIA_LOGS, &readers)],
            Part::Alertmanager(_) => vec![
                listener(port::ALERTMANAGER, &readers),
                listener(port::FREE_SPACE, &[Caller::Collector]),
            ],
        }
    }

    fn certificates(&self, _: &ValidatedShop) -> Vec<Holder> {
        Vec::from_iter((self.name() == COLLECTOR).then(|| Holder::new(COLLECTOR, [])))
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let pods = stateless(seen, NAME, self.name(), &object_name(&shop.name, self.name()), 1);
        if self.name() != COLLECTOR || pods.state != State::Ready {
            return pods;
        }
        let (state, message) = match status(shop, seen) {
            Seen::Known(status) if !status.problems.is_empty() => (State::Degraded, status.problems.join("; ")),
            Seen::Unknown(why) => (
                State::Degraded,
                format!("the operator cannot reach the collector: {why}"),
            ),
            Seen::Known(_) | Seen::Absent => return pods,
        };
        Health { state, message, ..pods }
    }
}
