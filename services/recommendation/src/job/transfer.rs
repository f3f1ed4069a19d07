//! Transfers this service's tables from the catalogue into the database `analytics` while the consumers keep running. All of its
//! state is in the databases, so any worker can continue it. See docs/decisions/analytics-database.md.

use crate::databases::{Databases, Location, RECHECK};
use crate::store::copy::{self, Next, TABLES, Table};
use crate::store::transfer::{self, Progress, State};
use anyhow::{Context, Result, ensure};
use prometheus::Registry;
use shop_kit_postgres::{Pool, StoreError, Transaction};
use shop_kit_telemetry::{TransferGauge, TransferPhase};
use shop_kit_wake::{Alarm, Job};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

const TRANSFER: Job = Job::new("recommendation.transfer");
/// The rows of one range.
pub const BATCH: usize = 5_000;
/// How often a worker that has nothing to do reads the state of an unfinished transfer.
const POLL: Duration = Duration::from_secs(2);

pub struct Transfer {
    pub databases: Databases,
    pub analytics: Pool,
    /// Whether this worker may begin the transfer. Every worker continues one that has begun.
    pub may_begin: bool,
    /// The most rows of a range, and the most entries of the log, that one step handles. At least 1.
    pub batch: usize,
    pub percent: TransferGauge,
}

/// When the next step is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    AtOnce,
    /// After as long as this step took, which leaves the databases at least half of the time.
    AfterRest,
    /// No step was possible.
    Later,
}

pub fn percent_gauge(registry: &Registry) -> prometheus::Result<TransferGauge> {
    TransferGauge::register(
        registry,
        "shop_analytics_transfer_percent",
        "Progress of the transfer of recommendations and analytics into their own database. Only the current phase has a series.",
    )
}

impl Transfer {
    /// Never returns, and can be cancelled at any point.
    pub async fn run(&self) {
        loop {
            let delay = self.round().await.unwrap_or_else(|error| {
                tracing::warn!("the transfer of the analytics will continue later: {error}");
                POLL
            });
            tokio::time::sleep(delay).await;
        }
    }

    /// Updates the gauge and does what is due. Returns the time until the next round.
    pub async fn round(&self) -> Result<Duration> {
        let catalog = &self.databases.catalog;
        let state = transfer::read(catalog).await?;
        self.show(state);
        // Only `analytics` itself can tell that the old tables are no longer needed.
        if let Some(state) = state.filter(|it| it.is_finished)
            && transfer::is_open(&self.analytics).await?
        {
            if state.is_due_for_emptying {
                transfer::empty(catalog).await?;
            }
            return Ok(RECHECK);
        }
        let is_due = state.is_some() || self.may_begin || self.databases.locate().await? == Location::Analytics;
        // No worker waits for the owner while the tables are frozen.
        if !is_due || !(Alarm::new(TRANSFER).is_owner() || state.is_some_and(|it| it.is_frozen)) {
            return Ok(POLL);
        }
        let begun = Instant::now();
        Ok(match self.step().await? {
            Pace::AtOnce => Duration::ZERO,
            Pace::AfterRest => begun.elapsed(),
            Pace::Later => POLL / 4,
        })
    }

    /// Takes one step, which is one short transaction in each database.
    pub async fn step(&self) -> Result<Pace> {
        let Some(mut catalog) = transfer::lock(&self.databases.catalog).await? else {
            return Ok(Pace::Later);
        };
        let Some(mut analytics) = transfer::lock(&self.analytics).await? else {
            catalog.rollback().await?;
            return Ok(Pace::Later);
        };
        let (state, progress) = (
            transfer::state(&mut catalog).await?,
            transfer::progress(&mut analytics).await?,
        );
        let is_open = progress.as_ref().is_some_and(|it| it.is_open);
        let tables = copy::describe(&mut catalog).await?;
        let mut pace = Pace::AtOnce;
        match (state, tables.iter().find(|it| !it.is_logged)) {
            (None, _) if (self.may_begin || is_open) && transfer::begin(&mut catalog).await? => {
                tracing::info!("the transfer into the database analytics begins");
            }
            (None, _) => pace = Pace::Later,
            (Some(_), Some(table)) => table.log_changes(&mut catalog).await?,
            (Some(_), None) if is_open => transfer::finish(&mut catalog).await?,
            (Some(state), None) => {
                let mut step = Step {
                    catalog: &mut catalog,
                    analytics: &mut analytics,
                    tables: &tables,
                    batch: self.batch,
                };
                pace = step.advance(state, progress).await?;
            }
        }
        // In this order, the catalogue knows every step that `analytics` has, unless it has lost commits.
        catalog.commit().await?;
        analytics.commit().await?;
        if state.is_some_and(|it| it.is_frozen) && self.databases.locate().await? == Location::Analytics && !is_open {
            tracing::info!("recommendations and analytics are now stored in the database analytics");
        }
        Ok(pace)
    }

