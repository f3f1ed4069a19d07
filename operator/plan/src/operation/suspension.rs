//! Stops the pods of a component while the shop is suspended, or closed for a restore.

use super::volumes;
use crate::contract::ComponentPlan;
use crate::object::{Body, ComponentId, Waiting};
use crate::observed::Observed;
use serde_json::json;

/// Pods go, everything else stays. Pods whose data would go with them stay, too.
pub fn suspend(id: &ComponentId, part: &mut ComponentPlan, seen: &Observed) {
    part.tasks.clear();
    part.waiting.clear();
    for object in &mut part.objects {
        if let Body::Applied(value) = &mut object.body
            && matches!(value["kind"].as_str(), Some("StatefulSet" | "Deployment"))
        {
            match volumes::last_copy(value["metadata"]["name"].as_str().unwrap_or_default(), seen) {
                None => value["spec"]["replicas"] = json!(0),
                Some(reason) => part.waiting.push(Waiting {
                    component: id.clone(),
                    reason,
                }),
            }
        }
    }
}
