//! Pass after pass, each with the autoscalers of the one before.

use super::*;
use crate::fixtures::{self, datastores, empty_world, settled, shop_of};
use crate::health::ShardStatus;
use crate::observed::SyntheticOrder;
use crate::{Component, component};

const SPEC: &str = "services: {order: {worker: {targetBacklog: 500, autoscaling: {minReplicas: 2, maxReplicas: 12}}}}";
const LOOK: u64 = 20;

struct World {
    shop: ValidatedShop,
    seen: Observed,
    health: BTreeMap<ComponentId, Health>,
    objects: Vec<Object>,
    reports: Vec<AutoscalingReport>,
}

impl World {
    fn new(spec: &str) -> Self {
        let shop = ValidatedShop {
            has_sold: true,
            ..shop_of(spec)
        };
        let mut seen = settled(&shop, empty_world());
        seen.synthetic_order = Seen::Known(SyntheticOrder {
            at: shop.now.to_string(),
            generation: 1,
            succeeded: true,
            tier: None,
            message: String::new(),
        });
        let mut world = Self {
            shop,
            seen,
            health: BTreeMap::new(),
            objects: vec![],
            reports: vec![],
        };
        world.queue(0, 0).runs(2, 2).pass();
        world
    }

    fn queue(&mut self, waiting: u64, arriving: u64) -> &mut Self {
        let backlogs = [("order.work".into(), Backlog { waiting, arriving })].into();
        let view = View::RabbitMq(rabbitmq::View {
            backlogs,
            ..Default::default()
        });
        datastores(&mut self.seen).insert("demo-rabbitmq".into(), Seen::Known(view));
        self
    }

    fn runs(&mut self, pods: u16, updated: u16) -> &mut Self {
        let deployment = json!({
            "metadata": {"name": "demo-order-work"},
            "spec": {"replicas": pods, "selector": {}, "template": {}},
            "status": {"replicas": pods, "updatedReplicas": updated},
        });
        self.seen.deployments = Seen::Known(vec![serde_json::from_value(deployment).unwrap()]);
        self
    }

    fn pass(&mut self) -> &mut Self {
        self.shop.now += SignedDuration::from_secs(LOOK as i64);
        let order = component::service::Service {
            name: "order".into(),
            built_in: None,
        };
        self.objects = order.plan(&self.shop, &self.seen).unwrap().objects;
        self.reports = plan(&self.shop, &mut self.objects, &self.health, &self.seen);
        let made = serde_json::from_value(self.object("HorizontalPodAutoscaler").clone());
        self.seen.autoscalers = Seen::Known(Vec::from_iter(made));
        self
    }

    fn after(&mut self, seconds: u64) -> &mut Self {
        (0..seconds / LOOK).fold(self, |world, _| world.pass())
    }

    /// The worker's.
    fn object(&self, kind: &str) -> &Value {
        let is_it = |it: &&Object| (it.kind(), it.name()) == (kind, "demo-order-work");
        self.objects
            .iter()
            .find(is_it)
            .and_then(Object::applied)
            .unwrap_or(&Value::Null)
    }

    fn spec(&self) -> &Value {
        &self.object("HorizontalPodAutoscaler")["spec"]
    }

    /// The minimum, and whether it may go up and down.
    fn scaling(&self) -> (u64, bool, bool) {
        let may = |direction| self.spec()["behavior"][direction]["selectPolicy"] != "Disabled";
        (
            self.spec()["minReplicas"].as_u64().unwrap(),
            may("scaleUp"),
            may("scaleDown"),
        )
    }

    fn problem(&self) -> Option<&str> {
        self.reports.iter().find_map(|it| Some(it.problem.as_ref()?.0))
    }
}

#[test]
fn a_backlog_adds_workers_at_once_and_they_go_in_steps() {
    let mut world = World::new(SPEC);
    assert_eq!(world.queue(5_000, 300).pass().scaling(), (10, true, true));
    assert_eq!(world.queue(u64::MAX, 300).pass().scaling().0, 12);
    assert_eq!(world.queue(2_000, 20).after(600).scaling().0, 12);
    world.queue(0, 20).pass();
    assert_eq!([(); 4].map(|()| world.after(100).scaling().0), [7, 4, 3, 2]);
    let at_rest = world.pass().objects.clone();
    assert_eq!(world.after(200).objects, at_rest);
}

