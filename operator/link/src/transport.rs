//! TCP and TLS. Every connection uses the certificates as they are at that moment.

use anyhow::{Context, Result};
use rustls::CommonState;
use rustls::pki_types::ServerName;
use rustls::server::ParsedCertificate;
use shop_kit_tls::Tls;
use socket2::{SockRef, TcpKeepalive};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_rustls::{TlsAcceptor, TlsConnector};

pub type Accepted = tokio_rustls::server::TlsStream<TcpStream>;
pub type Connected = tokio_rustls::client::TlsStream<TcpStream>;

/// For each port. A shard needs up to three connections at a time.
const MOST_CONNECTIONS: usize = 2048;
/// Every client speaks first.
const FIRST_BYTE: Duration = Duration::from_secs(5);
/// A clone has no timeout of its own, so it would wait forever behind a link that was cut.
const SILENCE: Duration = Duration::from_secs(30);

/// Handles each connection in its own task.
pub async fn serve<F>(port: &'static str, listener: TcpListener, handle: impl Fn(TcpStream) -> F + Clone)
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    let places = Arc::new(Semaphore::new(MOST_CONNECTIONS));
    while let Ok(place) = places.clone().acquire_owned().await {
        let (stream, client) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::warn!(port, %error, "cannot accept a connection");
                sleep(Duration::from_millis(100)).await;
                continue;
            }
        };
        let handling = handle(stream);
        tokio::spawn(async move {
            match handling.await {
                Err(error) if !error.is::<Silent>() => {
                    tracing::warn!(port, %client, error = format!("{error:#}"), "a connection has failed");
                }
                _ => {}
            }
            drop(place);
        });
    }
}

/// A client that has sent nothing, such as the health check of a kubelet or a load balancer.
#[derive(Debug)]
struct Silent;

impl std::fmt::Display for Silent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the client has sent nothing")
    }
}

impl std::error::Error for Silent {}

/// Waits for a client to speak.
pub async fn await_client(stream: &TcpStream) -> Result<()> {
    match timeout(FIRST_BYTE, stream.peek(&mut [0])).await {
        Ok(Ok(1..)) => Ok(configure(stream)?),
        _ => Err(Silent.into()),
    }
}

fn configure(stream: &TcpStream) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let probes = TcpKeepalive::new().with_time(SILENCE / 3).with_interval(SILENCE / 6);
    SockRef::from(stream).set_tcp_keepalive(&probes.with_retries(4))
}

/// Admits only a client with a certificate from an authority that `tls` trusts.
pub async fn accept(stream: TcpStream, tls: &Tls) -> Result<Accepted> {
    await_client(&stream).await?;
    let config = tls.server_config().context("cannot load the certificate")?;
    Ok(TlsAcceptor::from(Arc::new(config)).accept(stream).await?)
}

pub async fn dial(host: &str, port: u16) -> Result<TcpStream> {
    let stream = TcpStream::connect((host, port)).await?;
    configure(&stream)?;
    Ok(stream)
}

/// The server's certificate must be valid for `host`, also if that is an IP address.
pub async fn connect(stream: TcpStream, host: &str, tls: &Tls) -> Result<Connected> {
    tls.server_config().context("cannot load the certificate")?;
    let connector = TlsConnector::from(Arc::new(tls.client_config()));
    let stream = connector.connect(host.to_owned().try_into()?, stream).await?;
    anyhow::ensure!(
        has_name(stream.get_ref().1, host),
        "its certificate is not valid for {host}"
    );
    Ok(stream)
}

/// Whether the certificate of the other end is valid for a DNS name or an IP address.
pub fn has_name(connection: &CommonState, host: &str) -> bool {
    let certificate = connection.peer_certificates().and_then(<[_]>::first);
    let certificate = certificate.and_then(|it| ParsedCertificate::try_from(it).ok());
    let named = certificate.zip(ServerName::try_from(host).ok());
    named.is_some_and(|(certificate, name)| rustls::client::verify_server_name(&certificate, &name).is_ok())
}
