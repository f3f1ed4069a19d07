//! Pure decisions: a spec and what was seen of the world in, objects and tasks out. No client, no clock, no randomness,
//! no environment: the same inputs always give the same plan, so it can be printed, compared and tested.
//!
//! spec → [`validate`] → [`ValidatedShop`] → (with [`Observed`]) [`plan()`] → [`Plan`] → [`check`] → applied and
//! executed by the controller → [`report`] → status.
//!
//! The crate has five layers, and each uses only those before it: `model`, [`component`], [`operation`], `assembly` and
//! [`mod@report`]. The test `layers` enforces this. See docs/decisions/pure-plan.md.

mod assembly;
pub mod component;
#[cfg(any(test, feature = "fixtures"))]
pub mod fixtures;
mod model;
pub mod operation;
pub mod report;
#[cfg(test)]
mod tests;

pub use assembly::check::check;
pub use assembly::validate::validate;
pub use assembly::{check, decide, plan, plan_with, validate};
pub use model::contract::{Component, ComponentPlan, Engine, PlanError, Rollout};
pub use model::health::{Health, State};
pub use model::inputs::Inputs;
pub use model::object::{ComponentId, Object, Plan};
pub use model::observed::{Observed, Seen};
pub use model::shop::ValidatedShop;
pub use model::task::Task;
pub use model::{
    accepted, arbiter, capacity, certificates, contract, datastore, digest, health, inputs, installation, names,
    object, observed, passwords, peer, pod, quantity, shop, task, template, thresholds, topology, transfer, unreadable,
    validation, volume,
};
pub use report::{deadline, difference, explain, report};
