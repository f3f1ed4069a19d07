//! `shop-sentinel watchdog` exits when the pooler's sentinel has exited or hangs. The container's start script then
//! points PgBouncer at the Service and starts a new sentinel. The watchdog removes a file, and the sentinel recreates it.

use crate::{name_process, variable};
use anyhow::Result;
use std::path::PathBuf;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(5);

pub struct Heartbeat(PathBuf);

impl Heartbeat {
    pub fn new() -> Result<Self> {
        Ok(Self(variable("HEARTBEAT_FILE")?.into()))
    }

    pub fn give(&self) -> Result<()> {
        if !std::fs::exists(&self.0)? {
            std::fs::write(&self.0, "")?;
        }
        Ok(())
    }

    /// Whether a heartbeat was given since the last call.
    fn take(&self) -> bool {
        std::fs::remove_file(&self.0).is_ok()
    }
}

pub fn run() -> Result<()> {
    name_process("shop-watchdog");
    let heartbeat = Heartbeat::new()?;
    loop {
        std::thread::sleep(INTERVAL);
        if !heartbeat.take() {
            log!("WARNING", "the pooler's sentinel has exited or hangs: restarting it");
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heartbeat_counts_once() {
        let folder = tempfile::tempdir().unwrap();
        let heartbeat = Heartbeat(folder.path().join("heartbeat"));
        heartbeat.give().unwrap();
        heartbeat.give().unwrap();
        assert_eq!([heartbeat.take(), heartbeat.take()], [true, false]);
    }
}