/// Each takes ten events a second, with next to no CPU.
#[test]
fn workers_that_only_wait_stay_for_as_long_as_their_load() {
    let (mut world, mut waiting) = (World::new(SPEC), 0);
    let mut hour = |rate: u64| {
        let mut pods = Vec::from_iter((0..3600 / LOOK).map(|look| {
            let arriving = rate * [8, 12, 10][look as usize % 3] / 10;
            waiting = (waiting + arriving * LOOK).saturating_sub(world.scaling().0 * 10 * LOOK);
            world.queue(waiting, arriving).pass().scaling().0
        }));
        pods.dedup();
        pods
    };
    // The first hour finds out how many it takes.
    hour(55);
    assert_eq!(hour(55), [6]);
    assert_eq!(hour(5).last(), Some(&2));
}

#[test]
fn two_stalls_do_not_keep_workers_for_good() {
    let mut world = World::new(SPEC);
    for _ in 0..2 {
        world.queue(5_000, 3).pass().queue(0, 3).after(600);
    }
    assert_eq!(world.scaling().0, 10);
    world.shop.now += SignedDuration::from_hours(6);
    assert_eq!(world.after(600).scaling().0, 2);
}

#[test]
fn a_shop_whose_upgrade_waits_keeps_the_numbers_that_nobody_wrote() {
    let pods = |spec: &str| {
        let mut world = World::new(spec);
        world.runs(40, 40).seen.autoscalers = Seen::Known(vec![]);
        world.shop.release.upgrade_blocker = Some("a window".into());
        crate::operation::upgrade::keep_pod_counts(&mut world.shop, &world.seen);
        world.pass().object("Deployment")["spec"]["replicas"].as_u64()
    };
    assert_eq!(
        ["{}", "services: {order: {worker: {replicas: 50}}}", SPEC].map(pods),
        [Some(40), Some(50), None]
    );
}

#[test]
fn a_shop_whose_upgrade_waits_keeps_its_poolers() {
    let poolers = [1, 2, 6].map(|running| {
        let (mut shop, mut seen) = (shop_of("{}"), empty_world());
        let deployment = json!({
            "metadata": {"name": "demo-catalog-0-pooler"},
            "spec": {"replicas": running, "selector": {}, "template": {}},
        });
        seen.deployments = Seen::Known(vec![serde_json::from_value(deployment).unwrap()]);
        shop.release.upgrade_blocker = Some("a window".into());
        crate::operation::upgrade::keep_pod_counts(&mut shop, &seen);
        shop.database("catalog").pooler.replicas
    });
    assert_eq!(poolers, [2, 2, 6]);
}

#[test]
fn nothing_changes_while_the_backlog_is_unknown() {
    let without_figures = Seen::Known(View::RabbitMq(Default::default()));
    for answer in [Seen::Unknown("no answer".into()), Seen::Absent, without_figures] {
        let mut world = World::new(SPEC);
        world.queue(3_000, 0).pass().queue(0, 0).pass();
        datastores(&mut world.seen).insert("demo-rabbitmq".into(), answer);
        assert_eq!(world.after(600).scaling(), (6, false, false));
        assert_eq!(world.queue(0, 0).pass().scaling(), (6, true, false));
    }
}

#[test]
fn an_operator_that_has_just_started_changes_no_autoscaler() {
    let mut world = World::new(SPEC);
    let before = world.queue(3_000, 0).pass().objects.clone();
    world.seen.datastores = Seen::Unknown("not asked yet".into());
    assert_eq!(world.pass().objects, before);
    world.seen.autoscalers = Seen::Unknown("not listed yet".into());
    assert!(world.pass().spec().is_null());
}

#[test]
fn no_pod_goes_during_a_drill_a_failover_or_a_rollout_nor_right_afterwards() {
    let drill: fn(&mut World, bool) = |world, is_on| world.shop.is_drilled = is_on;
    let failover = |world: &mut World, is_on: bool| {
        let shards = Vec::from_iter(is_on.then(ShardStatus::default));
        world.health = [(
            "postgres/orders".into(),
            Health {
                shards,
                ..Health::unknown("")
            },
        )]
        .into();
    };
    let restart = |world: &mut World, is_on: bool| world.shop.member_away = is_on.then(String::new);
    let rollout = |world: &mut World, is_on: bool| _ = world.runs(3, if is_on { 1 } else { 3 });
    for (cause, pods) in [(drill, 4), (failover, 4), (restart, 10), (rollout, 10)] {
        let mut world = World::new(SPEC);
        cause(world.queue(2_000, 0).pass(), true);
        assert_eq!(world.queue(5_000, 0).pass().scaling(), (pods, true, false));
        cause(world.queue(0, 0).after(200), false);
        assert_eq!(world.after(120).scaling(), (pods, true, false));
        assert_eq!(world.pass().scaling(), (pods, true, true));
    }
}

