//! Its section of the spec, validated: what the user wrote over what the audience asks for.

use super::{COPIES, Engine, Settings};
use crate::datastore::self_managed::share;
use crate::shop::Bytes;
use crate::topology::sizing::{GI, Tier, compute, volume};
use crate::validation::{self, Context, Problems};
use shop_api::spec::Members;

/// Beyond it Java's pointers take twice the room.
const MOST_HEAP_MIB: u64 = 30 * 1024;

/// What the audience asks of an engine.
pub(in crate::component) struct Load<'a> {
    /// The bytes of a volume with room for one copy of the data.
    pub bytes: f64,
    /// Among how many nodes with this memory limit one copy has to be divided.
    pub nodes_per_copy: &'a dyn Fn(Bytes) -> f64,
    /// The [`Settings::pieces`] of a cluster with so many nodes.
    pub pieces: &'a dyn Fn(u16) -> u16,
}

impl Engine {
    pub(in crate::component) fn validate(
        &self,
        context: &Context,
        spec: &Members,
        load: &Load,
        problems: &mut Problems,
    ) -> Settings {
        let (name, least) = (self.object_name(context.shop), self.least_memory.0 >> 20);
        let field = |field: &str| format!("spec.{}.{field}", self.name);
        let (least_nodes, cpu, memory, least_gi) = match context.tier {
            Tier::Tiny | Tier::Small => (1, 250, least, 2),
            tier => (COPIES, 500 * tier.scale(), 2 * least * tier.scale(), 50 * tier.scale()),
        };
        let image = context.image(spec.image.as_ref(), self.name);
        if image.is_empty() {
            problems.add(
                field("image"),
                "none",
                format!("must be set here, or as images.{} in the operator's chart", self.name),
            );
        }
        let sized = compute(cpu, memory, memory);
        let (resources, limit) =
            validation::compute::resources(context, &field("resources"), &spec.resources, sized, problems);
        if limit < self.least_memory {
            problems.add(
                field("resources.limits.memory"),
                limit,
                format!("must be at least {}", self.least_memory),
            );
        }
        // An image that the user names may be of a release in which every node votes.
        let stays_least = least_nodes == 1 || context.spec.overcommit || spec.image.is_some();
        let per_copy = (load.nodes_per_copy)(limit).ceil() as u16;
        let for_audience = per_copy.saturating_mul(COPIES).clamp(COPIES, Members::MOST_NODES);
        let sized_nodes = if stays_least { least_nodes } else { for_audience };
        let existing = context.shape.get(&name, |shape| shape.replicas).map(whole_cluster);
        let nodes = spec.nodes.or(existing).unwrap_or(sized_nodes);
        if nodes != 1 && !(COPIES..=Members::MOST_NODES).contains(&nodes) {
            let rule = format!("must be 1, or between {COPIES} and {}", Members::MOST_NODES);
            problems.add(field("nodes"), nodes, rule);
        } else if nodes == 1 && existing > Some(1) {
            let rule = format!(
                "cannot be lowered to 1: set it to 3 or more, or remove spec.{} and delete its volumes to start over",
                self.name
            );
            problems.add(field("nodes"), nodes, rule);
        }
        let nodes = nodes.clamp(1, Members::MOST_NODES);
        let pieces = (load.pieces)(nodes);
        let bytes = if context.is_only_tried_out() { 0.0 } else { load.bytes };
        let needed = bytes * share(pieces, nodes);
        let storage = validation::compute::storage(
            &field("storage"),
            &spec.storage,
            Bytes(least_gi * GI).max(volume(needed as u64)),
            context.shape.volume(&name),
            problems,
        );
        if storage.size < Bytes(GI) {
            problems.add(field("storage.size"), storage.size, "must be at least 1Gi");
        }
        Settings {
            image,
            nodes,
            pieces,
            storage,
            resources,
            memory: limit,
            heap_mib: ((limit.0 >> 20) * 2 / 5).min(MOST_HEAP_MIB),
        }
    }
}

/// The size of a cluster of which so many members were found. Two are three of which one has no volume yet.
pub(super) fn whole_cluster(found: u16) -> u16 {
    if found > 1 { found.max(COPIES) } else { 1 }
}
