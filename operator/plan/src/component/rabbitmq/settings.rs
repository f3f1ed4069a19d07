//! The section `spec.rabbitmq`, validated: what the user wrote over what the audience asks for.

use super::NAME;
use super::Settings;
use crate::capacity::BROKER_NODES;
use crate::shop::Bytes;
use crate::topology::sizing::{Compute, GI, Tier, compute, volume};
use crate::validation::{self, Context, Problems};

pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Settings {
    let (spec, set, tier) = (&context.spec.rabbitmq, super::object_name(context.shop), context.tier);
    let sized = match tier {
        Tier::Tiny => 1,
        Tier::Small | Tier::Medium => 3,
        Tier::Large => 5,
        Tier::Huge => 7,
    };
    let scale = tier.scale();
    let (compute, gi) = match tier {
        Tier::Tiny => (compute(10, 192, 512), 1),
        Tier::Small => (compute(100, 512, 512), 1),
        Tier::Medium | Tier::Large | Tier::Huge => (compute(250 * scale, 1024 * scale, 1024 * scale), 20 * scale),
    };
    // Requests are also weights, and a start needs more of the processor than any other server's.
    let compute = Compute {
        least_cpu: compute.cpu.min(25),
        ..context.for_peak(NAME, BROKER_NODES, compute)
    };
    let size = Bytes(gi * GI).max(volume((2.0 * context.demand.queued()) as u64));
    // The number of nodes is odd: the last claim may not have been made when the set was lost, or nodes are leaving.
    let existing = context.shape.get(&set, |shape| shape.replicas).map(|nodes| nodes | 1);
    let nodes = spec.nodes.or(existing).unwrap_or(sized);
    if ![1, 3, 5, 7].contains(&nodes) {
        problems.add("spec.rabbitmq.nodes", nodes, "must be one of 1, 3, 5, 7");
    }
    let field = "spec.rabbitmq.resources";
    let (resources, _) = validation::compute::resources(context, field, &spec.resources, compute, problems);
    let (field, volume) = ("spec.rabbitmq.storage", context.shape.volume(&set));
    Settings {
        image: context.image(spec.image.as_ref(), NAME),
        nodes,
        storage: validation::compute::storage(field, &spec.storage, size, volume, problems),
        resources,
    }
}
