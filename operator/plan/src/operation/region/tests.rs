mod rebuild;
mod serving;
mod simulation;
mod synchronous;

use super::*;
use crate::datastore::region::{Record, View};
use crate::datastore::{self, DatastoreTask};
use crate::decide::{self, Planned};
use crate::fixtures::{self, datastores, deployment, empty_world, inputs, settled};
use crate::observed::{Seen, TaskOutcome};
use crate::passwords::Passwords;
use crate::report::{Outcome, Running, report};
use serde_json::{Value, json};
use shop_api::condition::{READY, REGION_REPLICATING};
use shop_api::region::RegionPhase::{Active, Fenced, Joining, Promoting, Standby, Stopping, TakingOver};
use shop_api::region::{Handover, REGION_ANNOTATION, REQUEST_ANNOTATION};
use shop_api::{ShopDeployment, ShopDeploymentStatus};

const TWO_REGIONS: &str = "multiRegion: {regions: [{name: east, address: east.example.com}, \
    {name: west, address: 192.0.2.1}], preferredRegion: east, replication: Asynchronous, link: {secretRef: {name: link}}}";

fn accepted(spec: &str) -> crate::accepted::AcceptedSpec {
    crate::accepted::AcceptedSpec {
        shop: deployment("{}").uid().unwrap(),
        spec: deployment(spec).spec,
        release: None,
        floors: Default::default(),
    }
}

/// One region's ShopDeployment and what its operator sees.
struct Site {
    object: ShopDeployment,
    seen: Observed,
}

impl Site {
    fn new(name: &str, phase: Option<RegionPhase>, more: &str) -> Self {
        let mut object = deployment(&format!("{TWO_REGIONS}\n{more}"));
        object.annotations_mut().insert(REGION_ANNOTATION.into(), name.into());
        object.status = phase.map(|phase| ShopDeploymentStatus {
            region: Some(RegionStatus {
                name: name.into(),
                phase,
                epoch: 4,
                ..RegionStatus::default()
            }),
            ..ShopDeploymentStatus::default()
        });
        let seen = Observed {
            passwords: Seen::Known(Passwords {
                shared_digest: "same".into(),
                ..Passwords::default()
            }),
            ..empty_world()
        };
        Self { object, seen }
    }

    fn valid(&self) -> ValidatedShop {
        decide::validated(&self.object, &inputs(), &self.seen).unwrap()
    }

    fn refusal(&self) -> String {
        let refused = decide::validated(&self.object, &inputs(), &self.seen);
        refused.map(drop).unwrap_err().to_string()
    }

    fn planned(&self) -> Planned {
        decide::checked(decide::planned(self.valid(), &self.seen).unwrap(), &self.seen).unwrap()
    }

    fn object(&self, kind: &str, name: &str) -> Option<Value> {
        let mut objects = self.planned().plan.objects.into_iter();
        objects
            .find(|it| (it.kind(), it.name()) == (kind, name))?
            .applied()
            .cloned()
    }

    fn patroni(&self) -> Value {
        let files = self.object("ConfigMap", "demo-orders-0-patroni").unwrap();
        let mut file: Value = serde_json::from_str(files["data"]["patroni.json"].as_str().unwrap()).unwrap();
        file["bootstrap"]["dcs"].take()
    }

    /// Its databases run and stream, and the other region has a matching record, which `change` edits.
    fn with_peer(mut self, phase: RegionPhase, change: impl FnOnce(&mut Record)) -> Self {
        let shop = self.valid();
        self.seen = settled(&shop, self.seen);
        let settings = shop.region.as_ref().unwrap();
        let mut peer = Record {
            region: settings.peer.name.clone(),
            phase,
            has_datastores: true,
            ..region_link::record(&shop, settings, &self.seen)
        };
        change(&mut peer);
        let leader = Leader {
            is_in_recovery: shop.has_read_only_databases(),
            lag_bytes: Some(0),
            ..Leader::default()
        };
        let leaders = region_link::shards(&shop).into_iter();
        let view = View {
            peer: Ok(peer),
            leaders: leaders.map(|it| (it.label(), leader.clone())).collect(),
            witness: None,
        };
        let view = Seen::Known(datastore::View::Region(view.into()));
        datastores(&mut self.seen).insert("demo-region-link".into(), view);
        self
    }

