//! Who has to be introduced to whom. Servers that belong to another cluster are left alone.

use super::{Cluster, Decision, Step};
use crate::redis::Server;
use crate::redis::seen::NodeReport;

impl Cluster<'_> {
    /// New servers are introduced by the anchor alone and spread by themselves. A stale address is corrected at once
    /// by everybody who has it: a replica that hears of its primary's new address from a third keeps copying from the
    /// old one (redis issue 14633).
    pub(super) fn meet_members(&self, overdue: bool, decision: &mut Decision) {
        for (member, report) in &self.members {
            if self.is_unmanaged(report) {
                decision.blocked.push(format!(
                    "{} holds data of another cluster and cannot join: delete its volume claim to let it join",
                    member.pod
                ));
            }
        }
        for (index, (at, own)) in self.members.iter().enumerate() {
            for (member, report) in &self.members {
                if own.id == report.id
                    || self.is_unmanaged(own)
                    || self.is_unmanaged(report)
                    || knows(own, member, report)
                {
                    continue;
                }
                if overdue || stale(own, member, report) || index == self.anchor {
                    decision.steps.push(meet(at, member));
                } else {
                    decision.waiting = Some(format!("{} reaches {}", at.pod, member.pod));
                }
            }
        }
    }
}

/// It is in the view, at an address its member does not have any more.
fn stale(view: &NodeReport, member: &Server, report: &NodeReport) -> bool {
    view.lines
        .get(&report.id)
        .is_some_and(|line| !line.handshake && (line.ip != member.ip || line.port != member.port))
}

/// `report` is in the view at its member's present address, and reached.
fn knows(view: &NodeReport, member: &Server, report: &NodeReport) -> bool {
    view.lines.get(&report.id).is_some_and(|line| {
        line.ip == member.ip && line.port == member.port && !line.handshake && line.linked && !line.failing
    })
}

fn meet(at: &Server, other: &Server) -> Step {
    Step::Meet {
        at: at.pod.clone(),
        other: other.pod.clone(),
        ip: other.ip.clone(),
        port: other.port,
    }
}
