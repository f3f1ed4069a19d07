//! What the product serves today. Each module lists one kind.

pub mod chart;
pub mod command_lines;
pub mod conditions;
pub mod crds;
pub mod environment;
pub mod events;
pub mod metrics;
pub mod migrations;
pub mod openapi;
