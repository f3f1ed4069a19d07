//! What the workers report about the keys of the payment provider and the transfers.

use crate::transfer::Subject;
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
    pub payment_transfer: Option<Transfer>,
    pub stock_transfer: Option<Transfer>,
    pub content_transfer: Option<Transfer>,
    pub analytics_transfer: Option<Transfer>,
}

impl Report {
    pub fn new(keys: Option<Keys>, transfer: impl Fn(Subject) -> Option<Transfer>) -> Self {
        Self {
            keys,
            payment_transfer: transfer(Subject::Payments),
            stock_transfer: transfer(Subject::Stock),
            content_transfer: transfer(Subject::Content),
            analytics_transfer: transfer(Subject::Analytics),
        }
    }

    pub fn transfer(&self, subject: Subject) -> Option<Transfer> {
        match subject {
            Subject::Payments => self.payment_transfer,
            Subject::Stock => self.stock_transfer,
            Subject::Content => self.content_transfer,
            Subject::Analytics => self.analytics_transfer,
        }
    }
}

/// The reports by pod. A pod that has not answered is left out.
pub type View = BTreeMap<String, Report>;
