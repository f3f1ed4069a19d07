//! Environment variables that no `--help` lists.

use crate::{Lines, checkout, source};
use anyhow::Result;
use regex::Regex;

const READ_BY_NAME: &str = r#"(?:variable|var|var_os)\("([A-Z][A-Z0-9_]*)"\)"#;

/// Who reads the variables, the code that names them, and the pattern of a name.
const SOURCES: [(&str, &str, &str); 3] = [
    ("shop-server", "services/contract/src/env.rs", r#""([A-Z][A-Z0-9_]*)""#),
    ("shop-gateway-agent", "operator/gateway-agent/src", READ_BY_NAME),
    ("shop-sentinel", "operator/sentinel/src", READ_BY_NAME),
];

/// The script `./shop` reads a setting as `${SHOP_NAME:-default}`.
const SETTING: &str = r"\$\{(SHOP_[A-Z0-9_]+):-";

pub fn lines() -> Result<Lines> {
    let mut lines = variables("./shop", SETTING, &checkout::read("shop")?)?;
    for (reader, path, pattern) in SOURCES {
        lines.extend(variables(reader, pattern, &source::production_code(path)?.concat())?);
    }
    Ok(lines)
}

fn variables(reader: &str, pattern: &str, code: &str) -> Result<Lines> {
    let names = source::captured(&Regex::new(pattern)?, code);
    Ok(names.iter().map(|name| format!("{reader} {name}")).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;

    #[test]
    fn a_variable_that_is_no_longer_read_is_rejected() {
        let old = variables("./shop", SETTING, "cache=${SHOP_CACHE:-/tmp}").unwrap();
        let new = variables("./shop", SETTING, "export SHOP_CACHE=/tmp").unwrap();
        assert_eq!(breaks(&old, &new), ["missing: ./shop SHOP_CACHE"]);
    }
}
