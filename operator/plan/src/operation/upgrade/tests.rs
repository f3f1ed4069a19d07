//! Who begins when: turns, maintenance windows, edits and rollbacks; and when an upgrade is over.

use super::*;
use crate::accepted::AcceptedSpec;
use crate::fixtures::{self, deployment, empty_world, inputs};
use crate::health::{Health, State};
use crate::object::{Body, Wave};
use crate::observed::SyntheticOrder;
use serde_json::json;
use shop_api::condition::Condition;

const OLD: &str = "0.1.0+old";
/// Open on Sundays; the tests' clock stands on a Monday.
const CLOSED: &str = "[{days: [Sun], start: '02:00', duration: 3h}]";

/// A shop that runs `OLD` and sells.
fn shop(name: &str, users: &str) -> ShopDeployment {
    let mut shop = deployment(&format!("audience: {{dailyActiveUsers: {users}}}"));
    shop.metadata.name = Some(name.into());
    shop.status = Some(ShopDeploymentStatus {
        version: OLD.into(),
        conditions: vec![condition(READY, "True")],
        ..ShopDeploymentStatus::default()
    });
    shop
}

fn condition(kind: &str, status: &str) -> Condition {
    Condition {
        kind: kind.into(),
        status: status.into(),
        reason: "Suspended".into(),
        message: String::new(),
        last_transition_time: String::new(),
        observed_generation: None,
    }
}

/// It was well when that began.
fn upgrading(mut shop: ShopDeployment, to: &str) -> ShopDeployment {
    status(&mut shop).upgrading_to = Some(to.into());
    shop
}

fn stalled(mut shop: ShopDeployment) -> ShopDeployment {
    status(&mut shop).conditions.push(condition(STALLED, "True"));
    shop
}

fn upgraded(mut shop: ShopDeployment) -> ShopDeployment {
    status(&mut shop).version = inputs().release();
    shop
}

fn with_windows(mut shop: ShopDeployment, windows: &str) -> ShopDeployment {
    shop.spec.maintenance_windows = deployment(&format!("maintenanceWindows: {windows}"))
        .spec
        .maintenance_windows;
    shop
}

fn status(shop: &mut ShopDeployment) -> &mut ShopDeploymentStatus {
    shop.status.as_mut().expect("it has one")
}

/// Why a shop that was given a release with this spec waits for the next.
fn waits_with(shop: &ShopDeployment, given: &str, spec: &ShopDeploymentSpec, others: &[&ShopDeployment]) -> String {
    let accepted = AcceptedSpec {
        shop: String::new(),
        spec: spec.clone(),
        release: Some(given.into()),
        floors: Default::default(),
    };
    let seen = Observed {
        accepted_spec: Seen::Known(accepted),
        others: others.iter().map(|other| Arc::new(peer(other))).collect(),
        ..empty_world()
    };
    let release = release(shop, &inputs(), &seen).expect("all is known");
    let blocker = release.upgrade_blocker.unwrap_or_default();
    let wanted = if blocker.is_empty() {
        inputs().release()
    } else {
        given.into()
    };
    assert_eq!(release.version, wanted);
    blocker
}

fn waits(shop: &ShopDeployment, others: &[&ShopDeployment]) -> String {
    waits_with(shop, OLD, &shop.spec, others)
}

#[test]
fn the_smallest_audience_comes_first_and_the_next_when_it_has_finished() {
    let (small, large) = (shop("small", "10k"), shop("a-large", "1M"));
    assert_eq!(waits(&small, &[&large]), "");
    let message = format!(
        "the upgrade to {} waits for shop default/small, whose upgrade from {OLD} ",
        inputs().release()
    );
    assert_eq!(waits(&large, &[&small]), format!("{message}comes first"));
    let mut begun = upgrading(small, &inputs().release());
    assert_eq!(waits(&large, &[&begun]), format!("{message}is in progress"));
    assert_eq!(waits_with(&begun, &inputs().release(), &begun.spec, &[&large]), "");
    status(&mut begun).conditions.push(condition(STALLED, "True"));
    assert!(waits(&large, &[&begun]).contains("has a problem: see kubectl describe shop small -n default"));
    status(&mut begun).upgrading_to = None;
    assert_eq!(waits(&large, &[&upgraded(begun)]), "");
}

