//! What the workers report: whether Stripe accepts the shop's keys, and how far the transfers have come.
//! The operator reads gauges directly from the workers, so that it needs neither the key nor a metrics store.

use super::{NAME, Program};
use crate::contract::Caller;
use crate::datastore::workers::{Keys, Report, Transfer};
use crate::datastore::{Target, View};
use crate::names::{self, ALL_IN_ONE};
use crate::observed::Observed;
use crate::pod;
use crate::transfer::Subject;
use shop_api::ShopDeploymentSpec;
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::probe::METRICS;
use std::collections::BTreeMap;

/// The workers of a service have the same keys and databases, so a few of them are enough.
const MAX_POLLED: usize = 3;

fn view_name(shop: &str) -> String {
    format!("{shop}-worker-reports")
}

/// For each service that has something to report, the label `name` of the pods that can run its worker.
fn polled(spec: &ShopDeploymentSpec) -> impl Iterator<Item = [String; 2]> {
    let has_report = |subject: &Subject| {
        subject.is_requested(&spec.postgres) || (*subject == Subject::Payments && spec.stripe().is_some())
    };
    let subjects = Subject::ALL.into_iter().filter(has_report);
    subjects.map(|subject| [format!("{}-work", subject.terms().service), ALL_IN_ONE.to_owned()])
}

/// The operator, if it must be admitted to the metrics port of this program.
pub(super) fn caller(program: &Program<'_>) -> Option<Caller> {
    let is_polled = polled(&program.shop.spec).any(|labels| labels.contains(&program.label()));
    is_polled.then_some(Caller::Operator)
}

/// The name under which the reports are kept, and the pods to poll.
pub fn target(shop: &str, seen: &Observed) -> Option<(String, Target)> {
    let services = polled(&seen.accepted_spec.known()?.spec);
    let urls = BTreeMap::from_iter(services.flat_map(|labels| newest(labels, seen)));
    (!urls.is_empty()).then(|| (view_name(shop), Target::Workers(urls)))
}

/// A pod reads its key when it starts, so the newest pods are polled. Returns the name and the URL of each.
fn newest(labels: [String; 2], seen: &Observed) -> Vec<(String, String)> {
    let workers = labels.map(|name| pod::pods_of(seen, NAME, &name));
    let workers = workers.iter().filter_map(|pods| pods.known()).flatten();
    let mut ready = Vec::from_iter(workers.filter(|pod| pod::is_ready(pod) && !pod::is_terminating(pod)));
    ready.sort_by_key(|pod| pod.metadata.creation_timestamp.as_ref().map(|time| time.0));
    let urls = ready.into_iter().rev().filter_map(|pod| {
        let address = names::host_port(pod::ip(pod)?, SERVICE_ADMIN);
        Some((pod::name(pod).to_owned(), format!("http://{address}{METRICS}")))
    });
    urls.take(MAX_POLLED).collect()
}

fn reports<'a>(shop: &str, seen: &'a Observed) -> Vec<&'a Report> {
    let view = seen.datastore(&view_name(shop), View::workers).known().copied();
    view.into_iter().flat_map(|view| view.values()).collect()
}

/// The furthest progress that a polled worker reports, or `None` if no worker has reported.
pub fn transfer(subject: Subject, shop: &str, seen: &Observed) -> Option<Transfer> {
    reports(shop, seen)
        .into_iter()
        .filter_map(|it| it.transfer(subject))
        .max()
}

/// The problems that any polled worker reports, or `None` if no worker has reported.
pub fn keys(shop: &str, seen: &Observed) -> Option<Keys> {
    let keys = reports(shop, seen).into_iter().filter_map(|it| it.keys);
    keys.reduce(|one, other| Keys {
        is_refused: one.is_refused || other.is_refused,
        is_mismatched: one.is_mismatched || other.is_mismatched,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::accepted::AcceptedSpec;
    use crate::component;
    use crate::fixtures::{deployment, empty_world, pod, shop_of, without_image};
    use crate::observed::Seen;
    use serde_json::{from_value, json};

    const STRIPE: &str = "payment: {provider: stripe, secretRef: {name: stripe}}";

    #[test]
    fn the_newest_ready_workers_of_a_shop_with_stripe_are_polled() {
        let polled = |spec: &str| {
            let worker = |(name, day): (&str, u8)| {
                let mut worker = pod("demo", NAME, "payment-work", name);
                worker.metadata.creation_timestamp = from_value(json!(format!("2025-01-0{day}T00:00:00Z"))).unwrap();
                worker
            };
            let mut pods = Vec::from([("a", 4), ("b", 1), ("c", 3), ("d", 2)].map(worker));
            pods.extend([without_image(worker(("e", 5))), pod("demo", NAME, "payment", "api")]);
            pods.push(pod("demo", NAME, "inventory-work", "stock"));
            let accepted = AcceptedSpec {
                shop: String::new(),
                spec: deployment(spec).spec,
                release: None,
                floors: Default::default(),
            };
            let seen = Observed {
                pods: Seen::Known(pods),
                accepted_spec: Seen::Known(accepted),
                ..empty_world()
            };
            component::targets("demo", &seen).remove(&view_name("demo"))
        };
        let url = |name: &&str| ((*name).to_owned(), "http://10.0.0.1:8081/metrics".to_owned());
        let target = |names: &[&str]| Some(Target::Workers(names.iter().map(url).collect()));
        assert_eq!(polled(STRIPE), target(&["a", "c", "d"]));
        let with_stock = format!("{STRIPE}\npostgres: {{inventory: {{}}}}");
        assert_eq!(polled(&with_stock), target(&["a", "c", "d", "stock"]));
        assert_eq!(polled("payment: {provider: test}"), None);
    }

    #[test]
    fn the_operator_is_admitted_only_to_the_workers_that_it_polls() {
        let admitting = |spec: &str| {
            let shop = shop_of(spec);
            let services = component::all(&shop)
                .into_iter()
                .filter(|it| it.id().0.starts_with(NAME));
            let listeners = services.flat_map(|it| it.listeners(&shop));
            let open =
                listeners.filter(|it| it.ports.contains(&SERVICE_ADMIN) && it.callers.contains(&Caller::Operator));
            Vec::from_iter(open.map(|it| it.pods))
        };
        assert_eq!(admitting(STRIPE), ["payment-work"]);
        assert_eq!(
            admitting(&format!("{STRIPE}\naudience: {{dailyActiveUsers: 1k}}")),
            [ALL_IN_ONE]
        );
        assert_eq!(admitting("postgres: {paymentsDatabase: orders}"), ["payment-work"]);
        assert_eq!(admitting("postgres: {inventory: {}}"), ["inventory-work"]);
        assert_eq!(
            admitting("postgres: {content: {}, analytics: {}}"),
            ["product-work", "recommendation-work"]
        );
        assert_eq!(admitting("{}"), [""; 0]);
    }
}
