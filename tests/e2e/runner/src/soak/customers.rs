//! Customers who order while something happens to the shop, and the audit of what they were told. In: what happens.
//! Out: what it was, and the longest time in which customers of a shard could not buy.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context, Result, bail, ensure};
use jiff::Timestamp;
use serde_json::Value;

use super::Round;
use crate::commands::load;
use shop_dev::command;
use shop_dev::kube::Kube;
use shop_dev::shop::demo::{NAME, NAMESPACE};
use shop_dev::wait;

/// Until nothing is under way any more, on a busy machine. A broker that has restarted can keep a delayed event for 180 s
/// before it forwards the event again; see docs/decisions/queue-replicas.md.
const SETTLED_WITHIN: &str = "300s";

/// How services and RabbitMQ mark a line that is worth reading.
const COMPLAINTS: &[&str] = &["\"WARN\"", "\"ERROR\"", "[warning]", "[error]"];

/// What happened to the shop, and what customers noticed of it.
pub struct Impact {
    /// What happened.
    pub what: String,
    /// The longest time in which somebody wanted to buy and nobody could, in seconds; infinite when nobody ever could.
    pub pause: f64,
    /// When it began.
    pub from: Timestamp,
    /// Requests without an answer or with one that blames the shop.
    pub failed: u64,
    /// Their steps and answers.
    pub failures: Vec<String>,
    /// When the last of them was due.
    pub last_failure: Option<Timestamp>,
}

/// `arguments` are those of `shop-load load`; with `--until-eof` customers come as long as `happen` takes.
pub(super) fn under_load(
    round: &Round<'_>,
    arguments: &[&str],
    happen: impl FnOnce(Instant) -> Result<Vec<String>>,
) -> Result<Impact> {
    let program = load::program(round.place)?;
    let mut load = ready(round, &program)?;
    load.args(["load", "--output", "json", "--seed", &round.seed.to_string()]);
    load.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
    load.stderr(command::open_log(&round.log)?);
    let since = SystemTime::now();
    let running = load.spawn().context("cannot start shop-load")?;
    let happened = until_first_order(round, since).and_then(|()| happen(Instant::now()));
    // Closes its input before it waits.
    let ended = running.wait_with_output()?;
    let report = String::from_utf8_lossy(&ended.stdout);
    round.note(&report)?;
    let what = happened?.join(", ");
    ensure!(
        ended.status.success(),
        "the load did not run to its end ({})",
        ended.status
    );
    let mut audit = ready(round, &program)?;
    if command::logged(audit.args(["audit", "--wait", SETTLED_WITHIN]), &round.log).is_err() {
        round.note(&complaints(&round.kube).unwrap_or_else(|error| format!("{error:#}")))?;
        bail!("orders, stock and payments do not agree after {what}");
    }
    impact(what, &report)
}

/// What each service and each RabbitMQ node complained of last while everything should have settled.
fn complaints(kube: &Kube) -> Result<String> {
    let labels = format!("app.kubernetes.io/instance={NAME},app.kubernetes.io/component in (service,rabbitmq)");
    let since = format!("--since={SETTLED_WITHIN}");
    let logs = [
        "logs",
        "-l",
        &labels,
        "--prefix",
        &since,
        "--tail=-1",
        "--max-log-requests=100",
    ];
    let logs = kube.run(&[&["-n", NAMESPACE][..], &logs].concat())?;
    let mut last = BTreeMap::new();
    for line in logs
        .lines()
        .filter(|line| COMPLAINTS.iter().any(|word| line.contains(word)))
    {
        if let Some((pod, text)) = line.split_once(' ') {
            last.insert(pod, text.chars().take(400).collect::<String>());
        }
    }
    let lines = last.iter().map(|(pod, text)| format!("{pod} {text}"));
    Ok(lines.collect::<Vec<_>>().join("\n"))
}

fn impact(what: String, report: &str) -> Result<Impact> {
    let report: Value = serde_json::from_str(report).context("the report of shop-load is not JSON")?;
    let pause = &report["pause"];
    let failures = failures(&report);
    let steps = report["steps"].as_array().into_iter().flatten();
    Ok(Impact {
        what,
        last_failure: steps
            .filter_map(|step| step["last_failure"].as_str()?.parse().ok())
            .max(),
        pause: pause["seconds"].as_f64().unwrap_or(f64::INFINITY),
        from: pause["from"].as_str().map(str::parse).transpose()?.unwrap_or_default(),
        failed: failures.values().sum(),
        failures: failures.into_keys().collect(),
    })
}

fn failures(report: &Value) -> BTreeMap<String, u64> {
    let mut failures = BTreeMap::new();
    for step in report["steps"].as_array().into_iter().flatten() {
        for (answer, count) in step["answers"].as_object().into_iter().flatten() {
            if answer.starts_with('5') || answer == "lost" {
                let name = step["step"].as_str().unwrap_or_default();
                failures.insert(format!("{name} {answer}"), count.as_u64().unwrap_or_default());
            }
        }
    }
    failures
}

impl Impact {
    /// For the round's line.
    pub fn line(&self) -> String {
        let Impact {
            what, pause, failed, ..
        } = self;
        let which = match self.failures.len() {
            1..=3 => format!(": {}", self.failures.join(", ")),
            _ => String::new(),
        };
        format!(
            "orders, stock and payments are consistent after {what} \
             (longest pause {pause:.1} s, {failed} requests failed{which})"
        )
    }
}

/// Waits until somebody has bought: what happens before that would hit nobody.
fn until_first_order(round: &Round<'_>, since: SystemTime) -> Result<()> {
    let (limit, pause) = (Duration::from_secs(120), Duration::from_millis(500));
    wait::until_ok("the first order", limit, pause, || {
        let logs = std::fs::read_dir(load::folder(round.place))?;
        let sold = logs.flatten().any(|log| has_sold(&log.path(), since));
        ensure!(sold, "nobody has bought yet");
        Ok(())
    })
}

fn has_sold(log: &Path, since: SystemTime) -> bool {
    let written = std::fs::metadata(log).and_then(|about| about.modified());
    let sold = |text: String| text.contains(r#""event":"acknowledged""#);
    written.is_ok_and(|written| written >= since) && std::fs::read_to_string(log).is_ok_and(sold)
}

/// The command, once every database has a primary whose address it can be told.
fn ready(round: &Round<'_>, program: &Path) -> Result<Command> {
    let (limit, pause) = (Duration::from_secs(120), Duration::from_secs(1));
    wait::until_ok("every primary", limit, pause, || {
        load::command(round.place, &round.kube, program)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shop_in_which_nobody_bought_was_down_all_the_while() {
        let of = |report: &str| impact("a drain".into(), report).unwrap();
        let answers =
            r#"{"step": "buy", "answers": {"ok": 7, "409 out_of_stock": 1, "503 unavailable": 2, "lost": 1}}"#;
        let pause = r#"{"seconds": 2.14, "from": "2026-01-01T10:00:01Z"}"#;
        let short = of(&format!(r#"{{"pause": {pause}, "steps": [{answers}]}}"#));
        assert_eq!(
            short.line(),
            "orders, stock and payments are consistent after a drain (longest pause 2.1 s, 3 requests failed: \
             buy 503 unavailable, buy lost)"
        );
        assert!(of(r#"{"pause": null}"#).pause > 1e9);
    }
}
