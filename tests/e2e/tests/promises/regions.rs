//! A running shop gains a passive standby region, is evacuated to it under load, and fails over by hand. The standby then
//! serves customers, both region drills pass, and the shop fails back. A passive standby then takes over automatically, and
//! the shop drops the other region.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use futures::FutureExt;
use kube::ResourceExt;
use serde_json::json;
use shop_api::condition::{READY, REGION_INACTIVE, REGION_REDUNDANT, STALLED, VALID};
use shop_api::region::RegionPhase;
use shop_client::payment_token::PAYS;
use shop_contract::api::{PRODUCTS, REGION_HEALTH};
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::customers::BackgroundOrders;
use shop_e2e::fixture::alone;
use shop_e2e::operator::Operator;
use shop_e2e::regions::{Regions, Stopped, WitnessDistance, until_phase};
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, ledger};
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, resume_unwind};
use std::time::{Duration, Instant};
use uuid::Uuid;

const WEST: &str = "e2e-region-west";
const WITNESS: &str = "e2e-region-witness";
/// Makes the test a benchmark, which repeats the drills and the failback this often, and compares round trips.
const ROUNDS: &str = "SHOP_REGION_ROUNDS";
const SERVICES: &str = "app.kubernetes.io/component=service";

async fn database_pods(shop: &Shop) -> Vec<Option<String>> {
    let pods = shop.pods("app.kubernetes.io/component=postgres").await.unwrap();
    pods.iter().map(ResourceExt::uid).collect()
}

/// The customer keeps the access token that the first region has issued.
async fn buy_in(shop: &Shop, customer: &Customer) -> Uuid {
    let buy = || async { anyhow::Ok(customer.at(&shop.gateway().await?).buy().await?.id) };
    eventually(TIMEOUT, format!("the customer buys in {}", shop.namespace()), buy).await
}

async fn audit(shop: &Shop, orders: &[Uuid]) {
    let audit = || ledger::is_balanced(shop, PRODUCT, 100_000, orders);
    eventually(TIMEOUT, "orders, stock and payments are consistent", audit).await;
}

