//! Whoever is woken at night can rely on alerts and runbooks: a running shop exports every metric they name,
//! no label of it grows with customers, and each alert has a runbook and a test.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::Pod;
use serde_json::Value;
use shop_client::payment_token::{DECLINED, PAYS};
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::operator::Operator;
use shop_e2e::pod::address_of;
use shop_e2e::{Customer, SOON, Shop, catalogue, eventually};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// Ports whose path `/metrics` the chart's PodMonitor reads.
const PORTS: [&str; 3] = ["admin", "patroni", "metrics"];
/// What the kubelet exports, not the shop.
const KUBELET: &str = "kubelet_volume_stats_";
/// The scraper makes the first. The others appear with what they count: the demo is not managed elsewhere, its drill
/// is suspended, it has no rate limit, Stripe, Kafka, backups or second region, nothing has moved or is degraded, and
/// `observability` has a client leave.
const NOT_ALWAYS_EXPORTED: [&str; 21] = [
    "shop_payment_provider_key_refused",
    "shop_payment_provider_key_mismatch",
    "shop_payments_shed_total",
    "shop_payment_oldest_pending_refund_seconds",
    "shop_stream_oldest_seconds",
    "shop_stream_lag_seconds",
    "shop_stream_set_aside",
    "shop_searches_total",
    "shop_backup_state",
    "shop_move_stuck",
    "shop_region_peer_reachable",
    "shop_region_phase",
    "up",
    "shop_drill_passed",
    "shop_drill_due_timestamp_seconds",
    "shop_managed_elsewhere",
    "envoy_journey_abandoned",
    "envoy_shop_degraded",
    "envoy_http_local_rate_limit_rate_limited",
    "envoy_http_local_rate_limit_enforced",
    "envoy_http_ext_authz_failure_mode_allowed",
];

fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The files of a folder with this ending: name without it → content.
fn files(folder: &str, ending: &str) -> BTreeMap<String, String> {
    let entries = std::fs::read_dir(repository().join(folder)).unwrap_or_else(|error| panic!("{folder}: {error}"));
    let files = entries.map(|entry| entry.expect("a file").path()).filter_map(|path| {
        let name = path.file_name()?.to_str()?.strip_suffix(ending)?.to_owned();
        Some((name, std::fs::read_to_string(&path).expect("text")))
    });
    files.collect()
}

fn rules() -> Vec<Value> {
    let text =
        std::fs::read_to_string(repository().join("charts/shop-operator/files/alerts.yaml")).expect("the alerts");
    let file: Value = serde_saphyr::from_str(&text).expect("YAML");
    let groups = file["groups"].as_array().expect("groups").iter();
    groups
        .flat_map(|group| group["rules"].as_array().cloned().unwrap_or_default())
        .collect()
}

/// Every expression → where it stands.
fn expressions() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for rule in rules() {
        let name = rule["alert"].as_str().or(rule["record"].as_str()).unwrap_or_default();
        found.push((
            format!("alert {name}"),
            rule["expr"].as_str().unwrap_or_default().to_owned(),
        ));
    }
    found
}

/// Words of PromQL that a list of labels may follow.
const GROUPING: [&str; 6] = ["by", "without", "on", "ignoring", "group_left", "group_right"];
const OPERATORS: [&str; 6] = ["and", "or", "unless", "bool", "offset", "atan2"];

/// The metrics that an expression names.
fn metrics(expression: &str) -> BTreeSet<String> {
    let words = words(expression);
    let (mut found, mut labels) = (BTreeSet::new(), false);
    for (index, word) in words.iter().enumerate() {
        let next = words.get(index + 1).map(String::as_str).unwrap_or_default();
        if labels {
            labels = word != ")";
        } else if GROUPING.contains(&&**word) {
            labels = next == "(";
        } else if word.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_')
            && !OPERATORS.contains(&&**word)
            && !["(", "by", "without"].contains(&next)
        {
            found.insert(word.clone());
        }
    }
    found
}

/// Names, numbers and signs, without matchers and ranges.
fn words(expression: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let (mut depth, mut in_string, mut goes_on) = (0, false, false);
    for character in expression.chars() {
        let is_left_out = depth > 0 || in_string;
        match character {
            // A value may have braces, as in the template of a route.
            '"' => in_string = !in_string,
            '{' | '[' if !in_string => depth += 1,
            '}' | ']' if !in_string => depth -= 1,
            _ if is_left_out || character.is_whitespace() => {}
            _ if goes_on && is_name(character) => words.last_mut().expect("a word").push(character),
            _ => words.push(character.into()),
        }
        goes_on = is_name(character) && !is_left_out;
    }
    words
}

