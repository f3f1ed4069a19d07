//! Clients who ask three times as much as they may, of three gateways in turn, get their limit. When a gateway hangs or is
//! killed the others go on answering, and on limiting.

use crate::gateway_policies::{ask, program, stranger};
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::ResourceExt;
use serde_json::json;
use shop_contract::port::GATEWAY_RATE_LIMIT;
use shop_e2e::fixture::alone;
use shop_e2e::receiver::{add_endpoint, listen};
use shop_e2e::{SOON, Shop, eventually, fault};
use shop_workload::latency::percentiles;
use shop_workload::open_loop;
use std::time::{Duration, Instant};
use tokio::net::TcpListener;

const LIMIT: f64 = 100.0;
const CLIENTS: u32 = 12;
const INTERVAL: Duration = Duration::from_millis(200);
const CALL: &str = "GET /.well-known/jwks.json";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn over_three_gateways_and_while_one_hangs_or_is_killed() {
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
            beside_one_that_hangs(&demo, &pods[0])
                .await
                .expect("its clients get a share");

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

/// This machine passes for a fourth gateway, and says nothing.
async fn beside_one_that_hangs(demo: &Shop, gateway: &Pod) -> anyhow::Result<()> {
    let silent = TcpListener::bind((listen(demo).await?.local_addr()?.ip(), GATEWAY_RATE_LIMIT)).await?;
    add_endpoint(demo, "demo-gateway", "hangs", "unused", silent.local_addr()?).await?;
    let client = eventually(SOON, "it has to count for a client", || async {
        let client = stranger();
        for _ in 0..4 {
            let (_, answer) = ask(gateway, &client, CALL, "").await?;
            anyhow::ensure!(answer.contains("x-ratelimit-limit: 34"), answer);
        }
        Ok(client)
    })
    .await;
    let allowed = count_allowed("one hangs", 400, Duration::from_millis(50), |_| (gateway, &client)).await;
    demo.until_degradations(&["its share of the rate limit"]).await;
    let slices = demo.cluster.api::<EndpointSlice>(demo.namespace());
    slices.delete("hangs", &Default::default()).await?;
    // What is left of a third of the limit, and what that gains in 20 s.
    anyhow::ensure!((39..=44).contains(&allowed), "{allowed} requests");
    Ok(())
}

/// What new clients get within a minute, over what their buckets hold and gain.
async fn share_allowed(what: &str, gateways: &[Pod]) -> f64 {
    let (rounds, clients) = (300, Vec::from_iter((0..CLIENTS).map(|_| stranger())));
    let turn = |index: usize| {
        (
            &gateways[index / clients.len() % gateways.len()],
            clients[index % clients.len()].as_str(),
        )
    };
    let allowed = count_allowed(what, rounds * CLIENTS, INTERVAL / CLIENTS, turn).await;
    let owed = f64::from(CLIENTS) * LIMIT * (1.0 + (INTERVAL * (rounds - 1)).as_secs_f64() / 60.0);
    eprintln!("{what}: {allowed} requests allowed of {owed:.0} owed");
    allowed as f64 / owed
}

/// Prints how long the refusals took, and how much longer than a health check at the same moment, for which nobody is asked.
async fn count_allowed<'a>(
    what: &str,
    count: u32,
    interval: Duration,
    turn: impl Fn(usize) -> (&'a Pod, &'a str),
) -> usize {
    let turn = &turn;
    let request = |index: usize| async move {
        let ((gateway, client), asked) = (turn(index), Instant::now());
        let timed = async |call| {
            (
                ask(gateway, client, call, "").await.expect("an answer"),
                asked.elapsed(),
            )
        };
        let (((status, answer), took), (_, control)) = tokio::join!(timed(CALL), timed("GET /healthz"));
        assert!([200, 429].contains(&status), "{answer}");
        (status == 429).then(|| [took, took.saturating_sub(control)])
    };
    let responses = open_loop::run((0..count).map(|index| interval * index), request).await;
    let refusals: Vec<[Duration; 2]> = responses.into_iter().filter_map(|(refusal, _)| refusal).collect();
    for (column, name) in ["took", "were delayed by"].into_iter().enumerate() {
        let times = refusals.iter().map(|times| times[column]);
        let [median, p99, worst] = percentiles(times, [50, 99, 100]).map(|time| time.as_millis());
        eprintln!("{what}: refusals {name} {median} ms, p99 {p99}, at most {worst}");
    }
    count as usize - refusals.len()
}
