//! Sizes a shop keeps from its creation, where a new shop with the same spec would get others. Comes in: the spec, and
//! the shop as it goes on. Goes out: each size that differs.
//! See docs/decisions/immutable-fields.md.

use crate::inputs::Inputs;
use crate::shop::ValidatedShop;
use crate::validate::validate;
use crate::validation::ImmutableShape;
use serde::Serialize;
use shop_api::ShopDeployment;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Kept {
    /// Such as `spec.storage.volume.size`.
    pub field: String,
    pub value: String,
    /// What a new shop would have.
    pub new_shop: String,
}

pub fn kept(shop: &ShopDeployment, inputs: &Inputs, existing: &ValidatedShop) -> Vec<Kept> {
    let Ok(new) = validate(shop, inputs, &ImmutableShape::default()) else {
        return Vec::new();
    };
    let pairs = existing.datastores.sizes().into_iter().zip(new.datastores.sizes());
    let tls = |shop: &ValidatedShop| {
        (
            "spec.tls.enabled (until it is suspended)".to_owned(),
            shop.is_encrypted.to_string(),
        )
    };
    pairs
        .chain([(tls(existing), tls(&new))])
        .filter(|(existing, new)| existing != new)
        .map(|((field, value), (_, new_shop))| Kept { field, value, new_shop })
        .collect()
}
