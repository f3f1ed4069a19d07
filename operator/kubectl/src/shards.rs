//! The databases as their Patronis have recorded them, so also while the operator is away; and `kubectl shop shards`.

use crate::Named;
use crate::cluster::{ask, refuse};
use crate::shop::Shop;
use crate::terminal::Format;
use anyhow::{Context as _, Result};
use k8s_openapi::api::core::v1::{ConfigMap, Endpoints, Pod};
use kube::ResourceExt;
use serde::Serialize;
use serde_json::Value;
use shop_contract::bucket::bucket_of;
use shop_contract::database::ORDERS;
use shop_contract::shard_map::{self, ShardMap};
use shop_plan::component::postgres::{ShardId, names};
use shop_plan::pod;
use std::collections::BTreeSet;
use uuid::Uuid;

#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    pub named: Named,
    /// Only the shard that has the account and the orders of this customer
    #[arg(long, value_name = "ID")]
    customer: Option<Uuid>,
    #[command(flatten)]
    format: Format,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Shard {
    /// `orders-0`
    pub name: String,
    pub database: String,
    #[serde(skip)]
    pub scope: String,
    /// Commits wait for a standby.
    pub synchronous: bool,
    /// Patroni leaves failover to people.
    pub paused: bool,
    pub members: Vec<Member>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Member {
    pub pod: String,
    pub role: Role,
    /// A standby is ready while it follows closely.
    pub ready: bool,
    state: String,
    node: Option<String>,
    /// As of the last reports of both, which are seconds apart.
    lag_bytes: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// It has the leader lock.
    Primary,
    /// It has every commit.
    Synchronous,
    Standby,
}

impl Shard {
    pub fn primary(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.role == Role::Primary)
    }

    /// That are ready, the synchronous one first.
    pub fn standbys(&self) -> impl Iterator<Item = &Member> {
        let with = |role| {
            self.members
                .iter()
                .filter(move |member| member.ready && member.role == role)
        };
        with(Role::Synchronous).chain(with(Role::Standby))
    }
}

pub async fn all(shop: &Shop) -> Result<Vec<Shard>> {
    let selector = names::selector(&shop.name);
    let (pods, records) = tokio::try_join!(shop.cluster.list(&selector), shop.cluster.list(&selector))?;
    Ok(read(shop, &pods, &records))
}

/// `orders-0`, `orders/0`, or `catalog` for the only shard of a database.
pub async fn named(shop: &Shop, name: &str) -> Result<Shard> {
    let mut all = all(shop).await?;
    let names = Vec::from_iter(all.iter().map(|shard| shard.name.as_str())).join(", ");
    all.retain(|shard| shard.name == name.replace('/', "-") || shard.database == name);
    let only = all.pop().filter(|_| all.is_empty());
    only.ok_or_else(|| refuse(format!("{name} is no shard of {}, which has {names}", shop.name)))
}

/// A shard that has lost all its pods is among them too.
fn read(shop: &Shop, pods: &[Pod], records: &[Endpoints]) -> Vec<Shard> {
    let id = |database: &str, index| ShardId {
        database: database.into(),
        index,
    };
    let of_pods = pods.iter().filter_map(|pod| {
        let (database, index) = pod::label(pod, shop_plan::names::NAME)?.rsplit_once('-')?;
        Some(id(database, index.parse().ok()?))
    });
    let of_status = shop.status.components.iter().flat_map(|component| {
        let database = component.name.strip_prefix("postgres/");
        component
            .shards
            .iter()
            .filter_map(move |shard| Some(id(database?, shard.index)))
    });
    let ids = BTreeSet::from_iter(of_pods.chain(of_status));
    ids.iter().map(|id| shard(&shop.name, id, pods, records)).collect()
}

fn shard(shop: &str, id: &ShardId, pods: &[Pod], records: &[Endpoints]) -> Shard {
    let (scope, [config, sync, _]) = (names::scope(shop, id), names::state(shop, id));
    let recorded = |name: &str, key: &str| {
        let record = records
            .iter()
            .find(|record| record.metadata.name.as_deref() == Some(name));
        record
            .and_then(|record| record.annotations().get(key))
            .map_or("", String::as_str)
    };
    let json = |text: &str| serde_json::from_str::<Value>(text).unwrap_or_default();
    let told = |pod: &Pod| json(pod.annotations().get("status").map_or("", String::as_str));
    let (config, leader) = (json(recorded(&config, "config")), recorded(&scope, "leader"));
    let pods = Vec::from_iter(
        pods.iter()
            .filter(|pod| pod::label(pod, names::SCOPE_LABEL) == Some(&scope)),
    );
    let position = |pod: &Pod| told(pod)["xlog_location"].as_u64();
    let ahead = pods
        .iter()
        .find(|pod| pod::name(pod) == leader)
        .and_then(|pod| position(pod));
    let member = |pod: &Pod| {
        let (name, told) = (pod::name(pod), told(pod));
        let role = match name {
            _ if name == leader => Role::Primary,
            _ if recorded(&sync, "sync_standby").split(',').any(|it| it == name) => Role::Synchronous,
            _ => Role::Standby,
        };
        // The last word of its Patroni stays, whatever happens to the pod.
        let state = match told["replication_state"].as_str().or(told["state"].as_str()) {
            _ if pod::silent_node(pod).is_some() => "node lost",
            _ if pod::is_terminating(pod) => "stopping",
            None => "pending",
            Some("running" | "streaming") if !pod::is_ready(pod) => "not ready",
            Some(state) => state,
        };
        let lag = ahead.zip(position(pod)).map(|(ahead, own)| ahead.saturating_sub(own));
        Member {
            pod: name.into(),
            role,
            ready: pod::is_ready(pod),
            state: state.into(),
            node: pod::node(pod).map(str::to_owned),
            lag_bytes: lag.filter(|_| role != Role::Primary),
        }
    };
    Shard {
        name: names::label(id),
        database: id.database.clone(),
        synchronous: config["synchronous_mode"] == true,
        paused: config["pause"] == true,
        members: pods.iter().map(|pod| member(pod)).collect(),
        scope,
    }
}

