//! Moves between real servers, with the services' tables and through their pools.

// Test code may stop at the first surprise; clippy counts only the tests themselves as such, not what they call.
#![allow(clippy::unwrap_used)]

mod verification;

use futures::future::{join_all, try_join_all};
use shop_api::moves::{Layout, MoveStatus, Order, Phase, Report};
use shop_contract::bucket::bucket_of_key;
use shop_contract::shard_map::{Address, ShardMap};
use shop_kit_config::Secret;
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Credentials, DatabaseSettings, OrdersSettings, Pool, ShardedPool, Timeouts};
use shop_kit_testbed::Postgres;
use shop_mover::{Login, Mover};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, Row};
use std::cell::Cell;
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

const PATIENCE: Duration = Duration::from_secs(180);
const TIMEOUTS: Timeouts = Timeouts {
    acquire: PATIENCE,
    statement: PATIENCE,
    connections: 4,
};

struct Servers {
    all: Vec<Postgres>,
    credentials: Credentials,
    folder: tempfile::TempDir,
}

impl Servers {
    /// The first has the tables of these services.
    async fn start(database: &str, count: u16, services: &[&str]) -> Self {
        let all = try_join_all((0..count).map(|_| Postgres::start_archiving()))
            .await
            .unwrap();
        let credentials = Credentials {
            external: None,
            database: database.into(),
            user: database.into(),
            password: Secret::new("x"),
            tls: None,
        };
        let this = Self {
            all,
            credentials,
            folder: tempfile::tempdir().unwrap(),
        };
        let passwords = Vec::from_iter(this.all.iter().map(Postgres::password));
        for (key, value) in [
            ("postgres-superuser.accepted", &*passwords.join("\n")),
            (&format!("{database}-password"), "x"),
            ("login-suffix", ""),
        ] {
            std::fs::write(this.folder.path().join(key), value).unwrap();
        }
        for server in &this.all {
            let mut server = PgConnection::connect(&server.url("postgres")).await.unwrap();
            for statement in [
                format!("create role {database} login password 'x'"),
                format!("create database {database} owner {database}"),
                format!("alter database {database} set synchronous_commit = on"),
            ] {
                server.execute(AssertSqlSafe(statement)).await.unwrap();
            }
        }
        for service in services {
            let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../../services/{service}/migrations"));
            let (migrator, table) = (
                sqlx::migrate::Migrator::new(folder).await.unwrap(),
                format!("{}_migrations", service.trim_end_matches("/shards")),
            );
            this.settings()
                .migrate(migrator, table.leak(), (Instant::now() + PATIENCE).into())
                .await
                .unwrap();
        }
        this
    }

    fn at(&self, index: u16) -> (Address, Address) {
        let server = &self.all[usize::from(index)];
        let address = Address {
            host: server.host().into(),
            port: server.port(),
        };
        (address.clone(), address)
    }

    fn settings(&self) -> DatabaseSettings {
        let (pooler, primary) = self.at(0);
        DatabaseSettings {
            credentials: self.credentials.clone(),
            pooler,
            primary,
            replica: None,
            timeouts: TIMEOUTS,
        }
    }

    async fn session(&self, index: usize) -> PgConnection {
        PgConnection::connect(&self.all[index].url(&self.credentials.database))
            .await
            .unwrap()
    }

    async fn sql(&self, index: usize, statement: &str) -> String {
        let rows = self
            .session(index)
            .await
            .fetch_all(AssertSqlSafe(statement))
            .await
            .unwrap();
        rows.first().map(|it| it.get_unchecked(0)).unwrap_or_default()
    }

    /// From the servers between the first two of these indexes, to those up to the third.
    fn order(&self, [first, second, end]: [u16; 3]) -> Order {
        Order {
            database: self.credentials.database.clone(),
            from: Layout {
                first,
                ..Layout::original(second - first)
            },
            to: Layout {
                first: second,
                ..Layout::original(end - second)
            },
            addresses: (first..end).map(|it| self.at(it)).collect(),
            volume_bytes: 1 << 30,
            generation: 1,
            undo: false,
            is_adopted: false,
            hold: None,
            max_pause_milliseconds: 3000,
            undo_seconds: 3600,
        }
    }

    fn mover(&self) -> Mover {
        Mover::new(Login {
            passwords: self.folder.path().into(),
            tls: None,
        })
    }

    /// With a new mover.
    async fn until(&self, order: &Order, holds: impl Fn(&MoveStatus) -> bool) -> MoveStatus {
        Self::drive(&mut self.mover(), order, async |it| holds(it)).await
    }

