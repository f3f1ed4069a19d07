//! One reconcile, with the steps of operator/controller/src/reconcile.rs around the real planner.

use crate::invariants::{Checked, Violation};
use crate::planner::{
    Images, Inputs, Observed, Outcome, Planned, Prices, Refused, Running, SyntheticOrder, TaskOutcome, decide, report,
};
use crate::world::World;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// What the operator's process loses when it restarts.
#[derive(Clone, Default)]
pub struct Memory {
    pub done: BTreeMap<String, TaskOutcome>,
    pub synthetic_order: Option<SyntheticOrder>,
    /// The generation of the synthetic order in the latest plan.
    pub repeats_order: Option<i64>,
    pub last_seen: Option<Observed>,
}

/// It strikes the next reconcile that writes an object. Bit `n % 8` of a number makes write `n` fail.
#[derive(Clone, Copy, Debug)]
pub enum Interruption {
    FailedWrites(u8),
    CrashWhileApplying(u8),
    CrashBeforeStatus,
}

impl World {
    pub fn inputs(&self) -> Inputs {
        static PRICES: LazyLock<Result<Prices, String>> = LazyLock::new(Prices::built_in);
        Inputs {
            images: Images::named(|name| format!("registry.example/{name}:{}", self.release)),
            image_pull_secrets: Vec::new(),
            version: format!("0.{}.0", self.release),
            operator_namespace: "shop-system".into(),
            region: self.region.map(Into::into),
            prices: PRICES.clone(),
            now: self.now,
        }
    }

    /// The plan that the shop is run by, and why its present spec is refused.
    pub fn decide(&self, seen: &Observed) -> Result<(Option<Planned>, Option<Refused>), Violation> {
        let inputs = self.inputs();
        let plan = |shop: &shop_api::ShopDeployment| {
            let valid = match decide::validated(shop, &inputs, seen) {
                Ok(valid) => valid,
                Err(refused) => return Ok(Err(refused)),
            };
            let checked = decide::planned(valid, seen).and_then(|planned| decide::checked(planned, seen));
            let violation = |refused: Refused| Violation::new("every plan passes its check", refused.to_string());
            checked.map(Ok).map_err(violation)
        };
        let refused = match plan(&self.shop)? {
            Ok(planned) => return Ok((Some(planned), None)),
            Err(refused) => refused,
        };
        let earlier = decide::with_accepted_spec(&self.shop, seen);
        let planned = earlier.as_ref().map(plan).transpose()?.and_then(Result::ok);
        Ok((planned, Some(refused)))
    }

    pub fn reconcile(&mut self) -> Checked {
        self.count("reconciles");
        // The first poll of a new process causes another reconcile.
        self.has_changed |= self.memory.last_seen.is_none();
        let seen = self.observe_with_faults();
        let (planned, refused) = self.decide(&seen)?;

        let (mut trouble, mut crashes) = (None, false);
        self.memory.repeats_order = None;
        if let Some(planned) = &planned {
            self.check_plan(planned, &seen)?;
            let (interruption, writes) = (self.faults.interruption, self.writes);
            let failing = match interruption {
                Some(Interruption::FailedWrites(bits) | Interruption::CrashWhileApplying(bits)) => bits,
                Some(Interruption::CrashBeforeStatus) | None => 0,
            };
            let is_applied = self.apply(planned, failing)?;
            let strikes = interruption.filter(|_| !is_applied || (failing == 0 && self.writes > writes));
            if strikes.is_some() {
                self.record(format!("the reconcile is interrupted: {strikes:?}"));
                self.count("reconciles interrupted");
                self.faults.interruption = None;
            }
            if !matches!(strikes, Some(Interruption::CrashWhileApplying(_))) {
                self.execute(planned, &seen)?;
            }
            crashes = strikes.is_some_and(|it| !matches!(it, Interruption::FailedWrites(_)));
            trouble = (!is_applied).then_some("the API server did not answer");
        }
        if crashes {
            self.memory = Memory::default();
            return Ok(());
        }
        let running = planned.as_ref().map(|Planned { shop, plan }| Running {
            shop,
            plan,
            trouble,
            refusal: None,
        });
        let refused = refused.as_ref();
        self.write_status(Outcome { refused, running }, &seen);
        self.memory.last_seen = Some(seen);
        for remaining in [&mut self.faults.stale, &mut self.faults.unknown] {
            self.has_changed |= !remaining.is_empty();
            remaining.values_mut().for_each(|reconciles| *reconciles -= 1);
            remaining.retain(|_, reconciles| *reconciles > 0);
        }
        Ok(())
    }

    fn write_status(&mut self, outcome: Outcome<'_>, seen: &Observed) {
        let status = report(&self.shop, outcome, seen, self.now);
        let before = self.shop.status.replace(status.clone()).unwrap_or_default();
        self.has_changed |= status != before;
        if status.message != before.message {
            self.record(format!("status: {:.200}", status.message));
        }
        let is_done = |it: &Option<shop_api::backup::RestoreStatus>| {
            it.as_ref().is_some_and(|it| it.phase == shop_api::backup::Phase::Done)
        };
        if is_done(&status.restore) && !is_done(&before.restore) {
            self.count("restores finished");
        }
        if before.upgrading_to.is_some() && status.upgrading_to.is_none() {
            self.count("upgrades finished");
        }
        if status.operations.len() > 1 && before.operations.len() <= 1 {
            self.count("operations overlapped");
        }
    }
}
