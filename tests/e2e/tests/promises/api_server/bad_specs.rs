//! An invalid spec is rejected with a message that names the field and the rule. The API server rejects what the CRD
//! can express, and the operator reports the rest in the `Valid` condition.

use kube::api::{DeleteParams, PostParams};
use serde_json::{Value, json};
use shop_api::condition::VALID;
use shop_e2e::control_plane::with_namespace;
use shop_e2e::spec::{document, merge, tiny_spec};
use shop_e2e::waiting::not_yet;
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
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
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
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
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

#[test]
fn the_table_of_bad_specs_can_be_read() {
    let all = bad_specs();
    assert!(
        all.len() >= 25 && all.iter().all(|one| !one.answer.is_empty()),
        "{} specs",
        all.len()
    );
}
