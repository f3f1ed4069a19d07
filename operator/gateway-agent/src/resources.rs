//! From the static configuration that the operator writes to the parts that Envoy replaces one by one. Pure.

use crate::discovery::{Key, Offers};
use anyhow::{Context, Result};
use serde_json::{Value, json};
use shop_contract::forwarding::Forwarding;
use shop_contract::gateway::{SYNTHETIC_KEYS, TOKEN_KEYS};
use shop_kit_token::Verifier;

/// What the operator leaves blank.
#[derive(Clone, PartialEq)]
pub struct Local {
    pub token_public_keys: String,
    pub synthetic_keys: String,
    pub has_ipv6: bool,
    pub forwarding: Forwarding,
}

pub fn complete(resources: &str, local: &Local) -> Result<Value> {
    let verifier = Verifier::from_public_key(&local.token_public_keys).context("a public key for tokens")?;
    let mut resources = serde_json::from_str(resources)?;
    fill_in(&mut resources, local, &serde_json::to_string(&verifier.jwks())?);
    crate::forwarding::apply(&mut resources, local.forwarding);
    Ok(resources)
}

fn fill_in(value: &mut Value, local: &Local, jwks: &str) {
    match value {
        Value::String(text) if text == TOKEN_KEYS => *text = jwks.into(),
        Value::String(text) if text == SYNTHETIC_KEYS => *text = any_of(&local.synthetic_keys),
        Value::Object(fields) if !local.has_ipv6 && fields.contains_key("ipv4_compat") => {
            fields.remove("ipv4_compat");
            fields.insert("address".into(), json!("0.0.0.0"));
        }
        Value::Object(fields) => fields.values_mut().for_each(|field| fill_in(field, local, jwks)),
        Value::Array(items) => items.iter_mut().for_each(|item| fill_in(item, local, jwks)),
        _ => {}
    }
}

/// A pattern for one of these lines. An empty header never fits.
fn any_of(keys: &str) -> String {
    let literal = |key: &str| format!(r"|\Q{}\E", key.replace(r"\E", r"\E\\E\Q"));
    r"\n".to_owned() + &String::from_iter(keys.lines().filter(|key| !key.is_empty()).map(literal))
}

/// All of it as one configuration that asks nobody for listeners and clusters.
pub fn whole(bootstrap: &Value, resources: &Value) -> Value {
    let mut whole = bootstrap.clone();
    whole["dynamic_resources"] = json!({});
    for kind in ["clusters", "listeners"] {
        let both = list(&bootstrap["static_resources"][kind]).chain(list(&resources[kind]));
        whole["static_resources"][kind] = both.collect();
    }
    whole
}

/// In this order no route leads to a cluster that is not there, or is open before its rule. `former` is what Envoy has.
pub fn stages(bootstrap: &Value, resources: &Value, former: &Offers) -> [Offers; 4] {
    let former = |key| former.get(&key).into_iter().flatten();
    let clusters = Vec::from_iter(list(&resources["clusters"]));
    let is_dropped = |former: &&Value| clusters.iter().all(|cluster| cluster["name"] != former["name"]);
    let both = clusters.iter().chain(former(Key::Clusters).filter(is_dropped));
    let listeners = listeners(resources, &bootstrap["dynamic_resources"]["lds_config"]);
    // Envoy asks for no others yet.
    let managers = former(Key::Listeners).map(|listener| &listener["filter_chains"][0]["filters"][0]["typed_config"]);
    let in_use = managers.flat_map(|manager| list(&manager["http_filters"]));
    let in_use = in_use.filter_map(|filter| listeners.get_key_value(&Key::Filter(text(&filter["name"]))));
    [
        Offers::from([(Key::Clusters, both.cloned().collect())]),
        in_use.map(|(key, items)| (key.clone(), items.clone())).collect(),
        listeners,
        Offers::from([(Key::Clusters, clusters)]),
    ]
}

/// A listener that changes drains its connections. So its routes and its filters' settings come apart from it.
fn listeners(resources: &Value, source: &Value) -> Offers {
    let (mut offers, mut listeners) = (Offers::new(), Vec::from_iter(list(&resources["listeners"])));
    for listener in &mut listeners {
        let name = text(&listener["name"]);
        for chain in listener["filter_chains"].as_array_mut().into_iter().flatten() {
            let manager = &mut chain["filters"][0]["typed_config"];
            let mut routes = manager["route_config"].take();
            routes["name"] = json!(name);
            offers.insert(Key::Routes(name.clone()), vec![routes]);
            manager["rds"] = json!({"route_config_name": name, "config_source": source});
            // The last is the router.
            let filters = manager["http_filters"].as_array_mut().into_iter().flatten();
            for filter in filters.rev().skip(1) {
                let settings = filter["typed_config"].take();
                filter["config_discovery"] = json!({"config_source": source, "type_urls": [settings["@type"]]});
                let named = json!({"name": filter["name"], "typed_config": settings});
                offers.insert(Key::Filter(text(&filter["name"])), vec![named]);
            }
        }
    }
    offers.insert(Key::Listeners, listeners);
    offers
}

fn list(items: &Value) -> impl Iterator<Item = Value> {
    items.as_array().into_iter().flatten().cloned()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn resources(cluster: &str, keys: &str) -> Value {
        let filters = json!([{"name": "tokens", "typed_config": {"keys": keys}}, {"name": "router"}]);
        let manager = json!({"route_config": {"to": cluster}, "http_filters": filters});
        let listener = json!({"name": "public", "filter_chains": [{"filters": [{"typed_config": manager}]}]});
        json!({"clusters": [{"name": cluster}], "listeners": [listener]})
    }

    #[test]
    fn new_routes_and_keys_leave_the_listener_alone_and_come_while_both_clusters_are_there() {
        let old = Offers::from_iter(
            stages(&Value::Null, &resources("old", "1"), &Offers::new())
                .into_iter()
                .flatten(),
        );
        let [first, rules, new, last] = stages(&Value::Null, &resources("new", "2"), &old);
        assert!(rules.keys().eq([&Key::Filter("tokens".into())]));
        assert_eq!(first[&Key::Clusters], [json!({"name": "new"}), json!({"name": "old"})]);
        assert_eq!(last[&Key::Clusters], [json!({"name": "new"})]);
        let changed = Vec::from_iter(new.keys().filter(|key| old[key] != new[key]).cloned());
        assert_eq!(changed, [Key::Routes("public".into()), Key::Filter("tokens".into())]);
    }
}
