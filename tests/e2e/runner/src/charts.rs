//! Both charts: linted, and rendered with the values `up` passes and all that is optional, into objects with a kind and a
//! name; and the alerts, by the rule tests in tests/alerts.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use shop_dev::command;
use shop_dev::failure::Failure;
use shop_dev::images;
use shop_dev::kube;
use shop_dev::place::Place;
use shop_dev::screen::Step;
use shop_dev::tools::{self, list};
use shop_dev::user;

const CHARTS: &[&str] = &["shop-operator-crds", "shop-operator"];
/// Parts of the chart that are off by default.
const OPTIONAL: &[&str] = &["serviceMonitor", "podMonitor", "alerts", "dashboards"];

pub fn check(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let log = place.log("test-charts");
    let _ = std::fs::remove_file(&log);
    tools::ensure(place, &[&list::HELM], &place.log("tools"), &|text| step.say(text))?;
    let helm = tools::path(place, &list::HELM)?;
    let images: serde_json::Map<_, _> = images::names()
        .map(|name| (name.to_string(), format!("registry.example.com/shop/{name}:1").into()))
        .collect();
    let mut values = vec![format!("images={}", serde_json::Value::Object(images))];
    values.extend(OPTIONAL.iter().map(|part| format!("{part}.enabled=true")));
    values.push(r#"drills={"shops": ["a/b"], "actions": ["podKill", "nodeCut", "restore"]}"#.into());
    values.extend([r#"watchNamespaces=["a", "c"]"#, "readNodes=true", "allowedImages=[]"].map(Into::into));
    // A helm built from its module takes itself for a client of Kubernetes 1.20.
    let kubernetes = tools::version(place, &list::KUBECTL)?;
    let mut objects = 0;
    for chart in CHARTS {
        let folder = place.checkout.join("charts").join(chart);
        step.say(chart);
        let with_values = |verb: &[&str]| {
            let mut command = user::command(&helm);
            command.args(verb).arg(&folder).args(["--kube-version", &kubernetes]);
            if *chart == "shop-operator" {
                command.args(values.iter().flat_map(|value| ["--set-json", value]));
            }
            command
        };
        command::logged(&mut with_values(&["lint", "--strict"]), &log)
            .map_err(|_| Failure::new(format!("helm lint failed for charts/{chart}")).log(&log))?;
        let rendered = command::output(&mut with_values(&[
            "template",
            "test",
            "--api-versions",
            "monitoring.coreos.com/v1",
        ]))?;
        objects += well_formed(&rendered).with_context(|| format!("charts/{chart} renders invalid manifests"))?;
    }
    step.say("alerts");
    let tests = alerts(place, &log)?;
    Ok((
        (),
        format!(
            "{} charts, {objects} objects, {tests} files of rule tests",
            CHARTS.len()
        ),
    ))
}

/// The number of files with tests.
fn alerts(place: &Place, log: &Path) -> Result<usize> {
    let entries = std::fs::read_dir(place.checkout.join("tests/alerts")).context("no rule tests")?;
    let tests: Vec<PathBuf> = entries.map(|entry| Ok(entry?.path())).collect::<Result<_>>()?;
    let promtool = |verb: &str, files: &[PathBuf]| {
        command::logged(user::command("promtool").args([verb, "rules"]).args(files), log)
            .map_err(|_| Failure::new(format!("promtool {verb} rules failed for the alerts")).log(log))
    };
    promtool(
        "check",
        &[place.checkout.join("charts/shop-operator/files/alerts.yaml")],
    )?;
    promtool("test", &tests)?;
    Ok(tests.len())
}

/// The number of objects, each with kind and name.
fn well_formed(rendered: &str) -> Result<usize> {
    let objects = kube::parse_documents(rendered)?;
    for object in &objects {
        anyhow::ensure!(
            object["kind"].is_string() && object["metadata"]["name"].is_string(),
            "an object without kind or name: {object}"
        );
    }
    anyhow::ensure!(!objects.is_empty(), "no object");
    Ok(objects.len())
}

#[cfg(test)]
mod tests {
    use super::well_formed;

    #[test]
    fn an_object_without_a_name_is_refused() {
        assert_eq!(
            well_formed("kind: A\nmetadata: {name: a}\n---\nkind: B\nmetadata: {name: b}\n").unwrap(),
            2
        );
        assert!(well_formed("kind: A\n").is_err());
        assert!(well_formed("").is_err());
    }
}
