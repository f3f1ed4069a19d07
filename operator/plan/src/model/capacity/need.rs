//! What the audience needs of each part against what that has, and when it will no longer be enough.

use serde::Serialize;

/// Millicores that a program with one thread can use.
pub const ONE_THREAD: u64 = 1000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Resource {
    Cpu,
    Memory,
    Volume,
    /// Calls per second to the payment provider, of all pods together.
    Calls,
}

/// Of one pod, in millicores or bytes.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Need {
    pub part: String,
    pub resource: Resource,
    pub needs: f64,
    pub has: f64,
    /// Until it is too small; `None`: never.
    pub days_left: Option<f64>,
    /// The multiple of the audience's peak that uses it up; `None`: it does not limit the load.
    pub full_at: Option<f64>,
    /// The free space of a volume is unknown, so it counts as one without orders.
    #[serde(skip)]
    pub is_unseen: bool,
    pub formula: String,
    /// It does not change while the spec does not.
    pub why: String,
    pub way_out: String,
}

impl Need {
    /// The time in steps, so that an idle shop's status does not change.
    pub fn warning(&self) -> Option<String> {
        let steps = [
            (0.0, "is too small"),
            (7.0, "will be too small within a week"),
            (31.0, "will be too small within a month"),
            (92.0, "will be too small within three months"),
        ];
        let left = self.days_left?;
        let (_, when) = steps.into_iter().find(|(days, _)| left <= *days)?;
        let subject = match self.resource {
            Resource::Calls => "the rate limit for payments",
            Resource::Cpu | Resource::Memory | Resource::Volume => &self.part,
        };
        Some(format!("{subject} {when}: {}; {}", self.why, self.way_out))
    }
}
