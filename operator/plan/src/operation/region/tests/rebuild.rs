//! Rebuilding a region on request, and rejoining after an automatic failover.

use super::*;
use crate::datastore::witness::Ruling;
use shop_api::region::RegionPhase::Rebuilding;
use shop_api::region::Rejoin;

const SHARDS: [&str; 4] = ["catalog-0", "orders-0", "orders-1", "payments-0"];

fn claim(component: &str, name: &str, ordinal: u32) -> k8s_openapi::api::core::v1::PersistentVolumeClaim {
    let (labels, name) = (
        names::labels("demo", component, name),
        format!("data-demo-{name}-{ordinal}"),
    );
    let spec = json!({"resources": {"requests": {"storage": "20Gi"}}});
    serde_json::from_value(json!({"metadata": {"name": name, "uid": name, "labels": labels}, "spec": spec})).unwrap()
}

impl Site {
    /// Its databases have stopped. A scale-down has left a volume of `orders-0`.
    fn rebuilding() -> Self {
        let mut site = Self::new("east", Some(Rebuilding), "").with_peer(Active, |_| {});
        site.apply_stateful_sets(2);
        let others = [claim("postgres", "orders-0", 4), claim("rabbitmq", "rabbitmq", 0)];
        site.seen.claims = Seen::Known([&SHARDS.map(|it| claim("postgres", it, 0))[..], &others].concat());
        site
    }

    fn apply_stateful_sets(&mut self, generation: i64) {
        let objects = self.planned().plan.objects;
        let sets = objects.iter().filter(|it| it.kind() == "StatefulSet").map(|it| {
            let mut set = it.applied().unwrap().clone();
            set["metadata"]["generation"] = json!(generation);
            serde_json::from_value(set).unwrap()
        });
        self.seen.stateful_sets = Seen::Known(sets.collect());
    }

    fn tasks(&self, verb: &str) -> Vec<Task> {
        let tasks = self.planned().plan.tasks.into_iter();
        tasks.filter(|it| it.summary().verb == verb).collect()
    }

    fn peer(&mut self) -> &mut Record {
        self.view().peer.as_mut().unwrap()
    }

    fn rejoin(&mut self, rejoin: Option<Rejoin>) {
        self.object.spec.multi_region.as_mut().unwrap().rejoin = rejoin;
    }

    fn pin_an_image(&mut self) {
        self.object.spec.services = deployment("services: {order: {image: 'order:old'}}").spec.services;
    }
}

#[test]
fn a_rebuild_deletes_the_volumes_and_then_the_state_of_every_shard_before_it_clones() {
    let mut site = Site::rebuilding();
    let is_stopped = |site: &Site, name| site.object("StatefulSet", name).unwrap()["spec"]["replicas"] == 0;
    assert!(is_stopped(&site, "demo-orders-1") && !is_stopped(&site, "demo-rabbitmq"));
    let deleted = Vec::from_iter(site.tasks("delete_volume").iter().map(|it| it.summary().subject));
    let expected = ["catalog-0-0", "orders-0-0", "orders-1-0", "payments-0-0", "orders-0-4"];
    assert_eq!(deleted, expected.map(|it| format!("data-demo-{it}")));
    assert_eq!(
        (site.tasks("delete_patroni_state").len(), site.reconcile().phase),
        (0, Rebuilding)
    );

    site.seen.claims = Seen::Known(vec![claim("rabbitmq", "rabbitmq", 0)]);
    let tasks = site.tasks("delete_patroni_state");
    assert_eq!(tasks.len(), SHARDS.len());
    for task in tasks {
        assert_eq!(site.reconcile().phase, Rebuilding);
        let outcome = TaskOutcome {
            succeeded: true,
            message: String::new(),
            digest: task.digest(),
        };
        site.seen.done.insert(task.key(), outcome);
    }
    assert_eq!(site.reconcile().phase, Standby);
    assert!(!is_stopped(&site, "demo-orders-1"));

    site.request("rebuild", 4);
    assert_eq!(site.reconcile().phase, Rebuilding);
    site.apply_stateful_sets(4);
    assert_eq!(
        site.tasks("delete_patroni_state").len(),
        SHARDS.len(),
        "the first rebuild's tasks still count"
    );
}

#[test]
fn no_volume_is_deleted_unless_all_databases_have_stopped_and_the_other_region_can_be_cloned() {
    type Change = fn(&mut Site);
    let changes: [(Change, &str); 8] = [
        (|it| it.view().peer = Err("no route".into()), "no route"),
        (|it| it.peer().phase = Fenced, "only an active region"),
        (|it| it.peer().has_leaders = false, "has no primary"),
        (|it| it.peer().passwords.clear(), "different passwords"),
        (|it| it.peer().epoch = 3, "the role is changing"),
        (|it| it.peer().epoch = 5, "the role is changing"),
        (
            |it| it.seen.pods = Seen::Known(vec![fixtures::pod("demo", "postgres", "orders-1", "demo-orders-1-0")]),
            "pod demo-orders-1-0",
        ),
        (|it| it.seen.pods = Seen::Unknown("no list".into()), "to scale down"),
    ];
    for (change, words) in changes {
        let mut site = Site::rebuilding();
        change(&mut site);
        assert_eq!(site.tasks("delete_volume"), [], "{words}");
        let region = site.reconcile();
        assert!(region.phase != Standby && region.message.contains(words), "{region:?}");
    }
}

#[test]
fn a_cancellation_that_has_arrived_prevents_the_deletion() {
    let mut site = Site::rebuilding();
    site.request("cancel", 4);
    assert_eq!((site.tasks("delete_volume"), site.reconcile().phase), (vec![], Fenced));
}

