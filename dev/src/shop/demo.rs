//! The demo shop: an example file with a name and a port to reach it by. In: a size. Out: an applied ShopDeployment,
//! and its nightly drill, which is suspended.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::{backups, regions};
use crate::choice;
use crate::cluster::address::{GATEWAY_PORT, host_port};
use crate::kube::{self, Kube};
use crate::place::Place;
use crate::verbs::up::Size;

pub const NAME: &str = "demo";
pub const NAMESPACE: &str = "default";
/// The sections that `--engines` switches.
pub const ENGINES: [&str; 2] = ["kafka", "opensearch"];
/// Components without which a shop is Ready, but the demo is not complete.
pub const OPTIONAL: [&str; 3] = ["kafka", "opensearch", "storage"];

/// Where customers find it on the embedded cluster.
pub fn gateway(place: &Place) -> String {
    let node = place.site.first_node().address_in(choice::family(place));
    format!("http://{}", host_port(&node, GATEWAY_PORT))
}

/// Which variant of the demo shop to run.
#[derive(Clone, Copy, Debug)]
pub struct Demo {
    pub size: Size,
    /// Only what an order needs: no object storage, no observability, no engines.
    pub is_minimal: bool,
    pub has_engines: bool,
    /// To the shop's own object store, so a minimal demo has none.
    pub has_backups: bool,
    /// Only where the nodes' addresses can be reached from here.
    pub has_node_port: bool,
    pub has_two_regions: bool,
}

impl Demo {
    /// The images that this variant does not start.
    pub fn unused_images(self) -> Vec<&'static str> {
        match (self.is_minimal, self.has_engines) {
            (true, _) => [ENGINES, ["storage", "observability"]].concat(),
            (false, false) => ENGINES.to_vec(),
            (false, true) => Vec::new(),
        }
    }
}

pub fn apply(place: &Place, kube: &Kube, demo: Demo) -> Result<()> {
    if demo.has_backups {
        backups::ensure_key(kube)?;
    }
    kube.apply(&manifests(place, demo)?)
}

/// The ShopDeployment and its drill.
fn manifests(place: &Place, demo: Demo) -> Result<[Value; 2]> {
    let size = demo.size;
    let name = match size {
        Size::Tiny => "tiny",
        Size::Lean | Size::Small => "small",
        Size::Medium => "medium",
    };
    let mut drill = example(place, "drill")?;
    drill["metadata"]["namespace"] = json!(NAMESPACE);
    // With so few customers one failed checkout spends it.
    drill["spec"]["guards"]["errorBudgetLeft"] = json!(0);
    // Two processors have little to spare.
    drill["spec"]["ordersPerSecond"] = json!(1);
    let mut shop = as_demo(example(place, name)?, demo.has_node_port);
    if size == Size::Lean {
        shop["spec"]["observability"]["mode"] = json!("none");
        shop["spec"]["postgres"]["orders"]["shards"] = json!(1);
        shop["spec"]["redis"] = json!({"shards": 1, "replicas": 0});
    }
    if demo.has_two_regions {
        shop["spec"]["multiRegion"] = regions::section();
    }
    if demo.has_backups {
        backups::add_to(&mut shop["spec"]);
    }
    let spec = shop["spec"].as_object_mut().context("the example has no spec")?;
    // The demo has no Stripe account.
    spec.remove("payment");
    if demo.is_minimal {
        spec.remove("storage");
        spec["observability"]["mode"] = json!("none");
    }
    for name in ENGINES {
        match demo.has_engines && !demo.is_minimal {
            true => spec.insert(name.into(), json!({})),
            false => spec.remove(name),
        };
    }
    Ok([shop, drill])
}

fn example(place: &Place, name: &str) -> Result<Value> {
    let file = place.checkout.join("examples").join(format!("{name}.yaml"));
    let text = std::fs::read_to_string(&file).with_context(|| format!("cannot read {}", file.display()))?;
    kube::parse_documents(&text)?
        .pop()
        .with_context(|| format!("{} is empty", file.display()))
}

