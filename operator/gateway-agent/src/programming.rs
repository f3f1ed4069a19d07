//! Puts each new configuration in force, unless Envoy would refuse any part of it. The former one stays then, and still gets
//! new keys.

use crate::discovery::Discovery;
use crate::resources::{self, Local};
use crate::{envoy, kubernetes, variable};
use anyhow::{Context, Result, anyhow};
use k8s_openapi::api::core::v1::ConfigMap;
use kube::runtime::watcher;
use kube::{Client, ResourceExt};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use shop_contract::forwarding::{self, Forwarding};
use shop_contract::gateway::{MADE_FOR, RESOURCES, Report, VERSION};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::time::timeout;

/// Between two looks at the files with the keys.
const LOOK: Duration = Duration::from_secs(5);
/// For a validation, and for Envoy to take a configuration.
const PATIENCE: Duration = Duration::from_secs(45);
/// What has failed may have done so for want of memory or time.
const RETRY: Duration = Duration::from_secs(60);
/// Bytes from each end of a long refusal.
const QUOTED: usize = 350;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Source {
    version: String,
    resources: String,
}

impl Source {
    fn read(file: impl Fn(&str) -> Option<String>) -> Option<Self> {
        Some(Self {
            version: file(VERSION)?,
            resources: file(RESOURCES)?,
        })
    }
}

struct Programmer<'a> {
    discovery: &'a Discovery,
    report: &'a watch::Sender<Report>,
    bootstrap: Value,
    in_force: Option<(Source, Local)>,
}

pub async fn run(client: Client, discovery: &Discovery, report: &watch::Sender<Report>) -> Result<()> {
    let bootstrap = serde_json::from_slice(&std::fs::read(variable("BOOTSTRAP")?)?)?;
    let mut programmer = Programmer {
        discovery,
        report,
        bootstrap,
        in_force: None,
    };
    let mut good = first_source()?;
    let mut wanted = follow(client, good.clone(), report.clone())?;
    if good.resources.contains(forwarding::BROWSING) {
        // The mounted files do not say whether this region is active.
        let _ = timeout(LOOK, wanted.changed()).await;
    }
    let (mut tried, mut retry_at) = (None, None);
    loop {
        let (source, forwarding) = wanted.borrow_and_update().clone();
        let now = (source, local(forwarding)?);
        if tried.as_ref() != Some(&now) || retry_at.is_some_and(|at| Instant::now() > at) {
            let (source, local) = tried.insert(now);
            let refusal = programmer.program(source, local).await.err();
            let refusal = refusal.map(|error| without_keys(&format!("{error:#}"), local));
            retry_at = refusal.as_ref().map(|_| Instant::now() + RETRY);
            report.send_modify(|report| report.refusal.clone_from(&refusal));
            match refusal {
                None => good = source.clone(),
                Some(why) => {
                    tracing::error!(version = source.version, "the configuration was not applied: {why}");
                    let _ = programmer.program(&good, local).await;
                }
            }
        }
        let _ = timeout(LOOK, wanted.changed()).await;
    }
}

impl Programmer<'_> {
    async fn program(&mut self, source: &Source, local: &Local) -> Result<()> {
        let next = Some((source.clone(), local.clone()));
        if self.in_force == next {
            return Ok(());
        }
        let resources = resources::complete(&source.resources, local)?;
        let whole = resources::whole(&self.bootstrap, &resources);
        let validated = timeout(PATIENCE, envoy::validate(&whole)).await;
        validated.context("its validation timed out")??;

        self.in_force = None;
        let publish = async {
            for stage in resources::stages(&self.bootstrap, &resources, &self.discovery.offered()) {
                self.discovery.offer(stage).await;
                envoy::until_warm().await;
            }
        };
        let published = timeout(PATIENCE, publish).await;
        published.map_err(|_| anyhow!("it is valid, but Envoy has not loaded it: see the pod's log"))?;
        self.in_force = next;
        std::fs::write(last_good(), serde_json::to_vec(source)?)?;
        let forwarding = local.forwarding.name();
        std::fs::write(last_forwarding(), forwarding)?;
        tracing::info!(version = source.version, forwarding, "the configuration was applied");
        self.report.send_modify(|report| {
            report.version.clone_from(&source.version);
            report.token_keys = local.token_public_keys.split(',').count();
        });
        Ok(())
    }
}

