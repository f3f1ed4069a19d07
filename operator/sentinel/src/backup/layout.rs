//! Compares the stanzas of a restore point, such as `orders-0`, with those of the shop that restores it.

use anyhow::{Result, ensure};
use std::collections::BTreeSet;

const ORDERS: &str = "orders";
const ANALYTICS: &str = "analytics";
/// The databases that a shop has only with their section in `spec.postgres`. All but [`ANALYTICS`] are sharded.
const OPTIONAL: [&str; 3] = ["inventory", "content", ANALYTICS];

fn shards(stanzas: &BTreeSet<String>, database: &str) -> usize {
    let is_its = |stanza: &&String| stanza.rsplit_once('-').is_some_and(|(name, _)| name == database);
    stanzas.iter().filter(is_its).count()
}

/// Every member of a new shop makes this check, so no database is restored unless all of them can be.
pub fn check_new_shop(point: &BTreeSet<String>, shop: &BTreeSet<String>) -> Result<()> {
    // The operator reads these messages, and gives the shop the databases and the shards that they name.
    let orders = shards(point, ORDERS);
    ensure!(
        orders == shards(shop, ORDERS),
        "the point needs spec.postgres.orders.shards: {orders}"
    );
    // All differences are reported together, because the members restart less often after each refusal.
    let differences = Vec::from_iter(OPTIONAL.into_iter().filter_map(|it| difference(point, shop, it)));
    ensure!(differences.is_empty(), differences.join("; "));
    ensure!(
        point.len() == shop.len(),
        "the point has a database that this release does not know: upgrade the operator"
    );
    Ok(())
}

fn difference(point: &BTreeSet<String>, shop: &BTreeSet<String>, database: &str) -> Option<String> {
    let needed = shards(point, database);
    (needed != shards(shop, database)).then(|| match (needed, database) {
        (0, _) => format!("the point has no database {database}, so the shop is restored without it first"),
        (_, ANALYTICS) => format!("the point needs spec.postgres.{database}"),
        _ => format!("the point needs spec.postgres.{database}.shards: {needed}"),
    })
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
            ("orders-0 content-2 analytics-1", "orders-0 content-0 analytics-0", None),
            (
                "orders-0 content-1 content-2",
                "orders-0 content-0",
                Some("content.shards: 2"),
            ),
            (
                "orders-0 analytics-0",
                "orders-0",
                Some("needs spec.postgres.analytics"),
            ),
            ("orders-0 content-0", "orders-0 analytics-0", Some("content.shards: 1")),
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
    fn one_refusal_names_every_optional_database_that_differs() {
        let point = stanzas("orders-0 inventory-0 inventory-1");
        let shop = stanzas("orders-0 inventory-0 content-0 analytics-0");
        let refusal = check_new_shop(&point, &shop).unwrap_err().to_string();
        for words in [
            "the point needs spec.postgres.inventory.shards: 2;",
            "the point has no database content",
            "the point has no database analytics",
        ] {
            assert!(refusal.contains(words), "{refusal}");
        }
    }

    #[test]
    fn a_database_that_was_added_is_not_reported_as_moved() {
        assert!(why_missing(&stanzas("orders-0"), "inventory").contains("inventory was added"));
        assert!(why_missing(&stanzas("orders-0 inventory-0"), "inventory").contains("has moved"));
    }
}
