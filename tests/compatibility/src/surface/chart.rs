//! The values of the operator's Helm chart. Its schema refuses every value that it does not list.

use crate::schema::{Direction, Walker};
use crate::{Lines, checkout};
use anyhow::Result;

pub const SCHEMA: &str = "charts/shop-operator/values.schema.json";

pub fn lines() -> Result<Lines> {
    let schema = checkout::read_json(SCHEMA)?;
    let mut walker = Walker::new(&schema, "");
    walker.walk("values", &schema, Direction::Input);
    Ok(walker.lines)
}
