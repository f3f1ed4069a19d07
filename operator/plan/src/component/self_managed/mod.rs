//! What Kafka and OpenSearch have in common. Their members read a file, form and repair their cluster by themselves, and tell
//! how it does at their admin port. Beyond three members, the planner also decides where the data goes, and writes its
//! instructions into that file, so the operator has no task there. A shop has them only when its spec says so, and no order
//! passes them.

mod engine;
mod nodes;
mod settings;
#[cfg(test)]
mod tests;

use super::common_objects::{Backends, Owner, port};
use super::fragment::port::ports;
use super::fragment::probe::{ProbeAction, live, ready_often, startup};
use super::fragment::volume::{PodVolumes, lock_command};
use super::fragment::{env, security};
use super::workload::{Pod, Stateful, stateful_set};
use super::workload_status::stateless;
use crate::contract::{Caller, ComponentPlan, Holder, Listener, Rollout};
pub use crate::datastore::self_managed::{COPIES, Settings, Status, View};
use crate::health::{Health, State};
use crate::names;
use crate::object::Waiting;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::topology::placement;
use crate::volume::CLAIM;
pub use engine::Engine;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use serde_json::Value;
pub(super) use settings::Load;
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::probe::{LIVE, READY};
use std::collections::BTreeMap;

const DATA: &str = "/data";

impl Engine {
    /// Its StatefulSet, Service, ConfigMap and account.
    pub fn object_name(&self, shop: &str) -> String {
        format!("{shop}-{}", self.name)
    }

