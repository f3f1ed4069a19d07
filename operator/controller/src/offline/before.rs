//! What a plan is compared with: nothing, the plan of an older file, or a cluster. Reads only.

use crate::cache::{Cache, ShopKey};
use crate::kinds::{KINDS, KindIndex};
use crate::kubeconfig::Kubeconfig;
use crate::memory;
use crate::observe;
use anyhow::Context as _;
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::{ConfigMap, EnvVar};
use kube::api::{DynamicObject, ListParams};
use kube::{Api, Client, ResourceExt};
use serde_json::Value;
use shop_api::{ShopDeployment, ShopDeploymentStatus};
use shop_plan::capacity::Prices;
use shop_plan::component;
use shop_plan::datastore::View;
use shop_plan::difference::stamped;
use shop_plan::inputs::Images;
use shop_plan::names::OPERATOR_SELECTOR;
use shop_plan::observed::{Observed, Seen};
use shop_plan::transfer::Subject;
use shop_plan::{Inputs, Plan, ValidatedShop, accepted, decide, names};
use std::collections::{BTreeMap, HashSet};
use tokio::runtime::{Builder, Runtime};

const IMAGES: &str = "SHOP_OPERATOR_IMAGES";
const IMAGE_PULL_SECRETS: &str = "SHOP_OPERATOR_IMAGE_PULL_SECRETS";

/// A world in which a plan was carried out.
pub fn of_plan(plan: &Plan) -> (Vec<Value>, Observed) {
    let secret = |name: &str| serde_json::json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}});
    let objects: Vec<Value> = plan
        .objects
        .iter()
        .map(|object| object.applied().map_or_else(|| secret(object.name()), stamped))
        .chain(plan.secrets().map(secret))
        .collect();
    let sets = objects.iter().filter(|object| object["kind"] == "StatefulSet");
    let sets: Vec<StatefulSet> = sets
        .filter_map(|object| serde_json::from_value(object.clone()).ok())
        .collect();
    (
        objects,
        Observed {
            datastores: as_if_healthy(&sets),
            stateful_sets: Seen::Known(sets),
            ..Observed::nothing()
        },
    )
}

/// The status of a shop that was created from an earlier file. Without it, the source of every transfer would count as in use.
pub fn status_of(shop: &ValidatedShop) -> ShopDeploymentStatus {
    let transfer = |subject| shop.transfers.get(&subject).cloned();
    ShopDeploymentStatus {
        payment_transfer: transfer(Subject::Payments),
        stock_transfer: transfer(Subject::Stock),
        content_transfer: transfer(Subject::Content),
        analytics_transfer: transfer(Subject::Analytics),
        ..ShopDeploymentStatus::default()
    }
}

/// No datastore is asked here. Those of several pods count as healthy, so that a change is explained to its end.
fn as_if_healthy(sets: &[StatefulSet]) -> Seen<BTreeMap<String, Seen<View>>> {
    let several = |set: &&StatefulSet| set.spec.as_ref().is_some_and(|spec| spec.replicas > Some(1));
    Seen::Known(component::if_healthy(sets.iter().filter(several)))
}

/// The world of a cluster. The shop gets the identity and the status it has there, from which the operator
/// plans too.
pub fn of_cluster(kubeconfig: &Kubeconfig, shop: &mut ShopDeployment) -> anyhow::Result<(Vec<Value>, Observed)> {
    runtime()?.block_on(read_cluster(kubeconfig, shop))
}

/// A world with nothing but the shop's StatefulSets and pods, which tell the sizes that it was made with and runs with.
pub async fn shape_of(client: Client, shop: &ShopDeployment) -> anyhow::Result<Observed> {
    let namespace = shop.namespace().unwrap_or_default();
    let api = Api::<StatefulSet>::namespaced(client.clone(), &namespace);
    let own = ListParams::default().labels(&names::managed_selector(&shop.name_any()));
    let sets = api.list(&own).await.context("cannot list statefulsets")?.items;
    let pods = Api::namespaced(client, &namespace).list(&own).await;
    Ok(Observed {
        pods: Seen::Known(pods.context("cannot list pods")?.items),
        datastores: as_if_healthy(&sets),
        stateful_sets: Seen::Known(sets),
        ..Observed::nothing()
    })
}

/// With the spec that was accepted last, if that can be read.
pub async fn as_accepted(client: Client, shop: &ShopDeployment) -> Option<ShopDeployment> {
    let api = Api::namespaced(client, &shop.namespace()?);
    let found = api.get(&names::accepted_spec(&shop.name_any())).await.ok()?;
    let seen = Observed {
        accepted_spec: accepted::read(&Seen::Known(found)),
        ..Observed::nothing()
    };
    decide::with_accepted_spec(shop, &seen)
}

/// Of the installation that manages the shop, or would.
pub async fn prices(client: Client, shop: &ShopDeployment, inputs: &Inputs) -> Result<Prices, String> {
    let recorded = shop.status.as_ref().and_then(|status| status.managed_by.as_ref());
    let installation = shop
        .spec
        .managed_by
        .as_ref()
        .or(recorded)
        .and_then(|it| it.split_once('/'));
    let (namespace, name) = installation.unwrap_or((&inputs.operator_namespace, names::OPERATOR));
    let name = format!("{name}-prices");
    let found = Api::<ConfigMap>::namespaced(client, namespace)
        .get(&name)
        .await
        .map_err(|error| match error {
            kube::Error::Api(status) => status.message,
            other => other.to_string(),
        })?;
    let text = found.data.and_then(|mut files| files.remove(Prices::FILE));
    Prices::parse(&text.ok_or(format!("ConfigMap {namespace}/{name} lacks {}", Prices::FILE))?)
}

