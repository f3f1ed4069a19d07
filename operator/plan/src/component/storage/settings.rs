//! The section `spec.storage`, validated: what the user wrote over what the audience asks for.

use super::NAME;
use super::{Server, Settings};
use crate::shop::Bytes;
use crate::topology::sizing::{GI, Tier, compute};
use crate::validation::{self, Context, Problems};
use shop_api::spec::{AddressingStyle, ObjectStorage};

/// What most stores call their only region.
pub const REGION: &str = "us-east-1";

pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Option<Settings> {
    let spec = context.spec.storage.as_ref()?;
    for bucket in spec.buckets.iter().filter(|bucket| !is_bucket(bucket)) {
        let rule = "must have 3 to 63 lower-case letters, digits and '-', starting and ending with a letter or digit";
        problems.add("spec.storage.buckets", bucket, rule);
    }
    let mut buckets = spec.buckets.clone();
    buckets.sort();
    buckets.dedup();
    Some(match &spec.external {
        None => Settings {
            buckets,
            region: REGION.into(),
            server: own_server(context, spec, problems),
        },
        Some(store) => Settings {
            buckets,
            region: super::external::region(store).into(),
            server: Server::External {
                endpoint: store.endpoint.clone(),
                secret: store.secret_ref.as_ref().map(|it| it.name.clone()),
                is_virtual_host: store.addressing_style == Some(AddressingStyle::VirtualHost),
                has_workload_identity: store.workload_identity.is_some(),
            },
        },
    })
}

fn own_server(context: &Context, spec: &ObjectStorage, problems: &mut Problems) -> Server {
    let (compute, gi) = match context.tier {
        Tier::Tiny => (compute(10, 48, 256), 5),
        Tier::Small => (compute(50, 256, 256), 5),
        tier @ (Tier::Medium | Tier::Large | Tier::Huge) => (compute(250, 1024, 1024), 100 * tier.scale()),
    };
    let field = "spec.storage.resources";
    let (resources, _) = validation::compute::resources(context, field, &spec.resources, compute, problems);
    let (field, existing) = (
        "spec.storage.volume",
        context.shape.volume(&super::object_name(context.shop)),
    );
    Server::Own {
        image: context.image(spec.image.as_ref(), NAME),
        own_image: context.image(None, NAME),
        volume: validation::compute::storage(field, &spec.volume, Bytes(gi * GI), existing, problems),
        resources,
    }
}

fn is_bucket(name: &str) -> bool {
    let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    (3..=63).contains(&name.len())
        && name.bytes().all(|byte| plain(byte) || byte == b'-')
        && !name.starts_with('-')
        && !name.ends_with('-')
}
