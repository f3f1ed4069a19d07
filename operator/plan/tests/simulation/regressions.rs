//! Lists of events with which the search has found a fault. They stay the same when the meaning of the seeds changes.

use crate::edits::Edit;
use crate::events::Pause::{Minutes, Reconciles, UntilQuiet, UntilSwitch};
use crate::events::{Event, Pause, Step};
use crate::observe::Source;
use crate::scenario::Start;
use crate::world::Coverage;
use shop_api::spec::Count;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};

fn play(start: Start, steps: &[(Event, Pause)]) -> Coverage {
    let steps = Vec::from_iter(steps.iter().cloned().map(|(event, pause)| Step { event, pause }));
    let mut world = start.world();
    if let Err(violation) = world.play(&steps) {
        panic!("{violation:?}\n{}", world.history.join("\n"));
    }
    world.coverage
}

#[test]
fn claims_that_come_back_are_not_taken_for_a_cancelled_move() {
    let event = Event::EarlierClaimsReturn {
        database: ORDERS,
        gap: 0,
        is_slow: true,
    };
    assert_eq!(play(Start::Tiny, &[(event, UntilQuiet)])["manual actions"], 1);
}

#[test]
fn an_undone_move_waits_for_the_hold_and_keeps_its_volumes_while_a_standby_is_down() {
    let steps = [
        (Event::Edit(Edit::Revision(PAYMENTS, Some(1))), UntilSwitch),
        (Event::StandbyFails(PAYMENTS, 0), UntilQuiet),
        (Event::Edit(Edit::Hold(true)), UntilQuiet),
        (Event::UndoMoves, UntilQuiet),
        (Event::Edit(Edit::Hold(false)), Minutes(25 * 60)),
    ];
    assert_eq!(play(Start::TinyWithStandbys, &steps)["cutovers back"], 1);
}

#[test]
fn a_smaller_audience_keeps_the_standbys() {
    let event = Event::Edit(Edit::Audience(Some(Count(10_000))));
    assert_eq!(play(Start::Small, &[(event, UntilQuiet)])["shops converged"], 1);
}

#[test]
fn a_partly_restored_shop_that_is_recreated_twice_stays_closed() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::RecreateShop, UntilQuiet),
        (Event::RecreateShop, UntilQuiet),
    ];
    assert_eq!(play(Start::Tiny, &steps)["restores finished"], 1);
}

#[test]
fn a_partly_restored_shop_that_is_recreated_while_suspended_stays_closed_when_it_resumes() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::Edit(Edit::Suspend(true)), UntilQuiet),
        (Event::RecreateShop, UntilQuiet),
    ];
    assert_eq!(play(Start::Tiny, &steps)["restores finished"], 1);
}

#[test]
fn a_repeated_cutover_does_not_wait_for_the_upgrade_that_waits_for_it() {
    let steps = [
        (Event::Edit(Edit::Revision(ORDERS, Some(3))), UntilQuiet),
        (Event::UpgradeOperator, UntilQuiet),
        (Event::UndoMoves, UntilQuiet),
        (Event::Edit(Edit::Revision(ORDERS, Some(3))), UntilQuiet),
    ];
    assert_eq!(play(Start::Tiny, &steps)["shops converged"], 1);
}

#[test]
fn a_partly_restored_shop_that_is_recreated_starts_no_service_while_its_deployments_are_unknown() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::RecreateShop, Reconciles(0)),
        (Event::Unknown(Source::Deployments, 1), UntilQuiet),
    ];
    assert_eq!(play(Start::TinyWithStandbys, &steps)["restores finished"], 1);
}

#[test]
fn a_partly_restored_shop_that_is_recreated_waits_for_a_database_that_is_silent_for_a_day() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::Edit(Edit::Revision(PAYMENTS, None)), UntilSwitch),
        (Event::RecreateShop, UntilQuiet),
        (Event::PatroniIsSilent(PAYMENTS, 1), Minutes(3)),
        (Event::RecreateShop, Reconciles(6)),
        (Event::UpgradeOperator, Minutes(25 * 60)),
    ];
    assert_eq!(play(Start::TinyWithStandbys, &steps)["restores finished"], 1);
}

