//! The CPU and the memory of a shop without customers.

use super::meter::Meter;
use super::report::Report;
use std::time::Duration;

pub async fn measure(meter: &Meter, lasting: Duration, report: &mut Report) {
    let before = meter.sample();
    tokio::time::sleep(lasting).await;
    let used = meter.since(&before);
    let working_set = meter.memory(|memory| memory.working_set_mib);
    report.add_idle(&used, working_set, &meter.memory(|memory| memory.anonymous_mib));
}
