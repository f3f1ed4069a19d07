//! A shop with separate `serve` and `work` processes, which are configured as the operator configures them and reach
//! PostgreSQL through the counting proxy.

use super::customer::wait_for;
use super::proxy::Proxy;
use super::tally::Tally;
use crate::environment::{Servers, environment, mail_settings};
use crate::process::{Launch, Process, free_address, free_wake_address};
use anyhow::{Context, Result, ensure};
use shop_client::Client;
use shop_contract::bucket::bucket_of;
use shop_contract::shard_map::{Address, ShardMap};
use shop_contract::{env, service};
use shop_kit_postgres::{Credentials, Pool};
use shop_kit_testbed::{Postgres, Redis};
use shop_kit_testbroker::TestBroker;
use shop_kit_testshards::{Migrations, OneDatabase, TIMEOUT};
use shop_stories::MailServer;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use uuid::Uuid;

const ORDERS: &[Migrations] = &[
    (shop_user::migrator, shop_user::MIGRATIONS_TABLE),
    (shop_order::migrator, shop_order::MIGRATIONS_TABLE),
];
const CATALOG: &[Migrations] = &[
    (shop_product::migrator, shop_product::MIGRATIONS_TABLE),
    (shop_inventory::migrator, shop_inventory::MIGRATIONS_TABLE),
    (shop_recommendation::migrator, shop_recommendation::MIGRATIONS_TABLE),
];
const PAYMENTS: &[Migrations] = &[
    (shop_payment::migrator, shop_payment::MIGRATIONS_TABLE),
    (shop_reconciliation::migrator, shop_reconciliation::MIGRATIONS_TABLE),
];
/// Small pools keep the connections of many processes to many shards within the limit of one server.
const POOL_SIZE: &str = "2";
/// The start is over when no statement has run for the first time during this period.
const SETTLED_AFTER: Duration = Duration::from_secs(3);

type Environment = Vec<(&'static str, String)>;
/// The address of each service's API.
type Apis = BTreeMap<&'static str, String>;

#[derive(Default)]
pub struct Layout<'a> {
    pub shards: u16,
    pub has_payments_in_shards: bool,
    /// The shards of the database `inventory`. With none, the stock is in the catalogue.
    pub stock_shards: u16,
    /// A standby of the server, from which the catalogue can be read.
    pub standby: Option<&'a Postgres>,
    /// The services that get a `serve` process.
    pub apis: &'a [&'static str],
    /// The services that get `work` processes, and how many.
    pub workers: &'a [(&'static str, usize)],
}

pub struct SplitShop {
    /// This field is dropped first, because the processes write their logs into the folder.
    _processes: Vec<Process>,
    pub proxy: Proxy,
    pub broker: TestBroker,
    /// The pools bypass the proxy, so a test's own queries are not counted.
    pub catalog: Pool,
    pub payments: Pool,
    pub has_payments_in_shards: bool,
    /// The databases that have the stock.
    pub stock: Vec<Pool>,
    pub stock_map: ShardMap,
    pub shards: Vec<Pool>,
    pub map: ShardMap,
    apis: Apis,
    _mail: MailServer,
    _folder: TempDir,
}

impl SplitShop {
    /// Returns when every process is ready and its jobs have run for the first time.
    pub async fn start(server: &Postgres, layout: &Layout<'_>) -> Result<Self> {
        let (broker, redis) = (TestBroker::start().await, Redis::shared().await?);
        let (folder, mail) = (
            tempfile::tempdir()?,
            MailServer::start(Ipv4Addr::LOCALHOST.into()).await,
        );
        let proxy = Proxy::default();
        let catalog = Database::create(server, CATALOG, &proxy, "catalog").await?;
        let payments = Database::create(server, PAYMENTS, &proxy, "payments").await?;
        let mut shards = Vec::new();
        for index in 0..layout.shards {
            shards.push(Database::create(server, ORDERS, &proxy, &format!("orders/{index}")).await?);
        }
        let at = |index: u16| shards[usize::from(index)].proxied.clone();
        let map = ShardMap::even(1, layout.shards, |index| (at(index), at(index)));
        let map_file = folder.path().join("all-shards.json");
        std::fs::write(&map_file, serde_json::to_vec(&map)?)?;
        let mut apis = Apis::new();
        for service in service::ALL {
            apis.insert(service.name, free_address()?.to_string());
        }

        // A later entry overrides an earlier one of the same name.
        let servers = Servers::new(catalog.proxied.clone(), redis, &broker, apis["product"].clone());
        let mut common = environment(&servers, folder.path());
        common.extend(mail_settings(&mail));
        common.extend(logins(&catalog.database.credentials));
        common.extend([env::PAYMENTS_HOST, env::PAYMENTS_PRIMARY_HOST].map(|it| (it, payments.proxied.host.clone())));
        common
            .extend([env::PAYMENTS_PORT, env::PAYMENTS_PRIMARY_PORT].map(|it| (it, payments.proxied.port.to_string())));
        common.extend([
            (env::SHARD_MAP, map_file.display().to_string()),
            (env::INVENTORY_URL, format!("http://{}", apis["inventory"])),
            (env::POOL_SIZE, POOL_SIZE.to_owned()),
            (env::LOG, "warn".to_owned()),
        ]);
        common.extend(
            layout
                .has_payments_in_shards
                .then(|| (env::PAYMENT_TRANSFER, env::TRANSFER_START.to_owned())),
        );
        let mut stock = Vec::new();
        for index in 0..layout.stock_shards {
            stock.push(Database::create(server, &[], &proxy, &format!("stock/{index}")).await?);
        }
        let at = |index: u16| stock.get(usize::from(index)).unwrap_or(&catalog).proxied.clone();
        let stock_map = ShardMap::even(1, layout.stock_shards.max(1), |index| (at(index), at(index)));
        if !stock.is_empty() {
            common.extend([
                (env::INVENTORY_SHARDS, serde_json::to_string(&stock_map)?),
                (env::STOCK_TRANSFER, env::TRANSFER_START.to_owned()),
            ]);
        }
        if let Some(standby) = layout.standby {
            let mut replica = catalog.database.clone();
            (replica.address.host, replica.address.port) = (standby.host().to_owned(), standby.port());
            let Address { host, port } = proxy.listen("standby", replica).await?;
            common.extend([
                (env::CATALOG_REPLICA_HOST, host),
                (env::CATALOG_REPLICA_PORT, port.to_string()),
            ]);
        }
        let launches = launches(layout, &apis, &common)?;
        let this = Self {
            _processes: Process::start_each(launches, folder.path()).await?,
            proxy,
            broker,
            stock: match layout.stock_shards {
                0 => vec![catalog.direct.clone()],
                _ => stock.into_iter().map(|shard| shard.direct).collect(),
            },
            stock_map,
            catalog: catalog.direct,
            payments: payments.direct,
            shards: shards.into_iter().map(|shard| shard.direct).collect(),
            has_payments_in_shards: layout.has_payments_in_shards,
            map,
            apis,
            _mail: mail,
            _folder: folder,
        };
        if layout.has_payments_in_shards {
            let has_finished = "exists (select from payment_transfer where finished_at is not null)";
            wait_for(&this.payments, has_finished).await?;
        }
        if layout.stock_shards > 0 {
            let has_finished = "exists (select from stock_transfer where finished_at is not null)";
            wait_for(&this.catalog, has_finished).await?;
        }
        this.settle().await?;
        Ok(this)
    }

