//! Gives every primary its replicas, sees that these copy from the right address, and waits until all is well.

use super::{Cluster, Decision, Step};
use crate::redis::Shape;
use crate::redis::pair::{Candidate, Place, pair};
use crate::redis::seen::{Line, NodeReport};
use std::collections::BTreeSet;

impl Cluster<'_> {
    pub(super) fn pair_replicas(&self, shape: Shape, all_there: bool, decision: &mut Decision) {
        let owns = |report: &NodeReport| report.own().is_some_and(|own| own.slot_count() > 0);
        let primaries: Vec<_> = self.members.iter().filter(|(_, report)| owns(report)).collect();
        let ids: BTreeSet<&str> = primaries.iter().map(|(_, report)| report.id.as_str()).collect();
        let mut candidates = Vec::new();
        for (member, report) in self
            .members
            .iter()
            .filter(|(_, report)| !owns(report) && !self.is_unmanaged(report))
        {
            let Some(own) = report.own() else { continue };
            if own.primary && report.keys > 0 {
                decision
                    .blocked
                    .push(format!("{} holds keys but no slots, and is not modified", member.pod));
                continue;
            }
            let now = own.primary_id.as_deref().filter(|id| !own.primary && ids.contains(id));
            candidates.push(Candidate {
                name: &member.pod,
                machine: &member.node,
                now,
            });
        }
        // While somebody is silent only new servers are given a place; nobody is moved.
        let silent_replicas = |primary: &str| {
            let (_, anchor) = self.anchor();
            let replica_of = |line: &Line| !line.primary && line.primary_id.as_deref() == Some(primary);
            anchor
                .lines
                .iter()
                .filter(|(id, line)| self.pod_of(id).is_none() && replica_of(line))
                .count()
        };
        let places = primaries.iter().map(|(member, report)| Place {
            id: &report.id,
            machine: &member.node,
            free: usize::from(shape.replicas).saturating_sub(silent_replicas(&report.id)),
        });
        for (replica, id) in pair(&candidates, &places.collect::<Vec<_>>(), all_there) {
            let Some(primary) = self.pod_of(id) else { continue };
            let report = self
                .members
                .iter()
                .find(|(member, _)| member.pod == replica)
                .map(|(_, report)| report);
            if report.is_some_and(|report| report.lines.get(id).is_some_and(|line| !line.handshake)) {
                let (at, primary, primary_id) = (replica.to_owned(), primary.pod.clone(), id.to_owned());
                decision.steps.push(Step::Replicate {
                    at,
                    primary,
                    primary_id,
                });
            } else {
                decision.waiting = Some(format!("{replica} discovers {}", primary.pod));
            }
        }
    }

    /// A replica that copies from an address its primary does not have any more is told again whom to follow. Servers
    /// that take no notice, because they follow that primary already, make a detour over another one.
    pub(super) fn reattach(&self, overdue: bool, decision: &mut Decision) {
        for (member, report) in self.members.iter().filter(|(_, report)| !report.synced) {
            let Some(id) = report.own().and_then(|own| own.primary_id.as_deref()) else {
                continue;
            };
            let Some(primary) = self.pod_of(id) else { continue };
            if report
                .copies_from
                .as_ref()
                .is_none_or(|(ip, port)| *ip == primary.ip && *port == primary.port)
            {
                continue;
            }
            let other = self.members.iter().find(|(_, other)| {
                other.id != id
                    && report.lines.contains_key(&other.id)
                    && other.own().is_some_and(|own| own.slot_count() > 0)
            });
            let (to, to_id) = match other {
                Some((other, view)) if overdue => (*other, view.id.as_str()),
                _ => (primary, id),
            };
            let (at, primary, primary_id) = (member.pod.clone(), to.pod.clone(), to_id.to_owned());
            decision.steps.push(Step::Replicate {
                at,
                primary,
                primary_id,
            });
        }
    }

    pub(super) fn await_health(&self, decision: &mut Decision) {
        for (member, report) in &self.members {
            if !report.ok && decision.blocked.is_empty() {
                decision.waiting = Some(format!("{} reports the cluster as healthy", member.pod));
            } else if !report.synced {
                decision.waiting = Some(format!("{} has copied its primary's data", member.pod));
            }
        }
    }
}
