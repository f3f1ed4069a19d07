//! The built-in services: their names, what the gateway sends to them and what they connect to.

/// One built-in service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BuiltIn {
    pub name: &'static str,
    /// Path prefixes the gateway routes here.
    pub routes: &'static [&'static str],
    pub uses: &'static [Uses],
    /// Background workers that run beside the API, as verbs of the same program: `shop-server work order`.
    pub workers: &'static [&'static str],
}

/// What a service talks to; decides the environment it gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Uses {
    Catalog,
    Orders,
    Payments,
    /// The service follows the payments into the shards of `orders`.
    PaymentTransfer,
    /// The database `inventory`.
    Stock,
    /// The service follows the stock into that database.
    StockTransfer,
    Redis,
    RabbitMq,
    TokenSeed,
    TokenPublicKey,
    Product,
    Inventory,
    WebhookSecret,
    Smtp,
    PaymentProvider,
    /// The name of the payment provider, without its credentials.
    PaymentProviderName,
    Erasure,
    Staff,
    StaffLogin,
    Webhooks,
    Repairs,
    /// The standbys of the databases other than the catalogue, for bulk reads.
    Standbys,
    Pictures,
    Stream,
    Search,
}

pub const USER: BuiltIn = BuiltIn {
    name: "user",
    routes: &[
        "/api/v1/users",
        "/api/v1/sessions",
        "/api/v1/notifications",
        "/.well-known",
    ],
    uses: &[
        Uses::Orders,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenSeed,
        Uses::TokenPublicKey,
        Uses::Smtp,
        Uses::StaffLogin,
        Uses::Staff,
        Uses::Webhooks,
    ],
    workers: &["work"],
};
pub const PRODUCT: BuiltIn = BuiltIn {
    name: "product",
    routes: &[
        "/api/v1/products",
        "/api/v1/categories",
        "/api/v1/markets",
        "/api/v1/vouchers",
    ],
    uses: &[
        Uses::Catalog,
        Uses::Redis,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenPublicKey,
        Uses::Pictures,
        Uses::Search,
    ],
    workers: &["work"],
};
pub const ORDER: BuiltIn = BuiltIn {
    name: "order",
    routes: &["/api/v1/orders", "/api/v1/fulfillments", "/api/v1/cart"],
    uses: &[
        Uses::Orders,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenPublicKey,
        Uses::Product,
        Uses::Inventory,
        Uses::PaymentProviderName,
        Uses::Erasure,
    ],
    workers: &["work"],
};
pub const INVENTORY: BuiltIn = BuiltIn {
    name: "inventory",
    routes: &["/api/v1/stock"],
    uses: &[Uses::Catalog, Uses::RabbitMq, Uses::Stream, Uses::TokenPublicKey],
    workers: &["work"],
};
pub const PAYMENT: BuiltIn = BuiltIn {
    name: "payment",
    routes: &["/api/v1/payments"],
    uses: &[
        Uses::Payments,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenPublicKey,
        Uses::WebhookSecret,
        Uses::PaymentProvider,
    ],
    workers: &["work"],
};
pub const RECOMMENDATION: BuiltIn = BuiltIn {
    name: "recommendation",
    routes: &["/api/v1/recommendations", "/api/v1/analytics"],
    uses: &[Uses::Catalog, Uses::RabbitMq, Uses::Stream, Uses::TokenPublicKey],
    workers: &["work"],
};
/// Compares what the others have written.
pub const RECONCILIATION: BuiltIn = BuiltIn {
    name: "reconciliation",
    routes: &["/api/v1/reconciliation"],
    uses: &[
        Uses::Orders,
        Uses::Catalog,
        Uses::Payments,
        Uses::TokenPublicKey,
        Uses::Repairs,
        Uses::Standbys,
    ],
    workers: &["work"],
};
pub const ALL: &[BuiltIn] = &[USER, PRODUCT, ORDER, INVENTORY, PAYMENT, RECOMMENDATION, RECONCILIATION];

