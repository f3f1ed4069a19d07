//! A whole shop in one process, on real servers of its own: migrated, serving on a loopback port, working.

use crate::environment::{DATABASE_PASSWORD, Servers, environment, mail_settings, token_seed};
use crate::process::{Process, free_address, free_wake_address};
use anyhow::{Context, Result, ensure};
use shop_client::Client;
use shop_contract::api::Role;
use shop_contract::api::product::NewProduct;
use shop_contract::shard_map::Address;
use shop_contract::{database, env};
use shop_kit_telemetry::trace::SpanContext;
use shop_kit_testbed::{Postgres, Redis};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::TIMEOUT;
use shop_kit_token::{Claims, Signer};
use shop_stories::MailServer;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::fmt::Debug;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use uuid::Uuid;

pub struct Shop {
    /// Of nobody in particular.
    pub api: Client,
    pub url: String,
    pub process: Process,
    pub broker: TestBroker,
    /// The passwords and keys in its environment.
    pub secrets: Vec<String>,
    postgres: Postgres,
    pub mail: MailServer,
    pub environment: Vec<(&'static str, String)>,
    _folder: TempDir,
}

impl Shop {
    /// Without tracing.
    pub async fn open() -> Result<Self> {
        Self::with(&[]).await
    }

    pub async fn exporting_to(collector: &str) -> Result<Self> {
        Self::with(&[(env::OTLP_ENDPOINT, collector)]).await
    }

    pub async fn with(more: &[(&'static str, &str)]) -> Result<Self> {
        let (postgres, broker, redis) = (
            Postgres::start().await?,
            TestBroker::start().await,
            Redis::shared().await?,
        );
        for name in database::ALL {
            make_database(&postgres, name).await?;
        }
        let own = free_address()?.to_string();
        let at = Address {
            host: postgres.host().to_owned(),
            port: postgres.port(),
        };
        let servers = Servers::new(at, redis, &broker, own.clone());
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
        let (http, url) = (
            shop_kit_tls::http_client(None).timeout(TIMEOUT),
            format!("http://{own}"),
        );
        Ok(Self {
            api: Client::new(http.build()?, &url),
            url,
            secrets: secrets(&environment),
            process: Process::start(environment.clone(), folder.path()).await?,
            broker,
            postgres,
            mail,
            environment,
            _folder: folder,
        })
    }

    pub async fn execute(&self, database: &str, statement: &'static str) -> Result<()> {
        let mut connection = PgConnection::connect(&self.postgres.url(database)).await?;
        sqlx::query(statement).execute(&mut connection).await?;
        Ok(connection.close().await?)
    }

    /// Waits until a counter has this value.
    pub async fn counts(&self, name: &str, label: &str, value: u64) -> Result<()> {
        let counted = until(
            async || self.process.metric(name, label).await,
            |seen| *seen >= Some(value),
        )
        .await;
        let counted = counted.with_context(|| format!("{name} {label}"))?;
        assert_eq!(counted, Some(value), "{name} {label}");
        Ok(())
    }

    /// A new product with so many in stock.
    pub async fn sell(&self, quantity: i32) -> Result<Uuid> {
        sell(&self.api, &self.api, quantity).await
    }

    pub fn merchant(&self) -> Result<Client> {
        merchant(&self.api)
    }
}

/// Creates a product through the API of `product`, and stocks it through the API of `inventory`.
pub async fn sell(product: &Client, inventory: &Client, quantity: i32) -> Result<Uuid> {
    let new = NewProduct {
        name: "A tested thing".to_owned(),
        price_minor: Some(1250),
        currency: "EUR".to_owned(),
        ..NewProduct::default()
    };
    let id = merchant(product)?.create_product(&new).await?.id;
    merchant(inventory)?.restock(id, quantity).await?;
    Ok(id)
}

/// Its token is signed here: a shop's first merchant is made by a command.
fn merchant(api: &Client) -> Result<Client> {
    let claims = Claims::new(Uuid::now_v7(), false, shop_kit_token::now()).with_role(Role::Merchant);
    Ok(api.with_token(&Signer::from_seed(&token_seed())?.sign(&claims)))
}

/// Asks until the answer is the one wanted.
pub async fn until<T: Debug, E: Into<anyhow::Error>>(
    ask: impl AsyncFn() -> Result<T, E>,
    wanted: impl Fn(&T) -> bool,
) -> Result<T> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let seen = ask().await.map_err(Into::into)?;
        if wanted(&seen) {
            return Ok(seen);
        }
        ensure!(Instant::now() < deadline, "still {seen:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The client within a new trace, as behind the gateway.
pub fn traced(client: &Client, sampled: bool) -> (Client, SpanContext) {
    let root = SpanContext::root(sampled);
    (client.with_traceparent(&root.to_string()), root)
}

fn secrets(environment: &[(&str, String)]) -> Vec<String> {
    let is_secret = |name: &str| {
        ["PASSWORD", "SECRET", "SEED", "KEY"]
            .iter()
            .any(|end| name.ends_with(end))
    };
    let secrets = environment.iter().filter(|(name, _)| is_secret(name));
    secrets.map(|(_, value)| value.clone()).collect()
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