/// Name, address and storefront are the demo's own, it watches itself, and it requests little of a machine that has other work;
/// everything else is the example's.
fn as_demo(mut shop: Value, node_port: bool) -> Value {
    shop["metadata"]["name"] = json!(NAME);
    shop["metadata"]["namespace"] = json!(NAMESPACE);
    shop["spec"]["overcommit"] = json!(true);
    shop["spec"]["storefront"] = json!({"name": "Fern & Field"});
    shop["spec"]["storage"] = json!({"buckets": ["pictures"], "pictureBucket": "pictures"});
    // A soak strands more orders in an hour than a shop should repair without asking.
    shop["spec"]["repairsPerHour"] = json!(10_000);
    shop["spec"]["observability"]["mode"] = json!("embedded");
    if let Some(gateway) = shop.pointer_mut("/spec/gateway").and_then(Value::as_object_mut) {
        // It is called by an address.
        gateway.remove("hostname");
        gateway.remove("tls");
        gateway.remove("externalTrafficPolicy");
    }
    // All its customers come from this machine.
    if let Some(policies) = shop.pointer_mut("/spec/policies").and_then(Value::as_object_mut) {
        policies.remove("rateLimit");
    }
    if node_port {
        shop["spec"]["gateway"]["serviceType"] = json!("NodePort");
        shop["spec"]["gateway"]["nodePort"] = json!(GATEWAY_PORT);
    } else if let Some(gateway) = shop.pointer_mut("/spec/gateway").and_then(Value::as_object_mut) {
        // The port may be taken on a cluster that is not ours.
        gateway.remove("serviceType");
        gateway.remove("nodePort");
    }
    shop
}

pub fn get(kube: &Kube) -> Result<Option<Value>> {
    kube.get(NAMESPACE, "shopdeployments.shop-operator.io", NAME)
}

pub fn has_engines(kube: &Kube) -> Result<bool> {
    Ok(get(kube)?.is_some_and(|shop| ENGINES.iter().any(|name| shop["spec"][name].is_object())))
}

/// All that run for it.
pub fn pods(kube: &Kube) -> Result<Vec<Value>> {
    let label = format!("app.kubernetes.io/instance={NAME},app.kubernetes.io/part-of=shop");
    kube.items(&["-n", NAMESPACE, "get", "pods", "-l", &label])
}

/// Whether it is of the smallest size: one Deployment for all services.
pub fn is_one_process(kube: &Kube) -> Result<bool> {
    let all_in_one = kube.get(NAMESPACE, "deployment", &format!("{NAME}-all-in-one"))?;
    Ok(all_in_one.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::site::Site;

    #[test]
    fn the_minimal_demo_starts_nothing_whose_image_is_not_built() {
        let place = Place {
            checkout: concat!(env!("CARGO_MANIFEST_DIR"), "/..").into(),
            cache: "/nowhere".into(),
            build: crate::place::Build::Quick,
            site: Site::East,
        };
        for (is_minimal, has_engines) in [(true, true), (false, true), (false, false)] {
            let demo = Demo {
                size: Size::Small,
                is_minimal,
                has_engines,
                has_backups: !is_minimal,
                has_node_port: true,
                has_two_regions: false,
            };
            let [shop, _] = manifests(&place, demo).unwrap();
            for image in ["kafka", "opensearch", "storage", "observability"] {
                let section = &shop["spec"][image];
                let is_started = section.is_object() && section["mode"] != "none";
                assert_eq!(
                    is_started,
                    !demo.unused_images().contains(&image),
                    "{image} in {demo:?}"
                );
            }
        }
    }

    #[test]
    fn the_operators_of_both_regions_accept_the_demo() {
        let place = Place {
            checkout: concat!(env!("CARGO_MANIFEST_DIR"), "/..").into(),
            cache: "/nowhere".into(),
            build: crate::place::Build::Quick,
            site: Site::East,
        };
        let demo = Demo {
            size: Size::Tiny,
            is_minimal: true,
            has_engines: false,
            has_backups: false,
            has_node_port: true,
            has_two_regions: true,
        };
        let [shop, _] = manifests(&place, demo).unwrap();
        let shop = shop_plan::fixtures::deployment(&shop["spec"].to_string());
        for site in Site::REGIONS {
            let mut inputs = shop_plan::fixtures::inputs();
            inputs.region = Some(site.name().into());
            let valid = shop_plan::validate(&shop, &inputs, &Default::default()).unwrap();
            assert!(valid.region.unwrap().is_synchronous());
        }
    }

    #[test]
    fn the_example_stays_as_it_is_but_for_name_address_and_requests() {
        let example = json!({"metadata": {"name": "small"}, "spec": {"gateway": {"hostname": "h"}, "redis": {}}});
        let demo = as_demo(example.clone(), true);
        assert_eq!(as_demo(demo.clone(), false)["spec"]["gateway"], json!({}));
        assert_eq!(demo["metadata"], json!({"name": "demo", "namespace": "default"}));
        assert_eq!(
            demo["spec"]["gateway"],
            json!({"serviceType": "NodePort", "nodePort": 30080})
        );
        assert_eq!(
            (&demo["spec"]["redis"], &demo["spec"]["overcommit"]),
            (&json!({}), &json!(true))
        );
    }
}
