//! `shop-drill inject`, and the lines of text by which the runner leads it. A fault lasts until the runner says so, hangs up
//! or falls silent, until the injector is told to stop, or until its time is over. None of that takes the API server.

use super::node::NodeFault;
use anyhow::{Context as _, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use shop_api::drill::Action;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

/// Of the node.
pub const PORT: u16 = 7979;
/// A folder that outlasts the container.
pub const STATE: &str = "/run/drill";
/// Between two empty lines of the runner.
pub const BEAT: Duration = Duration::from_millis(500);
const SILENCE: Duration = Duration::from_secs(5);
/// By which it outlasts the time that the runner means to give it.
pub const MARGIN: Duration = Duration::from_secs(10);
const RUNNER_COMES_WITHIN: Duration = Duration::from_secs(120);
/// Of all that one side says.
const MOST_BYTES: u64 = 1 << 16;

/// The runner says the token, then `GO`, then `STOP`. Any other answer than these is the reason why not.
pub const READY: &str = "ready";
pub const GO: &str = "go";
pub const INJECTED: &str = "injected";
pub const STOP: &str = "stop";
pub const RESTORED: &str = "restored";

#[derive(Debug, Serialize, Deserialize)]
pub struct Order {
    pub action: Action,
    /// Their UIDs.
    pub pods: Vec<Uuid>,
    /// Of the node.
    pub address: IpAddr,
    pub lasts: Duration,
    pub token: Uuid,
}

#[derive(Debug)]
pub struct Refusal(String);

impl std::error::Error for Refusal {}

impl std::fmt::Display for Refusal {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "the injector reports: {}", self.0)
    }
}

/// One end of a connection. It hangs up when it is dropped.
pub struct Line {
    said: mpsc::UnboundedSender<String>,
    /// Without the empty ones. It ends with the connection, and for who does not beat also with silence.
    heard: mpsc::UnboundedReceiver<String>,
    _listening: AbortOnDropHandle<()>,
}

impl Line {
    pub fn new(stream: TcpStream, beat: Option<Duration>) -> Self {
        let _ = stream.set_nodelay(true);
        let (input, mut output) = stream.into_split();
        let ((said, mut to_say), (hears, heard)) = (mpsc::unbounded_channel::<String>(), mpsc::unbounded_channel());
        tokio::spawn(async move {
            while let Some(text) = timeout(beat.unwrap_or(Duration::MAX), to_say.recv())
                .await
                .unwrap_or(Some(String::new()))
            {
                if output.write_all(format!("{text}\n").as_bytes()).await.is_err() {
                    break;
                }
            }
        });
        let listening = tokio::spawn(async move {
            let (mut lines, patience) = (
                BufReader::new(input.take(MOST_BYTES)).lines(),
                beat.map_or(SILENCE, |_| Duration::MAX),
            );
            while let Ok(Ok(Some(text))) = timeout(patience, lines.next_line()).await {
                if !text.is_empty() {
                    let _ = hears.send(text);
                }
            }
        });
        Self {
            said,
            heard,
            _listening: AbortOnDropHandle::new(listening),
        }
    }

    fn say(&self, text: &str) {
        let _ = self.said.send(text.replace('\n', " "));
    }

    fn answer(&self, outcome: &Result<()>, success: &str) {
        self.say(
            &outcome
                .as_ref()
                .map_or_else(|why| format!("{why:#}"), |()| success.into()),
        );
    }

    pub async fn ask(&mut self, question: &str, wanted: &str, limit: Duration) -> Result<()> {
        self.say(question);
        let answer = timeout(limit, self.heard.recv()).await.ok().flatten();
        let answer = answer.context("the injector does not answer")?;
        ensure!(answer == wanted, Refusal(answer));
        Ok(())
    }

    pub fn has_news(&self) -> bool {
        !self.heard.is_empty() || self.heard.is_closed()
    }
}

pub async fn serve(order: &Order, stop: &CancellationToken) -> Result<()> {
    let begun = Path::new(STATE).join("begun");
    if begun.exists() {
        tracing::warn!("the injector was killed earlier: reverting the fault");
        return NodeFault::left_behind(order).restore();
    }
    let listener = TcpListener::bind((order.address, PORT)).await?;
    let runner = stop
        .run_until_cancelled(timeout(RUNNER_COMES_WITHIN, accept(&listener, order.token)))
        .await;
    let Some(Ok(line)) = runner else { return Ok(()) };
    let (mut line, fault) = (line?, NodeFault::of(order));
    line.say(&fault.as_ref().map_or_else(|why| format!("{why:#}"), |_| READY.into()));
    let mut restored = Ok(());
    if let Ok(fault) = fault
        && stop.run_until_cancelled(line.heard.recv()).await.flatten().as_deref() == Some(GO)
    {
        std::fs::write(&begun, "")?;
        let injected = fault.inject();
        line.answer(&injected, INJECTED);
        tracing::info!(action = %order.action, ?injected);
        if injected.is_ok() {
            stop.run_until_cancelled(timeout(order.lasts + MARGIN, line.heard.recv()))
                .await;
        }
        restored = fault.restore();
        tracing::info!(action = %order.action, ?restored);
    }
    line.answer(&restored, RESTORED);
    // Until that is sent.
    sleep(BEAT).await;
    restored
}

async fn accept(listener: &TcpListener, token: Uuid) -> Result<Line> {
    for _ in 0..100 {
        let mut line = Line::new(listener.accept().await?.0, None);
        if timeout(SILENCE, line.heard.recv()).await == Ok(Some(token.to_string())) {
            return Ok(line);
        }
    }
    bail!("too many unauthenticated connections")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_runner_is_heard_and_its_end_is_noticed() {
        let (listener, token) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Uuid::new_v4());
        let address = listener.local_addr().unwrap();
        let call = async |token: Uuid| {
            let mut line = Line::new(TcpStream::connect(address).await.unwrap(), Some(BEAT));
            line.ask(&token.to_string(), READY, Duration::from_secs(60))
                .await
                .map(|()| line)
        };
        let injector = tokio::spawn(async move {
            let mut line = accept(&listener, token).await.unwrap();
            line.say(READY);
            line.heard.recv().await
        });
        assert!(call(Uuid::new_v4()).await.is_err());
        drop(call(token).await.unwrap());
        assert_eq!(injector.await.unwrap(), None);
    }
}
