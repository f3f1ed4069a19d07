//! The steps of a run: steady state, fault, restore, recovery, audit.

use super::customers::{Audit, Customers};
use super::history::Failure;
use super::journal::Journal;
use super::verdict::Findings;
use super::witnesses::Witnesses;
use crate::fault::Fault;
use crate::region::{self, Recovery};
use crate::victim::{self, Victim};
use crate::world::{Access, World};
use crate::{Context, duration, seconds};
use anyhow::{Context as _, Result, anyhow, ensure};
use jiff::Timestamp;
use shop_api::condition::{READY, REGION_INACTIVE};
use shop_api::drill::{Action, FailoverDrillSpec, Measured};
use shop_api::region::RegionPhase;
use shop_plan::pod;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

const TICK: Duration = Duration::from_millis(100);
const STALLED_AFTER: Duration = Duration::from_secs(3);
/// Orders in each shard before the fault: the first ones open connections.
const WARM_UP: usize = 4;
const STEADY_WITHIN: Duration = Duration::from_secs(30);
/// By the timeline, beyond the time between two orders.
const NOTICED_AFTER: Duration = Duration::from_secs(1);
const LOOK_EVERY: Duration = Duration::from_secs(5);
/// With the longest `stop.maxDuration`, less than the ten minutes for which a shop keeps synthetic orders.
const BOOKS_WITHIN: Duration = Duration::from_secs(90);

pub struct Experiment<'a> {
    context: &'a Context,
    journal: &'a Arc<Journal>,
    spec: &'a FailoverDrillSpec,
    victim: &'a Victim,
    before: World,
    access: Access,
    customers: Arc<Customers>,
    /// `None` once the measurement has ended.
    ordering: Option<AbortOnDropHandle<()>>,
    witnesses: Witnesses,
    /// Who has had no success, as the timeline says, since when.
    silent: BTreeMap<String, Duration>,
    promotions: usize,
    has_struck: bool,
    pub findings: Findings,
    pub lost: Vec<Uuid>,
}

impl<'a> Experiment<'a> {
    /// Up to the moment of the fault. An error is the reason for a refusal.
    pub async fn prepare(
        context: &'a Context,
        journal: &'a Arc<Journal>,
        spec: &'a FailoverDrillSpec,
        world: &World,
        victim: &'a Victim,
    ) -> Result<(Self, Fault)> {
        let access = world.access(context).await?;
        let loses_region = victim.action == Action::RegionLoss;
        let other_gateway = loses_region.then(|| region::other_gateway(world)).transpose()?;
        let customers = Customers::log_in(journal, world, &access, other_gateway).await;
        let customers = Arc::new(customers.context("the drill's test customers cannot log in")?);
        let fault = Fault::prepare(context, victim, duration(&spec.target.duration)).await?;
        let ordering = tokio::spawn(customers.clone().order(spec.orders_per_second));
        let ordering = Some(AbortOnDropHandle::new(ordering));
        let mut witnesses = Witnesses::default();
        if let Some(shard) = &victim.shard {
            witnesses.follow(journal, &shard.name, world, &access);
        }
        journal.note(format!(
            "placing orders in every shard, {} per second",
            spec.orders_per_second
        ));
        let begun = Instant::now();
        while let Some(lack) = unsteady(journal, loses_region) {
            ensure!(begun.elapsed() < STEADY_WITHIN, lack);
            sleep(TICK).await;
        }
        // All that has taken time.
        let mut before = World::read(context, &world.namespace, &world.name).await?;
        before.add_zones(context, spec.target.action).await?;
        let now = Victim::of(&spec.target, journal.run().number, &before)?;
        ensure!(
            now.uids() == victim.uids(),
            "the target pods have changed since the run started"
        );
        journal.note(format!(
            "guards passed: {}",
            victim::guards(spec, victim, &before, Timestamp::now())?
        ));
        let (silent, promotions, findings, lost) = Default::default();
        let experiment = Self {
            context,
            journal,
            spec,
            victim,
            before,
            access,
            customers,
            ordering,
            witnesses,
            silent,
            promotions,
            has_struck: false,
            findings,
            lost,
        };
        Ok((experiment, fault))
    }

    /// Returns when the fault is to be taken back.
    pub async fn endure(&mut self, fault: &mut Fault) -> Result<()> {
        self.journal.note(self.victim.words());
        let begun = Instant::now();
        let struck = fault
            .strike(self.context, self.victim, &self.before, &self.access)
            .await;
        struck.context("the fault was not injected")?;
        self.has_struck = true;
        let lasts = duration(&self.spec.target.duration);
        while self.victim.action.is_lasting() && begun.elapsed() < lasts && self.ordering.is_some() {
            ensure!(!fault.has_ended(), "the fault has ended before its time");
            self.tick().await;
        }
        Ok(())
    }

