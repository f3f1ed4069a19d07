//! `shop-operator link`: connects the two regions of a shop. Each region has its own certificate authority, so a
//! replication connection consists of three TLS sessions:
//!
//! ```text
//! standby leader ──► this region's link ──► the other region's link ──► leader of the same shard
//! ```
//!
//! The requests that a gateway forwards take the same way to the other region's gateway.
//! See docs/decisions/standby-region.md.

mod guard;
mod peer;
mod postgres;
#[cfg(test)]
mod tests;
mod transport;
mod watch;

use anyhow::{Context, Result, ensure};
use futures::future::BoxFuture;
pub use guard::{Guard, Stored, Witness};
use peer::{Hello, Wanted};
use shop_kit_tls::Tls;
use shop_plan::datastore::region::{Config, GatewayConfig, Record};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncWriteExt, copy_bidirectional_with_sizes};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use transport::{Accepted, Connected};
use watch::Watch;

/// The time that a connection gets until it only carries data.
const SETUP: Duration = Duration::from_secs(10);
/// The time that the other region gets to send its record.
const RECORD: Duration = Duration::from_secs(5);
/// Shorter than any link waits for this region's record.
const OWN_RECORD: Duration = Duration::from_secs(2);
/// The time that the other region gets to connect to its gateway. Requests are waiting meanwhile.
const GATEWAY: Duration = Duration::from_millis(2500);
const BUFFER_BYTES: usize = 64 << 10;

/// Returns this region's current record.
pub type RecordSource = Box<dyn Fn() -> BoxFuture<'static, Result<Record>> + Send + Sync>;

pub struct Link {
    pub config: Config,
    /// The certificate that the shop's own authority has issued for the link.
    pub local: Tls,
    pub record: RecordSource,
}

pub struct Listeners {
    /// For the other region's link.
    pub peer: TcpListener,
    /// For this region's PostgreSQL servers.
    pub replication: TcpListener,
    /// For the operator.
    pub control: TcpListener,
    /// For this region's gateway.
    pub gateway: TcpListener,
}

impl Link {
    /// Serves until `stop` is ready. A shop with synchronous replication has a guard.
    pub async fn serve(self, listeners: Listeners, guard: Option<Guard>, stop: impl Future<Output = ()>) {
        let (link, watch) = (Arc::new(self), guard.is_some().then(Arc::<Watch>::default));
        let answer_operator = |it| link.clone().answer_operator(it, watch.clone());
        let serving = futures::future::join4(
            transport::serve("peer", listeners.peer, |it| link.clone().answer_peer(it)),
            transport::serve("replication", listeners.replication, |it| {
                link.clone().forward_member(it)
            }),
            transport::serve("control", listeners.control, answer_operator),
            transport::serve("gateway", listeners.gateway, |it| link.clone().forward_gateway(it)),
        );
        let watching = async {
            match watch.as_ref().zip(guard) {
                Some((watch, guard)) => watch.run(&link, guard, stop).await,
                None => stop.await,
            }
        };
        tokio::select! {
            _ = serving => {}
            () = watching => {}
        }
    }

    /// Sends the other region's record, or the reason why it cannot be read. A second line has the witness's ruling.
    async fn answer_operator(self: Arc<Self>, stream: TcpStream, watch: Option<Arc<Watch>>) -> Result<()> {
        let mut operator = timeout(SETUP, transport::accept(stream, &self.local)).await??;
        let answer = match watch {
            Some(watch) => watch.report()?,
            None => serde_json::to_string(&self.ask_for_record(RECORD).await.map_err(|error| format!("{error:#}")))?,
        };
        operator.write_all(answer.as_bytes()).await?;
        Ok(operator.shutdown().await?)
    }

    async fn ask_for_record(&self, limit: Duration) -> Result<Record> {
        let (host, port) = (&self.config.peer_host, self.config.peer_port);
        let answer = timeout(limit, peer::call(&self.config, Wanted::Record)).await.ok();
        let (_, record) =
            answer.with_context(|| format!("{host}, port {port}, has not answered within {limit:?}"))??;
        let record = record.context("the other region has sent no record")?;
        ensure!(
            record.region == self.config.peer_region,
            "the other cluster has the record of region {:.63}",
            record.region
        );
        Ok(record)
    }

