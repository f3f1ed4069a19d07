//! What the three stores have in common: one pod with a volume, its files, a Service and an account.

use super::{Store, object_name};
use crate::component::common_objects::{Backends, Owner, port};
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::security;
use crate::component::fragment::volume::PodVolumes;
use crate::component::workload::{Pod, Stateful, stateful_set};
use crate::contract::{ComponentPlan, Rollout};
use crate::names;
use crate::observed::Observed;
use crate::topology::placement;
use crate::volume::CLAIM;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use k8s_openapi::api::rbac::v1::PolicyRule;

pub const DATA: &str = "/data";
pub const CONFIG: &str = "/config";

#[derive(Default)]
pub struct Server {
    /// The first one's program is tried before a new template takes effect.
    pub containers: Vec<Container>,
    /// Of its Service.
    pub ports: Vec<(&'static str, u16)>,
    /// In [`CONFIG`].
    pub files: Vec<(&'static str, String)>,
    pub volumes: PodVolumes,
    /// What it may ask the API server.
    pub rules: Vec<PolicyRule>,
}

impl Server {
    pub fn plan(mut self, owner: &Owner<'_>, store: &Store, seen: &Observed) -> ComponentPlan {
        let name = object_name(&owner.shop.name, &owner.name);
        let ports = self.ports.iter().map(|(name, number)| port(name, *number)).collect();
        let mut objects = vec![
            owner.account(&name),
            owner.service(&name, Backends::Pods([].into()), ports),
        ];
        if !self.rules.is_empty() {
            objects.extend(owner.role(&name, self.rules.clone()));
        }
        if !self.files.is_empty() {
            objects.push(owner.config_map(&name, &self.files));
            self.volumes = self.volumes.config("config", &name, CONFIG);
        }
        let rollout = Rollout {
            preflight: vec![self.containers[0].name.clone(), "--version".into()],
            restart_blocker: None,
            fails_to_start: false,
            primaries: Some([(names::pod(&name, 0), None)].into()),
            stateful_set: name.clone(),
        };
        let wanted = Stateful {
            name: &name,
            pods_service: name.clone(),
            replicas: 1,
            storage: &store.volume,
            annotations: [].into(),
        };
        objects.push(stateful_set(owner, &wanted, self.pod(owner, &name), seen));
        ComponentPlan {
            objects,
            rollouts: vec![rollout],
            ..ComponentPlan::default()
        }
    }

    fn pod(mut self, owner: &Owner<'_>, name: &str) -> Pod {
        let volumes = self.volumes.claim(CLAIM, DATA).empty_dir("tmp", "/tmp");
        for container in &mut self.containers {
            container.volume_mounts = Some(volumes.mounts.clone());
        }
        let spec = PodSpec {
            service_account_name: Some(name.into()),
            automount_service_account_token: Some(!self.rules.is_empty()),
            enable_service_links: Some(false),
            security_context: Some(security::pod(security::USER)),
            termination_grace_period_seconds: Some(30),
            containers: self.containers,
            volumes: Some(volumes.volumes),
            ..placement::stateful(&owner.selector())
        };
        Pod::new(spec).with_config_digest(&self.files)
    }
}

/// Named as its program. All of them answer at the same path whether they are well.
pub fn container(store: &Store, program: &str, port: (&str, u16), args: Vec<String>) -> Container {
    let health = ProbeAction::Http("/-/healthy", port.1);
    Container {
        name: program.into(),
        image: Some(store.image.clone()),
        command: Some(vec![program.into()]),
        args: Some(args),
        ports: ports(&[port]),
        startup_probe: Some(startup(&health, 10)),
        readiness_probe: Some(ready(&health)),
        liveness_probe: Some(live(&health)),
        resources: Some(store.resources.clone()),
        security_context: Some(security::container()),
        ..Container::default()
    }
}

/// The same with the flags that the programs of VictoriaMetrics share.
pub fn victoria(store: &Store, program: &str, port: (&str, u16), mut args: Vec<String>) -> Container {
    args.push(format!("-httpListenAddr=:{}", port.1));
    // Caches get a quarter of the memory limit, not 60 %: the rest is for queries.
    let shared = [
        "-enableTCP6",
        "-loggerFormat=json",
        "-loggerLevel=WARN",
        "-memory.allowedPercent=25",
    ];
    args.extend(shared.map(str::to_owned));
    container(store, program, port, args)
}
