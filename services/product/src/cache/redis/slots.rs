//! Which server has which keys. A cluster is asked again after a request has failed, once a second at most.

use super::server::{self, CHECK_TIMEOUT, PAUSE, Server};
use crate::config::RedisSettings;
use rand::seq::IndexedRandom;
use redis::{Value, from_redis_value_ref};
use shop_kit_config::HostPort;
use std::ops::RangeInclusive;
use std::sync::Arc;
use tokio::sync::{Notify, watch};

/// Redis cluster specification, "Key distribution model".
const SLOTS: u16 = 16_384;
/// Of the questions in a row, one in so many goes to a seed: the known servers may be cut off, or no members any more.
const SEED_EVERY: u32 = 5;

type Ranges<T> = Vec<(RangeInclusive<u16>, T)>;

#[derive(Default)]
pub struct Slots {
    servers: watch::Sender<Ranges<Arc<Server>>>,
    doubted: Notify,
}

impl Slots {
    pub fn server_of(&self, key: &str) -> Option<Arc<Server>> {
        let (slot, servers) = (slot(key), self.servers.borrow());
        let found = servers.iter().find(|(slots, _)| slots.contains(&slot));
        found.map(|(_, server)| server.clone())
    }

    pub fn are_served(&self) -> bool {
        let servers = self.servers.borrow();
        let served = servers.iter().filter(|(_, server)| server.is_connected());
        served.map(|(slots, _)| slots.len()).sum::<usize>() == usize::from(SLOTS)
    }

    pub fn doubt(&self) {
        self.doubted.notify_one();
    }

    pub async fn follow(self: Arc<Self>, settings: RedisSettings) {
        if !settings.cluster {
            let only = settings.addresses.first().map(|at| (0..=SLOTS - 1, at.clone()));
            return self.assign(Vec::from_iter(only), &settings);
        }
        for question in (0..SEED_EVERY).cycle() {
            // A server that has lost its volume knows of none.
            if let Some(primaries) = self.ask(&settings, question == 0).await.filter(|all| !all.is_empty()) {
                self.assign(primaries, &settings);
            }
            tokio::time::sleep(PAUSE).await;
            if self.are_served() {
                self.doubted.notified().await;
            }
        }
    }

    async fn ask(&self, settings: &RedisSettings, of_seed: bool) -> Option<Ranges<HostPort>> {
        let mut command = redis::cmd("CLUSTER");
        command.arg("SLOTS");
        let mut known = self.servers.borrow().clone();
        known.retain(|(_, server)| server.is_connected() && !of_seed);
        let (known, seed) = (
            known.choose(&mut rand::rng()),
            settings.addresses.choose(&mut rand::rng())?,
        );
        let (answer, asked): (Vec<Vec<Value>>, _) = match known {
            Some((_, server)) => (server.run(&command, CHECK_TIMEOUT).await.ok()?, &server.address),
            None => {
                let connection = server::connect(seed, settings).await;
                let mut connection = connection.inspect_err(|error| tracing::debug!("redis: {error}")).ok()?;
                let answer = tokio::time::timeout(CHECK_TIMEOUT, command.query_async(&mut connection)).await;
                (answer.ok()?.ok()?, seed)
            }
        };
        Some(answer.iter().filter_map(|range| primary(range, asked)).collect())
    }

    /// Connections to servers that stay are kept.
    fn assign(&self, primaries: Ranges<HostPort>, settings: &RedisSettings) {
        let (former, mut next) = (self.servers.borrow().clone(), Ranges::<Arc<Server>>::new());
        for (slots, address) in primaries {
            let known = former.iter().chain(&next).find(|(_, server)| server.address == address);
            let server = known.map_or_else(
                || Arc::new(Server::start(address, settings)),
                |(_, server)| server.clone(),
            );
            next.push((slots, server));
        }
        self.servers.send_replace(next);
    }
}

/// From one entry of `CLUSTER SLOTS`. A server that has met no other does not know its own address.
fn primary(range: &[Value], asked: &HostPort) -> Option<(RangeInclusive<u16>, HostPort)> {
    let [first, last, Value::Array(primary), ..] = range else {
        return None;
    };
    let number = |value| from_redis_value_ref::<u16>(value).ok();
    let host = from_redis_value_ref::<String>(primary.first()?).ok();
    let address = HostPort {
        host: host
            .filter(|host| !host.is_empty())
            .unwrap_or_else(|| asked.host.clone()),
        port: number(primary.get(1)?)?,
    };
    Some((number(first)?..=number(last)?, address))
}

/// Of what stands between the first pair of braces, if anything does.
fn slot(key: &str) -> u16 {
    let tag = key.split_once('{').and_then(|(_, rest)| rest.split_once('}'));
    let hashed = tag.map(|(tag, _)| tag).filter(|tag| !tag.is_empty()).unwrap_or(key);
    crc16::State::<crc16::XMODEM>::calculate(hashed.as_bytes()) % SLOTS
}

#[cfg(test)]
mod tests {
    use redis::cluster_routing::Slot;

    #[test]
    fn a_key_has_the_slot_that_the_library_gives_it() {
        for key in ["product:1", "page:{ a { b } }", "a{}{b}", "a}{", "é{ü}"] {
            assert_eq!(Slot::new(super::slot(key)), Some(Slot::for_key(key)), "{key}");
        }
    }
}
