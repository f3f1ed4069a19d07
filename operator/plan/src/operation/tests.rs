//! Stories of changed templates and restarts in a tiny simulated world: databases whose pods start at once, unless
//! their image is `absent` (nobody can pull it) or `faulty` (it passes its preflight and does not run). The world does
//! what the controller and Kubernetes would do with a plan, and nothing more.

use crate::component::postgres::{self, rollout};
use crate::contract::{Component, ComponentPlan, PlanError};
use crate::datastore::{DatastoreTask, View};
use crate::fixtures::{self, datastores, empty_world, without_image};
use crate::health::{Health, State};
use crate::names;
use crate::object::{Body, ComponentId, Object, Plan, Wave};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::task::Task;
use crate::{check, plan_with, pod};
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Where the planned switchover goes.
fn switchover(task: &Task) -> &str {
    match task {
        Task::Datastore(DatastoreTask::Postgres(postgres::Task::Switchover { to, .. })) => to,
        other => panic!("unexpected {other:?}"),
    }
}

#[derive(Clone)]
struct Toy {
    database: &'static str,
    image: String,
    replicas: u32,
}

impl Toy {
    fn stateful_set(&self) -> String {
        format!("demo-{}-0", self.database)
    }
}

impl Component for Toy {
    fn id(&self) -> ComponentId {
        match self.database {
            "cache" => "another-engine".into(),
            database => ComponentId(format!("postgres/{database}")),
        }
    }
    fn needs(&self) -> Vec<ComponentId> {
        vec![]
    }
    fn listeners(&self, _: &ValidatedShop) -> Vec<crate::contract::Listener> {
        vec![]
    }
    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let name = self.stateful_set();
        let labels = names::labels(&shop.name, "postgres", self.database);
        let body = json!({
            "apiVersion": "apps/v1", "kind": "StatefulSet",
            "metadata": {"name": name, "labels": labels},
            "spec": {"replicas": self.replicas, "updateStrategy": {"type": "OnDelete"}, "template": {
                "metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": self.image}]},
            }},
        });
        Ok(ComponentPlan {
            objects: vec![Object {
                component: self.id(),
                wave: Wave::Data,
                body: Body::Applied(body),
            }],
            rollouts: vec![rollout(&name, 17, self.replicas, true, seen)],
            ..ComponentPlan::default()
        })
    }
    fn health(&self, _: &ValidatedShop, _: &Observed) -> Health {
        Health::new(State::Progressing, "", 0, self.replicas)
    }
}

struct World {
    shop: ValidatedShop,
    /// What is wished for.
    toys: Vec<Toy>,
    /// The StatefulSets in the cluster.
    live: BTreeMap<String, Value>,
    seen: Observed,
    primaries: BTreeMap<String, u32>,
    /// What happened, in order.
    log: Vec<String>,
}

impl World {
    /// Databases that were created with this image.
    fn with(databases: &[&'static str], replicas: u32, image: &str) -> Self {
        let toy = |database: &'static str| Toy {
            database,
            image: image.into(),
            replicas,
        };
        let mut world = Self {
            shop: fixtures::shop(),
            toys: databases.iter().copied().map(toy).collect(),
            live: BTreeMap::new(),
            seen: empty_world(),
            primaries: BTreeMap::new(),
            log: vec![],
        };
        let plan = world.plan();
        world.apply(&plan);
        let sets = world.toys.iter().map(Toy::stateful_set);
        let pods = sets.flat_map(|set| (0..replicas).map(move |ordinal| names::pod(&set, ordinal)));
        let pods: Vec<Pod> = pods.map(|name| world.made(&name)).collect();
        world.seen.pods = Seen::Known(pods);
        world.look();
        world
    }

    /// One database that runs well.
    fn settled(replicas: u32) -> Self {
        Self::with(&["orders"], replicas, "old")
    }

    fn want(&mut self, image: &str) {
        self.toys.iter_mut().for_each(|toy| toy.image = image.into());
    }

