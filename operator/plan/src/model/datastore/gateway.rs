//! What the agents in the gateway's pods report.

use shop_contract::gateway::Report;
use std::collections::BTreeMap;

pub const NAME: &str = "gateway";

/// By pod, of those that have answered.
pub type View = BTreeMap<String, Report>;
