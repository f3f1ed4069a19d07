//! Two regions with one PostgreSQL server and two guards each, and customers who order in one of them.

use super::network::{Cut, Network, WitnessClient};
use super::{FAILOVER_AFTER, MEMBER, SHARD, TIMEOUT, record, until};
use crate::guard::{Guard, Hearing};
use crate::watch::{CALL_INTERVAL, CALL_LIMIT, GUARD_INTERVAL, ticks};
use anyhow::anyhow;
use shop_api::region::RegionPhase::{Active, Standby};
use shop_contract::shard_map::Address;
use shop_kit_config::Secret;
use shop_kit_postgres::{Credentials, Pool, Timeouts};
use shop_kit_testbed::Postgres;
use shop_plan::datastore::region::{Record, SLOT};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

#[derive(Clone, Copy)]
pub struct Acknowledged {
    pub order: i32,
    pub at: Instant,
    /// At the barrier.
    pub waited: Duration,
}

type Ledger = Arc<Mutex<Vec<Acknowledged>>>;

pub struct Region {
    name: &'static str,
    pub server: Postgres,
    pub pool: Pool,
    pub record: Arc<Mutex<Record>>,
    /// Its guards and customers.
    pub tasks: JoinSet<()>,
}

pub struct Regions {
    pub east: Region,
    pub west: Region,
    pub network: Arc<Network>,
    ledger: Ledger,
    _proxy: JoinSet<()>,
}

impl Regions {
    /// The east sells, and has no barrier yet.
    pub async fn start(round_trip: Duration) -> Self {
        let (network, mut proxy) = (Network::new(round_trip), JoinSet::new());
        let (east, west) = start_servers(&network, &mut proxy).await;
        let region = |name, server: Postgres, phase| Region {
            name,
            pool: pool(&server),
            server,
            record: Arc::new(Mutex::new(record(name, phase, 1))),
            tasks: JoinSet::new(),
        };
        let mut regions = Self {
            east: region("east", east, Active),
            west: region("west", west, Standby),
            network,
            ledger: Ledger::default(),
            _proxy: proxy,
        };
        for _ in 0..2 {
            let pool = regions.east.pool.clone();
            regions.east.tasks.spawn(customer(pool, regions.ledger.clone()));
        }
        regions
    }

    pub fn start_guards(&mut self) {
        let (east, west) = (self.east.record.clone(), self.west.record.clone());
        for (region, peer) in [(&mut self.east, west), (&mut self.west, east)] {
            for _ in 0..2 {
                let shards = [(SHARD.into(), region.server.url("postgres").parse().unwrap())].into();
                let witness = Box::new(WitnessClient(self.network.clone(), region.name));
                let guard = Guard::new(witness, shards, FAILOVER_AFTER);
                let records = [region.record.clone(), peer.clone()];
                region.tasks.spawn(watch(guard, self.network.clone(), records));
            }
        }
    }

    /// What the operator does when the witness has granted the next epoch.
    pub async fn promote_the_west(&mut self) {
        execute(&self.west.server, &["select pg_promote(true, 120)"]).await;
        *self.west.record.lock().unwrap() = record("west", Active, 2);
    }

    pub fn sell_in_the_west(&mut self) {
        let pool = self.west.pool.clone();
        self.west.tasks.spawn(customer(pool, self.ledger.clone()));
    }

    pub fn acknowledged(&self) -> Vec<Acknowledged> {
        self.ledger.lock().unwrap().clone()
    }

    /// Waits for this many more acknowledgements, and returns them.
    pub async fn sells(&self, what: &str, count: usize) -> Vec<Acknowledged> {
        let length = || self.ledger.lock().unwrap().len();
        let before = length();
        until(what, || length() >= before + count).await;
        self.acknowledged().split_off(before)
    }
}

