//! Which certificate a server presents: only that tells whether it has loaded the files that it was given.

use shop_kit_tls::Tls;
use shop_plan::certificates::Server;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

const DEADLINE: Duration = Duration::from_secs(5);
/// PostgreSQL's manual, "Message Formats": SSLRequest. The answer is `S`.
const SSL_REQUEST: [u8; 8] = [0, 0, 0, 8, 4, 210, 22, 47];

/// As DER, if it is valid.
pub async fn presented(server: &Server, tls: &Tls) -> io::Result<Vec<u8>> {
    let handshake = async {
        let mut stream = TcpStream::connect((server.ip.as_str(), server.port)).await?;
        if server.is_postgres {
            stream.write_all(&SSL_REQUEST).await?;
            stream.read_u8().await?;
        }
        let name = server.host.clone().try_into().map_err(io::Error::other)?;
        let connector = TlsConnector::from(Arc::new(tls.client_config()));
        let mut stream = connector.connect(name, stream).await?;
        let chain = stream.get_ref().1.peer_certificates();
        let certificate = chain.and_then(<[_]>::first).map(|first| first.to_vec());
        let _ = stream.shutdown().await;
        certificate.ok_or_else(|| io::Error::other("it has no certificate"))
    };
    tokio::time::timeout(DEADLINE, handshake).await?
}
