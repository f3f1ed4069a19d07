//! A vmalert on this machine that evaluates shortened rules against the shop's store and tells the shop's Alertmanager.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Stdio};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tempfile::NamedTempFile;

use super::rules::MINUTE;
use crate::stores::Stores;
use shop_dev::place::Place;
use shop_dev::shop::{account, http};
use shop_dev::tools::{self, list};
use shop_dev::{command, user};

pub type Labels = BTreeMap<String, String>;

pub struct Evaluator {
    process: Child,
    address: String,
    pub stores: Stores,
    /// Its alerts have it as the label `rehearsal`.
    id: String,
    /// The labels by which the alert's rules differ.
    variants: Vec<Labels>,
    _rules: NamedTempFile,
}

impl Evaluator {
    pub fn start(place: &Place, stores: Stores, rules: &[Value], log: &Path) -> Result<Evaluator> {
        let (id, mut rules, mut variants) = (account::random_id()?, rules.to_vec(), Vec::new());
        for rule in rules.iter_mut().filter(|rule| rule["alert"].is_string()) {
            rule["labels"]["rehearsal"] = json!(id);
            variants.push(labels(rule));
        }
        let file = NamedTempFile::new()?;
        serde_json::to_writer(&file, &json!({"groups": [{"name": "rehearsal", "rules": rules}]}))?;
        user::chown(file.path())?;
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
        let mut vmalert = user::command(tools::path(place, &list::VMALERT)?);
        vmalert.arg("-rule").arg(file.path()).args([
            format!("-httpListenAddr={address}"),
            format!("-datasource.url={}", stores.metrics),
            format!("-notifier.url={}", stores.alertmanager),
            format!("-evaluationInterval={MINUTE}s"),
        ]);
        vmalert.args([
            "-rule.evalDelay=10s",
            "-rule.resendDelay=15s",
            "-enableTCP6",
            "-loggerLevel=WARN",
        ]);
        if variants.len() < rules.len() {
            vmalert.arg(format!("-remoteWrite.url={}", stores.metrics));
        }
        vmalert.stdin(Stdio::null()).stderr(command::open_log(log)?);
        let process = vmalert.spawn().context("cannot start vmalert")?;
        Ok(Evaluator {
            process,
            address,
            stores,
            id,
            variants,
            _rules: file,
        })
    }

    /// Alertmanager has an alert with these labels from every rule that can have them. Returns the labels of one.
    pub fn fires(&self, about: &Labels) -> Result<Labels> {
        let mut alerts = self.in_alertmanager(about)?;
        let differs = |variant: &Labels| {
            about
                .iter()
                .any(|(name, value)| variant.get(name).is_some_and(|it| it != value))
        };
        for variant in self.variants.iter().filter(|it| !differs(it)) {
            let fires = alerts.iter().any(|alert| has(alert, variant));
            ensure!(fires, "Alertmanager has none with {variant:?} and {about:?}");
        }
        alerts.pop().context("there is no rule")
    }

    /// Alertmanager alone would not do: it also drops an alert whose rule can no longer be evaluated.
    pub fn is_silent(&self, about: &Labels) -> Result<()> {
        let answer = http::get(&format!("http://{}/api/v1/rules", self.address), &[])?.ok("vmalert")?;
        for rule in answer["data"]["groups"][0]["rules"]
            .as_array()
            .context("vmalert has no rules")?
        {
            let is_evaluated = rule["lastEvaluation"]
                .as_str()
                .is_some_and(|time| !time.starts_with("0001"));
            ensure!(
                is_evaluated && rule["health"] == "ok",
                "{} is not evaluated: {}",
                rule["name"],
                rule["lastError"]
            );
            for alert in rule["alerts"].as_array().into_iter().flatten() {
                ensure!(!has(&labels(alert), about), "{}: {}", alert["state"], alert["labels"]);
            }
        }
        let left = self.in_alertmanager(about)?;
        ensure!(left.is_empty(), "Alertmanager still has {left:?}");
        Ok(())
    }

    fn in_alertmanager(&self, about: &Labels) -> Result<Vec<Labels>> {
        let url = format!(
            "{}/api/v2/alerts?filter=rehearsal%3D%22{}%22",
            self.stores.alertmanager, self.id
        );
        let answer = http::get(&url, &[])?.ok("Alertmanager")?;
        let alerts = answer.as_array().context("Alertmanager answers no list")?;
        Ok(alerts.iter().map(labels).filter(|alert| has(alert, about)).collect())
    }
}

impl Drop for Evaluator {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn labels(of: &Value) -> Labels {
    serde_json::from_value(of["labels"].clone()).unwrap_or_default()
}

fn has(labels: &Labels, wanted: &Labels) -> bool {
    wanted.iter().all(|(name, value)| labels.get(name) == Some(value))
}
