//! A connection to each member of the database that is hit, past poolers and Services. It commits whenever its server is a
//! primary. So the database's outage is seen also where a synthetic order does not need it, and so would be two primaries.

use super::history::Write;
use super::journal::Journal;
use crate::world::{Access, World};
use anyhow::Result;
use shop_kit_tls::postgres_options;
use shop_plan::component::postgres::{MONITOR, POSTGRES_PORT};
use shop_plan::pod;
use sqlx::ConnectOptions;
use sqlx::postgres::PgConnectOptions;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

const INTERVAL: Duration = Duration::from_millis(200);
const RECONNECT_AFTER: Duration = Duration::from_millis(500);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// It writes to the WAL and to no table, and waits for the standby like any commit. The file's name begins with the timeline.
const WRITE: &str =
    "select case when not pg_is_in_recovery() then pg_walfile_name(pg_logical_emit_message(true, 'drill', '')) end";

/// They end when this is dropped.
#[derive(Default)]
pub struct Witnesses {
    addresses: HashSet<(String, String)>,
    tasks: JoinSet<()>,
}

impl Witnesses {
    /// Adds one for each member that is new, or has another address.
    pub fn follow(&mut self, journal: &Arc<Journal>, shard: &str, world: &World, access: &Access) {
        journal.history().successes.entry(words(shard)).or_default();
        for pod in world.part(shard) {
            let (Some(ip), Some(port)) = (pod::ip(pod), pod::port(pod, POSTGRES_PORT)) else {
                continue;
            };
            if !self.addresses.insert((pod::name(pod).into(), ip.into())) {
                continue;
            }
            let login = PgConnectOptions::new_without_pgpass()
                .host(ip)
                .port(port)
                .database("postgres");
            let login = login
                .username(MONITOR)
                .password(&access.monitor_password)
                .application_name("shop-drill");
            let login = postgres_options(login.disable_statement_logging(), access.tls.as_ref());
            let (journal, shard, member) = (journal.clone(), shard.to_owned(), pod::name(pod).to_owned());
            self.tasks.spawn(async move {
                loop {
                    let Err(error) = write(&journal, &login, &shard, &member).await;
                    journal.history().last_failure = Some(format!("{member}: {error}"));
                    sleep(RECONNECT_AFTER).await;
                }
            });
        }
    }
}

fn words(shard: &str) -> String {
    format!("writes to {shard}")
}

/// A write is waited for without end: the role has few connections, and the sentinels need them.
async fn write(
    journal: &Journal,
    login: &PgConnectOptions,
    shard: &str,
    member: &str,
) -> Result<std::convert::Infallible> {
    let mut server = timeout(CONNECT_TIMEOUT, login.connect()).await??;
    loop {
        let begun = journal.now();
        // All of the answer: the row comes before the commit.
        let files: Vec<Option<String>> = sqlx::query_scalar(WRITE).fetch_all(&mut server).await?;
        if let Some(timeline) = files
            .iter()
            .flatten()
            .find_map(|file| u32::from_str_radix(file.get(..8)?, 16).ok())
        {
            let (mut history, acknowledged) = (journal.history(), journal.now());
            history.writes.push(Write {
                member: member.into(),
                timeline,
                begun,
                acknowledged,
            });
            history.successes.entry(words(shard)).or_default().push(acknowledged);
        }
        sleep(INTERVAL).await;
    }
}
