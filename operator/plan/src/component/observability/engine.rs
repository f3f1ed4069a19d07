//! Observability as the rest of the operator sees it. The collector answers for all its parts.

use super::collector::STATUS;
use super::{COLLECTOR, NAME, object_name};
use crate::datastore::{Target, View};
use crate::object::{ComponentId, Object};
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::{contract, names, pod};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{EnvVar, Pod};
use shop_contract::port::SERVICE_ADMIN;
use shop_contract::service::Uses;

pub struct Engine;

impl contract::Engine for Engine {
    fn name(&self) -> &'static str {
        NAME
    }

    fn provides(&self, _: Uses) -> Option<ComponentId> {
        None
    }

    fn environment(&self, _: Uses, _: &ValidatedShop) -> Vec<EnvVar> {
        Vec::new()
    }

    fn credentials(&self) -> Vec<String> {
        Vec::new()
    }

    fn quotes_input(&self, container: &str) -> bool {
        container == super::ALERTMANAGER
    }

    fn is_locked_by(&self, _: &str, _: &str) -> bool {
        false
    }

    fn shared_objects(&self, _: &ComponentId, _: &ValidatedShop, _: &Observed) -> Vec<Object> {
        Vec::new()
    }

    fn cluster_of(&self, shop: &str, pod: &Pod) -> Option<String> {
        let answers = pod::label(pod, names::NAME) == Some(COLLECTOR) && pod::is_ready(pod);
        answers.then(|| object_name(shop, COLLECTOR))
    }

    /// Of two collectors the newer one has the present spec.
    fn target(&self, _: &str, _: &str, pods: &[&Pod], _: &Observed) -> Option<Target> {
        let newest = pods.iter().max_by_key(|pod| &pod.metadata.creation_timestamp)?;
        let address = names::host_port(pod::ip(newest)?, SERVICE_ADMIN);
        Some(Target::Observability(format!("http://{address}{STATUS}")))
    }

    fn healthy(&self, _: &StatefulSet) -> Option<View> {
        None
    }

    fn restart_order(&self) -> &'static str {
        "which customers do not notice"
    }
}
