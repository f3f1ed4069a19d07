//! The connection budget of each database: what the services may open against what PgBouncer and Postgres accept.
//! An overdrawn budget is found here, before anything runs, and not at the first busy hour.

use crate::datastore::postgres::Database;
use crate::names::ALL_IN_ONE;
use crate::shop::{Service, ValidatedShop};
use shop_contract::database;
use shop_contract::service::{self, Placement, Uses};

/// Connections Postgres keeps for the superuser (`superuser_reserved_connections`), Patroni, migrations, the driver,
/// the collector and the sentinels.
pub const RESERVED: u32 = 20;

/// One database, per shard.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Budget {
    pub database: String,
    /// Services' pools × their most replicas: what PgBouncer has to accept.
    pub clients: u32,
    /// The service with most of them.
    pub largest: String,
    /// By the poolers that are left when one is lost.
    pub clients_accepted: u32,
    /// All poolers' server connections: what Postgres has to accept, with the reserve.
    pub servers: u32,
    pub max_connections: u32,
}

impl Budget {
    /// What does not fit, in words with the way out.
    pub fn problem(&self) -> Option<String> {
        let Self {
            database,
            clients,
            largest,
            clients_accepted,
            servers,
            max_connections,
        } = self;
        if clients > clients_accepted {
            return Some(format!(
                "services may open {clients} connections to each shard of {database}, its poolers accept {clients_accepted}: \
                 lower replicas or autoscaling.maxReplicas ({largest} has most), and give each pod more CPU instead"
            ));
        }
        (servers > max_connections).then(|| {
            format!(
                "poolers of {database} and the reserve need {servers} connections of max_connections {max_connections}"
            )
        })
    }
}

impl std::fmt::Display for Budget {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{}: {} of {} per shard, {} of {} clients at the pooler",
            self.database, self.servers, self.max_connections, self.clients, self.clients_accepted
        )
    }
}

pub fn budgets(shop: &ValidatedShop) -> Vec<Budget> {
    shop.datastores
        .databases
        .iter()
        .map(|database| budget(database, &shop.services))
        .collect()
}

/// Pods of a Deployment while it is updated: one more for a while (`maxSurge`).
pub fn most_pods(replicas: u16) -> u32 {
    u32::from(replicas) + 1
}

fn budget(database: &Database, services: &[Service]) -> Budget {
    let left = u32::from(database.pooler.replicas).saturating_sub(1).max(1);
    let largest = services.iter().max_by_key(|service| clients(service, &database.name));
    Budget {
        largest: largest.map(|service| service.name.clone()).unwrap_or_default(),
        database: database.name.clone(),
        clients: all_clients(services, &database.name),
        clients_accepted: left.saturating_mul(database.pooler.max_clients),
        servers: most_pods(database.pooler.replicas)
            .saturating_mul(database.pooler.pool_size)
            .saturating_add(RESERVED),
        max_connections: database.max_connections,
    }
}

/// The most that all services may open to each shard.
pub fn all_clients(services: &[Service], database: &str) -> u32 {
    let each = services.iter().map(|service| clients(service, database));
    each.fold(0, u32::saturating_add)
}

pub fn clients(service: &Service, database: &str) -> u32 {
    let wanted = match database {
        database::CATALOG => Uses::Catalog,
        database::ORDERS => Uses::Orders,
        database::PAYMENTS => Uses::Payments,
        database::INVENTORY => Uses::Stock,
        database::CONTENT => Uses::Content,
        database::ANALYTICS => Uses::Analytics,
        _ => return 0,
    };
    let Some(known) = service.built_in else {
        return 0;
    };
    // The budget of an optional database is checked with the edit that adds it, before the services are given it.
    let placement = Placement {
        has_payments_in_shards: known.uses.contains(&Uses::PaymentTransfer),
        has_stock_database: wanted == Uses::Stock,
        has_content_database: wanted == Uses::Content,
        has_analytics_database: wanted == Uses::Analytics,
    };
    let using = service::all(placement).iter().filter(|it| it.uses.contains(&wanted));
    // In one process every service and every worker still has a pool of its own.
    let pools: usize = match known.name {
        ALL_IN_ONE => using.map(|it| 1 + it.workers.len()).sum(),
        name => using.filter(|it| it.name == name).count(),
    };
    let workers = known.workers.iter().map(|_| most_pods(service.worker_replicas.max()));
    let pods = most_pods(service.replicas.max()) + workers.sum::<u32>();
    let pools = u32::try_from(pools).unwrap_or(u32::MAX);
    pods.saturating_mul(service.pool_size).saturating_mul(pools)
}