const PAYMENT_IN_SHARDS: BuiltIn = BuiltIn {
    uses: &[
        Uses::Payments,
        Uses::Orders,
        Uses::PaymentTransfer,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenPublicKey,
        Uses::WebhookSecret,
        Uses::PaymentProvider,
    ],
    ..PAYMENT
};
const RECONCILIATION_OF_SHARDS: BuiltIn = BuiltIn {
    uses: &[
        Uses::Orders,
        Uses::Catalog,
        Uses::Payments,
        Uses::PaymentTransfer,
        Uses::TokenPublicKey,
        Uses::Repairs,
        Uses::Standbys,
    ],
    ..RECONCILIATION
};

const INVENTORY_WITH_DATABASE: BuiltIn = BuiltIn {
    uses: &[
        Uses::Catalog,
        Uses::Stock,
        Uses::StockTransfer,
        Uses::RabbitMq,
        Uses::Stream,
        Uses::TokenPublicKey,
    ],
    ..INVENTORY
};
const RECONCILIATION_OF_STOCK: BuiltIn = BuiltIn {
    uses: &[
        Uses::Orders,
        Uses::Catalog,
        Uses::Payments,
        Uses::Stock,
        Uses::StockTransfer,
        Uses::TokenPublicKey,
        Uses::Repairs,
        Uses::Standbys,
    ],
    ..RECONCILIATION
};
const RECONCILIATION_OF_BOTH: BuiltIn = BuiltIn {
    uses: &[
        Uses::Orders,
        Uses::Catalog,
        Uses::Payments,
        Uses::PaymentTransfer,
        Uses::Stock,
        Uses::StockTransfer,
        Uses::TokenPublicKey,
        Uses::Repairs,
        Uses::Standbys,
    ],
    ..RECONCILIATION
};

/// Where a shop stores the data that has a choice of databases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Placement {
    pub has_payments_in_shards: bool,
    pub has_stock_database: bool,
}

/// The services of [`ALL`] as a shop runs them. A service is admitted only to the databases that the shop has chosen for it.
pub fn all(placement: Placement) -> &'static [BuiltIn] {
    const fn with(inventory: BuiltIn, payment: BuiltIn, reconciliation: BuiltIn) -> [BuiltIn; 7] {
        [USER, PRODUCT, ORDER, inventory, payment, RECOMMENDATION, reconciliation]
    }
    match (placement.has_payments_in_shards, placement.has_stock_database) {
        (false, false) => ALL,
        (true, false) => &const { with(INVENTORY, PAYMENT_IN_SHARDS, RECONCILIATION_OF_SHARDS) },
        (false, true) => &const { with(INVENTORY_WITH_DATABASE, PAYMENT, RECONCILIATION_OF_STOCK) },
        (true, true) => &const { with(INVENTORY_WITH_DATABASE, PAYMENT_IN_SHARDS, RECONCILIATION_OF_BOTH) },
    }
}

/// The name of the service that answers at a path.
pub fn of_path(path: &str) -> Option<&'static str> {
    if path.starts_with(crate::api::RESERVATIONS) {
        return Some(INVENTORY.name);
    }
    if [crate::api::OFFERS, crate::api::REMOVED_VOUCHERS].contains(&path)
        || path.starts_with(crate::api::picture::PICTURES)
    {
        return Some(PRODUCT.name);
    }
    let answers = |service: &&BuiltIn| service.routes.iter().any(|route| path.starts_with(route));
    ALL.iter().find(answers).map(|service| service.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_placement_adds_its_databases_and_takes_nothing_away() {
        for (has_payments_in_shards, has_stock_database) in [(true, false), (false, true), (true, true)] {
            let placement = Placement {
                has_payments_in_shards,
                has_stock_database,
            };
            assert_eq!(all(placement).len(), ALL.len());
            for (usual, placed) in ALL.iter().zip(all(placement)) {
                assert_eq!(usual.name, placed.name);
                assert!(usual.uses.iter().all(|used| placed.uses.contains(used)));
                let pays = has_payments_in_shards && usual.uses.contains(&Uses::Payments);
                assert_eq!(placed.uses.contains(&Uses::PaymentTransfer), pays);
                let stocks = has_stock_database && [INVENTORY.name, RECONCILIATION.name].contains(&usual.name);
                assert_eq!(placed.uses.contains(&Uses::Stock), stocks);
                assert_eq!(placed.uses.contains(&Uses::StockTransfer), stocks);
            }
        }
    }
}