fn is_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || "_:.".contains(character)
}

#[test]
fn metrics_are_told_from_labels_and_functions() {
    let expression = r#"sum by (le) (rate(a_total{x="1"}[5m])) / on (shop) group_left (part) b:c > 1.5e3
        or max(d offset 1h) unless on (x) label_replace(e, "y", "$1", "z", "(.*)")"#;
    assert_eq!(
        metrics(expression),
        ["a_total", "b:c", "d", "e"].map(str::to_owned).into()
    );
}

fn rule_tests() -> Vec<Value> {
    let tests = |text: String| {
        let file: Value = serde_saphyr::from_str(&text).expect("YAML");
        file["tests"].as_array().cloned().expect("tests")
    };
    files("tests/alerts", ".yaml").into_values().flat_map(tests).collect()
}

/// Rules of the same alert differ in their labels.
fn is_silent_fires_and_resolves(rule: &Value, test: &Value) -> bool {
    let labels = rule["labels"].as_object().expect("labels");
    let is_its = |alert: &Value| labels.iter().all(|(name, value)| alert["exp_labels"][name] == *value);
    let moments = test["alert_rule_test"].as_array().into_iter().flatten();
    let mut fires: Vec<bool> = moments
        .filter(|moment| moment["alertname"] == rule["alert"])
        .map(|moment| moment["exp_alerts"].as_array().into_iter().flatten().any(is_its))
        .collect();
    fires.dedup();
    fires.starts_with(&[false, true, false])
}

