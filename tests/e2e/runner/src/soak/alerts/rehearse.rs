//! One rehearsal: silent, a fault, firing, the runbook's commands, resolved. Only then is the fault undone.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::evaluator::{Evaluator, Labels};
use super::list::Rehearsal;
use super::rules;
use super::runbook::{self, Runbook};
use crate::fault::{self, Injected};
use crate::soak::Round;
use crate::soak::customers::under_load;
use crate::stores::Stores;
use shop_dev::wait;

const LOAD: &[&str] = &["--for", "1h", "--until-eof", "--rate", "10", "--users", "20"];

/// All that a rehearsal goes by.
pub struct Script {
    rehearsal: &'static Rehearsal,
    rules: Vec<Value>,
    pub runbook: Runbook,
    /// Changes with rules, commands and fault.
    pub digest: u64,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Passed {
    /// After the fault.
    pub fired: Duration,
    /// After the mitigation began.
    pub resolved: Duration,
}

impl Script {
    pub fn read(checkout: &Path, rehearsal: &'static Rehearsal) -> Result<Script> {
        let rules = rules::shortened(&rules::all(checkout)?, rehearsal.alert)?;
        let runbook = Runbook::read(checkout, rehearsal.alert)?;
        let fault = std::fs::read(fault::script(checkout, &runbook.fault));
        let fault = fault.with_context(|| format!("there is no fault {}", runbook.fault))?;
        let mut hasher = DefaultHasher::new();
        (&rules, &runbook, fault).hash(&mut hasher);
        Ok(Script {
            rehearsal,
            rules,
            runbook,
            digest: hasher.finish(),
        })
    }

    pub fn alert(&self) -> &'static str {
        self.rehearsal.alert
    }

    /// The audit comes before the undoing, which may take away what the runbook has set up.
    pub(super) fn rehearse(&self, round: &Round<'_>) -> Result<Passed> {
        let mut mitigated = None;
        let mut chain = |_| {
            mitigated = Some(self.chain(round)?);
            Ok(vec![self.runbook.fault.clone()])
        };
        match self.rehearsal.under_load {
            true => under_load(round, LOAD, chain).map(drop)?,
            false => chain(Instant::now()).map(drop)?,
        }
        let (passed, fault) = mitigated.context("no customers came")?;
        fault.undo().map(|()| passed)
    }

    fn chain(&self, round: &Round<'_>) -> Result<(Passed, Injected)> {
        let about = Labels::from_iter(self.rehearsal.about.map(|(label, value)| (label.into(), value.into())));
        let start = |stores| Evaluator::start(round.place, stores, &self.rules, &round.log);
        let mut evaluator = start(Stores::find(&round.kube)?)?;
        until(round, "the alert is silent before the fault", || {
            evaluator.is_silent(&about)
        })?;

        let begun = Instant::now();
        let fault = Injected::new(round.place, &self.runbook.fault, &[], &round.log)?;
        let labels = until(round, "the alert fires", || evaluator.fires(&about))?;
        let fired = begun.elapsed();

        let labels = labels.into_iter().map(|(name, value)| (name.to_uppercase(), value));
        let variables: Labels = labels.chain(fault.facts.clone()).collect();
        self.diagnose(round, &variables)?;
        until(round, "the alert still fires", || evaluator.fires(&about))?;

        let begun = Instant::now();
        runbook::paste(round.place, &self.runbook.mitigation, &variables, &round.log)
            .context("the mitigation fails")?;
        // The mitigation may have replaced a store.
        let stores = until(round, "the stores run", || Stores::find(&round.kube))?;
        if stores != evaluator.stores {
            evaluator = start(stores)?;
        }
        // First, because an alert also ends while the pod that it is about restarts.
        round.wait_until_settled()?;
        until(round, "the alert resolves", || evaluator.is_silent(&about))?;
        let resolved = begun.elapsed();
        Ok((Passed { fired, resolved }, fault))
    }

    /// It may take a second look: the alert has come much sooner than it would, maybe before the logs.
    fn diagnose(&self, round: &Round<'_>, variables: &Labels) -> Result<()> {
        let clue = variables.get("CLUE").context("the fault tells no CLUE")?;
        wait::until_ok(
            "the diagnosis",
            Duration::from_secs(180),
            Duration::from_secs(15),
            || {
                let shown = runbook::paste(round.place, &self.runbook.diagnosis, variables, &round.log)?;
                ensure!(shown.contains(clue), "it does not show `{clue}`");
                Ok(())
            },
        )
    }
}

fn until<T>(round: &Round<'_>, what: &str, attempt: impl FnMut() -> Result<T>) -> Result<T> {
    let found = wait::until_ok(what, Duration::from_secs(480), Duration::from_secs(2), attempt)?;
    round.note(what).map(|()| found)
}
