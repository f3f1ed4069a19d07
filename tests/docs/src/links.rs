//! Every relative link, image and anchor in a Markdown file resolves.

use crate::{markdown, refuse};
use anyhow::{Context, Result, ensure};
use percent_encoding::percent_decode_str;
use shop_compatibility::checkout;
use std::path::Path;

fn broken_links(root: &Path, file: &str) -> Result<Vec<String>> {
    let root = root.canonicalize()?;
    let page = root.join(file);
    let mut problems = Vec::new();
    for (line, link) in markdown::parse(&std::fs::read_to_string(&page)?).links {
        if let Err(error) = resolve(&root, &page, &link) {
            problems.push(format!("{file}:{line}: {link}: {error}"));
        }
    }
    Ok(problems)
}

fn resolve(root: &Path, page: &Path, link: &str) -> Result<()> {
    if link.contains("://") || link.starts_with("mailto:") {
        return Ok(());
    }
    ensure!(!link.is_empty(), "the link has no target");
    let link = percent_decode_str(link).decode_utf8()?;
    let (path, anchor) = link.split_once('#').unwrap_or((&*link, ""));
    let target = match path.strip_prefix('/') {
        Some(from_root) => root.join(from_root),
        None if path.is_empty() => page.to_owned(),
        None => page.parent().unwrap_or(root).join(path),
    };
    let mut target = target.canonicalize().context("no such file")?;
    ensure!(target.starts_with(root), "the target is outside the repository");
    if target.is_dir() {
        target.push("README.md");
    }
    if !anchor.is_empty() && target.extension().is_some_and(|extension| extension == "md") {
        let text = std::fs::read_to_string(&target).context("no such file")?;
        ensure!(markdown::parse(&text).anchors.contains(anchor), "no such heading");
    }
    Ok(())
}

#[test]
fn every_link_resolves() -> Result<()> {
    let mut problems = Vec::new();
    for file in markdown::files()? {
        problems.extend(broken_links(&checkout::root(), &file)?);
    }
    refuse(&problems)
}

#[test]
fn a_missing_file_image_or_heading_is_rejected() -> Result<()> {
    let root = tempfile::tempdir()?;
    let page = "# Start
[a](b.md#the-specbackup-field) [a](b.md#limits-1) [a](#start) [a](https://example.com/c.md) `[a](c.md)`
[a](c.md) ![a](c.png)
[a](b.md#limits-2) [a](#end) <img src=\"d.png\"> [a](..)
";
    std::fs::write(root.path().join("a.md"), page)?;
    std::fs::write(
        root.path().join("b.md"),
        "# The `spec.backup` field\n## Limits\n## Limits\n",
    )?;
    let expected = [
        "a.md:3: c.md: no such file",
        "a.md:3: c.png: no such file",
        "a.md:4: b.md#limits-2: no such heading",
        "a.md:4: #end: no such heading",
        "a.md:4: d.png: no such file",
        "a.md:4: ..: the target is outside the repository",
    ];
    assert_eq!(broken_links(root.path(), "a.md")?, expected);
    Ok(())
}
