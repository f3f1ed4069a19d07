//! The committed definitions are what the code says. `UPDATE=1 cargo test -p shop-api` writes them anew.

use serde_json::{Value, json};
use std::path::PathBuf;

const FOLDERS: [&str; 2] = ["crds", "charts/shop-operator-crds/templates"];

#[test]
fn committed_definitions_match_the_code() {
    for crd in [shop_api::crd(), shop_api::drill_crd()] {
        let wanted = serde_saphyr::to_string(&crd).unwrap();
        assert!(!wanted.contains("{{"), "the chart would read this as a template");
        for folder in FOLDERS {
            let file = format!("{folder}/{}.yaml", crd.spec.names.plural);
            let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../..").join(&file);
            if std::env::var_os("UPDATE").is_some() {
                std::fs::write(&path, &wanted).unwrap();
            }
            let found = std::fs::read_to_string(&path).unwrap_or_default();
            assert!(
                found == wanted,
                "{file} differs from operator/api: run UPDATE=1 cargo test -p shop-api"
            );
        }
    }
}

/// A contradiction must have a way back: what was written later than the shop was made can be taken out again.
#[test]
fn a_fixed_field_may_be_taken_out_and_not_be_changed() {
    let crd = serde_json::to_string(&shop_api::crd()).unwrap();
    assert!(crd.contains("!has(oldSelf.className) || !has(self.className) || self.className == oldSelf.className"));
    assert!(crd.contains("!has(oldSelf.size) || !has(self.size) || "), "size");
}

/// `3Gb` is no quantity: that is the one reason a user should read.
#[test]
fn only_a_quantity_is_compared_with_the_one_before() {
    let crd = serde_json::to_string(&shop_api::crd()).unwrap();
    assert!(crd.contains("|| !isQuantity(self.size) || quantity(self.size).compareTo("));
}

/// Client-side `kubectl apply` copies the CRD into an annotation, in which Go writes `<`, `>` and `&` as six bytes each.
/// Annotations are limited to 256 KiB, and the reserve is for those that Helm and GitOps tools add.
#[test]
fn kubectl_can_apply_it() {
    let json = serde_json::to_string(&shop_api::crd()).unwrap();
    let bytes = json.len() + 5 * json.matches(['<', '>', '&']).count();
    let limit = (256 - 8) * 1024;
    assert!(bytes < limit, "the CRD has {bytes} of {limit} bytes");
}

#[test]
fn the_installed_definition_differs_from_the_documented_one_only_in_descriptions() {
    fn without_descriptions(value: &mut Value) {
        match value {
            Value::Object(fields) => {
                fields.retain(|key, value| key != "description" || !value.is_string());
                fields.values_mut().for_each(without_descriptions);
            }
            Value::Array(items) => items.iter_mut().for_each(without_descriptions),
            _ => {}
        }
    }
    let mut both = [shop_api::crd(), shop_api::documented_crd()].map(|crd| json!(crd));
    both.iter_mut().for_each(without_descriptions);
    assert!(both[0] == both[1]);
}

#[test]
fn a_shared_field_is_described_where_it_is_nearest_to_the_root() {
    let [installed, documented] = [shop_api::crd(), shop_api::documented_crd()].map(|crd| json!(crd));
    let description = |crd: &Value, path: &str| {
        let root = &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"];
        let field = path.split('.').fold(root, |schema, name| &schema["properties"][name]);
        field["description"].as_str().map(str::to_owned)
    };
    for path in [
        "spec.pods.nodeSelector",
        "spec.postgres.catalog.replicas",
        "spec.audience",
        "status.conditions",
    ] {
        assert_eq!(
            description(&installed, path).unwrap(),
            description(&documented, path).unwrap()
        );
    }
    assert_eq!(description(&installed, "spec.redis.pods.nodeSelector"), None);
    assert!(description(&documented, "spec.redis.pods.nodeSelector").is_some());
    let [short, full] = [&installed, &documented].map(|crd| description(crd, "spec.postgres.orders.replicas").unwrap());
    assert!(short.len() < full.len() && short.ends_with("from 0 to 8."), "{short}");
}
