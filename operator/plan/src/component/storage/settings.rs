//! The section `spec.storage`, validated: what the user wrote over what the audience asks for.

use super::NAME;
use crate::shop::{Bytes, Storage};
use crate::topology::sizing::{GI, Tier, compute};
use crate::validate::{self, Context, Problems};
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::Serialize;
use shop_api::spec::{ExternalStorage, ObjectStorage};

/// What most stores call their only region.
pub const REGION: &str = "us-east-1";

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub buckets: Vec<String>,
    pub region: String,
    pub server: Server,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum Server {
    /// Runs beside the shop.
    Own {
        image: String,
        /// The installation's, which also has `free-space`.
        own_image: String,
        volume: Storage,
        resources: ResourceRequirements,
    },
    /// `secret` is the user's own.
    External { endpoint: String, secret: String },
}

impl Settings {
    pub(in crate::component) fn validate(context: &Context, problems: &mut Problems) -> Option<Self> {
        let spec = context.spec.storage.as_ref()?;
        for bucket in spec.buckets.iter().filter(|bucket| !is_bucket(bucket)) {
            let rule =
                "must have 3 to 63 lower-case letters, digits and '-', starting and ending with a letter or digit";
            problems.add("spec.storage.buckets", bucket, rule);
        }
        let mut buckets = spec.buckets.clone();
        buckets.sort();
        buckets.dedup();
        Some(match &spec.external {
            None => Self {
                buckets,
                region: REGION.into(),
                server: own_server(context, spec, problems),
            },
            Some(ExternalStorage {
                endpoint,
                region,
                secret_ref,
            }) => Self {
                buckets,
                region: region.clone().unwrap_or_else(|| REGION.into()),
                server: Server::External {
                    endpoint: endpoint.clone(),
                    secret: secret_ref.name.clone(),
                },
            },
        })
    }
}

fn own_server(context: &Context, spec: &ObjectStorage, problems: &mut Problems) -> Server {
    let (compute, gi) = match context.tier {
        Tier::Tiny => (compute(10, 48, 256), 5),
        Tier::Small => (compute(50, 256, 256), 5),
        tier @ (Tier::Medium | Tier::Large | Tier::Huge) => (compute(250, 1024, 1024), 100 * tier.scale()),
    };
    let field = "spec.storage.resources";
    let (resources, _) = validate::compute::resources(context, field, &spec.resources, compute, problems);
    let (field, existing) = (
        "spec.storage.volume",
        context.shape.volume(&super::object_name(context.shop)),
    );
    Server::Own {
        image: context.image(spec.image.as_ref(), NAME),
        own_image: context.image(None, NAME),
        volume: validate::compute::storage(field, &spec.volume, Bytes(gi * GI), existing, problems),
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
