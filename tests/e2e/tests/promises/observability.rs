//! An order's number leads to its trace and logs, which hold no secret. Alerts reach their receivers, and a receiver or a
//! trace store that cannot be reached is named and harms nobody.

use anyhow::{Context, Result, bail, ensure};
use axum::Router;
use axum::http::HeaderMap;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::{Value, json};
use shop_api::condition::DEGRADED;
use shop_client::payment_token::PAYS;
use shop_contract::api::RegisterUser;
use shop_contract::port::{ALERTMANAGER, SERVICE_ADMIN, VICTORIA_LOGS};
use shop_contract::request_id::root_span;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod::address_of;
use shop_e2e::receiver::{receive, receive_mails, serve_as};
use shop_e2e::{SOON, Shop, eventually, postgres};
use std::collections::BTreeSet;
use std::time::Duration;
use uuid::Uuid;

const SECRET: &str = "e2e-receivers";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn an_order_leads_to_its_trace_and_logs_which_hold_no_secret() {
    with_demo_shop(|demo| async move {
        let api = demo.storefront().await.api;
        let (mark, key) = (Uuid::new_v4().simple().to_string(), Uuid::now_v7());
        let account = RegisterUser {
            email: format!("{mark}@example.invalid"),
            password: format!("password {mark}"),
            name: mark.clone(),
            id: None,
        };
        eventually(SOON, "a customer registers", || api.register(&account, key)).await;
        let session = eventually(SOON, "and logs in", || api.log_in(&account.email, &account.password)).await;
        let customer = api.with_token(&session.access_token);
        // What is refused is most likely to be quoted.
        let card = "4242424242424242";
        assert!(api.register(&account, Uuid::now_v7()).await.is_err());
        assert!(api.log_in(&account.email, &mark).await.is_err());
        assert!(customer.buy(PRODUCT, card).await.is_err());
        let gateway = address(&demo, "gateway", shop_contract::port::GATEWAY)
            .await
            .expect("a gateway");
        let checkout =
            shop_kit_tls::plain_http_client().post(format!("{gateway}/api/v1/orders?email={}", account.email));
        // Nor does a client choose its trace.
        let chosen = checkout.header("traceparent", format!("00-{mark}-00f067aa0ba902b7-01"));
        chosen.send().await.expect("an answer");
        eventually(SOON, "a client leaves", || leave_unanswered(&demo, &gateway, &mark)).await;
        eventually(SOON, "a database quotes a value in its log", || async {
            let mut catalog = postgres::connect(&demo, "catalog", 0).await?;
            let no_number = sqlx::query("select $1::text::integer").bind(format!("tok_{mark}"));
            let refused = no_number.execute(&mut catalog).await;
            ensure!(refused.is_err_and(|error| error.to_string().contains(&mark)));
            Ok(())
        })
        .await;
        let order = eventually(SOON, "and buys", || customer.buy(PRODUCT, PAYS)).await.id;

        eventually(SOON, "one trace names every hop", || names_every_hop(&demo, order)).await;
        eventually(SOON, "who left is traced and counted", || is_traced_and_counted(&demo)).await;
        eventually(SOON, "every volume's free space is known", || {
            free_space_is_known(&demo)
        })
        .await;
        let mut command = tokio::process::Command::new("kubectl-shop");
        let printed = command
            .args(["trace", &order.to_string()])
            .output()
            .await
            .expect("kubectl-shop");
        let text = String::from_utf8_lossy(&printed.stdout);
        assert!(text.contains("gateway") && text.contains("confirmed"), "{printed:?}");

        let secrets: Api<Secret> = demo.cluster.api(demo.namespace());
        let passwords = secrets.get("demo-secrets").await.expect("its Secret").data;
        let passwords = passwords
            .into_iter()
            .flatten()
            .filter_map(|(_, value)| String::from_utf8(value.0).ok());
        let seeded = [mark, card.into(), session.access_token, "@example.invalid".into()];
        // Not by a query: the store logs those that are slow.
        let records = eventually(SOON, "the records are read", || {
            read(&demo, "_time:3m or (_time:1h signal:=log)")
        })
        .await;
        for secret in passwords.chain(seeded) {
            let found = records
                .find(&secret)
                .and_then(|_| records.lines().find(|line| line.contains(&secret)));
            assert_eq!(found, None, "a secret is in a log or span");
        }
    })
    .await;
}

/// Of a search that waits for a lock. Such a request is hardly ever sampled.
async fn leave_unanswered(shop: &Shop, gateway: &str, word: &str) -> Result<()> {
    let mut catalog = postgres::connect(shop, "catalog", 0).await?;
    sqlx::raw_sql("begin; lock products").execute(&mut catalog).await?;
    let search = shop_kit_tls::plain_http_client().get(format!("{gateway}/api/v1/products?q={word}"));
    let answer = search.timeout(Duration::from_secs(3)).send().await;
    ensure!(answer.as_ref().is_err_and(reqwest::Error::is_timeout), "{answer:?}");
    Ok(())
}

