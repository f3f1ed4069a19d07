//! `kubectl shop report`: what somebody needs who cannot look at the cluster. It reads no Secret and no ConfigMap.

use crate::cluster::{AT_ONCE, Cluster, ask};
use crate::shop::Shop;
use crate::terminal::note;
use crate::{Named, drill, duration, shards, status};
use anyhow::{Context as _, Result};
use flate2::Compression;
use flate2::write::GzEncoder;
use futures::StreamExt;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::autoscaling::v2::HorizontalPodAutoscaler;
use k8s_openapi::api::core::v1::{Endpoints, Event, PersistentVolumeClaim, Pod, Service};
use k8s_openapi::api::networking::v1::NetworkPolicy;
use k8s_openapi::api::policy::v1::PodDisruptionBudget;
use kube::Api;
use kube::api::{ApiResource, DynamicObject, ListParams, LogParams};
use serde::Serialize;
use serde_json::Value;
use shop_contract::redact::redact;
use shop_plan::{names, pod};
use std::fs::File;
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

/// Of each container, the latest ones.
const MAX_LINES: i64 = 5000;
const HIDDEN: &str = "[redacted]";
/// Beside the operator's: that of a restart, and Patroni's.
#[rustfmt::skip]
const PLAIN_ANNOTATIONS: [&str; 12] = [
    names::RESTARTED_ANNOTATION, "status", "leader", "acquireTime", "renewTime", "transitions", "ttl", "optime", "slots",
    "sync_standby", "history", "config",
];

#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    pub named: Named,
    /// File to write [default: SHOP-TIME.tar.gz]
    #[arg(short, long)]
    file: Option<PathBuf>,
    /// Include logs from this far back
    #[arg(long, default_value = "1h", value_parser = duration)]
    since: SignedDuration,
    /// Omit logs from the bundle
    #[arg(long, conflicts_with = "since")]
    no_logs: bool,
}

struct Bundle {
    archive: tar::Builder<GzEncoder<File>>,
    folder: String,
    files: usize,
    missing: Vec<String>,
}

pub async fn write(shop: &Shop, arguments: &Arguments) -> Result<String> {
    let folder = format!("{}-{}", shop.name, Timestamp::now().strftime("%Y%m%dT%H%M%SZ"));
    let path = arguments
        .file
        .clone()
        .unwrap_or_else(|| format!("{folder}.tar.gz").into());
    let cannot = || format!("cannot write {}", path.display());
    let file = File::options()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(&path)
        .with_context(cannot)?;
    let archive = tar::Builder::new(GzEncoder::new(file, Compression::fast()));
    let mut bundle = Bundle {
        archive,
        folder,
        files: 0,
        missing: Vec::new(),
    };
    bundle.fill(shop, arguments).await.with_context(cannot)?;
    bundle
        .archive
        .into_inner()
        .and_then(GzEncoder::finish)
        .with_context(cannot)?;
    if let Some(first) = bundle.missing.first() {
        note(format!(
            "warning: {} files could not be collected, such as {first}; see missing.txt",
            bundle.missing.len()
        ));
    }
    let warning = match arguments.no_logs {
        true => "",
        false => " Logs may contain customer data: review them before you share the bundle.",
    };
    note(format!("{} files.{warning}", bundle.files));
    Ok(format!("{}\n", path.display()))
}

