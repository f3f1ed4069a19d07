//! The beginning of a PostgreSQL connection, up to the startup message. Everything after it is relayed unchanged.
//! The formats are those in the chapter "Frontend/Backend Protocol" of the PostgreSQL manual.

use crate::transport::{self, Accepted, Connected};
use anyhow::{Context, Result, bail, ensure};
use shop_kit_tls::Tls;
use shop_plan::component::postgres::{REPLICATION, REWIND};
use shop_plan::datastore::region::name_in_other_region;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;

const SSL_REQUEST: [u8; 8] = [0, 0, 0, 8, 4, 210, 22, 47];
const GSSENC_REQUEST: [u8; 8] = [0, 0, 0, 8, 4, 210, 22, 48];
/// PostgreSQL has the same limit.
const LONGEST_STARTUP: u32 = 10_000;
const MAJOR_VERSION: u32 = 3;
const APPLICATION_NAME: &str = "application_name";

pub async fn accept(mut stream: TcpStream, tls: &Tls) -> Result<Accepted> {
    transport::await_client(&stream).await?;
    let mut request = [0; 8];
    stream.read_exact(&mut request).await?;
    if request == GSSENC_REQUEST {
        stream.write_all(b"N").await?;
        stream.read_exact(&mut request).await?;
    }
    ensure!(request == SSL_REQUEST, "the client has not asked for TLS");
    stream.write_all(b"S").await?;
    transport::accept(stream, tls).await
}

pub async fn connect(host: &str, port: u16, tls: &Tls) -> Result<Connected> {
    let mut stream = transport::dial(host, port).await?;
    stream.write_all(&SSL_REQUEST).await?;
    ensure!(stream.read_u8().await? == b'S', "the server does not accept TLS");
    transport::connect(stream, host, tls).await
}

/// Sends a fatal error with the SQLSTATE `connection_failure`, which the client writes to its log.
pub async fn refuse(client: &mut Accepted, message: &str) -> Result<()> {
    let fields = format!("SFATAL\0VFATAL\0C08006\0M{}\0\0", message.replace('\0', ""));
    let length = u32::try_from(fields.len() + 4)?.to_be_bytes();
    client
        .write_all(&[b"E", &length[..], fields.as_bytes()].concat())
        .await?;
    Ok(client.shutdown().await?)
}

#[derive(Debug, PartialEq, Eq)]
pub struct Startup {
    pub version: u32,
    pub parameters: Vec<(String, String)>,
}

impl Startup {
    pub async fn read(stream: &mut (impl AsyncRead + Unpin)) -> Result<Self> {
        let (length, version) = (stream.read_u32().await?, stream.read_u32().await?);
        let is_startup = (9..=LONGEST_STARTUP).contains(&length) && version >> 16 == MAJOR_VERSION;
        ensure!(is_startup, "the client has not sent a startup message");
        let mut body = vec![0; length as usize - 8];
        stream.read_exact(&mut body).await?;
        let body = String::from_utf8(body)?;
        let body = body.strip_suffix('\0').context("the startup message has no end")?;
        let (mut words, mut parameters) = (body.split_terminator('\0'), Vec::new());
        while let Some(name) = words.next() {
            match words.next() {
                Some(value) if !name.is_empty() => parameters.push((name.to_owned(), value.to_owned())),
                _ => bail!("the startup message is malformed"),
            }
        }
        Ok(Self { version, parameters })
    }

    /// Admits only Patroni's replication roles, and replaces the client's name. The members of both regions have the same
    /// names, so the primary would otherwise accept the remote member as its synchronous standby.
    pub fn for_replication(mut self, region: &str) -> Result<Self> {
        let users = self.parameters.iter().filter(|(name, _)| name == "user");
        let users = Vec::from_iter(users.map(|(_, user)| user.as_str()));
        ensure!(
            matches!(users[..], [REPLICATION | REWIND]),
            "only the roles {REPLICATION} and {REWIND} may connect"
        );
        let names = self.parameters.extract_if(.., |(name, _)| name == APPLICATION_NAME);
        let (_, member) = names.last().unwrap_or_default();
        self.parameters
            .push((APPLICATION_NAME.into(), name_in_other_region(region, &member)));
        Ok(self)
    }

    pub async fn write(&self, stream: &mut (impl AsyncWrite + Unpin)) -> Result<()> {
        let pairs = self.parameters.iter().map(|(name, value)| format!("{name}\0{value}\0"));
        let body = String::from_iter(pairs) + "\0";
        let (length, version) = (u32::try_from(body.len() + 8)?.to_be_bytes(), self.version.to_be_bytes());
        stream
            .write_all(&[&length[..], &version, body.as_bytes()].concat())
            .await?;
        Ok(stream.flush().await?)
    }
}
