//! Every page of the manual and every runbook that a source file names exists.

use crate::refuse;
use anyhow::Result;
use regex::Regex;
use shop_compatibility::checkout;

/// The first group is whatever precedes the page in a longer path or a URL.
const MENTION: &str = r"([A-Za-z0-9_:./-]*/)?((?:docs|runbooks)/[A-Za-z0-9_./-]+\.md)";

fn missing_pages(pattern: &Regex, file: &str, text: &str) -> Vec<String> {
    let exists = |path: &str| checkout::root().join(path).is_file();
    let mut problems = Vec::new();
    for (index, line) in text.lines().enumerate().filter(|(_, line)| line.contains(".md")) {
        for mention in pattern.captures_iter(line) {
            let (whole, page) = (&mention[0], &mention[2]);
            let is_foreign = whole.contains("://") && !whole.contains("/shop-operator/");
            if !(is_foreign || exists(page) || exists(whole)) {
                problems.push(format!("{file}:{}: {page} does not exist", index + 1));
            }
        }
    }
    problems
}

#[test]
fn every_page_named_in_a_source_file_exists() -> Result<()> {
    let pattern = Regex::new(MENTION)?;
    let mut problems = Vec::new();
    for file in checkout::files("")?.iter().filter(|file| !file.ends_with(".md")) {
        // A file that is not text, such as a picture, names no page.
        if let Ok(text) = String::from_utf8(std::fs::read(checkout::root().join(file))?) {
            problems.extend(missing_pages(&pattern, file, &text));
        }
    }
    refuse(&problems)
}

#[test]
fn a_missing_page_is_rejected_unless_another_project_owns_it() -> Result<()> {
    // The extension is added here, so that this file itself names no missing page.
    let text = "see docs/failover.MD and docs/gone.MD.
https://example.com/shop-operator/blob/main/runbooks/Gone.MD https://example.com/other/docs/theirs.MD";
    let found = missing_pages(&Regex::new(MENTION)?, "a.rs", &text.replace(".MD", ".md"));
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[0].starts_with("a.rs:1: docs/gone") && found[1].starts_with("a.rs:2: runbooks/Gone"));
    Ok(())
}
