//! The spec that was accepted last and the release it is carried out by, kept in a ConfigMap beside the shop. So a shop
//! goes on as it was while its present spec is refused or its upgrade waits, also after a restart of the operator. Comes
//! in: a spec to keep, or the ConfigMap as it was found. Goes out: the text to keep, or the spec. Must never reach the
//! user's own resource.

use crate::datastore::postgres::Floors;
use crate::observed::Seen;
use k8s_openapi::api::core::v1::ConfigMap;
use serde::{Deserialize, Serialize};
use shop_api::ShopDeploymentSpec;
use shop_api::region::Replication;

/// Its key in the ConfigMap.
pub const FILE: &str = "spec.json";
/// That of the release.
pub const RELEASE: &str = "release";
/// That of the standbys and the memory that databases keep from a larger audience.
pub const FLOORS: &str = "kept.json";
/// That of the format of all records of the shop. A release writes it when an earlier one would misread them.
const FORMAT: &str = "format";
/// The newest format that this release understands. Records without the key have format 2.
const KNOWN_FORMAT: u32 = 8;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AcceptedSpec {
    /// Uid of the shop it was accepted for: another shop of the same name must not begin with it.
    pub shop: String,
    pub spec: ShopDeploymentSpec,
    /// `None`: by an operator that did not record it.
    pub release: Option<String>,
    #[serde(default)]
    pub floors: Floors,
}

pub fn text(spec: &ShopDeploymentSpec) -> String {
    serde_json::to_string_pretty(spec).expect("a spec is JSON")
}

/// An operator of format 2 would restart the databases with a user who does not own their files, or create empty
/// datastores in place of the external ones. One of format 3 would start services that cannot find payments in the shards.
/// One of format 4 would remove the servers of `inventory`, and one of format 5 those of `content` and `analytics`.
/// One of format 6 would start the services in a region that is not active, and one of format 7 without the
/// replication barrier.
pub fn format(spec: &ShopDeploymentSpec) -> Option<(&'static str, String)> {
    match spec.multi_region.as_ref().map(|it| it.replication) {
        Some(Replication::Synchronous) => return Some((FORMAT, "8".into())),
        Some(Replication::Asynchronous) => return Some((FORMAT, "7".into())),
        None => {}
    }
    if spec.postgres.content.is_some() || spec.postgres.analytics.is_some() {
        return Some((FORMAT, "6".into()));
    }
    if spec.postgres.inventory.is_some() {
        return Some((FORMAT, "5".into()));
    }
    if spec.postgres.has_payments_in_shards() {
        return Some((FORMAT, "4".into()));
    }
    let has_other_ids = spec.pod_security.as_ref().is_some_and(|it| *it != Default::default());
    let has_external_data = spec.postgres.external.is_some() || spec.rabbitmq.external.is_some();
    (has_other_ids || has_external_data).then(|| (FORMAT, "3".into()))
}

/// One that cannot be read counts as absent: it is written again with the next spec that is accepted.
pub fn read(found: &Seen<ConfigMap>) -> Seen<AcceptedSpec> {
    match found {
        Seen::Known(map) => parse(map).map_or(Seen::Absent, Seen::Known),
        Seen::Absent => Seen::Absent,
        Seen::Unknown(why) => Seen::Unknown(why.clone()),
    }
}

/// Why this operator must not change the shop that has this ConfigMap.
pub fn obstacle(map: &ConfigMap) -> Option<String> {
    let (data, name) = (map.data.as_ref()?, map.metadata.name.as_deref().unwrap_or_default());
    let is_known = |format: &&String| format.parse().is_ok_and(|format: u32| format <= KNOWN_FORMAT);
    if let Some(format) = data.get(FORMAT).filter(|format| !is_known(format)) {
        let release = data.get(RELEASE).map_or("a newer release", String::as_str);
        return Some(format!(
            "the records of this shop have format {format:.20}, and this operator supports formats up to {KNOWN_FORMAT}, so \
             it changes nothing: install {release:.60} or later again"
        ));
    }
    let error = serde_json::from_str::<Floors>(data.get(FLOORS)?).err()?;
    Some(format!(
        "{FLOORS} in ConfigMap {name} is damaged ({error}), so the standbys and memory that the databases keep are \
         unknown: set their replicas and resources explicitly, and then remove that key"
    ))
}

fn parse(map: &ConfigMap) -> Option<AcceptedSpec> {
    let mut owners = map.metadata.owner_references.iter().flatten();
    let data = map.data.as_ref()?;
    Some(AcceptedSpec {
        shop: owners.find(|owner| owner.controller == Some(true))?.uid.clone(),
        spec: serde_json::from_str(data.get(FILE)?).ok()?,
        release: data.get(RELEASE).cloned(),
        floors: data
            .get(FLOORS)
            .and_then(|it| serde_json::from_str(it).ok())
            .unwrap_or_default(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::deployment;
    use serde_json::json;

    fn found(text: &str) -> Seen<ConfigMap> {
        let owner =
            json!({"apiVersion": "v", "kind": "ShopDeployment", "name": "demo", "uid": "u1", "controller": true});
        let data = json!({FILE: text, RELEASE: "0.1.0+1a2b3c4d"});
        let map = json!({"metadata": {"ownerReferences": [owner]}, "data": data});
        Seen::Known(serde_json::from_value(map).expect("a ConfigMap"))
    }

    #[test]
    fn a_spec_comes_back_as_it_was_written() {
        let written = "{audience: {dailyActiveUsers: 10k}, postgres: {orders: {shards: 2, storage: {size: 5Gi}, \
                       parameters: {work_mem: 16MB}}}, services: {reviews: {image: a, port: 8080}}}";
        let spec = deployment(written).spec;
        let wanted = AcceptedSpec {
            shop: "u1".into(),
            spec: spec.clone(),
            release: Some("0.1.0+1a2b3c4d".into()),
            floors: Default::default(),
        };
        assert_eq!(read(&found(&text(&spec))), Seen::Known(wanted));
    }

    #[test]
    fn records_that_are_newer_or_damaged_are_an_obstacle() {
        for (key, value, expected) in [
            (FORMAT, "2", None),
            (FORMAT, "3", None),
            (FORMAT, "4", None),
            (FORMAT, "5", None),
            (FORMAT, "6", None),
            (FORMAT, "7", None),
            (FORMAT, "8", None),
            (FORMAT, "9", Some("format 9")),
            (FORMAT, "3-beta", Some("install 0.1.0+1a2b3c4d")),
            (FLOORS, r#"{"orders": {"standbys": 1, "later": true}}"#, None),
            (FLOORS, r#"{"orders": {"standbys": "#, Some("kept.json")),
        ] {
            let mut map = found("{}").known().unwrap().clone();
            assert_eq!(obstacle(&map), None);
            map.data.as_mut().unwrap().insert(key.into(), value.into());
            match (obstacle(&map), expected) {
                (Some(found), Some(words)) => assert!(found.contains(words), "{found}"),
                (found, _) => assert_eq!(found.as_deref(), expected),
            }
        }
    }

    #[test]
    fn what_cannot_be_read_is_as_if_there_were_none() {
        assert_eq!(read(&found("nonsense")), Seen::Absent);
    }
}
