//! Lets workers sleep until there is work. A process that has committed work announces it, and the workers of its service
//! wake up and read the database. An announcement is only a hint: it carries no data and can be lost, so every job also
//! checks its database at a long interval. See docs/decisions/wake-ups.md.

mod alarm;
mod job;
mod peers;
mod settings;

pub use alarm::{Alarm, Intervals, Woken};
pub use job::Job;
pub use peers::Workers;
pub use settings::WakeSettings;

use std::sync::LazyLock;

static PROCESS: LazyLock<Workers> = LazyLock::new(Workers::default);

/// The workers of this process's service. They are unknown until [`Workers::join`] is called, and announcements then reach
/// only this process.
pub fn workers() -> &'static Workers {
    &PROCESS
}

/// Wakes this job in every worker. Call it after the commit that made the work visible.
pub fn announce(job: Job) {
    workers().announce(job);
}
