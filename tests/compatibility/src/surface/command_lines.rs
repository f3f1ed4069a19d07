//! The subcommands, flags, flag values and environment variables of the binaries, as their `--help` lists them.

use crate::Lines;
use crate::help::{self, Help};
use anyhow::{Context, Result};

/// Each of these parses its arguments with clap before it does anything else. `shop-dev` is the tool behind `./shop`.
///
/// Never add `operator-bench`: it has no `--help`, and connects to a cluster whatever its arguments are.
const WITH_CLAP: [&str; 6] = [
    "kubectl-shop",
    "shop-dev",
    "shop-drill",
    "shop-load",
    "shop-operator",
    "shop-server",
];

/// These have no help. They refuse `--help` with one line of usage, before they do anything else.
const WITH_USAGE: [&str; 3] = ["shop-gateway-agent", "shop-mover", "shop-sentinel"];

pub fn lines() -> Result<Lines> {
    let mut lines = Lines::new();
    for binary in WITH_CLAP {
        for help in help::walk(binary)? {
            lines.extend(lines_of(binary, &help));
        }
    }
    for binary in WITH_USAGE {
        let output = help::run(binary, &[])?;
        let text = String::from_utf8_lossy(&output.stderr);
        let usage = text.lines().find_map(|line| line.split_once(binary));
        let (_, arguments) = usage.with_context(|| format!("{binary} printed no usage: {text}"))?;
        let words = arguments.split([' ', '|', '[', ']']).filter(|word| !word.is_empty());
        lines.extend(words.map(|word| format!("{binary} {word}")));
    }
    Ok(lines)
}

fn lines_of(binary: &str, help: &Help) -> Lines {
    let command = format!("{binary} {}", help.words.join(" ")).trim_end().to_owned();
    let mut lines = Lines::new();
    let mut position = 0;
    for argument in &help.arguments {
        let description = argument.description.as_str();
        let spellings = argument.name.split([' ', ',', '[', '=', '.']);
        let mut names = Vec::from_iter(spellings.filter(|word| word.starts_with('-')).map(str::to_owned));
        if names.is_empty() {
            // Nobody types the name of a positional argument, so it may change.
            position += 1;
            names.push(format!("argument {position}"));
        }
        for label in ["[alias: ", "[aliases: "] {
            names.extend(listed(description, label).into_iter().map(str::to_owned));
        }
        for name in names {
            for variable in listed(description, "[env: ") {
                lines.insert(format!("{command} {name} env {}", variable.trim_end_matches('=')));
            }
            for value in possible_values(description) {
                lines.insert(format!("{command} {name} value {value}"));
            }
            lines.insert(format!("{command} {name}"));
        }
    }
    lines.insert(command);
    lines
}

/// The items of a list such as `[aliases: --a, --b]`.
fn listed<'a>(description: &'a str, label: &str) -> Vec<&'a str> {
    let list = description.split_once(label).and_then(|(_, rest)| rest.split_once(']'));
    list.map(|(items, _)| items.split(", ").collect()).unwrap_or_default()
}

/// Clap prints values that have descriptions on lines of their own, as `- value: description`.
fn possible_values(description: &str) -> Vec<&str> {
    let Some((_, list)) = description.split_once("Possible values:") else {
        return listed(description, "[possible values: ");
    };
    list.lines()
        .filter_map(|line| line.strip_prefix("- ")?.split(':').next())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;

    const SHORT: &str = "Usage: a [OPTIONS]

Options:
  -o, --output <OUTPUT>  Format [env: OUTPUT=] [possible values: text, json]
      --on <PART>        Target [alias: --shard]
";

    const LONG: &str = "Usage: a [OPTIONS]

Options:
  -o, --output <FORMAT>
          Format

          Possible values:
          - text: For people
          - json

          [env: OUTPUT=]

      --shard <PART>
          Target, once called --on
";

    #[test]
    fn a_removed_flag_is_rejected_and_another_layout_is_not() {
        let [old, new] = [SHORT, LONG].map(|text| lines_of("a", &help::parse(text)));
        assert!(
            old.contains("a --output env OUTPUT") && old.contains("a -o value json"),
            "{old:?}"
        );
        assert_eq!(breaks(&old, &new), ["missing: a --on"]);
    }
}