#[test]
fn a_drill_that_has_lost_its_runner_holds_nothing_for_ever() {
    let (mut shop, now) = (fixtures::deployment("{}"), fixtures::inputs().now);
    shop.status = serde_json::from_value(json!({"drills": [{"name": "a", "runningSince": now}]})).unwrap();
    assert_eq!(
        [5, 61].map(|minutes| is_drilled(&shop, now + SignedDuration::from_mins(minutes))),
        [true, false]
    );
}

#[test]
fn the_number_of_pods_is_written_only_to_start_them() {
    let written = |world: &mut World| world.pass().object("Deployment")["spec"]["replicas"].as_u64();
    let mut world = World::new(SPEC);
    assert_eq!((written(world.runs(7, 7)), written(world.runs(0, 0))), (None, Some(2)));
    let mut world = World::new("services: {order: {worker: {autoscaling: {external: true, maxReplicas: 6}}}}");
    assert_eq!((written(world.runs(0, 0)), written(world.runs(7, 7))), (None, None));
    assert_eq!(
        (world.spec(), world.problem()),
        (&Value::Null, Some("ScaledBeyondMaximum"))
    );
    world.seen.deployments = Seen::Known(vec![]);
    assert_eq!(written(&mut world), Some(2));
}

#[test]
fn behaviour_is_passed_through_and_a_token_request_is_no_target() {
    let rules = json!({"selectPolicy": "Min", "stabilizationWindowSeconds": 0, "tolerance": "0.05",
        "policies": [{"type": "Pods", "value": 1, "periodSeconds": 60}]});
    let mut spec = json!({"services": {"order": {"worker": {"autoscaling": {"behavior": {"scaleDown": rules}}}}}});
    assert_eq!(World::new(&spec.to_string()).spec()["behavior"]["scaleDown"], rules);
    assert_eq!(
        World::new(SPEC).spec()["behavior"]["scaleDown"]["stabilizationWindowSeconds"],
        900
    );
    let target = |spec: &Value| World::new(&spec.to_string()).spec()["metrics"][0]["resource"]["target"].clone();
    assert_eq!(target(&spec)["averageUtilization"], 70);
    spec["overcommit"] = true.into();
    assert_eq!(target(&spec)["averageValue"], "70m");
}

#[test]
fn an_autoscaler_that_cannot_follow_is_told() {
    for (kind, status, reason, minutes, problem) in [
        ("ScalingActive", "False", "FailedGetResourceMetric", 1, None),
        (
            "ScalingActive",
            "False",
            "FailedGetResourceMetric",
            6,
            Some("AutoscalerInactive"),
        ),
        (
            "ScalingActive",
            "False",
            "AmbiguousSelector",
            0,
            Some("AutoscalerInactive"),
        ),
        ("ScalingLimited", "True", "TooFewReplicas", 6, None),
        (
            "ScalingLimited",
            "True",
            "TooManyReplicas",
            0,
            Some("AutoscalerAtMaximum"),
        ),
    ] {
        let mut world = World::new(&format!(
            "{{audience: {{dailyActiveUsers: 10M, ordersPerDay: 40M}}, {SPEC}}}"
        ));
        let (mut live, since) = (
            world.object("HorizontalPodAutoscaler").clone(),
            world.shop.now - SignedDuration::from_mins(minutes),
        );
        live["status"] =
            json!({"conditions": [{"type": kind, "status": status, "reason": reason, "lastTransitionTime": since}]});
        world.seen.autoscalers = Seen::Known(vec![serde_json::from_value(live).unwrap()]);
        assert_eq!(world.pass().problem(), problem, "{reason}");
        let runs_for_the_peak = problem.is_some() && reason == "FailedGetResourceMetric";
        assert_eq!(world.scaling().0 > 2, runs_for_the_peak, "{reason}");
    }
}

