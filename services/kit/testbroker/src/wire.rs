//! A TCP relay in front of RabbitMQ whose state the test changes at any time.

use shop_kit_config::HostPort;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// What the wire does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wire {
    Open,
    /// Drops every connection and takes no new one.
    Cut,
    /// Carries what the client says and swallows the answers.
    Muted,
}

/// The class and method IDs with which the frame `basic.consume` begins.
const BASIC_CONSUME: [u8; 4] = [0, 60, 0, 20];

/// What clients have done through the wire.
#[derive(Default)]
pub(crate) struct Counts {
    pub connections: AtomicUsize,
    pub subscriptions: AtomicUsize,
}

/// Returns the address the wire begins at; it listens already.
pub(crate) async fn lay(host: &str, port: u16, state: watch::Receiver<Wire>, counts: Arc<Counts>) -> HostPort {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let at = listener.local_addr().expect("its address");
    let host = host.to_owned();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            if *state.borrow() == Wire::Cut {
                continue;
            }
            let Ok(server) = TcpStream::connect((host.as_str(), port)).await else {
                continue;
            };
            counts.connections.fetch_add(1, Ordering::Relaxed);
            tokio::spawn(carry(client, server, state.clone(), counts.clone()));
        }
    });
    HostPort {
        host: at.ip().to_string(),
        port: at.port(),
    }
}

async fn carry(client: TcpStream, server: TcpStream, mut state: watch::Receiver<Wire>, counts: Arc<Counts>) {
    let ((from_client, to_client), (from_server, to_server)) = (client.into_split(), server.into_split());
    let answers = state.clone();
    let count = |bytes: &[u8]| {
        let found = bytes
            .windows(BASIC_CONSUME.len())
            .filter(|bytes| *bytes == BASIC_CONSUME);
        counts.subscriptions.fetch_add(found.count(), Ordering::Relaxed);
        true
    };
    tokio::select! {
        _ = state.wait_for(|wire| *wire == Wire::Cut) => {}
        () = copy(from_client, to_server, count) => {}
        () = copy(from_server, to_client, |_| *answers.borrow() != Wire::Muted) => {}
    }
}

async fn copy(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, passes: impl Fn(&[u8]) -> bool) {
    let mut buffer = vec![0; 16 * 1024];
    while let Ok(read) = from.read(&mut buffer).await {
        if read == 0 || (passes(&buffer[..read]) && to.write_all(&buffer[..read]).await.is_err()) {
            return;
        }
    }
}
