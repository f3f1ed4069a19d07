//! Synchronous replication: the barrier's rollout, the witness's rulings, and the condition `RegionRedundant`.

use super::*;
use crate::datastore::witness::{Entry, Ruling};
use shop_api::condition::REGION_REDUNDANT;

fn synchronous() -> String {
    TWO_REGIONS.replace(
        "Asynchronous",
        "Synchronous, witness: {kubeconfigSecretRef: {name: witness}}",
    )
}

impl Site {
    fn synchronous(name: &str, phase: RegionPhase) -> Self {
        let mut site = Self::new(name, Some(phase), "");
        site.object.spec = deployment(&synchronous()).spec;
        site
    }

    /// East is the writer of epoch 4, and all its shards are in sync.
    pub(super) fn protected(name: &str) -> Self {
        let (own, other) = if name == "east" {
            (Active, Standby)
        } else {
            (Standby, Active)
        };
        let mut site = Self::synchronous(name, own).with_peer(other, |peer| {
            (peer.uid, peer.has_barrier, peer.has_witness) = ("other".into(), true, true);
        });
        site.mark_services(true);
        let entry = Entry {
            is_in_sync: true,
            ..Entry::default()
        };
        let ruling = Ruling {
            epoch: 4,
            region: "east".into(),
            uid: if own == Active {
                site.object.uid().unwrap()
            } else {
                "other".into()
            },
            shards: site
                .view()
                .leaders
                .keys()
                .map(|it| (it.clone(), entry.clone()))
                .collect(),
            ..Ruling::default()
        };
        site.view().witness = Some(Ok(Some(ruling)));
        site
    }

    /// The shop has one pod of a service, with or without the barrier.
    fn mark_services(&mut self, has_barrier: bool) {
        let annotations = if has_barrier {
            json!({names::BARRIER_ANNOTATION: "true"})
        } else {
            json!({})
        };
        let pod =
            json!({"metadata": {"name": "p", "labels": {names::COMPONENT: "service"}, "annotations": annotations}});
        if let Seen::Known(pods) = &mut self.seen.pods {
            pods.retain(|it| crate::pod::label(it, names::COMPONENT) != Some("service"));
            pods.push(serde_json::from_value(pod).unwrap());
        }
    }

    pub(super) fn ruling(&mut self) -> &mut Ruling {
        self.view()
            .witness
            .as_mut()
            .unwrap()
            .as_mut()
            .unwrap()
            .as_mut()
            .unwrap()
    }
}

#[test]
fn only_a_synchronous_shop_gets_the_barrier_and_the_witness() {
    for (site, is_synchronous) in [
        (Site::protected("east"), true),
        (Site::new("east", Some(Active), "").with_peer(Standby, |_| {}), false),
    ] {
        let plan = crate::plan(&site.valid(), &fixtures::unknown_world()).unwrap();
        let is_service = |it: &&crate::Object| (it.kind(), it.name()) == ("Deployment", "demo-order");
        let service = plan
            .objects
            .iter()
            .find(is_service)
            .unwrap()
            .applied()
            .unwrap()
            .to_string();
        let link = site.object("Deployment", "demo-region-link").unwrap().to_string();
        let has = [
            service.contains("SHOP_REPLICATION_BARRIER"),
            service.contains(names::BARRIER_ANNOTATION),
            link.contains("demo-witness"),
            link.contains("SHOP_LINK_PASSWORD"),
        ];
        assert_eq!(has, [is_synchronous; 4]);
    }
}

