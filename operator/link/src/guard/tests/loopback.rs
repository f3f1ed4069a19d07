//! A failover between two PostgreSQL servers, with the real guards and the services' barrier. WAL passes through a proxy
//! that delays it and can stall. The witness is in memory; the end-to-end test `regions` uses an API server.

use super::*;
use crate::guard::{Guard, Stored, Witness};
use anyhow::{Result, ensure};
use futures::FutureExt;
use futures::future::BoxFuture;
use shop_contract::shard_map::Address;
use shop_kit_config::Secret;
use shop_kit_postgres::{Credentials, Pool, Timeouts};
use shop_kit_testbed::Postgres;
use shop_plan::datastore::region::SLOT;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::sleep;

const ONE_WAY: Duration = Duration::from_millis(30);
const TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Default)]
struct Network {
    is_link_cut: AtomicBool,
    witness: Mutex<WitnessState>,
}

#[derive(Default)]
struct WitnessState {
    stored: Option<Stored>,
    unreachable_from: Vec<&'static str>,
}

struct WitnessClient(Arc<Network>, &'static str);

impl WitnessClient {
    fn call<T>(&self, request: impl FnOnce(&mut Option<Stored>) -> T) -> Result<T> {
        let mut state = self.0.witness.lock().unwrap();
        ensure!(!state.unreachable_from.contains(&self.1), "no route");
        Ok(request(&mut state.stored))
    }
}

impl Witness for WitnessClient {
    fn read(&self) -> BoxFuture<'_, Result<Option<Stored>>> {
        std::future::ready(self.call(|stored| stored.clone())).boxed()
    }

    fn replace<'a>(&'a self, version: Option<&'a str>, ruling: &'a Ruling) -> BoxFuture<'a, Result<bool>> {
        let replace = |stored: &mut Option<Stored>| {
            let is_unchanged = stored.as_ref().map(|it| &*it.resource_version) == version;
            if is_unchanged {
                let (ruling, resource_version) = (ruling.clone(), format!("{}.", version.unwrap_or_default()));
                *stored = Some(Stored {
                    ruling,
                    resource_version,
                });
            }
            is_unchanged
        };
        std::future::ready(self.call(replace)).boxed()
    }
}

impl Network {
    fn ruling(&self) -> Ruling {
        let stored = self.witness.lock().unwrap().stored.clone();
        stored.map(|it| it.ruling).unwrap_or_default()
    }

    /// Cuts the link, and the east's way to the witness, if the shard is in sync.
    fn isolate_the_east(&self) -> bool {
        let mut state = self.witness.lock().unwrap();
        let is_in_sync = state.stored.as_ref().is_some_and(|it| it.ruling.is_in_sync(SHARD));
        if is_in_sync {
            state.unreachable_from.push("east");
            self.is_link_cut.store(true, SeqCst);
        }
        is_in_sync
    }

    async fn carry(self: Arc<Self>, mut from: OwnedReadHalf, mut to: OwnedWriteHalf) -> std::io::Result<()> {
        let mut buffer = vec![0; 1 << 20];
        while let length @ 1.. = from.read(&mut buffer).await? {
            sleep(ONE_WAY).await;
            until("the link is back", || !self.is_link_cut.load(SeqCst)).await;
            to.write_all(&buffer[..length]).await?;
        }
        Ok(())
    }

    async fn proxy(self: Arc<Self>, listener: TcpListener, primary: (String, u16)) {
        loop {
            let standby = listener.accept().await.unwrap().0.into_split();
            let primary = TcpStream::connect(&primary).await.unwrap().into_split();
            tokio::spawn(self.clone().carry(standby.0, primary.1));
            tokio::spawn(self.clone().carry(primary.0, standby.1));
        }
    }

    async fn guard(self: Arc<Self>, url: String, own: Arc<Mutex<Record>>, name: &'static str, peer: Record) {
        let shards = [(SHARD.into(), url.parse().unwrap())].into();
        let mut guard = Guard::new(Box::new(WitnessClient(self.clone(), name)), shards, STALL);
        let mut hearing = Hearing::default();
        hearing.note(Ok(peer.clone()), Instant::now());
        loop {
            let heard = (!self.is_link_cut.load(SeqCst)).then(|| peer.clone());
            hearing.note(heard.ok_or(anyhow!("no answer")), Instant::now());
            let own = own.lock().unwrap().clone();
            let _ = guard.step(&own, &hearing).await;
            sleep(Duration::from_millis(100)).await;
        }
    }
}