    fn view(&mut self) -> &mut View {
        match datastores(&mut self.seen).get_mut("demo-region-link") {
            Some(Seen::Known(datastore::View::Region(view))) => view,
            other => panic!("{other:?}"),
        }
    }

    fn request(&mut self, action: &str, epoch: u32) {
        let text = format!("{action}/{}/{epoch}/a", self.object.uid().unwrap());
        self.object.annotations_mut().insert(REQUEST_ANNOTATION.into(), text);
    }

    /// Writes the status, and returns its region.
    fn reconcile(&mut self) -> RegionStatus {
        let Planned { shop, plan } = &self.planned();
        let running = Running {
            shop,
            plan,
            trouble: None,
            refusal: None,
        };
        let outcome = Outcome {
            refused: None,
            running: Some(running),
        };
        let status = report(&self.object, outcome, &self.seen, inputs().now);
        self.object.status.insert(status).region.clone().unwrap_or_default()
    }

    fn reason(&self, condition: &str) -> &str {
        &self
            .object
            .status
            .as_ref()
            .unwrap()
            .condition(condition)
            .unwrap()
            .reason
    }
}

#[test]
fn only_the_active_region_runs_services_and_places_orders() {
    for phase in [Active, Standby, Fenced, Stopping, TakingOver, Promoting] {
        let mut site = Site::new("east", Some(phase), "").with_peer(Standby, |_| {});
        let Planned { shop, plan } = site.planned();
        let gateway = site.object("Deployment", "demo-gateway").unwrap();
        assert_eq!(gateway["spec"]["replicas"] == 0, phase != Active, "{phase:?}");
        assert_eq!(stops(&shop, &"service/order".into()), phase != Active);
        let sold = ValidatedShop { has_sold: true, ..shop };
        let order = crate::operation::synthetic_order::plan_synthetic_order(&sold, &plan.health);
        assert_eq!(order.is_some(), phase == Active, "{phase:?}");
        site.reconcile();
        assert_eq!(site.reason(READY) == "RegionInactive", phase != Active);
    }
}

#[test]
fn patroni_follows_the_role_and_a_fenced_region_has_no_source() {
    let of = |phase| Site::new("east", Some(phase), "").patroni();
    let (active, standby, handed_over) = (of(Active), of(Standby), of(RegionPhase::HandedOver));
    assert_eq!(active.get("standby_cluster"), Some(&Value::Null));
    assert_eq!(standby["standby_cluster"]["host"], "demo-region-link.default.svc");
    for fenced in [&of(Fenced), &handed_over] {
        assert_eq!(fenced["standby_cluster"], json!({"restore_command": "false"}));
    }
    let has_slot = |it: &Value| it["slots"]["shop_standby_region"].is_object();
    assert_eq!([&active, &handed_over, &standby].map(has_slot), [true, true, false]);
    assert!(active["sentinel"].is_object() && of(Stopping)["sentinel"].is_null());
    assert_eq!(standby["synchronous_mode"], true);
    let mut alone = Site::new("east", None, "");
    alone.object.spec.multi_region = None;
    assert_eq!(alone.patroni().get("standby_cluster"), None);
}

#[test]
fn a_running_shop_gains_a_region_without_new_pod_templates_and_keeps_its_epoch_when_it_drops_it() {
    let mut site = Site::new("west", None, "");
    let regions = site.object.spec.multi_region.take();
    site.reconcile();
    let template = |site: &Site| site.object("StatefulSet", "demo-orders-0").unwrap()["spec"]["template"].take();
    let before = template(&site);
    site.object.spec.multi_region = regions.clone();
    assert_eq!(template(&site), before);
    let region = site.reconcile();
    assert_eq!((region.phase, region.epoch), (Active, 1));
    site.object.status.as_mut().unwrap().region.as_mut().unwrap().epoch = 9;
    site.object.spec.multi_region = None;
    assert_eq!(site.reconcile(), RegionStatus::default());
    site.object.spec.multi_region = regions;
    assert_eq!(site.reconcile().epoch, 9);
}