    fn plan(&self) -> Plan {
        let toy = |toy: &Toy| -> Box<dyn Component> { Box::new(toy.clone()) };
        let toys: Vec<_> = self.toys.iter().map(toy).collect();
        let read = |set: &Value| serde_json::from_value(set.clone()).expect("a StatefulSet");
        let sets: Vec<StatefulSet> = self.live.values().map(read).collect();
        let seen = Observed {
            stateful_sets: Seen::Known(sets),
            ..self.seen.clone()
        };
        let shop = ValidatedShop {
            member_away: super::rollout::member_away(&seen, fixtures::inputs().now),
            ..self.shop.clone()
        };
        let plan = plan_with(&toys, &shop, &seen).expect("the toys can be planned");
        check(&plan, &seen).expect("the plan passes its check");
        plan
    }

    /// What the controller does with the StatefulSets of a plan; annotations of others stay.
    fn apply(&mut self, plan: &Plan) {
        for object in plan.objects.iter().filter(|object| object.kind() == "StatefulSet") {
            let mut set = object.applied().expect("a whole object").clone();
            if let Some(live) = self.live.get(object.name()) {
                let template = &live["spec"]["template"];
                let asked = &template["metadata"]["annotations"][names::RESTARTED_ANNOTATION];
                if plan.held_field(object).is_some() {
                    set["spec"]["template"] = template.clone();
                } else if !asked.is_null() {
                    set["spec"]["template"]["metadata"]["annotations"][names::RESTARTED_ANNOTATION] = asked.clone();
                }
            }
            self.live.insert(object.name().to_owned(), set);
        }
    }

    /// The image of the live template.
    fn image(&self, stateful_set: &str) -> &str {
        let containers = &self.live[stateful_set]["spec"]["template"]["spec"]["containers"];
        containers[0]["image"].as_str().expect("an image")
    }

    /// A pod as its StatefulSet makes it.
    fn made(&self, name: &str) -> Pod {
        let (set, _) = pod::ordinal(name).expect("a pod's name");
        let annotations = self.live[set]["spec"]["template"]["metadata"]["annotations"].clone();
        let mut pod = fixtures::pod("demo", "postgres", set, name);
        pod.metadata.annotations = serde_json::from_value(annotations).expect("annotations");
        match self.image(set) {
            "absent" | "faulty" => fixtures::without_image(pod),
            _ => pod,
        }
    }

    fn pods(&mut self) -> &mut Vec<Pod> {
        match &mut self.seen.pods {
            Seen::Known(pods) => pods,
            _ => panic!("the world knows its pods"),
        }
    }

    fn pod(&mut self, name: &str) -> &mut Pod {
        let found = self.pods().iter_mut().find(|pod| pod::name(pod) == name);
        found.expect("it exists")
    }

    /// Whoever does that: its StatefulSet makes it again.
    fn delete(&mut self, name: &str) {
        let made = self.made(name);
        *self.pod(name) = made;
        self.look();
    }

    fn delete_claim(&mut self, pod: &str) {
        let claim = json!({
            "metadata": {"name": format!("data-{pod}"), "deletionTimestamp": "2025-11-24T16:00:00Z"},
            "spec": {"resources": {"requests": {"storage": "1Gi"}}},
            "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}},
        });
        self.seen.claims = Seen::Known(vec![serde_json::from_value(claim).expect("a claim")]);
    }

    /// It does not answer for a moment.
    fn pause(&mut self, name: &str) {
        let scheduled = json!({"type": "PodScheduled", "status": "True"});
        let status = json!({"phase": "Running", "conditions": [scheduled, {"type": "Ready", "status": "False"}]});
        self.pod(name).status = serde_json::from_value(status).expect("a pod's status");
        self.look();
    }

