//! The end of every scenario. Without faults, and with a user who does what the status asks for, the shop must reach its
//! spec and then stay as it is.

use crate::backup::POINT_NOT_FOUND;
use crate::cluster::STATEFUL_SET;
use crate::edits::{Edit, section};
use crate::events::Event;
use crate::invariants::{Checked, Violation, forbid};
use crate::planner::{Planned, names};
use crate::postgres::{database_of, shard_name};
use crate::world::{DATABASES, World};
use jiff::SignedDuration;
use shop_api::ShopDeploymentStatus;
use shop_api::condition::{READY, RECONCILING, RESTORED, STALLED};
use shop_api::moves::Layout;
use shop_contract::database::ORDERS;

const INVARIANT: &str = "the shop converges";
/// The number of waits and manual actions after which a shop must have converged.
const MOST_ROUNDS: u32 = 40;
/// The successive waits of a shop that makes no progress. They cover the rounds of a rotation and an undo window.
const WAITS: [SignedDuration; 2] = [SignedDuration::from_mins(3), SignedDuration::from_hours(25)];

fn reason<'a>(status: &'a ShopDeploymentStatus, condition: &str) -> &'a str {
    status.condition(condition).map_or("", |it| &it.reason)
}

fn describe(status: &ShopDeploymentStatus) -> String {
    let conditions = [STALLED, RECONCILING, READY]
        .into_iter()
        .filter_map(|it| status.condition(it));
    let conditions = conditions.map(|it| format!("{}: {} {}", it.kind, it.reason, it.message));
    let operations = status
        .operations
        .iter()
        .map(|it| format!("{} of {}: {}", it.kind, it.target, it.message));
    Vec::from_iter(conditions.chain(operations)).join("\n  ")
}

impl World {
    pub fn converge(&mut self) -> Checked {
        self.run_until_quiet()?;
        let mut waits = WAITS.iter();
        for _ in 0..MOST_ROUNDS {
            let (status, writes) = (self.status(), self.writes);
            if self.follow_advice(&status) {
                self.count("manual actions");
                self.run_until_quiet()?;
            } else if reason(&status, RECONCILING) == "Settled" && status.operations.is_empty() {
                self.check_spec_is_reached(&status)?;
                self.count("shops converged");
                return self.check_nothing_changes();
            } else if let Some(duration) = waits.next() {
                self.wait(*duration)?;
            } else if self.needs_a_decision(&status) {
                // The waits have shown that nothing changes any more.
                self.count("shops left to a person");
                return Ok(());
            } else {
                break;
            }
            if self.writes > writes {
                waits = WAITS.iter();
            }
        }
        Err(Violation::new(INVARIANT, describe(&self.status())))
    }

    /// Takes the manual action that the status names, and returns whether there was one.
    pub fn follow_advice(&mut self, status: &ShopDeploymentStatus) -> bool {
        let accepted = self.observe().accepted_spec.known().map(|it| it.spec.clone());
        let is_invalid = reason(status, STALLED) == "SpecInvalid";
        if let Some(spec) = accepted.filter(|it| is_invalid && *it != self.shop.spec) {
            self.record("the user goes back to the accepted spec".into());
            self.set_spec(spec);
            return true;
        }
        let refusal = status.condition(STALLED).map_or("", |it| &it.message);
        if refusal.contains("not created by this shop") || refusal.contains("left from an earlier shop") {
            self.record("the user deletes the claims that the status names".into());
            let before = self.cluster.claims.len();
            self.cluster
                .claims
                .retain(|_, it| !(it.is_foreign && refusal.contains(&it.stateful_set)));
            return self.cluster.claims.len() < before;
        }
        let is_held = status.operations.iter().any(|it| it.message.contains("moves.hold"));
        let has_refused_size = |it: &&str| refusal.starts_with(*it) && refusal.contains("storage.size");
        if let Some(database) = DATABASES.into_iter().find(has_refused_size) {
            self.happen(Event::Edit(Edit::Size(database, None)));
            return true;
        }
        let event = match reason(status, RESTORED) {
            _ if refusal.contains("Remove restoreTo") => Event::Edit(Edit::RestoreTo(None)),
            _ if self.shop.spec.suspend => Event::Edit(Edit::Suspend(false)),
            _ if is_held => Event::Edit(Edit::Hold(false)),
            "AwaitingConfirmation" => Event::ConfirmRestore,
            "PartlyRestored" => Event::RequestRestore,
            POINT_NOT_FOUND => Event::Edit(Edit::RestoreTo(None)),
            _ => return false,
        };
        let before = self.shop.clone();
        self.happen(event);
        self.shop != before
    }

