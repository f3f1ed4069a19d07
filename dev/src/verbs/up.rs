//! `./shop up`: seven steps from nothing to a shop that has taken an order. Each step looks first and does only what is
//! missing.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::mpsc::{Receiver, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use crate::choice::Choice;
use crate::cluster::Cluster;
use crate::cluster::addon_images::AddonImages;
use crate::cluster::address::{MOST_NODES, REGISTRY};
use crate::failure::{self, Failure};
use crate::kube::{self, Kube};
use crate::owner;
use crate::place::{Build, Place};
use crate::screen::{self, Screen, Step};
use crate::shop::forward::Forward;
use crate::shop::{demo, install, pictures, progress, test_order};
use crate::tools::{self, list, list::Tool};
use crate::user;
use crate::verbs::images;
use crate::wait::{self, Look};

#[derive(clap::Args, Debug, Clone)]
pub struct Up {
    /// Nodes of the embedded cluster [default: as many as it had last, at first 3]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=i64::from(MOST_NODES)))]
    pub nodes: Option<u8>,
    /// Size of the demo shop [default: what it was last on the embedded cluster, at first small]
    #[arg(long, value_enum)]
    pub size: Option<Size>,
    /// Kafka and OpenSearch in the demo [default: as last asked, else on from 4 processors and 12 GiB; off with --context]
    #[arg(long, value_enum)]
    pub engines: Option<Switch>,
    /// Give nodes, pods and Services IPv6 addresses only [default: what the cluster has, at first IPv4]
    #[arg(long, conflicts_with = "context")]
    pub ipv6: bool,
    /// Use this context of your kubeconfig instead of the embedded cluster
    #[arg(long, requires = "registry")]
    pub context: Option<String>,
    /// Push the images there, e.g. registry.example.com/team; goes with --context
    #[arg(long, requires = "context")]
    pub registry: Option<String>,
    /// Stop another checkout's cluster first
    #[arg(long)]
    pub take_over: bool,
    /// Run the programs unoptimised, as the tests do: slower, but soon there after an edit
    #[arg(long)]
    pub debug: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Size {
    Tiny,
    /// Small with one shard, one Redis and no observability, for measuring failovers on a slow machine
    Lean,
    Small,
    Medium,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Switch {
    On,
    Off,
}

/// What `./shop env` puts on the PATH.
const PROGRAMS: [&str; 2] = ["kubectl-shop", "shop-operator"];
/// Longest wait for a shop on a busy machine.
const SHOP_LIMIT: Duration = Duration::from_secs(900);

pub fn run(place: &Place, flags: &Up) -> Result<()> {
    let build = match (flags.debug, &flags.context) {
        (true, _) => Build::Tested,
        (false, Some(_)) => Build::Release,
        (false, None) => Build::Quick,
    };
    let place = &Place { build, ..place.clone() };
    let screen = Screen::new(7);
    match &flags.context {
        Some(context) => foreign(place, flags, context, &screen)?,
        None => {
            let _lock = owner::lock(place, flags.take_over)?;
            owner::make_room(place, flags.take_over)?;
            let platform = embedded(place, flags, &screen)?;
            platform.open_shop(place, &screen)?;
            pictures_step(place, &screen, &platform.kube, &demo::gateway(place))?;
            if let Some(why) = platform.choice.without_engines() {
                screen_line!("\nno Kafka and no OpenSearch: {why}; --engines on adds them");
            }
        }
    }
    let time = screen::human(screen.elapsed());
    screen_line!("\nshop {} is Ready ({time}).  Try:", demo::NAME);
    for (what, why) in hints(flags.context.as_deref(), &demo::gateway(place)) {
        screen_line!("{}", format!("  {what:<55}{why}").trim_end());
    }
    Ok(())
}

/// What to try next, on the cluster the shop is on, with a word why where it is not plain. `gateway` is that of the
/// embedded one.
fn hints(context: Option<&str>, gateway: &str) -> Vec<(String, &'static str)> {
    let storefront = |url: &str| (url.to_owned(), "the storefront, in your browser");
    match context {
        Some(context) => {
            let kubectl = format!("kubectl --context {context}");
            vec![
                (format!("{kubectl} get shop -o wide"), ""),
                (
                    format!("{kubectl} port-forward service/{}-gateway 8080:80 &", demo::NAME),
                    "",
                ),
                storefront("http://127.0.0.1:8080"),
            ]
        }
        None => vec![
            (
                r#"eval "$(./shop env)""#.to_string(),
                "kubectl, its plugin and helm on your PATH",
            ),
            ("kubectl shop status".to_string(), ""),
            ("./shop dashboards".to_string(), "dashboards, alerts, traces and logs"),
            ("./shop down".to_string(), ""),
            storefront(gateway),
        ],
    }
}

/// The embedded cluster with its operator.
pub struct Platform {
    kube: Kube,
    references: BTreeMap<String, String>,
    choice: Choice,
}

/// The steps before the shop, on the cluster of this checkout; the caller holds the lock.
pub fn embedded(place: &Place, flags: &Up, screen: &Screen<'_>) -> Result<Platform> {
    let mut choice = Choice::make(place, flags.nodes, flags.size, flags.ipv6)?;
    choice.engines = flags.engines.or(choice.engines);
    let early = build_images_early(place)?;
    tools_step(place, screen, list::ALL)?;
    // The cluster reads there what addresses it has.
    choice.keep(place)?;
    let cluster = Cluster::new(place, choice.nodes)?;
    owner::claim(place, choice.nodes)?;
    let references = images_step(place, screen, REGISTRY, |step| {
        step.say("registry");
        cluster.start_registry()?;
        AddonImages::ensure(place, &place.log("addon-images"))?;
        // Until the early build ends.
        for text in early.into_iter().flatten() {
            step.say(&text);
        }
        Ok(())
    })?;
    cluster_step(screen, &cluster)?;
    let kube = Cluster::kube(place)?;
    operator_step(place, screen, &kube, &references)?;
    Ok(Platform {
        kube,
        references,
        choice,
    })
}

impl Platform {
    /// The other steps.
    pub fn open_shop(&self, place: &Place, screen: &Screen<'_>) -> Result<()> {
        let has_engines = self.choice.without_engines().is_none();
        shop_step(
            place,
            screen,
            &self.kube,
            &self.references,
            self.choice.size,
            has_engines,
            true,
        )?;
        screen.step("test order", |step| {
            step.say("placing it");
            Ok(((), test_order::place(&self.kube, &demo::gateway(place))?))
        })
    }
}

/// All steps but the cluster's own, on somebody else's cluster.
fn foreign(place: &Place, flags: &Up, context: &str, screen: &Screen<'_>) -> Result<()> {
    let registry = flags.registry.as_deref().context("--context needs --registry")?;
    tools_step(place, screen, list::CLIENTS)?;
    let kube = Kube {
        kubectl: tools::path(place, &list::KUBECTL)?,
        helm: tools::path(place, &list::HELM)?,
        kubeconfig: None,
        context: Some(context.to_string()),
    };
    screen.step("cluster", |_| {
        if !kube.ready() {
            return Err(Failure::new(format!("the context {context} does not answer"))
                .way_out("kubectl config get-contexts lists yours")
                .into());
        }
        let nodes = kube.items(&["get", "nodes"])?.len();
        Ok(((), format!("context {context}, {nodes} nodes")))
    })?;
    // After the cluster's answer: a mistyped context should not cost a build.
    let references = images_step(place, screen, registry, |_| Ok(()))?;
    operator_step(place, screen, &kube, &references)?;
    let size = flags.size.unwrap_or(Size::Small);
    shop_step(
        place,
        screen,
        &kube,
        &references,
        size,
        flags.engines == Some(Switch::On),
        false,
    )?;
    let forward = Forward::start(&kube)?;
    screen.step("test order", |step| {
        step.say("placing it");
        Ok(((), test_order::place(&kube, &forward.url)?))
    })?;
    pictures_step(place, screen, &kube, &forward.url)
}

fn pictures_step(place: &Place, screen: &Screen<'_>, kube: &Kube, gateway: &str) -> Result<()> {
    // Unoptimised, the worker takes seconds for each.
    let newest = if place.build == Build::Tested {
        8
    } else {
        test_order::PRODUCTS
    };
    screen.step("pictures", |step| {
        step.say(&format!("uploading them; the shop is open at {gateway}"));
        pictures::draw(place, kube, gateway, newest)?;
        Ok(((), format!("for the newest {newest} products")))
    })
}

/// Builds the tools while something else has the machine.
pub fn prepare(place: &Place) -> JoinHandle<Result<()>> {
    let place = place.clone();
    std::thread::spawn(move || {
        let missing = tools::missing(&place, list::ALL)?;
        let log = place.log("tools");
        missing
            .into_iter()
            .try_for_each(|tool| tools::build(&place, tool, &log))
    })
}

/// With empty caches images are built while Go compiles the tools: much of that is waiting for downloads. Returns what
/// is being built, one text after another until it ends.
fn build_images_early(place: &Place) -> Result<Option<Receiver<String>>> {
    if tools::missing(place, list::ALL)?.is_empty() {
        return Ok(None);
    }
    let place = place.clone();
    let (sender, texts) = channel();
    std::thread::spawn(move || {
        let say = |text: &str| {
            let _ = sender.send(text.to_string());
        };
        // Whatever goes wrong here goes wrong again in the step "images", and is told then.
        let _ = images::build(&place, None, &say);
    });
    Ok(Some(texts))
}

/// Builds what is missing and links kubectl and helm into `.shop/bin`.
pub fn tools_step(place: &Place, screen: &Screen<'_>, wanted: &[&Tool]) -> Result<()> {
    screen.step("tools", |step| {
        let missing = tools::missing(place, wanted)?;
        let log = place.log("tools");
        for (done, tool) in missing.iter().enumerate() {
            let bar = screen::bar(done as u64, missing.len() as u64);
            step.say(&format!("{bar} {} {}/{}", tool.name, done + 1, missing.len()));
            tools::build(place, tool, &log)?;
        }
        for tool in list::CLIENTS {
            link(&tools::path(place, tool)?, &place.bin().join(tool.name))?;
        }
        let version = tools::version(place, &list::KUBECTL)?;
        let how = if missing.is_empty() {
            ""
        } else {
            ", built (cached next time)"
        };
        let others = if wanted.len() == list::ALL.len() {
            "etcd, containerd, coredns, helm"
        } else {
            "helm"
        };
        Ok((
            (),
            format!("kubernetes {}, {others}{how}", version.trim_start_matches('v')),
        ))
    })
}

fn images_step(
    place: &Place,
    screen: &Screen<'_>,
    registry: &str,
    prepare: impl FnOnce(&Step<'_>) -> Result<()>,
) -> Result<BTreeMap<String, String>> {
    screen.step("images", |step| {
        prepare(step)?;
        let built = images::build(place, Some(registry), &|text| step.say(text))?;
        for name in PROGRAMS {
            let program = crate::images::program(place, name, &place.log("programs"))?;
            link(&program, &place.bin().join(name))?;
        }
        let text = format!("{} images, {}", built.references.len(), screen::size(built.bytes));
        Ok((built.references, text))
    })
}

fn cluster_step(screen: &Screen<'_>, cluster: &Cluster<'_>) -> Result<()> {
    screen.step("cluster", |step| {
        cluster.start_nodes_and_control_plane(&|text| step.say(text))?;
        cluster.start_services(&|text| step.say(text))?;
        Ok(((), format!("{} nodes Ready", cluster.count)))
    })
}

fn operator_step(place: &Place, screen: &Screen<'_>, kube: &Kube, images: &BTreeMap<String, String>) -> Result<()> {
    screen.step("operator", |step| {
        step.say("helm");
        Ok(((), install::ensure(place, kube, images)?))
    })
}

fn shop_step(
    place: &Place,
    screen: &Screen<'_>,
    kube: &Kube,
    images: &BTreeMap<String, String>,
    size: Size,
    has_engines: bool,
    node_port: bool,
) -> Result<()> {
    screen.step("shop", |step| {
        demo::apply(place, kube, size, has_engines, node_port)?;
        let look = || {
            let shop = demo::get(kube)?.context("the ShopDeployment is gone")?;
            let line = progress::line(&shop);
            step.say(&line);
            if !progress::is_ready(&shop)
                || !demo::ENGINES
                    .iter()
                    .all(|name| progress::is_ready_or_absent(&shop, name))
            {
                return Ok(Look::NotYet(line));
            }
            // A shop goes on serving while its pods are replaced after a change of images.
            let old = progress::with_old_images(&demo::pods(kube)?, images);
            if old > 0 {
                let line = format!("{old} pods still have the images of before");
                step.say(&line);
                return Ok(Look::NotYet(line));
            }
            Ok(Look::Ready(line))
        };
        let line = wait::until("the shop", SHOP_LIMIT, Duration::from_secs(1), look).map_err(|error| {
            let mut told = Failure::new(format!(
                "shop {} is not Ready after {} minutes",
                demo::NAME,
                SHOP_LIMIT.as_secs() / 60
            ));
            told.details = demo::get(kube)
                .ok()
                .flatten()
                .map(|shop| progress::problems(&shop))
                .unwrap_or_default();
            told.details
                .extend(kube::pod_problems(kube, demo::NAMESPACE).unwrap_or_default());
            told.details.extend(failure::explain(&error, 0));
            told.way_out("kubectl describe shop demo says more; ./shop up goes on waiting")
        })?;
        Ok(((), line))
    })
}

/// A link that always points at the present version.
fn link(target: &Path, name: &Path) -> Result<()> {
    if std::fs::read_link(name).is_ok_and(|now| now == target) {
        return Ok(());
    }
    let folder = name.parent().context("a link lies in a folder")?;
    user::make_folder(folder)?;
    let _ = std::fs::remove_file(name);
    std::os::unix::fs::symlink(target, name).with_context(|| format!("cannot link {}", name.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hints_for_somebody_elses_cluster_name_it() {
        let hints = hints(Some("prod"), "");
        assert!(
            hints
                .iter()
                .all(|(what, _)| what.contains("--context prod") || what.contains("127.0.0.1"))
        );
    }
}
