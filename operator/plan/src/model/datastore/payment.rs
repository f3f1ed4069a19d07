//! What the payment workers report about the keys of the payment provider and the transfer into the shards.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Keys {
    /// The provider refuses the secret key.
    pub is_refused: bool,
    /// One of the secret key and the publishable key is a test key, and the other is a live key.
    pub is_mismatched: bool,
}

/// The phase and the percentage of it that is done. A later state compares greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Transfer {
    Preparing,
    Copying(u8),
    Verifying(u8),
    Completed,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub keys: Option<Keys>,
    pub transfer: Option<Transfer>,
}

/// The reports by pod. A pod that has not answered is left out.
pub type View = BTreeMap<String, Report>;
