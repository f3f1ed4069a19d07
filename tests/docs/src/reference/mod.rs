//! The generated pages of the reference match their sources. `UPDATE=1` rewrites them.

mod chart;
mod conditions;
mod crd;
mod metrics;
pub mod plugin;
mod sections;
mod table;

use anyhow::{Result, ensure};
use shop_compatibility::checkout;
use shop_compatibility::surface::crds;
use std::path::Path;

const UPDATE: &str = "UPDATE=1 cargo test --workspace --all-targets -- --include-ignored generated_page";

/// `source` tells the reader of the page's Markdown where to make a change.
pub fn check(name: &str, source: &str, body: &str) -> Result<()> {
    let notice = format!("<!-- Generated from {source}. Do not edit; see tests/docs/README.md. -->");
    let page = format!("{notice}\n\n{}\n", body.trim_end());
    let directory = checkout::root().join("docs/reference");
    let file = directory.join(format!("{name}.md"));
    if std::env::var_os("UPDATE").is_some() {
        std::fs::create_dir_all(&directory)?;
        std::fs::write(&file, &page)?;
    }
    compare(&file, &page)
}

fn compare(file: &Path, page: &str) -> Result<()> {
    let committed = std::fs::read_to_string(file).unwrap_or_default();
    let equal = committed.lines().zip(page.lines()).take_while(|(old, new)| old == new);
    let line = equal.count() + 1;
    ensure!(
        committed == page,
        "{} is out of date from line {line}: run {UPDATE}",
        file.display()
    );
    Ok(())
}

#[test]
fn generated_page_of_shopdeployment_is_current() -> Result<()> {
    let [shop, _] = crds::definitions()?;
    check("shopdeployment", "operator/api", &crd::page(&shop)?)
}

#[test]
fn generated_page_of_failoverdrill_is_current() -> Result<()> {
    let [_, drill] = crds::definitions()?;
    check("failoverdrill", "operator/api", &crd::page(&drill)?)
}

#[test]
fn generated_page_of_conditions_is_current() -> Result<()> {
    let source = "operator/api/src/condition.rs and tests/docs/src/reference/reasons.txt";
    check("conditions", source, &conditions::page()?)
}

#[test]
fn generated_page_of_chart_values_is_current() -> Result<()> {
    let source = "values.yaml and values.schema.json in charts/shop-operator";
    check("chart-values", source, &chart::page()?)
}

#[test]
fn generated_page_of_metrics_is_current() -> Result<()> {
    check(
        "metrics",
        "the metric definitions in the source code",
        &metrics::page()?,
    )
}

#[test]
fn a_missing_or_outdated_page_is_rejected() -> Result<()> {
    let directory = tempfile::tempdir()?;
    let file = directory.path().join("page.md");
    assert!(compare(&file, "# Title\nnew\n").is_err());
    std::fs::write(&file, "# Title\nold\n")?;
    let error = compare(&file, "# Title\nnew\n").unwrap_err().to_string();
    assert!(error.contains("from line 2: run UPDATE=1"), "{error}");
    compare(&file, "# Title\nold\n")
}