#[test]
fn a_new_region_creates_no_database_until_the_other_has_answered() {
    let mut alone = Site::new("east", None, "");
    assert_eq!(alone.reconcile().phase, Joining);
    assert_eq!(alone.object("StatefulSet", "demo-orders-0"), None);
    let unchanged: fn(&mut Record) = |_| {};
    for (name, peer, change, phase, words) in [
        ("east", Joining, unchanged, Active, ""),
        ("west", Joining, unchanged, Joining, "waiting for region east"),
        (
            "east",
            Joining,
            |it| it.preferred_region = "west".into(),
            Joining,
            "preferredRegion differs",
        ),
        ("east", Standby, unchanged, Joining, "failover in region west"),
        ("east", Active, unchanged, Standby, ""),
        (
            "west",
            Active,
            |it| it.has_leaders = false,
            Joining,
            "waiting for the databases",
        ),
        (
            "west",
            Active,
            |it| it.passwords = "other".into(),
            Joining,
            "demo-secrets-in-use",
        ),
        (
            "west",
            Active,
            |it| it.layout.clear(),
            Joining,
            "spec.postgres.catalog differs",
        ),
    ] {
        let region = Site::new(name, None, "").with_peer(peer, change).reconcile();
        assert!(region.phase == phase && region.message.contains(words), "{region:?}");
    }
}

#[test]
fn a_shop_that_is_created_again_over_its_volumes_is_fenced() {
    let mut site = Site::new("east", None, "");
    let claim = json!({
        "metadata": {"name": "data-demo-orders-0-0", "labels": names::labels("demo", "postgres", "orders-0")},
        "spec": {"resources": {"requests": {"storage": "20Gi"}}},
    });
    site.seen.claims = Seen::Known(vec![serde_json::from_value(claim).unwrap()]);
    assert_eq!(site.valid().region.unwrap().phase(), Fenced);
}

#[test]
fn a_request_counts_once_and_only_for_its_shop_and_epoch() {
    let mut site = Site::new("west", Some(Standby), "").with_peer(Active, |_| {});
    site.request("failover", 3);
    assert!(site.reconcile().refusal.unwrap().contains("another epoch"));
    for text in ["failover/another-uid/4/a", "failover", "failover/a/b/c/d"] {
        site.object
            .annotations_mut()
            .insert(REQUEST_ANNOTATION.into(), text.into());
        let region = site.reconcile();
        assert!(region.phase == Standby && region.refusal.is_some(), "{text}");
    }
    let leader = site.view().leaders.remove("orders-1").unwrap();
    site.request("failover", 4);
    assert!(
        site.reconcile()
            .refusal
            .unwrap()
            .contains("orders-1 has no running copy")
    );
    site.view().leaders.insert("orders-1".into(), leader);
    assert_eq!(site.reconcile().phase, Standby, "a refused request was tried again");
}

#[test]
fn a_failover_empties_the_queues_and_waits_for_a_region_that_still_answers() {
    let mut site = Site::new("west", Some(Standby), "").with_peer(Active, |_| {});
    site.request("failover", 4);
    let region = site.reconcile();
    assert_eq!((region.phase, region.epoch), (TakingOver, 5));
    assert!(site.reconcile().message.contains("emptying"));
    let tasks = site.planned().plan.tasks;
    for verb in ["refill_rabbitmq", "flush_redis"] {
        let task = tasks.iter().find(|it| it.summary().verb == verb).expect(verb);
        let outcome = TaskOutcome {
            succeeded: true,
            message: String::new(),
            digest: task.digest(),
        };
        site.seen.done.insert(task.key(), outcome);
    }
    assert!(site.reconcile().message.contains("region east to stop its services"));
    site.view().peer = Err("no route".into());
    assert_eq!([site.reconcile().phase, site.reconcile().phase], [Promoting; 2]);
    site.view()
        .leaders
        .values_mut()
        .for_each(|it| it.is_in_recovery = false);
    assert_eq!(site.reconcile().phase, Active);
}

