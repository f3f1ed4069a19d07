//! This database's part when its shop goes back to a point. The operator orders `load POINT ID`, `switch POINT ID` or `discard`.
//! How far it has come is written in the comments of schemas, so a new primary goes on from there.

use super::beside::{self, ALL};
use super::repository::{Repository, explain};
use super::{agent, backup, read_if_there, restore, rows, sql};
use anyhow::{Context, Result};
use serde::Serialize;
use std::fs;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

const ORDER: &str = "/tmp/backup-order";

#[derive(Clone, Serialize)]
pub struct Report {
    order: String,
    /// The ID of what lies beside the data; empty while that is incomplete.
    loaded: Option<String>,
    /// That of the data in use.
    live: Option<String>,
    /// Of the switch to them.
    warning: Option<String>,
    problem: Option<(&'static str, String)>,
}

#[derive(Default)]
pub struct Worker {
    /// The last one that was begun.
    order: String,
    running: Option<(JoinHandle<Result<()>>, Instant)>,
    /// With when it is tried again.
    failure: Option<(anyhow::Error, Instant)>,
}

/// An empty one calls off what is under way.
pub fn take(order: &str) -> Result<()> {
    fs::write(format!("{ORDER}.new"), order)?;
    fs::rename(format!("{ORDER}.new"), ORDER)?;
    agent::wake()
}

fn order() -> String {
    read_if_there(ORDER).ok().flatten().unwrap_or_default()
}

impl Worker {
    pub fn has_ended(&self) -> bool {
        self.running.as_ref().is_some_and(|(it, _)| it.is_finished())
    }

    pub fn has_failed(&self) -> bool {
        self.failure.is_some()
    }

    pub fn look(&mut self, repository: &Repository) -> Result<Report> {
        if let Some((ended, begun)) = self.running.take_if(|(it, _)| it.is_finished()) {
            let pause = (begun.elapsed() * 2).clamp(Duration::from_secs(10), Duration::from_secs(3600));
            let outcome = ended.join().ok().context("a restore panicked")?;
            self.failure = outcome.err().map(|error| (error, Instant::now() + pause));
        }
        let script = "select json_build_array(
            (select coalesce(obj_description(oid, 'pg_namespace'), '') from pg_namespace where nspname = 'shop_restored'),
            obj_description(to_regnamespace('public'), 'pg_namespace'))";
        let [loaded, live]: [Option<String>; 2] = serde_json::from_str(&sql(repository.database(), &[], script)?)?;
        let mut comment = live.iter().flat_map(|it| it.splitn(2, ' ')).map(str::to_owned);
        let (live, warning, order) = (comment.next(), comment.next(), order());
        let step = next_step(&order, loaded.as_deref(), live.as_deref());
        if order != self.order || step.is_none() {
            self.failure = None;
        }
        let may_try = self.failure.as_ref().is_none_or(|(_, at)| *at < Instant::now());
        if let Some(step) = step.filter(|_| may_try && self.running.is_none()) {
            log!("INFO", "{order}: {step:?}");
            self.order.clone_from(&order);
            let order = order.clone();
            self.running = Some((std::thread::spawn(move || carry_out(step, &order)), Instant::now()));
        }
        let problem = self.failure.as_ref().map(|(error, _)| explain(error));
        Ok(Report {
            order,
            loaded,
            live,
            warning,
            problem,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Step {
    Load,
    Switch,
    Discard,
}

fn words(order: &str) -> [&str; 3] {
    let mut words = order.split(' ');
    std::array::from_fn(|_| words.next().unwrap_or_default())
}

fn next_step(order: &str, loaded: Option<&str>, live: Option<&str>) -> Option<Step> {
    match words(order) {
        ["discard", ..] => loaded.map(|_| Step::Discard),
        [.., id] if id.is_empty() || live == Some(id) => None,
        ["load" | "switch", _, id] if loaded != Some(id) => Some(Step::Load),
        ["switch", ..] => Some(Step::Switch),
        _ => None,
    }
}

fn carry_out(step: Step, ordered: &str) -> Result<()> {
    let (repository, [_, point, id]) = (backup()?.repository, words(ordered));
    match step {
        Step::Discard => beside::discard(&repository, ALL),
        Step::Load => beside::load(&repository, point, ALL, id, || order().ends_with(id)),
        Step::Switch => {
            let script = [
                "begin;\n",
                rows::BRING,
                include_str!("sql/switch.sql"),
                include_str!("sql/payments.sql"),
                include_str!("sql/accounts.sql"),
                restore::EVENTS,
                "commit",
            ];
            sql(repository.database(), &[("id", id), ("point", point)], &script.concat()).map(drop)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_complete_load_of_this_request_goes_live_and_only_once() {
        for (order, loaded, live, step) in [
            ("", Some("a"), None, None),
            ("load P a", None, Some("earlier"), Some(Step::Load)),
            ("load P a", Some("a"), None, None),
            ("switch P a", Some(""), None, Some(Step::Load)),
            ("switch P a", Some("earlier"), None, Some(Step::Load)),
            ("switch P a", Some("a"), None, Some(Step::Switch)),
            ("switch P a", None, Some("a"), None),
            ("switch", Some(""), None, None),
            ("discard", Some(""), None, Some(Step::Discard)),
        ] {
            assert_eq!(next_step(order, loaded, live), step, "{order}");
        }
    }
}
