//! Patroni's answers as plain values, and what differs between two configurations. Pure.

use serde::Deserialize;
use serde_json::{Map, Value};
use shop_plan::component::postgres::{Member, View};
use shop_plan::datastore::postgres::DECLARED_SLOT;

#[derive(Deserialize)]
struct WireCluster {
    members: Vec<WireMember>,
    #[serde(default)]
    pause: bool,
}

#[derive(Deserialize)]
struct WireMember {
    name: String,
    role: String,
    #[serde(default)]
    state: String,
    /// A number, or the word "unknown".
    lag: Option<Value>,
    /// By parameter.
    #[serde(default)]
    pending_restart_reason: Map<String, Value>,
}

pub(super) fn cluster(body: &Value) -> Result<View, serde_json::Error> {
    let WireCluster { members, pause } = WireCluster::deserialize(body)?;
    let member = |member: WireMember| Member {
        name: member.name,
        state: match (member.role.as_str(), member.state.as_str()) {
            // Like a primary, it leads its cluster whether or not it reaches the other region.
            ("standby_leader", "streaming" | "in archive recovery") => "running".into(),
            _ => member.state,
        },
        role: member.role,
        lag_bytes: member.lag.as_ref().and_then(Value::as_u64),
        pending_restart: pending_restart(member.pending_restart_reason),
    };
    Ok(View {
        members: members.into_iter().map(member).collect(),
        paused: pause,
        settings: String::new(),
        read_only: false,
        free_space: None,
        backup: None,
        contents: None,
    })
}

/// A standby cannot start with less of these than its primary has, and a promoted one keeps what it has.
const INHERITED: [&str; 5] = [
    "max_connections",
    "max_locks_per_transaction",
    "max_prepared_transactions",
    "max_wal_senders",
    "max_worker_processes",
];

/// Without those that no rolling restart would lower. More than was asked for does no harm. And without those that
/// were taken back before the restart: PostgreSQL goes on marking them.
fn pending_restart(reasons: Map<String, Value>) -> Vec<String> {
    let is_lowered = |change: &Value| {
        let number = |key| change[key].as_str()?.parse::<u64>().ok();
        number("new_value") < number("old_value")
    };
    let helps = |(name, change): &(String, Value)| {
        change["new_value"] != change["old_value"] && !(INHERITED.contains(&name.as_str()) && is_lowered(change))
    };
    reasons.into_iter().filter(helps).map(|(name, _)| name).collect()
}

/// Of a standby, from Patroni's answer to `GET /patroni`.
pub(super) fn position(body: &Value) -> Option<u64> {
    let at = |location: &str| body["xlog"][location].as_u64();
    at("received_location").max(at("replayed_location"))
}

/// What belongs to us whole: an entry that is not wanted any more is removed. All other keys are left alone.
const OURS: [&str; 2] = ["/postgresql/parameters", "/standby_cluster"];

/// The smallest patch that makes `wanted` so in `present`; none when it is. A null removes a key.
pub(super) fn difference(present: &Value, wanted: &Value) -> Option<Value> {
    let mut wanted = wanted.clone();
    for ours in OURS {
        if let (Some(Value::Object(present)), Some(Value::Object(wanted))) =
            (present.pointer(ours), wanted.pointer_mut(ours))
        {
            for key in present.keys() {
                wanted.entry(key).or_insert(Value::Null);
            }
        }
    }
    // A slot that was added with patronictl stays.
    for (name, slot) in present["slots"].as_object().into_iter().flatten() {
        if slot[DECLARED_SLOT] == true && wanted["slots"].get(name).is_none() {
            wanted["slots"][name] = Value::Null;
        }
    }
    changes(present, &wanted)
}

