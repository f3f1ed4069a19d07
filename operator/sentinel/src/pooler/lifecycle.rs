//! `shop-sentinel pgbouncer`: starts and stops the PgBouncer of a pooler pod.

use super::admin::Admin;
use super::users;
use crate::supervisor::{self, Helpers};
use crate::{replace_file, signal_server, variable};
use anyhow::{Result, bail};
use std::path::Path;
use std::time::Duration;
use tokio::time::sleep;

/// SIGTERM would wait for clients that never leave. This shutdown refuses new transactions and ends with the last one, but
/// it says nothing to clients that are idle or wait for a server, which then cannot know whether their statement ran. The
/// timeouts give these clients an error, after which the services send the statement again.
const SHUTDOWN: [&str; 3] = [
    "SET client_idle_timeout = '0.000001'",
    "SET query_wait_timeout = '0.000001'",
    "SHUTDOWN WAIT_FOR_SERVERS",
];

pub async fn run(arguments: &[&str]) -> Result<()> {
    crate::name_process("shop-pgbouncer");
    match arguments {
        ["start", "--sentinel", pgbouncer] => start(Helpers::PoolerWithSentinel, pgbouncer),
        ["start", pgbouncer] => start(Helpers::Pooler, pgbouncer),
        ["pre-stop"] => stop().await,
        _ => bail!("usage: shop-sentinel pgbouncer start [--sentinel] PGBOUNCER | pre-stop"),
    }
}

fn start(helpers: Helpers, pgbouncer: &str) -> Result<()> {
    route_to_service()?;
    // The supervisor first notes the passwords, so that it cannot miss a change.
    supervisor::spawn(helpers)?;
    users::write()?;
    supervisor::exec(&[pgbouncer, &variable("ROUTE_FILE")?])
}

/// Points PgBouncer's configuration file at the Service. The sentinel replaces this file.
pub fn route_to_service() -> Result<()> {
    let include = format!("%include {}\n", variable("BASE_FILE")?);
    replace_file(Path::new(&variable("ROUTE_FILE")?), &include)
}

async fn stop() -> Result<()> {
    // Services need a moment to stop sending new clients here.
    sleep(Duration::from_secs(2)).await;
    let admin = Admin::new(variable("ADMIN")?)?;
    let reply = async { Admin::run(admin.psql(&SHUTDOWN)?, Duration::from_secs(8)).await };
    if !reply.await.is_ok_and(|reply| reply.is_accepted) {
        signal_server("INT")?;
    }
    // The container ends as soon as PgBouncer has exited.
    sleep(Duration::from_secs(10)).await;
    Ok(())
}
