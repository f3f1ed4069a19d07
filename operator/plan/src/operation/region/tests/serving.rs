//! A standby region that serves customers.

use super::*;
use crate::shop::Release;
use shop_api::region::RegionPhase::{Demoting, HandedOver, Rebuilding};
use shop_contract::forwarding::{ANNOTATION, BROWSING, LISTENER, REMOTE};
use shop_contract::gateway::RESOURCES;

const CUSTOM: &str = "services: {mine: {image: 'registry.example/mine:1', port: 3000, route: /api/v1/mine}}";

fn serving(phase: RegionPhase, peer: RegionPhase) -> Site {
    let mut site = Site::new("west", Some(phase), CUSTOM);
    site.object.spec.multi_region.as_mut().unwrap().standby = Some(shop_api::region::Standby::Serving);
    let mut site = site.with_peer(peer, |_| {});
    let services = site.valid().services.into_iter();
    let programs = services.flat_map(|it| [format!("{}-work", it.name), it.name]);
    site.seen.pods = Seen::Known(
        programs
            .map(|it| fixtures::pod("demo", service::NAME, &it, &it))
            .collect(),
    );
    site
}

fn gateway_files(site: &Site) -> Value {
    site.object("ConfigMap", "demo-gateway").unwrap()
}

fn forwarding(site: &Site) -> Value {
    gateway_files(site)["metadata"]["annotations"][ANNOTATION].take()
}

fn running(site: &Site) -> [bool; 3] {
    ["gateway", "service/order", "service/mine"].map(|it| !stops(&site.valid(), &it.into()))
}

#[test]
fn each_role_has_its_pods_and_forwards_what_it_cannot_answer() {
    for (phase, pods, forwarded) in [
        (Active, [true, true, true], "Nothing"),
        (Standby, [true, true, false], "AllButBrowsing"),
        (TakingOver, [true, true, false], "Nothing"),
        (Promoting, [true, false, false], "Nothing"),
        (Stopping, [true, false, false], "OnlyBrowsing"),
        (Demoting, [true, false, false], "All"),
        (HandedOver, [true, false, false], "All"),
        (Fenced, [true, false, false], "All"),
        (Rebuilding, [true, false, false], "All"),
        (Joining, [false, false, false], "All"),
    ] {
        let site = serving(phase, Active);
        assert_eq!(
            (running(&site), forwarding(&site)),
            (pods, json!(forwarded)),
            "{phase:?}"
        );
    }
    let passive = gateway_files(&Site::new("west", Some(Standby), "")).to_string();
    assert!([ANNOTATION, BROWSING, REMOTE].iter().all(|it| !passive.contains(it)));
}

#[test]
fn a_standby_that_lags_leaves_browsing_to_the_active_region_if_there_is_one() {
    for lag in [None, Some(FAR_BEHIND)] {
        let mut site = serving(Standby, Active);
        assert_eq!(forwarding(&site), "AllButBrowsing");
        site.view().leaders.get_mut("catalog-0").unwrap().lag_bytes = lag;
        assert_eq!(forwarding(&site), "All");
        site.view().peer = Err("the link is cut".into());
        assert_eq!(forwarding(&site), "AllButBrowsing");
    }
}

#[test]
fn a_takeover_restarts_no_pod_and_changes_nothing_that_a_waiting_upgrade_holds() {
    let [standby, active] = [serving(Standby, Active), serving(Active, Standby)];
    for name in ["demo-gateway", "demo-order", "demo-order-work", "demo-region-link"] {
        let template = |site: &Site| {
            let objects = crate::plan(&site.valid(), &fixtures::unknown_world()).unwrap().objects;
            let found = objects.iter().find(|it| (it.kind(), it.name()) == ("Deployment", name));
            found.unwrap().applied().unwrap()["spec"]["template"].clone()
        };
        assert_eq!(template(&standby), template(&active), "{name}");
    }
    assert_eq!(gateway_files(&standby)["data"], gateway_files(&active)["data"]);
    let waiting = ValidatedShop {
        release: Release {
            upgrade_blocker: Some("a window".into()),
            ..active.valid().release
        },
        ..active.valid()
    };
    let held = crate::plan(&waiting, &active.seen).unwrap().held;
    assert!(held.iter().all(|it| !it.field.starts_with("/metadata")), "{held:?}");
}