/// The loops of a link pod, at their real intervals. A call to the other region needs both directions of the link.
async fn watch(mut guard: Guard, network: Arc<Network>, [own, peer]: [Arc<Mutex<Record>>; 2]) {
    let (hearing, mut calls, mut steps) = (
        Mutex::new(Hearing::default()),
        ticks(CALL_INTERVAL),
        ticks(GUARD_INTERVAL),
    );
    let call = async {
        loop {
            calls.tick().await;
            let answer = timeout(CALL_LIMIT, until("the link is up", || network.state().cut == Cut::NONE)).await;
            let answer = answer.map(|()| peer.lock().unwrap().clone());
            let answer = answer.map_err(|_| anyhow!("no answer"));
            hearing.lock().unwrap().note(answer, Instant::now());
        }
    };
    let step = async {
        loop {
            steps.tick().await;
            let (own, hearing) = (own.lock().unwrap().clone(), hearing.lock().unwrap().clone());
            let _ = guard.step(&own, &hearing).await;
        }
    };
    tokio::select! {
        () = call => {}
        () = step => {}
    }
}

async fn execute(server: &Postgres, statements: &[&str]) {
    let mut connection = PgConnection::connect(&server.url("postgres")).await.unwrap();
    for statement in statements {
        let statement = sqlx::raw_sql(AssertSqlSafe(statement.to_string()));
        statement.execute(&mut connection).await.unwrap();
    }
}

/// Of a role without privileges, as a service has.
fn pool(server: &Postgres) -> Pool {
    let credentials = Credentials {
        database: "postgres".into(),
        user: "orders".into(),
        password: Secret::new("orders"),
        tls: None,
        external: None,
    };
    let (host, port) = (server.host().into(), server.port());
    let timeouts = Timeouts {
        acquire: TIMEOUT,
        statement: TIMEOUT,
        connections: 4,
        barrier: Some(Duration::from_secs(6)),
        accepts_standby: false,
    };
    Pool::lazy("postgres/orders/0", &Address { host, port }, &credentials, timeouts)
}

pub async fn commit(pool: &Pool) -> sqlx::Result<i32> {
    let insert = sqlx::query_scalar("insert into orders default values returning id");
    insert.fetch_one(pool).await
}

async fn customer(pool: Pool, ledger: Ledger) {
    loop {
        let committed = commit(&pool).await;
        let begun = Instant::now();
        if let (Ok(order), Ok(())) = (committed, pool.pass_barrier().await) {
            let (at, waited) = (Instant::now(), begun.elapsed());
            ledger.lock().unwrap().push(Acknowledged { order, at, waited });
        }
        sleep(Duration::from_millis(50)).await;
    }
}

async fn start_servers(network: &Arc<Network>, tasks: &mut JoinSet<()>) -> (Postgres, Postgres) {
    let east = Postgres::start().await.unwrap();
    let setup = [
        "create role orders login password 'orders'",
        "alter role orders set synchronous_commit = on",
        "alter role postgres set synchronous_commit = on",
        "create table orders (id int generated always as identity); alter table orders owner to orders",
        // As the operator sets it.
        "alter system set wal_sender_timeout = '10s'",
        "select pg_reload_conf()",
        &format!("select pg_create_physical_replication_slot('{SLOT}', true)"),
    ];
    execute(&east, &setup).await;
    let (west, listener) = (
        east.standby().await.unwrap(),
        TcpListener::bind("127.0.0.1:0").await.unwrap(),
    );
    let (port, password) = (listener.local_addr().unwrap().port(), east.password());
    tasks.spawn(network.clone().proxy(listener, (east.host().into(), east.port())));
    // The link renames a member on the way. Here, the last of the two names counts.
    let source = format!(
        "host=127.0.0.1 port={port} user=postgres password={password} application_name=demo-orders-0-0 \
         application_name=''{MEMBER}''"
    );
    let source = format!("alter system set primary_conninfo = '{source}'");
    let slot = format!("alter system set primary_slot_name = '{SLOT}'");
    execute(&west, &[&source, &slot, "select pg_reload_conf()"]).await;
    (east, west)
}
