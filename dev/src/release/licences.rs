//! Checks that the crates of the workspace and the packages in the storefront's bundle have permissive licences.

use anyhow::{Context, Result};
use serde_json::Value;
use spdx::{Expression, ParseMode};

use crate::failure::Failure;
use crate::place::Place;
use crate::{command, user};

const PERMISSIVE: [&str; 13] = [
    "0BSD",
    "Apache-2.0",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "CC0-1.0",
    "CDLA-Permissive-2.0",
    "ISC",
    "MIT",
    "MIT-0",
    "Unicode-3.0",
    "Unlicense",
    "Zlib",
];

/// Returns the number of dependencies.
pub fn check(place: &Place) -> Result<usize> {
    let platform = format!("--filter-platform={}-unknown-linux-gnu", std::env::consts::ARCH);
    let mut cargo = user::command("cargo");
    cargo.current_dir(&place.checkout);
    let metadata = command::output(cargo.args(["metadata", "--format-version=1", "--locked", &platform]))?;
    let lock = std::fs::read_to_string(place.checkout.join("web/package-lock.json"))?;
    check_all(&serde_json::from_str(&metadata)?, &serde_json::from_str(&lock)?)
}

fn check_all(metadata: &Value, lock: &Value) -> Result<usize> {
    let crates = metadata["packages"].as_array().context("cargo lists no packages")?;
    let crates = crates.iter().map(|it| (it["name"].as_str().unwrap_or_default(), it));
    let bundled = lock["packages"]
        .as_object()
        .context("package-lock.json lists no packages")?;
    let bundled = bundled
        .iter()
        .filter(|(path, it)| !path.is_empty() && it["dev"] != true);
    let all = Vec::from_iter(crates.chain(bundled.map(|(path, it)| (path.as_str(), it))));
    let refused = all.iter().filter_map(|(name, it)| {
        let licence = it["license"].as_str().unwrap_or("no licence");
        (!is_permissive(licence)).then(|| format!("{name}: {licence}"))
    });
    let failure = refused.fold(Failure::new("dependencies lack a permissive licence"), Failure::detail);
    if failure.details.is_empty() {
        return Ok(all.len());
    }
    let way_out = "replace them, or add a licence that you have reviewed to dev/src/release/licences.rs";
    Err(failure.way_out(way_out).into())
}

fn is_permissive(licence: &str) -> bool {
    let is_listed = |it: &spdx::LicenseReq| it.license.id().is_some_and(|id| PERMISSIVE.contains(&id.name));
    Expression::parse_mode(licence, ParseMode::LAX).is_ok_and(|it| it.evaluate(is_listed))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_dependency_needs_one_permissive_choice() {
        let crates = json!({"packages": [
            {"name": "choice", "license": "GPL-2.0-only OR MIT"},
            {"name": "old-syntax", "license": "MIT/Apache-2.0"},
            {"name": "both", "license": "MIT AND GPL-3.0-only"},
            {"name": "unknown", "license": null},
        ]});
        let lock = json!({"packages": {
            "": {},
            "node_modules/bundled": {"license": "SSPL-1.0"},
            "node_modules/tool": {"license": "MPL-2.0", "dev": true},
        }});
        let refused = check_all(&crates, &lock)
            .unwrap_err()
            .downcast::<Failure>()
            .unwrap()
            .details;
        let expected = [
            "both: MIT AND GPL-3.0-only",
            "unknown: no licence",
            "node_modules/bundled: SSPL-1.0",
        ];
        assert_eq!(refused, expected);
    }
}