/// Else an abandoned one would keep the release from all others.
#[test]
fn a_shop_that_has_a_problem_already_comes_last() {
    let (mut abandoned, other) = (stalled(shop("abandoned", "10k")), shop("other", "1M"));
    assert_eq!(waits(&other, &[&abandoned]), "");
    assert!(waits(&abandoned, &[&other]).ends_with("comes first"));
    // It never gets through with this release, nor with an earlier one.
    status(&mut abandoned).unwell_before_upgrade = true;
    for release in [inputs().release(), "0.1.0+between".into()] {
        status(&mut abandoned).upgrading_to = Some(release);
        assert_eq!(waits(&other, &[&abandoned]), "");
    }
}

#[test]
fn nobody_waits_for_a_shop_that_lost_a_node_during_its_upgrade() {
    let mut first = stalled(upgrading(shop("first", "10k"), &inputs().release()));
    status(&mut first).conditions[1].reason = NODE_LOST.into();
    let next = shop("next", "1M");
    assert_eq!(waits(&next, &[&first]), "");
    // Nor is it broken, so the release after that one comes in its turn.
    status(&mut first).upgrading_to = Some("0.1.0+between".into());
    assert_ne!(waits_with(&first, "0.1.0+between", &first.spec, &[&next]), "");
}

#[test]
fn a_shop_that_an_earlier_release_broke_gets_the_next_one_at_once_and_holds_nobody_up() {
    let between = "0.1.0+between";
    let (broken, first) = (
        stalled(upgrading(shop("broken", "100k"), between)),
        shop("first", "10k"),
    );
    assert_eq!(waits_with(&broken, between, &broken.spec, &[&first]), "");
    assert_eq!(waits(&first, &[&broken]), "");
}

/// Its datastores wait for a window, so it has two releases; a third one is not tested there first.
#[test]
fn a_healthy_shop_gets_the_next_release_in_its_turn() {
    let between = "0.1.0+between";
    let (half, first) = (upgrading(shop("half", "100k"), between), shop("first", "10k"));
    assert!(waits_with(&half, between, &half.spec, &[&first]).ends_with("comes first"));
    assert_eq!(waits(&first, &[&half]), "");
    assert!(waits(&shop("last", "1M"), &[&half]).ends_with("comes first"));
}

#[test]
fn nobody_waits_for_a_shop_that_does_not_sell_nor_does_it_wait() {
    let (mut asleep, other) = (shop("asleep", "10k"), shop("other", "100k"));
    status(&mut asleep).conditions = vec![condition(READY, "False")];
    assert_eq!(waits(&other, &[&asleep]), "");
    let under_way = upgrading(other, "0.1.0+new");
    assert_eq!(waits(&asleep, &[&under_way]), "");
    asleep.status = None;
    assert_eq!(waits(&asleep, &[&under_way]), "");
}

#[test]
fn a_shop_outside_its_windows_waits_and_holds_nobody_up() {
    let (closed, other) = (with_windows(shop("closed", "10k"), CLOSED), shop("other", "100k"));
    assert!(waits(&closed, &[]).ends_with("waits for the maintenance window of Sun 2025-11-30 02:00 UTC"));
    assert_eq!(waits(&other, &[&closed]), "");
    // Begun by an edit, or when its window closed too early.
    let mut begun = upgrading(closed, &inputs().release());
    assert_eq!(waits(&other, &[&begun]), "");
    status(&mut begun).conditions.push(condition(STALLED, "True"));
    assert_ne!(waits(&other, &[&begun]), "", "the release may be to blame");
}

#[test]
fn an_edit_that_restarts_pods_begins_at_once() {
    let (first, shop) = (shop("first", "10k"), shop("shop", "100k"));
    let before = deployment("{audience: {dailyActiveUsers: 100k}, services: {user: {env: {A: b}}}}").spec;
    assert_eq!(waits_with(&shop, OLD, &before, &[&first]), "");
    let broken = stalled(upgrading(first.clone(), &inputs().release()));
    let held = waits_with(&shop, OLD, &before, &[&broken]);
    assert!(held.contains("Edits that restart pods also wait"), "{held}");
    let scaled = "{audience: {dailyActiveUsers: 100k}, services: {user: {replicas: 3}}, gateway: {replicas: 3}}";
    let larger = "{audience: {dailyActiveUsers: 100k}, postgres: {orders: {storage: {size: 50Gi}}}}";
    let watched = "{audience: {dailyActiveUsers: 100k}, observability: {alerts: {dashboardsUrl: 'http://g'}}}";
    let tuned = "{audience: {dailyActiveUsers: 100k}, postgres: {catalog: {replicas: 2, parameters: {work_mem: 8MB}}}, \
                 serviceLabels: {team: a}}";
    for before in [
        deployment(tuned).spec,
        deployment(scaled).spec,
        deployment(watched).spec,
        with_windows(shop.clone(), CLOSED).spec,
        deployment(larger).spec,
    ] {
        assert_ne!(waits_with(&shop, OLD, &before, &[&first]), "");
    }
}

