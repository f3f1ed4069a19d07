//! The Kubernetes objects of one program of a service.

use super::{NAME, Program, pod, wake};
use crate::component::common_objects::{Backends, Owner, port};
use crate::component::workload::deployment;
use crate::object::{ComponentId, Object};

pub fn objects(program: &Program<'_>, component: ComponentId, stamps: Option<&str>) -> Vec<Object> {
    let owner = Owner {
        shop: program.shop,
        id: component,
        component: NAME,
        name: program.label(),
    };
    let name = program.object();
    let mut objects = vec![owner.annotated_account(&name, pod::identity(program))];
    if program.worker.is_none() {
        objects.push(owner.service(
            &name,
            Backends::Pods([].into()),
            vec![port(program.shop.scheme_of(program.service), program.service.port)],
        ));
    }
    objects.extend(wake::service(program, &owner));
    if program.replicas().max() > 1 {
        objects.push(owner.budget(&name));
    }
    let pod = pod::pod(program, &owner, stamps);
    objects.push(deployment(&owner, &name, program.replicas().min(), pod));
    objects
}
