//! A connection to the primary that never logs in and is replaced regularly. It detects two failures:
//!
//! - A server that stops closes the connection, so the sentinel notices without polling.
//! - If only the postmaster hangs, existing sessions continue, including probes, replication and Patroni, while the poolers
//!   cannot open new ones. The server then never accepts and closes this connection. The member's own sentinel usually
//!   detects this failure sooner.

use std::net::IpAddr;
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// How long a connection stays open. A saturated server takes seconds to start a process for it.
const HELD: Duration = Duration::from_millis(6500);
/// The time that the server then has to close its side.
const PATIENCE: Duration = Duration::from_millis(2500);
/// The kernel accepts for a postmaster that hangs. If it does not, the network is at fault, and a successor would have the same.
const CONNECT: Duration = Duration::from_secs(1);
/// How often the caller has to check the server while there is no connection.
const POLL: Duration = Duration::from_millis(100);

pub struct Postmaster {
    at: (IpAddr, u16),
    trial: JoinSet<std::io::Result<u8>>,
    tried: Option<Instant>,
}

impl Postmaster {
    pub fn new(at: (IpAddr, u16)) -> Self {
        Self {
            at,
            trial: JoinSet::new(),
            tried: None,
        }
    }

    /// Opens the next connection if it is due. Returns false if the server may have stopped since the last call, in which
    /// case the caller has to check. Does not return while the server is late in closing a connection.
    pub async fn keep_watching(&mut self, now: Instant) -> bool {
        let age = self.tried.map(|tried| now.saturating_duration_since(tried));
        if age.is_some_and(|age| age >= HELD + PATIENCE) {
            self.trial.join_next().await;
        }
        let was_watching = !self.trial.is_empty();
        if !was_watching && age.is_none_or(|age| age >= HELD) {
            self.trial.spawn(hold(self.at));
            self.tried = Some(Instant::now());
        }
        was_watching
    }

    /// Waits for `pause`, or until the server may have stopped.
    pub async fn wait(&mut self, pause: Duration) {
        if self.trial.is_empty() {
            sleep(pause.min(POLL)).await;
        } else {
            let _ = timeout(pause, self.trial.join_next()).await;
        }
    }
}

/// Ends when the server has closed the connection. PostgreSQL logs nothing about a client that has sent nothing.
async fn hold(at: (IpAddr, u16)) -> std::io::Result<u8> {
    let mut stream = timeout(CONNECT, TcpStream::connect(at)).await??;
    if let Ok(closed) = timeout(HELD, stream.read_u8()).await {
        return closed;
    }
    stream.shutdown().await?;
    stream.read_u8().await
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpListener;

    async fn server() -> (TcpListener, Postmaster) {
        let server = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = server.local_addr().unwrap();
        (server, Postmaster::new((address.ip(), address.port())))
    }

    #[tokio::test]
    async fn a_connection_that_only_the_kernel_has_accepted_holds_the_probe_up() {
        let (server, mut postmaster) = server().await;
        let mut keeps_up = async |milliseconds| {
            let due = postmaster.keep_watching(Instant::now() + HELD + PATIENCE);
            timeout(Duration::from_millis(milliseconds), due).await.is_ok()
        };
        assert_eq!([keeps_up(100).await, keeps_up(100).await], [true, false]);
        drop(server.accept().await.unwrap());
        assert!(keeps_up(30_000).await);
    }

    #[tokio::test]
    async fn a_closed_connection_ends_the_wait_and_the_caller_polls_until_the_next_one() {
        let ((server, mut postmaster), now) = (server().await, Instant::now());
        assert!(!postmaster.keep_watching(now).await);
        assert!(postmaster.keep_watching(now).await);
        drop(server.accept().await.unwrap());
        for _ in 0..2 {
            let waiting = postmaster.wait(Duration::from_secs(3600));
            timeout(Duration::from_secs(30), waiting).await.unwrap();
            assert!(!postmaster.keep_watching(now).await);
        }
    }
}
