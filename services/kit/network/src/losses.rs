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
/// Between trials that are answered. They fill the accept queue of a busy peer.
const LONGEST_PAUSE: Duration = Duration::from_secs(1);
/// For so long one that was lost counts. When the node is back logins are slow, and further attempts make them slower.
const LOSS_COUNTS: Duration = Duration::from_millis(500);
/// Then the pauses begin anew.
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
    /// Ends when some attempts to connect have had no answer of late, and others have. When none has, more attempts find no
    /// other pod: this one may be cut off, and they would all arrive at once when it is back.
    pub async fn noticed(&self, address: SocketAddr) {
        let mut seen = self.0.lock().await;
        while seen.lost.is_none_or(|lost| lost.elapsed() > LOSS_COUNTS) {
            let before = seen.answered.filter(|(at, _)| at.elapsed() < REMEMBERED);
            if let Some((at, pause)) = before {
                sleep_until(at + pause).await;
            }
            let trial = |_| async move { timeout(ATTEMPT_DELAY, TcpStream::connect(address)).await.is_err() };
            let lost = JoinSet::from_iter((0..TRIALS).map(trial)).join_all().await;
            if !lost.contains(&true) {
                let pause = before.map_or(ATTEMPT_DELAY, |(_, pause)| LONGEST_PAUSE.min(pause * 2));
                seen.answered = Some((Instant::now(), pause));
            } else if lost.contains(&false) {
                (seen.lost, seen.answered) = (Some(Instant::now()), None);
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
    async fn a_loss_is_forgotten_within_a_second_when_all_are_answered_again() {
        let (peer, losses) = (std::net::TcpListener::bind("127.0.0.1:0").unwrap(), Losses::default());
        losses.0.lock().await.lost = Some(Instant::now() - Duration::from_secs(1));
        let noticed = timeout(ATTEMPT_DELAY, losses.noticed(peer.local_addr().unwrap())).await;
        assert!(noticed.is_err());
    }

    #[tokio::test]
    async fn it_is_a_loss_only_when_some_attempts_are_answered_and_some_are_not() {
        // Nobody accepts. Beyond its backlog the kernel is silent, as that of a lost node.
        let is_lost = async |backlog, waiting, within| {
            let socket = TcpSocket::new_v4().unwrap();
            socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
            let peer = socket.listen(backlog).unwrap();
            for _ in 0..waiting {
                TcpStream::connect(peer.local_addr().unwrap()).await.unwrap();
            }
            let noticed = timeout(within, Losses::default().noticed(peer.local_addr().unwrap())).await;
            noticed.is_ok()
        };
        assert!(!is_lost(100, 0, ATTEMPT_DELAY * 3).await);
        assert!(is_lost(1, 0, REMEMBERED).await);
        assert!(!is_lost(1, 2, ATTEMPT_DELAY * 3).await);
    }
}
