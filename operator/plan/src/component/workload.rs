//! StatefulSets and Deployments around a pod. Comes in: an owner, a pod and how many. Goes out: a plan's object.
//! Template digest, owner reference and suspension are added by `plan()`, not here.

use super::common_objects::Owner;
use super::fragment::{cluster, passwords};
use crate::digest::digest_of;
use crate::names;
use crate::object::{Object, Wave};
use crate::observed::Observed;
use crate::quantity;
use crate::shop::Storage;
use crate::topology::placement;
use crate::volume::{CLAIM, claim_of};
use k8s_openapi::api::apps::v1::{
    Deployment, DeploymentSpec, DeploymentStrategy, RollingUpdateDeployment, StatefulSet,
    StatefulSetPersistentVolumeClaimRetentionPolicy, StatefulSetSpec, StatefulSetUpdateStrategy,
};
use k8s_openapi::api::core::v1::{
    Container, LocalObjectReference, PersistentVolumeClaim, PersistentVolumeClaimSpec, PodSpec, PodTemplateSpec,
    VolumeResourceRequirements,
};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use serde::Serialize;
use std::collections::BTreeMap;

/// A pod, and what it is labelled with beside the owner's labels.
pub struct Pod {
    pub spec: PodSpec,
    pub labels: BTreeMap<String, String>,
    pub annotations: BTreeMap<String, String>,
}

impl Pod {
    pub fn new(spec: PodSpec) -> Self {
        Self {
            spec,
            labels: BTreeMap::new(),
            annotations: BTreeMap::new(),
        }
    }

    /// The pod is replaced when `config` changes.
    pub fn with_config_digest(mut self, config: &impl Serialize) -> Self {
        self.annotations
            .insert(names::CONFIG_ANNOTATION.into(), digest_of(config));
        self
    }

    /// A cloud provider reads the annotations of a ServiceAccount only when a pod is created.
    pub fn with_identity(mut self, annotations: &BTreeMap<String, String>) -> Self {
        if !annotations.is_empty() {
            self.annotations
                .insert(names::IDENTITY_ANNOTATION.into(), digest_of(annotations));
        }
        self
    }

    fn template(mut self, owner: &Owner<'_>) -> PodTemplateSpec {
        cluster::fit(&mut self.spec, &owner.shop.spec);
        if self
            .spec
            .volumes
            .iter()
            .flatten()
            .any(|volume| volume.name == passwords::VOLUME)
        {
            self.annotations
                .insert(names::PASSWORDS_ANNOTATION.into(), "files".into());
        }
        let labels = owner.labels().into_iter().chain(self.labels).collect();
        let pull_secrets = owner.shop.image_pull_secrets.iter();
        let pull_secrets: Vec<_> = pull_secrets
            .map(|name| LocalObjectReference { name: name.clone() })
            .collect();
        let metadata = ObjectMeta {
            labels: Some(labels),
            annotations: (!self.annotations.is_empty()).then_some(self.annotations),
            ..ObjectMeta::default()
        };
        let mut template = PodTemplateSpec {
            metadata: Some(metadata),
            spec: Some(PodSpec {
                image_pull_secrets: (!pull_secrets.is_empty()).then_some(pull_secrets),
                containers: with_log_on_failure(self.spec.containers),
                init_containers: self.spec.init_containers.map(with_log_on_failure),
                ..self.spec
            }),
        };
        for wished in owner.shop.pods_of(&owner.id) {
            placement::add(&mut template, wished);
        }
        template
    }
}

/// A container that fails leaves the end of its log in the pod's status, from where it gets into the shop's condition.
fn with_log_on_failure(containers: Vec<Container>) -> Vec<Container> {
    let leaves = |container| Container {
        termination_message_policy: Some("FallbackToLogsOnError".into()),
        ..container
    };
    containers.into_iter().map(leaves).collect()
}

/// `operation::autoscale` takes `replicas` out where somebody else chooses them.
pub fn deployment(owner: &Owner<'_>, name: &str, replicas: u16, mut pod: Pod) -> Object {
    pod.annotations
        .insert(names::SAFE_TO_EVICT_ANNOTATION.into(), "true".into());
    if owner.shop.spec.spans_zones() {
        let constraints = pod.spec.topology_spread_constraints.get_or_insert_default();
        constraints.push(placement::stateless_over_zones(&owner.selector()));
    }
    let rolling = RollingUpdateDeployment {
        max_surge: Some(IntOrString::Int(1)),
        max_unavailable: Some(IntOrString::Int(0)),
    };
    let spec = DeploymentSpec {
        replicas: Some(replicas.into()),
        revision_history_limit: Some(2),
        selector: owner.label_selector(),
        strategy: Some(DeploymentStrategy {
            type_: Some("RollingUpdate".into()),
            rolling_update: Some(rolling),
        }),
        template: pod.template(owner),
        ..DeploymentSpec::default()
    };
    let deployment = Deployment {
        metadata: owner.meta(name),
        spec: Some(spec),
        ..Deployment::default()
    };
    owner.object(Wave::Work, &deployment)
}

