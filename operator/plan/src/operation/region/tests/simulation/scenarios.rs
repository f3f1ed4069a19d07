//! Random and fixed sequences of steps, and what must hold when the regions have settled after them.

use super::*;
use proptest::test_runner::TestRunner;
use std::cell::Cell;

fn steps(actions: &'static [Action]) -> impl Strategy<Value = Vec<(usize, Step)>> {
    let step = prop_oneof![
        90 => prop::sample::select(&ROUND[..]),
        8 => (0..2_usize).prop_map(Step::Sell),
        4 => (0..2_usize).prop_map(Step::Checkpoint),
        2 => (0..2_usize).prop_map(Step::FailLocally),
        1 => Just(Step::ToggleLink),
        3 => prop::sample::select(actions).prop_map(Step::Request),
    ];
    prop::collection::vec((0..2_usize, step), 0..1200)
}

fn run(actions: &'static [Action], at_the_end: impl Fn(&mut World) -> Result<(), TestCaseError>) {
    let mut runner = TestRunner::new(ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(400)
    });
    let scenario = |(has_serving_standby, steps): (bool, Vec<(usize, Step)>)| {
        let mut world = World::new(has_serving_standby);
        for (side, step) in steps {
            world.step(side, step);
            world.check()?;
        }
        world.settle()?;
        at_the_end(&mut world)
    };
    runner.run(&(any::<bool>(), steps(actions)), scenario).unwrap();
}

#[test]
fn evacuations_lose_no_order_and_never_have_two_writers() {
    let handovers = Cell::new(0);
    run(&[Action::Evacuate, Action::Evacuate, Action::Cancel], |world| {
        handovers.set(handovers.get() + world.handovers);
        let phases = world.phases();
        prop_assert!([[Active, Standby], [Standby, Active]].contains(&phases), "{phases:?}");
        Ok(())
    });
    assert!(handovers.get() > 100, "only {} evacuations ended", handovers.get());
}

#[test]
fn after_any_failovers_one_region_serves_and_the_other_is_its_standby_or_fenced() {
    let fenced = Cell::new(0);
    let has_one_writer =
        |world: &World| matches!(world.phases(), [Active, Standby | Fenced] | [Standby | Fenced, Active]);
    run(&[Action::Evacuate, Action::Cancel, Action::Failover], |world| {
        fenced.set(fenced.get() + u32::from(world.phases().contains(&Fenced)));
        // A person decides between equal claims, and between two fenced regions.
        if !has_one_writer(world) {
            let side = usize::from(world.phases()[0] == Standby);
            world.step(side, Step::Request(Action::Failover));
            world.settle()?;
        }
        let (phases, [east, west]) = (world.phases(), &world.regions);
        prop_assert!(
            has_one_writer(world) && east.can_sell() != west.can_sell(),
            "{phases:?}"
        );
        if phases.contains(&Standby) {
            prop_assert_eq!(&east.databases[1].log, &west.databases[1].log);
        }
        Ok(())
    });
    assert!(fenced.get() > 50, "only {} regions were fenced", fenced.get());
}

#[test]
fn whatever_is_requested_one_region_keeps_its_data_and_a_person_can_restore_the_standby() {
    let rebuilds = Cell::new(0);
    run(&Action::ALL, |world| {
        let is_redundant = |world: &World| matches!(world.phases(), [Active, Standby] | [Standby, Active]);
        if !is_redundant(world) {
            let rank = |it: &Region| {
                (
                    it.databases.iter().all(|it| !it.is_deleted),
                    it.role.phase != Rebuilding,
                    it.role.epoch,
                )
            };
            let kept = usize::from(rank(&world.regions[1]) > rank(&world.regions[0]));
            for (side, action) in [
                (kept, Action::Cancel),
                (kept, Action::Failover),
                (1 - kept, Action::Rebuild),
            ] {
                world.step(side, Step::Request(action));
                world.settle()?;
            }
        }
        prop_assert!(is_redundant(world), "{:?}", world.phases());
        prop_assert_eq!(&world.regions[0].databases[1].log, &world.regions[1].databases[1].log);
        rebuilds.set(rebuilds.get() + world.rebuilds);
        Ok(())
    });
    assert!(rebuilds.get() > 100, "only {} rebuilds ended", rebuilds.get());
}

#[test]
fn an_evacuation_waits_for_a_standby_that_a_local_failover_has_left_ahead() {
    use Step::*;
    let mut world = World::new(false);
    for step in [PollPeer, PollLeaders, Request(Action::Evacuate), Configure(0)] {
        world.step(0, step);
    }
    world.step(1, Replicate(0));
    for step in [FailLocally(0), Configure(0), Configure(1), PollLeaders, Decide] {
        world.step(0, step);
    }
    world.settle().unwrap();
    assert_eq!(world.phases(), [Standby, Active]);
}

#[test]
fn an_evacuation_is_cancelled_if_a_primary_changes_just_before_its_demotion() {
    use Step::*;
    let mut world = World::new(false);
    let evacuation = [
        Request(Action::Evacuate),
        Configure(0),
        Configure(1),
        PollLeaders,
        Decide,
    ];
    for step in [PollPeer, PollLeaders].into_iter().chain(evacuation) {
        world.step(0, step);
    }
    assert_eq!(world.phases(), [Demoting, Standby]);
    // The new primary has the mark, but lacks a later record that the other region has received.
    for (side, step) in [
        (0, Checkpoint(0)),
        (1, Replicate(0)),
        (1, Replicate(0)),
        (0, FailLocally(0)),
    ] {
        world.step(side, step);
    }
    world.settle().unwrap();
    assert_eq!(world.phases(), [Active, Standby]);

    world.step(0, Request(Action::Evacuate));
    world.settle().unwrap();
    assert_eq!(world.phases(), [Standby, Active]);
}
