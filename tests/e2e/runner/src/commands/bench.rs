//! `./shop bench`: runs the benchmarks of `shop-load` against a demo shop, once or with two sets of images in turn.

mod compare;
mod images;

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::load::{self, ShopLoadArgs};
use crate::datastores;
use images::Images;
use shop_dev::cluster::Cluster;
use shop_dev::kube::Kube;
use shop_dev::place::{Build, Place};
use shop_dev::shop::demo;
use shop_dev::{choice, owner};

/// These options must precede the arguments for `shop-load`.
#[derive(clap::Args, Debug)]
pub struct Bench {
    /// Benchmark the demo that the checkout in this directory has started
    #[arg(long, value_name = "CHECKOUT")]
    demo_of: Option<PathBuf>,
    /// Compare these images with those of --after: `current`, a server image, or NAME=IMAGE,... with the names server,
    /// gateway, postgres, redis and rabbitmq
    #[arg(long, value_name = "IMAGES", value_parser = Images::parse, requires = "after")]
    before: Option<Images>,
    /// The other side of the comparison, in the format of --before
    #[arg(long, value_name = "IMAGES", value_parser = Images::parse, requires = "before")]
    after: Option<Images>,
    /// How often each side of a comparison is measured
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=20))]
    pairs: u32,
    #[command(flatten)]
    passed: ShopLoadArgs,
}

/// The running demo, and the load generator of this checkout.
struct Target {
    /// The checkout that has started the demo.
    place: Place,
    kube: Kube,
    generator: PathBuf,
    /// For the `cache` benchmark, which starts `shop-server` on the demo's catalogue. The demo of another checkout has
    /// none, because this checkout's server would migrate its database.
    server: Option<PathBuf>,
    model: PathBuf,
    arguments: Vec<String>,
}

pub fn run(place: &Place, flags: &Bench) -> Result<()> {
    if flags.passed.asks_for_help() {
        return load::run(place, "bench", &flags.passed);
    }
    let mut demo_place = place.clone();
    if let Some(checkout) = &flags.demo_of {
        let checkout = checkout
            .canonicalize()
            .with_context(|| format!("cannot find the checkout {}", checkout.display()))?;
        demo_place.checkout = checkout;
        demo_place.build = choice::build(&demo_place);
    }
    owner::running(&demo_place)?;
    let arguments = flags.passed.args.clone();
    warn_of_builds(demo_place.build, place.build);
    let kube = Kube {
        kubeconfig: Some(demo_place.kubeconfig()),
        ..Cluster::kube(place)?
    };
    ensure!(
        !demo::has_engines(&kube)?,
        "benchmarks require a shop without Kafka and OpenSearch: run ./shop up --engines off"
    );
    let is_own = demo_place.checkout == place.checkout;
    let target = Target {
        place: demo_place,
        kube,
        generator: load::program(place)?,
        server: is_own.then(|| load::binary(place, "shop-server")).transpose()?,
        model: place.checkout.join("operator/plan/src/model/capacity/measured.json"),
        arguments,
    };
    match (&flags.before, &flags.after) {
        (Some(before), Some(after)) => compare::run(&target, [before, after], flags.pairs),
        _ => load::run_or_exit(&mut target.command()?),
    }
}

/// The load generator shares the CPUs with the shop, so its build matters too.
fn warn_of_builds(shop: Build, generator: Build) {
    let what = match (shop, generator) {
        (Build::Release, Build::Release) => return,
        (Build::Release, _) => "the load generator is not a release build",
        _ => "the demo shop does not run release builds",
    };
    eprintln!("shop: {what}, so these figures do not apply to a release; use ./shop up --release");
}

impl Target {
    /// One run of `shop-load bench` against the pods that exist now.
    fn command(&self) -> Result<Command> {
        let mut command = load::command(&self.place, &self.kube, &self.generator)?;
        let of_shop = demo::pods(&self.kube)?;
        let mut others = self.kube.items(&["get", "pods", "--all-namespaces"])?;
        others.retain(|pod| {
            of_shop
                .iter()
                .all(|own| own["metadata"]["uid"] != pod["metadata"]["uid"])
        });
        for (variable, pods) in [("SHOP_LOAD_PODS", of_shop), ("SHOP_LOAD_OTHER_PODS", others)] {
            command.env(
                variable,
                Vec::from_iter(pods.iter().filter_map(component_and_uid)).join(","),
            );
        }
        if let Some(folder) = self.server.as_ref().and_then(|server| server.parent()) {
            command.env("SHOP_LOAD_BIN", folder);
            let certificate = load::folder(&self.place).join("server-certificate");
            if datastores::copy_certificate_of(&self.kube, "product", &certificate)? {
                command.env("SHOP_LOAD_SERVER_TLS", certificate);
            }
        }
        command.env("SHOP_LOAD_MODEL", &self.model);
        command.arg("bench").args(&self.arguments);
        Ok(command)
    }
}

/// Names the component as the capacity model does: `order-work`, `orders`, `orders-standby`, `orders-pooler`.
fn component_and_uid(pod: &Value) -> Option<String> {
    let labels = &pod["metadata"]["labels"];
    let name = labels["app.kubernetes.io/name"].as_str();
    let name = name.or(pod["spec"]["containers"][0]["name"].as_str())?;
    let mut words = Vec::from_iter(name.split('-').filter(|word| word.parse::<u16>().is_err()));
    // The optional databases have a suffix, because a shard without its index could have the name of a service.
    let is_optional = matches!(words[..], [it @ ("inventory" | "content" | "analytics")] if it != name);
    words.extend(is_optional.then_some("database"));
    words.extend((labels["role"] == "replica").then_some("standby"));
    Some(format!("{}={}", words.join("-"), pod["metadata"]["uid"].as_str()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_servers_of_an_optional_database_are_not_counted_as_a_service() {
        for (name, role, component) in [
            ("inventory", "", "inventory"),
            ("inventory-work", "", "inventory-work"),
            ("inventory-1", "primary", "inventory-database"),
            ("inventory-1", "replica", "inventory-database-standby"),
            ("inventory-1-pooler", "", "inventory-pooler"),
            ("content-2", "primary", "content-database"),
            ("analytics-0", "replica", "analytics-database-standby"),
            ("orders-1", "replica", "orders-standby"),
        ] {
            let pod = json!({"metadata": {"uid": "u", "labels": {"app.kubernetes.io/name": name, "role": role}}});
            assert_eq!(component_and_uid(&pod), Some(format!("{component}=u")));
        }
    }
}