pub async fn show(shop: &Shop, arguments: &Arguments) -> Result<String> {
    let mut shards = all(shop).await?;
    if let Some(customer) = arguments.customer {
        let name = of_customer(shop, customer).await?;
        shards.retain(|shard| shard.name == name);
    }
    Ok(arguments.format.print(&shards, |screen| {
        let rows = Vec::from_iter(shards.iter().flat_map(rows));
        screen.table(["shard", "member", "role", "state", "node", "lag"], &rows);
        for shard in &shards {
            let has_none = |role| !shard.members.iter().any(|member| member.role == role && member.ready);
            let problem = match () {
                () if has_none(Role::Primary) => "has no primary that is ready",
                () if shard.paused => "does not fail over: Patroni is paused",
                () if shard.synchronous && has_none(Role::Synchronous) => {
                    "cannot fail over: it has no synchronous standby"
                }
                () => continue,
            };
            screen.coloured(Some(console::Color::Red), &shard.name, problem);
        }
    }))
}

fn rows(shard: &Shard) -> impl Iterator<Item = [String; 6]> {
    shard.members.iter().map(|member| {
        let lag = member.lag_bytes.map(|bytes| format!("{} MiB", bytes >> 20));
        [
            shard.name.clone(),
            member.pod.clone(),
            format!("{:?}", member.role).to_lowercase(),
            member.state.clone(),
            member.node.clone().unwrap_or_else(|| "-".into()),
            lag.unwrap_or_else(|| "-".into()),
        ]
    })
}

async fn of_customer(shop: &Shop, customer: Uuid) -> Result<String> {
    let name = shop_plan::names::shard_map(&shop.name);
    let files = ask("read the shard map", shop.cluster.api::<ConfigMap>().get(&name))
        .await?
        .data;
    let map = ShardMap::parse(
        files
            .unwrap_or_default()
            .get(shard_map::FILE)
            .context("the shard map is empty")?,
    )?;
    let index = map
        .shard_of(bucket_of(customer))
        .context("the shard map has a gap")?
        .index;
    Ok(names::label(&ShardId {
        database: ORDERS.into(),
        index,
    }))
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use serde_json::{from_value, json};

    /// `demo-orders-0`, whose members are ready or not; `leader` and `standby` are ordinals.
    pub fn orders(ready: &[bool], leader: &str, standby: &str, config: &Value) -> Shard {
        let pods = ready.iter().enumerate().map(|(ordinal, ready)| {
            let metadata = json!({"name": format!("demo-orders-0-{ordinal}"),
                "labels": {names::SCOPE_LABEL: "demo-orders-0", "role": "primary"},
                "annotations": {"status": json!({"state": "running", "xlog_location": 100 - ordinal}).to_string()}});
            let ready = json!({"type": "Ready", "status": if *ready { "True" } else { "False" }});
            from_value(json!({"metadata": metadata, "status": {"conditions": [ready]}})).unwrap()
        });
        let records = [
            ("", json!({"leader": format!("demo-orders-0-{leader}")})),
            ("-sync", json!({"sync_standby": format!("demo-orders-0-{standby}")})),
            ("-config", json!({"config": config.to_string()})),
        ];
        let records = records.map(|(part, values)| {
            from_value(json!({"metadata": {"name": format!("demo-orders-0{part}"), "annotations": values}})).unwrap()
        });
        shard("demo", &ShardId::only(ORDERS), &Vec::from_iter(pods), &records)
    }

    #[test]
    fn the_primary_is_who_has_the_lock_whatever_pods_last_said() {
        let shard = orders(&[false, true, true], "1", "2", &json!({}));
        let rows = Vec::from_iter(rows(&shard).map(|row| row[2..4].join(" ")));
        assert_eq!(rows, ["standby not ready", "primary running", "synchronous running"]);
        assert_eq!(shard.members[2].lag_bytes, Some(1));
    }

    #[tokio::test]
    async fn a_shard_without_pods_is_still_there() {
        let components = json!([{"name": "postgres/orders", "shards": [{"index": 10}, {"index": 2}]}]);
        let shards = read(&crate::shop::tests::shop(&json!({}), &[], &components), &[], &[]);
        assert_eq!(
            Vec::from_iter(shards.iter().map(|shard| &shard.name)),
            ["orders-2", "orders-10"]
        );
    }
}