    /// No node takes it: says why.
    fn unschedule(&mut self, name: &str, why: &str) {
        let scheduled = json!({"type": "PodScheduled", "status": "False", "message": why});
        let status = json!({"phase": "Pending", "conditions": [scheduled]});
        self.pod(name).status = serde_json::from_value(status).expect("a pod's status");
        self.look();
    }

    /// Asks Patroni: only ready pods stream.
    fn look(&mut self) {
        for toy in self.toys.clone() {
            let scope = toy.stateful_set();
            let primary = self.primaries.get(&scope).copied().unwrap_or_default();
            let mut view = postgres::View::healthy(&scope, toy.replicas, primary);
            let pods = self.pods();
            let streams = |name: &str| pods.iter().any(|pod| pod::name(pod) == name && pod::is_ready(pod));
            view.members.retain(|member| streams(&member.name));
            datastores(&mut self.seen).insert(scope, Seen::Known(View::Postgres(view)));
        }
    }

    /// One pass and its consequences.
    fn step(&mut self) -> Plan {
        let plan = self.plan();
        self.apply(&plan);
        for task in &plan.tasks {
            if let Task::RestartPod { pod: name, .. } = task {
                self.delete(name);
                self.log.push(format!("restart {name}"));
            } else {
                let to = switchover(task);
                let (set, ordinal) = pod::ordinal(to).expect("a pod's name");
                self.primaries.insert(set.to_owned(), ordinal);
                self.log.push(format!("switchover to {to}"));
            }
        }
        self.preflight(&plan);
        self.look();
        plan
    }

    /// Runs the tests of a plan and takes away all others.
    fn preflight(&mut self, plan: &Plan) {
        let planned: Vec<&Object> = plan.objects.iter().filter(|object| object.kind() == "Pod").collect();
        let stays = |name: &str| !name.contains("-preflight-") || planned.iter().any(|object| object.name() == name);
        self.pods().retain(|pod| stays(pod::name(pod)));
        for object in planned {
            if self.pods().iter().any(|pod| pod::name(pod) == object.name()) {
                continue;
            }
            let body = object.applied().expect("a whole object");
            let set = body["metadata"]["labels"][names::NAME].as_str().expect("a label");
            let mut test = fixtures::pod("demo", "preflight", set, object.name());
            if body["spec"]["containers"][0]["image"] == "absent" {
                test = fixtures::without_image(test);
            } else {
                let ended = json!({"name": "preflight", "image": "new", "imageID": "", "ready": false,
                    "restartCount": 0, "state": {"terminated": {"exitCode": 0}}});
                let status = json!({ "containerStatuses": [ended] });
                test.status = serde_json::from_value(status).expect("a pod's status");
            }
            self.pods().push(test);
            let told = format!("test {set}");
            if self.log.last() != Some(&told) {
                self.log.push(told);
            }
        }
    }

    fn run(&mut self) -> Plan {
        (0..20).for_each(|_| drop(self.step()));
        self.step()
    }
}

#[test]
fn an_idle_shop_restarts_nothing() {
    let mut world = World::settled(3);
    world.run();
    assert!(world.log.is_empty(), "{:?}", world.log);
}

#[test]
fn a_test_then_replicas_then_the_former_primary() {
    let mut world = World::settled(3);
    world.want("new");
    let plan = world.run();
    let wanted = [
        "test demo-orders-0",
        "restart demo-orders-0-2",
        "restart demo-orders-0-1",
        "switchover to demo-orders-0-1",
        "restart demo-orders-0-0",
    ];
    assert_eq!(world.log, wanted);
    let tests = plan.objects.iter().filter(|object| object.kind() == "Pod");
    assert_eq!(tests.count(), 0, "they are taken away");
}

#[test]
fn the_only_pod_is_restarted_after_a_test() {
    let mut world = World::settled(1);
    world.want("new");
    world.run();
    assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-0"]);
}

