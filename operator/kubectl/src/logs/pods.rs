//! The logs that the nodes have of a shop's present pods, as the records that a store would have.

use crate::cluster::AT_ONCE;
use crate::shop::Shop;
use crate::terminal::note;
use anyhow::{Result, ensure};
use futures::StreamExt;
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::Pod;
use kube::api::LogParams;
use shop_collector::record::{LOG, Record};
use shop_plan::{component, names, pod};

/// Of each container, the latest ones.
const MAX_LINES: i64 = 20_000;
/// Fields that all lines of a container share.
const OF_STREAM: [&str; 4] = ["component", "part", "pod", "container"];

/// Words that are in some field, and values that a named field has.
pub struct Filter(Vec<(Option<String>, String)>);

impl Filter {
    pub fn parse(query: &str) -> Result<Self> {
        let term = |term: &str| {
            let is_plain = !term.contains(['|', '(', '"', '=', '~', '*', '<', '>'])
                && !term.starts_with(['-', '!'])
                && !["or", "and", "not"].contains(&term.to_lowercase().as_str());
            ensure!(
                is_plain,
                "`{term}` requires a log store; pod logs can only be searched by words and FIELD:VALUE"
            );
            Ok(term
                .split_once(':')
                .map_or((None, term.into()), |(field, value)| (Some(field.into()), value.into())))
        };
        query
            .split_whitespace()
            .filter(|term| *term != "*")
            .map(term)
            .collect::<Result<_>>()
            .map(Self)
    }

    pub fn matches(&self, line: &Record) -> bool {
        self.0.iter().all(|(field, wanted)| match field {
            Some(field) => line.get(field) == wanted,
            None => line.fields().any(|(_, value)| value.contains(wanted)),
        })
    }

    fn may_match(&self, stream: &Record) -> bool {
        let mut named = self
            .0
            .iter()
            .filter_map(|(field, wanted)| Some((field.as_deref()?, wanted)));
        named.all(|(field, wanted)| !OF_STREAM.contains(&field) || stream.get(field) == wanted)
    }
}

pub async fn read(shop: &Shop, filter: &Filter, since: SignedDuration) -> Result<Vec<Record>> {
    let pods: Vec<Pod> = shop.cluster.list(&shop.selector()).await?;
    let streams = Vec::from_iter(pods.iter().flat_map(streams).filter(|stream| filter.may_match(stream)));
    let read = async |stream: &Record| {
        let wanted = LogParams {
            container: Some(stream.get("container").into()),
            since_seconds: Some(since.as_secs().max(1)),
            tail_lines: Some(MAX_LINES),
            timestamps: true,
            ..LogParams::default()
        };
        let text = shop.cluster.log(stream.get("pod"), &wanted).await?;
        if text.lines().count() >= MAX_LINES as usize {
            note(format!(
                "Only the latest {MAX_LINES} lines of {} were searched.",
                stream.get("pod")
            ));
        }
        let record = |line: &str| {
            let (time, line) = line
                .split_once(' ')
                .filter(|(_, line)| !shop_collector::is_heartbeat(stream, line))?;
            Some(shop_collector::log_record(stream, time.parse().ok()?, line))
        };
        anyhow::Ok(Vec::from_iter(
            text.lines().filter_map(record).filter(|line| filter.matches(line)),
        ))
    };
    let mut each: Vec<_> = futures::stream::iter(&streams)
        .map(read)
        .buffer_unordered(AT_ONCE)
        .collect()
        .await;
    if each.iter().all(Result::is_err) {
        return each.pop().unwrap_or(Ok(Vec::new()));
    }
    let told = |error: anyhow::Error| note(format!("warning: {error:#}"));
    Ok(each
        .into_iter()
        .filter_map(|lines| lines.map_err(told).ok())
        .flatten()
        .collect())
}

/// For each container that has begun to run.
fn streams(pod: &Pod) -> impl Iterator<Item = Record> {
    let containers = pod
        .status
        .iter()
        .flat_map(|status| status.container_statuses.iter().flatten());
    containers
        .filter(|container| container.container_id.is_some())
        .map(move |container| {
            let label = |key| pod::label(pod, key).unwrap_or_default();
            let values = [
                label(names::COMPONENT),
                label(names::NAME),
                pod::name(pod),
                &container.name,
            ];
            let mut stream = Record::default();
            stream.set("signal", LOG);
            OF_STREAM
                .into_iter()
                .zip(values)
                .for_each(|(field, value)| stream.set(field, value));
            let engine = component::engine(label(names::COMPONENT));
            if let Some(shard) = engine.and_then(|engine| engine.shard(label(names::NAME))) {
                stream.set("shard", &shard.to_string());
            }
            stream
        })
}
