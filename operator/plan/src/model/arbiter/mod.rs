//! The long-running operations of a shop, and which of them may overlap. This module depends only on the API types, so
//! validation, components and the drill runner can all ask it. See docs/operations.md.

mod rules;
#[cfg(test)]
mod tests;

use crate::transfer::Subject;
pub use rules::{Verdict, verdict};
use shop_api::ShopDeploymentStatus;
use shop_api::backup;
use shop_api::moves::{MoveStatus, Phase};
use shop_api::region::RegionPhase;
use std::fmt;

/// An operation, or the part of one that has its own rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// A move until its cutover.
    Copy,
    Cutover,
    /// A move from its cutover to its end, while the side that does not serve follows the other.
    UndoWindow,
    /// A restore in place.
    Restore,
    /// The shop has not been given the operator's release yet, so its pod templates cannot change.
    PendingUpgrade,
    Upgrade,
    /// A rolling restart of a datastore.
    Restart,
    PasswordRotation,
    /// The transfer of data into another database.
    Transfer(Subject),
    Drill,
    /// The shop has a standby region. This lasts until `spec.multiRegion` is removed.
    TwoRegions,
    /// This region is not the active one, or is changing its role.
    InactiveRegion,
}

/// A stage and what it acts on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub stage: Stage,
    /// `None` stands for the whole shop.
    pub database: Option<String>,
}

impl Operation {
    pub fn of_shop(stage: Stage) -> Self {
        Self { stage, database: None }
    }

    pub fn of_database(stage: Stage, database: &str) -> Self {
        Self {
            stage,
            database: Some(database.into()),
        }
    }

    /// Returns `None` for a move that has ended.
    pub fn of_move(database: &str, status: &MoveStatus) -> Option<Self> {
        let stage = match status.phase {
            Phase::Completed | Phase::Cancelled => return None,
            Phase::Switched => Stage::UndoWindow,
            // After an undo, the old servers serve and the new ones follow. Older movers report only `is_switched`.
            _ if status.has_cut_over || status.is_switched => Stage::UndoWindow,
            Phase::Switching => Stage::Cutover,
            Phase::Preparing | Phase::Copying | Phase::Verifying | Phase::Verified => Stage::Copy,
        };
        Some(Self::of_database(stage, database))
    }

    /// The operation that keeps this one from starting. A refusal takes precedence over a wait.
    pub fn blocker<'a>(&self, running: &'a [Self]) -> Option<&'a Self> {
        let overlaps = |other: &&Self| match (&self.database, &other.database) {
            (Some(own), Some(other)) => own == other,
            _ => true,
        };
        let with = |wanted: Verdict| {
            let mut candidates = running.iter().filter(overlaps);
            candidates.find(|other| verdict(self.stage, other.stage) == wanted)
        };
        with(Verdict::Refuse).or_else(|| with(Verdict::Wait))
    }
}

/// The moves, the restore, the upgrade, the transfers and the standby role that a status reports as in progress.
pub fn in_status(status: &ShopDeploymentStatus) -> Vec<Operation> {
    let is_restoring = status
        .restore
        .as_ref()
        .is_some_and(|it| it.phase != backup::Phase::Done);
    let is_inactive = status.region.as_ref().is_some_and(|it| it.phase != RegionPhase::Active);
    let moves = status
        .moves
        .iter()
        .filter_map(|it| Operation::of_move(&it.database, it));
    moves
        .chain(is_restoring.then(|| Operation::of_shop(Stage::Restore)))
        .chain(status.upgrading_to.iter().map(|_| Operation::of_shop(Stage::Upgrade)))
        .chain(transfers(status))
        .chain(is_inactive.then(|| Operation::of_shop(Stage::InactiveRegion)))
        .collect()
}

pub fn transfers(status: &ShopDeploymentStatus) -> impl Iterator<Item = Operation> {
    let is_running = |subject: &Subject| subject.in_status(status).is_some_and(|it| it.is_running());
    let running = Subject::ALL.into_iter().filter(is_running);
    running.map(|subject| Operation::of_shop(Stage::Transfer(subject)))
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.stage {
            Stage::Copy | Stage::Cutover => "the move",
            Stage::UndoWindow => "the undo window of the move",
            Stage::Restore => "the restore",
            Stage::PendingUpgrade | Stage::Upgrade => "the shop's upgrade",
            Stage::Restart => "the rolling restart",
            Stage::PasswordRotation => "the password rotation",
            Stage::Transfer(subject) => return write!(f, "the transfer of {}", subject.terms().title),
            Stage::Drill => "the drill",
            Stage::TwoRegions => "the removal of spec.multiRegion",
            Stage::InactiveRegion => "the standby role of this region",
        })?;
        self.database.iter().try_for_each(|name| write!(f, " of {name}"))
    }
}