async fn is_traced_and_counted(shop: &Shop) -> Result<()> {
    let spans = "_time:5m signal:=span service:=gateway status:=error response_flags:=DC duration_us:>999999";
    ensure!(!search(shop, spans).await?.is_empty(), "it has no span");
    let counter = "envoy_journey_abandoned{envoy_virtual_cluster=\"browse\"}";
    for pod in shop.ready_pods("app.kubernetes.io/name=gateway").await? {
        if metrics(&address_of(&pod).context("no address")?)
            .await?
            .contains(counter)
        {
            return Ok(());
        }
    }
    bail!("no gateway has counted it")
}

async fn free_space_is_known(shop: &Shop) -> Result<()> {
    let collectors = shop.ready_pods("app.kubernetes.io/name=collector").await?;
    let page = metrics(&collectors.iter().find_map(address_of).context("no collector")?).await?;
    let members = "app.kubernetes.io/managed-by=shop-operator,statefulset.kubernetes.io/pod-name";
    for pod in shop.pod_names(members).await {
        let is_it = |line: &str| line.starts_with("shop_volume_free_bytes") && line.contains(&format!("data-{pod}"));
        ensure!(page.lines().any(is_it), "not that of {pod}");
    }
    Ok(())
}

async fn metrics(pod_address: &str) -> Result<String> {
    let page = shop_kit_tls::plain_http_client()
        .get(format!("http://{pod_address}:{SERVICE_ADMIN}/metrics"))
        .send()
        .await?;
    Ok(page.text().await?)
}