/// Whatever becomes of them meanwhile, and whichever database it is.
#[test]
fn pods_come_back_as_they_were_while_the_new_image_cannot_be_pulled() {
    for replicas in [1, 3] {
        let mut world = World::with(&["payments"], replicas, "old");
        world.want("absent");
        let plan = world.run();
        let reason = &plan.waiting[0].reason;
        let why = "cannot be pulled; demo-payments-0 keeps running as it is";
        assert!(reason.ends_with(why), "{reason}");
        world.pause("demo-payments-0-0");
        world.run();
        assert_eq!(world.log, ["test demo-payments-0"], "a pod that pauses is left alone");
        world.delete("demo-payments-0-0");
        assert!(pod::is_ready(world.pod("demo-payments-0-0")));
        world.run();
        assert_eq!(world.image("demo-payments-0"), "old");
        assert_eq!(world.log, ["test demo-payments-0"]);
    }
}

#[test]
fn a_template_that_fails_after_its_test_costs_one_replica_and_is_repaired() {
    for (repair, tested) in [("new", true), ("old", false)] {
        let mut world = World::settled(3);
        world.want("faulty");
        let plan = world.run();
        assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-2"]);
        let reason = &plan.waiting[0].reason;
        let why = "demo-orders-0-2: image registry.example/none:1 cannot be pulled";
        assert!(reason.contains(why), "{reason}");
        world.log.clear();
        world.want(repair);
        world.run();
        // The others run with the old one: that is proof enough.
        assert_eq!(world.log[0] == "test demo-orders-0", tested, "{:?}", world.log);
        assert_eq!(world.log[usize::from(tested)], "restart demo-orders-0-2");
        assert!(world.pods().iter().all(pod::is_ready));
    }
}

#[test]
fn databases_that_never_ran_are_repaired_together() {
    let mut world = World::with(&["orders", "payments"], 2, "absent");
    world.run();
    assert!(world.log.is_empty(), "{:?}", world.log);
    world.want("new");
    world.run();
    assert!(world.pods().iter().all(pod::is_ready), "{:?}", world.log);
}

#[test]
fn one_database_is_changed_after_the_other() {
    let databases = ["orders", "payments"];
    let mut world = World::with(&databases, 2, "old");
    world.want("new");
    world.run();
    let steps = |database| {
        let set = format!("demo-{database}-0");
        let restarts = ["restart", "switchover to", "restart"].into_iter().zip([1, 1, 0]);
        let restarts = restarts.map(|(verb, ordinal)| format!("{verb} {set}-{ordinal}"));
        [format!("test {set}")].into_iter().chain(restarts).collect::<Vec<_>>()
    };
    assert_eq!(world.log, databases.map(steps).concat());

    // The first does not come up: it is nobody else's turn, and the others keep their template.
    let mut world = World::with(&databases, 2, "old");
    world.want("faulty");
    world.run();
    assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-1"]);
    assert_eq!(world.image("demo-payments-0"), "old");
}

#[test]
fn a_shop_has_one_restart_at_a_time_whatever_the_engine() {
    let mut world = World::with(&["orders", "cache"], 2, "old");
    world.want("new");
    for _ in 0..20 {
        assert!(world.step().tasks.len() <= 1, "{:?}", world.log);
    }
    assert_eq!(world.log.last().map(String::as_str), Some("restart demo-cache-0-0"));

    let mut world = World::with(&["orders", "cache"], 2, "old");
    world.toys[0].image = "new".into();
    world.pause("demo-cache-0-1");
    let plan = world.run();
    assert_eq!(world.log, ["test demo-orders-0"]);
    let why = "one restart at a time: pod demo-cache-0-1 is not ready yet";
    assert_eq!(plan.waiting[0].reason, why);
    world.unschedule("demo-cache-0-1", "3 Insufficient memory.");
    world.run();
    assert_eq!(world.log.len(), 4, "one that cannot start is not waited for");

    world.toys[0].image = "newer".into();
    world.pause("demo-cache-0-1");
    let long_ago = fixtures::inputs().now - jiff::SignedDuration::from_mins(6);
    world.pod("demo-cache-0-1").metadata.creation_timestamp = serde_json::from_value(json!(long_ago.to_string())).ok();
    world.run();
    assert_eq!(world.log.len(), 8, "nor one that takes long");

    world.toys[0].image = "newest".into();
    for (seconds_ago, steps) in [(0, 9), (11, 12)] {
        let end = fixtures::inputs().now - jiff::SignedDuration::from_secs(seconds_ago);
        world.pod("demo-cache-0-1").metadata.deletion_timestamp = Some(Time(end));
        world.run();
        assert_eq!(
            world.log.len(),
            steps,
            "one that stops is, until its grace period is over"
        );
    }
}

