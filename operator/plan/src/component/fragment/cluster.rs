//! What the rules of the cluster require of every pod: `spec.podSecurity` and `spec.defaultCpuLimit`.

use crate::quantity::millicores;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use shop_api::ShopDeploymentSpec;

pub fn fit(pod: &mut PodSpec, spec: &ShopDeploymentSpec) {
    let wanted = spec.pod_security.as_ref();
    let wanted = wanted.filter(|it| it.assigned_ids || it.run_as_user.is_some());
    if let (Some(wanted), Some(context)) = (wanted, &mut pod.security_context) {
        let id = wanted.run_as_user.map(i64::from);
        (context.run_as_user, context.run_as_group, context.fs_group) = (id, id, id);
    }
    if let Some(limit) = spec.default_cpu_limit.as_ref().and_then(|it| millicores(&it.0).ok()) {
        let containers = pod.init_containers.iter_mut().flatten().chain(&mut pod.containers);
        containers.for_each(|container| limit_cpu(container, limit));
    }
}

fn limit_cpu(container: &mut Container, limit: u64) {
    let resources = container.resources.get_or_insert_default();
    let request = resources
        .requests
        .as_ref()
        .and_then(|all| millicores(&all.get("cpu")?.0).ok());
    let limit = Quantity(format!("{}m", limit.max(request.unwrap_or_default())));
    resources
        .limits
        .get_or_insert_default()
        .entry("cpu".into())
        .or_insert(limit);
}