#[test]
fn the_clones_start_with_the_files_of_a_standby_although_a_restart_was_pending() {
    let store = "store: {endpoint: 'https://s3.example.com', secretRef: {name: s3}}";
    let backup = format!("backup: {{bucket: copies, keySecretRef: {{name: key}}, {store}}}");
    let files = |phase| Site::new("east", Some(phase), &backup).object("ConfigMap", "demo-orders-0-patroni");
    assert_eq!(files(Rebuilding).unwrap()["data"], files(Standby).unwrap()["data"]);
    for (phase, is_held) in [(Fenced, true), (Rebuilding, false)] {
        let mut site = Site::new("east", Some(phase), "").with_peer(Active, |_| {});
        site.apply_stateful_sets(1);
        site.object.spec.postgres.image = Some("postgres:newer".into());
        let held = site.planned().plan.held;
        assert_eq!(
            held.iter().any(|it| it.name == "demo-payments-0-patroni"),
            is_held,
            "{phase:?}"
        );
    }
}

#[test]
fn a_rebuild_is_refused_where_it_could_lose_the_newer_data_or_close_the_shop() {
    type Change = fn(&mut Record);
    let cases: [(RegionPhase, Change, &str); 4] = [
        (Active, |it| it.phase = Standby, "region east is Active"),
        (Fenced, |it| it.epoch = 3, "may have the newer data"),
        (Fenced, |it| it.phase = Joining, "only an active region"),
        (Standby, |it| it.has_barrier = true, "cannot use the witness"),
    ];
    for (phase, change, words) in cases {
        let mut site = Site::new("east", Some(phase), "").with_peer(Active, change);
        site.request("rebuild", 4);
        let region = site.reconcile();
        assert!(
            region.phase == phase && region.refusal.is_some_and(|it| it.contains(words)),
            "{words}"
        );
    }
}

/// East is in sync at epoch 4. West replaces it, and `meanwhile` happens in the east before it learns of that.
fn replaced(meanwhile: fn(&mut Site)) -> Site {
    let mut site = Site::protected("east");
    assert_eq!(site.reconcile().protected_epoch, Some(4));
    let peer = site.peer();
    (peer.phase, peer.epoch, peer.lossless_takeover) = (Active, 5, true);
    meanwhile(&mut site);
    assert_eq!([site.reconcile().phase, site.reconcile().phase], [Fenced; 2]);
    site.view().leaders.values_mut().for_each(|it| it.is_in_recovery = true);
    site
}

#[test]
fn a_replaced_region_rejoins_by_itself_only_if_the_other_has_all_that_it_acknowledged() {
    fn sell_without_the_barrier(site: &mut Site) {
        let spec = std::mem::replace(&mut site.object.spec, deployment(TWO_REGIONS).spec);
        let peer = std::mem::replace(&mut site.view().peer, Err("no route".into()));
        assert_eq!(site.reconcile().phase, Active);
        (site.object.spec, site.view().peer) = (spec, peer);
    }
    type Change = fn(&mut Site);
    let cases: [(&str, Change, RegionPhase); 7] = [
        ("by default", |_| {}, Rebuilding),
        (
            "after a manual failover",
            |it| it.peer().lossless_takeover = false,
            Fenced,
        ),
        ("after a later failover", |it| it.peer().epoch = 6, Fenced),
        ("after an emergency switch", sell_without_the_barrier, Fenced),
        ("with rejoin: Manual", |it| it.rejoin(Some(Rejoin::Manual)), Fenced),
        ("with a pinned image", Site::pin_an_image, Fenced),
        (
            "with a pinned image and rejoin: Automatic",
            |it| {
                it.pin_an_image();
                it.rejoin(Some(Rejoin::Automatic));
            },
            Rebuilding,
        ),
    ];
    for (case, meanwhile, phase) in cases {
        assert_eq!(replaced(meanwhile).reconcile().phase, phase, "{case}");
    }
}

#[test]
fn neither_a_cancelled_rebuild_nor_a_later_edit_makes_a_region_rejoin() {
    let mut site = replaced(|_| {});
    assert_eq!(site.reconcile().phase, Rebuilding);
    site.request("cancel", 5);
    assert_eq!([site.reconcile().phase, site.reconcile().phase], [Fenced; 2]);

    let mut site = replaced(|it| it.rejoin(Some(Rejoin::Manual)));
    site.rejoin(None);
    assert_eq!(site.reconcile().phase, Fenced);
}

#[test]
fn a_takeover_is_lossless_only_if_it_promotes_the_members_that_were_in_sync() {
    for (successor, is_lossless) in [
        (Some("region west 0"), true),
        (Some("region west 1"), false),
        (None, false),
    ] {
        let mut site = Site::protected("west");
        let role = site.object.status.as_mut().unwrap().region.as_mut().unwrap();
        // With this handover, the queues need not be emptied.
        (role.phase, role.epoch, role.handover) = (Promoting, 5, Some(Handover::default()));
        site.view().peer = Err("no route".into());
        site.view()
            .leaders
            .values_mut()
            .for_each(|it| it.is_in_recovery = false);
        let mut ruling = Ruling {
            epoch: 5,
            uid: site.object.uid().unwrap(),
            successors: SHARDS[..3]
                .iter()
                .map(|it| (it.to_string(), "region west 0".into()))
                .collect(),
            ..Ruling::default()
        };
        ruling
            .successors
            .extend(successor.map(|it| (SHARDS[3].into(), it.into())));
        *site.ruling() = ruling;
        assert_eq!(site.reconcile().phase, Active);
        site.ruling().successors.clear();
        site.reconcile();
        let shop = site.valid();
        let record = region_link::record(&shop, shop.region.as_ref().unwrap(), &site.seen);
        assert_eq!(record.lossless_takeover, is_lossless, "{successor:?}");
    }
}
