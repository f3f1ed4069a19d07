//! The real scheduler finds nodes for all pods of the largest examples, on simulated nodes in three zones.
//! See docs/capacity.md.
//!
//! No pod starts, so the operator creates the datastores and the gateway, but waits with the services. The test then
//! stops it, takes the remaining Deployments from the planner, and scales each to the maximum of its autoscaler.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::{Pod, ServiceAccount};
use kube::ResourceExt;
use kube::api::{ListParams, Patch, PatchParams, PostParams};
use serde_json::{Value, json};
use shop_api::ShopDeployment;
use shop_e2e::control_plane::nodes::{NodeSize, Nodes, ZONES, refusal};
use shop_e2e::control_plane::with_scheduler;
use shop_e2e::spec::merge;
use shop_e2e::{Cluster, TIMEOUT};
use shop_plan::validation::ImmutableShape;
use shop_plan::{Observed, Plan, Seen, fixtures};

const NAMESPACE: &str = "example";
/// A node with 32 vCPUs and 256 GiB, less a generous reserve for the system and for DaemonSets.
const NODE: NodeSize = NodeSize {
    cpu: "31",
    memory: "230Gi",
    pods: "100",
    volumes: 25,
};
const PAUSE: Duration = Duration::from_millis(500);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn all_pods_of_the_large_example_are_scheduled() -> Result<()> {
    schedule(include_str!("../../../../../examples/large.yaml"), 30).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn all_pods_of_the_huge_example_are_scheduled() -> Result<()> {
    schedule(include_str!("../../../../../examples/huge.yaml"), 48).await
}

async fn schedule(manifest: &str, most_nodes: usize) -> Result<()> {
    with_scheduler(async |cluster, operator| {
        let mut nodes = Nodes::create(cluster.client.clone(), NODE, most_nodes).await?;
        cluster.create_namespace(NAMESPACE).await;
        let name = apply(&cluster, manifest).await?;
        let plan = whole_plan(&cluster.api::<ShopDeployment>(NAMESPACE).get(&name).await?)?;

        let members = BTreeMap::from_iter(of_kind(&plan, "StatefulSet").map(|it| (name_of(it), replicas(it))));
        until_scheduled(&cluster, &mut nodes, &members).await?;
        operator.kill();
        let mut wanted = create_peak_deployments(&cluster, &plan).await?;
        wanted.extend(members.clone());
        let pods = until_scheduled(&cluster, &mut nodes, &wanted).await?;
        println!(
            "{} pods are scheduled on {} nodes: {wanted:?}",
            pods.len(),
            nodes.count()
        );

        for (set, count) in members {
            let zones = pods.iter().filter(|it| workload(it) == Some(set));
            let zones = Vec::from_iter(zones.filter_map(|it| nodes.zone_of(it)));
            let in_zone = ZONES.map(|zone| zones.iter().filter(|it| **it == zone).count());
            ensure!(
                in_zone.iter().all(|it| *it <= count.div_ceil(ZONES.len())),
                "the members of {set} are in the zones {zones:?}"
            );
        }
        Ok(())
    })
    .await
}

/// Returns the name of the shop.
async fn apply(cluster: &Cluster, manifest: &str) -> Result<String> {
    let (shops, document) = (cluster.raw_shops(NAMESPACE), serde_saphyr::from_str(manifest)?);
    let stored = shops.create(&PostParams::default(), &document).await?;
    let mut whole = stored.data["spec"].clone();
    merge(&mut whole, document.data["spec"].clone());
    ensure!(
        whole == stored.data["spec"],
        "the CRD lacks a field of the example, and kept only {}",
        stored.data["spec"]
    );
    Ok(stored.name_any())
}

/// The planner holds nothing back if it does not know whether the workloads exist.
fn whole_plan(shop: &ShopDeployment) -> Result<Plan> {
    let shop = shop_plan::validate(shop, &fixtures::inputs(), &ImmutableShape::default());
    let shop = shop.map_err(|problems| anyhow::anyhow!("the example is invalid: {problems:?}"))?;
    let seen = Observed {
        shard_map: Seen::Absent,
        autoscalers: Seen::Known(Vec::new()),
        ..fixtures::unknown_world()
    };
    shop_plan::plan(&shop, &seen).map_err(|error| anyhow::anyhow!("{error:?}"))
}

/// Returns the number of pods of each Deployment.
async fn create_peak_deployments<'a>(cluster: &Cluster, plan: &'a Plan) -> Result<BTreeMap<&'a str, usize>> {
    let autoscalers = of_kind(plan, "HorizontalPodAutoscaler").map(|it| &it["spec"]);
    let peaks =
        autoscalers.filter_map(|it| Some((it["scaleTargetRef"]["name"].as_str()?, it["maxReplicas"].as_u64()?)));
    let peaks = BTreeMap::from_iter(peaks);
    ensure!(!peaks.is_empty(), "the plan has no autoscaler");
    let accounts = cluster.api::<ServiceAccount>(NAMESPACE);
    for account in of_kind(plan, "ServiceAccount") {
        let apply = PatchParams::apply("test").force();
        accounts.patch(name_of(account), &apply, &Patch::Apply(account)).await?;
    }
    let (deployments, mut counts) = (cluster.api::<Deployment>(NAMESPACE), BTreeMap::new());
    for planned in of_kind(plan, "Deployment") {
        let name = name_of(planned);
        let count = peaks.get(name).map_or_else(|| replicas(planned), |it| *it as usize);
        if deployments.get_opt(name).await?.is_none() {
            let deployment = serde_json::from_value(planned.clone())?;
            deployments.create(&PostParams::default(), &deployment).await?;
        }
        let scale = Patch::Merge(json!({"spec": {"replicas": count}}));
        deployments.patch_scale(name, &PatchParams::default(), &scale).await?;
        counts.insert(name, count);
    }
    let has_all = peaks.keys().all(|name| counts.contains_key(name));
    ensure!(
        has_all && counts.contains_key("shop-order"),
        "the plan has only {counts:?}"
    );
    Ok(counts)
}

