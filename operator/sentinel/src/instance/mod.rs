//! `shop-sentinel instance`: the instance manager of a PostgreSQL member. It prepares the volume, replaces itself with
//! Patroni, and runs the hooks of Patroni and of the pod.
//! See docs/decisions/instance-manager.md.

mod api;
mod bootstrap;
mod consumers;
#[cfg(test)]
mod fixtures;
mod move_slots;
pub mod patches;
pub mod patroni_file;
mod poolers;
mod probes;
pub mod rewind;
mod start;
mod switchover;
mod volume;

use crate::supervisor::{self, Helpers};
use anyhow::{Result, bail};

pub async fn run(arguments: &[&str]) -> Result<()> {
    // Faults and administrators find the failover sentinel by the name of this binary.
    crate::name_process("shop-instance");
    let _ = crate::crypto_provider().install_default();
    match arguments {
        // The preflight check runs this to find out whether the image has an instance manager.
        ["check"] => Ok(()),
        // The command locks the volume. The helpers start first, so that they do not inherit the lock.
        ["launch", "--backup", command @ ..] => supervisor::launch(Helpers::MemberWithBackup, command),
        ["launch", command @ ..] => supervisor::launch(Helpers::Member, command),
        ["start", patroni] => start::run(patroni).await,
        ["pre-stop"] => switchover::pre_stop().await,
        ["before-stop"] => switchover::before_stop().await,
        ["disconnect-consumers"] => consumers::disconnect(&volume::Volume::of_pod()).await,
        ["callback", event, role, scope] => switchover::callback(event, role, scope).await,
        _ => bail!(
            "usage: shop-sentinel instance check | launch [--backup] COMMAND... | start PATRONI | pre-stop | \
             before-stop | disconnect-consumers | callback EVENT ROLE SCOPE"
        ),
    }
}
