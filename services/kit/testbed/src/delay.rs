//! One direction of a TCP connection over a long distance.

use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

/// Copies until either end closes. Each chunk is delayed from its own arrival, so that the delays of successive chunks do not
/// add up. While the way is stalled, nothing arrives, not even the end of the connection.
pub async fn carry(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    delay: impl Fn() -> Duration,
    is_stalled: impl Fn() -> bool,
) {
    let (sender, mut in_flight) = mpsc::unbounded_channel();
    let receive = async move {
        let mut buffer = vec![0; 1 << 16];
        while let Ok(length @ 1..) = from.read(&mut buffer).await {
            if sender
                .send((Instant::now() + delay(), buffer[..length].to_vec()))
                .is_err()
            {
                return;
            }
        }
    };
    let deliver = async move {
        loop {
            let next = in_flight.recv().await;
            if let Some((due, _)) = &next {
                sleep_until(*due).await;
            }
            while is_stalled() {
                sleep(Duration::from_millis(20)).await;
            }
            let Some((_, chunk)) = next else { return };
            if to.write_all(&chunk).await.is_err() {
                return;
            }
        }
    };
    tokio::join!(receive, deliver);
}
