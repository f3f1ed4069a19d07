//! Such an engine as the rest of the operator sees it.

use super::{COPIES, Status};
use crate::datastore;
use crate::datastore::Target;
use crate::datastore::self_managed::Layout;
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::{Bytes, ValidatedShop};
use crate::{contract, names, pod};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::service::Uses;

pub struct Engine {
    pub name: &'static str,
    pub program: &'static str,
    pub client_ports: &'static [(&'static str, u16)],
    pub member_ports: &'static [(&'static str, u16)],
    pub credentials: &'static [&'static str],
    pub keeps_data: bool,
    /// Its members get the zone label of their pod, and report it.
    pub reads_zone: bool,
    pub least_memory: Bytes,
    /// What the shop does then, in words.
    pub while_away: &'static str,
}

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        self.name
    }

    /// No service waits for it.
    fn provides(&self, _: Uses) -> Option<ComponentId> {
        None
    }

    fn environment(&self, _: Uses, _: &ValidatedShop) -> Vec<EnvVar> {
        Vec::new()
    }

    fn credentials(&self) -> Vec<String> {
        self.credentials.iter().map(ToString::to_string).collect()
    }

    /// Passwords are read from files, and are in no data.
    fn is_locked_by(&self, _: &str, _: &str) -> bool {
        false
    }

    fn keeps_data(&self) -> bool {
        self.keeps_data
    }

    fn is_optional(&self) -> bool {
        true
    }

    fn shared_objects(&self, _: &ComponentId, _: &ValidatedShop, _: &Observed) -> Vec<Object> {
        Vec::new()
    }

    fn target(&self, _: &str, _: &str, pods: &[&Pod], _: &Observed) -> Option<Target> {
        let url = |pod: &&Pod| {
            Some((
                pod::name(pod).into(),
                format!("http://{}/status", names::host_port(pod::ip(pod)?, SERVICE_ADMIN)),
            ))
        };
        Some(Target::SelfManaged(pods.iter().filter_map(url).collect()))
    }

    fn healthy(&self, set: &StatefulSet) -> Option<datastore::View> {
        let (name, nodes) = (
            set.metadata.name.as_deref()?,
            set.spec.as_ref()?.replicas?.unsigned_abs(),
        );
        let staying = u16::try_from(nodes).ok()?;
        let well = |ordinal| {
            (
                names::pod(name, ordinal),
                Status {
                    serves: true,
                    staying: Some(staying),
                    holding: Some((0..staying).collect()),
                    layout: (self.keeps_data && ordinal == 0 && staying > COPIES).then(Layout::default),
                    ..Status::default()
                },
            )
        };
        Some(datastore::View::SelfManaged((0..nodes).map(well).collect()))
    }

    fn restart_order(&self) -> &'static str {
        "only while all others are in sync"
    }
}
