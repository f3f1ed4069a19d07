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
    ],
    ..RECONCILIATION
};

/// The services of [`ALL`] as a shop runs them. Only a shop that stores payments in its shards admits `payment` there.
pub fn all(has_payments_in_shards: bool) -> &'static [BuiltIn] {
    match has_payments_in_shards {
        false => ALL,
        true => &[
            USER,
            PRODUCT,
            ORDER,
            INVENTORY,
            PAYMENT_IN_SHARDS,
            RECOMMENDATION,
            RECONCILIATION_OF_SHARDS,
        ],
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
    fn payments_in_shards_take_nothing_away_from_a_service() {
        assert_eq!(all(true).len(), ALL.len());
        for (usual, with_shards) in ALL.iter().zip(all(true)) {
            assert_eq!(usual.name, with_shards.name);
            assert!(usual.uses.iter().all(|used| with_shards.uses.contains(used)));
            assert_eq!(
                usual.uses.contains(&Uses::Payments),
                with_shards.uses.contains(&Uses::PaymentTransfer)
            );
        }
    }
}
