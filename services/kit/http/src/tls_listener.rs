//! Hands on the connections whose client has shown a certificate of the shop. No handshake waits for another.

use axum::serve::Listener;
use shop_kit_tls::Tls;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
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
                    let handshake = handshake(self.tls.clone(), stream);
                    self.handshakes.spawn(async move { (handshake.await, peer) });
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
    let config = tls.server_config();
    let mut config = config.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
    config.alpn_protocols = vec![b"h2".into(), b"http/1.1".into()];
    timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(Arc::new(config)).accept(stream)).await?
}
