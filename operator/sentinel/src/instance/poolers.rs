//! Pauses and resumes the poolers of the member's primary through their admin consoles.

use crate::pooler::admin::{Admin, Unreachable};
use crate::{AUTHORITIES, CERTIFICATE, KEY, certificate_folder};
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);

/// The addresses behind a headless Service. There are none if DNS does not answer within a second.
pub async fn look_up(service: &str) -> BTreeSet<IpAddr> {
    let found = timeout(SECOND, tokio::net::lookup_host((service, 0))).await;
    found.into_iter().flatten().flatten().map(|it| it.ip()).collect()
}

#[derive(Clone)]
pub struct Poolers {
    pub admin: Admin,
    pub port: String,
}

impl Poolers {
    /// Waits a second for open transactions. Longer ones are aborted when PostgreSQL stops.
    pub async fn pause(&self, addresses: BTreeSet<IpAddr>) {
        let pause = |address| {
            let poolers = self.clone();
            async move { poolers.send(address, &["PAUSE"], SECOND).await }
        };
        JoinSet::from_iter(addresses.into_iter().map(pause)).join_all().await;
    }

    /// Retries until every pooler has been resumed. Patroni kills the callback when the member's state changes again.
    pub async fn resume_all(&self, look_up: impl AsyncFn() -> BTreeSet<IpAddr>) {
        let mut resumed = BTreeSet::new();
        loop {
            let found = look_up().await;
            let resume = |address: &IpAddr| {
                let (poolers, address) = (self.clone(), *address);
                async move { poolers.resume(address).await.map(|()| address) }
            };
            let outcomes = JoinSet::from_iter(found.difference(&resumed).map(resume));
            resumed.extend(outcomes.join_all().await.into_iter().flatten());
            if !found.is_empty() && found.is_subset(&resumed) {
                return;
            }
            sleep(SECOND).await;
        }
    }

    /// A pooler's sentinel has already pointed it at this member's address, and new connections would pause clients again.
    /// A pooler without a sentinel still uses the Service, which leads to this member by now.
    async fn resume(&self, address: IpAddr) -> Result<(), Unreachable> {
        let databases = self.send(address, &["SHOW DATABASES", "RESUME"], 3 * SECOND).await?;
        if databases.contains(".svc") {
            self.send(address, &["RECONNECT"], 3 * SECOND).await?;
        }
        Ok(())
    }

    /// A refused command is not a failure: the pooler may not have been paused.
    async fn send(&self, address: IpAddr, commands: &[&str], limit: Duration) -> Result<String, Unreachable> {
        let mut psql = self.admin.psql(commands)?;
        psql.args(["--host", &address.to_string(), "--port", &self.port]);
        psql.env("PGCONNECT_TIMEOUT", "2");
        if let Some(folder) = certificate_folder() {
            let files = [
                ("PGSSLROOTCERT", AUTHORITIES),
                ("PGSSLCERT", CERTIFICATE),
                ("PGSSLKEY", KEY),
            ];
            psql.envs(files.map(|(name, file)| (name, folder.join(file))));
            psql.env("PGSSLMODE", "verify-ca");
        }
        Ok(Admin::run(psql, limit).await?.output)
    }
}
