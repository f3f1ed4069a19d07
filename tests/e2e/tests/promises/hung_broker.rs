//! A RabbitMQ node whose start hangs is started again, and says where it hung.

use anyhow::ensure;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{Api, LogParams};
use shop_e2e::fixture::minutes;
use shop_e2e::rabbitmq::RABBITMQ;
use shop_e2e::{TIMEOUT, eventually, fault, pod};

const STARTING: &str = "demo-rabbitmq-0";
const OTHER: &str = "demo-rabbitmq-1";
/// A node that starts needs this lock. Gives it back by itself, in case the test fails.
const LOCK: &str = r#"
    Test = self(),
    Hold = fun() -> mnesia:write_lock_table(rabbit_queue), Test ! held, timer:sleep(600000) end,
    register(promise, spawn(fun() -> mnesia:transaction(Hold) end)),
    receive held -> ok end."#;
const UNLOCK: &str = "exit(whereis(promise), kill).";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_broker_whose_start_hangs_is_started_again() {
    minutes(15)
        .with_demo_shop(|demo| async move {
            let eval = async |code| pod::run(&demo, OTHER, &["rabbitmqctl", "eval", code]).await;
            let all_are_ready = || async {
                ensure!(demo.ready_pods(RABBITMQ).await?.len() == 3, "some are not");
                anyhow::Ok(())
            };
            eventually(TIMEOUT, "all nodes are ready", all_are_ready).await;
            eval(LOCK).await.expect("the table is locked");
            fault::kill(&demo.cluster, demo.namespace(), &[STARTING.to_owned()]).await;
            let pods: Api<Pod> = demo.cluster.api(demo.namespace());
            let previous = LogParams {
                previous: true,
                ..LogParams::default()
            };
            eventually(TIMEOUT, "the node gives up", || async {
                let log = pods.logs(STARTING, &previous).await?;
                ensure!(log.contains("This node hangs in state"), "{log}");
                anyhow::Ok(())
            })
            .await;
            eval(UNLOCK).await.expect("the lock is given back");
            eventually(TIMEOUT, "all nodes are ready again", all_are_ready).await;
        })
        .await;
}
