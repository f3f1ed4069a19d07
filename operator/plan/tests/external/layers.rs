//! Each layer of the planner uses only the layers below it. Unit tests may use all of them.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const LAYERS: [&str; 5] = ["model", "component", "operation", "assembly", "report"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

/// The files of a folder without tests, and their code without comments.
fn sources(folder: &Path) -> Vec<(PathBuf, String)> {
    let mut found = Vec::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.file_stem().is_some_and(|name| name == "tests") {
            continue;
        }
        if path.is_dir() {
            found.extend(sources(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let code = code(&path);
            found.push((path, code));
        }
    }
    found
}

fn code(path: &Path) -> String {
    let text = fs::read_to_string(path).unwrap();
    let lines = text.split("#[cfg(test)]\nmod tests {").next().unwrap().lines();
    Vec::from_iter(lines.filter(|line| !line.trim_start().starts_with("//"))).join("\n")
}

fn identifier(text: &str) -> &str {
    let mut words = text.trim_start().split(|it: char| !it.is_alphanumeric() && it != '_');
    words.next().unwrap()
}

/// The first segment of each path in `a::b` or `{a::{b, c}, d}`.
fn first_segments(paths: &str) -> Vec<&str> {
    if !paths.starts_with('{') {
        return vec![identifier(paths)];
    }
    let (mut depth, mut found) = (0, Vec::new());
    for (index, character) in paths.char_indices() {
        depth += i32::from(character == '{') - i32::from(character == '}');
        match (character, depth) {
            (_, 0) => break,
            ('{' | ',', 1) => found.push(identifier(&paths[index + 1..])),
            _ => {}
        }
    }
    found.retain(|name| !name.is_empty());
    found
}

/// The layer of each name at the root of the crate.
fn layers_of_names() -> BTreeMap<String, usize> {
    let lib = code(&root().join("lib.rs"));
    let mut names = BTreeMap::new();
    for (rank, layer) in LAYERS.into_iter().enumerate() {
        names.insert(layer.to_owned(), rank);
        for export in lib.split(&format!("pub use {layer}::")).skip(1) {
            let paths = export.split(';').next().unwrap().split(',');
            let last = paths.map(|path| identifier(path.rsplit([':', '{']).next().unwrap()));
            names.extend(last.map(|name| (name.to_owned(), rank)));
        }
    }
    names
}

#[test]
fn no_layer_uses_one_above_it() {
    let (names, mut upward, mut references) = (layers_of_names(), Vec::new(), 0);
    for (rank, layer) in LAYERS.into_iter().enumerate() {
        for (path, code) in sources(&root().join(layer)) {
            let file = path.strip_prefix(root()).unwrap();
            let depth = file.components().count() - usize::from(file.ends_with("mod.rs"));
            for to_root in ["crate::".to_owned(), "super::".repeat(depth)] {
                for name in code.split(&to_root).skip(1).flat_map(first_segments) {
                    references += 1;
                    if names.get(name).is_none_or(|other| *other > rank) {
                        upward.push(format!("{} uses {name}", file.display()));
                    }
                }
            }
        }
    }
    assert_eq!(upward, [""; 0]);
    assert!(references > 500, "only {references} references were found");
}

/// A method that a higher layer adds to a type could be called from below without naming that layer.
#[test]
fn methods_are_defined_in_the_layer_of_their_type() {
    for layer in LAYERS {
        let all = String::from_iter(sources(&root().join(layer)).into_iter().map(|(_, code)| code + "\n"));
        let defined = Vec::from_iter(["struct ", "enum "].iter().flat_map(|it| all.split(it)).map(identifier));
        for line in all.lines().filter(|it| it.starts_with("impl") && !it.contains(" for ")) {
            let name = identifier(line.split_once(' ').unwrap().1);
            assert!(defined.contains(&name), "{layer} adds methods to {name}");
        }
    }
}

#[test]
fn every_module_is_in_a_layer() {
    for entry in fs::read_dir(root()).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_stem().unwrap().to_str().unwrap();
        let is_known = LAYERS.contains(&name) || ["lib", "fixtures", "tests", "snapshots"].contains(&name);
        assert!(is_known, "{name} belongs in one of {LAYERS:?}");
    }
}
