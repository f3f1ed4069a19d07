//! The page of conditions. Types are described in `shop-api`; `reasons.txt` says which reasons each type can have.

use super::table::table;
use crate::refuse;
use anyhow::{Context, Result, bail};
use shop_compatibility::surface::conditions::{CONSTANTS, TYPES, reasons};
use shop_compatibility::{Lines, checkout};
use std::collections::BTreeMap;

const INTRODUCTION: &str = "# Conditions and reasons

The operator reports the state of a ShopDeployment as standard Kubernetes conditions in `status.conditions`. Each
condition has a status of `True`, `False` or `Unknown`, a reason and a message. Use types and reasons in scripts and
alerts, because their names are stable. Messages are meant for people and can change between releases.

```sh
kubectl wait shop/demo --for=condition=Ready --timeout=15m
```

";

pub fn page() -> Result<String> {
    let comments = doc_comments(&checkout::read(CONSTANTS)?);
    let comment = |name: &str| {
        comments
            .get(name)
            .with_context(|| format!("{name} needs a doc comment in {CONSTANTS}"))
    };
    let listed = parse(include_str!("reasons.txt"))?;
    refuse(&mismatches(&listed, &reasons()?))?;
    let mut parts = vec![INTRODUCTION.to_owned()];
    for kind in TYPES {
        let mut rows = Vec::new();
        for &[_, status, reason, meaning] in listed.iter().filter(|row| row[0] == kind) {
            let meaning = if meaning.is_empty() {
                comment(reason)?.as_str()
            } else {
                meaning
            };
            rows.push([status.to_owned(), format!("`{reason}`"), meaning.to_owned()]);
        }
        let rows = table(["Status", "Reason", "Meaning"], &rows);
        parts.push(format!("## {kind}\n\n{}\n\n{rows}", comment(kind)?));
    }
    Ok(parts.concat())
}

/// Type, status, reason and meaning. A row that names several types is returned once for each.
fn parse(list: &str) -> Result<Vec<[&str; 4]>> {
    let mut rows = Vec::new();
    for line in list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let columns = Vec::from_iter(line.split('|').map(str::trim));
        let &[kinds, status, reason, meaning] = columns.as_slice() else {
            bail!("this line of reasons.txt needs four columns: {line}");
        };
        rows.extend(kinds.split(", ").map(|kind| [kind, status, reason, meaning]));
    }
    Ok(rows)
}

fn mismatches(listed: &[[&str; 4]], in_code: &Lines) -> Vec<String> {
    let mut problems = Vec::new();
    for reason in in_code {
        if !listed.iter().any(|row| row[2] == reason.as_str()) {
            problems.push(format!(
                "{reason} is not in reasons.txt; if it is no reason, add it to TYPES or FOREIGN in shop-compatibility"
            ));
        }
    }
    for &[kind, _, reason, _] in listed {
        if !(TYPES.contains(&kind) && in_code.contains(reason)) {
            problems.push(format!("{reason} of {kind} is in reasons.txt, but not in the code"));
        }
    }
    problems
}

/// The doc comment of each string constant, by the constant's value. A link to a constant becomes its value.
fn doc_comments(source: &str) -> BTreeMap<String, String> {
    let (mut constants, mut comment) = (Vec::new(), Vec::new());
    for line in source.lines() {
        if let Some(words) = line.strip_prefix("///") {
            comment.push(words.trim());
            continue;
        }
        if let Some((name, value)) = line
            .strip_prefix("pub const ")
            .and_then(|rest| rest.split_once(": &str = "))
        {
            constants.push((name, value.trim_matches(['"', ';']), comment.join("\n")));
        }
        comment.clear();
    }
    let mut found = BTreeMap::new();
    for (_, value, comment) in constants.iter().filter(|constant| !constant.2.is_empty()) {
        let mut resolved = comment.clone();
        for (name, other, _) in &constants {
            resolved = resolved.replace(&format!("[`{name}`]"), &format!("`{other}`"));
        }
        found.insert((*value).to_owned(), resolved);
    }
    found
}

#[test]
fn an_undescribed_or_invented_reason_is_rejected() -> Result<()> {
    let listed = parse("Ready | True | Known | Text.\nReady | False | Invented |")?;
    let found = mismatches(&listed, &Lines::from(["Known".to_owned(), "Added".to_owned()]));
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(
        found[0].starts_with("Added") && found[1].starts_with("Invented"),
        "{found:?}"
    );
    Ok(())
}
