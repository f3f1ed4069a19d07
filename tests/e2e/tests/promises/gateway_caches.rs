//! The edge cache keeps what is public and nothing else, hears of changes, and answers for a service that fails. Part of
//! `custom_service`, whose shop it shares.

use crate::gateway_admission::echo;
use crate::gateway_log;
use crate::gateway_policies::{EXEMPT, ask, log_in, program};
use anyhow::{Context, Result, ensure};
use axum::Router;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{AppendHeaders, IntoResponse};
use futures::future::try_join_all;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use serde_json::{Value, json};
use shop_contract::api::{ORDERS, PRODUCTS};
use shop_contract::database::CATALOG;
use shop_contract::event::PRODUCT_CHANGED;
use shop_e2e::{SOON, Shop, catalogue, eventually, pod, postgres};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::SeqCst};
use std::time::Duration;
use uuid::Uuid;

const PUBLIC: &str = "cache-control=public,max-age=600";
const HIT: &str = "cache-status: shop; hit";

/// Answers `/mine/page` with the headers that its query names.
#[derive(Clone, Default)]
pub struct Origin {
    requests: Arc<AtomicU32>,
    hangs: Arc<AtomicBool>,
    fails: Arc<AtomicBool>,
}

impl Origin {
    pub fn router(&self) -> Router {
        Router::new()
            .route("/mine/page", axum::routing::get(answer))
            .with_state(self.clone())
    }
}

async fn answer(
    State(origin): State<Origin>,
    Query(own): Query<Vec<(String, String)>>,
    got: HeaderMap,
) -> impl IntoResponse {
    origin.requests.fetch_add(1, SeqCst);
    // Others arrive meanwhile.
    tokio::time::sleep(Duration::from_millis(50)).await;
    if origin.hangs.load(SeqCst) {
        std::future::pending::<()>().await;
    }
    let status = if origin.fails.load(SeqCst) {
        StatusCode::INTERNAL_SERVER_ERROR
    } else {
        StatusCode::OK
    };
    (status, AppendHeaders(own), echo(got, Default::default()).await)
}

