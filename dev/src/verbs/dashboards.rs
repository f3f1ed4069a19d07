//! `./shop dashboards`: serves a shop's dashboards, alerts, traces and logs on loopback, or checks them.
//! The work is done in dev/viewer. See docs/decisions/dashboard-viewer.md.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result};
use jiff::SignedDuration;
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::dashboards as checks;
use crate::failure::Failure;
use crate::kube::Kube;
use crate::owner;
use crate::place::Place;
use crate::screen::{AlreadyPrinted, Screen, Step};
use crate::shop::demo;
use crate::tools::{self, list, viewer::Viewer};

#[derive(clap::Args, Debug)]
pub struct Dashboards {
    #[command(flatten)]
    target: Target,
    /// Port to listen on at 127.0.0.1
    #[arg(long, default_value_t = 3000, conflicts_with = "task")]
    port: u16,
    /// Open every page in Chromium and check that every panel renders
    #[arg(long, group = "task")]
    check: bool,
    /// With --check, save a screenshot of every page in this directory
    #[arg(long, value_name = "DIR", requires = "check")]
    screenshots: Option<PathBuf>,
    /// List the panel metrics that did not change in this period, such as 1h, and fail if there are any
    #[arg(long, value_name = "TIME", group = "task", value_parser = period)]
    moved_since: Option<Duration>,
    /// Generate the files in dashboards/ from dev/viewer/dashboards, and lint them
    #[arg(long, group = "task")]
    write: bool,
}

/// The shop to look at.
#[derive(clap::Args, Debug, PartialEq, Eq)]
pub struct Target {
    /// Use this context of your kubeconfig instead of the embedded cluster
    #[arg(long)]
    context: Option<String>,
    /// The shop's namespace
    #[arg(long, short, default_value = demo::NAMESPACE)]
    namespace: String,
    /// The shop's name
    #[arg(long, value_name = "NAME", default_value = demo::NAME)]
    shop: String,
}

impl Target {
    pub fn demo() -> Target {
        Target {
            context: None,
            namespace: demo::NAMESPACE.into(),
            shop: demo::NAME.into(),
        }
    }

    /// What the viewer needs to reach the shop. Port 0 is any that is free.
    pub fn settings(&self, place: &Place) -> Result<Value> {
        let kubectl = match &self.context {
            Some(context) => json!([kubectl_for(place, context)?, "--context", context]),
            None => {
                owner::running(place)?;
                json!([Cluster::kube(place)?.kubectl, "--kubeconfig", place.kubeconfig()])
            }
        };
        let Target { namespace, shop, .. } = self;
        Ok(json!({"checkout": place.checkout, "kubectl": kubectl, "namespace": namespace, "shop": shop, "port": 0}))
    }
}

pub fn run(place: &Place, flags: &Dashboards) -> Result<()> {
    let step = |work: &dyn Fn(&Step<'_>) -> Result<((), String)>| Screen::new(1).step("dashboards", work);
    if flags.write {
        step(&|step| checks::write(place, step))
    } else if flags.check {
        step(&|step| checks::pages(place, step, &flags.target, flags.screenshots.as_deref()))
    } else if let Some(since) = flags.moved_since {
        step(&|_| checks::all_moved(place, &flags.target, since))
    } else {
        serve(place, flags)
    }
}

fn serve(place: &Place, flags: &Dashboards) -> Result<()> {
    let mut settings = flags.target.settings(place)?;
    settings["port"] = json!(flags.port);
    let viewer = Viewer::ensure(place, &|text| eprintln!("shop: {text}"))?;
    let ended = viewer.task("serve", &settings).status().context("cannot start node")?;
    if !ended.success() {
        return Err(anyhow::anyhow!("the viewer failed").context(AlreadyPrinted));
    }
    Ok(())
}

/// Ours if it is built, else the user's own: nobody should wait for a compiler to see a dashboard.
fn kubectl_for(place: &Place, context: &str) -> Result<PathBuf> {
    let ours = tools::path(place, &list::KUBECTL)?;
    let kube = Kube {
        kubectl: if ours.is_file() { ours } else { "kubectl".into() },
        kubeconfig: None,
        context: Some(context.into()),
        ..Cluster::kube(place)?
    };
    kube.run(&["version", "--request-timeout=20s"]).map_err(|error| {
        Failure::new(format!("cannot reach the cluster of context {context}"))
            .detail(format!("{error:#}"))
            .way_out("to list the available contexts, run kubectl config get-contexts")
    })?;
    Ok(kube.kubectl)
}

fn period(text: &str) -> Result<Duration> {
    let time = text.parse::<SignedDuration>().ok().filter(|time| time.as_mins() > 0);
    let time = time.context("expected a minute or more, such as 10m or 2h")?;
    Ok(time.unsigned_abs())
}