    /// Takes steps until the report from before one of them is as wanted.
    async fn drive(mover: &mut Mover, order: &Order, mut holds: impl AsyncFnMut(&MoveStatus) -> bool) -> MoveStatus {
        let (begun, mut last) = (Instant::now(), MoveStatus::default());
        loop {
            if !mover.step(order).await {
                sleep(Duration::from_millis(200)).await;
            }
            let status = mover.reports().borrow().clone().unwrap_or_default().status;
            if holds(&status).await {
                return status;
            }
            if std::mem::replace(&mut last, status) != last {
                println!("{:?} {:?}: {}", begun.elapsed(), last.phase, last.message);
            }
            assert!(begun.elapsed() < PATIENCE, "{last:?}");
        }
    }

    /// Replaces a primary with a new standby of it, which has all its slots.
    async fn replace_primary(&mut self, index: usize, is_planned: bool, mover_step: impl AsyncFn(&Self)) {
        let standby = self.all[index].standby().await.unwrap();
        let mut session = PgConnection::connect(&standby.url("postgres")).await.unwrap();
        for statement in [
            "alter system set sync_replication_slots = on",
            "select pg_reload_conf()",
        ] {
            session.execute(statement).await.unwrap();
        }
        let (slots, begun) = (
            "select count(*) from pg_replication_slots where failover and not temporary",
            Instant::now(),
        );
        while session.fetch_one(slots).await.unwrap().get::<i64, _>(0).to_string() != self.sql(index, slots).await {
            assert!(begun.elapsed() < PATIENCE, "the standby does not get the slots");
            // A slot becomes permanent once its consumer has passed the moment at which it was first synchronized.
            self.sql(index, "select pg_log_standby_snapshot()").await;
            mover_step(self).await;
        }
        self.all[index].shut_down(is_planned).await.unwrap();
        session.execute("select pg_promote()").await.unwrap();
        self.all[index] = standby;
    }

    async fn reach(&self, order: &Order, phase: Phase) -> MoveStatus {
        self.until(order, |it| it.phase == phase).await
    }
}

/// What four customers have been told while `work` went on.
async fn under_load<T>(customer: impl AsyncFn() -> T, work: impl Future<Output = ()>) -> Vec<T> {
    let is_done = Cell::new(false);
    let load = join_all((0..4).map(async |_| {
        let mut all = Vec::new();
        while !is_done.get() {
            all.push(customer().await);
            sleep(Duration::from_millis(30)).await;
        }
        all
    }));
    let work = async {
        work.await;
        is_done.set(true);
    };
    tokio::join!(load, work).0.into_iter().flatten().collect()
}

/// Of all lengths, because the hash has a way for each.
fn email(user: Uuid) -> String {
    format!(
        "{}ü@{}",
        &user.simple().to_string()[20..],
        "x".repeat(usize::from(user.as_bytes()[0] % 70))
    )
}

