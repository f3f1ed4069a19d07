//! Whether orders, stock and payments of one product agree, read from the databases themselves: its orders in every shard, its
//! stock, and what the test payment provider really took.

use anyhow::{Result, ensure};
use shop_contract::database::{ORDERS, PAYMENTS};
use sqlx::postgres::PgRow;
use sqlx::{Connection, FromRow, Row};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

use crate::Shop;
use crate::postgres::{connect, connect_to, connect_to_stock, shard_map};

/// An order of the product.
#[derive(Clone, Debug)]
pub struct Sale {
    pub id: Uuid,
    pub status: String,
    pub total_minor: i64,
    pub quantity: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stock {
    /// Not sold; reserved ones are among them.
    pub on_hand: i64,
    pub reserved: i64,
}

/// What the provider did for one order.
#[derive(Clone, Debug, Default)]
struct Charges {
    order_id: Uuid,
    captures: i64,
    captured_minor: i64,
    refunded_minor: i64,
}

/// Reads each field from the column of the same name.
macro_rules! from_columns {
    ($type:ident: $($field:ident),+) => {
        impl FromRow<'_, PgRow> for $type {
            fn from_row(row: &PgRow) -> sqlx::Result<Self> {
                Ok(Self { $($field: row.try_get(stringify!($field))?),+ })
            }
        }
    };
}

from_columns!(Sale: id, status, total_minor, quantity);
from_columns!(Stock: on_hand, reserved);
from_columns!(Charges: order_id, captures, captured_minor, refunded_minor);

const SALES: &str = "select o.id, o.status, o.total_minor, sum(l.quantity)::bigint as quantity \
    from orders o join order_lines l on l.order_id = o.id where l.product_id = $1 group by o.id, o.status, o.total_minor";
const STOCK: &str = "select coalesce(sum(on_hand), 0)::bigint as on_hand, coalesce(sum(reserved), 0)::bigint as reserved \
    from stock_slots where product_id = $1";
const CHARGES: &str = "select order_id, \
    count(*) filter (where operation = 'capture') as captures, \
    coalesce(sum(amount_minor) filter (where operation = 'capture'), 0)::bigint as captured_minor, \
    coalesce(sum(amount_minor) filter (where operation = 'refund'), 0)::bigint as refunded_minor \
    from provider_ledger where order_id = any($1) and outcome = 'done' and took_effect group by order_id";

/// All orders of a product, acknowledged or not.
async fn sales(shop: &Shop, product: Uuid) -> Result<Vec<Sale>> {
    let mut sales: Vec<Sale> = Vec::new();
    for shard in shard_map(shop).await?.shards {
        let mut connection = connect(shop, ORDERS, shard.index).await?;
        sales.extend(sqlx::query_as(SALES).bind(product).fetch_all(&mut connection).await?);
        connection.close().await?;
    }
    Ok(sales)
}

pub async fn stock(shop: &Shop, product: Uuid) -> Result<Stock> {
    let mut connection = connect_to_stock(shop, product).await?;
    let stock = sqlx::query_as(STOCK).bind(product).fetch_one(&mut connection).await?;
    connection.close().await?;
    Ok(stock)
}

async fn charges(shop: &Shop, orders: &[Uuid]) -> Result<BTreeMap<Uuid, Charges>> {
    let mut connections = Vec::new();
    if shop.get().await?.spec.postgres.has_payments_in_shards() {
        for shard in shard_map(shop).await?.shards {
            connections.push(connect(shop, ORDERS, shard.index).await?);
        }
    } else {
        connections.push(connect_to(shop, PAYMENTS).await?);
    }
    let mut charges: Vec<Charges> = Vec::new();
    for mut connection in connections {
        charges.extend(sqlx::query_as(CHARGES).bind(orders).fetch_all(&mut connection).await?);
        connection.close().await?;
    }
    let charged = BTreeSet::from_iter(charges.iter().map(|charges| charges.order_id));
    ensure!(charged.len() == charges.len(), "an order was charged in two shards");
    Ok(charges.into_iter().map(|charges| (charges.order_id, charges)).collect())
}

/// `Ok` when every acknowledged order is confirmed or cancelled, no order is in flight, and the books agree: what was sold
/// has left the stock, what is confirmed was paid once, what is cancelled was given back. Returns all orders.
pub async fn is_balanced(shop: &Shop, product: Uuid, stocked: i64, acknowledged: &[Uuid]) -> Result<Vec<Sale>> {
    let sales = sales(shop, product).await?;
    let is_there = |id: &&Uuid| sales.iter().any(|sale| sale.id == **id);
    let lost: Vec<_> = acknowledged.iter().filter(|id| !is_there(id)).collect();
    ensure!(lost.is_empty(), "acknowledged and not there: {lost:?}");
    let with = |status: &'static str| sales.iter().filter(move |sale| sale.status == status);
    let open: Vec<Uuid> = with("placed").map(|sale| sale.id).collect();
    let (count, all) = (open.len(), sales.len());
    ensure!(open.is_empty(), "{count} of {all} orders are still placed: {open:?}");
    let sold: i64 = with("confirmed").map(|sale| sale.quantity).sum();
    let left = stock(shop, product).await?.on_hand;
    ensure!(left == stocked - sold, "{stocked} stocked, {sold} sold, {left} left");
    let ids: Vec<Uuid> = sales.iter().map(|sale| sale.id).collect();
    let charges = charges(shop, &ids).await?;
    let wrong = sales.iter().filter_map(|sale| wrong(sale, charges.get(&sale.id)));
    let wrong: Vec<String> = wrong.collect();
    ensure!(wrong.is_empty(), "{}", wrong.join("; "));
    Ok(sales)
}

/// What is wrong with the money of one order.
fn wrong(sale: &Sale, charges: Option<&Charges>) -> Option<String> {
    let none = Charges::default();
    let charges = charges.unwrap_or(&none);
    let fine = match sale.status.as_str() {
        "confirmed" => {
            charges.captures == 1 && charges.captured_minor == sale.total_minor && charges.refunded_minor == 0
        }
        _ => charges.captures <= 1 && charges.captured_minor == charges.refunded_minor,
    };
    (!fine).then(|| format!("{sale:?} and {charges:?}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sale(status: &str) -> Sale {
        Sale {
            id: Uuid::nil(),
            status: status.into(),
            total_minor: 1250,
            quantity: 1,
        }
    }

    fn charges(captures: i64, refunded_minor: i64) -> Charges {
        Charges {
            order_id: Uuid::nil(),
            captures,
            captured_minor: captures * 1250,
            refunded_minor,
        }
    }

    #[test]
    fn a_confirmed_order_is_paid_exactly_once() {
        assert_eq!(wrong(&sale("confirmed"), Some(&charges(1, 0))), None);
        for bad in [None, Some(&charges(2, 0)), Some(&charges(1, 1250))] {
            assert!(wrong(&sale("confirmed"), bad).is_some(), "{bad:?}");
        }
    }

    #[test]
    fn a_cancelled_order_keeps_no_money() {
        assert_eq!(wrong(&sale("cancelled"), None), None);
        assert_eq!(wrong(&sale("cancelled"), Some(&charges(1, 1250))), None);
        assert!(wrong(&sale("cancelled"), Some(&charges(1, 0))).is_some());
    }
}
