//! A running shop gains a standby region, is evacuated to it and back under load, fails over by hand and
//! automatically, gets its standby back after each failover, and drops the region.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use kube::ResourceExt;
use serde_json::json;
use shop_api::condition::{READY, REGION_INACTIVE, REGION_REDUNDANT, STALLED, VALID};
use shop_api::region::RegionPhase;
use shop_client::payment_token::PAYS;
use shop_contract::api::REGION_HEALTH;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::customers::BackgroundOrders;
use shop_e2e::fixture::alone;
use shop_e2e::regions::{Isolation, Regions, until_phase};
use shop_e2e::{Customer, SOON, Shop, TIMEOUT, eventually, ledger};
use std::time::Instant;
use uuid::Uuid;

const WEST: &str = "e2e-region-west";
const WITNESS: &str = "e2e-region-witness";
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
    let first = buy_in(from, customer).await;
    let load = BackgroundOrders::start(&[customer.at(&from.gateway().await.unwrap())], PRODUCT, |_| PAYS);
    let begun = Instant::now();
    from.plugin(&["region", command, "--yes", "--timeout=5m"])
        .await
        .unwrap();
    let (handed_over, mut orders) = (begun.elapsed(), load.stop().await);
    assert!(!orders.is_empty(), "no order was placed during the evacuation");
    assert_eq!(from.pod_names(SERVICES).await, Vec::<String>::new());
    orders.extend([first, buy_in(to, customer).await]);
    let (count, reopened) = (orders.len(), begun.elapsed());
    eprintln!("{command}: {count} orders, handed over after {handed_over:.0?}, next order after {reopened:.0?}");
    orders
}

async fn has_order(shop: &Shop, order: Uuid) -> bool {
    let query = format!("select count(*) from orders where id = '{order}'");
    shop.plugin(&["psql", "orders-0", "--", "-qAtc", &query]).await.unwrap() == "1"
}

