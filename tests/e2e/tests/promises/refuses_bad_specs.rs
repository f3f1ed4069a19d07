//! A spec that cannot be is refused with a message that names the field and the rule: by the API server where it can,
//! else by the operator, with all problems at once and without touching what runs.

use k8s_openapi::api::apps::v1::Deployment;
use k8s_openapi::api::core::v1::Secret;
use kube::api::{Api, DeleteParams, Patch, PatchParams, PostParams};
use serde_json::{Value, json};
use shop_api::condition::VALID;
use shop_e2e::fixture::{with_demo_shop, with_namespace};
use shop_e2e::spec::{document, merge, tiny_spec};
use shop_e2e::waiting::not_yet;
use shop_e2e::writes::Objects;
use shop_e2e::{SOON, Shop, eventually};

/// What is wrong, the change that makes it so, and words the answer has to contain.
#[derive(serde::Deserialize)]
struct BadSpec {
    what: String,
    change: Value,
    answer: Vec<String>,
}

fn bad_specs() -> Vec<BadSpec> {
    serde_saphyr::from_str(include_str!("bad_specs.yaml")).expect("the table is YAML")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn the_answer_names_field_and_rule() {
    with_namespace("bad-specs", |cluster, namespace| async move {
        let mut wrong = Vec::new();
        for (index, BadSpec { what, change, answer }) in bad_specs().into_iter().enumerate() {
            let mut spec = tiny_spec();
            merge(&mut spec, change);
            let shop = Shop::named(&cluster, &namespace, &format!("bad-{index}"));
            match refusal(&shop, spec).await {
                Some(message) => {
                    let missing: Vec<_> = answer.iter().filter(|word| !message.contains(*word)).collect();
                    if !missing.is_empty() {
                        wrong.push(format!("{what}: the answer lacks {missing:?}: {message}"));
                    }
                }
                None => wrong.push(format!(
                    "{what}: accepted, and not called invalid by the operator either"
                )),
            }
        }
        assert!(
            wrong.is_empty(),
            "{} specs are not refused well:\n{}",
            wrong.len(),
            wrong.join("\n")
        );
    })
    .await;
}

/// The API server's answer, or else what the operator says in `Valid`; the shop is deleted again.
async fn refusal(shop: &Shop, spec: Value) -> Option<String> {
    let api = shop.cluster.raw_shops(shop.namespace());
    match api.create(&PostParams::default(), &document(&shop.name, spec)).await {
        Err(kube::Error::Api(status)) => return Some(status.message),
        Err(error) => panic!("the API server does not answer: {error}"),
        Ok(_) => {}
    }
    let verdict = eventually(SOON, format!("{} is judged", shop.name), || async {
        let seen = shop.get().await?;
        let found = shop_e2e::status::condition(&seen, VALID).cloned();
        found
            .filter(|found| found.status != "Unknown")
            .ok_or_else(|| not_yet("no verdict yet"))
    })
    .await;
    api.delete(&shop.name, &DeleteParams::default())
        .await
        .expect("an invalid shop can be deleted");
    (verdict.status == "False").then_some(verdict.message)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_valid_minimal_spec_is_admitted() {
    with_namespace("good-specs", |cluster, namespace| async move {
        let dry_run = PostParams {
            dry_run: true,
            ..PostParams::default()
        };
        for (name, spec) in [("empty", json!({})), ("tiny", tiny_spec())] {
            let answer = cluster
                .raw_shops(&namespace)
                .create(&dry_run, &document(name, spec))
                .await;
            assert!(answer.is_ok(), "{name}: {answer:?}");
        }
    })
    .await;
}

/// Two problems that only the whole spec shows, so admission lets them pass.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn an_invalid_edit_touches_nothing_and_all_problems_are_named() {
    with_demo_shop(|demo| async move {
        let before = Objects::of(&demo).await.expect("objects");
        let nonsense = json!({
            "redis": {"maxMemory": "100Gi"},
            "gateway": {"resources": {"requests": {"memory": "2Gi"}, "limits": {"memory": "1Gi"}}},
        });
        demo.edit(nonsense).await;
        let verdict = demo.until_condition(VALID, "False", &["spec.redis.maxMemory"]).await;
        let second = "spec.gateway.resources.requests.memory";
        assert!(
            verdict.message.contains(second),
            "only one of two problems is told: {}",
            verdict.message
        );
        let mut changes = before.spec_changes_until(&Objects::of(&demo).await.expect("objects"));
        // Budgets follow the health of their members, which may still recover from the test before.
        changes.retain(|change| !change.starts_with("ShopDeployment/") && !change.starts_with("PodDisruptionBudget/"));
        assert!(
            changes.is_empty(),
            "an invalid spec changed running things: {changes:#?}"
        );
        goes_on_being_repaired(&demo).await;
        let storefront = demo.storefront().await;
        let customer = eventually(SOON, "the shop still serves", || storefront.register()).await;
        eventually(SOON, "and takes orders", || customer.buy()).await;
    })
    .await;
}

/// By the spec that was accepted last.
async fn goes_on_being_repaired(shop: &Shop) {
    let deployments: Api<Deployment> = shop.cluster.api(shop.namespace());
    let name = format!("{}-gateway", shop.name);
    let before = deployments.get(&name).await.expect("the gateway runs").metadata.uid;
    let deleted = deployments.delete(&name, &DeleteParams::default()).await;
    deleted.expect("it can be deleted");
    eventually(SOON, format!("Deployment {name} comes back"), || async {
        let now = deployments.get(&name).await?.metadata.uid;
        anyhow::ensure!(now != before, "still the old one");
        anyhow::Ok(())
    })
    .await;
}

#[test]
fn the_table_of_bad_specs_can_be_read() {
    let all = bad_specs();
    assert!(
        all.len() >= 25 && all.iter().all(|one| !one.answer.is_empty()),
        "{} specs",
        all.len()
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_bad_password_is_named_and_an_edit_of_those_in_use_is_undone() {
    with_demo_shop(|demo| async move {
        let secrets: Api<Secret> = demo.cluster.api(demo.namespace());
        let set = async |secret: &str, value: &str| {
            let edit = Patch::Merge(json!({"stringData": {"orders-password": value}}));
            secrets
                .patch(secret, &PatchParams::default(), &edit)
                .await
                .expect("it is admitted");
        };
        let before = demo.in_use("orders-password").await.expect("it has one");
        set("demo-secrets", "short").await;
        demo.until_condition("Degraded", "True", &["orders-password of Secret demo-secrets must be"])
            .await;
        set("demo-secrets", &before).await;
        set("demo-secrets-in-use", "by-hand-and-long-enough").await;
        shop_e2e::eventually(shop_e2e::SOON, "the password is as it was", || async {
            anyhow::ensure!(demo.in_use("orders-password").await? == before, "it is another");
            anyhow::Ok(())
        })
        .await;
    })
    .await;
}