    pub(super) fn owner<'a>(&self, shop: &'a ValidatedShop) -> Owner<'a> {
        Owner {
            shop,
            id: self.name.into(),
            component: self.name,
            name: self.name.into(),
        }
    }

    fn pods_service(&self, shop: &ValidatedShop) -> String {
        self.object_name(&shop.name) + "-pods"
    }

    pub(super) fn members(&self, shop: &ValidatedShop, count: u16) -> Vec<String> {
        (0..count.into())
            .map(|ordinal| names::pod(&self.object_name(&shop.name), ordinal))
            .collect()
    }

    /// `config`, `volumes` and the `annotations` of its StatefulSet are what only this engine has.
    pub(super) fn plan(
        &self,
        shop: &ValidatedShop,
        settings: &Settings,
        mut config: Value,
        volumes: PodVolumes,
        annotations: BTreeMap<String, String>,
        seen: &Observed,
    ) -> ComponentPlan {
        let (owner, name, pods_service) = (self.owner(shop), self.object_name(&shop.name), self.pods_service(shop));
        let nodes = self.nodes(shop, settings, seen);
        let (members, domain) = (
            self.members(shop, nodes.count),
            names::host(&shop.namespace, &pods_service),
        );
        config["members"] = members.iter().map(|pod| format!("{pod}.{domain}")).collect();
        if nodes.staying < nodes.count {
            config["staying"] = nodes.staying.into();
        }
        let of_service = |all: &[(&str, u16)]| all.iter().map(|(name, number)| port(name, *number)).collect();
        let mut objects = vec![
            owner.account(&name),
            owner.config_map(&name, &[("config.json", format!("{config:#}"))]),
            owner.service(&name, Backends::Pods([].into()), of_service(self.client_ports)),
            owner.headless(
                &pods_service,
                Backends::Pods([].into()),
                of_service(&[self.client_ports, self.member_ports].concat()),
            ),
        ];
        let view = self.view(shop, seen);
        let told = view
            .known()
            .into_iter()
            .flat_map(|view| view.values())
            .find_map(|it| it.restart_blocker.as_ref());
        let silent = members
            .iter()
            .find(|pod| view.known().is_none_or(|view| !view.contains_key(*pod)));
        let blocker = told
            .map(|why| format!("{name}: {why}"))
            .or(silent.map(|pod| format!("pod {pod} does not answer")));
        let has_spare = nodes.count > 1;
        objects.extend(has_spare.then(|| owner.budget_of(&name, (told.is_none() || !self.keeps_data).into())));
        let wanted = Stateful {
            name: &name,
            pods_service,
            replicas: nodes.count.into(),
            storage: &settings.storage,
            annotations,
        };
        objects.push(stateful_set(&owner, &wanted, self.pod(&owner, settings, volumes), seen));
        let rollout = Rollout {
            preflight: vec![self.program.into(), "--version".into()],
            restart_blocker: blocker.filter(|_| has_spare),
            fails_to_start: false,
            primaries: Some(
                members
                    .into_iter()
                    .filter(|_| !has_spare)
                    .map(|pod| (pod, None))
                    .collect(),
            ),
            stateful_set: name,
        };
        ComponentPlan {
            objects,
            rollouts: vec![rollout],
            tasks: nodes.tasks,
            waiting: Vec::from_iter(nodes.waiting.map(|reason| Waiting {
                component: self.name.into(),
                reason,
            })),
            ..ComponentPlan::default()
        }
    }

    fn pod(&self, owner: &Owner<'_>, settings: &Settings, volumes: PodVolumes) -> Pod {
        let name = self.object_name(&owner.shop.name);
        let volumes = volumes
            .claim(CLAIM, DATA)
            .empty_dir("tmp", "/tmp")
            .config("config", &name, "/etc/shop/engine");
        let is_live = ProbeAction::Http(LIVE, SERVICE_ADMIN);
        let heap = env::plain("SHOP_HEAP_MIB", settings.heap_mib.to_string());
        let zone = env::field_ref("SHOP_ZONE", &format!("metadata.labels['{}']", names::ZONE_LABEL));
        let container = Container {
            name: self.name.into(),
            image: Some(settings.image.clone()),
            command: Some([lock_command(DATA), vec![self.program.into()]].concat()),
            env: Some([heap].into_iter().chain(self.reads_zone.then_some(zone)).collect()),
            ports: ports(&[self.client_ports, self.member_ports, &[("metrics", SERVICE_ADMIN)]].concat()),
            startup_probe: Some(startup(&is_live, 5)),
            readiness_probe: Some(ready_often(&ProbeAction::Http(READY, SERVICE_ADMIN))),
            liveness_probe: Some(live(&is_live)),
            resources: Some(settings.resources.clone()),
            security_context: Some(security::container()),
            volume_mounts: Some(volumes.mounts),
            ..Container::default()
        };
        Pod::new(PodSpec {
            service_account_name: Some(name),
            automount_service_account_token: Some(false),
            enable_service_links: Some(false),
            security_context: Some(security::pod(security::USER)),
            termination_grace_period_seconds: Some(60),
            containers: vec![container],
            volumes: Some(volumes.volumes),
            ..placement::stateful(&owner.selector())
        })
        .with_certificate(owner.shop, self.name)
    }

    /// With those of its members among themselves, and of the admin port.
    pub(super) fn listeners(&self, of_clients: impl IntoIterator<Item = Listener>) -> Vec<Listener> {
        let own = || Caller::Own(self.name.into());
        let among = self
            .member_ports
            .iter()
            .map(|(_, port)| Listener::new(self.name, *port, [own()]));
        let admin = Listener::new(
            self.name,
            SERVICE_ADMIN,
            [own(), Caller::Operator, Caller::Monitoring, Caller::Collector],
        );
        among.chain([admin]).chain(of_clients).collect()
    }

    pub(super) fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        let name = self.object_name(&shop.name);
        let members = format!("*.{}", names::host(&shop.namespace, &self.pods_service(shop)));
        vec![Holder::new(
            self.name,
            [
                names::host(&shop.namespace, &name),
                format!("{name}.{}", shop.namespace),
                name,
                members,
            ],
        )]
    }

    pub(super) fn view<'a>(&self, shop: &ValidatedShop, seen: &'a Observed) -> Seen<&'a View> {
        seen.datastore(&self.object_name(&shop.name), super::View::self_managed)
    }

    pub(super) fn health(&self, shop: &ValidatedShop, settings: &Settings, seen: &Observed) -> Health {
        let name = self.object_name(&shop.name);
        let pods = stateless(
            seen,
            self.name,
            self.name,
            &name,
            self.nodes(shop, settings, seen).count.into(),
        );
        let view = self.view(shop, seen);
        let told = Vec::from_iter(view.known().into_iter().flat_map(|view| view.iter()));
        let serves = pods.serves() && told.iter().any(|(_, it)| it.serves);
        let problem = told
            .iter()
            .find_map(|(pod, it)| Some(format!("pod {pod}: {}", it.problem.as_ref()?)));
        let state = match pods.state {
            State::Unknown => return pods,
            State::Ready if told.is_empty() => {
                return Health {
                    state: State::Unknown,
                    message: format!("{name} does not answer"),
                    ..pods
                };
            }
            State::Ready if serves && problem.is_none() => State::Ready,
            _ if serves => State::Degraded,
            State::Unavailable => State::Unavailable,
            _ => State::Progressing,
        };
        let words = [
            Some(pods.message.clone()),
            problem,
            (!serves).then(|| format!("meanwhile {}", self.while_away)),
        ];
        let message = Vec::from_iter(words.into_iter().flatten().filter(|it| !it.is_empty())).join("; ");
        Health { state, message, ..pods }
    }
}
