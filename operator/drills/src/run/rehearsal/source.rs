//! What a copy is made of: the shop's databases as large as they are, but without standbys, and the least of all else.

use super::copy::NAME;
use crate::world::World;
use crate::{Context, ask};
use anyhow::{Context as _, Result};
use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Secret};
use kube::api::ListParams;
use kube::{Api, ResourceExt};
use serde_json::{Value, json};
use shop_contract::database::{self, ORDERS, SHARDED_BY_PRODUCT};
use shop_plan::certificates::CLIENT;
use shop_plan::component::postgres::store::ENTRIES;
use shop_plan::component::storage::{self, ACCESS_KEY, AUTHORITY, SECRET_KEY};
use shop_plan::{names, quantity};
use std::collections::BTreeMap;

const ENCRYPTION_KEY: &str = "encryption-key";

pub struct Source {
    pub url: String,
    pub point: String,
    /// Of the copy.
    pub spec: Value,
    /// Of its Secret.
    pub keys: BTreeMap<String, ByteString>,
}

impl Source {
    /// An error is the reason for a refusal.
    pub async fn read(context: &Context, world: &World) -> Result<Self> {
        let namespace = context
            .settings
            .rehearsal_namespace
            .as_ref()
            .context("the drill runner has no namespace for restore tests")?;
        anyhow::ensure!(
            !world.spec["postgres"]["external"].is_object(),
            "the databases of {} are external, so test their backups with the tools of their provider",
            world.name
        );
        let status = world
            .status
            .backup
            .clone()
            .with_context(|| format!("{} has no spec.backup", world.name))?;
        let point = status
            .newest_point
            .with_context(|| format!("{} has no restore point yet", world.name))?;
        let ["https:", "", host, bucket, path] = Vec::from_iter(status.url.splitn(5, '/'))[..] else {
            anyhow::bail!("status.backup.url is unreadable");
        };
        anyhow::ensure!(
            host.contains(['.', '[']),
            "{host} does not resolve from other namespaces: add .NAMESPACE.svc to the store's host name"
        );
        let stores = [&world.spec["backup"]["store"], &world.spec["storage"]["external"]];
        let store = stores.into_iter().find(|it| it.is_object());
        let own = ListParams::default().labels(&format!("{}={}", names::INSTANCE, world.name));
        let claims = ask(Api::namespaced(context.kube.clone(), &world.namespace).list(&own)).await?;
        let mut copied_store = store.cloned().unwrap_or_default();
        copied_store["endpoint"] = json!(format!("https://{host}"));
        copied_store["secretRef"] = json!({"name": NAME});
        let mut spec = json!({
            "audience": {"dailyActiveUsers": "10k"},
            "deletionProtection": false,
            "managedBy": world.status.managed_by,
            "overcommit": world.spec["overcommit"],
            "defaultCpuLimit": world.spec["defaultCpuLimit"],
            "podSecurity": world.spec["podSecurity"],
            "pods": pods(&world.spec),
            "networkPolicy": {"gatewayNamespaces": [namespace], "monitoringNamespaces": []},
            "postgres": databases(world, &claims.items)?,
            "restoreFrom": {
                "store": copied_store, "parallelism": world.spec["backup"]["parallelism"],
                "bucket": bucket, "path": format!("/{path}"), "keySecretRef": {"name": NAME}, "point": point, "rehearsal": true,
            },
        });
        for part in ["redis", "rabbitmq"] {
            spec[part] = json!({"image": world.spec[part]["image"], "storage": {"className": world.spec[part]["storage"]["className"]}});
        }
        let keys = keys(context, world, store, bucket).await?;
        Ok(Self {
            url: status.url,
            point,
            spec,
            keys,
        })
    }
}

/// Where they may run. A copy must not preempt the shop.
fn pods(section: &Value) -> Value {
    let mut pods = section["pods"].clone();
    if let Some(fields) = pods.as_object_mut() {
        fields.remove("priorityClassName");
    }
    pods
}

fn databases(world: &World, claims: &[PersistentVolumeClaim]) -> Result<Value> {
    let written = &world.spec["postgres"];
    let mut all =
        json!({"image": written["image"], "pods": pods(written), "paymentsDatabase": written["paymentsDatabase"]});
    for name in database::KNOWN {
        let shards = Vec::from_iter(world.shards.iter().filter(|it| it.database == name).map(|it| &it.name));
        if world.lacks_database(name) {
            continue;
        }
        let is_its =
            |claim: &&PersistentVolumeClaim| claim.labels().get(names::NAME).is_some_and(|it| shards.contains(&it));
        let layout = claims
            .iter()
            .filter(is_its)
            .find_map(|it| it.annotations().get(names::LAYOUT_ANNOTATION)?.parse::<Value>().ok());
        let volumes = claims.iter().filter(is_its).filter_map(|it| {
            let size = &it.status.as_ref()?.capacity.as_ref()?.get("storage")?.0;
            Some((quantity::bytes(size).ok()?, size))
        });
        let (_, size) = volumes.max().with_context(|| format!("{name} has no volume"))?;

        let resources = json!(
            world
                .part(shards[0])
                .find_map(|it| it.spec.as_ref()?.containers.first()?.resources.as_ref())
        );
        let [requests, limits] =
            ["requests", "limits"].map(|it| json!({"cpu": resources[it]["cpu"], "memory": resources[it]["memory"]}));
        all[name] = json!({
            "replicas": 0,
            "version": layout.unwrap_or_default()["version"],
            "pods": pods(&written[name]),
            "storage": {"size": size, "className": written[name]["storage"]["className"]},
            "resources": {"requests": requests, "limits": limits},
        });
        if name == ORDERS || SHARDED_BY_PRODUCT.contains(&name) {
            all[name]["shards"] = shards.len().into();
        }
    }
    Ok(all)
}

