//! Condition types and reasons. The types are constants of `shop-api`; most reasons are literals where they are set.

use crate::{Lines, source};
use anyhow::Result;
use regex::Regex;
use shop_api::condition;

pub const TYPES: [&str; 15] = [
    condition::READY,
    condition::VALID,
    condition::DEGRADED,
    condition::RECONCILING,
    condition::STALLED,
    condition::REDUNDANT,
    condition::RECOVERABLE,
    condition::REGION_REPLICATING,
    condition::REGION_REDUNDANT,
    condition::RESTORED,
    condition::ENCRYPTED,
    condition::PROGRAMMED,
    condition::CAPACITY_SUFFICIENT,
    condition::PAYMENTS_LIVE,
    condition::ACCEPTED,
];

/// Declares the types, and the reasons that several crates share.
pub const CONSTANTS: &str = "operator/api/src/condition.rs";

/// The code that chooses reasons.
const SOURCES: [&str; 8] = [
    "operator/plan/src/component/region_link/redundancy.rs",
    "operator/plan/src/component/region_link/replication.rs",
    "operator/plan/src/operation/backup",
    "operator/plan/src/operation/restore.rs",
    "operator/plan/src/assembly/decide.rs",
    "operator/plan/src/operation/autoscale",
    "operator/plan/src/report",
    "operator/sentinel/src/backup/repository.rs",
];

/// Literals in that code that look like reasons, but belong to Kubernetes, S3 or pgBackRest.
const FOREIGN: [&str; 22] = [
    "AmbiguousSelector",
    "AverageValue",
    "ContainerNotFound",
    "CryptoError",
    "Deployment",
    "False",
    "FormatError",
    "HorizontalPodAutoscaler",
    "InvalidIdentityToken",
    "NoSuchBucket",
    "PersistentVolumeClaim",
    "Pod",
    "QuotaExceeded",
    "Resource",
    "ScalingActive",
    "Secret",
    "StatefulSet",
    "StorageFull",
    "TooManyReplicas",
    "True",
    "Unknown",
    "Utilization",
];

/// The kinds in `status.operations`, which also look like reasons.
const OPERATIONS: [&str; 9] = [
    "Drill",
    "Move",
    "PasswordRotation",
    "PaymentTransfer",
    "RegionChange",
    "Restart",
    "Restore",
    "StockTransfer",
    "Upgrade",
];

pub fn lines() -> Result<Lines> {
    let mut lines = Lines::from(TYPES.map(|name| format!("type {name}")));
    lines.extend(reasons()?.iter().map(|name| format!("reason {name}")));
    Ok(lines)
}

pub fn reasons() -> Result<Lines> {
    let mut reasons = reasons_in(&source::production_code(CONSTANTS)?.concat())?;
    reasons.retain(|name| !TYPES.contains(&name.as_str()));
    for path in SOURCES {
        reasons.extend(reasons_in(&source::production_code(path)?.concat())?);
    }
    Ok(reasons)
}

fn reasons_in(code: &str) -> Result<Lines> {
    let mut found = source::captured(&Regex::new(r#""((?:[A-Z][a-z]+)+)""#)?, code);
    found.retain(|name| !FOREIGN.contains(&name.as_str()) && !OPERATIONS.contains(&name.as_str()));
    Ok(Lines::from_iter(found))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;

    #[test]
    fn a_renamed_reason_is_rejected() {
        let old = reasons_in(r#"set(REDUNDANT, "False", "SharedNode", "One node")"#).unwrap();
        let new = reasons_in(r#"set(REDUNDANT, "True", "SameNode", "SharedNode is gone")"#).unwrap();
        assert_eq!(breaks(&old, &new), ["missing: SharedNode"]);
    }
}
