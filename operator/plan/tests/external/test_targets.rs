//! A library with `test = false` saves an executable, but Cargo would silently skip any unit test in it.

use std::path::Path;

use crate::arrows::metadata;

fn has_tests(path: &Path) -> bool {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| has_tests(&entry.path())),
        Err(_) => {
            std::fs::read_to_string(path).is_ok_and(|text| text.contains("#[test]") || text.contains("#[tokio::test"))
        }
    }
}

#[test]
fn a_library_with_unit_tests_has_a_test_target() {
    let metadata = metadata();
    let packages = metadata["packages"].as_array().expect("a list of packages");
    let targets = packages
        .iter()
        .filter_map(|package| package["targets"].as_array())
        .flatten();
    let untested = targets.filter(|target| target["kind"][0] == "lib" && target["test"] == false);
    let sources = Vec::from_iter(untested.filter_map(|target| Path::new(target["src_path"].as_str()?).parent()));
    assert!(!sources.is_empty(), "cargo metadata lists no such library");
    let skipped = Vec::from_iter(sources.into_iter().filter(|source| has_tests(source)));
    assert!(
        skipped.is_empty(),
        "remove `test = false` from the manifests of {skipped:?}"
    );
}
