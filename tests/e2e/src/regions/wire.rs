//! The distance between the sites: proxies on this machine in front of each region's link, and between each region and the
//! witness.

use crate::{Shop, receiver};
use anyhow::{Context, Result};
use k8s_openapi::api::core::v1::Service;
use shop_kit_testbed::delay::carry;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream, lookup_host};
use tokio::sync::watch;
use tokio::task::JoinSet;

pub const ROUND_TRIP: Duration = Duration::from_millis(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Site {
    East,
    West,
    Witness,
}

#[derive(Default)]
struct State {
    round_trip: Duration,
    is_cut: bool,
    /// The directions, from one site to another, in which nothing arrives.
    stalled: Vec<[Site; 2]>,
}

/// The proxies end when it is dropped.
pub struct Wire {
    /// Where the links of the east and the west are reached.
    pub addresses: [SocketAddr; 2],
    /// Where the east and the west reach the witness.
    pub witness_addresses: [SocketAddr; 2],
    state: watch::Sender<State>,
    _proxies: JoinSet<()>,
}

impl Wire {
    pub async fn between([east, west]: [&Shop; 2]) -> Result<Self> {
        let state = watch::Sender::new(State {
            round_trip: ROUND_TRIP,
            ..State::default()
        });
        let mut proxies = JoinSet::new();
        let mut start = async |server: Server, way: [Site; 2]| {
            let listener = receiver::listen(east).await?;
            let address = listener.local_addr()?;
            proxies.spawn(proxy(listener, server, way, state.subscribe()));
            anyhow::Ok(address)
        };
        let addresses = [
            start(Server::link_of(east).await?, [Site::West, Site::East]).await?,
            start(Server::link_of(west).await?, [Site::East, Site::West]).await?,
        ];
        let witness_addresses = [
            start(Server::api().await?, [Site::East, Site::Witness]).await?,
            start(Server::api().await?, [Site::West, Site::Witness]).await?,
        ];
        Ok(Self {
            addresses,
            witness_addresses,
            state,
            _proxies: proxies,
        })
    }

    pub fn set_round_trip(&self, round_trip: Duration) {
        self.state.send_modify(|it| it.round_trip = round_trip);
    }

    /// A cut closes all connections, and every new one.
    pub fn set_cut(&self, is_cut: bool) {
        self.state.send_modify(|it| it.is_cut = is_cut);
    }

    /// Holds back everything in these directions, and in no others. As with lost packets, neither end gets an error.
    pub fn stall(&self, directions: &[[Site; 2]]) {
        self.state.send_modify(|it| it.stalled = directions.to_vec());
    }
}

enum Server {
    At(SocketAddr),
    /// The NodePort Service of a link, which may not exist yet.
    Link {
        services: Box<kube::Api<Service>>,
        name: String,
        node: IpAddr,
    },
}

impl Server {
    async fn link_of(shop: &Shop) -> Result<Self> {
        Ok(Self::Link {
            services: shop.cluster.api(shop.namespace()).into(),
            name: format!("{}-region-link-peer", shop.name),
            node: shop.cluster.node_address().await?.trim_matches(['[', ']']).parse()?,
        })
    }

    /// The API server of the cluster under test.
    async fn api() -> Result<Self> {
        let url = kube::Config::infer().await?.cluster_url;
        let host = url.host().context("the API server has no host")?;
        let mut found = lookup_host(format!("{host}:{}", url.port_u16().unwrap_or(443))).await?;
        Ok(Self::At(found.next().context("the API server has no address")?))
    }

    async fn address(&mut self) -> Result<SocketAddr> {
        let address = match self {
            Self::At(address) => *address,
            Self::Link { services, name, node } => {
                let ports = services.get(name).await?.spec.and_then(|it| it.ports);
                let port = ports.and_then(|ports| ports.first()?.node_port);
                (*node, u16::try_from(port.context("no node port")?)?).into()
            }
        };
        *self = Self::At(address);
        Ok(address)
    }
}

/// `way` leads from the site of the clients to the site of the server.
async fn proxy(listener: TcpListener, mut server: Server, way: [Site; 2], state: watch::Receiver<State>) {
    let mut connections = JoinSet::new();
    while let Ok((client, _)) = listener.accept().await {
        while connections.try_join_next().is_some() {}
        let Ok(address) = server.address().await else { continue };
        let (state, mut changes) = (state.clone(), state.clone());
        connections.spawn(async move {
            tokio::select! {
                biased;
                _ = changes.wait_for(|it| it.is_cut) => {}
                _ = relay(client, address, way, state) => {}
            }
        });
    }
}

async fn relay(
    client: TcpStream,
    address: SocketAddr,
    [from, to]: [Site; 2],
    state: watch::Receiver<State>,
) -> Result<()> {
    let server = TcpStream::connect(address).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (client, server) = (client.into_split(), server.into_split());
    let one_way = || state.borrow().round_trip / 2;
    let is_stalled = |direction: [Site; 2]| state.borrow().stalled.contains(&direction);
    tokio::join!(
        carry(client.0, server.1, one_way, || is_stalled([from, to])),
        carry(server.0, client.1, one_way, || is_stalled([to, from]))
    );
    Ok(())
}
