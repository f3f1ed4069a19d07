//! What the backup agent beside each primary reports, and how restore points are named.

use serde::{Deserialize, Serialize};

/// The name of a point, for `strftime`.
pub const POINT_NAME: &str = "%Y%m%dT%H%M%SZ";

/// Of `shop-sentinel backup agent`. Only that of `catalog` names points.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub place: String,
    /// A backup and the archive lead to the present, as far as is known.
    pub is_continuous: bool,
    /// Reason and message.
    pub problem: Option<(String, String)>,
    /// Why expired backups are not deleted. It does not affect new ones.
    pub expiry_problem: Option<String>,
    pub last_backup: Option<String>,
    pub oldest_point: Option<String>,
    pub newest_point: Option<String>,
    pub restore: Option<RestoreReport>,
}

/// Of the agent beside a primary.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestoreReport {
    pub order: String,
    /// The identifier of what lies beside the data, and of the data.
    pub loaded: Option<String>,
    pub live: Option<String>,
    /// Of the switch to them.
    pub warning: Option<String>,
    pub problem: Option<(String, String)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Primary {
    /// `orders-0`
    pub stanza: String,
    pub host: String,
    pub database: String,
}
