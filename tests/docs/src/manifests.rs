//! Every ShopDeployment, FailoverDrill and spec fragment in the manual and in `examples/` is valid.

use crate::structure::{self, Extent};
use crate::{markdown, refuse};
use anyhow::{Result, ensure};
use serde_json::Value;
use shop_api::ShopDeployment;
use shop_api::drill::FailoverDrill;
use shop_compatibility::checkout;
use shop_compatibility::schema::{entries, text};
use shop_compatibility::surface::crds;
use shop_plan::capacity::Prices;
use shop_plan::inputs::Images;
use shop_plan::{Inputs, Observed, decide};

const TOP_LEVEL_FIELDS: [&str; 5] = ["apiVersion", "kind", "metadata", "spec", "status"];

/// Other YAML, such as chart values or a Secret, is not checked.
fn is_ours(yaml: &str) -> bool {
    let has_our_kind = yaml.contains("kind: ShopDeployment") || yaml.contains("kind: FailoverDrill");
    has_our_kind || yaml.lines().any(|line| line.starts_with("spec:"))
}

fn problems(yaml: &str, definitions: &[Value]) -> Vec<String> {
    let documents: Vec<Value> = match serde_saphyr::from_multiple(yaml) {
        Ok(documents) => documents,
        Err(error) => return vec![format!("invalid YAML: {error}")],
    };
    let mut found = Vec::new();
    for document in &documents {
        if let Some(crd) = definitions
            .iter()
            .find(|crd| crd["spec"]["names"]["kind"] == document["kind"])
        {
            found.extend(manifest_problems(document, crd));
        } else if let (None, Some(spec)) = (document.get("kind"), document.get("spec")) {
            // A fragment must fit one of the CRDs. If it fits neither, report the closer one.
            let attempts = definitions.iter().map(|crd| spec_problems(spec, crd, Extent::Fragment));
            found.extend(attempts.min_by_key(Vec::len).unwrap_or_default());
        }
    }
    found
}

fn spec_problems(spec: &Value, crd: &Value, extent: Extent) -> Vec<String> {
    let schema = &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"];
    structure::problems("spec", spec, schema, extent)
}

fn manifest_problems(document: &Value, crd: &Value) -> Vec<String> {
    let mut found = spec_problems(&document["spec"], crd, Extent::Complete);
    let version = format!(
        "{}/{}",
        text(&crd["spec"]["group"]),
        text(&crd["spec"]["versions"][0]["name"])
    );
    if text(&document["apiVersion"]) != version {
        found.push(format!("apiVersion: must be {version}"));
    }
    if text(&document["metadata"]["name"]).is_empty() {
        found.push("metadata.name: required field is missing".to_owned());
    }
    for (name, _) in entries(document) {
        if !TOP_LEVEL_FIELDS.contains(&name) {
            found.push(format!("{name}: unknown field"));
        }
    }
    if found.is_empty() {
        found.extend(accept(document.clone()).err().map(|error| error.to_string()));
    }
    found
}

/// Reads the resource as the operator does. A ShopDeployment is also planned, as by `kubectl shop plan`.
fn accept(document: Value) -> Result<()> {
    if document["kind"] == "FailoverDrill" {
        serde_json::from_value::<FailoverDrill>(document)?;
        return Ok(());
    }
    let mut shop: ShopDeployment = serde_json::from_value(document)?;
    shop.metadata.namespace.get_or_insert_with(|| "default".to_owned());
    let inputs = Inputs {
        images: Images::named(|name| format!("shop/{name}:test")),
        image_pull_secrets: Vec::new(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        operator_namespace: "shop-system".to_owned(),
        region: None,
        prices: Prices::built_in(),
        now: jiff::Timestamp::now(),
    };
    let seen = Observed::nothing();
    decide::validated(&shop, &inputs, &seen)
        .and_then(|valid| decide::planned(valid, &seen))
        .and_then(|planned| decide::checked(planned, &seen))
        .map_err(|refused| anyhow::Error::msg(refused.summary()))?;
    Ok(())
}

/// Each text comes with the place where it was found.
fn check(mut texts: Vec<(String, String)>) -> Result<()> {
    texts.retain(|(_, yaml)| is_ours(yaml));
    ensure!(!texts.is_empty(), "found no manifest to check");
    let definitions = crds::definitions()?;
    let mut found = Vec::new();
    for (place, yaml) in texts {
        found.extend(
            problems(&yaml, &definitions)
                .iter()
                .map(|problem| format!("{place}: {problem}")),
        );
    }
    refuse(&found)
}

fn blocks(file: &str, page: &str) -> Vec<(String, String)> {
    let blocks = markdown::parse(page).yaml_blocks.into_iter();
    blocks.map(|(line, yaml)| (format!("{file}:{line}"), yaml)).collect()
}

#[test]
fn every_manifest_in_the_manual_is_valid() -> Result<()> {
    let mut texts = Vec::new();
    for file in markdown::files()? {
        texts.extend(blocks(&file, &checkout::read(&file)?));
    }
    check(texts)
}

#[test]
fn every_example_is_valid() -> Result<()> {
    let mut texts = Vec::new();
    for file in checkout::files("examples")?
        .into_iter()
        .filter(|file| file.ends_with(".yaml"))
    {
        let yaml = checkout::read(&file)?;
        texts.push((file, yaml));
    }
    check(texts)
}

#[test]
fn a_bad_manifest_is_rejected() -> Result<()> {
    let definitions = crds::definitions()?;
    for (kind, spec, expected) in [
        (
            "ShopDeployment",
            "{redis: {colour: red}}",
            "spec.redis.colour: unknown field",
        ),
        ("ShopDeployment", "{suspend: 1}", "spec.suspend: must be boolean"),
        ("ShopDeployment", "{gateway: {serviceType: Tunnel}}", "violates enum"),
        ("ShopDeployment", "{redis: {maxMemory: lots}}", "violates pattern"),
        // Only the operator's own validation knows this rule.
        (
            "ShopDeployment",
            "{gateway: {aliases: [www.example.com]}}",
            "spec.gateway.aliases: Invalid value",
        ),
        ("FailoverDrill", "{target: {action: podKill}}", "spec.shop: required"),
    ] {
        let yaml =
            format!("apiVersion: shop-operator.io/v1alpha1\nkind: {kind}\nmetadata: {{name: demo}}\nspec: {spec}");
        let found = problems(&yaml, &definitions);
        assert!(
            found.iter().any(|problem| problem.contains(expected)),
            "{spec}: {found:?}"
        );
    }
    Ok(())
}

#[test]
fn a_fragment_must_consist_of_the_fields_of_one_crd() {
    let check_spec = |spec: &str| check(blocks("a.md", &format!("Text\n\n```yaml\nspec: {spec}\n```\n")));
    check_spec("{backup: {keyIsKeptElsewhere: true}}").unwrap();
    check_spec("{hypothesis: {lostOrders: 0}}").unwrap();
    let error = check_spec("{redis: {}, hypothesis: {}}").unwrap_err().to_string();
    assert!(error.ends_with("a.md:3: spec.hypothesis: unknown field"), "{error}");
}
