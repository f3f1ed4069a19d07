//! The settings of a shop's telemetry, and the configuration and status of its collector.

pub mod collector;

use crate::shop::Storage;
use k8s_openapi::api::core::v1::ResourceRequirements;
use serde::Serialize;

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Settings {
    pub collector_image: String,
    pub collector_resources: ResourceRequirements,
    /// `None`: there is no store for traces.
    pub sampling: Option<Sampling>,
    /// `None` with mode `external`.
    pub embedded: Option<Stores>,
}

/// How many of 10,000 requests are traced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Sampling {
    pub checkouts: u16,
    pub others: u16,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Stores {
    pub metrics: Store,
    pub logs: Store,
    pub alertmanager: Store,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Store {
    pub image: String,
    pub volume: Storage,
    pub resources: ResourceRequirements,
}