    /// Customers go on until the shop has again all that it had: a member that comes back can do harm too.
    pub async fn recover(&mut self, struck: Duration) {
        let (restored, limit) = (self.journal.now(), duration(&self.spec.stop.max_duration));
        let earliest = struck + duration(&self.spec.target.duration);
        let earliest = if self.victim.action.is_lasting() {
            restored
        } else {
            earliest
        };
        let killed = Vec::from_iter(
            self.victim
                .uids()
                .into_iter()
                .filter(|_| self.victim.action == Action::NodeKill && self.has_struck),
        );
        let mut is_whole = false;
        loop {
            let looked = Instant::now();
            while looked.elapsed() < LOOK_EVERY {
                self.tick().await;
            }
            let lack = self
                .lack(&killed)
                .await
                .unwrap_or_else(|error| Some(format!("{error:#}")));
            if !std::mem::replace(&mut is_whole, lack.is_none()) && is_whole {
                self.journal.detail(self.journal.now(), "the shop has recovered".into());
            }
            match lack {
                None if self.journal.now() >= earliest => break,
                Some(lack) if self.journal.now() > struck + limit => {
                    self.findings
                        .failures
                        .push(format!("not recovered within {}: {lack}", self.spec.stop.max_duration));
                    break;
                }
                _ => {}
            }
        }
        if self.ordering.is_some() {
            self.stop_measuring();
            self.findings.outage = self.journal.history().longest_outage(struck, self.journal.now());
        }
    }

    fn stop_measuring(&mut self) {
        (self.ordering, self.witnesses, self.silent) = Default::default();
    }

    async fn lack(&mut self, killed: &[&str]) -> Result<Option<String>> {
        let world = World::read(self.context, &self.before.namespace, &self.before.name).await?;
        self.customers.find_gateways(&world)?;
        if self.victim.action.hits_region() {
            let (list, text) = match region::recovery(self.victim.action, &self.before, &world)? {
                Recovery::Pending(lack) => return Ok(Some(lack)),
                Recovery::Done => (&mut self.findings.doubts, None),
                Recovery::Failed(text) => (&mut self.findings.failures, Some(text)),
                Recovery::Unaffected(text) => (&mut self.findings.doubts, Some(text)),
            };
            let text = text.filter(|text| self.has_struck && !list.contains(text));
            // A region that is no longer active has other pods than before.
            let is_replaced = world
                .status
                .region
                .as_ref()
                .is_some_and(|it| it.phase != RegionPhase::Active);
            list.extend(text);
            if is_replaced {
                return Ok(self.silence());
            }
        }
        if let (Some(shard), Some(_)) = (&self.victim.shard, &self.ordering) {
            self.witnesses.follow(self.journal, &shard.name, &world, &self.access);
        }
        for name in world.restarted(&self.before).map(pod::name) {
            let text = format!("a container of {name} has restarted");
            if !self.victim.may_restart(name) && !self.findings.failures.contains(&text) {
                self.journal.note(&text);
                self.findings.failures.push(text);
            }
        }
        Ok(world.lack(&self.before, killed).or(self.silence()))
    }

    fn silence(&self) -> Option<String> {
        self.silent.keys().next().map(|of| format!("no successful {of}"))
    }

    /// A shop that is in trouble is spared the drill's customers too.
    async fn tick(&mut self) {
        let begun = Instant::now();
        sleep(TICK).await;
        if self.ordering.is_none() {
            return;
        }
        // Its silence would be taken for the shop's.
        if begun.elapsed() > STALLED_AFTER {
            self.journal.interrupt("the drill runner stalled");
        }
        self.observe().await;
        let (outage, stop) = (&self.findings.outage, duration(&self.spec.stop.outage));
        if outage.length > stop {
            let text = format!("stopped after {} without {}", seconds(stop), outage.of);
            self.journal.note(&text);
            self.findings.failures.push(text);
            self.stop_measuring();
        }
    }

    /// Brings the timeline up to date.
    async fn observe(&mut self) {
        let (now, journal) = (self.journal.now(), self.journal);
        let promotion = journal
            .history()
            .promotions()
            .get(self.promotions)
            .map(|it| (it.member.clone(), it.acknowledged));
        if let (Some((member, at)), Some(shard)) = (promotion, &self.victim.shard) {
            self.promotions += 1;
            let takeover = timeout(Duration::from_secs(1), self.before.takeover(self.context, &shard.name)).await;
            let why = takeover
                .ok()
                .flatten()
                .map(|why| format!("; its predecessor was fenced: {why}"));
            journal.detail(at, format!("{member} is the primary{}", why.unwrap_or_default()));
        }
        let history = journal.history();
        // In case it is interrupted. A runner that has stood still knows nothing of that time.
        let outages = history.outages(now).filter(|_| journal.interruption().is_none());
        let outages = outages.chain([std::mem::take(&mut self.findings.outage)]);
        self.findings.outage = outages.max_by_key(|outage| outage.length).unwrap_or_default();
        let noticed_after = NOTICED_AFTER + Duration::from_secs(1) / u32::from(self.spec.orders_per_second);
        for (of, times) in &history.successes {
            let last = times.last().copied().unwrap_or_default();
            if let Some(since) = self.silent.get(of).copied() {
                if let Some(again) = times.get(times.partition_point(|time| *time <= since)) {
                    journal.detail(*again, format!("{of} succeed again, after {}", seconds(*again - since)));
                    self.silent.remove(of);
                }
            } else if now.saturating_sub(last) > noticed_after {
                self.silent.insert(of.clone(), last);
            }
        }
    }

