//! Decisions over time: what may happen now, given what was seen.

pub mod autoscale;
pub mod certificates;
pub mod former_pods;
pub mod isolation;
pub mod lost_volume;
pub mod maintenance;
pub mod migrate_from_single_process;
pub mod passwords;
mod planned_set;
mod preflight;
pub mod rollout;
pub mod rotate;
pub mod synthetic_order;
pub mod template;
pub mod upgrade;
pub mod volumes;

#[cfg(test)]
mod tests;
