//! Gauges that are read from a part of the status: name, help and value.

use shop_api::backup::BackupStatus;
use shop_api::drill::{DrillSummary, Measured, Verdict};
use shop_api::moves::MoveStatus;

type Figure<Of> = (&'static str, &'static str, fn(&Of) -> Option<f64>);

pub const BACKUP_FIGURES: [Figure<BackupStatus>; 7] = [
    (
        "shop_backup_newest_point_timestamp_seconds",
        "The newest restore point.",
        |it| seconds(it.newest_point.as_ref()?),
    ),
    ("shop_backup_oldest_point_timestamp_seconds", "The oldest one.", |it| {
        seconds(it.oldest_point.as_ref()?)
    }),
    (
        "shop_backup_timestamp_seconds",
        "Every database has a backup that ended then or later.",
        |it| seconds(it.last_backup.as_ref()?),
    ),
    (
        "shop_backup_rehearsal_passed",
        "1 when the last rehearsal has restored its point, 0 when that could not be restored.",
        |it| Some(it.last_rehearsal.as_ref()?.failure.is_none().into()),
    ),
    ("shop_backup_rehearsal_timestamp_seconds", "When it began.", |it| {
        seconds(&it.last_rehearsal.as_ref()?.time)
    }),
    (
        "shop_backup_rehearsal_restore_seconds",
        "How long it took until its copy sold.",
        |it| Some(it.last_rehearsal.as_ref()?.restore_seconds?.into()),
    ),
    ("shop_backup_rehearsal_loss_seconds", "How old its point was.", |it| {
        Some(it.last_rehearsal.as_ref()?.loss_seconds.into())
    }),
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
        "The recovery time of that run.",
        |drill| Some(measured(drill)?.recovery_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_recovery_bound_seconds",
        "What its hypothesis allowed.",
        |drill| Some(measured(drill)?.bound_milliseconds as f64 / 1000.0),
    ),
    (
        "shop_drill_lost_orders",
        "Acknowledged orders that were missing after it.",
        |drill| Some(measured(drill)?.books?.lost_orders.into()),
    ),
    ("shop_drill_timestamp_seconds", "When it began.", |drill| {
        seconds(&drill.last_run.as_ref()?.started_at)
    }),
    (
        "shop_drill_due_timestamp_seconds",
        "The first time of a drill's schedule since its last result.",
        |drill| seconds(drill.due_at.as_ref()?),
    ),
];

pub const MOVE_FIGURES: [Figure<MoveStatus>; 4] = [
    (
        "shop_move_copied_ratio",
        "How much of a database is copied, by bytes; absent when its move has ended.",
        |it| (!it.phase.has_ended()).then(|| f64::from(it.copied_percent) / 100.0),
    ),
    (
        "shop_move_switched",
        "1 when the new servers of its last move serve.",
        |it| Some(it.is_switched.into()),
    ),
    (
        "shop_move_stuck",
        "1 while a fault keeps its move from going on.",
        |it| Some(it.is_stuck.into()),
    ),
    (
        "shop_move_pause_seconds",
        "The longest time for which its last move has closed it.",
        |it| Some(it.pause_milliseconds as f64 / 1000.0),
    ),
];

fn measured(drill: &DrillSummary) -> Option<&Measured> {
    drill.last_run.as_ref()?.measured.as_ref()
}

pub fn seconds(time: &str) -> Option<f64> {
    Some(time.parse::<jiff::Timestamp>().ok()?.as_second() as f64)
}