#[test]
fn the_condition_says_why_a_region_must_not_be_lost() {
    type Change = fn(&mut Site);
    let changes: [(Change, &str); 10] = [
        (
            |it| (it.view().witness, it.view().peer.as_mut().unwrap().has_witness) = (Some(Ok(None)), false),
            "WitnessUnreachable",
        ),
        (|it| it.object.spec = deployment(TWO_REGIONS).spec, "Asynchronous"),
        (|it| it.view().peer = Err("no route".into()), "NotReplicating"),
        (|it| it.mark_services(false), "NoBarrier"),
        (|it| it.view().peer.as_mut().unwrap().has_barrier = false, "NoBarrier"),
        (
            |it| it.view().witness = Some(Err("no route".into())),
            "WitnessUnreachable",
        ),
        (
            |it| it.view().peer.as_mut().unwrap().has_witness = false,
            "WitnessUnreachable",
        ),
        (|it| it.view().witness = Some(Ok(None)), "WitnessDiffers"),
        (|it| it.ruling().epoch = 9, "WitnessDiffers"),
        (|it| drop(it.ruling().shards.remove("orders-1")), "NotInSync"),
    ];
    for (change, reason) in changes {
        let mut site = Site::protected("east");
        assert!(site.reconcile().databases.iter().all(|it| it.in_sync == Some(true)));
        assert_eq!(site.reason(REGION_REDUNDANT), "InSync");
        change(&mut site);
        assert_eq!(site.reconcile().epoch, 4);
        assert_eq!(site.reason(REGION_REDUNDANT), reason);
    }
}

#[test]
fn a_suspended_region_withdraws_from_the_protection() {
    for (suspend, has_barrier) in [(false, true), (true, false)] {
        let site = Site::protected("east");
        let shop = ValidatedShop {
            suspend,
            ..site.valid()
        };
        let record = region_link::record(&shop, shop.region.as_ref().unwrap(), &site.seen);
        assert_eq!(record.has_barrier, has_barrier);
    }
}

#[test]
fn a_ruling_changes_only_the_roles_of_the_shops_that_it_names() {
    let uid = deployment("{}").uid().unwrap();
    let cases = [
        ("west", &*uid, "other", TakingOver, 5),
        ("east", "other", &*uid, Fenced, 5),
        ("west", "earlier west", "earlier east", Standby, 4),
        ("east", "earlier west", "earlier east", Active, 4),
    ];
    for (name, successor, replaced, phase, epoch) in cases {
        let mut site = Site::protected(name);
        site.view().peer = Err("no route".into());
        *site.ruling() = Ruling {
            epoch: 5,
            region: "west".into(),
            uid: successor.into(),
            replaced_uid: replaced.into(),
            ..Ruling::default()
        };
        let region = site.reconcile();
        assert_eq!((region.phase, region.epoch), (phase, epoch), "{name}");
    }
}

#[test]
fn a_manual_failover_outranks_the_witness() {
    let mut site = Site::protected("west");
    site.view().peer = Err("no route".into());
    site.ruling().epoch = 9;
    site.request("failover", 4);
    assert_eq!(site.reconcile().epoch, 10);
}

#[test]
fn synchronous_replication_is_refused_where_it_could_not_keep_its_promise() {
    let refusal = |spec: &str| {
        let mut site = Site::new("east", Some(Active), "");
        site.object.spec = deployment(spec).spec;
        site.refusal()
    };
    let cases = [
        (
            TWO_REGIONS.replace("Asynchronous", "Synchronous"),
            "multiRegion.witness",
        ),
        (
            synchronous().replace("Synchronous", "Synchronous, failoverAfter: 9s"),
            "from 10s to 1h",
        ),
        (
            format!("{}\npostgres: {{catalog: {{synchronous: false}}}}", synchronous()),
            "catalog.synchronous",
        ),
    ];
    for (spec, expected) in cases {
        assert!(refusal(&spec).contains(expected), "{}", refusal(&spec));
    }
    let mut site = Site::protected("east");
    (site.object.spec.multi_region, site.seen.accepted_spec) = (None, Seen::Known(accepted(&synchronous())));
    assert!(
        site.refusal()
            .contains("only after replication has been set to Asynchronous")
    );
}

#[test]
fn the_standby_region_restarts_no_database_while_a_region_lacks_the_witness() {
    let is_blocked = |site: &Site| {
        let (shop, seen) = (site.valid(), &site.seen);
        let parts = crate::component::all(&shop).into_iter();
        let mut rollouts = parts.flat_map(|it| it.plan(&shop, seen).unwrap().rollouts);
        rollouts.any(|it| it.restart_blocker.is_some_and(|why| why.contains("witness")))
    };
    for (name, expected) in [("west", true), ("east", false)] {
        let mut site = Site::protected(name);
        assert!(!is_blocked(&site));
        site.view().peer.as_mut().unwrap().has_witness = false;
        assert_eq!(is_blocked(&site), expected, "{name}");
    }
}
