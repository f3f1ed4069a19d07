//! A shop as the API server has it. Pods and Patroni's records are read anew each time: the shop's status may be old.

use crate::{Context, ask};
use anyhow::{Context as _, Result};
use k8s_openapi::api::core::v1::{ConfigMap, Endpoints, Node, Pod, Secret};
use kube::Api;
use kube::api::{ApiResource, DynamicObject, ListParams};
use serde::Deserialize;
use shop_api::condition::ENCRYPTED;
use shop_api::drill::Action;
use shop_api::{ShopDeployment, ShopDeploymentStatus};
use shop_contract::database;
use shop_contract::shard_map::{self, ShardMap};
use shop_kit_tls::{Identity, Tls};
use shop_plan::certificates::CLIENT;
use shop_plan::component::postgres::records::{self, Role, Shard};
use shop_plan::component::postgres::{self, MONITOR_PASSWORD, PATRONI_PASSWORD};
use shop_plan::{names, pod};
use std::collections::BTreeMap;

pub struct World {
    pub namespace: String,
    pub name: String,
    pub generation: Option<i64>,
    pub spec: serde_json::Value,
    pub status: ShopDeploymentStatus,
    /// By name.
    pub pods: Vec<Pod>,
    pub shards: Vec<Shard>,
}

/// What it takes to talk to the shop.
pub struct Access {
    pub tls: Option<Tls>,
    pub synthetic_key: String,
    pub monitor_password: String,
    pub patroni_password: String,
    pub shard_map: ShardMap,
}

/// Its spec may be of another version, or refused.
pub fn shops(context: &Context, namespace: &str) -> Api<DynamicObject> {
    Api::namespaced_with(context.kube.clone(), namespace, &kind())
}

pub fn kind() -> ApiResource {
    ApiResource::erase::<ShopDeployment>(&())
}

impl World {
    pub async fn read(context: &Context, namespace: &str, name: &str) -> Result<Self> {
        let shop = ask(shops(context, namespace).get_opt(name)).await?;
        let shop = shop.with_context(|| format!("there is no shop {name}"))?;
        let status = Option::deserialize(&shop.data["status"])?.unwrap_or_default();
        let own = ListParams::default().labels(&names::managed_selector(name));
        let mut pods = ask(Api::<Pod>::namespaced(context.kube.clone(), namespace).list(&own))
            .await?
            .items;
        pods.retain(|pod| !pod::is_replaced(pod));
        Ok(Self {
            namespace: namespace.into(),
            name: name.into(),
            generation: shop.metadata.generation,
            spec: shop.data["spec"].clone(),
            shards: records::read(name, &status, &pods, &patroni(context, namespace, name).await?)
                .into_iter()
                .filter(|it| it.serves)
                .collect(),
            status,
            pods,
        })
    }

    /// Before Kubernetes 1.35, only the nodes have the zone label.
    pub async fn add_zones(&mut self, context: &Context, action: Action) -> Result<()> {
        let mut zones = BTreeMap::new();
        for it in self
            .pods
            .iter_mut()
            .filter(|it| action == Action::ZoneLoss && pod::zone(it).is_none())
        {
            let Some(node) = pod::node(it).map(str::to_owned) else {
                continue;
            };
            if !zones.contains_key(&node) {
                zones.insert(
                    node.clone(),
                    node_labels(context, &node).await?.remove(names::ZONE_LABEL),
                );
            }
            let label = zones[&node].clone().map(|zone| (names::ZONE_LABEL.to_owned(), zone));
            it.metadata.labels.get_or_insert_default().extend(label);
        }
        Ok(())
    }

    /// Why a sentinel has replaced the primary of this shard, if one has.
    pub async fn takeover(&self, context: &Context, shard: &str) -> Option<String> {
        let now = patroni(context, &self.namespace, &self.name).await.ok()?;
        let shards = records::read(&self.name, &self.status, &self.pods, &now);
        shards.into_iter().find(|one| one.name == shard)?.takeover
    }

