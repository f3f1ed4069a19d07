//! `./shop up --context`: the demo shop on a cluster that someone else runs.

use anyhow::{Context, Result};

use super::{Size, Switch, Up, steps};
use crate::failure::Failure;
use crate::kube::Kube;
use crate::place::Place;
use crate::screen::Screen;
use crate::shop::demo::Demo;
use crate::shop::forward::Forward;
use crate::tools::{self, list};

pub const STEPS: usize = 7;

pub fn run(place: &Place, flags: &Up, context: &str, screen: &Screen<'_>) -> Result<()> {
    let registry = flags.registry.as_deref().context("--context needs --registry")?;
    steps::tools(place, screen, list::CLIENTS, None)?;
    let kube = Kube {
        kubectl: tools::path(place, &list::KUBECTL)?,
        helm: tools::path(place, &list::HELM)?,
        kubeconfig: None,
        context: Some(context.to_string()),
    };
    screen.step("cluster", |_| {
        if !kube.ready() {
            return Err(Failure::new(format!("cannot reach the cluster of context {context}"))
                .way_out("to list the available contexts, run kubectl config get-contexts")
                .into());
        }
        let nodes = kube.items(&["get", "nodes"])?.len();
        Ok(((), format!("context {context}, {nodes} nodes")))
    })?;
    // After the cluster's answer: a mistyped context should not cost a build.
    let references = screen.step("images", |step| steps::images(place, step, registry, &[]))?;
    steps::operator(place, screen, &kube, &references)?;
    let demo = Demo {
        size: flags.size.unwrap_or(Size::Small),
        is_minimal: false,
        has_engines: flags.engines == Some(Switch::On),
        has_backups: flags.backups != Some(Switch::Off),
        has_node_port: false,
        has_two_regions: false,
    };
    steps::shop(place, screen, &kube, &references, demo)?;
    let forward = Forward::start(&kube)?;
    steps::test_order(screen, &kube, &forward.url)?;
    steps::pictures(place, screen, &kube, &forward.url)
}
