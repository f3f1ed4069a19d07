//! What can be transferred online into shards, and the names that belong to each transfer.

use crate::names::{self, ALL_IN_ONE};
use shop_api::ShopDeploymentStatus;
use shop_api::spec::Postgres;
use shop_api::transfer::TransferStatus;
use shop_contract::database::{CATALOG, INVENTORY, ORDERS, PAYMENTS};
use shop_contract::env;
use shop_contract::service::Uses;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Payments,
    Stock,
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
};

impl Subject {
    pub const ALL: [Self; 2] = [Self::Payments, Self::Stock];

    pub fn terms(self) -> &'static Terms {
        match self {
            Self::Payments => &OF_PAYMENTS,
            Self::Stock => &OF_STOCK,
        }
    }

    pub fn is_requested(self, spec: &Postgres) -> bool {
        match self {
            Self::Payments => spec.has_payments_in_shards(),
            Self::Stock => spec.inventory.is_some(),
        }
    }

    pub fn in_status(self, status: &ShopDeploymentStatus) -> Option<&TransferStatus> {
        match self {
            Self::Payments => status.payment_transfer.as_ref(),
            Self::Stock => status.stock_transfer.as_ref(),
        }
    }
}
