//! One test for each kind of record that needs no binary.

use crate::release::check;
use crate::surface::{chart, conditions, crds, environment, events, metrics, migrations, openapi};
use anyhow::Result;

#[test]
fn crd_fields_are_still_served() -> Result<()> {
    check("crds", &crds::fields()?)
}

#[test]
fn printer_columns_are_still_served() -> Result<()> {
    check("printer-columns", &crds::printer_columns()?)
}

#[test]
fn conditions_and_reasons_are_still_served() -> Result<()> {
    check("conditions", &conditions::lines()?)
}

#[test]
fn chart_values_are_still_served() -> Result<()> {
    check("chart-values", &chart::lines()?)
}

#[test]
fn openapi_operations_are_still_served() -> Result<()> {
    check("openapi", &openapi::lines()?)
}

#[test]
fn events_are_still_served() -> Result<()> {
    check("events", &events::lines()?)
}

#[test]
fn metrics_are_still_served() -> Result<()> {
    check("metrics", &metrics::lines()?)
}

#[test]
fn environment_variables_are_still_served() -> Result<()> {
    check("environment", &environment::lines()?)
}

#[test]
fn migrations_are_still_served_unchanged() -> Result<()> {
    check("migrations", &migrations::lines()?)
}
