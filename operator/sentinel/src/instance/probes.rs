//! Answers on Patroni's port while the member waits for a long time before Patroni starts. The member is alive but not ready.

use crate::{CERTIFICATE, KEY, certificate_folder, variable};
use anyhow::{Context, Result};
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

const TIMEOUT: Duration = Duration::from_secs(10);
const MAX_REQUEST_BYTES: u64 = 64 << 10;

pub async fn answer_during<T>(work: impl Future<Output = Result<T>>) -> Result<T> {
    let any: IpAddr = if variable("POD_IP")?.contains(':') {
        Ipv6Addr::UNSPECIFIED.into()
    } else {
        Ipv4Addr::UNSPECIFIED.into()
    };
    let port: u16 = variable("REST_PORT")?.parse()?;
    let listener = TcpListener::bind((any, port)).await;
    let listener = listener.with_context(|| format!("cannot listen on port {port}"))?;
    let tls = certificate_folder().map(|folder| acceptor(&folder)).transpose();
    serve(listener, tls.context("cannot load the pod's certificate")?, work).await
}

async fn serve<T>(listener: TcpListener, tls: Option<TlsAcceptor>, work: impl Future<Output = T>) -> T {
    let mut work = std::pin::pin!(work);
    loop {
        let accepted = tokio::select! {
            outcome = &mut work => return outcome,
            accepted = listener.accept() => accepted,
        };
        let Ok((stream, _)) = accepted else {
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        let tls = tls.clone();
        tokio::spawn(timeout(TIMEOUT, async move {
            match tls {
                Some(tls) => answer(tls.accept(stream).await?).await,
                None => answer(stream).await,
            }
        }));
    }
}

fn acceptor(folder: &Path) -> Result<TlsAcceptor> {
    let chain = CertificateDer::pem_file_iter(folder.join(CERTIFICATE))?.collect::<Result<_, _>>()?;
    let key = PrivateKeyDer::from_pem_file(folder.join(KEY))?;
    let config = ServerConfig::builder_with_provider(crate::crypto_provider().into())
        .with_safe_default_protocol_versions()?
        .with_no_client_auth();
    Ok(Arc::new(config.with_single_cert(chain, key)?).into())
}

async fn answer(mut stream: impl AsyncRead + AsyncWrite + Unpin) -> std::io::Result<()> {
    let mut lines = BufReader::new((&mut stream).take(MAX_REQUEST_BYTES)).lines();
    let request = lines.next_line().await?.unwrap_or_default();
    // Closing a connection with unread headers would reset it.
    while lines.next_line().await?.is_some_and(|header| !header.is_empty()) {}
    let status = if request.starts_with("GET /liveness ") {
        "200 OK"
    } else {
        "503 Service Unavailable"
    };
    let response = format!("HTTP/1.0 {status}\r\nContent-Length: 0\r\n\r\n");
    stream.write_all(response.as_bytes()).await?;
    stream.shutdown().await
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpStream;

    #[tokio::test]
    async fn a_waiting_member_is_alive_but_not_ready() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let status = async |path: &str| {
            let (mut stream, mut response) = (TcpStream::connect(address).await.unwrap(), String::new());
            let request = format!("GET {path} HTTP/1.1\r\nHost: pod\r\n\r\n");
            stream.write_all(request.as_bytes()).await.unwrap();
            stream.read_to_string(&mut response).await.unwrap();
            response.split(' ').nth(1).unwrap().to_owned()
        };
        let probes = async {
            let _silent = TcpStream::connect(address).await.unwrap();
            [status("/liveness").await, status("/read-only?lag=1").await]
        };
        assert_eq!(serve(listener, None, probes).await, ["200", "503"]);
    }
}
