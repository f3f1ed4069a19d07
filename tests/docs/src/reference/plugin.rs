//! The page of `kubectl shop`: one section for each command.

use super::table::{prose, table};
use crate::markdown::anchor;
use shop_compatibility::help::{Entry, Help};

const INTRODUCTION: &str = "# kubectl shop command reference

This page lists every command and option of the `kubectl shop` plugin. The options in the first section apply to all
commands. For installation and examples, see the [plugin guide](../kubectl-shop.md).

";

/// The first help is that of the plugin itself.
pub fn page(helps: &[Help]) -> String {
    let mut parts = vec![INTRODUCTION.to_owned()];
    for (index, help) in helps.iter().enumerate() {
        let global: &[Entry] = if index == 0 { &[] } else { &helps[0].arguments };
        parts.push(section(help, global));
    }
    parts.concat()
}

fn section(help: &Help, global: &[Entry]) -> String {
    let title = format!("kubectl shop {}", help.words.join(" ")).trim_end().to_owned();
    let mut commands = Vec::new();
    for Entry { name, description } in &help.subcommands {
        let target = anchor(&format!("{title} {name}"));
        commands.push([format!("[`{name}`](#{target})"), description.clone()]);
    }
    let mut arguments = Vec::new();
    for Entry { name, description } in &help.arguments {
        if !global.iter().any(|other| other.name == *name) {
            arguments.push([format!("`{name}`"), description.clone()]);
        }
    }
    let mut parts = vec![
        format!(
            "## {title}\n\n{}\n\n```text\n{}\n```\n\n",
            prose(&help.about),
            help.usage
        ),
        table(["Command", "Description"], &commands),
        table(["Argument or option", "Description"], &arguments),
    ];
    if !help.notes.is_empty() {
        parts.push(format!("```text\n{}```\n\n", help.notes));
    }
    parts.concat()
}

#[test]
fn a_global_option_is_listed_once() {
    let helps = ["", "      --watch  Repeat\n"]
        .map(|own| shop_compatibility::help::parse(&format!("Usage: a\n\nOptions:\n      --shop <SHOP>  Name\n{own}")));
    let written = page(&helps);
    assert_eq!(written.matches("`--shop <SHOP>`").count(), 1, "{written}");
    assert!(written.contains("| `--watch` | Repeat |"), "{written}");
}
