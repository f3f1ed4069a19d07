//! The protocol between two links. After the TLS handshake, the caller sends a [`Hello`] and gets an [`Answer`], each as
//! a 32-bit length and JSON. A connection then carries PostgreSQL's protocol or HTTP/2. The regions can run different
//! releases, so fields can be added to these messages, but never removed.

use crate::transport::{self, Accepted, Connected};
use anyhow::{Context, Result, anyhow, ensure};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use shop_kit_tls::Tls;
use shop_plan::datastore::region::{Config, Record};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;

/// A record with a thousand shards has about 32 KiB.
const LONGEST_MESSAGE: u32 = 128 << 10;

#[derive(Serialize, Deserialize)]
pub struct Hello {
    shop: String,
    from: String,
    to: String,
    pub wanted: Wanted,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Wanted {
    Record,
    /// The leader of the shard with this label, for a region with this epoch.
    Shard {
        label: String,
        epoch: u32,
    },
    /// The gateway, for forwarded requests.
    Gateway,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Answer {
    refusal: Option<String>,
    record: Option<Record>,
}

/// The other region's link has answered, but has not done what it was asked.
#[derive(Debug)]
pub struct Refusal(pub String);

impl std::fmt::Display for Refusal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Refusal {}

fn tls(config: &Config) -> Tls {
    Tls::Folder(config.peer_tls.clone().into())
}

pub async fn call(config: &Config, wanted: Wanted) -> Result<(Connected, Option<Record>)> {
    let (host, port) = (&config.peer_host, config.peer_port);
    let hello = Hello {
        shop: config.shop.clone(),
        from: config.region.clone(),
        to: config.peer_region.clone(),
        wanted,
    };
    let exchange = async {
        let mut stream = transport::connect(transport::dial(host, port).await?, host, &tls(config)).await?;
        write(&mut stream, &hello).await?;
        match read(&mut stream).await? {
            Answer { refusal: Some(why), .. } => Err(anyhow!(Refusal(format!("{why:.500}")))),
            Answer { record, .. } => Ok((stream, record)),
        }
    };
    exchange.await.with_context(|| format!("{host}, port {port}"))
}

/// Admits only the link of the same shop in the other region. A caller with a trusted certificate is told why it is refused.
pub async fn accept(stream: TcpStream, config: &Config) -> Result<(Accepted, Hello)> {
    let mut stream = transport::accept(stream, &tls(config)).await?;
    let hello: Hello = read(&mut stream).await?;
    let (shop, region, peer, host) = (&config.shop, &config.region, &config.peer_region, &config.peer_host);
    let refusal = if [&hello.shop, &hello.to, &hello.from] != [shop, region, peer] {
        format!(
            "it is region {region} of shop {shop} and expects region {peer}, but region {:.63} of shop {:.63} has \
             called it as region {:.63}",
            hello.from, hello.shop, hello.to
        )
    } else if !transport::has_name(stream.get_ref().1, host) {
        format!("it requires that the certificate of region {peer} is valid for {host}")
    } else {
        return Ok((stream, hello));
    };
    answer(&mut stream, Err(anyhow!("{refusal}"))).await?;
    Err(anyhow!(refusal))
}

pub async fn answer(stream: &mut Accepted, result: Result<Option<Record>>) -> Result<()> {
    let refusal = result.as_ref().err().map(|error| format!("{error:#}"));
    let record = result.unwrap_or_default();
    write(stream, &Answer { refusal, record }).await
}

async fn write(stream: &mut (impl AsyncWrite + Unpin), message: &impl Serialize) -> Result<()> {
    let body = serde_json::to_vec(message)?;
    let length = u32::try_from(body.len())?.to_be_bytes();
    stream.write_all(&[&length[..], &body].concat()).await?;
    Ok(stream.flush().await?)
}

async fn read<T: DeserializeOwned>(stream: &mut (impl AsyncRead + Unpin)) -> Result<T> {
    let length = stream.read_u32().await?;
    ensure!(length <= LONGEST_MESSAGE, "the other end is not the link of a shop");
    let mut body = vec![0; length as usize];
    stream.read_exact(&mut body).await?;
    Ok(serde_json::from_slice(&body)?)
}
