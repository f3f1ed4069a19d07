use super::*;
use shop_plan::observed::SyntheticOrder;
use shop_plan::operation::synthetic_order::INTERVAL;
use shop_plan::task::SecretRef;

fn synthetic_order(generation: i64) -> Task {
    let synthetic_key = SecretRef {
        secret: "demo-secrets".into(),
        key: "synthetic-key".into(),
    };
    Task::PlaceSyntheticOrder {
        gateway: "demo-gateway".into(),
        synthetic_key,
        shards: vec![0],
        generation,
        interval: INTERVAL,
    }
}

fn restart(uid: &str) -> Task {
    Task::RestartPod {
        pod: "demo-redis-0".into(),
        uid: uid.into(),
        reason: "its template changed".into(),
    }
}

fn passed(generation: i64) -> SyntheticOrder {
    SyntheticOrder {
        at: String::new(),
        generation,
        succeeded: true,
        tier: None,
        message: String::new(),
    }
}

#[test]
fn a_task_that_runs_is_not_started_again() {
    let (mut memory, now) = (memory::Shop::default(), Instant::now());
    assert_eq!(start(&mut memory, &restart("a"), now), Start::Now);
    assert_eq!(start(&mut memory, &restart("a"), now), Start::Running);
}

#[test]
fn one_thing_is_taken_away_at_a_time() {
    let (mut memory, now) = (memory::Shop::default(), Instant::now());
    assert_eq!(start(&mut memory, &restart("a"), now), Start::Now);
    assert_eq!(start(&mut memory, &restart("b"), now), Start::Running);
    assert_eq!(start(&mut memory, &synthetic_order(1), now), Start::Now);
    record(&mut memory, &restart("a"), Ok(String::new()), now);
    assert_eq!(start(&mut memory, &restart("b"), now), Start::Now);
}

#[test]
fn a_failed_task_is_held_back_unless_it_changed() {
    let (mut memory, now) = (memory::Shop::default(), Instant::now());
    assert_eq!(start(&mut memory, &restart("a"), now), Start::Now);
    record(&mut memory, &restart("a"), Err("no answer".into()), now);
    let held = start(&mut memory, &restart("a"), now);
    assert!(
        matches!(held, Start::In(delay) if (FIRST_HOLD / 2..=FIRST_HOLD).contains(&delay)),
        "{held:?}"
    );
    assert_eq!(start(&mut memory, &restart("b"), now), Start::Now);
}

#[test]
fn delays_grow_with_every_failure_of_the_same_task() {
    let (mut memory, mut now) = (memory::Shop::default(), Instant::now());
    for longest in [2, 4, 8, 16].map(Duration::from_secs) {
        assert_eq!(start(&mut memory, &restart("a"), now), Start::Now);
        record(&mut memory, &restart("a"), Err(String::new()), now);
        let Start::In(delay) = start(&mut memory, &restart("a"), now) else {
            panic!("held back after a failure")
        };
        assert!((longest / 2..=longest).contains(&delay), "{delay:?}");
        now += delay;
    }
}

#[test]
fn a_synthetic_order_is_placed_every_minute_and_at_once_after_a_change() {
    let (mut memory, now) = (memory::Shop::default(), Instant::now());
    memory.synthetic_order = Some(passed(1));
    memory.synthetic_order_at = Some(now);
    assert_eq!(start(&mut memory, &synthetic_order(1), now), Start::In(INTERVAL));
    assert_eq!(start(&mut memory, &synthetic_order(2), now), Start::Now);
    record(&mut memory, &synthetic_order(2), Ok(String::new()), now);
    assert_eq!(start(&mut memory, &synthetic_order(1), now + INTERVAL), Start::Now);
}

#[test]
fn the_same_failure_again_takes_no_pass_unless_it_was_waited_for() {
    let grow = Task::GrowVolume {
        component: "redis".into(),
        claim: "data".into(),
        from: "1Gi".into(),
        to: "2Gi".into(),
    };
    let (mut memory, failed) = (memory::Shop::default(), Err("no answer".to_owned()));
    for (task, again) in [(grow, false), (restart("a"), true), (synthetic_order(1), true)] {
        assert!(is_news(&memory, &task, &failed, 0));
        record(&mut memory, &task, failed.clone(), Instant::now());
        assert_eq!(is_news(&memory, &task, &failed, 0), again);
        for (outcome, pass) in [(failed.clone(), 1), (Err("refused".into()), 0), (Ok(String::new()), 0)] {
            assert!(is_news(&memory, &task, &outcome, pass));
        }
    }
}

#[test]
fn a_synthetic_order_that_passes_again_needs_no_reconcile_unless_the_last_one_may_be_stale() {
    let (mut memory, now) = (memory::Shop::default(), Instant::now());
    let (order, passed): (Task, Outcome) = (synthetic_order(1), Ok("order 2".into()));
    memory.repeats = repeat::Repeats::of(&[order.clone(), restart("a")], &Seen::Absent);
    assert!(!memory.repeats.has(&restart("a")));
    assert!(!repeat::is_unchanged(&memory, &order, &passed, Some(now)));
    record(&mut memory, &order, Ok("order 1".into()), now);
    assert!(repeat::is_unchanged(&memory, &order, &passed, Some(now)));
    assert!(!repeat::is_unchanged(
        &memory,
        &order,
        &passed,
        now.checked_sub(INTERVAL * 3)
    ));
    assert!(!repeat::is_unchanged(
        &memory,
        &order,
        &Err("no answer".into()),
        Some(now)
    ));
    memory.repeats.remove(&order);
    assert!(!repeat::is_unchanged(&memory, &order, &passed, Some(now)));
}
