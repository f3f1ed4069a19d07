//! The volume of a datastore's pod, as its claim tells. Comes in: what was seen. Goes out: how large and how full it
//! is. Must not decide what to do about it.

use crate::object::ComponentId;
use crate::observed::Observed;
use crate::quantity;
use crate::shop::Bytes;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;

/// Bytes that count as the whole of any larger volume: how much room is enough does not grow with it.
const LARGEST_COUNTED: u64 = 100 << 30;

pub struct Volume<'a> {
    pub claim: &'a str,
    pub uid: &'a str,
    /// As it is written in the claim.
    pub request: &'a str,
    pub requested: Bytes,
    pub class_name: &'a str,
    /// It has grown, and its file system has not yet.
    pub file_system_pending: bool,
    /// Why it could not grow when that was tried last.
    pub resize_error: Option<&'a str>,
    /// Somebody deleted its claim, which goes with its pod.
    pub is_leaving: bool,
    capacity: Bytes,
}

impl<'a> Volume<'a> {
    /// `None` while none is bound to the pod's claim.
    pub fn of(seen: &'a Observed, pod: &str) -> Option<Self> {
        let its = claim_of(pod);
        let is_its = |claim: &&PersistentVolumeClaim| claim.metadata.name.as_ref() == Some(&its);
        let claim = seen.claims.known()?.iter().find(is_its)?;
        let (spec, status) = (claim.spec.as_ref()?, claim.status.as_ref()?);
        let request = &spec.resources.as_ref()?.requests.as_ref()?.get("storage")?.0;
        let capacity = &status.capacity.as_ref()?.get("storage")?.0;
        let conditions = status.conditions.as_deref().unwrap_or_default();
        // Of the controller or of the node.
        let failed = conditions
            .iter()
            .find(|condition| condition.type_.ends_with("ResizeError"));
        let is_bound = status.phase.as_deref() == Some("Bound");
        is_bound.then_some(Self {
            claim: claim.metadata.name.as_deref()?,
            uid: claim.metadata.uid.as_deref().unwrap_or_default(),
            request,
            requested: quantity::bytes(request).ok()?,
            class_name: spec.storage_class_name.as_deref().unwrap_or_default(),
            file_system_pending: conditions
                .iter()
                .any(|condition| condition.type_ == "FileSystemResizePending"),
            resize_error: failed.and_then(|condition| condition.message.as_deref()),
            is_leaving: claim.metadata.deletion_timestamp.is_some(),
            capacity: quantity::bytes(capacity).ok()?,
        })
    }

    /// What was asked for and is there: some volumes are a little larger.
    pub fn size(&self) -> Bytes {
        self.requested.min(self.capacity)
    }

    /// `free`: in bytes.
    pub fn free_percent(&self, free: u64) -> u64 {
        free.saturating_mul(100) / self.counted_bytes()
    }

    /// The number of bytes that count as 100 %. It is never zero.
    pub fn counted_bytes(&self) -> u64 {
        self.capacity.0.clamp(1, LARGEST_COUNTED)
    }
}

/// The name of every StatefulSet's claim template.
pub const CLAIM: &str = "data";

/// The claim of a StatefulSet's pod; what all claims of a set begin with, given the set.
pub fn claim_of(pod: &str) -> String {
    format!("{CLAIM}-{pod}")
}

/// By which the user sizes the volumes of a component.
pub fn size_field(id: &ComponentId) -> String {
    let section = id.0.replace('/', ".");
    let volume = if section == "storage" { "volume" } else { "storage" };
    format!("spec.{section}.{volume}.size")
}