async fn until(what: &str, holds: impl Fn() -> bool) {
    let begun = Instant::now();
    while !holds() {
        assert!(begun.elapsed() < TIMEOUT, "timed out until {what}");
        sleep(Duration::from_millis(20)).await;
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
    };
    Pool::lazy("postgres/orders/0", &Address { host, port }, &credentials, timeouts)
}

async fn commit(pool: &Pool) -> i32 {
    let insert = sqlx::query_scalar("insert into orders default values returning id");
    insert.fetch_one(pool).await.unwrap()
}

async fn customer(pool: Pool, acknowledged: Arc<Mutex<Vec<i32>>>) {
    loop {
        let order = commit(&pool).await;
        if pool.pass_barrier().await.is_ok() {
            acknowledged.lock().unwrap().push(order);
        }
        sleep(Duration::from_millis(20)).await;
    }
}

async fn start_servers(network: &Arc<Network>, tasks: &mut JoinSet<()>) -> (Postgres, Postgres) {
    let east = Postgres::start().await.unwrap();
    let setup = [
        "create role orders login password 'orders'",
        "alter role orders set synchronous_commit = on",
        "alter role postgres set synchronous_commit = on",
        "create table orders (id int generated always as identity); alter table orders owner to orders",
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn acknowledged_commits_survive_a_cut_link_a_lost_witness_and_the_loss_of_a_region() {
    let (network, mut tasks) = (Arc::<Network>::default(), JoinSet::new());
    let (east, west) = start_servers(&network, &mut tasks).await;
    let (writer, standby) = (record("east", Active, 1), record("west", Standby, 1));
    let (orders, acknowledged) = (pool(&east), Arc::<Mutex<Vec<i32>>>::default());
    let sells = async |what| {
        let before = acknowledged.lock().unwrap().len();
        until(what, || acknowledged.lock().unwrap().len() > before + 10).await;
    };
    for _ in 0..3 {
        tasks.spawn(customer(orders.clone(), acknowledged.clone()));
    }
    sells("the shop sells before its barrier exists").await;
    for _ in 0..2 {
        let own = Arc::new(Mutex::new(writer.clone()));
        tasks.spawn(
            network
                .clone()
                .guard(east.url("postgres"), own, "east", standby.clone()),
        );
    }
    until("the shard is in sync", || network.ruling().is_in_sync(SHARD)).await;

    network.witness.lock().unwrap().unreachable_from = vec!["east", "west"];
    sells("the shop sells without the witness").await;
    network.witness.lock().unwrap().unreachable_from.clear();

    network.is_link_cut.store(true, SeqCst);
    sells("the east sells alone").await;
    assert!(!network.ruling().is_in_sync(SHARD));
    network.is_link_cut.store(false, SeqCst);

    until("the shard is in sync again", || network.isolate_the_east()).await;
    let successor = Arc::new(Mutex::new(standby.clone()));
    tasks.spawn(
        network
            .clone()
            .guard(west.url("postgres"), successor.clone(), "west", writer.clone()),
    );
    until("the west takes over", || network.ruling().has_promoted(&standby)).await;
    execute(&west, &["select pg_promote(true, 120)"]).await;
    *successor.lock().unwrap() = record("west", Active, 2);

    // The old region returns, and still takes itself for the writer.
    network.witness.lock().unwrap().unreachable_from.clear();
    network.is_link_cut.store(false, SeqCst);
    let unacknowledged = commit(&orders).await;
    let refusal = orders.pass_barrier().await.unwrap_err().to_string();
    assert!(refusal.contains("has confirmed nothing"), "{refusal}");
    assert!(network.ruling().has_replaced(&writer));

    let promoted = pool(&west);
    let kept: Vec<i32> = sqlx::query_scalar("select id from orders")
        .fetch_all(&promoted)
        .await
        .unwrap();
    let lost = Vec::from_iter(
        acknowledged
            .lock()
            .unwrap()
            .clone()
            .into_iter()
            .filter(|it| !kept.contains(it)),
    );
    assert_eq!((lost, kept.contains(&unacknowledged)), (Vec::new(), false));
    tasks.spawn(customer(promoted, acknowledged.clone()));
    sells("the west sells").await;
    tasks.shutdown().await;
}
