//! Envoy's discovery services (xDS), in their REST form. A request names the version that Envoy has, and is answered when
//! there is another.

use crate::endpoints::{self, Known};
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use serde::Deserialize;
use serde_json::{Value, json};
use shop_contract::gateway::LONGEST_POLL;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// Between two attempts to look a Service up.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(2);

/// What one request asks for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    Clusters,
    Listeners,
    Routes(String),
    Filter(String),
}

pub type Offers = BTreeMap<Key, Vec<Value>>;

#[derive(Clone)]
pub struct Discovery {
    offered: watch::Sender<Offers>,
    /// The versions that Envoy has named.
    taken: watch::Sender<BTreeMap<Key, String>>,
    pods: watch::Receiver<Known>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Request {
    version_info: String,
    type_url: String,
    resource_names: Vec<String>,
}

impl Discovery {
    pub fn new(pods: watch::Receiver<Known>) -> Self {
        Self {
            offered: watch::Sender::default(),
            taken: watch::Sender::default(),
            pods,
        }
    }

    pub fn routes(&self) -> Router {
        Router::new().route("/v3/{call}", post(answer)).with_state(self.clone())
    }

    pub fn offered(&self) -> Offers {
        self.offered.borrow().clone()
    }

    /// Returns when Envoy has accepted them all. What was offered earlier stays: connections that drain may use it.
    pub async fn offer(&self, offers: Offers) {
        let versions = Vec::from_iter(offers.iter().map(|(key, items)| (key.clone(), version(items))));
        self.offered.send_modify(|all| all.extend(offers));
        let has_all = |taken: &BTreeMap<_, _>| versions.iter().all(|(key, version)| taken.get(key) == Some(version));
        let _ = self.taken.subscribe().wait_for(has_all).await;
    }

    async fn other_than(&self, key: Key, has: &str) -> Vec<Value> {
        self.taken.send_modify(|all| drop(all.insert(key.clone(), has.into())));
        let is_other = |all: &Offers| all.get(&key).is_some_and(|items| version(items) != has);
        let _ = self.offered.subscribe().wait_for(is_other).await;
        self.offered.borrow().get(&key).cloned().unwrap_or_default()
    }

    async fn other_pods_than(&self, name: &str, has: &str) -> Vec<Value> {
        let mut pods = self.pods.clone();
        loop {
            let known = pods.borrow_and_update().clone();
            let found = tokio::select! {
                found = endpoints::assignment(name, &known) => found,
                _ = pods.changed() => continue,
            };
            match found.map(|found| vec![found]) {
                Some(items) if version(&items) != has => return items,
                Some(_) => drop(pods.changed().await),
                None => drop(timeout(LOOKUP_INTERVAL, pods.changed()).await),
            }
        }
    }
}

/// By content, so that the next process of this program knows what Envoy has.
fn version(items: &[Value]) -> String {
    format!("{:x}", BuildHasherDefault::<DefaultHasher>::new().hash_one(items))
}

async fn answer(
    State(discovery): State<Discovery>,
    Path(call): Path<String>,
    Json(request): Json<Request>,
) -> Result<Json<Value>, StatusCode> {
    let has = &request.version_info;
    let name = request.resource_names.into_iter().next().unwrap_or_default();
    let next = async {
        Ok(match call.as_str() {
            "discovery:clusters" => discovery.other_than(Key::Clusters, has).await,
            "discovery:listeners" => discovery.other_than(Key::Listeners, has).await,
            "discovery:routes" => discovery.other_than(Key::Routes(name), has).await,
            "discovery:extension_configs" => discovery.other_than(Key::Filter(name), has).await,
            "discovery:endpoints" => discovery.other_pods_than(&name, has).await,
            _ => return Err(StatusCode::NOT_FOUND),
        })
    };
    let next = timeout(LONGEST_POLL, next).await;
    let mut items = next.unwrap_or(Err(StatusCode::NOT_MODIFIED))?;
    let (version, kind) = (version(&items), request.type_url);
    items.iter_mut().for_each(|item| item["@type"] = json!(kind));
    Ok(Json(
        json!({"version_info": version, "type_url": kind, "resources": items}),
    ))
}