impl Bundle {
    async fn fill(&mut self, shop: &Shop, arguments: &Arguments) -> Result<()> {
        let (cluster, selector) = (&shop.cluster, format!("{}={}", names::INSTANCE, shop.name));
        self.add("status.yaml", yaml(status::look(shop).await))?;
        self.add("shop.yaml", yaml(&shop.object))?;
        if !shop.has_external_databases() {
            self.add("shards.yaml", shards::all(shop).await.and_then(yaml))?;
        }
        self.add("drills.yaml", drill::all(shop).await.and_then(yaml))?;
        let (managed, patroni) = (
            shop.selector(),
            shop_plan::component::postgres::names::selector(&shop.name),
        );
        for (kind, labels) in [
            (ApiResource::erase::<Pod>(&()), &managed),
            (ApiResource::erase::<StatefulSet>(&()), &managed),
            (ApiResource::erase::<Deployment>(&()), &managed),
            (ApiResource::erase::<Service>(&()), &managed),
            (ApiResource::erase::<Endpoints>(&()), &patroni),
            (ApiResource::erase::<PersistentVolumeClaim>(&()), &selector),
            (ApiResource::erase::<PodDisruptionBudget>(&()), &managed),
            (ApiResource::erase::<HorizontalPodAutoscaler>(&()), &managed),
            (ApiResource::erase::<NetworkPolicy>(&()), &managed),
        ] {
            let api = Api::<DynamicObject>::namespaced_with(cluster.kube.clone(), &cluster.namespace, &kind);
            let listed = ask("list them", api.list(&ListParams::default().labels(labels))).await;
            self.add(
                &format!("{}.yaml", kind.plural),
                listed.and_then(|list| yaml(list.items)),
            )?;
        }
        let events = cluster.list::<Event>("").await.and_then(|mut events| {
            events.retain(|event| {
                event
                    .involved_object
                    .name
                    .as_deref()
                    .is_some_and(|name| is_of(&shop.name, name))
            });
            yaml(events)
        });
        self.add("events.yaml", events)?;
        let operator = shop.installation().map(|(namespace, _)| cluster.within(namespace));
        let mut of_operator = Vec::new();
        if let Some(operator) = &operator {
            let with_runners = format!("{} in (shop-operator,{})", names::NAME, names::DRILL_RUNNER);
            let pods = operator.list::<Pod>(&with_runners).await;
            of_operator.extend(pods.iter().flatten().cloned());
            self.add("operator.yaml", pods.and_then(yaml))?;
        }
        if !arguments.no_logs {
            let mut pods: Vec<Pod> = cluster.list(&managed).await.unwrap_or_default();
            pods.retain(|pod| !is_custom(shop, pod));
            self.add_logs(cluster, &pods, arguments.since).await?;
            self.add_logs(operator.as_ref().unwrap_or(cluster), &of_operator, arguments.since)
                .await?;
        }
        self.add(
            "missing.txt",
            Ok(self.missing.iter().map(|why| format!("{why}\n")).collect()),
        )
    }

    async fn add_logs(&mut self, cluster: &Cluster, pods: &[Pod], since: SignedDuration) -> Result<()> {
        let mut wanted = Vec::new();
        for pod in pods {
            let containers = pod
                .status
                .iter()
                .flat_map(|it| [&it.init_container_statuses, &it.container_statuses]);
            for container in containers
                .flatten()
                .flatten()
                .filter(|container| container.container_id.is_some())
            {
                wanted.push((pod::name(pod), &container.name, false));
                wanted.extend((container.restart_count > 0).then_some((pod::name(pod), &container.name, true)));
            }
        }
        let read = async |(pod, container, previous): (&str, &String, bool)| {
            let wanted = LogParams {
                container: Some(container.clone()),
                previous,
                // The end of one that has crashed matters however long ago it was.
                since_seconds: (!previous).then_some(since.as_secs().max(1)),
                tail_lines: Some(MAX_LINES),
                timestamps: true,
                ..LogParams::default()
            };
            let text = cluster.log(pod, &wanted).await.map(|text| harmless_log(&text));
            (
                format!("logs/{pod}.{container}{}.log", if previous { ".previous" } else { "" }),
                text,
            )
        };
        let mut logs = futures::stream::iter(wanted).map(read).buffer_unordered(AT_ONCE);
        while let Some((name, text)) = logs.next().await {
            self.add(&name, text)?;
        }
        Ok(())
    }

    /// What cannot be read is noted; only what cannot be written is an error.
    fn add(&mut self, name: &str, text: Result<String>) -> Result<()> {
        match text {
            Err(error) => self.missing.push(format!("{name}: {error:#}")),
            Ok(text) => {
                let mut header = tar::Header::new_gnu();
                header.set_size(text.len() as u64);
                header.set_mode(0o600);
                header.set_mtime(Timestamp::now().as_second().unsigned_abs());
                self.archive
                    .append_data(&mut header, format!("{}/{name}", self.folder), text.as_bytes())?;
                self.files += 1;
            }
        }
        Ok(())
    }
}

