//! Runs a binary of the workspace with `--help`, and parses what clap prints.

use anyhow::{Context, Result, ensure};
use std::process::{Command, Output, Stdio};

/// Clap indents the name of an option by at most this much, and its description by more.
const NAME_INDENT: usize = 6;

/// The help of one command.
#[derive(Debug, Default)]
pub struct Help {
    /// The subcommands that lead to it; empty for the binary itself.
    pub words: Vec<String>,
    pub about: String,
    pub usage: String,
    pub subcommands: Vec<Entry>,
    /// Options and positional arguments.
    pub arguments: Vec<Entry>,
    /// Any other text, such as exit codes or examples.
    pub notes: String,
}

#[derive(Debug, PartialEq)]
pub struct Entry {
    /// Such as `status`, `-f, --file <FILE>` or `[SHOP]`.
    pub name: String,
    pub description: String,
}

/// Call it only for a binary that does nothing but print when it gets `--help`.
pub fn run(binary: &str, words: &[String]) -> Result<Output> {
    // Cargo puts the binaries in target/<profile>, and the test executable somewhere below it.
    let executable = std::env::current_exe()?;
    let mut candidates = executable.ancestors().skip(1).map(|directory| directory.join(binary));
    let path = candidates.find(|path| path.is_file()).with_context(|| {
        format!("{binary} is missing: run `cargo build --workspace --bins` first, with the same profile as the tests")
    })?;
    // Clap would print the values of environment variables, and wrap long lines.
    Command::new(&path)
        .args(words)
        .arg("--help")
        .env_clear()
        .env("COLUMNS", "10000")
        .stdin(Stdio::null())
        .output()
        .with_context(|| format!("cannot run {}", path.display()))
}

/// The help of a binary, followed by that of all its subcommands, depth first.
pub fn walk(binary: &str) -> Result<Vec<Help>> {
    let mut all = Vec::new();
    let mut pending: Vec<Vec<String>> = vec![Vec::new()];
    while let Some(words) = pending.pop() {
        let output = run(binary, &words)?;
        let mut help = parse(&String::from_utf8_lossy(&output.stdout));
        ensure!(
            output.status.success() && !help.usage.is_empty(),
            "`{binary} {} --help` printed no help: {}",
            words.join(" "),
            String::from_utf8_lossy(&output.stderr)
        );
        for subcommand in help.subcommands.iter().rev() {
            let mut longer = words.clone();
            longer.push(subcommand.name.clone());
            pending.push(longer);
        }
        help.words = words;
        all.push(help);
    }
    Ok(all)
}

pub fn parse(text: &str) -> Help {
    let mut help = Help::default();
    let Some((about, rest)) = text.split_once("Usage: ") else {
        return help;
    };
    let (usage, rest) = rest.split_once("\n\n").unwrap_or((rest, ""));
    help.about = about.trim().to_owned();
    help.usage = Vec::from_iter(usage.lines().map(str::trim)).join("\n");
    for (heading, body) in sections(rest) {
        if heading == "Commands:" {
            help.subcommands = entries(&body);
            help.subcommands.retain(|entry| entry.name != "help");
        } else if body
            .first()
            .is_some_and(|line| line.trim_start().starts_with(['-', '<', '[']))
        {
            help.arguments.extend(entries(&body));
        } else {
            for line in std::iter::once(heading).chain(body) {
                help.notes.push_str(line);
                help.notes.push('\n');
            }
        }
    }
    help
}

/// Each line without indentation, with the indented lines after it.
fn sections(text: &str) -> Vec<(&str, Vec<&str>)> {
    let mut all: Vec<(&str, Vec<&str>)> = Vec::new();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        if !line.starts_with(' ') {
            all.push((line, Vec::new()));
        } else if let Some((_, body)) = all.last_mut() {
            body.push(line);
        }
    }
    all
}

fn entries(body: &[&str]) -> Vec<Entry> {
    let mut all: Vec<Entry> = Vec::new();
    for line in body {
        let (indent, line) = (line.len() - line.trim_start().len(), line.trim());
        if indent <= NAME_INDENT {
            let (name, description) = line.split_once("  ").unwrap_or((line, ""));
            all.push(Entry {
                name: name.to_owned(),
                description: description.trim().to_owned(),
            });
        } else if let Some(entry) = all.last_mut() {
            if !entry.description.is_empty() {
                entry.description.push('\n');
            }
            entry.description.push_str(line);
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_absent_binary_is_reported_with_the_way_to_build_it() {
        let error = run("no-such-binary", &[]).unwrap_err();
        assert!(error.to_string().contains("cargo build --workspace --bins"), "{error}");
    }

    #[test]
    fn an_example_is_not_taken_for_a_subcommand() {
        let help =
            parse("Sells\n\nUsage: a <COMMAND>\n\nCommands:\n  up    Start\n  help  Help\n\nExamples:\n  a up\n");
        assert_eq!(
            Vec::from_iter(help.subcommands.iter().map(|it| it.name.as_str())),
            ["up"]
        );
        assert_eq!((help.about.as_str(), help.usage.as_str()), ("Sells", "a <COMMAND>"));
        assert_eq!(help.notes, "Examples:\n  a up\n");
    }
}
