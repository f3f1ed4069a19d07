//! Prices for a checkout while the catalogue's primary is frozen or gone, with a real streaming standby.

use crate::catalogue::{Catalogue, TIER, TIMEOUT};
use prometheus::Registry;
use serde_json::json;
use shop_contract::api::pricing::OTHER_COUNTRIES;
use shop_contract::shard_map::Address;
use shop_kit_postgres::{DatabaseSettings, Pool};
use shop_kit_testbed::Postgres;
use shop_kit_testshards::OneDatabase;
use shop_product::offer_source::{Limits, OfferSource};
use shop_product::store::offer::Wanted;
use shop_product::{MIGRATIONS_TABLE, migrator};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::time::{Duration, Instant};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::{CancellationToken, DropGuard};
use uuid::Uuid;

const READS: &str = "shop_standby_price_reads_total";

struct Replicated {
    shop: Catalogue,
    database: OneDatabase,
    primary: Postgres,
    standby: Postgres,
    /// From then on, the primary accepts the shop's connections and never answers.
    freeze: CancellationToken,
    _stop: DropGuard,
}

impl Replicated {
    async fn start() -> Self {
        let primary = Postgres::start().await.unwrap();
        // The commits of autovacuum would stand in for the heartbeat.
        let mut superuser = PgConnection::connect(&primary.url("postgres")).await.unwrap();
        for statement in ["alter system set autovacuum = off", "select pg_reload_conf()"] {
            sqlx::query(statement).execute(&mut superuser).await.unwrap();
        }
        let mut database = OneDatabase::start_on(&primary, &[(migrator, MIGRATIONS_TABLE)])
            .await
            .unwrap();
        database.timeouts.connections = 8;
        let standby = primary.standby().await.unwrap();
        let (freeze, stop) = (CancellationToken::new(), CancellationToken::new());
        let settings = DatabaseSettings {
            credentials: database.credentials.clone(),
            pooler: freezable(database.address.clone(), freeze.clone()).await,
            primary: database.address.clone(),
            replica: Some(address(&standby)),
            timeouts: database.timeouts,
        };
        Self {
            shop: Catalogue::on(settings, stop.clone()).await,
            database,
            primary,
            standby,
            freeze,
            _stop: stop.drop_guard(),
        }
    }

    /// Waits until an SQL expression is true on the standby.
    async fn until(&self, condition: &str) {
        let url = self.standby.url(&self.database.credentials.database);
        let (mut connection, begun) = (PgConnection::connect(&url).await.unwrap(), Instant::now());
        loop {
            let select = sqlx::query_scalar::<_, bool>(AssertSqlSafe(format!("select ({condition}) is true")));
            if select.fetch_one(&mut connection).await.unwrap() {
                return;
            }
            assert!(begun.elapsed() < TIMEOUT, "`{condition}` is not true on the standby");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Creates a product that costs 100, and then stops the standby's replay.
    async fn product_on_paused_standby(&self) -> Uuid {
        let id = self.shop.create(json!({})).await;
        self.until(&format!("exists (select from products where id = '{id}')"))
            .await;
        self.until("pg_wal_replay_pause()::text = ''").await;
        self.until("pg_get_wal_replay_pause_state() = 'paused'").await;
        id
    }

    /// Gives up on a primary that is gone without waiting for a failover.
    fn source(&self, limits: Limits) -> OfferSource {
        let OneDatabase {
            credentials, timeouts, ..
        } = &self.database;
        let standby = Pool::lazy("standby", &address(&self.standby), credentials, *timeouts);
        let mut primary = self.database.clone();
        primary.timeouts.acquire = Duration::from_secs(2);
        OfferSource::new(primary.pool(TIER), Some(standby), limits, &Registry::new()).unwrap()
    }
}

fn address(server: &Postgres) -> Address {
    Address {
        host: server.host().to_owned(),
        port: server.port(),
    }
}

async fn freezable(to: Address, freeze: CancellationToken) -> Address {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (host, port) = ("127.0.0.1".to_owned(), listener.local_addr().unwrap().port());
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let (to, freeze) = (to.clone(), freeze.clone());
            tokio::spawn(async move {
                let mut server = TcpStream::connect((to.host.as_str(), to.port)).await?;
                tokio::select! {
                    biased;
                    () = freeze.cancelled() => std::future::pending().await,
                    copied = tokio::io::copy_bidirectional(&mut client, &mut server) => copied,
                }
            });
        }
    });
    Address { host, port }
}