/// Returns all pods when each has a node, and each workload in `wanted` has so many.
async fn until_scheduled(cluster: &Cluster, nodes: &mut Nodes, wanted: &BTreeMap<&str, usize>) -> Result<Vec<Pod>> {
    let begun = Instant::now();
    loop {
        let pods = cluster.api::<Pod>(NAMESPACE).list(&ListParams::default()).await?.items;
        let present = |name: &str| pods.iter().filter(|it| workload(it) == Some(name)).count();
        let incomplete = Vec::from_iter(wanted.iter().filter(|(name, count)| present(name) != **count));
        let waiting = pods.iter().filter(|it| nodes.zone_of(it).is_none());
        let waiting = Vec::from_iter(waiting.map(|it| (it.name_any(), refusal(it))));
        if incomplete.is_empty() && waiting.is_empty() {
            return Ok(pods);
        }
        let state =
            || format!("workloads without their number of pods: {incomplete:?}; pods without a node: {waiting:?}");
        ensure!(begun.elapsed() < TIMEOUT, state());
        nodes.serve(&pods).await.with_context(state)?;
        tokio::time::sleep(PAUSE).await;
    }
}

/// The name of a pod's StatefulSet or Deployment.
fn workload(pod: &Pod) -> Option<&str> {
    let owner = pod.owner_references().first()?;
    match owner.kind.as_str() {
        "ReplicaSet" => Some(owner.name.rsplit_once('-')?.0),
        _ => Some(&owner.name),
    }
}

fn of_kind<'a>(plan: &'a Plan, kind: &'static str) -> impl Iterator<Item = &'a Value> {
    let objects = plan.objects.iter().filter(move |it| it.kind() == kind);
    objects.filter_map(|it| it.applied())
}

fn name_of(object: &Value) -> &str {
    object["metadata"]["name"].as_str().expect("every object has a name")
}

fn replicas(workload: &Value) -> usize {
    let replicas = workload["spec"]["replicas"].as_u64();
    replicas.unwrap_or_else(|| panic!("{} has no replica count", name_of(workload))) as usize
}
