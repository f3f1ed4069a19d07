//! One planned StatefulSet next to the live one and its pods: whether its template is live, which pods are outdated or
//! broken, and what each is in its datastore. Comes in: the component's plan and what was seen. Must not decide which
//! one is restarted.

use super::volumes;
use crate::contract::Rollout;
use crate::names;
use crate::object::Object;
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::template;
use crate::topology::zones;
use k8s_openapi::api::core::v1::{Pod, PodTemplateSpec};
use serde_json::Value;

/// What a pod is in its datastore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Primary,
    Replica,
    Unknown,
}

pub struct PlannedSet<'a> {
    pub rollout: &'a Rollout,
    pub object: &'a Object,
    /// The planned template.
    pub template: &'a Value,
    /// What pods are made from now; `None` while the StatefulSet does not exist.
    live: Option<&'a PodTemplateSpec>,
    /// The planned template is that of a release whose turn has not come.
    waits_for_upgrade: bool,
    /// Why the end of a pod would be the end of the data.
    last_copy: Option<String>,
    pub replicas: u32,
    pub pods: Vec<&'a Pod>,
}

impl<'a> PlannedSet<'a> {
    /// `None` when it is not among the planned objects, or its pods are not known.
    pub fn of(shop: &ValidatedShop, rollout: &'a Rollout, objects: &'a [Object], seen: &'a Observed) -> Option<Self> {
        let name = rollout.stateful_set.as_str();
        let is_it = |object: &&Object| object.kind() == "StatefulSet" && object.name() == name;
        let object = objects.iter().find(is_it)?;
        let spec = &object.applied()?["spec"];
        let replicas = u32::try_from(spec["replicas"].as_u64()?).ok()?;
        let pods = seen.pods.known()?;
        let of_set = |ordinal| {
            let name = names::pod(name, ordinal);
            pods.iter().find(|candidate| pod::name(candidate) == name)
        };
        Some(Self {
            rollout,
            object,
            template: &spec["template"],
            live: template::live(seen, name),
            waits_for_upgrade: shop.release.upgrade_blocker.is_some(),
            last_copy: volumes::last_copy(name, seen),
            replicas,
            pods: (0..replicas).filter_map(of_set).collect(),
        })
    }

    /// Its planned template is not live yet, and may become so. While an upgrade waits it may not, unless no pod is ready
    /// and it brings the image that one lacks.
    pub fn is_changed(&self) -> bool {
        let planned = template::digest(self.template);
        let waits = self.waits_for_upgrade && !pod::all_lack_image(&self.pods);
        !waits && self.live.is_some_and(|live| !template::is_live(live, planned))
    }

    /// A pod runs well with the planned template already.
    pub fn is_proven(&self) -> bool {
        let planned = template::digest(self.template);
        let runs = |pod: &Pod| template::annotation(&pod.metadata, names::TEMPLATE_ANNOTATION) == planned;
        self.pods.iter().any(|pod| pod::is_ready(pod) && runs(pod))
    }

    /// It was made from another template than the live one, or before somebody asked for a restart.
    pub fn outdated(&self, pod: &Pod) -> bool {
        self.differs(pod, names::TEMPLATE_ANNOTATION)
            || self.differs(pod, names::RESTARTED_ANNOTATION)
            || (pod::is_unschedulable(pod) && self.has_other_zone_limit(pod))
    }

    /// The limit is not part of the template's digest, because it matters only to a pod that has no node yet.
    fn has_other_zone_limit(&self, pod: &Pod) -> bool {
        let live = self.live.and_then(|live| live.metadata.as_ref());
        live.is_some_and(|live| zones::limit_in(live) != zones::limit_in(&pod.metadata))
    }

    fn differs(&self, pod: &Pod, annotation: &str) -> bool {
        let live = self.live.and_then(|live| live.metadata.as_ref());
        let wanted = live.and_then(|live| template::annotation(live, annotation));
        wanted.is_some() && wanted != template::annotation(&pod.metadata, annotation)
    }

    /// Somebody asked for a restart, and some pod has not had it.
    pub fn is_restart_requested(&self) -> bool {
        let mut pods = self.pods.iter();
        pods.any(|pod| self.differs(pod, names::RESTARTED_ANNOTATION))
    }

    pub fn is_outdated(&self) -> bool {
        self.pods.iter().any(|pod| self.outdated(pod))
    }

    fn ready(&self) -> u32 {
        let ready = self.pods.iter().filter(|pod| pod::is_ready(pod));
        u32::try_from(ready.count()).unwrap_or(u32::MAX)
    }

    pub fn is_ready(&self) -> bool {
        self.ready() >= self.replicas
    }

    /// Waiting does not help it: a pod cannot run as it is, or none can be made. While others serve, one may wait for its
    /// node.
    pub fn is_stuck(&self) -> bool {
        let serves = self.ready() > 0;
        let mut pods = self.pods.iter();
        self.pods.is_empty()
            || self.rollout.fails_to_start
            || pods.any(|pod| cannot_run(pod) && !(serves && pod::waits_for_node(pod)))
    }

    /// An outdated pod whose restart takes nothing away. One that may only have paused for a moment counts when all
    /// others are ready or none is, and not while another is on its way.
    pub fn broken(&self) -> Option<&'a Pod> {
        if self.last_copy.is_some() {
            return None;
        }
        let ready = self.ready();
        let comes = |pod: &&Pod| pod::is_terminating(pod) || !(pod::is_ready(pod) || self.outdated(pod));
        let settled = u32::try_from(self.pods.len()) == Ok(self.replicas) && !self.pods.iter().any(comes);
        let spare = |pod: &Pod| ready + 1 == self.replicas && self.role(pod) == Role::Replica;
        let idle = |pod: &&Pod| !pod::is_terminating(pod) && !pod::is_ready(pod) && self.outdated(pod);
        // Somebody is looking at the data of one that is fenced.
        let mut idle = self
            .pods
            .iter()
            .copied()
            .filter(idle)
            .filter(|pod| !pod::is_fenced(pod));
        idle.find(|pod| cannot_run(pod) || (settled && (ready == 0 || spare(pod))))
    }

    /// Why no healthy pod may be restarted now.
    pub fn restart_blocker(&self) -> Option<String> {
        if self.last_copy.is_some() {
            return self.last_copy.clone();
        }
        for pod in &self.pods {
            let name = pod::name(pod);
            if pod::is_terminating(pod) {
                return pod::lost_node(pod).or_else(|| Some(format!("pod {name} is stopping")));
            }
            if !pod::is_ready(pod) {
                let why = pod::problem_of(pod).unwrap_or_else(|| format!("pod {name} is starting"));
                return Some(format!("{why}; no other pod is restarted until it is ready"));
            }
        }
        let found = u32::try_from(self.pods.len()).unwrap_or(u32::MAX);
        if found < self.replicas {
            return Some(format!(
                "{}: {found} of {} pods exist",
                self.rollout.stateful_set, self.replicas
            ));
        }
        self.rollout.restart_blocker.clone()
    }

    pub fn role(&self, pod: &Pod) -> Role {
        match &self.rollout.primaries {
            None => Role::Unknown,
            Some(primaries) if primaries.contains_key(pod::name(pod)) => Role::Primary,
            Some(_) => Role::Replica,
        }
    }
}

/// Not even by waiting.
fn cannot_run(pod: &Pod) -> bool {
    !pod::is_terminating(pod) && !pod::is_ready(pod) && !pod::is_fenced(pod) && pod::problem_of(pod).is_some()
}