async fn price(source: &OfferSource, ids: &[Uuid], voucher: Option<&str>) -> Result<i64, String> {
    let country = None;
    let found = source.find(Wanted { ids, country, voucher }).await;
    found
        .map(|found| found.products[0].price_minor)
        .map_err(|error| error.tier().to_string())
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_idle_catalogue_with_a_frozen_primary_offers_what_the_primary_did() {
    let catalogue = Replicated::start().await;
    let shop = &catalogue.shop;
    let id = shop.create(json!({"price_minor": 1999})).await;
    let market = json!({"prices_include_tax": true, "tax_rate_ppm": 190_000, "shipping_methods": []});
    for (path, body) in [("markets/DE", market), ("vouchers/SPRING", json!({"percent_off": 10}))] {
        let answer = shop.send("PUT", &format!("/api/v1/{path}"), body).await;
        assert_eq!(answer.status, 200, "{answer:?}");
    }
    let path = format!("/internal/v1/offers?ids={id}&country=DE&voucher=SPRING");
    let before = shop.get(&path).await;
    assert_eq!(before.1["items"][0]["price_minor"], 1999, "{before:?}");
    assert!(
        before.1["market"].is_object() && before.1["voucher"].is_object(),
        "{before:?}"
    );
    // Nothing changes any more, so only a heartbeat can show that the standby is current.
    let now = shop_kit_postgres::Time::now();
    catalogue
        .until(&format!("pg_last_xact_replay_timestamp() > '{now}'"))
        .await;

    catalogue.freeze.cancel();
    let used = shop.counter(READS, &[("outcome", "used")]);
    // These are more requests than the primary's pool has connections.
    for _ in 0..10 {
        assert_eq!(shop.get(&path).await, before);
    }
    assert_eq!(shop.counter(READS, &[("outcome", "used")]) - used, 10.0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_standby_is_used_only_without_the_primary_and_only_if_it_is_recent_and_complete() {
    let catalogue = Replicated::start().await;
    let old = catalogue.product_on_paused_standby().await;
    let new = catalogue.shop.create(json!({"price_minor": 300})).await;
    let reprice = json!({"price_minor": 200, "currency": "EUR"});
    let answer = catalogue
        .shop
        .send("PUT", &format!("/api/v1/products/{old}/price"), reprice)
        .await;
    assert_eq!(answer.status, 200, "{answer:?}");

    // The limits of time are wide, so that the speed of the machine decides nothing.
    let (never, second) = (Duration::from_secs(3_600), Duration::from_secs(1));
    let lenient = Limits {
        patience: never,
        patience_in_outage: never,
        max_lag: never,
        max_staleness: never,
    };
    let source = catalogue.source(lenient);
    assert_eq!(price(&source, &[old], None).await, Ok(200));
    // A primary that is merely slow is waited for if the standby lacks a product.
    let impatient = catalogue.source(Limits {
        patience: Duration::ZERO,
        ..lenient
    });
    assert_eq!(price(&impatient, &[new], None).await, Ok(300));

    catalogue.primary.shut_down(false).await.unwrap();
    catalogue
        .until("clock_timestamp() - pg_last_xact_replay_timestamp() > interval '2 s'")
        .await;
    let too_old = catalogue.source(Limits {
        max_staleness: second,
        ..lenient
    });
    let too_far_behind = catalogue.source(Limits {
        max_lag: second,
        ..lenient
    });
    let (one, both) = ([old], [old, new]);
    let (served, unknown_product, unknown_voucher, stale, lagging) = tokio::join!(
        price(&source, &one, None),
        price(&source, &both, None),
        price(&source, &one, Some("SPRING")),
        price(&too_old, &one, None),
        price(&too_far_behind, &one, None),
    );
    assert_eq!(served, Ok(100));
    for refused in [unknown_product, unknown_voucher, stale, lagging] {
        assert_eq!(refused, Err(TIER.to_owned()));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_the_primary_can_say_that_a_country_has_no_market() {
    let catalogue = Replicated::start().await;
    let put_market = async |country: &str, tax: u32| {
        let market = json!({"prices_include_tax": true, "tax_rate_ppm": tax, "shipping_methods": []});
        let path = format!("/api/v1/markets/{country}");
        let answer = catalogue.shop.send("PUT", &path, market).await;
        assert_eq!(answer.status, 200, "{answer:?}");
    };
    put_market(OTHER_COUNTRIES, 0).await;
    put_market("FR", 200_000).await;
    let ids = &[catalogue.product_on_paused_standby().await];
    put_market("DE", 190_000).await;
    let never = Duration::from_secs(3_600);
    let lenient = Limits {
        max_lag: never,
        max_staleness: never,
        ..Limits::default()
    };
    let (informed, uninformed) = (catalogue.source(lenient), catalogue.source(lenient));
    informed.heartbeat().await.unwrap();
    catalogue.primary.shut_down(false).await.unwrap();

    let market = async |source: &OfferSource, country: &str| {
        let (country, voucher) = (Some(country), None);
        let found = source.find(Wanted { ids, country, voucher }).await;
        found.map_or("refused".to_owned(), |found| found.market_country.unwrap())
    };
    let found = tokio::join!(
        market(&informed, "DE"),
        market(&informed, "US"),
        market(&uninformed, "US"),
        market(&uninformed, "FR"),
    );
    assert_eq!(
        <[String; 4]>::from(found),
        ["refused", OTHER_COUNTRIES, "refused", "FR"]
    );
}