    pub fn url(&self, service: &str) -> String {
        format!("http://{}", self.apis[service])
    }

    /// An anonymous client of one service.
    pub fn client(&self, service: &str) -> Result<Client> {
        let http = shop_kit_tls::http_client(None).timeout(TIMEOUT).build()?;
        Ok(Client::new(http, &self.url(service)))
    }

    pub fn shard_of(&self, user: Uuid) -> Result<&Pool> {
        let shard = self
            .map
            .shard_of(bucket_of(user))
            .context("the map has no such bucket")?;
        Ok(&self.shards[usize::from(shard.index)])
    }

    async fn settle(&self) -> Result<()> {
        let (begun, mut known) = (Instant::now(), 0);
        loop {
            let statements = Tally::of(&self.proxy.since(0));
            if statements.distinct() == known {
                return Ok(());
            }
            ensure!(
                begun.elapsed() < TIMEOUT,
                "new statements keep appearing:\n{statements}"
            );
            known = statements.distinct();
            tokio::time::sleep(SETTLED_AFTER).await;
        }
    }
}

struct Database {
    direct: Pool,
    proxied: Address,
    database: OneDatabase,
}

impl Database {
    async fn create(server: &Postgres, migrations: &[Migrations], proxy: &Proxy, label: &str) -> Result<Self> {
        let database = OneDatabase::start_on(server, migrations).await?;
        Ok(Self {
            direct: database.pool("postgres/test"),
            database: database.clone(),
            proxied: proxy.listen(label, database).await?,
        })
    }
}

/// One role owns all test databases.
fn logins(role: &Credentials) -> Environment {
    let users = [
        env::ORDERS_USER,
        env::CATALOG_USER,
        env::PAYMENTS_USER,
        env::INVENTORY_USER,
    ];
    let passwords = [
        env::ORDERS_PASSWORD,
        env::CATALOG_PASSWORD,
        env::PAYMENTS_PASSWORD,
        env::INVENTORY_PASSWORD,
    ];
    let mut pairs = Vec::from(users.map(|name| (name, role.user.clone())));
    pairs.extend(passwords.map(|name| (name, role.password.expose().to_owned())));
    pairs
}

/// Every process of a service knows the addresses of that service's workers.
fn launches(layout: &Layout<'_>, apis: &Apis, common: &[(&'static str, String)]) -> Result<Vec<Launch>> {
    let mut workers = BTreeMap::<&'static str, Vec<String>>::new();
    for &(service, count) in layout.workers {
        for _ in 0..count {
            workers
                .entry(service)
                .or_default()
                .push(free_wake_address()?.to_string());
        }
    }
    let launch = |verb: &'static str, service: &'static str, own: (&'static str, String)| {
        let mut environment = common.to_vec();
        environment.extend(workers.get(service).map(|all| (env::WORKERS, all.join(","))));
        // The driver sends PGAPPNAME as the `application_name`, by which the proxy tells the processes apart.
        environment.extend([own, ("PGAPPNAME", format!("{verb} {service}"))]);
        Launch {
            arguments: [verb, service],
            environment,
        }
    };
    let mut launches = Vec::new();
    for &service in layout.apis {
        launches.push(launch("serve", service, (env::LISTEN, apis[service].clone())));
    }
    for (&service, addresses) in &workers {
        for address in addresses {
            launches.push(launch("work", service, (env::LISTEN_WAKE, address.clone())));
        }
    }
    Ok(launches)
}