#[test]
fn only_a_promotion_from_the_standby_role_keeps_the_services() {
    let mut site = serving(TakingOver, HandedOver);
    site.view().peer.as_mut().unwrap().has_services = false;
    for task in preparations(&site.valid(), site.valid().region.as_ref().unwrap(), &site.seen) {
        let outcome = TaskOutcome {
            succeeded: true,
            message: String::new(),
            digest: task.digest(),
        };
        site.seen.done.insert(task.key(), outcome);
    }
    for _ in 0..2 {
        assert_eq!(site.reconcile().phase, Promoting);
        assert_eq!(running(&site), [true, true, false]);
    }
    let leaders = site.view().leaders.values_mut();
    leaders.for_each(|it| it.is_in_recovery = false);
    let region = site.reconcile();
    assert_eq!((region.phase, region.promoted_from_standby), (Active, false));
}

#[test]
fn the_services_of_a_standby_do_not_hold_up_a_cancelled_evacuation() {
    for (phase, counts) in [(Standby, false), (TakingOver, true)] {
        let site = serving(phase, Active);
        let shop = site.valid();
        let record = region_link::record(&shop, shop.region.as_ref().unwrap(), &site.seen);
        assert_eq!(record.has_services, counts, "{phase:?}");
    }
}

#[test]
fn every_service_can_be_reached_through_the_link_and_only_anonymous_reads_stay_local() {
    let files = gateway_files(&serving(Standby, Active));
    let all: Value = serde_json::from_str(files["data"][RESOURCES].as_str().unwrap()).unwrap();
    let items = |list: &Value| list.as_array().unwrap().clone();
    let clusters = Vec::from_iter(items(&all["clusters"]).iter().map(|it| it["name"].clone()));
    let mut marked = Vec::new();
    for listener in items(&all["listeners"]) {
        let chain = &listener["filter_chains"][0];
        let hosts = items(&chain["filters"][0]["typed_config"]["route_config"]["virtual_hosts"]);
        for route in hosts.iter().flat_map(|host| items(&host["routes"])) {
            let cluster = route["route"]["cluster"].as_str().unwrap_or_default();
            if cluster.starts_with("service/") {
                assert!(clusters.contains(&json!(format!("{REMOTE}{cluster}"))), "{cluster}");
            }
            if route["metadata"].is_object() {
                let anonymous = json!({"name": "authorization", "present_match": false});
                assert!(items(&route["match"]["headers"]).contains(&anonymous), "{route}");
                marked.push(cluster.to_owned());
            }
            let adds_policy = route["request_headers_to_add"].is_array();
            assert!(listener["name"] != LISTENER || !adds_policy, "{route}");
        }
        if listener["name"] == LISTENER {
            let tls = &chain["transport_socket"]["typed_config"];
            assert_eq!(tls["require_client_certificate"], true);
            assert!(tls.to_string().contains("demo-region-link.default.svc"));
        }
    }
    marked.sort();
    marked.dedup();
    assert_eq!(
        marked,
        ["service/inventory", "service/product", "service/recommendation"]
    );
}

#[test]
fn the_url_of_a_gateway_is_an_origin() {
    let is_valid = |url: &str| {
        let mut site = Site::new("west", Some(Standby), "");
        site.object.spec.multi_region.as_mut().unwrap().regions[0].gateway_url = Some(url.into());
        decide::validated(&site.object, &inputs(), &site.seen).is_ok()
    };
    for url in [
        "https://East.example.com/",
        "http://192.0.2.1:8080",
        "https://[2001:db8::1]",
        "https://[::1]:8443",
    ] {
        assert!(is_valid(url), "{url}");
    }
    for url in [
        "east.example.com",
        "https://east.example.com/shop",
        "https://",
        "https://a:99999",
        "https://u@a",
    ] {
        assert!(!is_valid(url), "{url}");
    }
}
