//! A whole shop in one process, on real servers of its own: migrated, serving on a loopback port, working.

use crate::datastores::Datastores;
use crate::environment::token_seed;
use crate::process::Process;
use anyhow::{Context, Result, ensure};
use shop_client::Client;
use shop_contract::api::Role;
use shop_contract::api::product::NewProduct;
use shop_contract::env;
use shop_kit_telemetry::trace::SpanContext;
use shop_kit_testbed::{Postgres, Redis};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::TIMEOUT;
use shop_kit_token::{Claims, Signer};
use shop_stories::MailServer;
use sqlx::{Connection, PgConnection};
use std::fmt::Debug;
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
    _redis: Redis,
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
        Self::on(Datastores::start(more).await?).await
    }

    pub async fn on(datastores: Datastores) -> Result<Self> {
        let Datastores {
            url,
            postgres,
            redis,
            broker,
            mail,
            environment,
            folder,
        } = datastores;
        let http = shop_kit_tls::http_client(None).timeout(TIMEOUT);
        Ok(Self {
            api: Client::new(http.build()?, &url),
            url,
            secrets: secrets(&environment),
            process: Process::start(environment.clone(), folder.path()).await?,
            broker,
            postgres,
            mail,
            environment,
            _redis: redis,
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
