//! The section `spec.redis`, validated: what the user wrote over what the audience asks for.

use super::NAME;
use super::Settings;
use crate::shop::Bytes;
use crate::topology::sizing::{Compute, GI, Tier, compute};
use crate::validation::{self, Context, Problems};
use shop_api::rule::SINGLE_OR_CLUSTER;

struct Size {
    shards: u16,
    replicas: u16,
    compute: Compute,
    storage: Bytes,
}

fn size(tier: Tier) -> Size {
    let (shards, replicas) = match tier {
        Tier::Tiny => (1, 0),
        Tier::Small | Tier::Medium => (3, 1),
        Tier::Large => (6, 1),
        Tier::Huge => (12, 2),
    };
    let scale = tier.scale();
    let (compute, gi) = match tier {
        Tier::Tiny => (compute(10, 32, 128), 1),
        Tier::Small => (compute(50, 256, 256), 1),
        Tier::Medium | Tier::Large | Tier::Huge => (compute(100 * scale, 1536 * scale, 1536 * scale), 4 * scale),
    };
    Size {
        shards,
        replicas,
        compute,
        storage: Bytes(gi * GI),
    }
}

pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Settings {
    let (spec, size, set) = (
        &context.spec.redis,
        size(context.tier),
        super::object_name(context.shop),
    );
    let existing = context.shape.get(&set, |shape| shape.shards);
    let shards = spec.shards.or(existing).unwrap_or(size.shards);
    if !(shards == 1 || (3..=100).contains(&shards)) {
        let rule = "must be 1 (a single server) or between 3 and 100 (a cluster)";
        problems.add("spec.redis.shards", shards, rule);
    } else if existing.is_some_and(|existing| (existing == 1) != (shards == 1)) {
        problems.add("spec.redis.shards", shards, SINGLE_OR_CLUSTER);
    }
    let sized = if shards == 1 { 0 } else { size.replicas };
    let replicas = problems.between("spec.redis.replicas", spec.replicas, sized, (0, 4));
    if shards == 1 && replicas > 0 {
        let rule = "must be 0 when shards is 1: a single server has no replica";
        problems.add("spec.redis.replicas", replicas, rule);
    }
    let field = "spec.redis.resources";
    let mut sized = context.for_peak(NAME, shards, size.compute).with_threads(1);
    // Two thirds are `maxmemory`. In steps, because a change restarts it.
    let needed = (context.demand.cached() * 1.5 / f64::from(shards.max(1))).min(1e12) as u64;
    if needed > sized.memory_limit.0 {
        sized.memory = Bytes(needed.next_power_of_two());
        sized.memory_limit = sized.memory;
    }
    let (resources, memory) = validation::compute::resources(context, field, &spec.resources, sized, problems);
    let written = problems.bytes("spec.redis.maxMemory", spec.max_memory.as_ref());
    let max_memory = written.unwrap_or(Bytes(memory.0 / 3 * 2));
    if max_memory > memory {
        let rule = format!("must not exceed the memory limit {memory}");
        problems.add("spec.redis.maxMemory", max_memory, rule);
    }
    let volume = context.shape.volume(&set);
    let storage = validation::compute::storage("spec.redis.storage", &spec.storage, size.storage, volume, problems);
    Settings {
        image: context.image(spec.image.as_ref(), NAME),
        shards,
        replicas,
        storage,
        resources,
        max_memory,
    }
}