#[test]
fn every_alert_has_a_runbook_and_a_test_and_says_whom_it_wakes() {
    let (runbooks, tests, dashboards) = (files("runbooks", ".md"), rule_tests(), files("dashboards", ".json"));
    let mut alerts = BTreeSet::new();
    for rule in rules() {
        let Some(alert) = rule["alert"].as_str() else { continue };
        alerts.insert(alert.to_owned());
        let text = |pointer: &str| {
            rule.pointer(pointer)
                .and_then(Value::as_str)
                .unwrap_or_default()
                .to_owned()
        };
        assert!(
            ["critical", "warning"].contains(&&*text("/labels/severity")),
            "{alert}: severity"
        );
        assert!(
            text("/annotations/runbook_url").ends_with(&format!("/runbooks/{alert}.md")),
            "{alert}: runbook_url"
        );
        assert!(!text("/annotations/summary").is_empty(), "{alert}: summary");
        assert!(
            text("/annotations/description").to_lowercase().contains("customer"),
            "{alert}: the description does not say what customers notice"
        );
        let url = text("/annotations/dashboard_url");
        let path = url.strip_prefix("http://localhost:3000/d/").unwrap_or_default();
        let dashboard = path.split('?').next().unwrap_or_default();
        assert!(
            dashboards.contains_key(dashboard),
            "{alert}: there is no dashboard at `{url}`"
        );
        let page = runbooks
            .get(alert)
            .unwrap_or_else(|| panic!("{alert}: no page in runbooks"));
        for heading in ["Meaning", "Impact", "Diagnosis", "Mitigation", "Undo", "Rehearsal"] {
            assert!(
                page.contains(&format!("# {heading}")),
                "{alert}: the runbook has no {heading}"
            );
        }
        let is_listed = runbooks["README"].contains(&format!("({alert}.md)"));
        assert!(is_listed, "{alert}: not in runbooks/README.md");
        assert!(
            tests.iter().any(|test| is_silent_fires_and_resolves(&rule, test)),
            "{alert} {}: no test in tests/alerts sees it silent, firing and resolved",
            rule["labels"]
        );
    }
    let pages = runbooks.into_keys().filter(|page| page != "README").collect();
    assert_eq!(alerts, pages, "alerts and the pages in runbooks");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn every_metric_that_an_alert_names_is_exported() {
    let recorded: BTreeSet<String> = rules()
        .iter()
        .filter_map(|rule| Some(rule["record"].as_str()?.to_owned()))
        .collect();
    let is_ours =
        |name: &str| !recorded.contains(name) && !name.starts_with(KUBELET) && !NOT_ALWAYS_EXPORTED.contains(&name);
    with_demo_shop(|demo| async move {
        let storefront = demo.storefront().await;
        let customer: Customer = eventually(SOON, "a customer registers", || storefront.register()).await;
        let product = Uuid::now_v7();
        catalogue::add_product(&demo, product, 5).await.expect("stock");
        for token in [PAYS, DECLINED] {
            let order = eventually(SOON, "an order is placed", || customer.api.buy(product, token)).await;
            eventually(SOON, "and read", || customer.api.order(order.id)).await;
        }
        let nowhere = customer
            .api
            .get::<Value>(format!("/api/v1/products/{product}/{product}"));
        assert!(nowhere.await.is_err());
        eventually(SOON, "every metric is exported", || async {
            let exported = exported(&demo).await?;
            let names: BTreeSet<&str> = exported
                .iter()
                .filter_map(|line| line.split(['{', ' ']).next())
                .collect();
            for (place, expression) in expressions() {
                let missing = metrics(&expression)
                    .into_iter()
                    .find(|name| is_ours(name) && !names.contains(&**name));
                ensure!(
                    missing.is_none(),
                    "{place}: nobody exports {}",
                    missing.unwrap_or_default()
                );
            }
            let unbounded = exported.iter().find(|line| has_unbounded_label(line));
            ensure!(
                unbounded.is_none(),
                "a label grows with customers, orders or products, or is missing from BOUNDED_LABELS: {unbounded:?}"
            );
            anyhow::Ok(())
        })
        .await;
    })
    .await;
}

/// Of our own metrics: their values are fixed words, or grow with the spec alone. Whoever adds one has checked that.
const BOUNDED_LABELS: &str = "age answer bound cache component condition consumer container currency database destination difference drill from \
    http_request_method http_response_status_code http_route invariant item kind le member method namespace operation \
    outbox outcome part partition persistentvolumeclaim phase pod queue reason resource service shard shop shop_region signal state status step task tier topic";

/// Whatever there is any number of has a UUID, a trace id or a mail address, or a label that nobody has vouched for.
fn has_unbounded_label(line: &str) -> bool {
    let is_ours = line.starts_with("shop_") || line.starts_with("http_server_");
    let before_values = line.match_indices("=\"").map(|(end, _)| &line[..end]);
    let mut labels = before_values.filter_map(|before| before.rsplit(['{', ',']).next());
    let mut words = line.split(|letter: char| !letter.is_ascii_hexdigit() && letter != '-');
    (is_ours && labels.any(|label| !BOUNDED_LABELS.split(' ').any(|known| known == label)))
        || words.any(|word| Uuid::try_parse(word).is_ok())
        || line.contains("@example.")
}

#[test]
fn a_path_is_an_unbounded_label_and_a_route_is_not() {
    assert!(has_unbounded_label(&format!(
        "a{{path=\"/orders/{}\"}} 1",
        Uuid::now_v7()
    )));
    assert!(!has_unbounded_label("shop_a{shop=\"a\",http_route=\"/orders/{id}\"} 1"));
    assert!(has_unbounded_label("shop_a{shop=\"a\",term=\"sofa\"} 1"));
}

/// The lines that the pods of the shop and the operator export.
async fn exported(shop: &Shop) -> Result<Vec<String>> {
    let mut addresses = Vec::new();
    for pod in shop.ready_pods("app.kubernetes.io/managed-by=shop-operator").await? {
        addresses.extend(scraped(&pod));
    }
    let operator = Operator::of(&shop.cluster).await.metrics().await?;
    let mut lines: Vec<String> = operator.into_keys().collect();
    let http = shop_kit_tls::http_client(shop.tls().await?.as_ref()).build()?;
    for address in addresses {
        let answer = http
            .get(format!("{address}/metrics"))
            .send()
            .await?
            .error_for_status()?;
        let text = answer.text().await.with_context(|| address.clone())?;
        lines.extend(text.lines().filter(|line| !line.starts_with('#')).map(str::to_owned));
    }
    Ok(lines)
}

fn scraped(pod: &Pod) -> Vec<String> {
    let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
    let ports = containers.flat_map(|container| container.ports.iter().flatten());
    let scraped = ports.filter(|port| port.name.as_deref().is_some_and(|name| PORTS.contains(&name)));
    let host = address_of(pod).unwrap_or_default();
    let scheme = |name: Option<&str>| if name == Some("patroni") { "https" } else { "http" };
    scraped
        .map(|port| format!("{}://{host}:{}", scheme(port.name.as_deref()), port.container_port))
        .collect()
}
