//! A copy of a service's API on loopback, over the shop's own datastores, with few connections to each database.

use super::{Setup, processes};
use anyhow::{Context, bail};
use shop_contract::env;
use shop_contract::probe::{METRICS, READY};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::process::{Child, Command};
use tokio::time::Instant;
use uuid::Uuid;

const CONNECTIONS: u32 = 4;
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// Signs the tokens that these copies accept, and the shop does not.
pub const TOKEN_SEED: &str = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";
const PUBLIC_KEY: &str = "iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w=";

pub struct Program {
    pub api: String,
    admin: String,
    /// Ends with the value.
    child: Child,
}

impl Program {
    /// `settings` add to the environment, or remove from it with an empty value.
    pub async fn start(
        setup: &Setup<'_>,
        bin: &Path,
        service: &str,
        settings: &[(&str, &str)],
    ) -> anyhow::Result<Self> {
        let [api, admin] = [free_port().await?, free_port().await?].map(|port| format!("127.0.0.1:{port}"));
        let program = bin.join("shop-server");
        let mut command = Command::new(&program);
        command
            .args(["serve", service])
            .stdout(Stdio::null())
            .kill_on_drop(true);
        set_environment(&mut command, setup);
        command.env(env::LISTEN, &api).env(env::LISTEN_ADMIN, &admin);
        let child = command.envs(settings.iter().copied()).spawn();
        let mut this = Self {
            api: format!("http://{api}"),
            admin: format!("http://{admin}"),
            child: child.with_context(|| format!("cannot start {}", program.display()))?,
        };
        this.until_ready()
            .await
            .with_context(|| format!("a copy of {service}"))?;
        Ok(this)
    }

    async fn until_ready(&mut self) -> anyhow::Result<()> {
        let deadline = Instant::now() + START_TIMEOUT;
        loop {
            if let Some(ended) = self.child.try_wait()? {
                bail!("shop-server ended at once: {ended}");
            }
            let answer = reqwest::get(format!("{}{READY}", self.admin)).await;
            if answer.is_ok_and(|answer| answer.status().is_success()) {
                return Ok(());
            }
            if Instant::now() > deadline {
                bail!("shop-server was not ready after {} s", START_TIMEOUT.as_secs());
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    pub async fn metrics(&self) -> anyhow::Result<String> {
        Ok(reqwest::get(format!("{}{METRICS}", self.admin)).await?.text().await?)
    }

    /// How many of its spans had this outcome.
    pub async fn spans(&self, outcome: &str) -> anyhow::Result<f64> {
        let (text, series) = (
            self.metrics().await?,
            format!("shop_spans_total{{outcome=\"{outcome}\""),
        );
        let line = text.lines().find(|line| line.starts_with(&series));
        line.and_then(|line| line.rsplit(' ').next()?.parse().ok())
            .context("shop-server counts no spans")
    }

    /// Milliseconds so far.
    pub fn cpu(&self) -> anyhow::Result<f64> {
        self.child
            .id()
            .and_then(processes::cpu_of)
            .context("shop-server has ended")
    }
}

fn set_environment(command: &mut Command, Setup { bench, opened, .. }: &Setup<'_>) {
    let (catalog, orders) = (&opened.databases.catalog, &opened.orders);
    let port = catalog.port.to_string();
    command.env_clear().env(env::SHARD_MAP, &orders.shard_map).envs([
        (env::CATALOG_HOST, catalog.host.as_str()),
        (env::CATALOG_PORT, &port),
        (env::CATALOG_PRIMARY_HOST, &catalog.host),
        (env::CATALOG_PRIMARY_PORT, &port),
        (env::CATALOG_USER, &opened.catalog.user),
        (env::CATALOG_PASSWORD, opened.catalog.password.expose()),
        (env::ORDERS_USER, &orders.credentials.user),
        (env::ORDERS_PASSWORD, orders.credentials.password.expose()),
        (env::REDIS_ADDRESSES, bench.redis_addresses.as_deref().unwrap_or("")),
        (env::REDIS_MODE, &bench.redis_mode),
        (env::REDIS_USER, &bench.redis_user),
        (env::REDIS_PASSWORD, &bench.redis_password),
        (env::TOKEN_PUBLIC_KEY, PUBLIC_KEY),
        (env::SYNTHETIC_KEY, &Uuid::new_v4().to_string()),
        (env::POOL_SIZE, &CONNECTIONS.to_string()),
    ]);
}

async fn free_port() -> anyhow::Result<u16> {
    Ok(TcpListener::bind("127.0.0.1:0").await?.local_addr()?.port())
}
