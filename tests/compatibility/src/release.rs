//! The records of earlier releases, and their comparison with today's lines.

use crate::{Lines, checkout};
use anyhow::{Context, Result, ensure};
use std::path::Path;

/// Its records are required even if their directory has been deleted.
const FIRST_RELEASE: &str = "56ba8284";

/// Marks a line that states a demand on the user. Unlike any other line it may disappear, but must not appear.
pub const REQUIRES: &str = " requires ";

/// Fails if `today` breaks the record of `kind` of any release. With `RECORD_RELEASE=<commit>`, records `today` first.
pub fn check(kind: &str, today: &Lines) -> Result<()> {
    let releases = checkout::root().join("tests/compatibility/releases");
    if let Ok(commit) = std::env::var("RECORD_RELEASE") {
        record(&releases, &commit, kind, today)?;
    }
    compare(&releases, kind, today)
}

fn record(releases: &Path, commit: &str, kind: &str, lines: &Lines) -> Result<()> {
    let is_commit = commit.len() >= 7 && commit.chars().all(|digit| digit.is_ascii_hexdigit());
    ensure!(is_commit, "RECORD_RELEASE must be a commit hash, not {commit:?}");
    ensure!(!lines.is_empty(), "found no {kind} to record");
    let directory = releases.join(commit);
    std::fs::create_dir_all(&directory)?;
    let text = Vec::from_iter(lines.iter().map(String::as_str)).join("\n");
    Ok(std::fs::write(directory.join(format!("{kind}.txt")), text + "\n")?)
}

fn compare(releases: &Path, kind: &str, today: &Lines) -> Result<()> {
    let mut commits = Lines::from([FIRST_RELEASE.to_owned()]);
    for entry in std::fs::read_dir(releases).into_iter().flatten() {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            commits.insert(entry.file_name().to_string_lossy().into_owned());
        }
    }
    let mut problems = Vec::new();
    for commit in commits {
        let file = format!("{commit}/{kind}.txt");
        let text = std::fs::read_to_string(releases.join(&file))
            .with_context(|| format!("the record releases/{file} is missing; see tests/compatibility/README.md"))?;
        let recorded = Lines::from_iter(text.lines().filter(|line| !line.trim().is_empty()).map(str::to_owned));
        ensure!(!recorded.is_empty(), "the record releases/{file} is empty");
        for problem in breaks(&recorded, today) {
            problems.push(format!("{commit}: {problem}"));
        }
    }
    ensure!(
        problems.is_empty(),
        "incompatible changes to {kind}:\n{}",
        problems.join("\n")
    );
    Ok(())
}

/// Each change between the two lists that would break a user of the recorded release.
pub fn breaks(recorded: &Lines, today: &Lines) -> Vec<String> {
    let mut found = Vec::new();
    for line in recorded.difference(today) {
        if !line.contains(REQUIRES) {
            found.push(format!("missing: {line}"));
        }
    }
    for line in today.difference(recorded) {
        // A new object may require whatever it needs.
        if let Some((owner, _)) = line.split_once(REQUIRES) {
            let prefix = format!("{owner} ");
            if recorded.iter().any(|old| old.starts_with(&prefix)) {
                found.push(format!("newly required: {line}"));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> Lines {
        text.lines().map(str::to_owned).collect()
    }

    #[test]
    fn a_line_that_any_release_had_is_named_when_it_is_missing() {
        let releases = tempfile::tempdir().unwrap();
        record(releases.path(), FIRST_RELEASE, "metrics", &lines("a")).unwrap();
        record(releases.path(), "abcdef12", "metrics", &lines("a\nb")).unwrap();
        compare(releases.path(), "metrics", &lines("a\nb\nc")).unwrap();
        let error = compare(releases.path(), "metrics", &lines("a\nc")).unwrap_err();
        assert!(error.to_string().ends_with("abcdef12: missing: b"), "{error}");
    }

    #[test]
    fn a_missing_or_empty_record_fails() {
        let releases = tempfile::tempdir().unwrap();
        let error = || {
            compare(releases.path(), "metrics", &lines("a"))
                .unwrap_err()
                .to_string()
        };
        assert!(error().contains("is missing"));
        let directory = releases.path().join(FIRST_RELEASE);
        std::fs::create_dir(&directory).unwrap();
        std::fs::write(directory.join("metrics.txt"), "\n").unwrap();
        assert!(error().contains("is empty"));
    }

    #[test]
    fn only_a_commit_with_some_lines_is_recorded() {
        let releases = tempfile::tempdir().unwrap();
        assert!(record(releases.path(), "1", "metrics", &lines("a")).is_err());
        assert!(record(releases.path(), FIRST_RELEASE, "metrics", &lines("")).is_err());
    }
}