    pub async fn access(&self, context: &Context) -> Result<Access> {
        let secrets = Api::<Secret>::namespaced(context.kube.clone(), &self.namespace);
        let value = |secret: &Secret, key: &str| {
            let bytes = secret.data.as_ref().and_then(|data| data.get(key));
            anyhow::Ok(String::from_utf8(
                bytes.with_context(|| format!("a Secret lacks {key}"))?.0.clone(),
            )?)
        };
        let mut tls = None;
        if self.status.condition(ENCRYPTED).is_some_and(|it| it.status == "True") {
            let certificate = ask(secrets.get(&names::certificate(&self.name, CLIENT))).await?;
            tls = Some(Identity::read(|key| value(&certificate, key))?.into());
        }
        let passwords = ask(secrets.get(&names::secret_in_use(&self.name))).await?;
        let files = Api::<ConfigMap>::namespaced(context.kube.clone(), &self.namespace);
        let files = ask(files.get(&names::shard_map(&self.name)))
            .await?
            .data
            .unwrap_or_default();
        Ok(Access {
            tls,
            synthetic_key: value(&passwords, names::key::SYNTHETIC_KEY)?,
            monitor_password: value(&passwords, MONITOR_PASSWORD)?,
            patroni_password: value(&passwords, PATRONI_PASSWORD)?,
            shard_map: ShardMap::parse(files.get(shard_map::FILE).context("the shard map is empty")?)?,
        })
    }

    /// Whether this is the name of an optional database that the shop does not have.
    pub fn lacks_database(&self, name: &str) -> bool {
        let is_optional = database::KNOWN.contains(&name) && !database::ALL.contains(&name);
        is_optional && !self.shards.iter().any(|it| it.database == name)
    }

    /// Such as `gateway` or `orders-0`.
    pub fn part<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Pod> {
        self.pods
            .iter()
            .filter(move |pod| pod::label(pod, names::NAME) == Some(name))
    }

    pub fn ready_by_part(&self) -> BTreeMap<&str, usize> {
        let mut ready = BTreeMap::new();
        for pod in &self.pods {
            let part = pod::label(pod, names::NAME).unwrap_or_default();
            *ready.entry(part).or_default() += usize::from(pod::is_ready(pod));
        }
        ready
    }

    /// The pods in which a container has started anew since `before`.
    pub fn restarted<'a>(&'a self, before: &'a World) -> impl Iterator<Item = &'a Pod> {
        self.pods.iter().filter(|now| {
            let old = before.pods.iter().find(|old| pod::uid(old) == pod::uid(now));
            old.map_or(0, restarts) < restarts(now)
        })
    }

    /// The first thing that it had `before` and has not. `killed` are the UIDs of pods that have to have started anew.
    pub fn lack(&self, before: &World, killed: &[&str]) -> Option<String> {
        let has = |shards: &[Shard], name: &str, role| {
            let members = shards.iter().filter(|shard| shard.name == name);
            members
                .flat_map(|shard| &shard.members)
                .any(|it| it.role == role && it.ready)
        };
        for Shard { name, .. } in &before.shards {
            for (role, words) in [(Role::Primary, "primary"), (Role::Synchronous, "synchronous standby")] {
                if has(&before.shards, name, role) && !has(&self.shards, name, role) {
                    return Some(format!("{name} has no {words}"));
                }
            }
        }
        for old in before.pods.iter().filter(|old| killed.contains(&pod::uid(old))) {
            if self
                .pods
                .iter()
                .any(|now| pod::uid(now) == pod::uid(old) && restarts(now) == restarts(old))
            {
                return Some(format!("{} has not restarted", pod::name(old)));
            }
        }
        let ready = self.ready_by_part();
        before.ready_by_part().into_iter().find_map(|(part, had)| {
            // An autoscaler may have taken pods away for good.
            let is_autoscaled = self.status.autoscaling.iter().any(|it| it.name == part);
            let wanted = if is_autoscaled {
                had.min(self.part(part).count().max(1))
            } else {
                had
            };
            let now = ready.get(part).copied().unwrap_or_default();
            (now < wanted).then(|| format!("{now} of {had} pods of {part} are ready"))
        })
    }
}

pub async fn node_labels(context: &Context, name: &str) -> Result<BTreeMap<String, String>> {
    let node = ask(Api::<Node>::all(context.kube.clone()).get_metadata(name)).await?;
    Ok(node.metadata.labels.unwrap_or_default())
}

async fn patroni(context: &Context, namespace: &str, shop: &str) -> Result<Vec<Endpoints>> {
    let own = ListParams::default().labels(&postgres::names::selector(shop));
    Ok(ask(Api::namespaced(context.kube.clone(), namespace).list(&own))
        .await?
        .items)
}

fn restarts(pod: &Pod) -> i32 {
    let containers = pod
        .status
        .iter()
        .flat_map(|status| status.container_statuses.iter().flatten());
    containers.map(|container| container.restart_count).sum()
}
