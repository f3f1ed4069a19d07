//! How many members a cluster has now. New ones start together. Surplus ones are first asked to hand over their data, and
//! their pods go when all others report that they have. The first three members have the votes and never leave.

use super::settings::whole_cluster;
use super::{COPIES, Engine, Settings, Status};
use crate::component::leftover::leftovers;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::validation::ImmutableShape;
use crate::{names, pod, template};

#[derive(Debug)]
pub(in crate::component) struct Nodes {
    /// The replicas of the StatefulSet.
    pub count: u16,
    /// So many of the first members keep data.
    pub staying: u16,
    pub waiting: Option<String>,
    pub tasks: Vec<Task>,
}

impl Engine {
    pub(in crate::component) fn nodes(&self, shop: &ValidatedShop, settings: &Settings, seen: &Observed) -> Nodes {
        let (set, wanted) = (self.object_name(&shop.name), settings.nodes);
        let shape = ImmutableShape::of(seen).unwrap_or_default();
        let present = shape.get(&set, |shape| shape.replicas).map_or(wanted, whole_cluster);
        let exists = template::live(seen, &set).is_some() || !pod::of_stateful_set(seen, &set).is_empty();
        let view = self.view(shop, seen);
        // The first reason that one of the first members gives.
        let objection = |members: u16, judge: &dyn Fn(&Status) -> Option<String>| {
            (0..members).find_map(|ordinal| {
                let pod = names::pod(&set, ordinal.into());
                let status = view.known().and_then(|view| view.get(&pod));
                status.map_or_else(|| Some(format!("pod {pod} does not answer")), judge)
            })
        };
        let why = if wanted < present {
            objection(wanted, &|status| {
                let mut leaving = (wanted..present).map(|ordinal| (names::pod(&set, ordinal.into()), ordinal));
                match leaving.find(|(pod, ordinal)| !status.has_seen_vacate(pod, *ordinal)) {
                    Some((pod, _)) => Some(format!("{pod} hands over its data")),
                    None => status.weakness(),
                }
            })
        } else if exists && present <= COPIES && wanted > COPIES {
            let restart = || "its pods have to restart with the image of this release first".to_owned();
            objection(present, &|status| (!status.can_grow()).then(restart))
        } else {
            None
        };
        let count = if why.is_some() { present } else { wanted };
        let is_settled = exists && present == wanted && wanted >= COPIES;
        let left = leftovers(seen, &set, present.into(), wanted.into()).into_iter();
        Nodes {
            count,
            staying: count.min(wanted),
            waiting: why.map(|why| format!("{} has {present} nodes and is scaling to {wanted}: {why}", self.name)),
            tasks: left.filter(|_| is_settled).filter_map(|it| it.deletion).collect(),
        }
    }
}