#[test]
fn a_failover_outranks_every_epoch_that_the_other_region_can_have() {
    let fail_over_alone = |mut site: Site| {
        let epoch = site.reconcile().epoch;
        site.view().peer = Err("no route".into());
        site.request("failover", epoch);
        site.reconcile().epoch
    };
    let replaced = Site::new("east", Some(Active), "").with_peer(Active, |it| it.epoch = 7);
    assert_eq!(fail_over_alone(replaced), 8);
    let mut recreated = Site::new("east", Some(Fenced), "").with_peer(Active, |_| {});
    recreated.object.status.as_mut().unwrap().region.as_mut().unwrap().epoch = 0;
    recreated.view().peer = Err("no route".into());
    assert!(fail_over_alone(recreated) > 1_000_000);
}

#[test]
fn a_standby_does_not_follow_a_region_that_was_restored_from_an_older_copy() {
    let mut site = Site::new("west", Some(Standby), "").with_peer(Active, |it| it.epoch = 3);
    assert_eq!(site.reconcile().phase, Fenced);
}

#[test]
fn a_cancelled_evacuation_keeps_the_queues_and_the_maintenance_window() {
    let window = "maintenanceWindows: [{start: '03:00', duration: 1h}]";
    let mut site = Site::new("east", Some(RegionPhase::Demoting), window).with_peer(Standby, |_| {});
    site.object.status.as_mut().unwrap().region.as_mut().unwrap().handover = Some(Handover::default());
    site.view().peer = Err("no route".into());
    assert_eq!(site.reconcile().phase, Promoting);
    let Planned { shop, plan } = site.planned();
    assert!(plan.tasks.iter().all(|it| it.summary().verb != "refill_rabbitmq"));
    assert!(shop.next_window.is_some());
}

#[test]
fn the_last_commit_is_marked_only_after_the_services_have_stopped() {
    let mut site = Site::new("east", Some(Active), "").with_peer(Standby, |_| {});
    site.request("evacuate", 4);
    assert_eq!(site.reconcile().phase, Stopping);
    let marks = |site: &Site| {
        let is_mark = |it: &Task| {
            matches!(
                it,
                Task::Datastore(DatastoreTask::Postgres(postgres::Task::MarkHandover { .. }))
            )
        };
        site.planned().plan.tasks.iter().filter(|it| is_mark(it)).count()
    };
    assert_eq!(marks(&site), 4);
    site.seen.pods = Seen::Known(vec![fixtures::pod("demo", "service", "order", "demo-order-a")]);
    assert_eq!(marks(&site), 0);
    assert!(site.reconcile().message.contains("pod demo-order-a"));
    site.view().peer = Err("no route".into());
    assert_eq!(site.reconcile().phase, Stopping);
    let role = site.object.status.as_mut().unwrap().region.as_mut().unwrap();
    role.handover.as_mut().unwrap().started_at = (inputs().now - jiff::SignedDuration::from_mins(1)).to_string();
    let region = site.reconcile();
    assert!(region.phase == Active && region.refusal.unwrap().contains("no route"));
}