/// It outlives this process and the container.
fn last_good() -> PathBuf {
    std::env::temp_dir().join("in-force.json")
}

fn last_forwarding() -> PathBuf {
    std::env::temp_dir().join("forwarding")
}

/// A pod starts also while it cannot reach the API server.
fn first_source() -> Result<Source> {
    let kept = std::fs::read(last_good()).ok();
    let kept = kept.and_then(|kept| serde_json::from_slice(&kept).ok());
    let folder = variable("CONFIG")?;
    let mounted = || Source::read(|name| std::fs::read_to_string(Path::new(&folder).join(name)).ok());
    kept.or_else(mounted).context("there is no configuration")
}

/// The kubelet would take a minute to bring a change.
fn follow(
    client: Client,
    first: Source,
    report: watch::Sender<Report>,
) -> Result<watch::Receiver<(Source, Forwarding)>> {
    let kept = std::fs::read_to_string(last_forwarding()).map(|name| Forwarding::named(&name));
    let (tell, wanted) = watch::channel((first, kept.unwrap_or_default()));
    let (name, made_for) = (variable("CONFIG_MAP")?, variable("MADE_FOR")?);
    let which = watcher::Config::default().fields(&format!("metadata.name={name}"));
    tokio::spawn(kubernetes::follow::<ConfigMap>(client, which, move |found| {
        // A pod that is about to be replaced must follow a failover too.
        let forwarding = found.as_ref().ok().and_then(|found| found.first()).map(|map| {
            let name = map.annotations().get(forwarding::ANNOTATION);
            name.map(|name| Forwarding::named(name)).unwrap_or_default()
        });
        let source = found.and_then(|found| {
            let files = found.first().and_then(|found| found.data.as_ref());
            let files = files.filter(|files| files.get(MADE_FOR) == Some(&made_for));
            let source = Source::read(|name| files?.get(name).cloned());
            source.ok_or_else(|| format!("ConfigMap {name} is for the pod that replaces this one"))
        });
        report.send_modify(|report| report.obstacle = source.as_ref().err().cloned());
        if let Some(forwarding) = forwarding {
            tell.send_modify(|wanted| *wanted = (source.unwrap_or_else(|_| wanted.0.clone()), forwarding));
        }
    }));
    Ok(wanted)
}

fn local(forwarding: Forwarding) -> Result<Local> {
    let read = |name| {
        let file = variable(name)?;
        std::fs::read_to_string(&file).with_context(|| format!("cannot read {file}"))
    };
    Ok(Local {
        token_public_keys: read("TOKEN_KEYS_FILE")?,
        synthetic_keys: read("SYNTHETIC_KEYS_FILE")?,
        has_ipv6: Path::new("/proc/net/if_inet6").exists(),
        forwarding,
    })
}

/// Envoy may quote all of the configuration, before its reason or after it.
fn without_keys(said: &str, local: &Local) -> String {
    let keys = local.synthetic_keys.lines().filter(|key| !key.is_empty());
    let said = keys.fold(said.to_owned(), |said, key| said.replace(key, "…"));
    let reason = said.split_once(".json': ").map_or(said.as_str(), |(_, reason)| reason);
    let mut reason = Vec::from_iter(reason.split_whitespace()).join(" ");
    if reason.len() > 2 * QUOTED {
        let middle = reason.floor_char_boundary(QUOTED)..reason.ceil_char_boundary(reason.len() - QUOTED);
        reason.replace_range(middle, " … ");
    }
    reason
}
