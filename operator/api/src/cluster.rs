//! How a shop fits into its cluster: `spec.failureDomain` and `spec.podSecurity`.

use crate::rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum FailureDomain {
    Node,
    Zone,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(extend("x-kubernetes-validations" = [rule::assigned_or_chosen_ids()]))]
pub struct PodSecurity {
    /// If true, the pods name no user, group or `fsGroup`, so that the cluster can assign them, as OpenShift does.
    /// Defaults to false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub assigned_ids: bool,
    /// The ID that all pods use as their user, group and `fsGroup`, from 1000 to 2147483647. It cannot be combined with
    /// `assignedIds`. By default, PostgreSQL and PgBouncer use 26, and all other pods use 1000.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1000, max = 2_147_483_647))]
    pub run_as_user: Option<u32>,
}
