//! Restarts the pooler's sentinel when it has exited or hangs. The watchdog removes a file, and the sentinel recreates it.

use super::lifecycle::route_to_service;
use crate::{signal_server, variable};
use anyhow::{Context, Result};
use std::path::PathBuf;
use std::process::Command;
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

pub fn run(mut sentinel: Command, heartbeat: &Heartbeat) -> ! {
    loop {
        // Without a sentinel, PgBouncer must connect to the Service and must not stay paused.
        let watched = watch(&mut sentinel, heartbeat, INTERVAL);
        for outcome in [watched, route_to_service(), signal_server("HUP"), signal_server("USR2")] {
            if let Err(error) = outcome {
                log!("WARNING", "{error:#}");
            }
        }
    }
}

/// Starts the sentinel, and kills it after an interval without a heartbeat.
fn watch(sentinel: &mut Command, heartbeat: &Heartbeat, interval: Duration) -> Result<()> {
    let child = sentinel.spawn();
    std::thread::sleep(interval);
    let mut child = child.context("cannot start the pooler's sentinel")?;
    while heartbeat.take() {
        std::thread::sleep(interval);
    }
    log!("WARNING", "the pooler's sentinel has exited or hangs: restarting it");
    child.kill()?;
    child.wait()?;
    Ok(())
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

    #[test]
    fn a_sentinel_that_stops_giving_heartbeats_is_killed() {
        let folder = tempfile::tempdir().unwrap();
        let heartbeat = Heartbeat(folder.path().join("heartbeat"));
        heartbeat.give().unwrap();
        // `cat` runs for as long as the pipe is open, so the watchdog returns only if it kills the process.
        let (reader, _writer) = std::io::pipe().unwrap();
        let mut sentinel = Command::new("cat");
        sentinel.stdin(reader);
        watch(&mut sentinel, &heartbeat, Duration::from_millis(1)).unwrap();
        assert!(!heartbeat.take());
    }
}
