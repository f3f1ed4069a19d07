//! Whether a Service leads to a lost node. A busy peer is slow to log a client in, but its kernel accepts at once.

use crate::ATTEMPT_DELAY;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

/// At once. The Service chooses a pod for each.
const TRIALS: usize = 4;
/// Between trials that are answered. They fill the accept queue of a busy peer, and when that is full it seems lost.
const LONGEST_PAUSE: Duration = Duration::from_secs(1);
/// For so long one that was lost counts.
const REMEMBERED: Duration = Duration::from_secs(10);

/// Of one address. However many ask, one tries.
#[derive(Debug, Default)]
pub struct Losses(Mutex<Seen>);

#[derive(Debug, Default)]
struct Seen {
    lost: Option<Instant>,
    /// When all trials were answered last, and the pause after that.
    answered: Option<(Instant, Duration)>,
}

impl Losses {
    /// Ends when an attempt to connect has had no answer of late.
    pub async fn noticed(&self, address: SocketAddr) {
        let mut seen = self.0.lock().await;
        while seen.lost.is_none_or(|lost| lost.elapsed() > REMEMBERED) {
            let before = seen.answered.filter(|(at, _)| at.elapsed() < REMEMBERED);
            if let Some((at, pause)) = before {
                sleep_until(at + pause).await;
            }
            let trial = |_| async move { timeout(ATTEMPT_DELAY, TcpStream::connect(address)).await.is_err() };
            if JoinSet::from_iter((0..TRIALS).map(trial))
                .join_all()
                .await
                .contains(&true)
            {
                seen.lost = Some(Instant::now());
            } else {
                let pause = before.map_or(ATTEMPT_DELAY, |(_, pause)| LONGEST_PAUSE.min(pause * 2));
                seen.answered = Some((Instant::now(), pause));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpSocket;

    #[tokio::test]
    async fn a_peer_that_answers_is_tried_ever_less() {
        let peer = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let _ = timeout(
            ATTEMPT_DELAY * 10,
            Losses::default().noticed(peer.local_addr().unwrap()),
        )
        .await;
        peer.set_nonblocking(true).unwrap();
        let tried = peer.incoming().map_while(Result::ok).count();
        assert!((1..=5 * TRIALS).contains(&tried), "{tried}");
    }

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
