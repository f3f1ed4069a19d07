//! What somebody added by hand to lists of ours, such as an environment variable. Server-side apply leaves it alone, because
//! it has another owner; so it is taken out by itself, and only from the very version that was looked at.

use kube::Api;
use kube::api::{DynamicObject, Patch, PatchParams};
use serde_json::{Value, json};
use shop_plan::difference::{Difference, difference};

/// The object without what others added to our lists, and the differences that remain because admission has made them.
/// When the removal fails, the next pass tries again.
pub async fn undo(
    api: &Api<DynamicObject>,
    name: &str,
    live: DynamicObject,
    wanted: &Value,
) -> (DynamicObject, Vec<Difference>) {
    let value = json!(live);
    let Some(patch) = removals(&value, wanted).and_then(|steps| serde_json::from_value(steps).ok()) else {
        return (live, difference(wanted, &value));
    };
    match api
        .patch(name, &PatchParams::default(), &Patch::Json::<()>(patch))
        .await
    {
        Ok(cleaned) => {
            tracing::info!(name, "removed manually added fields");
            let mutations = difference(wanted, &json!(cleaned));
            (cleaned, mutations)
        }
        Err(error) => {
            tracing::warn!(name, %error, "cannot remove manually added fields yet");
            (live, Vec::new())
        }
    }
}

/// A JSON patch (RFC 6902); `None` when nothing was added.
fn removals(live: &Value, wanted: &Value) -> Option<Value> {
    let added = difference(wanted, live)
        .into_iter()
        .filter(|found| found.wanted.is_null());
    let removals: Vec<Value> = added
        .map(|found| json!({"op": "remove", "path": found.pointer}))
        .collect();
    let version = json!({
        "op": "test",
        "path": "/metadata/resourceVersion",
        "value": live["metadata"]["resourceVersion"],
    });
    (!removals.is_empty()).then(|| std::iter::once(version).chain(removals).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_others_added_is_removed_and_only_from_the_version_seen() {
        let wanted = json!({"metadata": {}, "spec": {"env": [{"name": "X", "value": "1"}], "args": ["x"]}});
        let live = json!({"metadata": {"resourceVersion": "7"}, "spec": {
            "env": [{"name": "X", "value": "2"}, {"name": "BAD"}], "args": ["x", "y"], "tolerations": [{"key": "a"}]}});
        let expected = json!([
            {"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
            {"op": "remove", "path": "/spec/env/1"},
        ]);
        assert_eq!(removals(&live, &wanted), Some(expected));
        assert_eq!(removals(&wanted, &wanted), None);
    }
}
