//! Linters and type checkers for new shell, Python, JavaScript, TypeScript, Go and Lua files. See tests/lint/README.md.
//! Each linter must first reject a bad example, so that one which finds nothing is noticed even without new files.

mod files;
mod linters;

use anyhow::{Context, Result};

use self::files::{Language, Source};
use self::linters::{Linter, Linters};
use shop_dev::failure::Failure;
use shop_dev::place::Place;
use shop_dev::screen::Step;
use shop_dev::user;

struct Example {
    linter: Linter,
    file: &'static str,
    text: &'static str,
    /// What the rejection must contain.
    rule: &'static str,
}

const EXAMPLES: &[Example] = &[
    Example {
        linter: Linter::Shellcheck,
        file: "unquoted.sh",
        text: "#!/bin/sh\necho $1\n",
        rule: "SC2086",
    },
    Example {
        linter: Linter::Ruff,
        file: "unused.py",
        text: "import os\n",
        rule: "F401",
    },
    Example {
        linter: Linter::Mypy,
        file: "untyped.py",
        text: "def same(value):\n    return value\n",
        rule: "no-untyped-def",
    },
    Example {
        linter: Linter::Eslint,
        file: "undefined.js",
        text: "missing();\n",
        rule: "no-undef",
    },
    Example {
        linter: Linter::Eslint,
        file: "any.ts",
        text: "export const value: any = 1;\n",
        rule: "@typescript-eslint/no-explicit-any",
    },
    Example {
        linter: Linter::Gofmt,
        file: "spaces.go",
        text: "package  example\n",
        rule: linters::UNFORMATTED,
    },
    Example {
        linter: Linter::GoVet,
        file: "assign.go",
        text: "package example\n\nfunc same(n int) int {\n\tn = n\n\treturn n\n}\n",
        rule: "self-assignment",
    },
    Example {
        linter: Linter::Luacheck,
        file: "undefined.lua",
        text: "return missing\n",
        rule: "W113",
    },
];

pub fn check(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let sources = files::new_sources(&place.checkout, &place.cache)?;
    refuse_unchecked_languages(&sources)?;
    let linters = Linters::ensure(place, step)?;
    step.say("bad examples");
    require_rejections(&linters)?;
    let mut findings = Vec::new();
    for linter in Linter::ALL {
        let files: Vec<&str> = sources
            .iter()
            .filter(|source| linter.applies_to(source))
            .map(|source| source.path.as_str())
            .collect();
        if !files.is_empty() {
            step.say(linter.name());
            let found = linters.findings(linter, &place.checkout, &files)?;
            findings.extend(found.iter().map(|line| format!("{}: {line}", linter.name())));
        }
    }
    if !findings.is_empty() {
        let failure = Failure::new("the linters found problems in new files");
        return Err(findings.into_iter().fold(failure, Failure::detail).into());
    }
    step.say("licences");
    let (files, examples, licences) = (
        sources.len(),
        EXAMPLES.len(),
        shop_dev::release::licences::check(place)?,
    );
    let summary = format!("{files} new files, {examples} bad examples rejected, {licences} licences");
    Ok(((), summary))
}

fn refuse_unchecked_languages(sources: &[Source]) -> Result<()> {
    let unchecked: Vec<&str> = sources
        .iter()
        .filter(|source| source.language == Language::Unchecked)
        .map(|source| source.path.as_str())
        .collect();
    if unchecked.is_empty() {
        return Ok(());
    }
    let failure = Failure::new("new production logic is written in Rust; Java, Erlang and C have no checker here");
    Err(unchecked.into_iter().fold(failure, Failure::detail).into())
}

fn require_rejections(linters: &Linters) -> Result<()> {
    let temporary = tempfile::tempdir().context("cannot create a folder for the bad examples")?;
    let folder = temporary.path();
    user::chown(folder)?;
    user::write_private(&folder.join("go.mod"), b"module example\n\ngo 1.21\n")?;
    for example in EXAMPLES {
        user::write_private(&folder.join(example.file), example.text.as_bytes())?;
        let found = linters.findings(example.linter, folder, &[example.file])?;
        if !found.iter().any(|line| line.contains(example.rule)) {
            let failure = Failure::new(format!(
                "{} did not reject the bad example {} with \"{}\"",
                example.linter.name(),
                example.file,
                example.rule
            ));
            return Err(found.into_iter().fold(failure, Failure::detail).into());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_linter_has_a_bad_example() {
        for linter in Linter::ALL {
            assert!(EXAMPLES.iter().any(|example| example.linter == linter), "{linter:?}");
        }
    }

    #[test]
    fn a_new_file_in_a_language_without_a_checker_is_refused() {
        let source = |path: &str, language| Source {
            path: path.to_string(),
            language,
        };
        let sources = [source("a.go", Language::Go), source("B.java", Language::Unchecked)];
        refuse_unchecked_languages(&sources[..1]).unwrap();
        let error = refuse_unchecked_languages(&sources).unwrap_err();
        assert!(error.to_string().contains("Rust"));
        assert_eq!(error.downcast_ref::<Failure>().unwrap().details, ["B.java"]);
    }
}
