//! The built-in services: their names, what the gateway sends to them and what they connect to.

use std::sync::LazyLock;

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
    /// The database `content`.
    Content,
    /// The service follows descriptions and history into that database.
    ContentTransfer,
    /// The database `analytics`.
    Analytics,
    /// The service follows its tables into that database.
    AnalyticsTransfer,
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

/// Where a shop stores the data that has a choice of databases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Placement {
    pub has_payments_in_shards: bool,
    pub has_stock_database: bool,
    pub has_content_database: bool,
    pub has_analytics_database: bool,
}

impl Placement {
    /// Every possible placement.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..16).map(|bits| Self {
            has_payments_in_shards: bits & 1 != 0,
            has_stock_database: bits & 2 != 0,
            has_content_database: bits & 4 != 0,
            has_analytics_database: bits & 8 != 0,
        })
    }

    /// The service with the further databases that it needs, which follow its usual ones.
    fn apply(self, service: BuiltIn) -> BuiltIn {
        use Uses::*;
        let (payments, stock) = (self.has_payments_in_shards, self.has_stock_database);
        let additions = [
            (payments, PAYMENT, &[Orders, PaymentTransfer][..]),
            (payments, RECONCILIATION, &[PaymentTransfer]),
            (stock, INVENTORY, &[Stock, StockTransfer]),
            (stock, RECONCILIATION, &[Stock, StockTransfer]),
            (self.has_content_database, PRODUCT, &[Content, ContentTransfer]),
            (
                self.has_analytics_database,
                RECOMMENDATION,
                &[Analytics, AnalyticsTransfer],
            ),
        ];
        let added = additions
            .iter()
            .filter(|(is_chosen, to, _)| *is_chosen && *to == service);
        let usual = service
            .uses
            .iter()
            .take_while(|it| matches!(it, Catalog | Orders | Payments));
        let (databases, rest) = service.uses.split_at(usual.count());
        let uses = databases.iter().chain(added.flat_map(|(.., uses)| *uses)).chain(rest);
        BuiltIn {
            uses: Vec::from_iter(uses.copied()).leak(),
            ..service
        }
    }
}

/// The services of [`ALL`] as a shop runs them. A service is admitted only to the databases that the shop has chosen for it.
pub fn all(placement: Placement) -> &'static [BuiltIn] {
    static PLACED: LazyLock<Vec<(Placement, Vec<BuiltIn>)>> = LazyLock::new(|| {
        let services = |placement: Placement| ALL.iter().map(|it| placement.apply(*it)).collect();
        Placement::all().map(|it| (it, services(it))).collect()
    });
    let found = PLACED.iter().find(|(it, _)| *it == placement);
    &found.expect("`Placement::all` has every placement").1
}

/// The name of the service that answers at a path.
pub fn of_path(path: &str) -> Option<&'static str> {
    if path.starts_with(crate::api::RESERVATIONS) {
        return Some(INVENTORY.name);
    }
    if path == crate::api::REGION_HEALTH {
        return Some(ORDER.name);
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
        for placement in Placement::all() {
            assert_eq!(all(placement).len(), ALL.len());
            for (usual, placed) in ALL.iter().zip(all(placement)) {
                assert_eq!(usual.name, placed.name);
                assert!(usual.uses.iter().all(|used| placed.uses.contains(used)));
                let pays = placement.has_payments_in_shards && usual.uses.contains(&Uses::Payments);
                assert_eq!(placed.uses.contains(&Uses::PaymentTransfer), pays);
                let stocks =
                    placement.has_stock_database && [INVENTORY.name, RECONCILIATION.name].contains(&usual.name);
                assert_eq!(placed.uses.contains(&Uses::Stock), stocks);
                assert_eq!(placed.uses.contains(&Uses::StockTransfer), stocks);
                let describes = placement.has_content_database && usual.name == PRODUCT.name;
                assert_eq!(placed.uses.contains(&Uses::Content), describes);
                let counts = placement.has_analytics_database && usual.name == RECOMMENDATION.name;
                assert_eq!(placed.uses.contains(&Uses::Analytics), counts);
            }
        }
    }
}
