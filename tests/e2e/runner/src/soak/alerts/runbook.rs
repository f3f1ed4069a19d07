//! A page of runbooks/: the fault that rehearses it, and the commands that a person would paste.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::fault;
use shop_dev::place::Place;
use shop_dev::{command, user};

#[derive(Debug, Hash)]
pub struct Runbook {
    pub fault: String,
    pub diagnosis: String,
    /// Of the mitigation that is rehearsed.
    pub heading: String,
    pub mitigation: String,
}

impl Runbook {
    pub fn read(checkout: &Path, alert: &str) -> Result<Runbook> {
        let file = format!("runbooks/{alert}.md");
        let page = std::fs::read_to_string(checkout.join(&file)).with_context(|| format!("cannot read {file}"))?;
        Runbook::parse(&page).context(file)
    }

    fn parse(page: &str) -> Result<Runbook> {
        let rehearsal = section(page, "## Rehearsal")?;
        let item = |start: &str| {
            let found = rehearsal.lines().find_map(|line| line.strip_prefix(start));
            found.with_context(|| format!("no line under Rehearsal begins with `{start}`"))
        };
        let heading = item("- Mitigation: ")?;
        Ok(Runbook {
            fault: item("- Fault: [")?
                .chars()
                .take_while(|character| *character != ']')
                .collect(),
            diagnosis: commands(page, "## Diagnosis")?,
            heading: heading.into(),
            mitigation: commands(page, &format!("### {heading}"))?,
        })
    }
}

fn section<'a>(page: &'a str, heading: &str) -> Result<&'a str> {
    let (_, rest) = page
        .split_once(&format!("\n{heading}\n"))
        .with_context(|| format!("no heading `{heading}`"))?;
    Ok(rest.split_once("\n##").map_or(rest, |(section, _)| section))
}

fn commands(page: &str, heading: &str) -> Result<String> {
    let blocks = section(page, heading)?.split("```").skip(1).step_by(2);
    let commands: String = blocks.filter_map(|block| Some(block.split_once('\n')?.1)).collect();
    ensure!(!commands.is_empty(), "no commands under `{heading}`");
    Ok(commands)
}

/// Every command has to succeed. Returns what they printed.
pub fn paste(place: &Place, commands: &str, variables: &BTreeMap<String, String>, log: &Path) -> Result<String> {
    let folder = tempfile::tempdir()?;
    user::chown(folder.path())?;
    let mut shell = user::command("timeout");
    shell.args(["--foreground", "10m", "bash", "-xeuo", "pipefail", "-c", commands]);
    shell
        .envs(fault::environment(place))
        .envs(variables)
        .current_dir(&folder);
    let done = shell
        .stderr(command::open_log(log)?)
        .output()
        .context("cannot start bash")?;
    std::io::Write::write_all(&mut command::open_log(log)?, &done.stdout)?;
    ensure!(done.status.success(), "a command failed ({})", done.status);
    Ok(String::from_utf8_lossy(&done.stdout).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_of_the_diagnosis_is_read_and_one_mitigation() {
        let page = "# A\n## Diagnosis\n```sh\na\n```\nthen `b`\n```\nc\n```\n## Mitigation\n### One\n```sh\nd\n```\n\
                    ### Two\n```sh\ne\n```\n## Rehearsal\n- Fault: [f](f.sh)\n- Mitigation: One\n";
        let read = Runbook::parse(page).unwrap();
        assert_eq!([read.fault, read.diagnosis, read.mitigation], ["f", "a\nc\n", "d\n"]);
    }
}
