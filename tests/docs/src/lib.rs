//! Checks the manual: its links, its manifests and its generated reference pages. The crate holds only tests.

#![cfg(test)]

mod links;
mod manifests;
mod markdown;
mod mentions;
mod reference;
mod retention;
mod structure;
mod with_binaries;

/// Reports all problems at once, one on each line.
fn refuse(problems: &[String]) -> anyhow::Result<()> {
    anyhow::ensure!(problems.is_empty(), "found these problems:\n{}", problems.join("\n"));
    Ok(())
}