    /// Workers may need a while for what has queued up.
    pub async fn audit(&mut self) {
        let (begun, mut problem) = (Instant::now(), anyhow!("no answer"));
        while let Some(left) = BOOKS_WITHIN.checked_sub(begun.elapsed()) {
            sleep(Duration::from_secs(2)).await;
            match timeout(left, self.customers.audit()).await {
                Ok(Ok(Audit { books, lost })) => (self.findings.measured.books, self.lost) = (Some(books), lost),
                Ok(Err(error)) => problem = error,
                Err(_) => {}
            }
            if self
                .findings
                .measured
                .books
                .is_some_and(|books| books.unpaid_orders == 0)
            {
                break;
            }
        }
        if self.findings.measured.books.is_none() {
            self.findings
                .doubts
                .push(format!("the orders cannot be read: {problem:#}"));
        }
    }

    /// It does not count for the verdict: the operator's synthetic orders are seconds apart, and log in anew.
    pub async fn note_if_not_ready(&self) {
        let world = World::read(self.context, &self.before.namespace, &self.before.name).await;
        let ready = world.as_ref().ok().and_then(|world| world.status.condition(READY));
        match ready.filter(|ready| ready.status != "True") {
            Some(ready) if ready.reason == REGION_INACTIVE => self.journal.note(&ready.message),
            Some(ready) => self
                .journal
                .note(format!("the shop is not Ready yet: {}", ready.message)),
            None => {}
        }
    }

    /// Of all that was seen so far.
    pub fn sum_up(&mut self, struck: Duration) {
        let (history, findings) = (self.journal.history(), &mut self.findings);
        let bound = duration(&self.spec.hypothesis.recovery_time);
        let failed = history.checkouts.iter().filter(|it| it.failure.is_some());
        findings.measured = Measured {
            recovery_milliseconds: findings.outage.length.as_millis() as u64,
            bound_milliseconds: bound.as_millis() as u64,
            acknowledged_orders: history.checkouts.iter().filter(|it| it.order.is_some()).count() as u32,
            failed_checkouts: failed.count() as u32,
            books: findings.measured.books,
            writes_of_second_primary: self.victim.shard.as_ref().map(|_| history.writes_of_second_primary()),
        };
        // A load balancer would try a pod of the gateway that is gone with a probe, and not with a checkout.
        let hit = Vec::from_iter(
            self.victim
                .pods
                .iter()
                .filter_map(|pod| pod::ip(pod)?.parse().ok())
                .map(Failure::NoAnswer),
        );
        // The gateway of a lost region is meant to refuse orders.
        let expected_to_pass = history.checkouts.iter();
        let late = expected_to_pass
            .filter(|it| it.through_other_region || self.victim.action != Action::RegionLoss)
            .filter_map(|it| Some((it.begun, it.failure?)))
            .filter(|(begun, failure)| *begun > struck + bound && !hit.contains(failure))
            .count();
        if late > 0 {
            findings.failures.push(format!(
                "checkouts that began after the recovery time limit and failed: {late}"
            ));
        }
        let must_fail_over =
            self.victim.shard.is_some() && !matches!(self.victim.action, Action::SlowNetwork | Action::PodKill);
        if must_fail_over && history.promotions().is_empty() {
            findings.doubts.push("no other member has taken over".into());
        }
    }
}

/// Who has not had enough successes, in words.
fn unsteady(journal: &Journal, needs_other_region: bool) -> Option<String> {
    let history = journal.history();
    let short = history.successes.iter().find(|(_, times)| times.len() < WARM_UP);
    let mut forwarded = history.checkouts.iter().filter(|it| it.through_other_region);
    let lacks_other_region = needs_other_region && !forwarded.any(|it| it.order.is_some());
    let of = short.map(|(of, _)| of.as_str());
    let of = of.or(lacks_other_region.then_some("checkouts through the other region"))?;
    let why = history.last_failure.as_deref().unwrap_or("no answer");
    Some(format!("{of} were already failing before the fault: {why}"))
}