fn changes(present: &Value, wanted: &Value) -> Option<Value> {
    let Value::Object(wanted) = wanted else {
        return (present != wanted).then(|| wanted.clone());
    };
    let nothing = Map::new();
    let present = present.as_object().unwrap_or(&nothing);
    let patch: Map<String, Value> = wanted
        .iter()
        .filter_map(|(key, value)| {
            let patch = match present.get(key) {
                Some(now) => changes(now, value)?,
                None if value.is_null() => return None,
                None => value.clone(),
            };
            Some((key.clone(), patch))
        })
        .collect();
    (!patch.is_empty()).then_some(Value::Object(patch))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// The shape of Patroni 4's answer to `GET /cluster`, written after its REST interface's documentation.
    #[test]
    fn reads_primary_standby_lag_and_pause() {
        let body = json!({
            "members": [
                {"name": "demo-orders-0-0", "role": "leader", "state": "running", "host": "198.18.111.5", "port": 5432,
                 "api_url": "http://198.18.111.5:8008/patroni", "timeline": 3},
                {"name": "demo-orders-0-1", "role": "sync_standby", "state": "streaming", "host": "198.18.112.5",
                 "port": 5432, "api_url": "http://198.18.112.5:8008/patroni", "timeline": 3, "lag": 16,
                 "pending_restart_reason": {"huge_pages": {"old_value": "try", "new_value": "on"},
                    "track_activity_query_size": {"old_value": "1kB", "new_value": "1kB"},
                    "max_connections": {"old_value": "400", "new_value": "100"}}},
                {"name": "demo-orders-0-2", "role": "replica", "state": "starting", "lag": "unknown"},
            ],
            "scope": "demo-orders-0",
            "pause": true,
        });
        let cluster = cluster(&body).expect("readable");
        assert_eq!(
            cluster.primary().map(|member| member.name.as_str()),
            Some("demo-orders-0-0")
        );
        assert_eq!(
            cluster.members.iter().map(|m| m.lag_bytes).collect::<Vec<_>>(),
            [None, Some(16), None]
        );
        assert_eq!(cluster.members[1].pending_restart, ["huge_pages"]);
        assert!(cluster.paused);
    }

    #[test]
    fn a_standby_leader_leads_whether_or_not_it_streams() {
        for (state, leads) in [
            ("streaming", true),
            ("in archive recovery", true),
            ("creating replica", false),
        ] {
            let body = json!({"members": [{"name": "a", "role": "standby_leader", "state": state}]});
            assert_eq!(cluster(&body).unwrap().primary().is_some(), leads, "{state}");
        }
    }

    #[test]
    fn a_fenced_cluster_loses_its_source_and_only_a_null_promotes_it() {
        let present = json!({"standby_cluster": {"host": "link", "port": 7432}});
        let fenced = json!({"standby_cluster": {"restore_command": "false"}});
        let patch = json!({"standby_cluster": {"host": null, "port": null, "restore_command": "false"}});
        assert_eq!(difference(&present, &fenced), Some(patch));
        assert_eq!(difference(&json!({}), &fenced), Some(fenced));
        assert_eq!(difference(&present, &json!({})), None);
        let promoted = json!({"standby_cluster": null});
        assert_eq!(difference(&present, &promoted), Some(promoted));
    }

    #[test]
    fn a_standby_is_where_its_wal_ends() {
        let body = json!({"xlog": {"received_location": 33_554_432, "replayed_location": 33_554_000}});
        assert_eq!(position(&body), Some(33_554_432));
        assert_eq!(position(&json!({"xlog": {"replayed_location": 5}})), Some(5));
        assert_eq!(position(&json!({"state": "creating replica"})), None);
    }

    #[test]
    fn a_patch_holds_only_what_differs() {
        let present = json!({"ttl": 20, "postgresql": {"parameters": {"max_connections": 100, "jit": "off"}}});
        let wanted =
            json!({"ttl": 20, "postgresql": {"parameters": {"max_connections": 120, "jit": "off"}}, "gone": null});
        let patch = difference(&present, &wanted);
        assert_eq!(
            patch,
            Some(json!({"postgresql": {"parameters": {"max_connections": 120}}}))
        );
        assert_eq!(difference(&wanted, &wanted), None);
        assert_eq!(difference(&present, &json!({"ttl": null})), Some(json!({"ttl": null})));
    }

    #[test]
    fn only_a_slot_that_the_spec_had_declared_is_removed() {
        let declared = json!({"type": "logical", "declared": true});
        let present =
            json!({"ttl": 20, "slots": {"first": declared, "second": declared, "manual": {"type": "physical"}}});
        assert_eq!(
            difference(&present, &json!({"slots": {"first": declared}})),
            Some(json!({"slots": {"second": null}}))
        );
        assert_eq!(
            difference(&present, &json!({"ttl": 20})),
            Some(json!({"slots": {"first": null, "second": null}}))
        );
    }

    #[test]
    fn a_parameter_nobody_wants_any_more_is_removed() {
        let present = json!({"ttl": 20, "pause": false, "postgresql": {
            "use_slots": true, "parameters": {"jit": "off", "work_mem": "1MB", "Synchronous_Commit": "off"}}});
        let wanted = json!({"ttl": 20, "postgresql": {"parameters": {"jit": "off"}}});
        let removed = json!({"postgresql": {"parameters": {"work_mem": null, "Synchronous_Commit": null}}});
        assert_eq!(difference(&present, &wanted), Some(removed));
        // Who says nothing about parameters takes none away.
        assert_eq!(difference(&present, &json!({"postgresql": {"use_slots": true}})), None);
    }
}