async fn names_every_hop(shop: &Shop, order: Uuid) -> Result<()> {
    let query = format!("_time:1h trace_id:in(_time:1h order_id:=\"{order}\" trace_id:* | fields trace_id)");
    let (spans, lines): (Vec<Value>, Vec<Value>) = search(shop, &query)
        .await?
        .into_iter()
        .partition(|one| one["signal"] == "span");
    let all = |field: &str| BTreeSet::from_iter(spans.iter().filter_map(|span| span[field].as_str()));
    ensure!(all("trace_id").len() == 1, "traces: {:?}", all("trace_id"));
    let hops = ["gateway", "order", "inventory", "payment", "user", "recommendation"];
    ensure!(all("service").is_superset(&hops.into()), "only {:?}", all("service"));
    ensure!(
        all("parent_span_id").is_subset(&all("span_id")),
        "a span's parent is missing: {spans:?}"
    );
    let confirmed = |line: &Value| {
        line["_msg"].to_string().contains("confirmed") && line["shard"].is_string() && line["user_id"].is_string()
    };
    ensure!(lines.iter().any(confirmed), "its log: {lines:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn alerts_reach_their_receivers_and_what_cannot_be_reached_is_named() {
    with_demo_shop(|demo| async move {
        let (here, received) = receive(&demo).await.expect("a port");
        let email = receive_mails(&demo, &received).await.expect("another port");
        let secrets: Api<Secret> = demo.cluster.api(demo.namespace());
        let data = json!({"hook": format!("{here}/hook"), "slack": format!("{here}/slack"), 
"routing-key": "key", "beat": format!("{here}/beat")});
        let secret = Patch::Apply(
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": SECRET}, "stringData": data}),
        );
        secrets
            .patch(SECRET, &PatchParams::apply("e2e"), &secret)
            .await
            .expect("a Secret");
        let url = |key: &str| json!({"urlSecretRef": {"name": SECRET, "key": key}});
        let pager = json!({"secretRef": {"name": SECRET}, "url": format!("{here}/pager")});
        let receivers = json!([
            {"name": "misspelt", "webhook": url("hok")},
            {"name": "on-call", "severities": ["critical"], "pagerDuty": pager},
            {"name": "team", "webhook": url("hook"), "slack": url("slack")},
            {"name": "mail", "email": {"to": "team@example.com"}},
        ]);
        let traces = json!({"otlp": {"endpoint": format!("{here}/nowhere")}});
        let alerts = json!({"receivers": receivers, "heartbeat": url("beat")});
        demo.edit(json!({"email": email, "observability": {"alerts": alerts, "traces": traces}}))
            .await;

        let got = |path: &str, severity: &str| received.has(path, &format!("runbook-of-{severity}"));
        let run = Uuid::now_v7();
        eventually(SOON, "each receiver gets its alerts", || async {
            fire(&demo, run).await?;
            for (path, severity) in [
                ("pager", "critical"),
                ("slack", "critical"),
                ("slack", "warning"),
                ("hook", "warning"),
                ("mail", "critical"),
                ("hook", "cause"),
                ("hook", "outage"),
                ("slack", "reads"),
                ("slack", "checkouts"),
            ] {
                ensure!(got(path, severity), "{path} got no {severity} alert");
            }
            Ok(())
        })
        .await;
        for words in ["with the key hok", "/nowhere"] {
            demo.until_condition(DEGRADED, "True", &[words]).await;
        }
        assert!(!got("pager", "warning"), "a warning woke somebody");
        let incidents = |runbook: &str| received.incidents("pager", &format!("runbook-of-{runbook}"));
        let symptoms = &incidents("reads") | &incidents("checkouts");
        assert_eq!(symptoms.len(), 1, "failed requests are one incident");
        assert!(incidents("outage").is_disjoint(&incidents("other-shop")));
        eventually(
            shop_e2e::TIMEOUT,
            "the heartbeat passes store, rules and Alertmanager",
            || async {
                ensure!(received.has("beat", ""));
                Ok(())
            },
        )
        .await;
        eventually(shop_e2e::TIMEOUT, "the status has both error budgets", || async {
            let budgets = demo.get().await?.status.unwrap_or_default().error_budget_left;
            ensure!(budgets.len() == 2, "{budgets:?}");
            Ok(())
        })
        .await;
        demo.becomes_ready().await;
        secrets
            .delete(SECRET, &DeleteParams::default())
            .await
            .expect("it was there");
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn external_mode_forwards_traces_and_names_missing_crds() {
    with_demo_shop(|demo| async move {
        let (here, received) = receive(&demo).await.expect("a port");
        let observability = json!({"mode": "external", "traces": {"otlp": {"endpoint": here}}});
        let mine = json!({"image": "registry.example/none:1", "port": 8080, "route": "/mine"});
        demo.edit(json!({"observability": observability, "services": {"mine": mine}}))
            .await;
        demo.until_condition(DEGRADED, "True", &["no CRD for PodMonitor"]).await;
        eventually(SOON, "the trace of a synthetic order arrives", || async {
            ensure!(received.has("traces", "publish order.confirmed"));
            Ok(())
        })
        .await;
        eventually(SOON, "a custom service is told the trace", || gets_traceparent(&demo)).await;
        demo.becomes_ready().await;
    })
    .await;
}

/// This machine takes the place of the pods of `mine`, and answers with the header.
async fn gets_traceparent(shop: &Shop) -> Result<()> {
    let echo = async |headers: HeaderMap| format!("{:?}", headers.get("traceparent"));
    serve_as(shop, "demo-mine", "e2e-mine", Router::new().fallback(echo)).await?;
    let gateway = self::address(shop, "gateway", shop_contract::port::GATEWAY).await?;
    let answer = shop_kit_tls::plain_http_client()
        .get(format!("{gateway}/mine"))
        .send()
        .await?
        .error_for_status()?;
    let root = root_span(answer.headers()["x-request-id"].to_str()?).context("not the gateway's id")?;
    let wanted = format!("00-{:032x}-{:016x}-0{}", root.trace, root.span, u8::from(root.sampled));
    let told = answer.text().await?;
    ensure!(told.contains(&wanted), "{told} is not {wanted}");
    Ok(())
}

/// As vmalert does; `./shop soak --what alerts` has the rules fire. Alertmanager remembers for hours what it has sent, so
/// each `run` has alerts of its own.
async fn fire(shop: &Shop, run: Uuid) -> Result<()> {
    let alert = |(name, shop, severity, runbook): (&str, &str, &str, &str)| {
        let annotations = json!({"summary": "A test", "runbook_url": format!("http://runbook-of-{runbook}")});
        let labels = json!({"alertname": name, "shop": shop, "severity": severity, "rehearsal": run});
        json!({"labels": labels, "annotations": annotations})
    };
    let alerts = [
        ("Warning", "a", "warning", "warning"),
        ("Critical", "a", "critical", "critical"),
        ("ShopDatabaseWithoutPrimary", "a", "critical", "cause"),
        ("ShopReadErrorBudgetBurn", "a", "critical", "reads"),
        ("ShopCheckoutErrorBudgetBurn", "a", "critical", "checkouts"),
        ("ShopNotReady", "a", "critical", "outage"),
        ("ShopNotReady", "b", "critical", "other-shop"),
    ];
    let url = format!("{}/api/v2/alerts", address(shop, "alertmanager", ALERTMANAGER).await?);
    shop_kit_tls::plain_http_client()
        .post(url)
        .json(&alerts.map(alert))
        .send()
        .await?
        .error_for_status()?;
    Ok(())
}

async fn search(shop: &Shop, query: &str) -> Result<Vec<Value>> {
    read(shop, query)
        .await?
        .lines()
        .map(|line| Ok(serde_json::from_str(line)?))
        .collect()
}

/// A line of JSON for each record.
async fn read(shop: &Shop, query: &str) -> Result<String> {
    let url = format!("{}/select/logsql/query", address(shop, "logs", VICTORIA_LOGS).await?);
    let answer = shop_kit_tls::plain_http_client()
        .post(url)
        .form(&[("query", query)])
        .send()
        .await?;
    Ok(answer.error_for_status()?.text().await?)
}

async fn address(shop: &Shop, part: &str, port: u16) -> Result<String> {
    let pods = shop.ready_pods(&format!("app.kubernetes.io/name={part}")).await?;
    let address = pods
        .iter()
        .find_map(address_of)
        .with_context(|| format!("no pod of {part} is ready"))?;
    Ok(format!("http://{address}:{port}"))
}