    /// A member reaches only the shard for which its certificate was issued.
    async fn forward_member(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        let setup = async {
            let mut member = postgres::accept(stream, &self.local).await?;
            let mut shards = self.config.shards.iter();
            let shard = shards.find(|(_, it)| transport::has_name(member.get_ref().1, &it.host));
            let (label, _) = shard.context("the client does not have the certificate of a database")?;
            let startup = postgres::Startup::read(&mut member).await?;
            match self.ask_for_shard(label).await {
                Ok(mut peer) => {
                    startup.write(&mut peer).await?;
                    Ok((member, peer))
                }
                Err(error) => {
                    postgres::refuse(&mut member, &format!("region link: {error:#}")).await?;
                    Err(error.context(format!("{label} cannot reach the other region")))
                }
            }
        };
        let (member, peer) = timeout(SETUP, setup).await??;
        relay(member, peer).await;
        Ok(())
    }

    /// The other region trusts the headers of a forwarded request, so only the gateway may send one.
    async fn forward_gateway(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        let setup = async {
            let client = transport::accept(stream, &self.local).await?;
            ensure!(
                transport::has_name(client.get_ref().1, &self.gateway()?.name),
                "the client does not have the certificate of the gateway"
            );
            let answer = timeout(GATEWAY, peer::call(&self.config, Wanted::Gateway)).await;
            Ok((client, answer.context("the other region does not answer")??.0))
        };
        let (client, peer) = timeout(SETUP, setup).await??;
        relay(client, peer).await;
        Ok(())
    }

    fn gateway(&self) -> Result<&GatewayConfig> {
        let gateway = self.config.gateway.as_ref();
        gateway.context("its manifest does not have spec.multiRegion.standby: Serving")
    }

    async fn connect_to_gateway(&self) -> Result<Connected> {
        let GatewayConfig { name, host, port } = self.gateway()?;
        let connect = async { transport::connect(transport::dial(host, *port).await?, name, &self.local).await };
        connect.await.context("it cannot connect to its gateway")
    }

    async fn ask_for_shard(&self, label: &str) -> Result<Connected> {
        let (label, epoch) = (label.to_owned(), (self.record)().await?.epoch);
        Ok(peer::call(&self.config, Wanted::Shard { label, epoch }).await?.0)
    }

    async fn answer_peer(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        if let Some((peer, server)) = timeout(SETUP, self.set_up_peer(stream)).await?? {
            relay(peer, server).await;
        }
        Ok(())
    }

    /// Returns the connections to relay, unless the other region has only asked for the record.
    async fn set_up_peer(&self, stream: TcpStream) -> Result<Option<(Accepted, Connected)>> {
        let (mut peer, Hello { wanted, .. }) = peer::accept(stream, &self.config).await?;
        let connected = match &wanted {
            Wanted::Record => {
                let record = self.own_record().await;
                peer::answer(&mut peer, record.map(Some)).await?;
                peer.shutdown().await?;
                return Ok(None);
            }
            Wanted::Shard { label, epoch } => self.connect_to_leader(label, *epoch).await,
            Wanted::Gateway => self.connect_to_gateway().await,
        };
        let mut server = match connected {
            Ok(server) => server,
            Err(error) => return peer::answer(&mut peer, Err(error)).await.map(|()| None),
        };
        peer::answer(&mut peer, Ok(None)).await?;
        if let Wanted::Shard { .. } = wanted {
            let startup = postgres::Startup::read(&mut peer).await?;
            let startup = startup.for_replication(&self.config.peer_region)?;
            startup.write(&mut server).await?;
        }
        Ok(Some((peer, server)))
    }

    /// An API server that hangs must not make this region look silent to the other.
    async fn own_record(&self) -> Result<Record> {
        let record = timeout(OWN_RECORD, (self.record)())
            .await
            .context("its API server does not answer");
        record.flatten().context("it cannot read its record")
    }

    async fn connect_to_leader(&self, label: &str, epoch: u32) -> Result<Connected> {
        let record = self.own_record().await?;
        ensure!(
            record.is_source_for(epoch),
            "it is {:?} at epoch {}, and so is no source for a region at epoch {epoch}",
            record.phase,
            record.epoch
        );
        let shard = self.config.shards.get(label);
        let shard = shard.with_context(|| format!("it has no shard {label:.63}"))?;
        let connected = postgres::connect(&shard.host, shard.port, &Tls::Folder(shard.tls.clone().into())).await;
        connected.with_context(|| format!("it cannot connect to the leader of {label}"))
    }
}

/// PostgreSQL and Envoy log why a connection has ended, so the link does not.
async fn relay(mut client: Accepted, mut server: Connected) {
    let _ = copy_bidirectional_with_sizes(&mut client, &mut server, BUFFER_BYTES, BUFFER_BYTES).await;
}
