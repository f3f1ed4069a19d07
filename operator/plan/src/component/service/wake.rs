//! What the pods of a built-in service need to wake its workers: a headless Service that lists the ready workers, and
//! access to their UDP port. See docs/decisions/wake-ups.md.

use super::Program;
use crate::component::common_objects::{Backends, Owner, port};
use crate::component::fragment::env::plain;
use crate::contract::{Caller, Listener};
use crate::names;
use crate::object::Object;
use k8s_openapi::api::core::v1::{EnvVar, ServicePort, ServiceSpec};
use shop_contract::env;
use shop_contract::port::WAKE;

const UDP: &str = "UDP";

/// A built-in service without separate workers runs them in its API process.
fn runs_workers(program: &Program<'_>) -> bool {
    let built_in = program.service.built_in;
    built_in.is_some_and(|built_in| program.worker.is_some() || built_in.workers.is_empty())
}

fn service_name(program: &Program<'_>) -> String {
    names::worker(&program.shop.name, &program.service.name, "work")
}

pub fn variable(program: &Program<'_>) -> EnvVar {
    let address = names::address(&program.shop.namespace, &service_name(program), WAKE);
    plain(env::WORKERS, address)
}

pub fn service(program: &Program<'_>, owner: &Owner<'_>) -> Option<Object> {
    let port = ServicePort {
        protocol: Some(UDP.into()),
        ..port("wake", WAKE)
    };
    let spec = ServiceSpec {
        cluster_ip: Some("None".into()),
        ..owner.service_spec(Backends::Pods([].into()), vec![port])
    };
    runs_workers(program).then(|| owner.service_of(&service_name(program), spec))
}

pub fn listener(program: &Program<'_>) -> Option<Listener> {
    let api = program.worker.map(|_| program.service.name.clone());
    let callers = api.into_iter().chain([program.label()]).map(Caller::Own);
    runs_workers(program).then(|| Listener {
        protocol: UDP,
        ..Listener::new(&program.label(), WAKE, callers)
    })
}
