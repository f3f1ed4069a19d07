//! Gauges that are read from a part of the status: name, help and value.

use shop_api::backup::BackupStatus;
use shop_api::drill::{DrillSummary, Measured, Verdict};
use shop_api::moves::MoveStatus;

type Figure<Of> = (&'static str, &'static str, fn(&Of) -> Option<f64>);

pub const BACKUP_FIGURES: [Figure<BackupStatus>; 7] = [
    (
        "shop_backup_newest_point_timestamp_seconds",
        "Time of the newest restore point.",
        |it| seconds(it.newest_point.as_ref()?),
    ),
    (
        "shop_backup_oldest_point_timestamp_seconds",
        "Time of the oldest restore point.",
        |it| seconds(it.oldest_point.as_ref()?),
    ),
    (
        "shop_backup_timestamp_seconds",
        "Every database has a backup that finished at this time or later.",
        |it| seconds(it.last_backup.as_ref()?),
    ),
    (
        "shop_backup_rehearsal_passed",
        "1 when the last restore test restored its restore point, 0 when it could not.",
        |it| Some(it.last_rehearsal.as_ref()?.failure.is_none().into()),
    ),
    (
        "shop_backup_rehearsal_timestamp_seconds",
        "Start time of the last restore test.",
        |it| seconds(&it.last_rehearsal.as_ref()?.time),
    ),
    (
        "shop_backup_rehearsal_restore_seconds",
        "Time until the shop restored by the last restore test accepted orders.",
        |it| Some(it.last_rehearsal.as_ref()?.restore_seconds?.into()),
    ),
    (
        "shop_backup_rehearsal_loss_seconds",
        "Age of the restore point used by the last restore test.",
        |it| Some(it.last_rehearsal.as_ref()?.loss_seconds.into()),
    ),
];

/// The operator exports them, so that a drill is overdue also when its runner is gone.
pub const DRILL_FIGURES: [Figure<DrillSummary>; 6] = [
    (
        "shop_drill_passed",
        "1 when the last result of a drill is Passed, 0 when it is Failed.",
        |drill| Some((drill.last_run.as_ref()?.verdict? == Verdict::Passed).into()),
    ),
    (
        "shop_drill_recovery_seconds",
        "Recovery time measured by the last run of a drill.",
        |drill| Some(measured(drill)?.recovery_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_recovery_bound_seconds",
        "Maximum recovery time that the drill's hypothesis allowed in its last run.",
        |drill| Some(measured(drill)?.bound_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_lost_orders",
        "Acknowledged orders that were missing after the last run of a drill.",
        |drill| Some(measured(drill)?.books?.lost_orders.into()),
    ),
    (
        "shop_drill_timestamp_seconds",
        "Start time of the last run of a drill.",
        |drill| seconds(&drill.last_run.as_ref()?.started_at),
    ),
    (
        "shop_drill_due_timestamp_seconds",
        "First scheduled time of a drill after its last result.",
        |drill| seconds(drill.due_at.as_ref()?),
    ),
];

pub const MOVE_FIGURES: [Figure<MoveStatus>; 4] = [
    (
        "shop_move_copied_ratio",
        "Fraction of a database's bytes that its move has copied; absent once the move has ended.",
        |it| (!it.phase.has_ended()).then(|| f64::from(it.copied_percent) / 100.0),
    ),
    (
        "shop_move_switched",
        "1 when the target servers of a database's last move serve traffic.",
        |it| Some(it.is_switched.into()),
    ),
    (
        "shop_move_stuck",
        "1 while a fault blocks the move of a database.",
        |it| Some(it.is_stuck.into()),
    ),
    (
        "shop_move_pause_seconds",
        "Longest pause of a database during its last move.",
        |it| Some(it.pause_milliseconds as f64 / 1000.0),
    ),
];

fn measured(drill: &DrillSummary) -> Option<&Measured> {
    drill.last_run.as_ref()?.measured.as_ref()
}

pub fn seconds(time: &str) -> Option<f64> {
    Some(time.parse::<jiff::Timestamp>().ok()?.as_second() as f64)
}