#[test]
fn a_standby_takes_over_only_with_the_mark_and_the_last_wal_of_every_shard() {
    let offer = |peer: &mut Record| {
        let positions = ["catalog-0", "orders-0", "orders-1", "payments-0"].map(|it| (it.to_owned(), 100));
        let (id, positions) = ("4-a".into(), positions.into());
        (peer.epoch, peer.handover) = (
            5,
            Some(Handover {
                id,
                positions,
                ..Handover::default()
            }),
        );
    };
    for (mark, position, phase) in [("4-a", 100, TakingOver), ("4-a", 99, Standby), ("2-a", 200, Standby)] {
        let mut site = Site::new("west", Some(Standby), "").with_peer(RegionPhase::HandedOver, offer);
        for (label, leader) in &mut site.view().leaders {
            let (mark, position) = if label == "orders-1" {
                (mark, position)
            } else {
                ("4-a", 100)
            };
            (leader.handover, leader.position) = (Some(mark.into()), position);
        }
        assert_eq!(site.reconcile().phase, phase, "{mark} {position}");
    }
}

#[test]
fn the_condition_names_what_prevents_an_evacuation() {
    type Change = fn(&mut View);
    let changes: [(Change, &str); 6] = [
        (
            |it| it.peer.as_mut().unwrap().has_datastores = false,
            "StandbyUnavailable",
        ),
        (|it| it.peer = Err("no route".into()), "PeerUnreachable"),
        (|it| it.peer.as_mut().unwrap().phase = Active, "BothActive"),
        (|it| it.peer.as_mut().unwrap().layout.clear(), "ManifestsDiffer"),
        (|it| it.peer.as_mut().unwrap().passwords.clear(), "PasswordsDiffer"),
        (
            |it| it.leaders.get_mut("orders-1").unwrap().lag_bytes = None,
            "NotStreaming",
        ),
    ];
    for (change, reason) in changes {
        let mut site = Site::new("east", Some(Active), "").with_peer(Standby, |_| {});
        site.reconcile();
        assert_eq!(site.reason(REGION_REPLICATING), "Streaming");
        change(site.view());
        site.request("evacuate", 4);
        let region = site.reconcile();
        assert!(region.phase == Active && region.refusal.is_some(), "{region:?}");
        assert_eq!(site.reason(REGION_REPLICATING), reason);
    }
}

#[test]
fn what_two_regions_cannot_do_is_refused() {
    for (more, words) in [
        ("kafka: {}", "combined with spec.kafka"),
        ("tls: {enabled: false}", "combined with spec.tls.enabled"),
        ("storage: {buckets: [images], pictureBucket: images}", "pictures"),
        (
            "postgres: {orders: {replicationSlots: [{name: a}]}}",
            "replicationSlots",
        ),
    ] {
        let refusal = Site::new("east", None, more).refusal();
        assert!(refusal.contains(words), "{refusal}");
    }
    assert!(Site::new("north", None, "").refusal().contains("must include north"));
    let mut site = Site::new("east", None, "");
    site.object.annotations_mut().clear();
    assert!(site.refusal().contains("chart value region"));
    for address in [
        "https://a.example.com",
        "a.example.com:7443",
        "10.0.0",
        "",
        "A.example.com",
    ] {
        site.object.spec.multi_region.as_mut().unwrap().regions[0].address = address.into();
        assert!(site.refusal().contains("regions[0].address"), "{address}");
    }
    let mut standby = Site::new("west", Some(Standby), "");
    standby.object.spec.multi_region = None;
    assert!(standby.refusal().contains("only in the active region"));
}

#[test]
fn a_region_is_not_added_during_a_rotation_and_no_database_is_added_afterwards() {
    let mut site = Site::new("east", Some(Active), "").with_peer(Standby, |_| {});
    site.seen.accepted_spec = Seen::Known(accepted(TWO_REGIONS));
    let rotation = crate::arbiter::Operation::of_shop(crate::arbiter::Stage::PasswordRotation);
    assert!(site.valid().blocker_of(&rotation).is_some());
    site.object.spec.postgres.inventory = Some(Default::default());
    assert!(site.refusal().contains("cannot gain a database"));
    site.object.spec.postgres.inventory = None;
    site.seen.accepted_spec = Seen::Known(accepted("{}"));
    site.valid();
    site.seen.passwords = Seen::Known(Passwords {
        step: crate::passwords::Step(1),
        ..Passwords::default()
    });
    assert!(site.refusal().contains("after the password rotation has ended"));
}

