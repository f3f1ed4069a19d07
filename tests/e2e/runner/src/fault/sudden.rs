//! One fault in the running demo shop, chosen by a seed: a pod is killed without grace, or the cache is emptied.
//! In: a number. Out: what was done, in words. Which pods there are is looked up when the fault strikes.

use std::path::Path;

use anyhow::{Context, Result};
use shop_dev::kube::Kube;
use shop_dev::place::Place;
use shop_dev::shop::demo::{NAME, NAMESPACE};

use super::Injected;

struct Fault {
    name: &'static str,
    /// The labels of the pods of which one is deleted. Without them, Redis is flushed.
    victims: Option<&'static str>,
}

const fn kill(name: &'static str, labels: &'static str) -> Fault {
    Fault {
        name,
        victims: Some(labels),
    }
}

/// Every tier an order's way leads through. `order-work` holds the relay of the shards, the other workers their own.
const ALL: &[Fault] = &[
    kill("user", "app.kubernetes.io/name=user"),
    kill("product", "app.kubernetes.io/name=product"),
    kill("order", "app.kubernetes.io/name=order"),
    kill("inventory", "app.kubernetes.io/name=inventory"),
    kill("payment", "app.kubernetes.io/name=payment"),
    kill("worker of order", "app.kubernetes.io/name=order-work"),
    kill("worker of inventory", "app.kubernetes.io/name=inventory-work"),
    kill("worker of payment", "app.kubernetes.io/name=payment-work"),
    kill("worker of user", "app.kubernetes.io/name=user-work"),
    kill("gateway", "app.kubernetes.io/component=gateway"),
    kill("RabbitMQ node", "app.kubernetes.io/component=rabbitmq"),
    kill("Redis server", "app.kubernetes.io/component=redis"),
    kill(
        "primary of orders 0",
        "shop-operator.io/scope=demo-orders-0,role=primary",
    ),
    kill(
        "primary of orders 1",
        "shop-operator.io/scope=demo-orders-1,role=primary",
    ),
    kill(
        "primary of catalog",
        "shop-operator.io/scope=demo-catalog-0,role=primary",
    ),
    kill(
        "primary of payments",
        "shop-operator.io/scope=demo-payments-0,role=primary",
    ),
    Fault {
        name: "flush of Redis",
        victims: None,
    },
];

/// Numbers that look random and are the same for the same seed (splitmix64).
pub struct SeededRandom(pub u64);

impl SeededRandom {
    pub fn below(&mut self, limit: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % limit.max(1)
    }

    /// None of none.
    pub fn choose<'a, T>(&mut self, from: &'a [T]) -> Option<&'a T> {
        from.get(self.below(from.len() as u64) as usize)
    }
}

/// Injects a fault chosen at random, into a pod chosen at random. Returns a description of it.
pub fn strike(place: &Place, kube: &Kube, random: &mut SeededRandom, log: &Path) -> Result<String> {
    let fault = random.choose(ALL).context("there are no faults")?;
    let Some(labels) = fault.victims else {
        Injected::new(place, "redis-flushed", &[], log)?.undo()?;
        return Ok(fault.name.to_owned());
    };
    let labels = format!("app.kubernetes.io/instance={NAME},{labels}");
    let names = "jsonpath={.items[*].metadata.name}";
    let pods = kube.run(&["-n", NAMESPACE, "get", "pods", "-l", &labels, "-o", names])?;
    let pods: Vec<&str> = pods.split_whitespace().collect();
    // A small shop has no such component, or the previous fault has just removed its pod.
    let Some(pod) = random.choose(&pods) else {
        return Ok(format!("{} (no such pod)", fault.name));
    };
    Injected::new(place, "pod-deleted", &[pod], log)?.undo()?;
    Ok(format!("{} ({pod})", fault.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_strikes_the_same() {
        let of = |seed| {
            let mut random = SeededRandom(seed);
            (0..8).map(|_| random.choose(ALL).unwrap().name).collect::<Vec<_>>()
        };
        assert_eq!(of(7), of(7));
        assert_ne!(of(7), of(8));
    }

    #[test]
    fn every_fault_is_chosen_some_day() {
        let mut random = SeededRandom(1);
        let chosen: std::collections::BTreeSet<_> = (0..1000).map(|_| random.choose(ALL).unwrap().name).collect();
        assert_eq!(chosen.len(), ALL.len());
    }
}
