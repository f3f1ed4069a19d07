//! The API and the indexing jobs of the product service, in this process and on a seeded catalogue.

use anyhow::{Context, Result};
use prometheus::Registry;
use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_http::HttpLayer;
use shop_kit_postgres::{DatabaseSettings, Pool, Reads, Timeouts};
use shop_kit_telemetry::Metrics;
use shop_kit_testshards::OneDatabase;
use shop_kit_token::Signer;
use shop_product::config::{ApiConfig, Storage};
use shop_product::content::Content;
use shop_product::job::{index, seed};
use shop_product::search::engine::Client;
use shop_product::store::search;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// The benchmark sends no tokens, but the service needs a key to verify them.
const TOKEN_SEED: &str = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
const VACUUM_TIMEOUT: Duration = Duration::from_secs(3600);

pub struct Service {
    pub url: String,
    pub catalog: Pool,
}

impl Service {
    /// Returns when the products are seeded, and leaves the first build of the index running.
    pub async fn start(engine_url: &str, products: u32) -> Result<Self> {
        let pairs = [
            (env::SEARCH_URL, engine_url.to_owned()),
            (env::SEARCH_PREFIX, "benchmark-".to_owned()),
        ];
        let engine = Client::read(&Env::of(pairs)).flatten();
        let engine = engine.with_context(|| format!("`{engine_url}` is not a URL"))?;
        let answer = shop_kit_tls::plain_http_client().get(engine_url).send().await;
        answer
            .and_then(reqwest::Response::error_for_status)
            .context("OpenSearch does not answer")?;

        let settings = seeded_catalog(products).await?;
        let catalog = settings.pool();
        spawn_indexing(engine.clone(), &settings)?;
        let config = ApiConfig {
            storage: Storage {
                catalog: settings,
                content: None,
            },
            redis: None,
            pictures: None,
            search: Some(engine),
            verifier: Signer::from_seed(TOKEN_SEED)?.verifier(),
        };
        let routes = shop_product::start::api(config, &Registry::new(), CancellationToken::new()).await?;
        let routes = HttpLayer::new("product", Metrics::new("product")?).wrap(routes);
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        tokio::spawn(axum::serve(listener, routes).into_future());
        Ok(Self { url, catalog })
    }

    pub async fn is_building(&self) -> Result<bool> {
        let index = search::index(&self.catalog).await?;
        Ok(index.name.is_none() || index.rebuilding)
    }

    pub async fn rebuild(&self) -> Result<()> {
        Ok(search::ask_for_rebuild(&self.catalog).await?)
    }
}

/// Returns settings with the timeouts and the pool size that a pod has by default.
async fn seeded_catalog(products: u32) -> Result<DatabaseSettings> {
    let mut database = OneDatabase::start(&[
        (shop_product::migrator, shop_product::MIGRATIONS_TABLE),
        (shop_inventory::migrator, shop_inventory::MIGRATIONS_TABLE),
        (shop_recommendation::migrator, shop_recommendation::MIGRATIONS_TABLE),
    ])
    .await?;
    database.timeouts.statement = VACUUM_TIMEOUT;
    let pool = database.pool("postgres/catalog");
    seed::seed(&pool, products).await?;
    pool.execute("vacuum analyze").await?;
    Ok(DatabaseSettings {
        credentials: database.credentials,
        pooler: database.address.clone(),
        primary: database.address,
        replica: None,
        timeouts: Timeouts::default(),
    })
}

fn spawn_indexing(engine: Client, settings: &DatabaseSettings) -> Result<()> {
    let (pool, connections) = (settings.pool(), settings.timeouts.connections);
    let rebuilds = index::rebuilds(&Registry::new())?;
    tokio::spawn(async move {
        let (reads, stop) = (Reads::new(pool.clone(), None), CancellationToken::new());
        let content = Content::default();
        tokio::join!(
            Box::pin(index::write(&engine, &pool, &content, &rebuilds, &stop)),
            Box::pin(index::load(
                &engine,
                &pool,
                &reads,
                &content,
                &rebuilds,
                connections,
                &stop
            )),
        )
    });
    Ok(())
}
