//! What a user writes and reads: the resources `ShopDeployment` and `FailoverDrill`, group `shop-operator.io`, version `v1alpha1`.
//! Types and their schema only; no client, no decision. Field docs are the manual `kubectl explain` prints.

pub mod autoscaling;
pub mod backup;
mod cluster;
pub mod component;
pub mod condition;
mod crd;
pub mod drill;
mod erasure;
mod integration;
pub mod maintenance;
pub mod moves;
pub mod network;
pub mod operation;
pub mod policy;
pub mod quantity;
pub mod region;
pub mod rule;
pub mod spec;
mod staff;
pub mod status;
mod traffic;
pub mod transfer;

pub use crd::{crd, documented_crd, drill_crd};
pub use spec::{ShopDeployment, ShopDeploymentSpec};
pub use status::ShopDeploymentStatus;