/// Waits until the check that DNS would make gets this status.
async fn until_health(shop: &Shop, status: u16) {
    let http = shop_kit_tls::plain_http_client();
    eventually(
        SOON,
        format!("the health of {} is {status}", shop.namespace()),
        || async {
            let address = shop.gateway().await?.address;
            let answer = http.get(format!("{address}{REGION_HEALTH}")).send().await?;
            ensure!(answer.status() == status, "{answer:?}");
            Ok(())
        },
    )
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

/// The link is cut, so the first region keeps selling and does not notice that it has been replaced.
async fn fail_over(regions: &Regions, customer: &Customer, orders: &mut Vec<Uuid>) {
    let Regions { east, west } = regions;
    regions.cut_link().await;
    let unreplicated = buy_in(east, customer).await;
    let refusal = east.plugin(&["region", "evacuate", "--yes"]).await.unwrap_err();
    assert!(
        refusal.to_string().contains("region west cannot be reached"),
        "{refusal}"
    );
    let refusal = west.plugin(&["region", "failover", "--yes"]).await.unwrap_err();
    assert!(
        refusal
            .to_string()
            .contains("the newest commit in region west is from 20"),
        "{refusal}"
    );
    let failover = ["region", "failover", "--accept-data-loss", "--yes", "--timeout=5m"];
    west.plugin(&failover).await.unwrap();
    orders.push(buy_in(west, customer).await);

    regions.repair_link().await;
    east.until_condition(STALLED, "True", &["RegionFenced"]).await;
    eventually(TIMEOUT, "the fenced region is read-only", || async {
        let is_standby = east.plugin(&["psql", "orders-0", "--", "-qAtc", "select pg_is_in_recovery()"]);
        ensure!(is_standby.await? == "t" && east.pod_names(SERVICES).await.is_empty());
        Ok(())
    })
    .await;
    assert!(has_order(east, unreplicated).await && !has_order(west, unreplicated).await);

    east.plugin(&["region", "rebuild", "--yes", "--timeout=5m"])
        .await
        .unwrap();
    regions.settle().await;
    assert!(!has_order(east, unreplicated).await && has_order(east, *orders.last().unwrap()).await);
}

/// The west is active. It outlives the loss of its standby, is replaced while it keeps taking checkouts, and rejoins.
async fn fail_over_automatically(regions: &Regions, customer: &Customer, orders: &mut Vec<Uuid>) {
    let Regions { east, west } = regions;
    regions.make_synchronous(WITNESS).await;
    regions.until_redundant().await;
    let at_west = customer.at(&west.gateway().await.unwrap());
    let load = BackgroundOrders::start(&[at_west], PRODUCT, |_| PAYS);

    let (isolation, begun) = (Isolation::of(east).await, Instant::now());
    orders.push(buy_in(west, customer).await);
    eprintln!("standby lost: next order after {:.1?}", begun.elapsed());
    west.until_condition(REGION_REDUNDANT, "False", &[]).await;
    until_health(west, 200).await;
    drop(isolation);
    regions.until_redundant().await;
    orders.push(buy_in(west, customer).await);

    let (isolation, begun) = (Isolation::of(west).await, Instant::now());
    until_phase(east, RegionPhase::Active).await;
    let promoted = begun.elapsed();
    orders.push(buy_in(east, customer).await);
    eprintln!(
        "region lost: promoted after {promoted:.0?}, next order after {:.0?}",
        begun.elapsed()
    );
    let refusal = customer.at(&west.gateway().await.unwrap()).buy().await.unwrap_err();
    assert!(refusal.to_string().contains("503"), "{refusal}");
    tokio::join!(until_health(west, 503), until_health(east, 200));
    drop(isolation);
    let begun = Instant::now();
    orders.extend(load.stop().await);
    until_phase(west, RegionPhase::Standby).await;
    regions.until_redundant().await;
    eprintln!("region returned: protected again after {:.0?}", begun.elapsed());
    let order = buy_in(east, customer).await;
    orders.push(order);
    eventually(SOON, "the rebuilt region replays new orders", || async {
        ensure!(has_order(west, order).await);
        Ok(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_is_evacuated_to_its_standby_region_and_back_and_then_fails_over() {
    let test = async |east: Shop| {
        east.comes_up().await;
        let storefront = east.storefront().await;
        let customer = eventually(TIMEOUT, "a customer registers", || storefront.register()).await;
        let (mut orders, pods) = (vec![buy_in(&east, &customer).await], database_pods(&east).await);

        let regions = Regions::add_standby(east, WEST).await;
        let Regions { east, west } = &regions;
        regions.settle().await;
        assert_eq!(database_pods(east).await, pods, "a database was restarted");
        assert_only_the_local_standby_is_synchronous(east).await;
        until_health(east, 200).await;
        west.until_condition(READY, "False", &[REGION_INACTIVE]).await;
        assert_eq!(west.pod_names(SERVICES).await, Vec::<String>::new());
        eprintln!("{}", west.plugin(&["region", "status"]).await.unwrap());

        for (from, to, command) in [(east, west, "evacuate"), (west, east, "failback")] {
            orders.extend(evacuate(from, to, command, &customer).await);
            audit(to, &orders).await;
            regions.settle().await;
            assert_only_the_local_standby_is_synchronous(to).await;
        }

        fail_over(&regions, &customer, &mut orders).await;
        audit(west, &orders).await;

        fail_over_automatically(&regions, &customer, &mut orders).await;
        audit(east, &orders).await;

        // The same edits reach both clusters, as reverts in Git do.
        for shop in [east, west] {
            shop.edit(json!({"multiRegion": {"replication": "Asynchronous"}})).await;
            shop.until_condition(REGION_REDUNDANT, "False", &["Asynchronous"]).await;
            shop.edit(json!({"multiRegion": null})).await;
        }
        west.until_condition(VALID, "False", &["only in the active region"])
            .await;
        until_phase(west, RegionPhase::Standby).await;
        east.settles().await;
        eventually(SOON, "the slot of the dropped region is removed", || async {
            let slots = east.sql("catalog-0", "select count(*) from pg_replication_slots").await;
            ensure!(slots == "0", "{slots} slots");
            Ok(())
        })
        .await;
        assert_eq!(west.pod_names(SERVICES).await, Vec::<String>::new());
        for namespace in [WEST, WITNESS] {
            west.cluster.begin_to_delete_namespace(namespace).await;
        }
    };
    let spec = json!({"services": null, "postgres": {"orders": {"replicas": 1}}});
    // An evacuation is refused while a starved database does not answer in time.
    alone().minutes(25).with_tiny_shop("region-east", spec, test).await;
}
