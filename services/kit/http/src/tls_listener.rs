//! Hands on the connections whose client has shown a certificate of the shop. No handshake waits for another.

use axum::serve::Listener;
use shop_kit_tls::Tls;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::Interest;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_HANDSHAKES: usize = 1024;

pub struct TlsListener {
    tcp: TcpListener,
    tls: Tls,
    handshakes: JoinSet<(io::Result<TlsStream<TcpStream>>, SocketAddr)>,
}

impl TlsListener {
    pub fn new(tcp: TcpListener, tls: Tls) -> Self {
        Self {
            tcp,
            tls,
            handshakes: JoinSet::new(),
        }
    }
}

impl Listener for TlsListener {
    type Io = TlsStream<TcpStream>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, SocketAddr) {
        loop {
            tokio::select! {
                (mut stream, peer) = Listener::accept(&mut self.tcp), if self.handshakes.len() < MAX_HANDSHAKES => {
                    crate::serve::send_at_once(&mut stream);
                    let handshake = timeout(HANDSHAKE_TIMEOUT, handshake(self.tls.clone(), stream));
                    self.handshakes.spawn(async move { (handshake.await.unwrap_or_else(|late| Err(late.into())), peer) });
                }
                Some(ended) = self.handshakes.join_next() => match ended {
                    Ok((Ok(stream), peer)) => return (stream, peer),
                    // What rustls itself has refused.
                    Ok((Err(error), peer)) if error.kind() == io::ErrorKind::InvalidData => {
                        tracing::warn!(%peer, "TLS handshake failed: {error}");
                    }
                    _ => {}
                },
            }
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.tcp.local_addr()
    }
}

async fn handshake(tls: Tls, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
    let stream = unless_left(stream).await?;
    let config = tls.server_config();
    let mut config = config.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    config.alpn_protocols = vec![b"h2".into(), b"http/1.1".into()];
    TlsAcceptor::from(Arc::new(config)).accept(stream).await
}

/// The gateway gives a connection half a second, and then opens another. A busy process that answered the greetings of all
/// those would never get to one that still waits.
async fn unless_left(stream: TcpStream) -> io::Result<TcpStream> {
    // Tokio takes an accepted socket for readable. Of this one it asks the kernel.
    let stream = TcpStream::from_std(stream.into_std()?)?;
    if stream.ready(Interest::READABLE).await?.is_read_closed() {
        return Err(io::ErrorKind::ConnectionAborted.into());
    }
    Ok(stream)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    #[tokio::test]
    async fn a_client_that_has_greeted_and_left_is_told_from_one_that_waits() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        for leaves in [true, false] {
            let mut client = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
            client.write_all(b"hello").unwrap();
            if leaves {
                client.shutdown(std::net::Shutdown::Both).unwrap();
            }
            // Loopback may deliver a moment later.
            tokio::time::sleep(Duration::from_millis(100)).await;
            let (stream, _) = listener.accept().await.unwrap();
            assert_eq!(unless_left(stream).await.is_err(), leaves);
        }
    }
}
