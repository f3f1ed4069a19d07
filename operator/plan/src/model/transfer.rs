//! What can be transferred online into another database, and the names that belong to each transfer.

use crate::names::{self, ALL_IN_ONE};
use shop_api::ShopDeploymentStatus;
use shop_api::spec::Postgres;
use shop_api::transfer::TransferStatus;
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::env;
use shop_contract::service::Uses;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Payments,
    Stock,
    Content,
    Analytics,
}

/// Everything in which the transfers differ.
pub struct Terms {
    /// As in "the transfer of payments".
    pub title: &'static str,
    /// The kind in `status.operations`.
    pub kind: &'static str,
    /// The database that has the data before the transfer.
    pub source: &'static str,
    /// The database that has it afterwards.
    pub target: &'static str,
    /// The service whose workers carry out the transfer.
    pub service: &'static str,
    /// The label `name` of the pods that read or write the data.
    pub users: &'static [&'static str],
    /// Marks the services that get `variable` and `annotation`, which have the same value.
    pub uses: Uses,
    pub variable: &'static str,
    pub annotation: &'static str,
    /// The workers' metric of their progress.
    pub gauge: &'static str,
    /// The ends of the messages of `Copying` and `Verifying`, which begin with "7 % of the", and the message of `Completed`.
    pub progress: [&'static str; 3],
}

const OF_PAYMENTS: Terms = Terms {
    title: "payments",
    kind: "PaymentTransfer",
    source: PAYMENTS,
    target: ORDERS,
    service: "payment",
    users: &["payment", "payment-work", "reconciliation-work", ALL_IN_ONE],
    uses: Uses::PaymentTransfer,
    variable: env::PAYMENT_TRANSFER,
    annotation: names::PAYMENT_TRANSFER_ANNOTATION,
    gauge: "shop_payment_transfer_percent",
    progress: [
        "payments are copied",
        "payments have been found in their shards",
        "the shards have all payments",
    ],
};

const OF_STOCK: Terms = Terms {
    title: "the stock",
    kind: "StockTransfer",
    source: CATALOG,
    target: INVENTORY,
    service: "inventory",
    users: &[
        "inventory",
        "inventory-work",
        "reconciliation",
        "reconciliation-work",
        ALL_IN_ONE,
    ],
    uses: Uses::StockTransfer,
    variable: env::STOCK_TRANSFER,
    annotation: names::STOCK_TRANSFER_ANNOTATION,
    gauge: "shop_stock_transfer_percent",
    progress: [
        "stock is copied",
        "stock has been found in its shards",
        "the shards have all stock",
    ],
};

const OF_CONTENT: Terms = Terms {
    title: "descriptions and history",
    kind: "ContentTransfer",
    source: CATALOG,
    target: CONTENT,
    service: "product",
    users: &["product", "product-work", ALL_IN_ONE],
    uses: Uses::ContentTransfer,
    variable: env::CONTENT_TRANSFER,
    annotation: names::CONTENT_TRANSFER_ANNOTATION,
    gauge: "shop_content_transfer_percent",
    progress: [
        "descriptions and history are copied",
        "descriptions and history have been found in their shards and removed from catalog",
        "the shards have all descriptions and history",
    ],
};

const OF_ANALYTICS: Terms = Terms {
    title: "recommendations and sales figures",
    kind: "AnalyticsTransfer",
    source: CATALOG,
    target: ANALYTICS,
    service: "recommendation",
    users: &["recommendation", "recommendation-work", ALL_IN_ONE],
    uses: Uses::AnalyticsTransfer,
    variable: env::ANALYTICS_TRANSFER,
    annotation: names::ANALYTICS_TRANSFER_ANNOTATION,
    gauge: "shop_analytics_transfer_percent",
    progress: [
        "recommendations and sales figures are copied",
        "recommendations and sales figures have been found in analytics",
        "analytics has all recommendations and sales figures",
    ],
};

impl Subject {
    pub const ALL: [Self; 4] = [Self::Payments, Self::Stock, Self::Content, Self::Analytics];
    /// The subjects that leave `catalog` for an optional database of their own.
    pub const WITH_OWN_DATABASE: [Self; 3] = [Self::Stock, Self::Content, Self::Analytics];

    /// The subject of an optional database.
    pub fn of_database(database: &str) -> Option<Self> {
        Self::WITH_OWN_DATABASE
            .into_iter()
            .find(|it| it.terms().target == database)
    }

    pub fn terms(self) -> &'static Terms {
        match self {
            Self::Payments => &OF_PAYMENTS,
            Self::Stock => &OF_STOCK,
            Self::Content => &OF_CONTENT,
            Self::Analytics => &OF_ANALYTICS,
        }
    }

    pub fn is_requested(self, spec: &Postgres) -> bool {
        match self {
            Self::Payments => spec.has_payments_in_shards(),
            Self::Stock | Self::Content | Self::Analytics => spec.has_database(self.terms().target),
        }
    }

    pub fn in_status(self, status: &ShopDeploymentStatus) -> Option<&TransferStatus> {
        match self {
            Self::Payments => status.payment_transfer.as_ref(),
            Self::Stock => status.stock_transfer.as_ref(),
            Self::Content => status.content_transfer.as_ref(),
            Self::Analytics => status.analytics_transfer.as_ref(),
        }
    }
}

/// The names of the optional databases that a spec has.
pub fn optional_databases(spec: &Postgres) -> impl Iterator<Item = &'static str> {
    let requested = Subject::WITH_OWN_DATABASE
        .into_iter()
        .filter(|it| it.is_requested(spec));
    requested.map(|it| it.terms().target)
}
