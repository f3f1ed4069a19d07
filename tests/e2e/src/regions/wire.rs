//! The distance between the regions: a proxy on this machine in front of each region's link.

use crate::{Shop, receiver};
use anyhow::{Context, Result};
use k8s_openapi::api::core::v1::Service;
use shop_kit_testbed::delay::carry;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

pub const ROUND_TRIP: Duration = Duration::from_millis(60);

/// The proxies end when it is dropped.
pub struct Wire {
    /// Where the links of the first and the second region are reached.
    pub addresses: [SocketAddr; 2],
    round_trip: watch::Sender<Duration>,
    is_cut: watch::Sender<bool>,
    _proxies: JoinSet<()>,
}

impl Wire {
    pub async fn between(shops: [&Shop; 2]) -> Result<Self> {
        let (round_trip, is_cut) = (watch::Sender::new(ROUND_TRIP), watch::Sender::new(false));
        let (mut addresses, mut proxies) = (Vec::new(), JoinSet::new());
        for shop in shops {
            let listener = receiver::listen(shop).await?;
            addresses.push(listener.local_addr()?);
            let link = Link {
                services: shop.cluster.api(shop.namespace()),
                name: format!("{}-region-link-peer", shop.name),
                node: shop.cluster.node_address().await?.trim_matches(['[', ']']).parse()?,
                node_port: None,
            };
            proxies.spawn(proxy(listener, link, round_trip.subscribe(), is_cut.subscribe()));
        }
        Ok(Self {
            addresses: [addresses[0], addresses[1]],
            round_trip,
            is_cut,
            _proxies: proxies,
        })
    }

    pub fn set_round_trip(&self, round_trip: Duration) {
        self.round_trip.send_replace(round_trip);
    }

    /// A cut closes all connections, and every new one.
    pub fn set_cut(&self, is_cut: bool) {
        self.is_cut.send_replace(is_cut);
    }
}

/// The NodePort Service of a link.
struct Link {
    services: kube::Api<Service>,
    name: String,
    node: IpAddr,
    node_port: Option<u16>,
}

impl Link {
    async fn address(&mut self) -> Result<SocketAddr> {
        if self.node_port.is_none() {
            let ports = self.services.get(&self.name).await?.spec.and_then(|it| it.ports);
            let port = ports.and_then(|ports| ports.first()?.node_port);
            self.node_port = port.map(u16::try_from).transpose()?;
        }
        Ok((self.node, self.node_port.context("no node port")?).into())
    }
}

async fn proxy(
    listener: TcpListener,
    mut link: Link,
    round_trip: watch::Receiver<Duration>,
    is_cut: watch::Receiver<bool>,
) {
    let mut connections = JoinSet::new();
    while let Ok((client, _)) = listener.accept().await {
        while connections.try_join_next().is_some() {}
        let Ok(address) = link.address().await else { continue };
        let (round_trip, mut is_cut) = (round_trip.clone(), is_cut.clone());
        connections.spawn(async move {
            tokio::select! {
                biased;
                _ = is_cut.wait_for(|is_cut| *is_cut) => {}
                _ = relay(client, address, round_trip) => {}
            }
        });
    }
}

async fn relay(client: TcpStream, address: SocketAddr, round_trip: watch::Receiver<Duration>) -> Result<()> {
    let server = TcpStream::connect(address).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (client, server, one_way) = (client.into_split(), server.into_split(), || *round_trip.borrow() / 2);
    tokio::join!(
        carry(client.0, server.1, one_way, || false),
        carry(server.0, client.1, one_way, || false)
    );
    Ok(())
}
