//! PostgreSQL servers with the services' tables, and a mover that is driven step by step.

use super::{PATIENCE, TIMEOUTS};
use futures::future::try_join_all;
use shop_api::moves::{Layout, MoveStatus, Order, Phase};
use shop_contract::shard_map::{Address, ShardMap};
use shop_kit_config::Secret;
use shop_kit_postgres::{Credentials, DatabaseSettings, ProductShardSettings, ShardedPool};
use shop_kit_testbed::Postgres;
use shop_mover::{Login, Mover};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, Row};
use std::path::Path;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

pub struct Servers {
    pub all: Vec<Postgres>,
    pub credentials: Credentials,
    pub folder: tempfile::TempDir,
}

impl Servers {
    /// The first has the tables of these services.
    pub async fn start(database: &str, count: u16, services: &[&str]) -> Self {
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

    pub fn at(&self, index: u16) -> (Address, Address) {
        let server = &self.all[usize::from(index)];
        let address = Address {
            host: server.host().into(),
            port: server.port(),
        };
        (address.clone(), address)
    }

    pub fn settings(&self) -> DatabaseSettings {
        let (pooler, primary) = self.at(0);
        DatabaseSettings {
            credentials: self.credentials.clone(),
            pooler,
            primary,
            replica: None,
            timeouts: TIMEOUTS,
        }
    }

    /// The pools of a service whose database is sharded by product, and begins with the first server.
    pub fn product_shards(&self) -> ShardedPool {
        let settings = ProductShardSettings {
            credentials: self.credentials.clone(),
            map: ShardMap::even(1, 1, |it| self.at(it)),
            timeouts: TIMEOUTS,
        };
        settings.open()
    }

    pub async fn ids(&self, index: usize, table: &str, column: &str) -> Vec<Uuid> {
        let query = format!("select coalesce(json_agg({column} order by {column}), '[]') from {table}");
        serde_json::from_str(&self.sql(index, &query).await).unwrap()
    }

    pub async fn session(&self, index: usize) -> PgConnection {
        PgConnection::connect(&self.all[index].url(&self.credentials.database))
            .await
            .unwrap()
    }

    pub async fn sql(&self, index: usize, statement: &str) -> String {
        let rows = self
            .session(index)
            .await
            .fetch_all(AssertSqlSafe(statement))
            .await
            .unwrap();
        rows.first().map(|it| it.get_unchecked(0)).unwrap_or_default()
    }

    /// From the servers between the first two of these indexes, to those up to the third.
    pub fn order(&self, [first, second, end]: [u16; 3]) -> Order {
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

    pub fn mover(&self) -> Mover {
        Mover::new(Login {
            passwords: self.folder.path().into(),
            tls: None,
        })
    }

    /// With a new mover.
    pub async fn until(&self, order: &Order, holds: impl Fn(&MoveStatus) -> bool) -> MoveStatus {
        Self::drive(&mut self.mover(), order, async |it| holds(it)).await
    }

    /// Takes steps until the report from before one of them is as wanted.
    pub async fn drive(
        mover: &mut Mover,
        order: &Order,
        mut holds: impl AsyncFnMut(&MoveStatus) -> bool,
    ) -> MoveStatus {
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
    pub async fn replace_primary(&mut self, index: usize, is_planned: bool, mover_step: impl AsyncFn(&Self)) {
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

    pub async fn reach(&self, order: &Order, phase: Phase) -> MoveStatus {
        self.until(order, |it| it.phase == phase).await
    }
}
