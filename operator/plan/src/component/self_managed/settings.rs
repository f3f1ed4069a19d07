//! Its section of the spec, validated: what the user wrote over what the audience asks for.

use super::{Engine, Settings};
use crate::shop::Bytes;
use crate::topology::sizing::{GI, Tier, compute, volume};
use crate::validation::{self, Context, Problems};
use shop_api::spec::Members;

/// Beyond it Java's pointers take twice the room.
const MOST_HEAP_MIB: u64 = 30 * 1024;

impl Engine {
    /// `needed`: the bytes of a volume with room for the audience's data.
    pub(in crate::component) fn validate(
        &self,
        context: &Context,
        spec: &Members,
        needed: f64,
        problems: &mut Problems,
    ) -> Settings {
        let (name, least) = (self.object_name(context.shop), self.least_memory.0 >> 20);
        let field = |field: &str| format!("spec.{}.{field}", self.name);
        let (sized_nodes, cpu, memory, least_gi) = match context.tier {
            Tier::Tiny | Tier::Small => (1, 250, least, 2),
            tier => (3, 500 * tier.scale(), 2 * least * tier.scale(), 50 * tier.scale()),
        };
        let existing = context
            .shape
            .get(&name, |shape| shape.replicas)
            .map(|found| if found > 1 { 3 } else { 1 });
        let nodes = spec.nodes.or(existing).unwrap_or(sized_nodes);
        if ![1, 3].contains(&nodes) {
            problems.add(field("nodes"), nodes, "must be one of 1, 3");
        } else if existing > Some(nodes) {
            let rule = format!(
                "cannot be lowered: set it to 3, or remove spec.{} and delete its volumes to start over",
                self.name
            );
            problems.add(field("nodes"), nodes, rule);
        }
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
        let needed = if context.is_only_tried_out() { 0.0 } else { needed };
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
            storage,
            resources,
            memory: limit,
            heap_mib: ((limit.0 >> 20) * 2 / 5).min(MOST_HEAP_MIB),
        }
    }
}
