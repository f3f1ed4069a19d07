//! After a rollback a shop may have values that this version of the operator does not know. Comes in: the resource as the
//! API server has it. Goes out: a shop in any case; one whose spec cannot be read says why, and is refused like an
//! invalid one. Must never be written back.
//! See docs/decisions/refused-spec.md.

use crate::template;
use crate::validation::Problem;
use serde::Deserialize;
use serde_json::Value;
use shop_api::{ShopDeployment, ShopDeploymentSpec, ShopDeploymentStatus};

/// Of the copy in memory only. The API server admits no such key, so it comes from nowhere else.
const ERROR: &str = "unreadable spec";

pub fn read(resource: &Value) -> ShopDeployment {
    let manager = |part: &Value| part["managedBy"].as_str().map(str::to_owned);
    let (spec, status) = (&resource["spec"], &resource["status"]);
    let mut shop = ShopDeployment::new("", ShopDeploymentSpec::default());
    shop.metadata = Deserialize::deserialize(&resource["metadata"]).unwrap_or_default();
    shop.status = Deserialize::deserialize(status).unwrap_or_else(|_| {
        Some(ShopDeploymentStatus {
            managed_by: manager(status),
            ..ShopDeploymentStatus::default()
        })
    });
    match Option::deserialize(spec) {
        Ok(spec) => shop.spec = spec.unwrap_or_default(),
        Err(error) => {
            shop.spec.managed_by = manager(spec);
            let annotations = shop.metadata.annotations.get_or_insert_default();
            annotations.insert(ERROR.into(), error.to_string());
        }
    }
    shop
}

pub fn problem(shop: &ShopDeployment) -> Option<Problem> {
    let error = template::annotation(&shop.metadata, ERROR)?;
    Some(Problem {
        field: "spec".into(),
        value: "unreadable".into(),
        rule: format!("{error}; remove the value, or install an operator version that supports it"),
    })
}

/// The shop with a spec that can be read.
pub fn replace_spec(shop: &mut ShopDeployment, spec: ShopDeploymentSpec) {
    shop.spec = spec;
    if let Some(annotations) = &mut shop.metadata.annotations {
        annotations.remove(ERROR);
    }
}