#[test]
fn only_synchronous_replication_between_regions_restarts_pods() {
    let spec = |replication| {
        let link = "link: {secretRef: {name: link}}";
        deployment(&format!(
            "multiRegion: {{regions: [], preferredRegion: east, {link}, replication: {replication}}}"
        ))
        .spec
    };
    assert!(!restarts_pods(&deployment("{}").spec, &spec("Asynchronous")));
    assert!(restarts_pods(&spec("Synchronous"), &spec("Asynchronous")));
}

/// Back to the first release: one shop has the second, one is stuck between them, one never got it.
#[test]
fn after_a_rollback_the_failed_upgrade_is_taken_back_at_once() {
    let failed = stalled(upgrading(upgraded(shop("failed", "20k")), "0.1.0+bad"));
    let mut finished = shop("finished", "10k");
    status(&mut finished).version = "0.1.0+bad".into();
    let untouched = upgraded(shop("untouched", "30k"));
    let give = |shop: &ShopDeployment, given: &str, other| waits_with(shop, given, &shop.spec, &[other, &untouched]);
    assert_eq!(give(&failed, "0.1.0+bad", &finished), "");
    assert_eq!(give(&finished, "0.1.0+bad", &failed), "");
    assert_eq!(
        waits_with(&untouched, &inputs().release(), &untouched.spec, &[&failed]),
        ""
    );
    assert_eq!(give(&finished, "0.1.0+bad", &untouched), "");
}

#[test]
fn what_cannot_be_read_is_not_decided_on() {
    let seen = Observed {
        accepted_spec: Seen::Unknown("not listed".into()),
        ..empty_world()
    };
    assert!(release(&shop("shop", "10k"), &inputs(), &seen).is_err());
}

#[test]
fn an_upgrade_is_over_with_an_order_that_passed_all_new_pods() {
    let labels = names::labels("demo", "service", "order");
    let template = json!({"metadata": {"annotations": {names::TEMPLATE_ANNOTATION: "new"}}});
    let body = json!({"kind": "Deployment", "metadata": {"name": "demo-order", "labels": labels}, "spec": {
        "template": template}});
    let plan = Plan {
        objects: vec![Object {
            component: "service/order".into(),
            wave: Wave::Work,
            body: Body::Applied(body),
        }],
        health: [
            ("service/order".into(), Health::new(State::Ready, "", 1, 1)),
            ("observability/logs".into(), Health::new(State::Unavailable, "", 0, 1)),
        ]
        .into(),
        ..Plan::default()
    };
    let finished = |template: &str, ordered: &str, succeeded: bool| {
        let mut pod = fixtures::pod("demo", "service", "order", "demo-order-6c4");
        pod.metadata.annotations = Some([(names::TEMPLATE_ANNOTATION.to_owned(), template.to_owned())].into());
        let ready = json!({"conditions": [
            {"type": "Ready", "status": "True", "lastTransitionTime": "2025-11-24T16:00:00Z"}]});
        pod.status = serde_json::from_value(ready).expect("a pod's status");
        let order = SyntheticOrder {
            at: ordered.into(),
            generation: 1,
            succeeded,
            tier: None,
            message: String::new(),
        };
        let seen = Observed {
            pods: Seen::Known(vec![pod]),
            synthetic_order: Seen::Known(order),
            ..empty_world()
        };
        is_finished(&fixtures::shop(), &plan, &seen)
    };
    assert!(finished("new", "2025-11-24T16:00:01Z", true));
    assert!(!finished("new", "2025-11-24T16:00:01Z", false));
    assert!(!finished("new", "2025-11-24T15:59:59Z", true));
    assert!(!finished("old", "2025-11-24T16:00:01Z", true));
}
