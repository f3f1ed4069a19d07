//! Redis as a cache of which any server may be down: then only its keys miss. Each key goes straight to the server of its slot.
//! The library's client for clusters is not used, because it holds up all requests while it looks for a lost server.

mod server;
mod slots;

use super::Entry;
use crate::config::RedisSettings;
use futures::future::join_all;
use slots::Slots;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Of a request.
const TIMEOUT: Duration = Duration::from_millis(50);
/// Versions are compared as numbers, which Lua keeps exactly up to 2^53.
const PUT_NEWER: &str = "local held = redis.call('GET', KEYS[1])
local version = held and tonumber(string.match(held, '^(%d+):'))
if version and version > tonumber(ARGV[1]) then return held end
redis.call('SET', KEYS[1], ARGV[2], 'PX', ARGV[3])
return false";

/// Redis does not answer.
#[derive(Clone, Copy, Debug)]
pub struct Down;

/// Cloning shares the connections.
#[derive(Clone)]
pub struct RedisCache {
    slots: Arc<Slots>,
    timeout: Duration,
    prefix: Arc<str>,
}

impl RedisCache {
    /// Returns at once; the connection follows.
    pub fn start(settings: RedisSettings, stop: CancellationToken) -> Self {
        Self::start_with(settings, TIMEOUT, stop)
    }

    /// With another timeout, for tests on slow machines.
    pub fn start_with(settings: RedisSettings, timeout: Duration, stop: CancellationToken) -> Self {
        let (slots, prefix) = (
            Arc::new(Slots::default()),
            format!("{}product:", settings.prefix).into(),
        );
        tokio::spawn(stop.run_until_cancelled_owned(slots.clone().follow(settings)));
        Self { slots, timeout, prefix }
    }

    /// To the servers of all keys.
    pub fn is_connected(&self) -> bool {
        self.slots.are_served()
    }

    pub async fn get(&self, key: &str) -> Result<Option<Entry>, Down> {
        let key = format!("{}{key}", self.prefix);
        self.run(&key, redis::cmd("GET").arg(&key)).await
    }

    /// In the order of `keys`.
    pub async fn get_many(&self, keys: &[String]) -> Vec<Result<Option<Entry>, Down>> {
        join_all(keys.iter().map(|key| self.get(key))).await
    }

    /// Writes the entry unless there is a newer one, which is then returned.
    pub async fn put_newer(&self, key: &str, entry: &Entry, ttl: Duration) -> Result<Option<Entry>, Down> {
        let (key, mut command) = (format!("{}{key}", self.prefix), redis::cmd("EVAL"));
        command.arg(PUT_NEWER).arg(1).arg(&key);
        command
            .arg(entry.version)
            .arg(entry.encode())
            .arg(ttl.as_millis() as u64);
        self.run(&key, &command).await
    }

    async fn run(&self, key: &str, command: &redis::Cmd) -> Result<Option<Entry>, Down> {
        let answer = match self.slots.server_of(key) {
            Some(server) => server.run::<Option<Vec<u8>>>(command, self.timeout).await,
            None => Err(Down),
        };
        Ok(answer.inspect_err(|_| self.slots.doubt())?.and_then(Entry::decode))
    }
}