#[test]
fn a_restart_that_somebody_asks_for_needs_no_test() {
    let mut world = World::settled(2);
    let set = world.live.get_mut("demo-orders-0").expect("the set");
    set["spec"]["template"]["metadata"]["annotations"][names::RESTARTED_ANNOTATION] = json!("2025-11-24T16:00:00Z");
    world.run();
    let wanted = [
        "restart demo-orders-0-1",
        "switchover to demo-orders-0-1",
        "restart demo-orders-0-0",
    ];
    assert_eq!(world.log, wanted);
}

#[test]
fn outside_its_maintenance_windows_a_shop_restarts_what_somebody_asks_for() {
    let mut world = World::settled(1);
    world.shop.next_window = Some("Sunday".into());
    world.want("new");
    let plan = world.run();
    assert_eq!(
        plan.waiting[0].reason,
        "pods are restarted in the maintenance window of Sunday"
    );
    assert!(world.log.is_empty(), "{:?}", world.log);
    let set = world.live.get_mut("demo-orders-0").expect("the set");
    set["spec"]["template"]["metadata"]["annotations"][names::RESTARTED_ANNOTATION] = json!("2025-11-24T16:00:00Z");
    world.run();
    assert_eq!(world.log, ["restart demo-orders-0-0"]);
    assert_eq!(world.image("demo-orders-0"), "old");
}

/// A pod that was evicted comes back as it was, as soon as a node takes it.
#[test]
fn a_drain_outside_the_maintenance_windows_rolls_out_nothing() {
    let mut world = World::settled(2);
    world.shop.next_window = Some("Sunday".into());
    world.want("new");
    world.pause("demo-orders-0-1");
    world.run();
    world.unschedule(
        "demo-orders-0-1",
        "1 node(s) were unschedulable, 2 Insufficient memory.",
    );
    world.run();
    assert!(world.log.is_empty(), "{:?}", world.log);
    world.unschedule("demo-orders-0-1", "3 Insufficient memory.");
    world.run();
    let wanted = ["test demo-orders-0", "restart demo-orders-0-1"];
    assert_eq!(world.log, wanted, "the new template may request less");
}

/// Until it runs somewhere, nobody can buy.
#[test]
fn the_only_instance_waits_neither_for_its_node_nor_for_a_window() {
    let mut world = World::settled(1);
    world.shop.next_window = Some("Sunday".into());
    world.want("new");
    world.unschedule(
        "demo-orders-0-0",
        "1 node(s) were unschedulable, 2 Insufficient memory.",
    );
    world.run();
    assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-0"]);
}

/// Patroni runs on, so Kubernetes sees nothing wrong with the container.
#[test]
fn a_server_that_does_not_start_waits_for_no_window() {
    let mut world = World::settled(1);
    world.shop.next_window = Some("Sunday".into());
    world.want("new");
    world.pause("demo-orders-0-0");
    for _ in 0..3 {
        let mut view = postgres::View::healthy("demo-orders-0", 1, 0);
        view.members[0].state = "start failed".into();
        datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Known(View::Postgres(view)));
        world.step();
    }
    assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-0"]);
}

