//! Chooses the server from which a checkout gets its prices. The primary is always asked. If it does not answer in time,
//! a standby is asked as well, and its answer is used if it is recent enough and has everything that was asked for.
//! See docs/decisions/standby-prices.md.

use crate::store::offer::{self, Offered, Wanted};
use futures::future::{Either, select};
use prometheus::{IntCounterVec, Opts, Registry};
use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::{MissedTickBehavior, timeout};
use tokio_util::sync::CancellationToken;

/// A standby knows only when the last transaction that it has replayed was committed. A commit at this interval lets it
/// tell an idle primary from a broken replication.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// With the wait for the primary, this is less than the five seconds for which the order service waits.
const STANDBY_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// How long the primary has before the standby is asked.
    pub patience: Duration,
    /// The same while the primary has not answered since it last missed that time.
    pub patience_in_outage: Duration,
    /// How far the standby may have been behind when the primary last answered.
    pub max_lag: Duration,
    /// How old the standby's data may be, however long the primary has been away.
    pub max_staleness: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            patience: Duration::from_secs(1),
            patience_in_outage: Duration::from_millis(100),
            max_lag: Duration::from_secs(15),
            max_staleness: Duration::from_secs(120),
        }
    }
}

impl Limits {
    /// `silence` is the time since the primary last answered.
    fn allow(&self, staleness: Duration, silence: Duration) -> bool {
        staleness <= self.max_staleness.min(silence + self.max_lag)
    }
}

/// Clones share what is known of the primary.
#[derive(Clone)]
pub struct OfferSource {
    primary: Pool,
    standby: Option<Pool>,
    limits: Limits,
    contact: Arc<Mutex<Contact>>,
    /// The countries that had a market on the primary at the last heartbeat.
    markets: Arc<Mutex<Option<Vec<String>>>>,
    standby_reads: IntCounterVec,
}

#[derive(Clone, Copy)]
struct Contact {
    answered_at: Instant,
    is_silent: bool,
}

impl Contact {
    fn now() -> Self {
        Self {
            answered_at: Instant::now(),
            is_silent: false,
        }
    }
}

impl OfferSource {
    pub fn new(primary: Pool, standby: Option<Pool>, limits: Limits, registry: &Registry) -> prometheus::Result<Self> {
        let options = Opts::new(
            "shop_standby_price_reads_total",
            "Reads of prices from a standby while the primary did not answer, by outcome: used, stale, incomplete or failed.",
        );
        let standby_reads = IntCounterVec::new(options, &["outcome"])?;
        registry.register(Box::new(standby_reads.clone()))?;
        Ok(Self {
            primary,
            standby,
            limits,
            contact: Arc::new(Mutex::new(Contact::now())),
            markets: Arc::default(),
            standby_reads,
        })
    }

    /// An error is always that of the primary.
    pub async fn find(&self, wanted: Wanted<'_>) -> Result<Offered, StoreError> {
        let Some(standby) = &self.standby else {
            return offer::find(&self.primary, wanted).await;
        };
        let mut primary = pin!(self.ask_primary(wanted));
        let is_silent = self.contact().is_silent;
        let patience = if is_silent {
            self.limits.patience_in_outage
        } else {
            self.limits.patience
        };
        let mut standby = pin!(self.ask_standby(standby, wanted));
        let answer = match timeout(patience, &mut primary).await {
            Ok(answer) => answer,
            Err(_) => {
                self.contact().is_silent = true;
                match select(&mut primary, &mut standby).await {
                    Either::Left((answer, _)) => answer,
                    Either::Right((Some(offered), _)) => return Ok(offered),
                    Either::Right((None, primary)) => return primary.await,
                }
            }
        };
        match answer {
            Err(error) if error.is_unavailable() => standby.await.ok_or(error),
            answer => answer,
        }
    }

    /// Sends a [heartbeat](Self::heartbeat) at an interval, until `stop`. Returns at once without a standby.
    pub async fn send_heartbeats(self, stop: CancellationToken) {
        if self.standby.is_none() {
            return;
        }
        let mut tick = tokio::time::interval(HEARTBEAT_INTERVAL);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while stop.run_until_cancelled(tick.tick()).await.is_some() {
            if let Err(error) = self.heartbeat().await {
                tracing::debug!("heartbeat: {error}");
            }
        }
    }

    /// Commits a transaction on the primary that only reads which countries have a market.
    pub async fn heartbeat(&self) -> Result<(), StoreError> {
        // A transaction with an ID writes a commit record. It changes no data, so it waits for no standby.
        let select = sqlx::query(
            "select case when not pg_is_in_recovery() then pg_current_xact_id()::text end, \
             array(select country::text from product_markets)",
        );
        let markets = self.primary.fetch_one(select, |row| row.try_get(1)).await?;
        *self.markets() = Some(markets);
        *self.contact() = Contact::now();
        Ok(())
    }

    async fn ask_primary(&self, wanted: Wanted<'_>) -> Result<Offered, StoreError> {
        let offered = offer::find(&self.primary, wanted).await?;
        *self.contact() = Contact::now();
        Ok(offered)
    }

    async fn ask_standby(&self, standby: &Pool, wanted: Wanted<'_>) -> Option<Offered> {
        let (outcome, offered) = match timeout(STANDBY_TIMEOUT, offer::find(standby, wanted)).await {
            Ok(Ok(offered)) if !self.is_recent(&offered) => ("stale", None),
            // What the standby lacks may have been created a moment ago.
            Ok(Ok(offered)) if !offered.has_all(wanted, self.markets().as_deref()) => ("incomplete", None),
            Ok(Ok(offered)) => ("used", Some(offered)),
            Ok(Err(error)) => {
                tracing::debug!("prices from the standby: {error}");
                ("failed", None)
            }
            Err(_) => ("failed", None),
        };
        self.standby_reads.with_label_values(&[outcome]).inc();
        offered
    }

    fn is_recent(&self, offered: &Offered) -> bool {
        let silence = self.contact().answered_at.elapsed();
        offered
            .staleness
            .is_some_and(|staleness| self.limits.allow(staleness, silence))
    }

    fn markets(&self) -> MutexGuard<'_, Option<Vec<String>>> {
        self.markets.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn contact(&self) -> MutexGuard<'_, Contact> {
        self.contact.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
