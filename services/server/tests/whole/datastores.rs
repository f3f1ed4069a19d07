//! The servers that a shop needs, with empty databases, and the environment that points `shop-server` at them.

use crate::environment::{DATABASE_PASSWORD, Servers, environment, mail_settings};
use crate::process::{free_address, free_wake_address};
use anyhow::{Result, ensure};
use shop_contract::shard_map::{Address, ShardMap};
use shop_contract::{database, env};
use shop_kit_testbed::{Postgres, Redis};
use shop_kit_testbroker::TestBroker;
use shop_stories::MailServer;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::net::Ipv4Addr;
use tempfile::TempDir;
use tokio::process::Command;

pub struct Datastores {
    /// Where the API will listen.
    pub url: String,
    pub postgres: Postgres,
    /// Each shop has its own, because the keys of cached product lists do not name the shop.
    pub redis: Redis,
    pub broker: TestBroker,
    pub mail: MailServer,
    pub environment: Vec<(&'static str, String)>,
    pub folder: TempDir,
}

impl Datastores {
    /// `more` adds variables to the environment.
    pub async fn start(more: &[(&'static str, &str)]) -> Result<Self> {
        let (postgres, broker, redis) = (
            Postgres::start().await?,
            TestBroker::start().await,
            Redis::start().await?,
        );
        for name in database::ALL {
            make_database(&postgres, name).await?;
        }
        let own = free_address()?.to_string();
        let at = Address {
            host: postgres.host().to_owned(),
            port: postgres.port(),
        };
        let servers = Servers::new(at, &redis, &broker, own.clone());
        let (folder, mail) = (
            tempfile::tempdir()?,
            MailServer::start(Ipv4Addr::LOCALHOST.into()).await,
        );
        let mut environment = environment(&servers, folder.path());
        environment.extend(mail_settings(&mail));
        let wake = free_wake_address()?.to_string();
        let settings = [
            (env::WORKERS, wake.as_str()),
            (env::LISTEN_WAKE, wake.as_str()),
            (env::LOG, "trace"),
            ("WEBHOOKS_PRIVATE", "allow"),
        ];
        environment.extend(
            settings
                .iter()
                .chain(more)
                .map(|&(name, value)| (name, value.to_owned())),
        );
        Ok(Self {
            url: format!("http://{own}"),
            postgres,
            redis,
            broker,
            mail,
            environment,
            folder,
        })
    }

    /// Adds the databases `inventory`, `content` and `analytics`, each with one shard. `transfer` tells whether the workers
    /// may begin to use them.
    pub async fn add_optional_databases(&mut self, transfer: &str) -> Result<()> {
        let (host, port) = (self.postgres.host().to_owned(), self.postgres.port());
        let at = || Address {
            host: host.clone(),
            port,
        };
        let map = serde_json::to_string(&ShardMap::even(1, 1, |_| (at(), at())))?;
        for (name, user, password) in [
            (database::INVENTORY, env::INVENTORY_USER, env::INVENTORY_PASSWORD),
            (database::CONTENT, env::CONTENT_USER, env::CONTENT_PASSWORD),
            (database::ANALYTICS, env::ANALYTICS_USER, env::ANALYTICS_PASSWORD),
        ] {
            make_database(&self.postgres, name).await?;
            self.environment
                .extend([(user, name.to_owned()), (password, DATABASE_PASSWORD.to_owned())]);
        }
        let transfers = [env::STOCK_TRANSFER, env::CONTENT_TRANSFER, env::ANALYTICS_TRANSFER];
        let variables = [
            (&[env::INVENTORY_SHARDS, env::CONTENT_SHARDS][..], map),
            (&[env::ANALYTICS_HOST, env::ANALYTICS_PRIMARY_HOST], host),
            (&[env::ANALYTICS_PORT, env::ANALYTICS_PRIMARY_PORT], port.to_string()),
            (&transfers, transfer.to_owned()),
        ];
        for (names, value) in variables {
            self.environment.extend(names.iter().map(|name| (*name, value.clone())));
        }
        Ok(())
    }

    /// Connects as the role that owns the database.
    pub async fn connect(&self, name: &str) -> Result<PgConnection> {
        let (host, port) = (self.postgres.host(), self.postgres.port());
        let url = format!("postgres://{name}:{DATABASE_PASSWORD}@{host}:{port}/{name}?sslmode=disable");
        Ok(PgConnection::connect(&url).await?)
    }
}

/// Runs a command of `shop-server` and returns its standard output. The error of a failed command contains its output.
pub async fn run(program: &str, arguments: &[&str], environment: &[(&str, String)]) -> Result<String> {
    let mut command = Command::new(program);
    command.args(arguments).env_clear().envs(environment.iter().cloned());
    let output = command.env(env::LOG, "warn").kill_on_drop(true).output().await?;
    let (stdout, stderr) = (String::from_utf8(output.stdout)?, String::from_utf8(output.stderr)?);
    ensure!(output.status.success(), "{arguments:?} failed:\n{stdout}{stderr}");
    Ok(stdout)
}

async fn make_database(server: &Postgres, name: &str) -> Result<()> {
    let mut connection = PgConnection::connect(&server.url("postgres")).await?;
    for statement in [
        format!("create role {name} login password '{DATABASE_PASSWORD}'"),
        format!("create database {name} owner {name} template template0"),
    ] {
        sqlx::query(AssertSqlSafe(statement)).execute(&mut connection).await?;
    }
    Ok(connection.close().await?)
}
