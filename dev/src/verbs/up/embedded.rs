//! `./shop up` on the embedded cluster. The first time, it builds and starts only what an order needs, prints the address,
//! and then adds the rest to the running shop.

use std::sync::mpsc::{Receiver, channel};

use anyhow::Result;

use super::regions;
use super::steps::{self, References};
use crate::choice::Choice;
use crate::cluster::addon_images::AddonImages;
use crate::cluster::address::REGISTRY;
use crate::cluster::{Cluster, addons};
use crate::kube::Kube;
use crate::owner;
use crate::place::Place;
use crate::screen::{Screen, Step};
use crate::shop::demo::{self, Demo};
use crate::tools::{self, list};
use crate::verbs::images;

/// The embedded cluster with its operator.
pub struct Platform {
    kube: Kube,
    pub(super) references: References,
    choice: Choice,
}

pub fn steps(choice: &Choice) -> usize {
    if choice.is_minimal { 9 } else { 7 }
}

/// The caller holds the lock.
pub fn run(place: &Place, choice: Choice, screen: &Screen<'_>) -> Result<()> {
    let mut platform = Platform::start(place, choice, &demo_of(&choice).unused_images(), screen)?;
    platform.open_shop(place, screen)?;
    if choice.is_minimal {
        screen_line!(
            "\nThe shop takes orders at {}. The rest of the demo is being added.\n",
            demo::gateway(place)
        );
        platform.complete(place, screen)?;
    }
    steps::pictures(place, screen, &platform.kube, &demo::gateway(place))
}

pub(super) fn demo_of(choice: &Choice) -> Demo {
    Demo {
        size: choice.size,
        is_minimal: choice.is_minimal,
        has_engines: choice.without_engines().is_none(),
        has_backups: choice.has_backups() && !choice.is_minimal,
        has_node_port: true,
        has_two_regions: choice.has_two_regions,
    }
}

impl Platform {
    /// The four steps before the shop, or five with two regions, with all images but the `skipped`. The caller holds the lock.
    pub fn start(place: &Place, choice: Choice, skipped: &[&'static str], screen: &Screen<'_>) -> Result<Platform> {
        // The tools and the cluster read their version and their addresses there.
        choice.keep(place)?;
        let early = build_images_early(place, skipped)?;
        let meanwhile = early
            .as_ref()
            .map(|_| "building the operator, the services and their images");
        steps::tools(place, screen, list::CLUSTER, meanwhile)?;
        let cluster = Cluster::new(place, choice.nodes)?;
        owner::claim(place, choice.nodes)?;
        let references = screen.step("images", |step| {
            step.say("starting the registry");
            cluster.start_registry()?;
            AddonImages::ensure(place, &[&list::PAUSE, &list::COREDNS], &place.log("addon-images"))?;
            // Until the early build ends.
            for text in early.into_iter().flatten() {
                step.say(&text);
            }
            steps::images(place, step, REGISTRY, skipped)
        })?;
        if choice.has_two_regions {
            regions::start_witness_and_wire(place, choice, screen)?;
        }
        screen.step("cluster", |step| {
            cluster.start_nodes_and_control_plane(&|text| step.say(text))?;
            cluster.start_addon(&addons::DNS_AND_STORAGE, &|text| step.say(text))?;
            if !choice.is_minimal {
                start_metrics_server(&cluster, step)?;
            }
            let nodes = if cluster.count == 1 { "node" } else { "nodes" };
            Ok(((), format!("{} {nodes} Ready", cluster.count)))
        })?;
        let kube = Cluster::kube(place)?;
        steps::operator(place, screen, &kube, &references)?;
        Ok(Platform {
            kube,
            references,
            choice,
        })
    }

    /// Two steps: the shop, and an order.
    pub fn open_shop(&self, place: &Place, screen: &Screen<'_>) -> Result<()> {
        steps::shop(place, screen, &self.kube, &self.references, demo_of(&self.choice))?;
        steps::test_order(screen, &self.kube, &demo::gateway(place))
    }

    /// Two steps that turn the minimal demo into the complete one.
    fn complete(&mut self, place: &Place, screen: &Screen<'_>) -> Result<()> {
        self.choice.is_minimal = false;
        let demo = demo_of(&self.choice);
        screen.step("add-ons", |step| {
            step.say("checking which images are missing");
            let (_, text) = steps::images(place, step, REGISTRY, &demo.unused_images())?;
            start_metrics_server(&Cluster::new(place, self.choice.nodes)?, step)?;
            Ok(((), format!("metrics-server, {text}")))
        })?;
        self.choice.keep(place)?;
        steps::shop(place, screen, &self.kube, &self.references, demo)
    }
}

fn start_metrics_server(cluster: &Cluster<'_>, step: &Step<'_>) -> Result<()> {
    let (place, wanted) = (cluster.place, [&list::METRICS_SERVER]);
    tools::ensure(place, &wanted, &place.log("tools"), &|text| step.say(text))?;
    AddonImages::ensure(place, &wanted, &place.log("addon-images"))?;
    cluster.start_addon(&addons::METRICS, &|text| step.say(text))
}

/// With empty caches, the images are built while the tools are downloaded and compiled. Returns the build's progress.
fn build_images_early(place: &Place, skipped: &[&'static str]) -> Result<Option<Receiver<String>>> {
    if tools::missing(place, list::CLUSTER)?.is_empty() {
        return Ok(None);
    }
    let (place, skipped) = (place.clone(), skipped.to_vec());
    let (sender, texts) = channel();
    std::thread::spawn(move || {
        let say = |text: &str| {
            let _ = sender.send(text.to_string());
        };
        // An error here occurs again in the step "images", and is reported then.
        let _ = images::build(&place, None, &skipped, &say);
    });
    Ok(Some(texts))
}