/// Without a `store` the backups are in the shop's own.
async fn keys(
    context: &Context,
    world: &World,
    store: Option<&Value>,
    bucket: &str,
) -> Result<BTreeMap<String, ByteString>> {
    let secrets = Api::<Secret>::namespaced(context.kube.clone(), &world.namespace);
    let named = |reference: &Value| reference["name"].as_str().unwrap_or_default().to_owned();
    let own = storage::secret_key(&storage::object_name(&world.name), bucket);
    let read = async |secret: String| {
        let found = ask(secrets.get(&secret)).await.with_context(|| {
            format!("Secret {secret} must exist and be listed in drills.backupSecrets of the operator's chart")
        })?;
        anyhow::Ok(found.data.unwrap_or_default())
    };
    let entry = async |secret: String, key: &str| {
        let value = read(secret.clone()).await?.remove(key);
        value.with_context(|| format!("Secret {secret} lacks {key}"))
    };
    let mut keys = BTreeMap::new();
    match store.map(|it| &it["secretRef"]) {
        // The copy uses workload identity too.
        Some(Value::Null) => {}
        Some(reference) => {
            keys = read(named(reference)).await?;
            keys.retain(|key, _| ENTRIES.contains(&key.as_str()));
        }
        None => {
            keys.insert(ACCESS_KEY.into(), ByteString(bucket.into()));
            keys.insert(SECRET_KEY.into(), entry(own.secret, &own.key).await?);
            keys.extend(
                read(names::certificate(&world.name, CLIENT))
                    .await?
                    .remove_entry(AUTHORITY),
            );
        }
    }
    let key = entry(named(&world.spec["backup"]["keySecretRef"]), ENCRYPTION_KEY).await?;
    keys.insert(ENCRYPTION_KEY.into(), key);
    Ok(keys)
}

#[cfg(test)]
mod tests {
    use super::*;
    use k8s_openapi::api::core::v1::Pod;
    use serde_json::from_value;
    use shop_contract::database::{ANALYTICS, CONTENT, INVENTORY};
    use shop_plan::component::postgres::names::SCOPE_LABEL;
    use shop_plan::component::postgres::records;

    /// The section `postgres` of the copy of a shop that also has these shards.
    fn copy_with(more: &[&str]) -> Value {
        let objects = Vec::from_iter(["catalog-0", "orders-0", "payments-0"].iter().chain(more).map(|name| {
            let labels = json!({names::NAME: name, SCOPE_LABEL: format!("demo-{name}")});
            let metadata = json!({"name": format!("demo-{name}-0"), "labels": labels});
            json!({"metadata": metadata, "status": {"capacity": {"storage": "1Gi"}}})
        }));
        let (pods, claims): (Vec<Pod>, Vec<_>) =
            (from_value(json!(objects)).unwrap(), from_value(json!(objects)).unwrap());
        let world = World {
            namespace: "shops".into(),
            name: "demo".into(),
            generation: None,
            spec: json!({"postgres": {"paymentsDatabase": "orders"}}),
            shards: records::read("demo", &Default::default(), &pods, &[]),
            status: Default::default(),
            pods,
        };
        databases(&world, &claims).unwrap()
    }

    #[test]
    fn the_copy_looks_for_payments_where_the_shop_has_them() {
        assert_eq!(copy_with(&[])["paymentsDatabase"], "orders");
    }

    #[test]
    fn the_copy_has_the_optional_databases_and_the_shards_of_the_shop() {
        let plain = copy_with(&[]);
        assert_eq!([INVENTORY, CONTENT, ANALYTICS].map(|it| plain.get(it)), [None; 3]);
        let copy = copy_with(&[
            "inventory-1",
            "inventory-2",
            "content-0",
            "content-1",
            "content-2",
            "analytics-1",
        ]);
        assert_eq!([ORDERS, INVENTORY, CONTENT].map(|it| &copy[it]["shards"]), [1, 2, 3]);
        assert_eq!(copy[ANALYTICS]["storage"]["size"], "1Gi");
        assert_eq!(copy[ANALYTICS].get("shards"), None);
    }
}
