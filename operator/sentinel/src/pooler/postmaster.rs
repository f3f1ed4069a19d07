//! Whether a server still takes connections. When only its postmaster hangs, sessions go on, and with them probes,
//! replication and Patroni, while the poolers run out of connections. The member's own sentinel mostly knows sooner.

use std::net::IpAddr;
use std::time::{Duration, Instant};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::timeout;

/// Between two trials, and for each. A saturated server takes seconds to start a process, and poolers keep their connections
/// for up to a minute.
const INTERVAL: Duration = Duration::from_secs(8);
/// The kernel accepts for a postmaster that hangs. If it does not, the network is at fault, and a successor would have the same.
const CONNECT: Duration = Duration::from_secs(1);

pub struct Postmaster {
    at: (IpAddr, u16),
    trial: JoinSet<std::io::Result<u8>>,
    tried: Instant,
}

impl Postmaster {
    /// One that has just taken a connection.
    pub fn new(at: (IpAddr, u16)) -> Self {
        Self {
            at,
            trial: JoinSet::new(),
            tried: Instant::now(),
        }
    }

    /// Returns at once, unless it has left a connection waiting for [`INTERVAL`]. Refusals are for the probe to find.
    pub async fn keeps_up(&mut self, now: Instant) {
        if now.saturating_duration_since(self.tried) >= INTERVAL {
            self.trial.join_next().await;
            self.trial.spawn(hang_up(self.at));
            self.tried = Instant::now();
        }
    }
}

/// Ends when the server has hung up too. It logs nothing about a client that has said nothing.
async fn hang_up(at: (IpAddr, u16)) -> std::io::Result<u8> {
    let mut stream = timeout(CONNECT, TcpStream::connect(at)).await??;
    stream.shutdown().await?;
    stream.read_u8().await
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_connection_that_only_the_kernel_has_accepted_holds_the_probe_up() {
        let server = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = server.local_addr().unwrap();
        let mut postmaster = Postmaster::new((address.ip(), address.port()));
        let mut keeps_up = async |milliseconds| {
            let due = postmaster.keeps_up(Instant::now() + INTERVAL);
            timeout(Duration::from_millis(milliseconds), due).await.is_ok()
        };
        assert_eq!([keeps_up(100).await, keeps_up(100).await], [true, false]);
        drop(server.accept().await.unwrap());
        assert!(keeps_up(30_000).await);
    }
}