    fn show(&self, state: Option<State>) {
        self.percent.show(match state {
            None => TransferPhase::Preparing,
            Some(it) if it.is_finished => TransferPhase::Completed,
            Some(it) if it.pass > 1 => TransferPhase::Verifying(it.percent.into()),
            Some(it) => TransferPhase::Copying(it.percent.into()),
        });
    }
}

/// A step between the creation of the triggers and the switch. It reads the catalogue only while it has the locks of both
/// databases, so it never replaces a row with an older version.
struct Step<'a> {
    catalog: &'a mut Transaction,
    analytics: &'a mut Transaction,
    tables: &'a [Table],
    batch: usize,
}

impl Step<'_> {
    async fn advance(&mut self, state: State, progress: Option<Progress>) -> Result<Pace> {
        ensure!(
            !state.is_settled,
            "the database analytics has lost the tables that were transferred into it: restore the shop from a backup"
        );
        transfer::exempt(self.analytics).await?;
        let mut progress = match progress {
            Some(it) if !state.is_finished && state.step == Some(it.step) => {
                transfer::forget_applied(self.catalog).await?;
                it
            }
            // `analytics` did not commit the last step, whose entries are still in the log.
            Some(it) if !state.is_finished && state.previous_step == Some(it.step) => it,
            unrelated => return self.start_over(unrelated).await,
        };
        let (applied, is_drained) = self.apply_log().await?;
        let mut pace = Pace::AtOnce;
        match progress.relation.clone() {
            _ if !is_drained => {}
            Some(relation) => {
                self.copy_range(&relation, &mut progress).await?;
                pace = Pace::AfterRest;
            }
            None if state.is_frozen => progress.is_open = true,
            None => transfer::freeze(self.catalog).await?,
        }
        transfer::record_step(self.catalog, self.analytics, &progress, &applied).await?;
        Ok(pace)
    }

    /// Begins the first pass. If there is `earlier` progress, one of the databases has lost steps, and any row may differ.
    async fn start_over(&mut self, earlier: Option<Progress>) -> Result<Pace> {
        match earlier {
            Some(_) => tracing::warn!("a database has lost commits of the transfer, so all rows are compared again"),
            None => transfer::prepare(self.analytics).await?,
        }
        transfer::unfreeze(self.catalog).await?;
        let progress = Progress {
            // No earlier step must pass for the basis of this one.
            step: uuid::Uuid::now_v7(),
            ..pass(1, self.tables.iter().map(|it| it.rows).sum())
        };
        transfer::record_step(self.catalog, self.analytics, &progress, &[]).await?;
        Ok(Pace::AtOnce)
    }

    /// Copies the rows that the oldest entries of the log name. Returns those entries, and whether they were all.
    async fn apply_log(&mut self) -> Result<(Vec<i64>, bool), StoreError> {
        let changes = transfer::changes(self.catalog, self.batch + 1).await?;
        let mut applied = Vec::new();
        for table in self.tables {
            let own = changes.iter().take(self.batch).filter(|it| it.relation == table.name);
            let own = Vec::from_iter(own.take(table.batch(self.batch)));
            let keys = Vec::from_iter(BTreeSet::from_iter(own.iter().map(|it| it.key.as_str())));
            table.copy_keys(self.catalog, self.analytics, &keys).await?;
            applied.extend(own.iter().map(|it| it.id));
        }
        let is_drained = applied.len() == changes.len();
        Ok((applied, is_drained))
    }

    /// Copying and verifying are the same work. The passes end with one in which the log explains every difference.
    async fn copy_range(&mut self, relation: &str, progress: &mut Progress) -> Result<()> {
        let index = self.tables.iter().position(|it| it.name == relation);
        let index = index.with_context(|| format!("a later release is copying the table {relation}"))?;
        let (table, after) = (&self.tables[index], progress.position.as_deref());
        let range = table
            .copy_range(self.catalog, self.analytics, after, table.batch(self.batch))
            .await?;
        if progress.pass > 1
            && !range.corrected.is_empty()
            && !transfer::are_logged(self.catalog, relation, &range.corrected).await?
        {
            tracing::warn!("rows of {relation} differed and were copied again, so another pass will follow");
            progress.has_differed = true;
        }
        match range.next {
            Next::Again => return Ok(()),
            Next::After(key) => progress.position = Some(key),
            Next::End => {
                progress.position = None;
                progress.relation = self.tables.get(index + 1).map(|it| it.name.clone());
            }
        }
        progress.checked += range.rows as i64;
        if progress.relation.is_none() && (progress.pass == 1 || progress.has_differed) {
            *progress = Progress {
                step: progress.step,
                ..pass(progress.pass + 1, progress.checked)
            };
        }
        Ok(())
    }
}

/// The beginning of a pass over about `total` rows.
fn pass(number: i32, total: i64) -> Progress {
    Progress {
        pass: number,
        relation: Some(TABLES[0].to_owned()),
        total,
        ..Progress::default()
    }
}