/// Runs a command that moves the shop while the customer is ordering, and returns the acknowledged orders.
async fn evacuate(from: &Shop, to: &Shop, command: &str, customer: &Customer) -> Vec<Uuid> {
    let mut acknowledged = vec![(buy_in(from, customer).await, Instant::now())];
    let (at_old_gateway, is_over) = (customer.at(&from.gateway().await.unwrap()), Cell::new(false));
    let ordering = async {
        while !is_over.get() {
            acknowledged.extend(at_old_gateway.buy().await.map(|order| (order.id, Instant::now())));
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let moving = async {
        let run = ["region", command, "--yes", "--timeout=5m"];
        from.plugin(&run).await.unwrap();
        let last = (buy_in(to, customer).await, Instant::now());
        is_over.set(true);
        last
    };
    let ((), last) = tokio::join!(ordering, moving);
    assert!(acknowledged.len() > 1, "no order was placed during the evacuation");
    acknowledged.push(last);
    acknowledged.sort_by_key(|(_, at)| *at);
    let pause = acknowledged.windows(2).map(|pair| pair[1].1 - pair[0].1).max().unwrap();
    eprintln!("{command}: the longest pause between two orders was {pause:.1?}");
    acknowledged.into_iter().map(|(order, _)| order).collect()
}

async fn has_order(shop: &Shop, order: Uuid) -> bool {
    let query = format!("select count(*) from orders where id = '{order}'");
    shop.plugin(&["psql", "orders-0", "--", "-qAtc", &query]).await.unwrap() == "1"
}

async fn status_of(shop: &Shop, path: &str) -> anyhow::Result<u16> {
    let url = format!("{}{path}", shop.gateway().await?.address);
    Ok(shop_kit_tls::plain_http_client()
        .get(url)
        .send()
        .await?
        .status()
        .as_u16())
}

/// Waits until the check that DNS would make gets this status. A forwarded check that times out counts as 503.
async fn until_health(shop: &Shop, status: u16) {
    let what = format!("the health of {} is {status}", shop.namespace());
    eventually(TIMEOUT, what, || async {
        let found = status_of(shop, REGION_HEALTH).await?;
        ensure!(found == status || (found, status) == (504, 503), "{found}");
        Ok(())
    })
    .await;
}

/// The members of both regions have the same names.
async fn assert_only_the_local_standby_is_synchronous(shop: &Shop) {
    let query = "select string_agg(left(application_name, 6) || ' ' || sync_state, ', ' order by application_name) \
                 from pg_stat_replication";
    eventually(SOON, "the local standby is the synchronous one", || async {
        let standbys = shop.sql("orders-0", query).await;
        ensure!(standbys == "region async, tiny-o sync", "{standbys}");
        Ok(())
    })
    .await;
}

/// The west is active. The link is cut, so it keeps selling and does not notice that it has been replaced.
async fn fail_over(regions: &Regions, customer: &Customer, orders: &mut Vec<Uuid>) {
    let Regions { east, west, .. } = regions;
    regions.cut_link().await;
    let unreplicated = buy_in(west, customer).await;
    let refusal = west.plugin(&["region", "evacuate", "--yes"]).await.unwrap_err();
    assert!(
        refusal.to_string().contains("region east cannot be reached"),
        "{refusal}"
    );
    let refusal = east.plugin(&["region", "failover", "--yes"]).await.unwrap_err();
    assert!(
        refusal
            .to_string()
            .contains("the newest commit in region east is from 20"),
        "{refusal}"
    );
    let failover = ["region", "failover", "--accept-data-loss", "--yes", "--timeout=5m"];
    east.plugin(&failover).await.unwrap();
    orders.push(buy_in(east, customer).await);

    regions.repair_link();
    west.until_condition(STALLED, "True", &["RegionFenced"]).await;
    eventually(TIMEOUT, "the fenced region is read-only", || async {
        let is_standby = west.plugin(&["psql", "orders-0", "--", "-qAtc", "select pg_is_in_recovery()"]);
        ensure!(is_standby.await? == "t" && west.pod_names(SERVICES).await.is_empty());
        Ok(())
    })
    .await;
    assert!(has_order(west, unreplicated).await && !has_order(east, unreplicated).await);

    west.plugin(&["region", "rebuild", "--yes", "--timeout=5m"])
        .await
        .unwrap();
    regions.settle().await;
    assert!(!has_order(west, unreplicated).await && has_order(west, *orders.last().unwrap()).await);
}

/// Returns the timeline. The bounds are generous, because speed is a matter for the benchmarks.
async fn drill(shop: &Shop, action: &str, bound: &str, duration: &str) -> anyhow::Result<String> {
    let (bound, duration) = (format!("--bound={bound}"), format!("--for={duration}"));
    let run = [
        "drill", "run", action, &bound, &duration, "--rate=1", "--yes", "--watch",
    ];
    shop.plugin(&run).await
}

/// The east is active, and the west serves customers too. The east outlives a cut link, during which the west still shows
/// the catalogue.
async fn cut_the_link(regions: &Regions, customer: &Customer, orders: &mut Vec<Uuid>) {
    let Regions { east, west, .. } = regions;
    orders.push(buy_in(west, customer).await);
    until_health(west, 200).await;
    let refusal = drill(west, "regionCut", "20s", "30s").await.unwrap_err();
    assert!(refusal.to_string().contains("only in the active region"), "{refusal}");
    let meanwhile = async {
        until_health(west, 503).await;
        // Nobody has asked for this page before, so no cache has it.
        assert_eq!(status_of(west, &format!("{PRODUCTS}?limit=7")).await.unwrap(), 200);
        until_health(east, 200).await;
    };
    let (timeline, ()) = tokio::join!(drill(east, "regionCut", "20s", "30s"), meanwhile);
    eprintln!("{}", timeline.unwrap());
}

/// The east is replaced while it keeps taking checkouts, then forwards them to its successor, and rejoins.
async fn lose_the_active_region(regions: &Regions, customer: &Customer, orders: &mut Vec<Uuid>) {
    let Regions { east, west, .. } = regions;
    let (at_east, pods) = (
        customer.at(&east.gateway().await.unwrap()),
        west.pod_names(SERVICES).await,
    );
    let load = BackgroundOrders::start(std::slice::from_ref(&at_east), PRODUCT, |_| PAYS);
    let meanwhile = async {
        until_phase(west, RegionPhase::Active).await;
        let refusal = at_east.buy().await.unwrap_err();
        assert!(refusal.to_string().contains("503"), "{refusal}");
        tokio::join!(until_health(east, 503), until_health(west, 200));
        load.stop().await
    };
    let drilled = async { eprintln!("{}", drill(east, "regionLoss", "59s", "60s").await.unwrap()) };
    orders.extend(tokio::join!(drilled, meanwhile).1);
    assert_eq!(west.pod_names(SERVICES).await, pods, "the takeover has replaced a pod");
    let order = buy_in(east, customer).await;
    orders.push(order);
    until_phase(east, RegionPhase::Standby).await;
    regions.until_redundant().await;
    assert!(has_order(east, order).await);
}

/// The east is active. The drill needs a serving standby, so this test stops the east's link itself.
async fn fail_over_to_a_passive_standby(regions: &Regions, orders: &mut Vec<Uuid>) {
    let Regions { east, west, .. } = regions;
    for shop in [east, west] {
        shop.edit(json!({"multiRegion": {"standby": null}})).await;
    }
    eventually(TIMEOUT, "the passive standby stops its services", || async {
        ensure!(west.pod_names(SERVICES).await.is_empty());
        Ok(())
    })
    .await;
    regions.until_healthy().await;
    regions.until_redundant().await;
    let register = || async { anyhow::Ok(east.gateway().await?.register().await?) };
    let customer = eventually(SOON, "a customer registers", register).await;
    orders.push(buy_in(east, &customer).await);

    let (isolation, begun) = (Stopped::link(east).await, Instant::now());
    orders.push(buy_in(west, &customer).await);
    eprintln!("passive standby: next order after {:.0?}", begun.elapsed());
    drop(isolation);
    until_phase(east, RegionPhase::Standby).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_is_evacuated_fails_over_and_passes_the_region_drills() {
    let rounds: Option<u64> = std::env::var(ROUNDS).ok().map(|it| it.parse().unwrap());
    let test = async move |east: Shop| {
        east.comes_up().await;
        let storefront = east.storefront().await;
        let customer = eventually(TIMEOUT, "a customer registers", || storefront.register()).await;
        let (mut orders, pods) = (vec![buy_in(&east, &customer).await], database_pods(&east).await);

        let regions = Regions::add_standby(east, WEST).await;
        let Regions { east, west, .. } = &regions;
        regions.settle().await;
        assert_eq!(database_pods(east).await, pods, "a database was restarted");
        assert_only_the_local_standby_is_synchronous(east).await;
        until_health(east, 200).await;
        west.until_condition(READY, "False", &[REGION_INACTIVE]).await;
        assert_eq!(west.pod_names(SERVICES).await, Vec::<String>::new());
        eprintln!("{}", west.plugin(&["region", "status"]).await.unwrap());

        orders.extend(evacuate(east, west, "evacuate", &customer).await);
        audit(west, &orders).await;
        regions.settle().await;
        assert_only_the_local_standby_is_synchronous(west).await;
        assert_eq!(east.pod_names(SERVICES).await, Vec::<String>::new());

        fail_over(&regions, &customer, &mut orders).await;
        audit(east, &orders).await;

        regions.make_synchronous(WITNESS, WitnessDistance::Near).await;
        let operator = Operator::of(&east.cluster).await;
        let shops = format!("drills.shops={{default/demo,{}/tiny,{WEST}/tiny}}", east.namespace());
        operator.upgrade_with(&shops).await;
        let drills = async {
            for round in 0..rounds.unwrap_or(1) {
                regions.until_redundant().await;
                regions.until_healthy().await;
                // An access token does not last for all rounds of a benchmark.
                let fresh = west.gateway().await.unwrap();
                let fresh = eventually(SOON, "a customer registers in the standby region", || fresh.register()).await;
                let customer = if rounds.is_some() { &fresh } else { &customer };
                if rounds.is_some() && round == 0 {
                    orders.extend(regions.compare_round_trips(customer).await.unwrap());
                }
                cut_the_link(&regions, customer, &mut orders).await;
                regions.until_healthy().await;
                lose_the_active_region(&regions, customer, &mut orders).await;
                audit(west, &orders).await;
                regions.until_healthy().await;
                orders.extend(evacuate(west, east, "failback", customer).await);
                audit(east, &orders).await;
            }
        };
        let drilled = AssertUnwindSafe(drills).catch_unwind().await;
        // The chart must not keep a namespace that is gone.
        operator.roll_back().await;
        drilled.unwrap_or_else(|panic| resume_unwind(panic));
        regions.until_healthy().await;
        assert_only_the_local_standby_is_synchronous(east).await;

        fail_over_to_a_passive_standby(&regions, &mut orders).await;
        audit(west, &orders).await;

        // The same edits reach both clusters, as reverts in Git do.
        for shop in [west, east] {
            shop.edit(json!({"multiRegion": {"replication": "Asynchronous"}})).await;
            shop.until_condition(REGION_REDUNDANT, "False", &["Asynchronous"]).await;
            shop.edit(json!({"multiRegion": null})).await;
        }
        east.until_condition(VALID, "False", &["only in the active region"])
            .await;
        until_phase(east, RegionPhase::Standby).await;
        west.settles().await;
        eventually(SOON, "the slot of the dropped region is removed", || async {
            let slots = west.sql("catalog-0", "select count(*) from pg_replication_slots").await;
            ensure!(slots == "0", "{slots} slots");
            Ok(())
        })
        .await;
        // A region can be rebuilt before the pods of its last turn have terminated.
        eventually(SOON, "the dropped region runs no services", || async {
            let pods = east.pod_names(SERVICES).await;
            ensure!(pods.is_empty(), "{pods:?}");
            Ok(())
        })
        .await;
    };
    let spec = json!({"services": null, "postgres": {"orders": {"replicas": 1}}});
    // An evacuation is refused while a starved database does not answer in time.
    let limit = 25 + 10 * rounds.unwrap_or(0);
    let fixture = alone().minutes(limit).removing(&[WEST, WITNESS]);
    fixture.with_tiny_shop("region-east", spec, test).await;
}