#[test]
fn a_finished_restore_that_is_forgotten_during_a_move_names_the_way_out() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilQuiet),
        (Event::Edit(Edit::Hold(true)), UntilQuiet),
        (Event::Edit(Edit::Revision(CATALOG, Some(1))), UntilQuiet),
        (Event::LoseStatus, UntilQuiet),
    ];
    assert_eq!(play(Start::TinyWithStandbys, &steps)["shops converged"], 1);
}

#[test]
fn the_switchover_before_a_scale_down_waits_for_the_restart_of_another_database() {
    let steps = [
        (Event::PrimaryCrashes(PAYMENTS, 0), UntilQuiet),
        (Event::Edit(Edit::Audience(Some(Count(100_000)))), Reconciles(1)),
        (Event::Edit(Edit::Revision(PAYMENTS, Some(1))), Reconciles(4)),
        (Event::Edit(Edit::Replicas(PAYMENTS, Some(0))), UntilQuiet),
    ];
    assert_eq!(
        play(Start::TinyWithStandbysWithoutBackups, &steps)["shops converged"],
        1
    );
}

#[test]
fn the_optional_databases_are_added_restored_and_moved() {
    let steps = [
        (Event::AddDatabases(vec![INVENTORY, CONTENT]), Reconciles(4)),
        (Event::AddDatabases(vec![ANALYTICS]), Minutes(3)),
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilQuiet),
        (Event::Edit(Edit::Revision(INVENTORY, Some(1))), Reconciles(0)),
        (Event::Edit(Edit::ContentShards(Some(2))), Reconciles(0)),
        (Event::Edit(Edit::Revision(ANALYTICS, Some(1))), UntilQuiet),
    ];
    let coverage = play(Start::TinyWithStandbys, &steps);
    let once = [
        "stock transferred",
        "content transferred",
        "analytics transferred",
        "restores finished",
    ];
    assert_eq!(once.map(|it| coverage[it]), [1; 4]);
    assert_eq!(coverage["moves completed"], 3);
}

/// The added database has missed the first restore, which does not mean that the restore was interrupted.
#[test]
fn a_recreated_shop_remembers_that_a_database_is_younger_than_its_last_restore() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::Edit(Edit::Revision(INVENTORY, Some(1))), UntilQuiet),
        (Event::RequestRestore, UntilQuiet),
        (Event::AddDatabases(vec![ANALYTICS]), UntilQuiet),
        (Event::RecreateShop, Minutes(3)),
    ];
    assert_eq!(play(Start::TinyWithStandbys, &steps)["restores finished"], 2);
}

#[test]
fn a_database_that_is_added_to_a_recreated_and_partly_restored_shop_is_left_out_of_the_restore() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::PrimaryCrashes(ORDERS, 0), Reconciles(0)),
        (Event::RecreateShop, UntilQuiet),
        (Event::RecreateShop, UntilQuiet),
        (Event::AddDatabases(vec![CONTENT]), UntilQuiet),
    ];
    let coverage = play(Start::TinyWithStandbys, &steps);
    assert_eq!(
        ["restores finished", "content transferred"].map(|it| coverage[it]),
        [1; 2]
    );
}

#[test]
fn a_database_that_was_added_during_an_interrupted_restore_is_still_left_out_after_a_recreation() {
    let steps = [
        (Event::RequestRestore, UntilQuiet),
        (Event::ConfirmRestore, UntilSwitch),
        (Event::RecreateShop, UntilQuiet),
        (Event::AddDatabases(vec![ANALYTICS]), UntilQuiet),
        (Event::RecreateShop, UntilQuiet),
    ];
    let coverage = play(Start::Tiny, &steps);
    assert_eq!(
        ["restores finished", "analytics transferred"].map(|it| coverage[it]),
        [1; 2]
    );
}
