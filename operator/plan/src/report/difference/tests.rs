//! What counts as a difference, by example and for every value a plan writes.

use super::*;
use crate::fixtures::{tiny_shop, unknown_world};
use crate::observed::{Observed, Seen};
use crate::{Object, plan};
use serde_json::json;

fn paths(wanted: &Value, live: &Value) -> Vec<String> {
    difference(wanted, live).into_iter().map(|one| one.path).collect()
}

fn is_there(live: &Value, wanted: &Value) -> bool {
    paths(wanted, live).is_empty()
}

#[test]
fn defaults_of_the_api_server_are_no_difference() {
    let live = json!({"spec": {"replicas": 2, "strategy": {"type": "RollingUpdate"}, "ports": [{"port": 80, "protocol": "TCP"}]}});
    assert!(is_there(
        &live,
        &json!({"spec": {"replicas": 2, "ports": [{"port": 80}]}})
    ));
}

#[test]
fn a_changed_or_missing_field_is_one() {
    let live = json!({"spec": {"replicas": 2}});
    assert_eq!(paths(&json!({"spec": {"replicas": 3}}), &live), ["spec.replicas"]);
    assert_eq!(paths(&json!({"spec": {"paused": true}}), &live), ["spec.paused"]);
}

#[test]
fn what_the_api_server_drops_is_none_unless_its_absence_means_something() {
    let live = json!({"spec": {"volumes": [{"name": "tmp", "emptyDir": {}}], "env": [{"name": "A"}]}});
    let wanted = json!({"spec": {"volumes": [{"name": "tmp", "emptyDir": {}}], "env": [{"name": "A", "value": ""}], "tolerations": [], "paused": false}});
    assert!(is_there(&live, &wanted));
    assert!(!is_there(&live, &json!({"spec": {"enableServiceLinks": false}})));
    assert!(!is_there(&json!({"data": {}}), &json!({"data": {"x": ""}})));
}

#[test]
fn an_item_too_many_or_too_few_is_one_and_their_order_is_not() {
    let list = |names: &[&str]| json!({"env": names.iter().map(|name| json!({"name": name})).collect::<Vec<_>>()});
    let live = list(&["a", "b"]);
    assert!(is_there(&live, &list(&["b", "a"])));
    assert_eq!(paths(&list(&["a"]), &live), ["env[b]"]);
    assert_eq!(paths(&list(&["a", "b", "c"]), &live), ["env[c]"]);
}

#[test]
fn plain_values_keep_their_order() {
    let live = json!({"args": ["--a", "--b"]});
    assert!(is_there(&live, &live));
    assert!(!is_there(&live, &json!({"args": ["--b", "--a"]})));
    assert_eq!(paths(&json!({"args": ["--a"]}), &live), ["args"]);
}

#[test]
fn quantities_are_compared_as_amounts_and_only_where_they_are_amounts() {
    let live = json!({"resources": {"requests": {"cpu": "1", "memory": "1Gi"}, "limits": {"cpu": "500m"}}, "data": {"x": "1"}});
    let same = json!({"resources": {"requests": {"cpu": "1000m", "memory": "1024Mi"}, "limits": {"cpu": "0.5"}}});
    assert!(is_there(&live, &same));
    assert!(!is_there(&live, &json!({"resources": {"requests": {"cpu": "1001m"}}})));
    assert!(!is_there(&live, &json!({"data": {"x": "1000m"}})));
}

#[test]
fn a_field_that_is_no_longer_wanted_shows_in_the_stamp() {
    let before =
        stamped(&json!({"kind": "Service", "metadata": {"annotations": {"a": "b"}}, "spec": {"x": 1, "y": 2}}));
    let wanted = stamped(&json!({"kind": "Service", "metadata": {"annotations": {"a": "b"}}, "spec": {"x": 1}}));
    let stamp = format!("metadata.annotations.{}", names::APPLIED_ANNOTATION);
    assert_eq!(paths(&wanted, &before), [stamp]);
    assert_eq!(wanted["metadata"]["annotations"]["a"], "b");
    assert!(is_there(&wanted, &wanted));
}

