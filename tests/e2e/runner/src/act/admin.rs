//! Who carries out acts: kubectl in the demo shop's namespace, random choices, and patience. Whatever came of an
//! act, the shop has its spec back afterwards, and every node takes pods.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};

use super::Act;
use crate::fault::SeededRandom;
use shop_dev::cluster::address::Node;
use shop_dev::kube::{self, Kube};
use shop_dev::owner;
use shop_dev::place::Place;
use shop_dev::screen;
use shop_dev::shop::demo::{self, NAME, NAMESPACE};
use shop_dev::shop::progress;
use shop_dev::wait;

/// A rolling restart of six servers takes minutes on a slow machine.
const LIMIT: Duration = Duration::from_secs(300);

pub struct Admin<'a> {
    pub place: &'a Place,
    pub kube: &'a Kube,
    pub random: SeededRandom,
    pub nodes: u8,
    /// As it was, and is again after each act.
    spec: Value,
}

impl<'a> Admin<'a> {
    pub fn new(place: &'a Place, kube: &'a Kube, seed: u64) -> Result<Admin<'a>> {
        ensure!(
            !demo::is_one_process(kube)?,
            "a tiny shop has single instances: ./shop up --size small makes one that can do without any"
        );
        Ok(Admin {
            place,
            kube,
            random: SeededRandom(seed),
            nodes: owner::running(place)?.nodes,
            spec: shop(kube)?["spec"].clone(),
        })
    }

    /// Does it and undoes it.
    pub fn carry_out(&mut self, act: &Act) -> Result<String> {
        let begun = Instant::now();
        let done = (act.run)(self).with_context(|| format!("{} failed", act.name));
        let undone = self.undo();
        let text = format!("{} in {}", done?, screen::human(begun.elapsed()));
        undone.map(|()| text)
    }

    fn undo(&self) -> Result<()> {
        // Merging would keep what was added.
        self.patch("json", &json!([{"op": "replace", "path": "/spec", "value": self.spec}]))?;
        let nodes: Vec<String> = Node::all(self.nodes).map(Node::name).collect();
        let nodes = nodes.iter().map(String::as_str);
        let uncordon: Vec<&str> = std::iter::once("uncordon").chain(nodes).collect();
        self.kube.run(&uncordon).map(drop)
    }

    /// Merges a change into the shop's spec.
    pub fn edit(&self, change: &Value) -> Result<()> {
        self.patch("merge", &json!({"spec": change}))
    }

    fn patch(&self, kind: &str, patch: &Value) -> Result<()> {
        let (kind, patch) = (format!("--type={kind}"), patch.to_string());
        let patched = self.run(&["patch", "shopdeployment", NAME, &kind, "-p", &patch]);
        patched.map(drop)
    }

    /// Nothing is left to do, and nobody had to help. Whoever takes something away without asking begins with it: two
    /// members of a datastore never go at once.
    pub fn wait_until_settled(&self) -> Result<()> {
        self.until("the shop settles", || match progress::unsettled(&self.shop()?) {
            Some(why) => bail!(why),
            None => Ok(()),
        })
    }

    /// After a drain or a replacement, all pods of a Deployment may be on one node, and the shop is then not redundant.
    /// This restarts each Deployment that the status names, and waits until the shop has settled.
    pub fn spread_pods(&self) -> Result<()> {
        let message = "jsonpath={.status.conditions[?(@.reason=='PodsOnOneNode')].message}";
        let mut restarted = BTreeSet::new();
        // It names one Deployment at a time.
        self.until("its pods are on several nodes", || {
            let advice = self.run(&["get", "shop", NAME, "-o", message])?;
            let named = advice.split(' ').find(|word| word.starts_with("deployment/"));
            if let Some(deployment) = named.filter(|name| restarted.insert((*name).to_owned())) {
                self.run(&["rollout", "restart", deployment])?;
            }
            ensure!(advice.is_empty(), advice);
            Ok(())
        })?;
        self.wait_until_settled()
    }

    pub fn shop(&self) -> Result<Value> {
        shop(self.kube)
    }

    /// kubectl in the shop's namespace.
    pub fn run(&self, args: &[&str]) -> Result<String> {
        self.kube.run(&[&["-n", NAMESPACE][..], args].concat())
    }

    pub fn until(&self, what: &str, attempt: impl FnMut() -> Result<()>) -> Result<()> {
        wait::until_ok(what, LIMIT, Duration::from_secs(1), attempt)
    }

    /// An object of this kind that the operator made, as `kind/name`.
    pub fn any(&mut self, kind: &str) -> Result<String> {
        let ours = format!("app.kubernetes.io/managed-by=shop-operator,app.kubernetes.io/instance={NAME}");
        let all = self.run(&["get", kind, "-l", &ours, "-o", "name"])?;
        let all: Vec<&str> = all.lines().collect();
        let any = self.random.choose(&all);
        any.map(|one| (*one).to_owned())
            .with_context(|| format!("the shop has no {kind}"))
    }

    /// The shop's pods with these labels.
    pub fn pods(&self, labels: &str) -> Result<Vec<Value>> {
        let labels = format!("app.kubernetes.io/instance={NAME},{labels}");
        self.kube.items(&["-n", NAMESPACE, "get", "pods", "-l", &labels])
    }

    /// One of them.
    pub fn any_pod(&mut self, labels: &str) -> Result<Value> {
        let pods = self.pods(labels)?;
        let any = self.random.choose(&pods).cloned();
        any.with_context(|| format!("the shop has no pod with {labels}"))
    }

    pub fn ready(&self, labels: &str) -> Result<usize> {
        let pods = self.pods(labels)?;
        Ok(pods.iter().filter(|pod| kube::is_true(pod, "Ready")).count())
    }

    /// Waits until each of `before` has a successor that is ready.
    pub fn wait_until_replaced(&self, labels: &str, before: &[Value]) -> Result<()> {
        let old: Vec<&Value> = before.iter().map(|pod| &pod["metadata"]["uid"]).collect();
        let is_new = |pod: &&Value| kube::is_true(pod, "Ready") && !old.contains(&&pod["metadata"]["uid"]);
        self.until(&format!("pods with {labels} are replaced"), || {
            let (new, wanted) = (self.pods(labels)?.iter().filter(is_new).count(), before.len());
            ensure!(new >= wanted, "{new} of {wanted} are new and ready");
            Ok(())
        })
    }
}

fn shop(kube: &Kube) -> Result<Value> {
    demo::get(kube)?.with_context(|| format!("there is no shop {NAME}"))
}
