//! Nodes that are taken out of service, announced or not. The `Admin` has them take pods again.

use anyhow::{Context, Result, ensure};

use super::Admin;
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::Node;
use shop_dev::shop::demo::NAME;
use shop_dev::verbs::node::kill;

/// With nothing but kubectl, and in bounded time.
pub fn drain(admin: &mut Admin<'_>) -> Result<String> {
    let node = any(admin, 0)?.name();
    empty(admin, &node)?;
    Ok(format!("drain of {node}"))
}

fn empty(admin: &Admin<'_>, node: &str) -> Result<String> {
    let all = ["--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s"];
    admin.kube.run(&[&["drain", node][..], &all].concat())
}

/// A node is drained and deleted with its volumes. A datastore with a node to spare gets new ones; the others wait for
/// the next node, which here is the same again.
pub fn replace(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    let engines = if admin.nodes > 3 {
        "postgres,redis,rabbitmq"
    } else {
        "postgres"
    };
    let members = format!("app.kubernetes.io/component in ({engines}),statefulset.kubernetes.io/pod-name");
    let before = admin.pods(&members)?;
    let members_on = |node: Node| {
        before
            .iter()
            .filter(|pod| pod["spec"]["nodeName"] == node.name())
            .count()
    };
    // Customers come in by the first one.
    let used = Vec::from_iter(Node::all(admin.nodes).skip(1).filter(|node| members_on(*node) > 0));
    let node = *admin.random.choose(&used).context("no other node has a volume")?;
    let (name, moving, cluster) = (node.name(), members_on(node), Cluster::new(admin.place, admin.nodes)?);
    empty(admin, &name)?;
    kill(admin.place, &cluster, node)?;
    let replaced = admin.kube.run(&["delete", "node", &name]).and_then(|_| {
        admin.until("its members run elsewhere", || {
            let ready = admin.ready(&members)?;
            ensure!(ready == before.len(), "{ready} of {} are ready", before.len());
            Ok(())
        })
    });
    cluster.start_node(node)?;
    replaced.map(|()| format!("deletion of {name} with {moving} volumes to replace"))
}

/// A pod that goes meanwhile comes back elsewhere, or waits for its volume until the node takes pods again.
pub fn cordon(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    let node = any(admin, 0)?.name();
    let there = format!("--field-selector=spec.nodeName={node}");
    let ours = format!("app.kubernetes.io/instance={NAME},app.kubernetes.io/part-of=shop");
    let pods = admin.run(&["get", "pods", "-l", &ours, &there, "-o", "name"])?;
    let pods: Vec<&str> = pods.lines().collect();
    let pod = *admin.random.choose(&pods).context("no pod of the shop is there")?;
    admin.kube.run(&["cordon", &node])?;
    admin.run(&["delete", pod, "--timeout=120s"])?;
    Ok(format!("deletion of {pod} while {node} is cordoned"))
}

pub fn reboot(admin: &mut Admin<'_>) -> Result<String> {
    admin.wait_until_settled()?;
    // Customers come in by the first one.
    let node = any(admin, 1)?;
    let cluster = Cluster::new(admin.place, admin.nodes)?;
    kill(admin.place, &cluster, node)?;
    cluster.start_node(node)?;
    Ok(format!("power cut of {}", node.name()))
}

fn any(admin: &mut Admin<'_>, but_the_first: usize) -> Result<Node> {
    let nodes: Vec<Node> = Node::all(admin.nodes).skip(but_the_first).collect();
    admin.random.choose(&nodes).copied().context("there is no other node")
}
