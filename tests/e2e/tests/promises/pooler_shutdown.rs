//! A pooler that is stopped fails no request, although services use a connection again without testing it.

use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, DeleteParams};
use shop_contract::database::ORDERS;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::{SOON, TIMEOUT, eventually, postgres};
use shop_workload::closed_loop::{ClosedLoop, Pace};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_pooler_that_stops_fails_no_request() {
    with_demo_shop(|demo| async move {
        let storefront = demo.storefront().await;
        let customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let shard = eventually(SOON, "it buys", || customer.buy()).await.shard;
        let poolers = &format!("app.kubernetes.io/name=orders-{shard}-pooler");
        let pods: Api<Pod> = demo.cluster.api(demo.namespace());
        // With this pause, the connection is idle when its pooler stops, and is used again soon afterwards.
        let load = ClosedLoop::until_stopped(Pace::PauseAfter(Duration::from_millis(400)));
        let both_without = async |gone: &str| {
            let (ready, all) = (demo.ready_pods(poolers).await?.len(), demo.pod_names(poolers).await);
            let is_settled = ready == 2 && all.len() == 2 && !all.iter().any(|name| name == gone);
            anyhow::ensure!(is_settled, "{ready} of {all:?} are ready");
            anyhow::Ok(all)
        };
        let names = eventually(TIMEOUT, "none is left of another promise", || both_without("")).await;
        let replace = async {
            for name in names {
                let pod = pods.get(&name).await.expect("it is there");
                let mut idle = eventually(SOON, "a client logs in", || postgres::through(&demo, ORDERS, &pod)).await;
                pods.delete(&name, &DeleteParams::default())
                    .await
                    .expect("it can be deleted");
                eventually(TIMEOUT, "it has a successor and is gone", || both_without(&name)).await;
                // Without it, a client cannot know whether what it was just sending has been executed.
                let word = sqlx::raw_sql("select 1")
                    .execute(&mut idle)
                    .await
                    .expect_err("nobody is there");
                assert!(word.as_database_error().is_some(), "an idle client is not told: {word}");
            }
            load.stop();
        };
        // The gateway repeats no write that fails.
        let write = async {
            let (mut failed, mut worker) = (Vec::new(), load.worker());
            while worker.next_turn().await {
                failed.extend(
                    customer
                        .api
                        .put_cart_line(PRODUCT, 1)
                        .await
                        .err()
                        .map(|error| error.to_string()),
                );
            }
            failed
        };
        let ((), failed) = tokio::join!(replace, write);
        assert_eq!(failed, Vec::<String>::new());
    })
    .await;
}