pub fn runtime() -> std::io::Result<Runtime> {
    Builder::new_current_thread().enable_all().build()
}

/// What the operator in a cluster was installed with: its images, and the Secrets to pull them.
pub fn installed(kubeconfig: &Kubeconfig, namespace: &str) -> anyhow::Result<(Images, Vec<String>)> {
    let found = runtime()?
        .block_on(read_environment(kubeconfig, namespace))
        .and_then(|environment| settings(&environment));
    found.with_context(|| {
        format!(
            "cannot determine the operator's images: check --operator-namespace (now {namespace}), or pass \
             --images"
        )
    })
}

async fn read_environment(kubeconfig: &Kubeconfig, namespace: &str) -> anyhow::Result<Vec<EnvVar>> {
    let api: Api<Deployment> = Api::namespaced(kubeconfig.client().await?, namespace);
    let listed = api.list(&ListParams::default().labels(OPERATOR_SELECTOR)).await?;
    let containers = listed
        .items
        .into_iter()
        .filter_map(|deployment| deployment.spec?.template.spec)
        .flat_map(|pod| pod.containers);
    Ok(containers
        .flat_map(|container| container.env.unwrap_or_default())
        .collect())
}

/// A chart without Secrets to pull with sets no such variable.
fn settings(environment: &[EnvVar]) -> anyhow::Result<(Images, Vec<String>)> {
    let of = |name: &str| {
        let setting = environment.iter().find(|setting| setting.name == name)?;
        setting.value.as_deref()
    };
    let images =
        of(IMAGES).with_context(|| format!("no Deployment with the label {OPERATOR_SELECTOR} sets {IMAGES}"))?;
    let images = crate::images(images).map_err(anyhow::Error::msg)?;
    let secrets = of(IMAGE_PULL_SECRETS).into_iter().flat_map(|names| names.split(','));
    Ok((images, secrets.map(str::to_owned).collect()))
}

async fn read_cluster(kubeconfig: &Kubeconfig, shop: &mut ShopDeployment) -> anyhow::Result<(Vec<Value>, Observed)> {
    let client = kubeconfig.client().await?;
    let key = ShopKey {
        namespace: shop.metadata.namespace.clone().unwrap_or_default(),
        name: shop.metadata.name.clone().unwrap_or_default(),
    };
    let shops: Api<ShopDeployment> = Api::namespaced(client.clone(), &key.namespace);
    if let Some(live) = shops.get_opt(&key.name).await.context("cannot read the shop")? {
        (shop.metadata.uid, shop.status) = (live.metadata.uid, live.status);
    }
    let (cache, memory, mut objects) = (Cache::default(), memory::Shared::default(), Vec::new());
    let selector = format!("{},{}={}", names::MANAGED_SELECTOR, names::INSTANCE, key.name);
    for (index, kind) in KINDS.iter().enumerate() {
        let api: Api<DynamicObject> = Api::namespaced_with(client.clone(), &key.namespace, &kind.resource());
        let listed = api.list(&ListParams::default().labels(&selector)).await;
        let listed = listed.with_context(|| format!("cannot list {} in namespace {}", kind.plural, key.namespace))?;
        let mut seen = HashSet::new();
        for object in listed.items {
            let name = object.metadata.name.clone().unwrap_or_default();
            cache.put(index as KindIndex, &object);
            if kind.kind == "Secret" {
                observe::secrets::remember(&memory, &name, &object);
            }
            let mut owners = object.metadata.owner_references.iter().flatten();
            // The generated Secret outlives the shop, so it has no owner.
            if kind.kind == "Secret" || owners.any(|owner| owner.kind == "ShopDeployment") {
                objects.push(whole(kind.kind, &kind.api_version(), &object)?);
            }
            seen.insert((key.clone(), name));
        }
        cache.listed(index as KindIndex, crate::cache::ALL_NAMESPACES, &seen);
    }
    let mut seen = observe::observe(&cache, &key, &memory);
    seen.datastores = as_if_healthy(seen.stateful_sets.known().map(Vec::as_slice).unwrap_or_default());
    let external = component::external::if_healthy(&key.namespace, &key.name, &shop.spec, &seen);
    if let Seen::Known(views) = &mut seen.datastores {
        views.extend(external);
    }
    // A shop that is not there yet is explained as a whole.
    let seen = if objects.is_empty() { Observed::nothing() } else { seen };
    Ok((objects, seen))
}

fn whole(kind: &str, api_version: &str, object: &DynamicObject) -> anyhow::Result<Value> {
    let mut value = serde_json::to_value(object)?;
    value["kind"] = kind.into();
    value["apiVersion"] = api_version.into();
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_installation_is_read_from_its_environment() {
        let images = serde_json::to_string(&super::super::default_images()).expect("JSON");
        let of = |more: Value| -> anyhow::Result<(Images, Vec<String>)> {
            let mut all = vec![json!({"name": "POD_NAME"}), json!({"name": IMAGES, "value": images})];
            all.extend(more.as_array().cloned().unwrap_or_default());
            settings(&serde_json::from_value::<Vec<EnvVar>>(json!(all)).expect("an environment"))
        };
        assert!(of(json!([])).expect("read").1.is_empty());
        let secrets = of(json!([{"name": IMAGE_PULL_SECRETS, "value": "registry,mirror"}]))
            .expect("read")
            .1;
        assert_eq!(secrets, ["registry", "mirror"]);
        assert!(settings(&[]).is_err());
    }
}
