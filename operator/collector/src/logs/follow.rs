//! Follows one container through restarts and broken connections, for as long as there is a pod of that name. Each round
//! reads what is new of its previous run, then of its latest one, and then waits for more.

use super::reader::{Reader, since};
use super::{Source, line};
use crate::pods::Run;
use crate::rate_limit::RateLimit;
use crate::record::{LOG, Record};
use crate::{Context, store};
use futures::AsyncBufRead;
use http::header::{CONNECTION, HeaderValue};
use jiff::Timestamp;
use kube::api::LogParams;
use shop_kit_backoff::Backoff;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{Instant, sleep, timeout};

/// For a node to answer, and to go on with a backlog.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
/// A quiet container cannot be told from a lost connection, so the stream is opened again.
const MAX_SILENCE: Duration = Duration::from_secs(600);
/// For the last lines of a run that has ended.
const LAST_LINES_TIMEOUT: Duration = Duration::from_secs(5);
const CAUGHT_UP_AFTER: Duration = Duration::from_millis(2);
const GATHERING_TIME: Duration = Duration::from_secs(1);
const FIRST_PAUSE: Duration = Duration::from_secs(2);
const MAX_PAUSE: Duration = Duration::from_secs(30);

pub struct Follower {
    pub context: Arc<Context>,
    pub source: Source,
    /// The fields that all its lines have.
    pub stream: Record,
    /// The time of the last line that was handed on.
    pub position: Timestamp,
    pub lines: mpsc::Sender<Vec<u8>>,
    pub backlogs: Arc<Semaphore>,
    pub limit: RateLimit,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Log {
    Previous,
    Backlog,
    Live,
}

impl Follower {
    pub async fn run(mut self) -> Source {
        let (mut backoff, mut is_failing) = (Backoff::new(FIRST_PAUSE, MAX_PAUSE), false);
        while let Some(run) = self.latest_run() {
            let began = Instant::now();
            let result = self.round(&run).await;
            if let (Err(error), false) = (&result, is_failing) {
                tracing::info!(%error, "the log stream of {} was interrupted", self.source.0);
            }
            is_failing = result.is_err();
            if run.has_ended && !is_failing {
                self.changed(&run).await;
            }
            if began.elapsed() > MAX_PAUSE {
                backoff.reset();
            }
            let _ = timeout(backoff.next_delay(), self.changed(&run)).await;
        }
        self.source
    }

    async fn round(&mut self, run: &Run) -> anyhow::Result<()> {
        // The node may know of a restart that the watch has not shown yet. Where there was none, it refuses.
        if let Err(error) = self.copy(Log::Previous, run).await
            && !matches!(error.downcast_ref(), Some(kube::Error::Api(status)) if status.code == 400)
        {
            return Err(error);
        }
        self.copy(Log::Backlog, run).await?;
        // After a restart, the lines of the new run would move the position past the last ones of this run.
        if !run.has_ended && self.latest_run().as_ref() == Some(run) {
            self.copy(Log::Live, run).await?;
        }
        Ok(())
    }

    async fn copy(&mut self, log: Log, run: &Run) -> anyhow::Result<()> {
        let mut reader = Reader::new(self.open(log).await?, self.position);
        // Only now, so that a node that does not answer holds up no other.
        let _turn = match log {
            Log::Previous | Log::Backlog => Some(self.backlogs.clone().acquire_owned().await?),
            Log::Live => None,
        };
        loop {
            let next = match log {
                Log::Previous | Log::Backlog => timeout(ANSWER_TIMEOUT, reader.next()).await??,
                Log::Live => self.next_live(&mut reader, run).await?,
            };
            let Some((time, text)) = next else { return Ok(()) };
            if !line::is_heartbeat(&self.stream, &text) {
                let line = line::record(&self.stream, time, &text).to_line();
                match self.limit.admits(line.len(), time) {
                    true => self.lines.send(line).await?,
                    false => self.context.counters.count(LOG, store::NAME, 0, 1),
                }
            }
            self.position = self.position.max(time);
        }
    }

    /// Waking up for a line costs more than the line, so they are left to gather.
    async fn next_live(
        &self,
        reader: &mut Reader<impl AsyncBufRead + Unpin>,
        run: &Run,
    ) -> io::Result<Option<(Timestamp, String)>> {
        let mut next = pin!(reader.next());
        if let Ok(next) = timeout(CAUGHT_UP_AFTER, &mut next).await {
            return next;
        }
        sleep(GATHERING_TIME).await;
        tokio::select! {
            biased;
            next = next => next,
            () = self.give_up(run) => Ok(None),
        }
    }

    async fn open(&self, log: Log) -> anyhow::Result<impl AsyncBufRead + Unpin + use<>> {
        let (pod, container) = &self.source;
        let parameters = LogParams {
            container: Some(container.clone()),
            previous: log == Log::Previous,
            follow: log == Log::Live,
            since_time: since(self.position),
            timestamps: true,
            ..LogParams::default()
        };
        let pods = format!("/api/v1/namespaces/{}/pods", self.context.config.namespace);
        let mut request = kube::core::Request::new(pods).logs(pod, &parameters)?;
        if log == Log::Backlog {
            // The connection would keep its large buffer.
            request
                .headers_mut()
                .insert(CONNECTION, HeaderValue::from_static("close"));
        }
        Ok(Box::pin(
            timeout(ANSWER_TIMEOUT, self.context.kube.request_stream(request)).await??,
        ))
    }

    /// A stream from a node that has lost its power does not end.
    async fn give_up(&self, run: &Run) {
        let _ = timeout(MAX_SILENCE, self.changed(run)).await;
        sleep(LAST_LINES_TIMEOUT).await;
    }

    async fn changed(&self, run: &Run) {
        let mut pods = self.context.pods.subscribe();
        while self.latest_run().as_ref() == Some(run) && pods.changed().await.is_ok() {}
    }

    fn latest_run(&self) -> Option<Run> {
        let (pod, container) = &self.source;
        self.context
            .pods
            .borrow()
            .get(pod)?
            .containers
            .get(container)?
            .run
            .clone()
    }
}
