use super::*;
use crate::Health;
use crate::component::postgres;
use crate::fixtures::{empty_world, pod, shop, shop_of};
use serde_json::json;

fn made_for(step: u32) -> Pod {
    let mut pod = pod("demo", "service", "order", "demo-order-a");
    pod.metadata.annotations = Some([(names::PASSWORDS_ANNOTATION.into(), Step(step).key())].into());
    pod
}

/// At a step since so many minutes, with a key that has changed.
fn world(step: u32, minutes: i64, key: &str) -> Observed {
    let found = Passwords {
        step: Step(step),
        updated: shop().now - SignedDuration::from_mins(minutes),
        changed: BTreeMap::from_iter((step == 0).then(|| (key.to_owned(), None))),
        changing: [key.to_owned()].into(),
        ..Passwords::default()
    };
    Observed {
        passwords: Seen::Known(found),
        pods: Seen::Known(vec![made_for(step)]),
        ..empty_world()
    }
}

/// The next step, and what is waited for, where everything else is well but for `spoil`.
fn next(shop: &ValidatedShop, seen: &Observed, spoil: impl FnOnce(&mut Plan)) -> (Wanted, String) {
    let shop = ValidatedShop {
        password_step: step(seen),
        ..shop.clone()
    };
    let mut well = Plan {
        objects: crate::plan(&shop, seen).unwrap().objects,
        ..Plan::default()
    };
    spoil(&mut well);
    plan(&shop, seen, &mut well);
    (
        well.passwords.unwrap(),
        well.waiting.into_iter().map(|waiting| waiting.reason).collect(),
    )
}

#[test]
fn a_change_takes_three_steps_and_ends_at_the_other_login() {
    let after = |step, minutes, key| next(&shop(), &world(step, minutes, key), |_| ()).0.step.0;
    assert_eq!([0, 1, 2, 3].map(|step| after(step, 2, "redis-password")), [1, 2, 3, 3]);
    assert_eq!([1, 2].map(|step| after(step, 1, "redis-password")), [1, 2]);
    assert_eq!([19, 20].map(|minutes| after(2, minutes, key::TOKEN_SEED)), [2, 3]);
    assert_eq!(
        [0, 1, 2, 3, 4, 5, 6].map(|step| Step(step).suffix()),
        ["", "", "_b", "_b", "_b", "", ""]
    );
}

#[test]
fn no_password_is_dropped_while_anybody_may_still_need_it() {
    let seen = world(2, 60, "orders-password");
    let waits = |seen: &Observed, spoil: &dyn Fn(&mut Plan), words: &str| {
        let (wanted, waiting) = next(&shop(), seen, spoil);
        assert!(wanted.step == Step(2) && waiting.contains(words), "{waiting}");
    };
    let degraded = Health::new(State::Degraded, "", 1, 2);
    waits(
        &seen,
        &|plan| drop(plan.health.insert("redis".into(), degraded.clone())),
        "redis to be healthy",
    );
    let secret = crate::task::SecretRef::of("demo", "a");
    let task = postgres::Task::EnsureDatabase {
        scope: "demo-orders-0".into(),
        host: String::new(),
        superuser_password: secret.clone(),
        database: String::new(),
        password: secret.clone(),
        max_connections: 1,
        monitor_password: secret,
        step: Step(2),
        primary: None,
    };
    waits(
        &seen,
        &|plan| plan.tasks.push(task.clone().into()),
        "ensure_database demo-orders-0",
    );
    let behind = Observed {
        pods: Seen::Known(vec![made_for(2), made_for(1)]),
        ..seen
    };
    waits(&behind, &|_| (), "pod demo-order-a to be replaced");
}

#[test]
fn without_tls_the_password_of_replication_stays() {
    let (mut plain, seen) = (shop_of("tls: {enabled: false}"), world(0, 60, "postgres-replication"));
    plain.rotate = "passwords/1".into();
    let (wanted, _) = next(&plain, &seen, |_| ());
    assert_eq!((wanted.step, wanted.generate.len()), (Step(0), 16));
    assert!(problems(&plain, &seen)[0].contains("only with spec.tls"));
}

#[test]
fn the_pods_remember_the_step_of_a_lost_secret() {
    let seen = Observed {
        passwords: Seen::Absent,
        ..world(3, 0, "")
    };
    assert_eq!(step(&seen), Step(3));
}

#[test]
fn two_deployments_are_replaced_at_a_time() {
    // The steps of each one's template and pod.
    let awaiting = |steps: [(u32, u32); 4]| {
        let (mut deployments, mut pods) = (Vec::new(), Vec::new());
        for (name, (template, running)) in ["a", "b", "c", "d"].into_iter().zip(steps) {
            let metadata = json!({"name": name, "labels": {names::NAME: name}});
            let spec = json!({"selector": {}, "template": {"metadata": made_for(template).metadata}});
            deployments.push(serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap());
            let mut pod = made_for(running);
            pod.metadata.labels = Some([(names::NAME.into(), name.into())].into());
            pods.push(pod);
        }
        let seen = Observed {
            deployments: Seen::Known(deployments),
            pods: Seen::Known(pods),
            ..world(1, 0, "")
        };
        String::from_iter(awaiting_their_turn(&seen).into_keys())
    };
    assert_eq!(awaiting([(0, 0); 4]), "cd");
    assert_eq!(awaiting([(1, 0), (1, 0), (0, 0), (0, 0)]), "cd");
    assert_eq!(awaiting([(1, 1), (1, 0), (0, 0), (0, 0)]), "d");
}

#[test]
fn no_token_is_signed_with_a_key_that_a_gateway_lacks() {
    let after = |token_keys| {
        let mut seen = world(1, 60, key::TOKEN_SEED);
        seen.pods = Seen::Known(vec![made_for(1), pod("demo", "gateway", "gateway", "a")]);
        let report = shop_contract::gateway::Report {
            token_keys,
            ..Default::default()
        };
        let view = crate::datastore::View::Gateway([("a".into(), report)].into());
        crate::fixtures::datastores(&mut seen).insert("demo-gateway".into(), Seen::Known(view));
        next(&shop(), &seen, |_| ()).0.step.0
    };
    assert_eq!([1, 2].map(after), [1, 2]);
}