/// All wait for the window with a new template, and none of them for the one before it.
#[test]
fn a_restart_that_somebody_asks_for_does_not_wait_for_another_database() {
    let mut world = World::with(&["orders", "payments"], 1, "old");
    world.shop.next_window = Some("Sunday".into());
    world.want("new");
    let set = world.live.get_mut("demo-payments-0").expect("the set");
    set["spec"]["template"]["metadata"]["annotations"][names::RESTARTED_ANNOTATION] = json!("2025-11-24T16:00:00Z");
    world.run();
    assert_eq!(world.log, ["restart demo-payments-0-0"]);
}

/// Its cure is not in a release whose turn has not come.
#[test]
fn while_an_upgrade_waits_not_even_a_broken_database_gets_its_template() {
    let mut world = World::settled(1);
    world.shop.release.upgrade_blocker = Some("another shop comes first".into());
    world.want("new");
    world.unschedule("demo-orders-0-0", "3 Insufficient memory.");
    let plan = world.run();
    assert!(world.log.is_empty() && plan.waiting.is_empty(), "{:?}", world.log);
    assert_eq!(world.image("demo-orders-0"), "old");
}

/// The release may bring a registry that is there, or the password to it.
#[test]
fn a_database_whose_image_cannot_be_pulled_does_not_wait_for_an_upgrade() {
    let mut world = World::with(&["orders"], 1, "absent");
    world.shop.release.upgrade_blocker = Some("another shop comes first".into());
    world.want("new");
    world.run();
    assert_eq!(world.log, ["test demo-orders-0", "restart demo-orders-0-0"]);
}

#[test]
fn one_failed_pull_brings_no_release_out_of_turn() {
    let mut world = World::settled(2);
    world.shop.release.upgrade_blocker = Some("another shop comes first".into());
    world.want("new");
    let pod = world.pod("demo-orders-0-1");
    *pod = without_image(pod.clone());
    world.run();
    assert!(world.log.is_empty(), "{:?}", world.log);
}

/// Of three, two stay at any time.
#[test]
fn a_pod_that_pauses_is_restarted_only_if_no_other_is_away() {
    let mut world = World::settled(3);
    world.want("new");
    while world.image("demo-orders-0") == "old" {
        world.step();
    }
    world.pods().retain(|pod| pod::name(pod) != "demo-orders-0-2");
    world.pause("demo-orders-0-1");
    assert_eq!(world.plan().tasks, []);
    let back = world.made("demo-orders-0-2");
    world.pods().push(back);
    world.step();
    assert_eq!(world.log.last().map(String::as_str), Some("restart demo-orders-0-1"));
}

#[test]
fn a_primary_that_pauses_is_not_restarted_while_others_serve() {
    let mut world = World::settled(3);
    world.want("new");
    while world.image("demo-orders-0") == "old" {
        world.step();
    }
    world.pause("demo-orders-0-0");
    let view = postgres::View::healthy("demo-orders-0", 3, 0);
    datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Known(View::Postgres(view)));
    assert_eq!(world.plan().tasks, []);
}

#[test]
fn an_image_that_one_node_cannot_pull_is_not_rolled_out() {
    let mut world = World::settled(2);
    for ordinal in 0..2 {
        let pod = world.pod(&names::pod("demo-orders-0", ordinal));
        pod.spec.get_or_insert_default().node_name = Some(format!("node{ordinal}"));
    }
    world.want("new");
    world.step();
    let test = world.pods().last_mut().expect("a preflight");
    *test = without_image(test.clone());
    world.run();
    assert_eq!((world.image("demo-orders-0"), world.log.len()), ("old", 1));
}

