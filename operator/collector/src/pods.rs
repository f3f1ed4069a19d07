//! The shop's pods, from one watch. Only the little that is needed is kept of each, and only a change of that wakes
//! anybody: Patroni annotates its pod every few seconds.

use crate::Context;
use crate::status::Grace;
use futures::StreamExt;
use k8s_openapi::api::core::v1 as core;
use kube::Api;
use kube::runtime::WatchStreamExt;
use kube::runtime::watcher::{self, Event};
use shop_drivers::statistics::Instance;
use shop_plan::{names, pod, quantity};
use std::collections::BTreeMap;
use std::sync::Arc;

/// By name.
pub type Pods = BTreeMap<String, Arc<Pod>>;

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Pod {
    pub instance: Instance,
    /// Its label `name`.
    pub part: String,
    /// Another pod has taken its place, or is about to.
    pub is_replaced: bool,
    pub containers: BTreeMap<String, Container>,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Container {
    /// The latest; `None` before it has started for the first time.
    pub run: Option<Run>,
    pub restarts: Option<i32>,
    pub cpu_request_millicores: Option<u64>,
    pub memory_limit_bytes: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    id: String,
    pub has_ended: bool,
}

pub async fn watch(context: Arc<Context>) {
    let (namespace, shop) = (&context.config.namespace, &context.config.shop);
    let api = Api::<core::Pod>::namespaced(context.kube.clone(), namespace);
    let selected = watcher::Config::default().labels(&names::managed_selector(shop));
    let mut events = watcher::watcher(api, selected.page_size(20)).default_backoff().boxed();
    let entry = |pod: core::Pod| (pod::name(&pod).to_owned(), Arc::new(Pod::of(&pod)));
    let mut listed = Pods::new();
    while let Some(event) = events.next().await {
        match event {
            Ok(Event::Init) => listed.clear(),
            Ok(Event::InitApply(pod)) => listed.extend([entry(pod)]),
            Ok(Event::InitDone) => {
                context.pods.send_replace(std::mem::take(&mut listed));
                context.board.report("pods", Grace::OWN, None);
            }
            Ok(Event::Apply(pod)) => {
                let (name, pod) = entry(pod);
                context
                    .pods
                    .send_if_modified(|pods| pods.insert(name, pod.clone()) != Some(pod));
            }
            Ok(Event::Delete(pod)) => context.pods.send_modify(|pods| drop(pods.remove(pod::name(&pod)))),
            Err(error) => {
                tracing::warn!(%error, "watch of pods interrupted");
                if matches!(error, watcher::Error::InitialListFailed(_)) {
                    let problem = "the collector cannot list the shop's pods: allow it to reach the API server";
                    context.board.report("pods", Grace::OWN, Some(problem.into()));
                }
            }
        }
    }
}

impl Pod {
    pub fn of(pod: &core::Pod) -> Self {
        let label = |name| pod::label(pod, name).unwrap_or_default().to_owned();
        let specs = pod.spec.iter();
        let specs = specs.flat_map(|spec| spec.init_containers.iter().flatten().chain(&spec.containers));
        let ports = specs.clone().flat_map(|spec| spec.ports.iter().flatten());
        let ports = ports.filter_map(|port| Some((port.name.clone()?, u16::try_from(port.container_port).ok()?)));
        Self {
            instance: Instance {
                shop: label(names::INSTANCE),
                component: label(names::COMPONENT),
                pod: pod::name(pod).to_owned(),
                ip: pod::ip(pod).map(str::to_owned),
                ports: ports.collect(),
            },
            part: label(names::NAME),
            is_replaced: pod::is_replaced(pod) || (pod::is_of_deployment(pod) && pod::is_terminating(pod)),
            containers: specs
                .map(|spec| (spec.name.clone(), Container::of(spec, pod)))
                .collect(),
        }
    }
}

impl Container {
    fn of(spec: &core::Container, pod: &core::Pod) -> Self {
        let lists = pod.status.iter();
        let lists = lists.flat_map(|status| status.init_container_statuses.iter().chain(&status.container_statuses));
        let status = lists.flatten().find(|status| status.name == spec.name);
        let resources = spec.resources.as_ref();
        let cpu = resources.and_then(|resources| resources.requests.as_ref()?.get("cpu"));
        let memory = resources.and_then(|resources| resources.limits.as_ref()?.get("memory"));
        let run = |status: &core::ContainerStatus| {
            Some(Run {
                id: status.container_id.clone()?,
                has_ended: status.state.as_ref()?.running.is_none(),
            })
        };
        Self {
            run: status.and_then(run),
            restarts: status.map(|status| status.restart_count),
            cpu_request_millicores: cpu.and_then(|cpu| quantity::millicores(&cpu.0).ok()),
            memory_limit_bytes: memory.and_then(|memory| Some(quantity::bytes(&memory.0).ok()?.0)),
        }
    }
}
