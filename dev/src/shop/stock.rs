//! Something to sell in the demo shop: believable products, and stock of each. Runs the services' own `seed` in a pod.
//! Twice is no different from once: a product's number is its identity, and stock that is there stays as it is.

use anyhow::Result;

use super::demo;
use crate::kube::Kube;

pub fn seed(kube: &Kube, products: u32, quantity: u32) -> Result<()> {
    // The smallest size has one process for all.
    let service = if demo::is_one_process(kube)? {
        "all-in-one"
    } else {
        "inventory"
    };
    let pod = format!("deployment/{}-{service}", demo::NAME);
    let (products, quantity) = (products.to_string(), quantity.to_string());
    let seed = ["seed", "--products", &products, "--quantity", &quantity];
    let exec = ["-n", demo::NAMESPACE, "exec", &pod, "--", "/usr/bin/shop-server"];
    kube.run(&[&exec[..], &seed].concat()).map(drop)
}