#[test]
fn nothing_is_restarted_while_something_is_unknown() {
    let mut world = World::settled(3);
    world.want("new");
    while world.image("demo-orders-0") == "old" {
        world.step();
    }
    datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Unknown("no answer".into()));
    assert!(world.plan().tasks.is_empty());
    assert!(world.plan().waiting[0].reason.contains("no answer"));
    let mut view = postgres::View::healthy("demo-orders-0", 3, 0);
    view.members[1].role = "replica".into();
    datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Known(View::Postgres(view)));
    assert!(world.plan().waiting[0].reason.contains("no synchronous standby"));
    let mut view = postgres::View::healthy("demo-orders-0", 3, 0);
    view.members[2].state = "running".into();
    datastores(&mut world.seen).insert("demo-orders-0".into(), Seen::Known(View::Postgres(view)));
    assert!(
        world.plan().waiting[0]
            .reason
            .contains("2 of 3 instances are running or streaming")
    );
    world.look();
    world.seen.pods = Seen::Unknown("the watch broke".into());
    assert!(world.plan().tasks.is_empty());
}

/// Kubernetes deletes a claim when its pod ends.
#[test]
fn nothing_ends_the_pod_that_has_the_last_copy() {
    let mut world = World::settled(1);
    world.delete_claim("demo-orders-0-0");
    world.want("new");
    let plan = world.run();
    assert!(plan.waiting[0].reason.contains("was deleted"), "{:?}", plan.waiting);
    let budget = plan.objects.iter().find(|one| one.kind() == "PodDisruptionBudget");
    assert_eq!(
        budget.and_then(Object::applied).expect("a budget")["spec"]["maxUnavailable"],
        0
    );
    world.pause("demo-orders-0-0");
    world.run();
    assert!(
        !world.log.contains(&"restart demo-orders-0-0".into()),
        "{:?}",
        world.log
    );
    world.shop.suspend = true;
    world.run();
    assert_eq!(world.live["demo-orders-0"]["spec"]["replicas"], 1);

    let mut world = World::settled(2);
    world.delete_claim("demo-orders-0-1");
    world.want("new");
    world.run();
    assert_eq!(world.log[1], "restart demo-orders-0-1", "the primary has the data");
}

#[test]
fn the_cluster_autoscaler_may_evict_a_member_that_has_a_successor() {
    let mut world = World::settled(1);
    let may = |world: &World| {
        let template = &world.live["demo-orders-0"]["spec"]["template"];
        template["metadata"]["annotations"][names::SAFE_TO_EVICT_ANNOTATION] == "true"
    };
    assert!(!may(&world));
    world.toys[0].replicas = 2;
    world.run();
    assert!(may(&world) && world.log.is_empty(), "{:?}", world.log);
}

#[test]
fn suspension_scales_to_zero_and_keeps_the_rest() {
    let mut world = World::settled(3);
    world.shop.suspend = true;
    world.want("new");
    let plan = world.plan();
    let object = plan.objects.last().expect("the set");
    let set = object.applied().expect("applied");
    assert_eq!(set["spec"]["replicas"], 0);
    assert_eq!(set["metadata"]["annotations"][names::REPLICAS_ANNOTATION], "3");
    assert_eq!(plan.held_field(object), Some("/spec/template"));
    assert!(plan.tasks.is_empty());
}

