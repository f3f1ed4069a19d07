//! Whether the gateway's pods have the planned configuration in force. Comes in: what their agents report.

use super::NAME;
use crate::datastore;
use crate::datastore::Target;
use crate::object::Object;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::{names, pod};
use shop_contract::gateway::{REPORT, Report, VERSION};
use shop_contract::port::SERVICE_ADMIN;
use std::collections::{BTreeMap, BTreeSet};

/// Each text names a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Programming {
    Done,
    Pending(String),
    Silent(String),
    Refused(String),
    /// Until the shop's upgrade.
    Held,
    /// No pod is ready, or none has been asked.
    Unasked,
}

/// The name under which its [`View`] is kept, and whom to ask.
pub fn target(shop: &str, seen: &Observed) -> Option<(String, Target)> {
    let pods = pod::pods_of(seen, NAME, NAME);
    let url = |pod| {
        Some(format!(
            "http://{}{REPORT}",
            names::host_port(pod::ip(pod)?, SERVICE_ADMIN)
        ))
    };
    let staying = pods
        .known()?
        .iter()
        .filter(|pod| !pod::is_terminating(pod) && !pod::is_stranded(pod));
    let urls = BTreeMap::from_iter(staying.filter_map(|pod| Some((pod::name(pod).to_owned(), url(pod)?))));
    (!urls.is_empty()).then(|| (names::gateway(shop), Target::Gateway(urls)))
}

/// Of the pods that get customers.
fn reports<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Vec<(&'a str, Option<&'a Report>)> {
    let view = seen.datastore(&names::gateway(&shop.name), datastore::View::gateway);
    let pods = pod::pods_of(seen, NAME, NAME);
    let (Some(view), Some(pods)) = (view.known(), pods.known()) else {
        return Vec::new();
    };
    let serving = pods
        .iter()
        .filter(|pod| pod::is_ready(pod) && !pod::is_terminating(pod));
    serving.map(|pod| (pod::name(pod), view.get(pod::name(pod)))).collect()
}

pub fn refusal(shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    reports(shop, seen).into_iter().find_map(|(pod, report)| {
        let why = report?.refusal.as_ref()?;
        Some(format!("pod {pod} keeps its previous configuration: {why}"))
    })
}

pub fn degradations(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let reports = reports(shop, seen).into_iter().filter_map(|(_, report)| report);
    Vec::from_iter(BTreeSet::from_iter(
        reports.flat_map(|report| report.degradations.clone()),
    ))
}

/// `objects` are the planned ones.
pub fn programming(shop: &ValidatedShop, objects: &[Object], seen: &Observed) -> Programming {
    let name = names::gateway(&shop.name);
    let files = objects
        .iter()
        .find(|object| (object.kind(), object.name()) == ("ConfigMap", &name));
    let planned = files.and_then(|files| files.applied()?["data"][VERSION].as_str());
    let reports = reports(shop, seen);
    if let Some(why) = refusal(shop, seen) {
        return Programming::Refused(why);
    }
    let is_behind = |report: Option<&Report>| report.is_none_or(|report| Some(report.version.as_str()) != planned);
    match reports.iter().find(|(_, report)| is_behind(*report)) {
        None if reports.is_empty() => Programming::Unasked,
        None => Programming::Done,
        Some(_) if shop.release.upgrade_blocker.is_some() => Programming::Held,
        Some((pod, None)) => Programming::Silent(format!("pod {pod} has not reported which configuration it has")),
        Some((pod, Some(report))) => {
            let why = report
                .obstacle
                .as_ref()
                .map(|why| format!(": {why}"))
                .unwrap_or_default();
            Programming::Pending(format!("pod {pod} does not have the new configuration yet{why}"))
        }
    }
}

/// While two keys for tokens are accepted: a pod that would refuse those of the next.
pub fn lacks_next_key<'a>(shop: &ValidatedShop, seen: &'a Observed) -> Option<&'a str> {
    let mut reports = reports(shop, seen).into_iter();
    let lacking = reports.find(|(_, report)| report.is_none_or(|report| report.token_keys < 2));
    lacking.map(|(pod, _)| pod)
}
