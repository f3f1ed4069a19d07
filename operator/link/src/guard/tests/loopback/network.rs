//! What lies between the regions: a proxy that delays WAL and can stall in each direction, and a witness in memory.

use super::SHARD;
use crate::guard::{Stored, Witness};
use anyhow::{Result, ensure};
use futures::FutureExt;
use futures::future::BoxFuture;
use shop_kit_testbed::delay;
use shop_plan::datastore::witness::Ruling;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

/// The directions in which the link carries nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Cut {
    pub to_west: bool,
    pub to_east: bool,
}

impl Cut {
    pub const NONE: Self = Self {
        to_west: false,
        to_east: false,
    };
    pub const BOTH: Self = Self {
        to_west: true,
        to_east: true,
    };
}

pub struct Network {
    one_way: Duration,
    state: Mutex<State>,
}

#[derive(Default)]
pub struct State {
    pub cut: Cut,
    pub without_witness: Vec<&'static str>,
    stored: Option<Stored>,
}

impl Network {
    pub fn new(round_trip: Duration) -> Arc<Self> {
        let (one_way, state) = (round_trip / 2, Mutex::default());
        Arc::new(Self { one_way, state })
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub fn ruling(&self) -> Ruling {
        self.state().stored.clone().map(|it| it.ruling).unwrap_or_default()
    }

    /// Cuts the link, and the east's way to the witness, if the shard is in sync.
    pub fn isolate_the_east(&self) -> bool {
        let mut state = self.state();
        let is_in_sync = state.stored.as_ref().is_some_and(|it| it.ruling.is_in_sync(SHARD));
        if is_in_sync {
            (state.cut, state.without_witness) = (Cut::BOTH, vec!["east"]);
        }
        is_in_sync
    }

    pub fn repair(&self) {
        let mut state = self.state();
        (state.cut, state.without_witness) = (Cut::NONE, Vec::new());
    }

    /// Relays the standby's connections to the primary.
    pub async fn proxy(self: Arc<Self>, listener: TcpListener, primary: (String, u16)) {
        let mut connections = JoinSet::new();
        loop {
            let standby = listener.accept().await.unwrap().0;
            let Ok(primary) = TcpStream::connect(&primary).await else {
                continue;
            };
            let [standby, primary] = [standby, primary].map(|stream| {
                stream.set_nodelay(true).unwrap();
                stream.into_split()
            });
            connections.spawn(self.clone().carry(standby.0, primary.1, |cut| cut.to_east));
            connections.spawn(self.clone().carry(primary.0, standby.1, |cut| cut.to_west));
        }
    }

    async fn carry(self: Arc<Self>, from: OwnedReadHalf, to: OwnedWriteHalf, is_stalled: fn(Cut) -> bool) {
        delay::carry(from, to, || self.one_way, || is_stalled(self.state().cut)).await;
    }
}

pub struct WitnessClient(pub Arc<Network>, pub &'static str);

impl WitnessClient {
    fn call<T>(&self, request: impl FnOnce(&mut Option<Stored>) -> T) -> Result<T> {
        let mut state = self.0.state();
        ensure!(!state.without_witness.contains(&self.1), "no route");
        Ok(request(&mut state.stored))
    }
}

impl Witness for WitnessClient {
    fn read(&self) -> BoxFuture<'_, Result<Option<Stored>>> {
        std::future::ready(self.call(|stored| stored.clone())).boxed()
    }

    fn replace<'a>(&'a self, version: Option<&'a str>, ruling: &'a Ruling) -> BoxFuture<'a, Result<bool>> {
        let replace = |stored: &mut Option<Stored>| {
            let is_unchanged = stored.as_ref().map(|it| &*it.resource_version) == version;
            if is_unchanged {
                let (ruling, resource_version) = (ruling.clone(), format!("{}.", version.unwrap_or_default()));
                *stored = Some(Stored {
                    ruling,
                    resource_version,
                });
            }
            is_unchanged
        };
        std::future::ready(self.call(replace)).boxed()
    }
}
