//! What became of mails.

use prometheus::{IntCounterVec, Registry};
use shop_kit_telemetry::counters;

#[derive(Clone)]
pub struct MailMetrics(IntCounterVec);

impl MailMetrics {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        let help =
            "Emails, by outcome: sent, retried, rejected, held for lack of a mail server, or expired while held.";
        let outcomes = ["sent", "retried", "failed", "unsent", "expired"];
        counters(registry, "shop_mails_total", help, "outcome", outcomes).map(Self)
    }

    pub fn sent(&self) {
        self.count("sent", 1);
    }

    pub fn retried(&self) {
        self.count("retried", 1);
    }

    pub fn failed(&self) {
        self.count("failed", 1);
    }

    pub fn unsent(&self, mails: u64) {
        self.count("unsent", mails);
    }

    pub fn expired(&self, mails: u64) {
        self.count("expired", mails);
    }

    fn count(&self, outcome: &str, mails: u64) {
        self.0.with_label_values(&[outcome]).inc_by(mails);
    }
}
