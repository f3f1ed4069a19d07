//! The chart's lists of images, issuers and endpoints apply to every field that names one.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use kube::api::PostParams;
use serde_json::{Value, json};
use shop_e2e::control_plane::{install_another, with_tiny_shop};
use shop_e2e::spec::document;
use shop_e2e::{SOON, Shop, eventually};

/// For each field of this name in the schema, a spec that sets it to `value`.
fn specs(schema: &Value, field: &str, value: &Value) -> Vec<Value> {
    let entries = schema.get("additionalProperties").map(|entry| ("mine", entry));
    let properties = schema["properties"].as_object().into_iter().flatten();
    let children = properties.map(|(name, child)| (name.as_str(), child)).chain(entries);
    let of_child = |(name, child): (&str, &Value)| {
        let inner = if name == field {
            vec![value.clone()]
        } else {
            specs(child, field, value)
        };
        Vec::from_iter(inner.into_iter().map(|inner| json!({name: inner})))
    };
    children.flat_map(of_child).collect()
}

async fn refusal(shop: &Shop, mut spec: Value) -> String {
    for (section, field, value) in [
        ("/storage", "buckets", json!(["images"])),
        ("/services/mine", "port", json!(8080)),
    ] {
        spec.pointer_mut(section)
            .into_iter()
            .for_each(|it| it[field] = value.clone());
    }
    let dry_run = PostParams {
        dry_run: true,
        ..PostParams::default()
    };
    let created = shop
        .cluster
        .raw_shops(shop.namespace())
        .create(&dry_run, &document("trial", spec))
        .await;
    created.err().map(|error| error.to_string()).unwrap_or_default()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd and the Kubernetes API server; run ./shop test --step api-server"]
async fn only_listed_images_and_issuers_are_admitted() {
    let earlier = json!({"suspend": true, "redis": {"image": "elsewhere.example/valkey:8"}});
    with_tiny_shop("allow-lists", earlier, |shop| async move {
        shop.create().await;
        let values = [
            r#"watchNamespaces=["e2e-allow-lists"]"#,
            r#"allowedImages=["registry.example/shops/*"]"#,
            r#"allowedClusterIssuers=["internal"]"#,
            r#"allowedEndpoints=["*.db.example:5432"]"#,
        ];
        install_another("allow-lists", &values).await.unwrap();
        eventually(SOON, "the policy is in force", || async {
            ensure!(!refusal(&shop, json!({"redis": {"image": "other"}})).await.is_empty());
            Ok(())
        })
        .await;
        let crd = json!(shop_api::crd());
        let schema = &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"];
        for (field, value, told) in [
            ("image", json!("registry.example/shops/a:1"), None),
            (
                "image",
                json!("registry-example/shops/a:1"),
                Some("is not in allowedImages"),
            ),
            (
                "image",
                json!("evil.example/registry.example/shops/a:1"),
                Some("is not in allowedImages"),
            ),
            ("issuerRef", json!({"name": "internal", "kind": "ClusterIssuer"}), None),
            ("issuerRef", json!({"name": "own"}), None),
            (
                "issuerRef",
                json!({"name": "internal-2", "kind": "ClusterIssuer"}),
                Some("is not in allowedClusterIssuers"),
            ),
        ] {
            let all = specs(schema, field, &value);
            assert!(all.len() >= 2, "{all:?}");
            for spec in all {
                let found = refusal(&shop, spec.clone()).await;
                assert!(
                    told.map_or(found.is_empty(), |told| found.contains(told)),
                    "{spec}: {found}"
                );
            }
        }
        for refused in 0..=8 {
            let at = |field| format!("{field}.db.example:{}", if field == refused { 22 } else { 5432 });
            let secret = json!({"name": "login"});
            let one = |field| json!({"endpoint": at(field), "secretRef": secret});
            let many = |field| json!({"endpoints": ["first.db.example:5432", at(field)], "secretRef": secret});
            let spec = json!({
                "postgres": {"external": {"catalog": one(0), "orders": many(1), "payments": one(2)}},
                "redis": {"external": one(3)},
                "rabbitmq": {"external": {"endpoint": at(4), "managementEndpoint": at(5), "secretRef": secret}},
                "kafka": {"external": many(6)},
                "opensearch": {"external": one(7)},
            });
            let found = refusal(&shop, spec).await;
            let is_named = found.contains(&format!("{refused}.db.example:22 is not in allowedEndpoints"));
            assert!(
                if refused == 8 { found.is_empty() } else { is_named },
                "{refused}: {found}"
            );
        }
        // This panics if the image from before the policy is refused.
        shop.edit(json!({"overcommit": true})).await;
    })
    .await;
}