/// By its name, because an event has no labels. Volume claims begin with `data-`.
fn is_of(shop: &str, object: &str) -> bool {
    let rest = [object, object.strip_prefix("data-").unwrap_or_default()].map(|name| name.strip_prefix(shop));
    rest.into_iter()
        .flatten()
        .any(|rest| rest.is_empty() || rest.starts_with('-'))
}

/// Nobody knows what such a service logs.
fn is_custom(shop: &Shop, pod: &Pod) -> bool {
    let name = pod::label(pod, names::NAME).unwrap_or_default();
    pod::label(pod, names::COMPONENT) == Some("service") && !shop.spec()["services"][name]["port"].is_null()
}

fn yaml(value: impl Serialize) -> Result<String> {
    let mut value = serde_json::to_value(value)?;
    hide(&mut value);
    Ok(serde_saphyr::to_string(&value)?)
}

/// Wherever people may have written a password into an object.
fn hide(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(hide),
        Value::Object(fields) => {
            fields.remove("managedFields");
            // Tools keep copies of the whole object there, and injectors their settings.
            let annotations = fields
                .iter_mut()
                .filter(|(name, _)| ["annotations", "serviceAnnotations"].contains(&name.as_str()));
            for (name, value) in annotations.filter_map(|(_, value)| value.as_object_mut()).flatten() {
                if !name.starts_with("shop-operator.io/") && !PLAIN_ANNOTATIONS.contains(&name.as_str()) {
                    *value = HIDDEN.into();
                }
            }
            // The end of a container's log.
            if let Some(words) = fields.get_mut("terminated").and_then(|end| end.get_mut("message")) {
                *words = HIDDEN.into();
            }
            match fields.get_mut("env") {
                Some(Value::Object(by_name)) => by_name.values_mut().for_each(|value| *value = HIDDEN.into()),
                Some(Value::Array(variables)) => {
                    let is_ours = |it: &&mut Value| it["name"].as_str().is_some_and(|name| name.starts_with("SHOP_"));
                    let values = variables
                        .iter_mut()
                        .filter(|it| !is_ours(it))
                        .filter_map(|it| it.get_mut("value"));
                    values.for_each(|value| *value = HIDDEN.into());
                }
                _ => {}
            }
            // An image with a digest looks like a mail address.
            let others = fields.iter_mut().filter(|(name, _)| !name.starts_with("image"));
            others.for_each(|(_, value)| hide(value));
        }
        Value::String(text) => *text = harmless(text),
        _ => {}
    }
}

/// Operator and runner of drills quote the shop's status, and so what a custom service wrote last.
fn harmless_log(log: &str) -> String {
    log.lines().map(|line| harmless(line) + "\n").collect()
}

fn harmless(text: &str) -> String {
    match pod::before_last_words(text) {
        Some(before) => format!("{}{HIDDEN}", redact(before)),
        None => redact(text).into_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn what_people_have_written_into_objects_is_hidden() {
        let annotations = json!({"kubectl.kubernetes.io/last-applied-configuration": "hunter2", "leader": "kept-1"});
        let container = json!({"image": "kept-2@sha256:ab", "args": ["postgres://me:hunter2@db"],
            "env": [{"name": "KEY", "value": "hunter2"}, {"name": "SHOP_NAME", "value": "kept-3"}]});
        let spec = json!({"services": {"mine": {"env": {"KEY": "hunter2"}}}, "containers": [container], "to": ["hunter2@example.com"]});
        let others = json!({"serviceAnnotations": {"api-key": "hunter2"}, "terminated": {"message": "hunter2"},
            "message": "container mine keeps crashing (3 restarts): hunter2"});
        let text = yaml(json!([{"metadata": {"annotations": annotations}, "spec": spec}, others])).unwrap();
        assert!(!text.contains("hunter2") && text.matches("kept").count() == 3, "{text}");
        let log = harmless_log("refused: pod x failed, and wrote: hunter2\nkept\n");
        assert_eq!(log, "refused: pod x failed, and wrote: [redacted]\nkept\n");
    }
}