/// A datastore: pods start together, are replaced by the operator one at a time, and their claims outlive everything.
pub struct Stateful<'a> {
    pub name: &'a str,
    pub pods_service: String,
    pub replicas: u32,
    pub storage: &'a Storage,
    /// What it tells of the shape it was made with; its claims tell it too, for when the StatefulSet is lost.
    pub annotations: BTreeMap<String, String>,
}

pub fn stateful_set(owner: &Owner<'_>, wanted: &Stateful<'_>, pod: Pod, seen: &Observed) -> Object {
    let Stateful {
        name,
        pods_service,
        replicas,
        storage,
        annotations,
    } = wanted;
    let claim = match existing_claim(name, seen) {
        Some(existing) => claim(owner, &existing.storage, existing.annotations),
        None => claim(owner, storage, annotations_for(name, annotations, seen)),
    };
    let retain = StatefulSetPersistentVolumeClaimRetentionPolicy {
        when_deleted: Some("Retain".into()),
        when_scaled: Some("Retain".into()),
    };
    let spec = StatefulSetSpec {
        replicas: i32::try_from(*replicas).ok(),
        revision_history_limit: Some(2),
        service_name: Some(pods_service.clone()),
        pod_management_policy: Some("Parallel".into()),
        update_strategy: Some(StatefulSetUpdateStrategy {
            type_: Some("OnDelete".into()),
            rolling_update: None,
        }),
        persistent_volume_claim_retention_policy: Some(retain),
        selector: owner.label_selector(),
        template: pod.template(owner),
        volume_claim_templates: Some(vec![claim]),
        ..StatefulSetSpec::default()
    };
    let size = (names::VOLUME_SIZE_ANNOTATION.to_owned(), storage.size.to_string());
    let set = StatefulSet {
        metadata: ObjectMeta {
            annotations: Some(annotations.clone().into_iter().chain([size]).collect()),
            ..owner.meta(name)
        },
        spec: Some(spec),
        ..StatefulSet::default()
    };
    owner.object(Wave::Data, &set)
}

fn claim(owner: &Owner<'_>, storage: &Storage, annotations: Option<BTreeMap<String, String>>) -> PersistentVolumeClaim {
    let requests = BTreeMap::from([("storage".to_owned(), Quantity(storage.size.to_string()))]);
    PersistentVolumeClaim {
        metadata: ObjectMeta {
            annotations,
            ..owner.meta(CLAIM)
        },
        spec: Some(PersistentVolumeClaimSpec {
            access_modes: Some(vec!["ReadWriteOnce".into()]),
            storage_class_name: storage.class_name.clone(),
            resources: Some(VolumeResourceRequirements {
                requests: Some(requests),
                limits: None,
            }),
            ..PersistentVolumeClaimSpec::default()
        }),
        status: None,
    }
}

/// Claims that exist keep the annotations they have, and without its set they say what its template has: it may be there all the
/// same and have lost only its labels.
fn annotations_for(name: &str, wanted: &BTreeMap<String, String>, seen: &Observed) -> Option<BTreeMap<String, String>> {
    let first = claim_of(&names::pod(name, 0));
    let is_first = |claim: &&PersistentVolumeClaim| claim.metadata.name.as_ref() == Some(&first);
    let made = seen.claims.known().and_then(|claims| claims.iter().find(is_first));
    let has = |claim: &PersistentVolumeClaim, key: &str| {
        let annotations = claim.metadata.annotations.as_ref();
        annotations.is_some_and(|all| all.contains_key(key))
    };
    let kept = names::KEPT_ANNOTATIONS.map(|(key, value)| (key.to_owned(), value.to_owned()));
    let mut annotations: BTreeMap<_, _> = wanted.clone().into_iter().chain(kept).collect();
    annotations.retain(|key, _| made.is_none_or(|claim| has(claim, key)));
    (!annotations.is_empty()).then_some(annotations)
}

struct Existing {
    storage: Storage,
    annotations: Option<BTreeMap<String, String>>,
}

/// The API server refuses any change of a StatefulSet's claim templates, so an existing set keeps what it has; when its
/// volumes grow is decided in `operation::volumes`.
fn existing_claim(name: &str, seen: &Observed) -> Option<Existing> {
    let set = seen
        .stateful_sets
        .known()?
        .iter()
        .find(|set| set.metadata.name.as_deref() == Some(name))?;
    let template = set.spec.as_ref()?.volume_claim_templates.as_ref()?.first()?;
    let claim = template.spec.as_ref()?;
    let Quantity(size) = claim.resources.as_ref()?.requests.as_ref()?.get("storage")?;
    Some(Existing {
        storage: Storage {
            size: quantity::bytes(size).ok()?,
            class_name: claim.storage_class_name.clone(),
        },
        annotations: template.metadata.annotations.clone(),
    })
}
