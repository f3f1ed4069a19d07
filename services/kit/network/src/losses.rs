//! Whether a Service leads to a lost node. A busy peer is slow to log a client in, but its kernel accepts at once.

use crate::ATTEMPT_DELAY;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

/// At once. The Service chooses a pod for each.
const TRIALS: usize = 4;
/// For so long one that was lost counts.
const REMEMBERED: Duration = Duration::from_secs(10);

/// Of one address. However many ask, one tries.
#[derive(Debug, Default)]
pub struct Losses(Mutex<Option<Instant>>);

impl Losses {
    /// Ends when an attempt to connect has had no answer of late.
    pub async fn noticed(&self, address: SocketAddr) {
        let mut last = self.0.lock().await;
        while last.is_none_or(|last| last.elapsed() > REMEMBERED) {
            let trial = |_| async move { timeout(ATTEMPT_DELAY, TcpStream::connect(address)).await.is_err() };
            if JoinSet::from_iter((0..TRIALS).map(trial))
                .join_all()
                .await
                .contains(&true)
            {
                *last = Some(Instant::now());
            } else {
                sleep(ATTEMPT_DELAY).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpSocket;

    #[tokio::test]
    async fn a_peer_that_is_merely_busy_is_not_lost() {
        // Nobody accepts. Beyond its backlog the kernel is silent, as that of a lost node.
        let is_lost = async |backlog, within| {
            let socket = TcpSocket::new_v4().unwrap();
            socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
            let peer = socket.listen(backlog).unwrap();
            let noticed = timeout(within, Losses::default().noticed(peer.local_addr().unwrap())).await;
            noticed.is_ok()
        };
        assert!(!is_lost(100, ATTEMPT_DELAY * 3).await);
        assert!(is_lost(1, REMEMBERED).await);
    }
}