pub async fn what_is_public(shop: &Shop, origin: &Origin) {
    let with = async |degrade| {
        let policy = json!({"cache": true, "degrade": degrade, "outlierDetection": {"consecutiveErrors": 1000}});
        program(shop, json!({"policies": {"services": {"mine": policy}}}), 1)
            .await
            .remove(0)
    };
    let gateway = &with(json!({"mode": "Default", "body": "{\"off\":\n\"5 %\"}"})).await;
    eventually(SOON, "a hundred requests at once are one", || {
        coalescing(gateway, origin)
    })
    .await;
    privacy(gateway).await.expect("nobody gets another's answer");
    let page = eventually(SOON, "stale answers stand in", || staleness(gateway, origin)).await;
    let gets = async |call, words: &[&str]| {
        eventually(SOON, format!("{call} gets {words:?}"), || has(gateway, call, "", words)).await;
    };
    gets("GET /mine/down", &["200 OK", "degraded: default", r#"{"off": "5 %"}"#]).await;
    gets("POST /mine/down", &["503 "]).await;
    gateway_log::only_a_sample_of_shed_requests(shop, gateway)
        .await
        .expect("an overload does not flood the log");
    with(json!({"mode": "Omit", "body": null, "maxStaleness": "0s"})).await;
    origin.fails.store(true, SeqCst);
    gets(&page, &["204 ", "degraded: omitted"]).await;
    origin.fails.store(false, SeqCst);
    products(shop, gateway).await;
    eventually(SOON, "customers do without the cache", || crash(shop, gateway)).await;
    gets(&new_page(PUBLIC), &[HIT]).await;
    scheduling(shop, gateway).await.expect("Varnish does not preempt Envoy");
}

async fn scheduling(shop: &Shop, gateway: &Pod) -> Result<()> {
    let check = "grep -lsx cache-main /proc/[0-9]*/comm | cut -d/ -f3 | xargs -n 1 chrt --pid | grep SCHED_BATCH";
    pod::run(shop, &gateway.name_any(), &["sh", "-c", check]).await
}

fn new_page(headers: &str) -> String {
    format!("GET /mine/page?{headers}&x-page={}", Uuid::now_v7())
}

async fn has(gateway: &Pod, call: &str, headers: &str, words: &[&str]) -> Result<String> {
    let (_, answer) = ask(gateway, EXEMPT, call, headers).await?;
    ensure!(
        words.iter().all(|word| answer.contains(word)),
        "{call}, not {words:?}: {answer}"
    );
    Ok(answer)
}

async fn coalescing(gateway: &Pod, origin: &Origin) -> Result<()> {
    origin.requests.store(0, SeqCst);
    let page = new_page(PUBLIC);
    try_join_all((0..100).map(|_| has(gateway, &page, "", &["200 OK"]))).await?;
    let requests = origin.requests.load(SeqCst);
    ensure!(requests == 1, "the service got {requests}");
    Ok(())
}

async fn privacy(gateway: &Pod) -> Result<()> {
    for (answer, request) in [
        ("a=b", "x-who: alice"),
        ("cache-control=max-age=600", "x-who: alice"),
        (&format!("{PUBLIC}&cache-control=private"), "x-who: alice"),
        (&format!("{PUBLIC}&set-cookie=a"), "x-who: alice"),
        (&format!("{PUBLIC}&vary=x-who"), "x-who: alice"),
        (PUBLIC, "authorization: Basic alice"),
        (PUBLIC, "cookie: alice\r\nx-edge-cache: anonymous"),
    ] {
        let page = new_page(answer);
        has(
            gateway,
            &page,
            request,
            &["alice", &format!("got x-forwarded-for: {EXEMPT}\n")],
        )
        .await?;
        let next = has(gateway, &page, "", &["200 OK"]).await?;
        ensure!(
            !next.contains("alice") && !next.contains("x-edge"),
            "{answer} to {request}: {next}"
        );
    }
    Ok(())
}

/// Gives a page that was cached.
async fn staleness(gateway: &Pod, origin: &Origin) -> Result<String> {
    let (page, stale) = (
        new_page("cache-control=public,max-age=1"),
        ["200 OK", "degraded: stale", "got host"],
    );
    has(gateway, &page, "", &["stored"]).await?;
    origin.fails.store(true, SeqCst);
    for hangs in [true, false] {
        origin.hangs.store(hangs, SeqCst);
        eventually(SOON, "a crowd gets it when it has expired", || {
            try_join_all((0..50).map(|_| has(gateway, &page, "", &stale)))
        })
        .await;
    }
    origin.fails.store(false, SeqCst);
    eventually(SOON, "it is fresh again", || {
        has(gateway, &page, "", &["max-age=1\r\n"])
    })
    .await;
    Ok(page)
}

/// A product is cached for longer than this waits.
async fn products(shop: &Shop, gateway: &Pod) {
    let (id, (_, token)) = (
        Uuid::now_v7(),
        eventually(SOON, "a customer logs in", || log_in(shop)).await,
    );
    eventually(SOON, "there is a product", || catalogue::add_product(shop, id, 1)).await;
    let call = &format!("GET {PRODUCTS}/{id}");
    eventually(SOON, "it is cached, also for a customer", || async {
        let answer = has(gateway, call, &token, &[HIT, "max-age=5", "A tested thing"]).await?;
        ensure!(!answer.contains("surrogate"), answer);
        has(gateway, &call.replace("GET", "HEAD"), "", &["200 OK", HIT]).await?;
        let tag = answer
            .lines()
            .find_map(|line| line.strip_prefix("etag: "))
            .context("no tag")?;
        has(gateway, call, &format!("if-none-match: {tag}"), &["304 ", HIT]).await
    })
    .await;
    eventually(SOON, "merchants' routes are passed on as they came", || async {
        let document: Value = serde_json::from_str(include_str!("../../../../services/product/openapi.json"))?;
        let paths = document["paths"].as_object().into_iter().flatten();
        for (path, _) in paths.filter(|(_, methods)| methods["get"]["security"].is_array()) {
            let call = format!("GET {}", path.replace("{id}", &id.to_string()));
            has(gateway, &call, &token, &["403 Forbidden"]).await?;
        }
        anyhow::Ok(())
    })
    .await;
    eventually(SOON, "its change is seen", || async {
        let change = "with changed as (update products set name = 'Renamed', \
            description = repeat('Long text. ', 100), version = version + 1 where id = $1) \
            insert into product_outbox (id, kind, payload) values ($2, $3, json_build_object('event_id', $2, 'product_id', $1))";
        let change = sqlx::query(change).bind(id).bind(Uuid::now_v7()).bind(PRODUCT_CHANGED);
        change.execute(&mut postgres::connect(shop, CATALOG, 0).await?).await?;
        // Or it would expire by itself.
        let log = shop.cluster.api::<Pod>(shop.namespace()).logs(&gateway.name_any(), &Default::default()).await?;
        ensure!(log.contains("follows the changes"), "the agent has heard of no changes");
        has(gateway, call, "", &["Renamed"]).await
    })
    .await;
    eventually(SOON, "only the catalogue is compressed", || compression(gateway, call)).await;
}

/// `call` reads a product that is large enough to be compressed.
async fn compression(gateway: &Pod, call: &str) -> Result<()> {
    const ACCEPTS: &str = "accept-encoding: br, gzip";
    const COMPRESSED: &str = "content-encoding: gzip";
    let answer = has(gateway, call, ACCEPTS, &[HIT, COMPRESSED, "vary: Accept-Encoding"]).await?;
    let tag = answer.lines().find_map(|line| line.strip_prefix("etag: "));
    let known = format!("{ACCEPTS}\r\nif-none-match: {}", tag.context("no tag")?);
    has(gateway, call, &known, &["304 ", HIT]).await?;
    has(
        gateway,
        call,
        "accept-encoding: gzip;q=0",
        &[HIT, "Long text. Long text."],
    )
    .await?;
    let uncached = format!("{ACCEPTS}\r\ncache-control: no-cache");
    has(
        gateway,
        &format!("GET {PRODUCTS}/openapi.json"),
        &uncached,
        &[COMPRESSED],
    )
    .await?;
    let other = has(gateway, &format!("GET {ORDERS}/openapi.json"), ACCEPTS, &["200 OK"]).await?;
    ensure!(!other.contains(COMPRESSED), "a response of `order` is compressed");
    Ok(())
}

async fn crash(shop: &Shop, gateway: &Pod) -> Result<()> {
    let kill = "grep -lsxE 'varnishd|cache-main' /proc/[0-9]*/comm | cut -d/ -f3 | while read -r id; do kill -9 $id || true; done";
    pod::run(shop, &gateway.name_any(), &["sh", "-c", kill]).await?;
    let answer = has(gateway, &new_page(PUBLIC), "", &["200 OK", "got host"])
        .await
        .expect("no request fails");
    ensure!(!answer.contains("cache-status"), "it was back already");
    Ok(())
}
