//! The dashboards match their source and the lint rules, draw in a browser, and name metrics that move.
//! The checks themselves are in dev/viewer/check.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::cluster::Cluster;
use crate::failure::Failure;
use crate::place::Place;
use crate::screen::Step;
use crate::shop::{demo, test_order};
use crate::tools::viewer::Viewer;
use crate::verbs::dashboards::Target;

/// Needs no cluster.
pub fn source(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let viewer = Viewer::ensure(place, &|text| step.say(text))?;
    let log = place.log("test-dashboards");
    let _ = std::fs::remove_file(&log);
    viewer.check_types(&log)?;
    let found = findings(viewer.task("source", &json!({"checkout": place.checkout})))?;
    verdict(found, "up to date and linted", "the dashboards' files have problems")
}

pub fn write(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let viewer = Viewer::ensure(place, &|text| step.say(text))?;
    findings(viewer.task("write", &json!({"checkout": place.checkout})))?;
    source(place, step)
}

/// Every page in Chromium. The demo gets a customer's order first; any other shop is only read.
pub fn pages(place: &Place, step: &Step<'_>, target: &Target, screenshots: Option<&Path>) -> Result<((), String)> {
    let mut settings = target.settings(place)?;
    settings["screenshots"] = json!(screenshots);
    if *target == Target::demo() {
        step.say("placing an order");
        test_order::place(&Cluster::kube(place)?, &demo::gateway(place))?;
    }
    let viewer = Viewer::ensure(place, &|text| step.say(text))?;
    step.say("opening every page in Chromium");
    let found = findings(viewer.task("pages", &settings))?;
    verdict(
        found,
        "all panels and an order's trace render",
        "some panels or traces do not render",
    )
}

/// The metrics of panels whose value never changed in that time, each with a panel that names it.
/// Leaves out the constants of dev/viewer/dashboards/metrics.ts.
pub fn unmoved(place: &Place, target: &Target, since: Duration) -> Result<Vec<String>> {
    let mut settings = target.settings(place)?;
    settings["seconds"] = json!(since.as_secs().max(1));
    findings(Viewer::ensure(place, &|_| ())?.task("unmoved", &settings))
}

pub fn all_moved(place: &Place, target: &Target, since: Duration) -> Result<((), String)> {
    let found = unmoved(place, target, since)?;
    verdict(found, "every metric changed", "these metrics never changed")
}

fn findings(mut task: Command) -> Result<Vec<String>> {
    let done = task.stdin(Stdio::null()).output().context("cannot start node")?;
    let said = String::from_utf8_lossy(&done.stderr);
    ensure!(done.status.success(), "the viewer failed: {}", said.trim());
    serde_json::from_slice(&done.stdout).context("the viewer exited without a result")
}

fn verdict(findings: Vec<String>, passed: &str, failed: &str) -> Result<((), String)> {
    if findings.is_empty() {
        return Ok(((), passed.into()));
    }
    Err(findings.into_iter().fold(Failure::new(failed), Failure::detail).into())
}
