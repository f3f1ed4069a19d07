//! Changes the firewall of a pod or of the node.

use std::fmt::Display;
use std::fs::File;

use anyhow::Result;

use crate::command::{path, run};
use crate::process;

/// A network namespace. It is held open, because its processes may be gone by the time that a fault is reverted.
pub struct Network(File);

impl Network {
    /// `None` if the pod does not run on this node.
    pub fn of_pod(pod: impl Display) -> Option<Self> {
        let open = |pid: &u32| File::open(format!("/proc/{pid}/ns/net")).ok();
        // A container's first process starts in the node's namespace, so the sandbox is the safest choice.
        let mut pids = process::with_sandboxes(&[pod]);
        pids.sort_by_key(|pid| !process::is_sandbox(*pid));
        pids.iter().find_map(open).map(Self)
    }

    pub fn of_this_process() -> Option<Self> {
        File::open("/proc/self/ns/net").ok().map(Self)
    }

    /// Applies nftables commands in one transaction.
    pub fn apply(&self, commands: &str) -> Result<()> {
        self.nft(&[commands])
    }

    /// Verifies that the kernel would accept the commands, without applying them.
    pub fn check(&self, commands: &str) -> Result<()> {
        self.nft(&["--check", commands])
    }

    fn nft(&self, arguments: &[&str]) -> Result<()> {
        let namespace = format!("--net={}", path(&self.0));
        run("nsenter", &[&[&namespace, "nft"], arguments].concat()).map(drop)
    }
}
