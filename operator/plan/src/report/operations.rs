//! `status.operations`: what is in progress, what it waits for, and how to cancel it. It is derived from the rest of the
//! status and from the plan, and no decision reads it.

use super::Running;
use super::conditions::Conditions;
use crate::datastore::postgres::Database;
use crate::operation::rollout;
use crate::transfer::Subject;
use shop_api::condition::RESTORED;
use shop_api::operation::{OperationState, OperationStatus};

use shop_api::transfer::TransferPhase;
use shop_api::{ShopDeploymentStatus, backup, moves};

const SHOP: &str = "shop";

pub fn of(status: &ShopDeploymentStatus, running: Running, conditions: &Conditions) -> Vec<OperationStatus> {
    let Running { shop, plan, .. } = running;
    let mut all = Vec::from_iter(restore(status, conditions));
    all.extend(region_change(status));
    all.extend(upgrade(status, running));
    all.extend(
        shop.datastores
            .databases
            .iter()
            .filter_map(|it| a_move(it, status, running)),
    );
    all.extend(plan.restarts.iter().map(|(component, message)| {
        OperationStatus {
            state: waiting_if(rollout::is_deferred(message)),
            cancel: status
                .upgrading_to
                .is_none()
                .then(|| "revert the edit that changed its pods".into()),
            ..started("Restart", &component.0, message)
        }
    }));
    all.extend(plan.rotation.iter().map(|it| started("PasswordRotation", SHOP, it)));
    // Only the workers of the active region know the state of a transfer.
    let subjects = Subject::ALL.into_iter().filter(|_| !shop.is_inactive_region());
    all.extend(subjects.filter_map(|it| transfer(it, status)));
    all.extend(status.drills.iter().filter_map(|drill| {
        let message = format!("running since {}", drill.running_since.as_ref()?);
        Some(OperationStatus {
            cancel: Some(format!("kubectl shop drill abort {}", drill.name)),
            ..started("Drill", &drill.name, &message)
        })
    }));
    all
}

fn started(kind: &str, target: &str, message: &str) -> OperationStatus {
    OperationStatus {
        kind: kind.into(),
        target: target.into(),
        message: message.into(),
        ..OperationStatus::default()
    }
}

fn waiting_if(waits: bool) -> OperationState {
    if waits {
        OperationState::Waiting
    } else {
        OperationState::Running
    }
}

fn restore(status: &ShopDeploymentStatus, conditions: &Conditions) -> Option<OperationStatus> {
    let it = status.restore.as_ref().filter(|it| it.phase != backup::Phase::Done)?;
    let can_cancel = it.phase != backup::Phase::Switching && !it.is_partly_restored;
    Some(OperationStatus {
        state: waiting_if(it.confirmation.is_some() || it.point.is_empty()),
        phase: Some(format!("{:?}", it.phase)),
        cancel: can_cancel.then(|| "remove spec.backup.restoreTo".into()),
        ..started("Restore", SHOP, conditions.message(RESTORED))
    })
}

fn region_change(status: &ShopDeploymentStatus) -> Option<OperationStatus> {
    let it = status.region.as_ref().filter(|it| it.phase.is_changing())?;
    let can_cancel = it.phase.can_be_cancelled();
    Some(OperationStatus {
        phase: Some(format!("{:?}", it.phase)),
        cancel: can_cancel.then(|| "kubectl shop region cancel".into()),
        ..started("RegionChange", SHOP, &it.message)
    })
}

fn transfer(subject: Subject, status: &ShopDeploymentStatus) -> Option<OperationStatus> {
    let it = subject.in_status(status)?;
    // An optional database exists from the edit on, and cannot be removed.
    let can_cancel = subject == Subject::Payments && !it.has_begun();
    (it.phase != TransferPhase::Completed).then(|| OperationStatus {
        state: waiting_if(!it.has_begun()),
        phase: it.has_begun().then(|| format!("{:?}", it.phase)),
        cancel: can_cancel.then(|| "remove spec.postgres.paymentsDatabase".into()),
        ..started(subject.terms().kind, SHOP, &it.message)
    })
}

fn upgrade(status: &ShopDeploymentStatus, running: Running) -> Option<OperationStatus> {
    let blocker = &running.shop.release.upgrade_blocker;
    let progress = || {
        Some(format!(
            "upgrading from {} to {}",
            status.version,
            status.upgrading_to.as_ref()?
        ))
    };
    Some(OperationStatus {
        state: waiting_if(blocker.is_some()),
        cancel: Some("roll back the operator's Helm release".into()),
        ..started("Upgrade", SHOP, &blocker.clone().or_else(progress)?)
    })
}

fn a_move(database: &Database, status: &ShopDeploymentStatus, running: Running) -> Option<OperationStatus> {
    let (target, revert) = (database.component(), "revert the edit that started the move");
    if let Some(pending) = &database.pending {
        return Some(OperationStatus {
            state: if pending.is_refused {
                OperationState::Refused
            } else {
                OperationState::Waiting
            },
            cancel: Some(revert.into()),
            ..started("Move", &target.0, &pending.why)
        });
    }
    let moving = database.moving.as_ref()?;
    let told = status.moves.iter().find(|it| it.database == database.name)?;
    // The planner adds the removal of the other servers last.
    let removal = running.plan.waiting.iter().rfind(|it| it.component == target);
    let message = removal
        .filter(|_| moving.has_ended())
        .map_or(&told.message, |it| &it.reason);
    let can_cancel = !moving.has_ended() && !moving.undo && !moving.is_rehearsal;
    let undoing = if moving.undo && !moving.has_ended() {
        "undoing "
    } else {
        ""
    };
    Some(OperationStatus {
        state: waiting_if(told.phase == moves::Phase::Verified),
        phase: Some(format!("{:?}", told.phase)),
        cancel: can_cancel.then(|| revert.into()),
        ..started("Move", &target.0, &format!("{undoing}{}: {message}", told.change))
    })
}
