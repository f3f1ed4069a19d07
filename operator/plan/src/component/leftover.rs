//! Volumes of removed members. They remember a cluster that has forgotten them, so no later member may start on one.
//! See docs/resizing.md.

use crate::observed::Observed;
use crate::task::Task;
use crate::volume::claim_of;
use crate::{names, pod};
use k8s_openapi::api::core::v1::PersistentVolumeClaim;

pub struct Leftover {
    pub pod: String,
    /// `None` while its pod may be there, and once it is being deleted.
    pub deletion: Option<Task>,
}

/// Of a StatefulSet that has `present` members and is to have `wanted`.
pub fn leftovers(seen: &Observed, stateful_set: &str, present: u32, wanted: u32) -> Vec<Leftover> {
    let leftover = |claim: &PersistentVolumeClaim| {
        let name = claim.metadata.name.as_deref()?;
        let (prefix, ordinal) = pod::ordinal(name)?;
        let phase = claim.status.as_ref().and_then(|status| status.phase.as_deref());
        // The claim of a new member may be seen before the StatefulSet that has grown.
        let is_new = ordinal < wanted && phase != Some("Bound");
        if prefix != claim_of(stateful_set) || ordinal < present || is_new {
            return None;
        }
        let member = names::pod(stateful_set, ordinal);
        let pods = seen.pods.known();
        let is_unused = pods.is_some_and(|pods| pods.iter().all(|found| pod::name(found) != member));
        let task = Task::DeleteVolume {
            claim: name.to_owned(),
            uid: claim.metadata.uid.clone()?,
        };
        Some(Leftover {
            pod: member,
            deletion: (is_unused && claim.metadata.deletion_timestamp.is_none()).then_some(task),
        })
    };
    seen.claims.known().into_iter().flatten().filter_map(leftover).collect()
}
