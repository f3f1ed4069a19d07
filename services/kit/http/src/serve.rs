//! Serves a router until told to stop, then drains: not ready, a pause in which load balancers notice, no new
//! connections, and the requests under way finish or are cut off at the limit.

use crate::Health;
use crate::tls_listener::TlsListener;
use axum::Router;
use axum::serve::ListenerExt;
use shop_kit_tls::Tls;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

/// How a server shuts down.
#[derive(Clone, Copy, Debug)]
pub struct Drain {
    /// Between "not ready" and the end of new connections.
    pub notice: Duration,
    /// For the requests under way after that.
    pub limit: Duration,
}

impl Default for Drain {
    fn default() -> Self {
        Self {
            notice: Duration::from_secs(5),
            limit: Duration::from_secs(15),
        }
    }
}

/// HTTP/1.1, and HTTP/2 with prior knowledge. Returns when everything is drained.
pub async fn serve(
    listener: TcpListener,
    tls: Option<Tls>,
    router: Router,
    health: Health,
    stop: CancellationToken,
    drain: Drain,
) -> std::io::Result<()> {
    let closing = CancellationToken::new();
    let closed = closing.clone().cancelled_owned();
    let mut server = match tls {
        Some(tls) => {
            let server = axum::serve(TlsListener::new(listener, tls), router);
            tokio::spawn(server.with_graceful_shutdown(closed).into_future())
        }
        None => {
            let server = axum::serve(listener.tap_io(send_at_once), router);
            tokio::spawn(server.with_graceful_shutdown(closed).into_future())
        }
    };
    health.set_ready(true);
    tokio::select! {
        ended = &mut server => return ended.map_err(std::io::Error::other)?,
        () = stop.cancelled() => {}
    }
    health.set_ready(false);
    tracing::info!(notice_s = drain.notice.as_secs(), "draining");
    tokio::time::sleep(drain.notice).await;
    closing.cancel();
    match tokio::time::timeout(drain.limit, &mut server).await {
        Ok(ended) => ended.map_err(std::io::Error::other)?,
        Err(_) => {
            tracing::warn!(limit_s = drain.limit.as_secs(), "requests still under way were cut off");
            server.abort();
            Ok(())
        }
    }
}

/// Without it, an answer on a shared connection waits until the one before it was acknowledged, up to 40 ms.
pub(crate) fn send_at_once(stream: &mut TcpStream) {
    if let Err(error) = stream.set_nodelay(true) {
        tracing::debug!("a connection stays as it is: {error}");
    }
}