#[test]
fn pointers_to_what_others_added_can_be_taken_out_one_after_the_other() {
    let wanted = json!({"a/b": {"containers": [{"name": "a", "env": [{"name": "X", "value": "1"}]}]}});
    let live = json!({"a/b": {"containers": [
        {"name": "more"},
        {"name": "a", "env": [{"name": "BAD"}, {"name": "X", "value": "1"}, {"name": "WORSE"}]},
        {"name": "added"},
    ]}, "tolerations": [{"key": "a"}], "finalizers": ["z"]});
    let pointers: Vec<String> = difference(&wanted, &live).into_iter().map(|one| one.pointer).collect();
    let expected = [
        "/a~1b/containers/1/env/2",
        "/a~1b/containers/1/env/0",
        "/a~1b/containers/2",
        "/a~1b/containers/0",
    ];
    assert_eq!(pointers, expected);
}

#[test]
fn an_owner_besides_the_shop_is_left_alone() {
    let owned = |uids: &[&str]| json!({"metadata": {"ownerReferences": uids.iter().map(|uid| json!({"uid": uid})).collect::<Vec<_>>()}});
    assert!(is_there(&owned(&["shop", "another"]), &owned(&["shop"])));
    assert!(!is_there(&owned(&["another"]), &owned(&["shop"])));
}

fn planned() -> Vec<Value> {
    let seen = Observed {
        shard_map: Seen::Absent,
        ..unknown_world()
    };
    let plan = plan(&tiny_shop(), &seen).expect("it can be planned");
    plan.objects.iter().filter_map(Object::applied).map(stamped).collect()
}

/// What comes back from the API server: fields in every object that others or defaults put there.
fn with_more_fields(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let fields = fields.iter().map(|(key, value)| (key.clone(), with_more_fields(value)));
            fields.chain([("of-another".to_owned(), json!("x"))]).collect()
        }
        Value::Array(items) => items.iter().map(with_more_fields).collect(),
        plain => plain.clone(),
    }
}

/// Pointers to all plain values.
fn leaves(at: &str, value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Object(fields) => fields
            .iter()
            .for_each(|(key, value)| leaves(&format!("{at}/{}", key.replace('/', "~1")), value, found)),
        Value::Array(items) => items
            .iter()
            .enumerate()
            .for_each(|(index, value)| leaves(&format!("{at}/{index}"), value, found)),
        Value::Null => {}
        Value::Bool(_) | Value::Number(_) | Value::String(_) => found.push(at.to_owned()),
    }
}

/// Nobody can change or take out a value of a plan unnoticed, and nothing else is noticed.
#[test]
fn every_value_a_plan_writes_counts_and_no_other() {
    for wanted in planned() {
        let mut live = with_more_fields(&wanted);
        assert_eq!(paths(&wanted, &live), [""; 0], "{wanted}");
        let mut all = Vec::new();
        leaves("", &wanted, &mut all);
        all.retain(|pointer| !["/kind", "/apiVersion"].contains(&pointer.as_str()));
        for pointer in all {
            let mut put = |value: Value| std::mem::replace(live.pointer_mut(&pointer).expect("it is there"), value);
            let before = put(Value::Null);
            let edited = match &before {
                Value::Bool(flag) => json!(!flag),
                Value::Number(_) => json!(4711),
                other => json!(format!("{}-edited", other.as_str().unwrap_or_default())),
            };
            put(edited);
            assert!(!is_there(&live, &wanted), "{pointer} can be edited in {wanted}");
            *live.pointer_mut(&pointer).expect("it is there") = Value::Null;
            let dropped = before == json!("");
            assert!(
                dropped || !is_there(&live, &wanted),
                "{pointer} can be taken out of {wanted}"
            );
            *live.pointer_mut(&pointer).expect("it is there") = before;
        }
    }
}