#[test]
fn a_volume_that_went_with_its_node_is_replaced_while_the_others_have_the_data() {
    // Of each member: ready, off its node, off its node and running, starting, or ready with a deleted claim.
    let replaced_in = |id: &str, members: &str, state: State, change: fn(&mut Observed)| {
        let replicas = u32::try_from(members.len()).expect("a few");
        let (mut world, mut claims) = (World::settled(replicas), Vec::new());
        for (ordinal, member) in members.chars().enumerate() {
            let pod = format!("demo-orders-0-{ordinal}");
            let deleted = (member == 'd').then_some("2025-11-24T16:00:00Z");
            claims.push(json!({
                "metadata": {"name": format!("data-{pod}"), "uid": pod, "deletionTimestamp": deleted},
                "spec": {"resources": {"requests": {"storage": "1Gi"}}},
                "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}},
            }));
            match member {
                'o' => world.unschedule(&pod, "no node has its volume"),
                's' | 'O' => world.pause(&pod),
                _ => {}
            }
            if "oO".contains(member) {
                world.seen.claims_without_node.insert(pod, "node3".into());
            }
        }
        world.seen.claims = Seen::Known(serde_json::from_value(json!(claims)).expect("claims"));
        change(&mut world.seen);
        let rollouts = [rollout("demo-orders-0", 17, replicas, true, &world.seen)];
        let tasks =
            super::lost_volume::replace(&id.into(), &rollouts, &Health::new(state, "", 1, replicas), &world.seen);
        Vec::from_iter(tasks.iter().map(Task::key))
    };
    for members in ["soo", "o"] {
        let replaced = replaced_in("redis", members, State::Unavailable, |seen| datastores(seen).clear());
        assert_eq!(replaced.len(), 1, "it is a cache");
    }
    let replaced = |members, state, change| replaced_in("postgres/orders", members, state, change);
    for members in ["ro", "ror", "roorrr"] {
        let one = ["replace_volume data-demo-orders-0-1"];
        assert_eq!(replaced(members, State::Degraded, |_| ()), one, "{members}");
    }
    for members in ["o", "roo", "rors", "do", "rO", "rs"] {
        assert!(replaced(members, State::Degraded, |_| ()).is_empty(), "{members}");
    }
    let without_pod = |seen: &mut Observed| {
        let others = seen.pods.known().into_iter().flatten().skip(1);
        seen.pods = Seen::Known(others.cloned().collect());
    };
    assert!(replaced("ror", State::Degraded, without_pod).is_empty());
    assert!(replaced("ro", State::Unavailable, |_| ()).is_empty());
    assert!(replaced("ro", State::Degraded, |seen| seen.claims_without_node.clear()).is_empty());
    assert!(replaced("ro", State::Degraded, |seen| datastores(seen).clear()).is_empty());
}

#[test]
fn a_stateful_set_that_is_deleted_while_its_change_waits_does_not_get_it() {
    let mut world = World::settled(2);
    world.want("absent");
    world.live.clear();
    assert_eq!(world.plan().held, []);
    world.seen.held_before.insert("demo-orders-0".into());
    assert_eq!(world.plan().held[0].field, "/spec/template");
    for pod in world.pods() {
        pod.metadata.deletion_timestamp = Some(Time(fixtures::inputs().now));
    }
    let plan = world.plan();
    let has_set = plan.objects.iter().any(|object| object.kind() == "StatefulSet");
    assert!(!has_set, "it waits for its former pods");
    assert_eq!(
        plan.held[0].field, "/spec/template",
        "and with it the files that it reads"
    );
}

#[test]
fn tls_changes_only_while_no_datastore_runs_and_then_in_all_templates_at_once() {
    use crate::fixtures::{deployment, empty_world, inputs, shop_of};
    let plain = crate::plan(
        &shop_of("{tls: {enabled: false}, storage: {buckets: [files]}}"),
        &empty_world(),
    )
    .unwrap();
    let with_running = |component: &str| {
        let sets = plain.objects.iter().filter(|object| object.kind() == "StatefulSet");
        let set = |object: &crate::Object| {
            let mut set = object.applied().unwrap().clone();
            set["spec"]["replicas"] = u8::from(object.component.0 == component).into();
            serde_json::from_value(set).unwrap()
        };
        let seen = Observed {
            stateful_sets: crate::Seen::Known(sets.map(set).collect()),
            ..empty_world()
        };
        let shop = crate::decide::validated(&deployment("storage: {buckets: [files]}"), &inputs(), &seen).unwrap();
        assert!(crate::plan(&shop, &seen).unwrap().held.is_empty());
        shop.is_encrypted
    };
    assert_eq!(["redis", "storage", ""].map(with_running), [false, true, true]);
}
