//! Clients who ask three times as much as they may, of three gateways in turn, get their limit. When a gateway is killed the
//! others go on answering, and on limiting.

use crate::gateway_policies::{ask, program, stranger};
use futures::future::join_all;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use serde_json::json;
use shop_e2e::fixture::alone;
use shop_e2e::{SOON, eventually, fault};
use std::time::{Duration, Instant};

const LIMIT: f64 = 100.0;
const CLIENTS: u32 = 12;
const INTERVAL: Duration = Duration::from_millis(200);
const CALL: &str = "GET /.well-known/jwks.json";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn over_three_gateways_and_while_one_is_killed() {
    alone()
        .with_demo_shop(|demo| async move {
            let gateway = json!({"replicas": 3, "clientAddress": {"proxyProtocol": true}});
            let pods = program(&demo, json!({"gateway": gateway, "policies": {"rateLimit": {}}}), 3).await;
            eventually(SOON, "the third has the limit", || async {
                let (_, answer) = ask(&pods[2], &stranger(), CALL, "").await?;
                anyhow::ensure!(answer.contains("x-ratelimit-limit: 100"), answer);
                Ok(())
            })
            .await;
            let got = share_allowed("three gateways", &pods).await;
            assert!((0.98..=1.02).contains(&got), "{got} of the limit");

            let kill = async {
                tokio::time::sleep(Duration::from_secs(30)).await;
                fault::kill(&demo.cluster, demo.namespace(), &[pods[2].name_any()]).await;
            };
            // A successor that starts on the same processors would be measured too.
            let measure = async || tokio::join!(share_allowed("one is killed", &pods[..2]), kill);
            let (got, ()) = fault::while_cordoned(&demo.cluster, measure).await;
            // Its clients get a full bucket at another.
            assert!((0.98..1.45).contains(&got), "{got} of the limit");
        })
        .await;
}

/// What new clients get within a minute, over what their buckets hold and gain.
async fn share_allowed(what: &str, gateways: &[Pod]) -> f64 {
    let (begun, rounds) = (Instant::now(), 300);
    let clients = Vec::from_iter((0..CLIENTS).map(|_| stranger()));
    let request = async |index: u32| {
        tokio::time::sleep_until((begun + INTERVAL * index / CLIENTS).into()).await;
        let (client, round) = ((index % CLIENTS) as usize, (index / CLIENTS) as usize);
        let asked = Instant::now();
        let answer = ask(&gateways[round % gateways.len()], &clients[client], CALL, "").await;
        let (status, answer) = answer.expect("an answer");
        assert!([200, 429].contains(&status), "{answer}");
        (status == 429).then(|| asked.elapsed())
    };
    let answers = join_all((0..rounds * CLIENTS).map(request)).await;
    let mut refusals = Vec::from_iter(answers.iter().flatten());
    refusals.sort();
    let allowed = answers.len() - refusals.len();
    let owed = f64::from(CLIENTS) * LIMIT * (1.0 + (INTERVAL * (rounds - 1)).as_secs_f64() / 60.0);
    let [median, p99, longest] = [50, 99, 100].map(|rank| refusals.get(refusals.len().saturating_sub(1) * rank / 100));
    eprintln!(
        "{what}: {allowed} requests allowed of {owed:.0} owed; refusals took {median:?}, p99 {p99:?}, at most {longest:?}"
    );
    allowed as f64 / owed
}
