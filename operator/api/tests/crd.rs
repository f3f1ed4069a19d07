//! The committed definitions are what the code says. `UPDATE=1 cargo test -p shop-api` writes them anew.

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

/// It goes into an annotation then.
#[test]
fn kubectl_can_apply_it() {
    assert!(serde_json::to_string(&shop_api::crd()).unwrap().len() < 256 * 1024);
}