    /// Whether the status asks for a decision that the simulated user cannot make.
    fn needs_a_decision(&self, status: &ShopDeploymentStatus) -> bool {
        let has_foreign_claims = self.cluster.claims.values().any(|it| it.is_foreign);
        let names_foreign_data = |message: &str| message.contains("tables that this move did not create");
        // A shop that was created with an invalid spec has no accepted spec to go back to.
        let has_never_run = reason(status, STALLED) == "SpecInvalid" && self.observe().accepted_spec.known().is_none();
        has_never_run || (has_foreign_claims && status.operations.iter().any(|it| names_foreign_data(&it.message)))
    }

    fn check_spec_is_reached(&mut self, status: &ShopDeploymentStatus) -> Checked {
        let is_current = status.version == self.inputs().release();
        let is_done = is_current && self.is_selling() && reason(status, READY) == "CheckoutSucceeds";
        forbid(INVARIANT, (!is_done).then(|| describe(status)))?;
        let mut spec = self.shop.spec.clone();
        for (database, _) in self.shop.spec.postgres.databases() {
            let Some(serving) = self.truth.serving.get(database) else {
                return Err(Violation::new(
                    INVARIANT,
                    format!("nothing was transferred into {database}"),
                ));
            };
            let running = self.shards_of(database);
            let differs = running.len() != serving.len() || running.iter().any(|it| !serving.contains(it));
            forbid(
                INVARIANT,
                differs.then(|| format!("{running:?} run, but {serving:?} have the data")),
            )?;
            let set = self.cluster.get(STATEFUL_SET, &serving[0]).expect("it runs");
            let layout = set.body["metadata"]["annotations"][names::LAYOUT_ANNOTATION].as_str();
            let revision = layout
                .and_then(|it| serde_json::from_str::<Layout>(it).ok())
                .map_or(0, |it| it.revision);
            let shards = spec.postgres.shards_of(database);
            let written = section(&mut spec, database);
            let fields = [
                ("shards", shards, serving.len() as u16),
                ("revision", written.revision, revision),
                ("replicas", written.replicas, self.standbys(&serving[0]).len() as u16),
            ];
            for (field, wanted, found) in fields {
                let wanted = wanted.filter(|it| *it != found);
                forbid(
                    INVARIANT,
                    wanted.map(|it| format!("{database}.{field} is {found} instead of {it}")),
                )?;
            }
        }
        let map = self.observe().shard_map.known().cloned();
        let mapped = Vec::from_iter(
            map.iter()
                .flat_map(|it| &it.shards)
                .map(|it| shard_name(ORDERS, it.index)),
        );
        let differs = mapped != self.truth.serving[ORDERS];
        forbid(
            INVARIANT,
            differs.then(|| format!("the shard map sends customers to {mapped:?}")),
        )?;
        let mut claims = self.cluster.claims.iter().filter(|(_, it)| !it.is_foreign);
        let left = claims.find(|(_, it)| {
            database_of(&it.stateful_set).is_some() && self.cluster.get(STATEFUL_SET, &it.stateful_set).is_none()
        });
        forbid(INVARIANT, left.map(|(name, _)| format!("{name} is left behind")))
    }

    /// Even a new operator process, which remembers nothing, must find nothing to change.
    fn check_nothing_changes(&mut self) -> Checked {
        let writes = self.writes;
        self.happen(Event::RestartOperator);
        self.run_until_quiet()?;
        let (planned, _) = self.decide(&self.observe())?;
        let mut tasks = planned.iter().flat_map(|Planned { plan, .. }| &plan.tasks);
        let disruption = tasks.find_map(|it| Some(it.disruption()?.description));
        let written = (self.writes > writes).then(|| format!("the operator has made {} changes", self.writes - writes));
        forbid("a converged shop stays as it is", written.or(disruption))
    }
}