async fn buy(shards: &ShardedPool) -> Uuid {
    let (user, order) = (Uuid::new_v4(), Uuid::now_v7());
    let directory = sqlx::query("insert into user_emails values ($1, $2)")
        .bind(email(user))
        .bind(user);
    shards
        .of_key(email(user).as_bytes())
        .unwrap()
        .pool
        .execute(directory)
        .await
        .unwrap();
    let pool = shards.of_user(user).unwrap().pool;
    let place = format!(
        "insert into users values ('{user}', '', '', '');
         insert into orders (id, user_id, total_minor, currency, payment_token) values ('{order}', '{user}', 1, '', '');
         insert into order_lines values ('{order}', 1, '{order}', 1, 1); insert into outbox values ('{order}', '', '');
         insert into payments values ('{order}', '{order}', '{user}', 'captured', true, false, 1, '', '', '', 0, null, false);
         insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor) values ('{order}', '{order}', '{order}', '{user}', 1);
         insert into provider_ledger (key, operation, payment_id, order_id, user_id, amount_minor, currency, outcome, synthetic)
         values ('{order}', 'capture', '{order}', '{order}', '{user}', 1, '', 'done', false);
         insert into payment_outbox (id, kind, payload) values ('{order}', '', '')"
    );
    pool.execute(AssertSqlSafe(place)).await.unwrap();
    let mut transaction = pool.begin().await.unwrap();
    for statement in [
        "insert into inbox values ('', $1)",
        "update orders set total_minor = total_minor + 1 where id = $1",
    ] {
        assert_eq!(
            transaction.execute(sqlx::query(statement).bind(order)).await.unwrap(),
            1
        );
        sleep(Duration::from_millis(10)).await;
    }
    transaction.commit().await.unwrap();
    user
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn customers_are_split_and_merged_while_they_buy() {
    let servers = Servers::start("orders", 6, &["user", "order", "payment/shards"]).await;
    let month = Month::of_id(Uuid::now_v7()).unwrap();
    for month in [month, month.plus(1)] {
        let [first, next] = [month, month.plus(1)].map(|it| *it.ids().unwrap().start());
        let create = format!("select create_payment_partitions('{month}', '{first}', '{next}')");
        servers.settings().pool().execute(AssertSqlSafe(create)).await.unwrap();
    }
    // This file never changes.
    let shard_map = servers.folder.path().join("map");
    std::fs::write(
        &shard_map,
        serde_json::to_string(&ShardMap::even(1, 1, |it| servers.at(it))).unwrap(),
    )
    .unwrap();
    let settings = OrdersSettings {
        credentials: servers.credentials.clone(),
        shard_map,
        timeouts: TIMEOUTS,
    };
    let shards = settings.open(Default::default()).unwrap();
    let first = buy(&shards).await;
    let work = async {
        let order = servers.order([0, 1, 4]);
        servers.reach(&order, Phase::Switching).await;
        let stale = Pool::lazy("", &servers.at(0).0, &servers.credentials, TIMEOUTS);
        assert!(stale.execute("delete from carts").await.unwrap_err().is_unavailable());
        assert!(stale.begin().await.is_err());
        for length in [0, 3, 4, 8, 15, 32, 64, 79] {
            let key = "k".repeat(length);
            assert_eq!(
                servers.sql(0, &format!("select shop_move.bucket('{key}')")).await,
                bucket_of_key(key.as_bytes()).0.to_string()
            );
        }

        // Until the stream has turned round, the change would reach the other side too.
        while servers.sql(0, "select count(*) from pg_subscription").await == "0" {
            servers.until(&order, |_| true).await;
        }
        servers
            .sql(0, &format!("update users set name = 'altered' where id = '{first}'"))
            .await;
        let order = Order {
            undo_seconds: 0,
            ..order
        };
        let told = servers.until(&order, |it| it.message.contains("differs")).await.message;
        assert!(
            told.starts_with("users differs") && told.contains(&first.to_string()),
            "{told}"
        );
        servers
            .sql(0, "update users set name = '' where name = 'altered'")
            .await;
        servers.reach(&order, Phase::Completed).await;

        let order = servers.order([1, 4, 6]);
        servers.reach(&order, Phase::Switched).await;
        assert!(
            !servers
                .reach(
                    &Order {
                        undo: true,
                        ..order.clone()
                    },
                    Phase::Switched
                )
                .await
                .is_switched
        );
        servers
            .reach(
                &Order {
                    undo_seconds: 0,
                    ..order
                },
                Phase::Completed,
            )
            .await;
    };
    let users = under_load(async || buy(&shards).await, work).await;

    assert_eq!(Vec::from_iter(shards.all().iter().map(|it| it.index)), [4, 5]);
    for table in [
        "users",
        "user_emails",
        "orders",
        "order_lines",
        "outbox",
        "payments",
        "provider_ledger",
        "payment_outbox",
    ] {
        let counts =
            join_all([4, 5].map(async |it| servers.sql(it, &format!("select count(*) from {table}")).await)).await;
        assert_eq!(
            counts.iter().map(|it| it.parse::<usize>().unwrap()).sum::<usize>(),
            users.len() + 1,
            "{table}"
        );
    }
    for shard in shards.all() {
        let whole = sqlx::query(
            "select from users join orders on user_id = users.id join order_lines on order_id = orders.id join inbox on event_id = order_id
             join payments using (order_id) join payment_refunds using (order_id) join provider_ledger using (order_id)
             where took_effect and users.id = any($1) and orders.total_minor = 2 union all select from user_emails where user_id = any($2)",
        );
        let own = Vec::from_iter(
            users
                .iter()
                .copied()
                .filter(|it| shards.of_user(*it).unwrap().index == shard.index),
        );
        let listed = Vec::from_iter(
            users
                .iter()
                .copied()
                .filter(|it| shards.of_key(email(*it).as_bytes()).unwrap().index == shard.index),
        );
        assert_eq!(
            shard.pool.execute(whole.bind(&own).bind(&listed)).await.unwrap(),
            (own.len() + listed.len()) as u64
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_database_moves_past_obstacles_and_comes_back() {
    let servers = Servers::start("catalog", 2, &["product", "inventory", "recommendation"]).await;
    let (pool, order) = (servers.settings().pool(), servers.order([0, 1, 2]));
    pool.execute("create table numbers (number serial, twice int generated always as (2 * number) stored)")
        .await
        .unwrap();
    let mut migration = servers.session(0).await;
    migration
        .execute("set application_name = 'shop-migration'")
        .await
        .unwrap();
    servers
        .until(&order, |it| it.message.contains("a migration is under way"))
        .await;
    migration.close().await.unwrap();
    servers.sql(0, "create schema own; create table own.notes ()").await;
    servers
        .until(&order, |it| it.message.contains("own.notes would stay behind"))
        .await;
    servers.sql(0, "drop schema own cascade").await;

    let work = async {
        servers
            .reach(
                &Order {
                    hold: Some(String::new()),
                    ..order.clone()
                },
                Phase::Verified,
            )
            .await;
        assert!(
            pool.execute("alter table numbers add later int")
                .await
                .unwrap_err()
                .is_unavailable()
        );
        // As a mover leaves it that ends in a pause.
        servers
            .sql(0, "revoke usage on schema public from public, pg_database_owner")
            .await;
        servers.reach(&order, Phase::Switched).await;
        let limit = pool
            .fetch_one(sqlx::query("show statement_timeout"), |it| it.try_get::<String, _>(0))
            .await;
        assert_eq!(limit.unwrap(), "3min");
        let stream = servers.sql(0, "select subname from pg_subscription").await;
        servers.sql(0, &format!("drop subscription {stream}")).await;
        servers
            .reach(
                &Order {
                    undo: true,
                    undo_seconds: 0,
                    ..order.clone()
                },
                Phase::Cancelled,
            )
            .await;
    };
    let count = under_load(
        async || pool.execute("insert into numbers default values").await.unwrap(),
        work,
    )
    .await
    .len();
    let found = "select concat_ws(' ', count(*), count(distinct twice), (select count(*) from pg_replication_slots)) from numbers";
    assert_eq!(servers.sql(0, found).await, format!("{count} {count} 0"));
    pool.execute("alter table numbers add later int").await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_commit_that_waits_for_a_standby_is_reported() {
    let servers = Servers::start("payments", 2, &["payment"]).await;
    let standbys = async |names: &str| {
        servers
            .sql(1, &format!("alter system set synchronous_standby_names = '{names}'"))
            .await;
        servers.sql(1, "select pg_reload_conf()").await;
    };
    standbys("absent").await;
    // The checkpointer tells the other processes that commits must wait, and reloads its settings before it works.
    servers.sql(1, "checkpoint").await;
    let mut mover = servers.mover();
    let (order, mut reports) = (servers.order([0, 1, 2]), mover.reports());
    let names_it = |it: &Option<Report>| {
        it.as_ref()
            .is_some_and(|it| it.status.message.contains("commit on payments-1"))
    };
    tokio::select! {
        () = async { loop { mover.step(&order).await; } } => {}
        found = tokio::time::timeout(PATIENCE, reports.wait_for(names_it)) => assert!(matches!(found, Ok(Ok(_)))),
    }
    drop(mover);
    standbys("").await;
    servers.reach(&order, Phase::Switched).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_move_continues_after_a_switchover_and_copies_again_after_a_failover() {
    let mut servers = Servers::start("payments", 2, &["payment"]).await;
    assert!(
        servers.all[0].version() >= 17,
        "this test needs the servers that ./shop test installs"
    );
    servers.sql(0, "create table numbers (number serial primary key)").await;
    let held = |servers: &Servers| Order {
        hold: Some(String::new()),
        ..servers.order([0, 1, 2])
    };
    let write_and_verify = async |servers: &Servers| {
        servers.sql(0, "insert into numbers default values").await;
        servers.reach(&held(servers), Phase::Verified).await;
    };
    // A new copy creates the tables again.
    let table = "select 'numbers'::regclass::oid";
    write_and_verify(&servers).await;
    for (index, is_planned) in [(0, true), (1, true), (0, true), (0, false), (1, false)] {
        let before = servers.sql(1, table).await;
        servers.replace_primary(index, is_planned, write_and_verify).await;
        write_and_verify(&servers).await;
        assert_eq!(servers.sql(1, table).await == before, is_planned, "payments-{index}");
    }

    // A change that a switchover has lost after all.
    servers.replace_primary(1, true, write_and_verify).await;
    servers.sql(1, "delete from numbers where number = 1").await;
    servers.reach(&servers.order([0, 1, 2]), Phase::Switched).await;
    let rows = "select string_agg(number::text, ' ' order by number) from numbers";
    let found = servers.sql(1, rows).await;
    assert!(
        found.starts_with("1 ") && found == servers.sql(0, rows).await,
        "{found}"
    );
}
