//! The sections of a spec that have settings for pods and Services.

use crate::object::ComponentId;
use shop_api::ShopDeploymentSpec;
use shop_api::spec::{Pods, ServiceMetadata};
use std::sync::LazyLock;

static NO_METADATA: LazyLock<ServiceMetadata> = LazyLock::new(ServiceMetadata::default);

/// What the spec says of the pods and Services of some components.
pub struct Section<'a> {
    pub field: String,
    /// The id of the component that it is for, or the first part of several; `None`: of all.
    component: Option<String>,
    pub pods: Option<&'a Pods>,
    pub services: &'a ServiceMetadata,
}

impl<'a> Section<'a> {
    fn new(name: &str, pods: &'a Option<Pods>, services: &'a ServiceMetadata) -> Self {
        Self {
            field: format!("spec.{name}"),
            component: Some(name.into()),
            pods: pods.as_ref(),
            services,
        }
    }

    pub fn applies_to(&self, id: &ComponentId) -> bool {
        self.component.as_deref().is_none_or(|component| {
            let rest = id.0.strip_prefix(component);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        })
    }
}

/// That for the whole shop comes first: whatever a section says wins over it.
pub fn sections(spec: &ShopDeploymentSpec) -> Vec<Section<'_>> {
    // Without `..`, so that the compiler asks for the pods of a new engine.
    let ShopDeploymentSpec {
        audience: _,
        overcommit: _,
        default_cpu_limit: _,
        failure_domain: _,
        multi_region,
        pod_security: _,
        pods,
        service_metadata,
        postgres,
        redis,
        rabbitmq,
        gateway,
        kafka,
        opensearch,
        storefront: _,
        email: _,
        payment: _,
        staff_login: _,
        staff: _,
        erasure: _,
        webhooks: _,
        repairs_per_hour: _,
        backup: _,
        restore_from: _,
        storage,
        observability,
        network_policy: _,
        tls: _,
        policies: _,
        services,
        maintenance_windows: _,
        suspend: _,
        deletion_protection: _,
        managed_by: _,
    } = spec;
    let mut sections = vec![
        Section {
            field: "spec".into(),
            component: None,
            pods: pods.as_ref(),
            services: service_metadata,
        },
        Section::new("postgres", &postgres.pods, &postgres.service_metadata),
        Section::new("redis", &redis.pods, &redis.service_metadata),
        Section::new("rabbitmq", &rabbitmq.pods, &rabbitmq.service_metadata),
        Section::new("observability", &observability.pods, &observability.service_metadata),
        Section::new("gateway", &gateway.pods, &gateway.service_metadata),
    ];
    sections.extend(postgres.databases().map(|(name, database)| Section {
        field: format!("spec.postgres.{name}"),
        ..Section::new(&format!("postgres/{name}"), &database.pods, &NO_METADATA)
    }));
    sections.extend(
        storage
            .iter()
            .map(|storage| Section::new("storage", &storage.pods, &storage.service_metadata)),
    );
    sections.extend(multi_region.iter().map(|it| Section {
        field: "spec.multiRegion.link".into(),
        ..Section::new(crate::datastore::region::LINK, &None, &it.link.service_metadata)
    }));
    for (name, members) in [
        ("kafka", kafka.as_ref().map(|it| &it.members)),
        ("opensearch", opensearch.as_ref().map(|it| &it.members)),
    ] {
        sections.extend(members.map(|it| Section::new(name, &it.pods, &it.service_metadata)));
    }
    sections.extend(services.iter().map(|(name, service)| Section {
        field: format!("spec.services.{name}"),
        ..Section::new(&format!("service/{name}"), &service.pods, &service.service_metadata)
    }));
    sections
}
