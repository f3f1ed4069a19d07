//! What a shop was created with and cannot change, so that a larger audience or a new table of sizes in a newer operator
//! never moves it. A StatefulSet can be lost, and the first creation can stop half way: so the shape is read from the shard
//! map and the StatefulSets together, and where those are gone from the volume claims. Claims outlive the shop itself: one
//! made again over them gets its old shape.
//! See docs/decisions/immutable-fields.md.

use crate::certificates;
use crate::datastore::View;
use crate::datastore::postgres::moves::Journal;
use crate::datastore::postgres::{Floors, MemoryBasis};
use crate::observed::{Observed, Seen};
use crate::shop::Bytes;
use crate::transfer::Subject;
use crate::volume::CLAIM;
use crate::{names, pod, quantity};
use k8s_openapi::api::apps::v1::{Deployment, StatefulSet};
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, PersistentVolumeClaimSpec};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use shop_api::moves::Layout;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct ImmutableShape {
    /// Of each StatefulSet there is, by its name.
    pub stateful_sets: BTreeMap<String, Shape>,
    /// Of each that has left volume claims: what these tell of it.
    pub claims: BTreeMap<String, Shape>,
    /// Shards of `orders` by the published map, until they have moved.
    pub mapped_shards: Option<u16>,
    /// Whether the datastores speak TLS; `None` while none runs.
    pub is_encrypted: Option<bool>,
    pub moves: BTreeMap<String, Journal>,
    /// Of the data in each datastore that runs, if it has told.
    pub bytes: BTreeMap<String, Option<u64>>,
    /// The free space on the volume of each PostgreSQL primary that has reported it, by its StatefulSet.
    pub free_percent: BTreeMap<String, u64>,
    /// The transfers that a Deployment allows its pods to begin.
    pub may_transfer: BTreeSet<Subject>,
    /// The datastores were asked.
    pub is_asked: bool,
    /// It was read from a cluster, and not made up for an offline plan.
    pub is_live: bool,
    /// The databases that must restart before they move. The caller fills this in.
    pub restarting: BTreeSet<String>,
    /// What the databases keep from a larger audience. The caller fills this in.
    pub floors: Floors,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Shape {
    pub layout: Option<Layout>,
    pub shards: Option<u16>,
    pub replicas: Option<u16>,
    pub volume: Option<Volume>,
    pub memory_basis: Option<MemoryBasis>,
    /// See [`names::ADDED_ANNOTATION`].
    pub is_added: bool,
    /// See [`names::IN_USE_ANNOTATION`].
    pub is_in_use: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Volume {
    pub size: Bytes,
    pub class_name: Option<String>,
    /// It holds this much or less: told by a claim, which its owner may have grown, or by a StatefulSet that has no
    /// volume yet.
    pub claimed: bool,
}

impl ImmutableShape {
    /// `Err` while StatefulSets or claims could not be read: no plan is made then, since it could be the wrong one. A shard
    /// map that cannot be read hides nothing: the claims tell of every shard that ever ran.
    pub fn of(seen: &Observed) -> Result<Self, String> {
        let (mut claims, mut have_volumes) = (BTreeMap::new(), BTreeSet::new());
        for claim in all(&seen.claims)? {
            if let Some((stateful_set, ordinal)) = pod_of(claim) {
                let shape: &mut Shape = claims.entry(stateful_set.to_owned()).or_default();
                shape.add(claim, ordinal);
                if is_bound(claim) {
                    have_volumes.insert(stateful_set);
                }
            }
        }
        let shape = |set: &StatefulSet| {
            let name = name(&set.metadata);
            // One without a uid is only planned.
            let has_volumes = have_volumes.contains(name) || set.metadata.uid.is_none();
            (name.to_owned(), Shape::of(set, has_volumes))
        };
        let mapped = seen
            .shard_map
            .known()
            .filter(|map| map.shards.iter().any(|it| it.index == 0));
        let bytes = |view: &Seen<View>| Some(view.known()?.postgres()?.contents.as_ref()?.bytes);
        let free_percent = |(set, view): (&String, &Seen<View>)| {
            let (pod, bytes) = view.known()?.postgres()?.free_space()?;
            Some((set.clone(), crate::volume::Volume::of(seen, pod)?.free_percent(bytes)))
        };
        let views = seen.datastores.known().into_iter().flatten();
        Ok(Self {
            stateful_sets: all(&seen.stateful_sets)?.iter().map(shape).collect(),
            claims,
            moves: seen.moves.clone(),
            free_percent: views.clone().filter_map(free_percent).collect(),
            bytes: views.map(|(set, view)| (set.clone(), bytes(view))).collect(),
            may_transfer: seen
                .deployments
                .known()
                .into_iter()
                .flatten()
                .flat_map(may_transfer)
                .collect(),
            is_asked: seen.datastores.known().is_some(),
            is_live: !seen.is_offline(),
            is_encrypted: certificates::are_in_use(seen),
            mapped_shards: mapped.and_then(|map| u16::try_from(map.shards.len()).ok()),
            ..Self::default()
        })
    }

    /// A part of a StatefulSet's shape: by the StatefulSet itself, else by its claims.
    pub fn get<T>(&self, stateful_set: &str, part: impl Fn(&Shape) -> Option<T>) -> Option<T> {
        let found = self.stateful_sets.get(stateful_set).and_then(&part);
        found.or_else(|| self.claims.get(stateful_set).and_then(&part))
    }

    /// The shapes of the StatefulSets and the claims of a database.
    pub fn of_database(&self, shop: &str, database: &str) -> impl Iterator<Item = &Shape> {
        let (prefix, all) = (
            format!("{shop}-{database}-"),
            self.stateful_sets.iter().chain(&self.claims),
        );
        all.filter(move |(name, _)| name.starts_with(&prefix)).map(|(_, it)| it)
    }

    pub fn has_database(&self, shop: &str, database: &str) -> bool {
        self.of_database(shop, database).next().is_some()
    }

    /// See [`crate::datastore::postgres::Floor::is_being_added`].
    pub fn is_being_added(&self, database: &str) -> bool {
        self.floors.get(database).is_some_and(|it| it.is_being_added())
    }

    pub fn volume(&self, stateful_set: &str) -> Option<Volume> {
        self.get(stateful_set, |shape| shape.volume.clone())
    }
}

impl Shape {
    fn of(set: &StatefulSet, has_volumes: bool) -> Self {
        let templates = set.spec.as_ref().and_then(|spec| spec.volume_claim_templates.as_ref());
        let template = templates.and_then(|templates| templates.first()?.spec.as_ref());
        let mut volume = template.and_then(|template| volume(template, !has_volumes));
        // The template is larger where somebody has grown the claims by hand, and smaller as long as they do not grow.
        let annotations = set.metadata.annotations.as_ref();
        let asked = annotations.and_then(|all| quantity::bytes(all.get(names::VOLUME_SIZE_ANNOTATION)?).ok());
        if let (Some(volume), Some(asked), true) = (&mut volume, asked, has_volumes) {
            volume.size = volume.size.min(asked);
        }
        Self {
            layout: annotation(&set.metadata, names::LAYOUT_ANNOTATION),
            shards: annotation(&set.metadata, names::SHARDS_ANNOTATION),
            replicas: annotation(&set.metadata, names::REPLICAS_ANNOTATION),
            volume,
            memory_basis: memory_basis(&set.metadata),
            is_added: annotation(&set.metadata, names::ADDED_ANNOTATION) == Some(true),
            is_in_use: false,
        }
    }

    fn add(&mut self, claim: &PersistentVolumeClaim, ordinal: u32) {
        self.layout = self.layout.or(annotation(&claim.metadata, names::LAYOUT_ANNOTATION));
        self.memory_basis = self.memory_basis.max(memory_basis(&claim.metadata));
        self.is_added |= annotation(&claim.metadata, names::ADDED_ANNOTATION) == Some(true);
        self.is_in_use |= annotation(&claim.metadata, names::IN_USE_ANNOTATION) == Some(true);
        let annotated = annotation(&claim.metadata, names::SHARDS_ANNOTATION);
        self.shards = self.shards.max(annotated);
        self.replicas = self.replicas.max(u16::try_from(ordinal.saturating_add(1)).ok());
        let Some(found) = claim.spec.as_ref().and_then(|spec| volume(spec, true)) else {
            return;
        };
        // One instance's volume may have been grown alone.
        if self.volume.as_ref().is_none_or(|known| found.size < known.size) {
            self.volume = Some(found);
        }
    }
}

fn may_transfer(deployment: &Deployment) -> impl Iterator<Item = Subject> {
    let pods = deployment.spec.as_ref().and_then(|it| it.template.metadata.as_ref());
    Subject::ALL.into_iter().filter(move |subject| {
        let mode = pods.and_then(|it| crate::template::annotation(it, subject.terms().annotation));
        mode == Some(shop_contract::env::TRANSFER_START)
    })
}

fn all<T>(seen: &Seen<Vec<T>>) -> Result<&[T], String> {
    match seen {
        Seen::Absent => Ok(&[]),
        Seen::Unknown(why) => Err(format!("cannot determine which of the shop's objects exist: {why}")),
        Seen::Known(all) => Ok(all),
    }
}

fn name(meta: &ObjectMeta) -> &str {
    meta.name.as_deref().unwrap_or_default()
}

fn annotation<T: serde::de::DeserializeOwned>(meta: &ObjectMeta, key: &str) -> Option<T> {
    serde_json::from_str(meta.annotations.as_ref()?.get(key)?).ok()
}

fn memory_basis(meta: &ObjectMeta) -> Option<MemoryBasis> {
    MemoryBasis::named(meta.annotations.as_ref()?.get(names::MEMORY_BASIS_ANNOTATION)?)
}

/// `data-demo-orders-1-0` → StatefulSet `demo-orders-1`, ordinal 0.
fn pod_of(claim: &PersistentVolumeClaim) -> Option<(&str, u32)> {
    pod::ordinal(name(&claim.metadata).strip_prefix(CLAIM)?.strip_prefix('-')?)
}

fn is_bound(claim: &PersistentVolumeClaim) -> bool {
    let phase = claim.status.as_ref().and_then(|status| status.phase.as_deref());
    phase == Some("Bound") && claim.metadata.deletion_timestamp.is_none()
}

fn volume(claim: &PersistentVolumeClaimSpec, claimed: bool) -> Option<Volume> {
    let size = claim.resources.as_ref()?.requests.as_ref()?.get("storage")?;
    Some(Volume {
        size: quantity::bytes(&size.0).ok()?,
        class_name: claim.storage_class_name.clone(),
        claimed,
    })
}
