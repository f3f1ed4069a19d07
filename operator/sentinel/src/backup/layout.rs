//! Compares the stanzas of a restore point, such as `orders-0`, with those of the shop that restores it.

use anyhow::{Result, ensure};
use std::collections::BTreeSet;

const ORDERS: &str = "orders";
const INVENTORY: &str = "inventory";

fn shards(stanzas: &BTreeSet<String>, database: &str) -> usize {
    let is_its = |stanza: &&String| stanza.rsplit_once('-').is_some_and(|(name, _)| name == database);
    stanzas.iter().filter(is_its).count()
}

/// Every member of a new shop makes this check, so no database is restored unless all of them can be.
pub fn check_new_shop(point: &BTreeSet<String>, shop: &BTreeSet<String>) -> Result<()> {
    let [orders, inventory] = [ORDERS, INVENTORY].map(|database| shards(point, database));
    // The operator reads these messages, and gives the shop the shards that they name.
    ensure!(
        orders == shards(shop, ORDERS),
        "the point needs spec.postgres.orders.shards: {orders}"
    );
    ensure!(
        inventory > 0 || shards(shop, INVENTORY) == 0,
        "the point has no database inventory, so the shop is restored without it first"
    );
    ensure!(
        inventory == shards(shop, INVENTORY),
        "the point needs spec.postgres.inventory.shards: {inventory}"
    );
    ensure!(
        point.len() == shop.len(),
        "the point has a database that this release does not know: upgrade the operator"
    );
    Ok(())
}

/// Explains why a point lacks the stanza of a running shard of this database.
pub fn why_missing(point: &BTreeSet<String>, database: &str) -> String {
    match shards(point, database) {
        0 => format!(
            "the database {database} was added after this point: choose a later point, or restore into a new shop"
        ),
        _ => "the database has moved since this point: restore it into a new shop".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stanzas(sharded: &str) -> BTreeSet<String> {
        let all = ["catalog-0", "payments-0"].into_iter().chain(sharded.split(' '));
        all.map(String::from).collect()
    }

    #[test]
    fn a_new_shop_needs_the_shards_of_each_database() {
        let both = "orders-0 inventory-0";
        for (point, shop, refusal) in [
            ("orders-3", "orders-0", None),
            ("orders-1 inventory-4", both, None),
            ("orders-0 orders-1", both, Some("orders.shards: 2")),
            (
                "orders-0 orders-1 inventory-0",
                "orders-0 inventory-0 inventory-1",
                Some("orders.shards: 2"),
            ),
            ("orders-0 inventory-1 inventory-2", both, Some("inventory.shards: 2")),
            (both, "orders-0", Some("inventory.shards: 1")),
            ("orders-0", both, Some("has no database inventory")),
            ("orders-0 reviews-0", "orders-0", Some("upgrade the operator")),
        ] {
            let found = check_new_shop(&stanzas(point), &stanzas(shop)).map_err(|error| error.to_string());
            match refusal {
                None => assert_eq!(found, Ok(())),
                Some(words) => assert!(found.as_ref().is_err_and(|it| it.contains(words)), "{point}: {found:?}"),
            }
        }
    }

    #[test]
    fn a_database_that_was_added_is_not_reported_as_moved() {
        assert!(why_missing(&stanzas("orders-0"), INVENTORY).contains("inventory was added"));
        assert!(why_missing(&stanzas("orders-0 inventory-0"), INVENTORY).contains("has moved"));
    }
}
