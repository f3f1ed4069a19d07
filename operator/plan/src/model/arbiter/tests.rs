use super::Stage::{
    Copy, Cutover, Drill, PasswordRotation, PendingUpgrade, Restart, Restore, Transfer, UndoWindow, Upgrade,
};
use super::*;

const STAGES: [Stage; 15] = [
    Stage::TwoRegions,
    Stage::InactiveRegion,
    Copy,
    Cutover,
    UndoWindow,
    Restore,
    PendingUpgrade,
    Upgrade,
    Restart,
    PasswordRotation,
    Transfer(Subject::Payments),
    Transfer(Subject::Stock),
    Transfer(Subject::Content),
    Transfer(Subject::Analytics),
    Drill,
];

/// A copy ends only with its cutover, and a pending upgrade only when the upgrade starts.
fn waits_to_end(stage: Stage, other: Stage) -> bool {
    let next = match stage {
        Copy => Cutover,
        PendingUpgrade => Upgrade,
        // It waits only before it is in progress.
        Transfer(_) => return false,
        stage => stage,
    };
    verdict(next, other) == Verdict::Wait
}

#[test]
fn operations_never_wait_for_each_other_in_a_cycle() {
    let mut left = STAGES.to_vec();
    while let Some(free) = left
        .iter()
        .position(|it| !left.iter().any(|other| waits_to_end(*it, *other)))
    {
        left.remove(free);
    }
    assert_eq!(left, []);
}

#[test]
fn only_operations_on_the_same_database_or_the_whole_shop_block() {
    let running = [
        Operation::of_shop(Upgrade),
        Operation::of_database(UndoWindow, "orders"),
    ];
    let blocker = |wanted: Operation| wanted.blocker(&running).map(ToString::to_string);
    assert_eq!(blocker(Operation::of_database(Restart, "catalog")), None);
    let window = Some("the undo window of the move of orders".to_owned());
    assert_eq!(blocker(Operation::of_database(Restart, "orders")), window);
    assert_eq!(blocker(Operation::of_shop(Restore)), window);
    assert_eq!(blocker(Operation::of_database(Copy, "orders")), window);
    assert_eq!(
        blocker(Operation::of_database(Copy, "catalog")).unwrap(),
        "the shop's upgrade"
    );
}

#[test]
fn a_move_that_is_being_undone_is_still_in_its_undo_window() {
    let stage = |has_cut_over| {
        let status = MoveStatus {
            phase: Phase::Verifying,
            has_cut_over,
            ..MoveStatus::default()
        };
        Operation::of_move("orders", &status).unwrap().stage
    };
    assert_eq!([false, true].map(stage), [Copy, UndoWindow]);
}