#[test]
fn pods_that_were_just_added_are_not_missed_yet() {
    let mut world = World::new(SPEC);
    let mut pods = ["a", "b", "c"].map(|name| fixtures::pod("demo", "service", "order-work", name));
    (pods[2].status, pods[2].metadata.creation_timestamp) = (None, Some(world.shop.now.into()));
    world.runs(3, 3).seen.pods = Seen::Known(pods.into());
    let wanted = |World { shop, seen, .. }: &World| {
        workload_status::wanted(
            shop,
            seen,
            "service",
            "order-work",
            shop.scaled("order-work").unwrap().replicas,
        )
    };
    assert_eq!((wanted(&world), wanted(world.after(140))), (2, 3));
}

#[test]
fn fewer_and_larger_pods_take_no_capacity_away_before_they_run() {
    let most = |more: &str, running: &str| {
        let mut world = World::new(&format!(
            "services: {{order: {{resources: {{requests: {{cpu: '1'}}}}, {more}}}}}"
        ));
        let pod = fixtures::pod("demo", "service", "order-work", "a");
        let container = &world.object("Deployment")["spec"]["template"]["spec"]["containers"][0]["name"];
        let pod = fixtures::requesting(pod, container.as_str().unwrap(), running);
        world.runs(12, 12).seen.pods = Seen::Known(vec![pod]);
        // The maximum stays when the load falls.
        world.pass().runs(3, 3);
        world.pass().spec()["maxReplicas"].as_u64().unwrap()
    };
    assert_eq!(["100m", "500m", "1"].map(|running| most("", running)), [12, 8, 4]);
    assert_eq!(most("worker: {autoscaling: {maxReplicas: 5}}", "100m"), 5);
}

#[test]
fn pods_without_a_node_are_no_capacity() {
    let (mut world, mut pod) = (World::new(SPEC), fixtures::pod("demo", "service", "order-work", "a"));
    let pending = json!({"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]});
    pod.status = serde_json::from_value(pending).unwrap();
    world.runs(3, 3).seen.pods = Seen::Known(vec![pod]);
    assert_eq!(world.pass().problem(), Some("NoRoomForPods"));
}

#[test]
fn busy_workers_do_not_keep_all_that_a_spike_has_added() {
    let mut world = World::new(SPEC);
    assert_eq!(world.queue(9_000, 30).pass().queue(600, 30).after(600).scaling().0, 3);
}

#[test]
fn every_queue_has_one_worker() {
    let taken = Vec::from_iter(shop_contract::service::ALL.iter().flat_map(|it| queues_of(it.name)));
    assert!(taken.len() == event::QUEUES.len() && event::QUEUES.iter().all(|queue| taken.contains(&queue)));
}

#[test]
fn an_autoscaler_that_fights_a_fixed_number_is_told_until_it_is_allowed() {
    for (worker, told) in [
        ("replicas: 2", Some("ReplicasContested")),
        ("autoscaling: {external: true, maxReplicas: 4}", None),
    ] {
        let mut world = World::new(&format!("services: {{order: {{worker: {{{worker}}}}}}}"));
        assert_eq!(world.problem(), None);
        world.seen.contested.insert("demo-order-work".into());
        assert_eq!(world.pass().problem(), told);
    }
}

#[test]
fn a_zero_of_the_users_is_told() {
    let mut world = World::new("services: {order: {worker: {autoscaling: {external: true, maxReplicas: 4}}}}");
    assert_eq!(world.runs(0, 0).pass().problem(), Some("ScaledToZero"));
}

#[test]
fn a_serving_standby_ends_its_holds_and_adds_no_workers_for_a_backlog() {
    let mut world = World::new(SPEC);
    world.shop.is_drilled = true;
    assert!(!world.pass().scaling().2);
    let regions = "multiRegion: {regions: [{name: east, address: a.example}, {name: west, address: b.example}], \
        preferredRegion: east, replication: Asynchronous, standby: Serving, link: {secretRef: {name: link}}}";
    let mut object = fixtures::deployment(regions);
    object.metadata.uid = None;
    let shop = crate::decide::validated(&object, &fixtures::inputs(), &empty_world()).unwrap();
    let region = world.shop.region.insert(shop.region.unwrap());
    region.role.phase = shop_api::region::RegionPhase::Standby;
    (world.shop.is_drilled, world.seen.synthetic_order) = (false, Seen::Absent);
    assert_eq!(world.queue(5_000, 0).after(1200).scaling(), (2, true, true));
}