#[test]
fn the_volumes_of_a_standby_do_not_become_active_through_a_shop_with_one_region() {
    let mut site = Site::new("west", None, "");
    let regions = site.object.spec.multi_region.take();
    site.seen = settled(&site.valid(), site.seen);
    site.seen.accepted_spec = Seen::Known(accepted("{}"));
    match datastores(&mut site.seen).get_mut("demo-catalog-0") {
        Some(Seen::Known(datastore::View::Postgres(view))) => view.members[0].role = "standby_leader".into(),
        other => panic!("{other:?}"),
    }
    site.reconcile();
    let ready = site.object.status.as_ref().unwrap().condition(READY).unwrap();
    assert!(ready.message.contains("standby or fenced region"), "{ready:?}");
    site.object.spec.multi_region = regions;
    assert!(site.refusal().contains("catalog has none"));
}

#[test]
fn a_standby_region_reports_no_transfer() {
    for (phase, peer, is_listed) in [(Active, Standby, true), (Standby, Active, false)] {
        let mut site = Site::new("east", Some(phase), "postgres: {paymentsDatabase: orders}").with_peer(peer, |_| {});
        site.reconcile();
        let operations = site.object.status.unwrap().operations;
        assert_eq!(operations.iter().any(|it| it.kind == "PaymentTransfer"), is_listed);
    }
}

#[test]
fn the_cost_is_that_of_the_role_and_names_the_total_of_both_regions() {
    let capacity = |phase| Site::new("east", Some(phase), "").planned().plan.capacity;
    let [active, standby] = [Active, Standby].map(|phase| capacity(phase).cost.unwrap());
    for item in ["services", "gateway", "egress"] {
        assert!(
            active.items.contains_key(item) && !standby.items.contains_key(item),
            "{item}"
        );
    }
    for item in [
        "postgres",
        "postgres volumes",
        "region-link",
        "region-link load balancer",
    ] {
        assert_eq!(active.items[item], standby.items[item]);
    }
    let both = active.total + standby.total;
    assert_eq!([active.both_regions, standby.both_regions], [Some(both); 2]);
    let mut alone = Site::new("east", None, "");
    alone.object.spec.multi_region = None;
    let before = alone.planned().plan.capacity.cost.unwrap();
    assert_eq!(before.both_regions, None);
    let [before_in_words, both] = [before.total, both].map(crate::capacity::print::money);
    let words = capacity(Active).cost_in_words(Some(&before));
    assert!(
        words.contains(&format!("; {before_in_words} → {both} for both regions")),
        "{words}"
    );
}

#[test]
fn each_region_has_its_own_backup_path() {
    let backup = "storage: {buckets: [copies]}\nbackup: {bucket: copies, keySecretRef: {name: key}}";
    let path = |name| {
        let shop = Site::new(name, Some(Active), backup).valid();
        postgres::backup::path(&shop, &shop.spec.backup.as_ref().unwrap().repository)
    };
    assert_eq!(["east", "west"].map(path), ["/default/demo-east", "/default/demo-west"]);
}

#[test]
fn an_evacuation_is_cancelled_if_a_standby_does_not_stream_again() {
    for (seconds, expected) in [(100, Stopping), (130, Active)] {
        let mut site = Site::new("east", Some(Stopping), "").with_peer(Standby, |_| {});
        let region = site.object.status.as_mut().unwrap().region.as_mut().unwrap();
        region.handover = Some(Handover {
            id: "a".into(),
            started_at: (inputs().now - jiff::SignedDuration::from_secs(seconds)).to_string(),
            ..Handover::default()
        });
        for leader in site.view().leaders.values_mut() {
            (leader.handover, leader.lag_bytes) = (Some("a".into()), None);
        }
        assert_eq!(site.reconcile().phase, expected);
    }
}
