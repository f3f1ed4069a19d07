//! One table or one customer: loaded beside the data, counted, and after a question brought back while the shop sells.

use super::{Restore, agent};
use crate::cluster::refuse;
use crate::shards;
use crate::shop::Shop;
use crate::terminal::{confirm, note};
use anyhow::{Result, ensure};
use shop_contract::database;

/// By the ends of their names: rows that are deleted on purpose, and balances that would be out of date.
const HARMFUL: &str = "outbox inbox idempotency migrations sessions _links _erasures _mails _deliveries _to_release _uploads _pictures _picture_uses _imports _import_entries \
    .payments .payment_transfer _restored_orders .stock_slots _reservations _movements _balances _balances_cursor _best_sellers .recommendation_sales \
    .stock_transfer .stock_availability _availability_changes \
    _offsets _viewed _training _neighbours _search_index _cohorts .analytics_customers .analytics_refunds";

pub fn table(text: &str) -> Result<(String, String), String> {
    let is_name =
        |name: &str| !name.is_empty() && name.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'_'));
    match text.split_once('.') {
        _ if HARMFUL.split(' ').any(|end| text.ends_with(end)) => {
            Err("restoring this table alone would make the data inconsistent: restore the whole shop instead".into())
        }
        Some((database, name)) if database::KNOWN.contains(&database) && is_name(name) => {
            Ok((database.into(), name.into()))
        }
        _ => Err(format!(
            "expected DATABASE.TABLE; the databases are {}",
            database::KNOWN.join(", ")
        )),
    }
}

pub async fn restore(shop: &Shop, point: &str, wanted: &Restore) -> Result<String> {
    let (place, selection) = match (&wanted.table, wanted.customer.unwrap_or_default()) {
        (Some((database, name)), _) => (database.clone(), format!("table:{name}")),
        (None, id) => (shards::of_customer(shop, id).await?, format!("customer:{id}")),
    };
    if let Some((database, name)) = wanted.table.as_ref().filter(|_| shop.has_stock_in_shards()) {
        ensure!(
            database != database::CATALOG || !name.starts_with("stock_"),
            refuse(format!(
                "the stock is no longer stored in catalog: restore inventory.{name} instead"
            ))
        );
    }
    let mut shards = shards::serving(shop).await?;
    shards.retain(|it| it.database == place || it.name == place);
    ensure!(
        !shards.is_empty(),
        refuse(format!("{} has no database {place}", shop.name))
    );
    let (overwrite, limit) = (wanted.overwrite.join(","), wanted.timeout.unsigned_abs());
    // It waits for all shards, also when one fails.
    let step = async |step: &str| {
        let arguments = ["rows", step, point, &selection, &overwrite];
        let each = shards
            .iter()
            .map(async |it| Ok(changes(&it.name, &agent(shop, it, &arguments, limit).await?)));
        futures::future::join_all(each)
            .await
            .into_iter()
            .collect::<Result<String>>()
    };
    note(format!("loading {point} next to the live data of {place}"));
    let restored = async {
        step("load").await?;
        let found = step("count").await?;
        if found.is_empty() {
            let hint = if wanted.table.is_some() && overwrite.is_empty() {
                "; use --overwrite to revert changed rows"
            } else {
                ""
            };
            return Ok(format!("no rows from {point} are missing{hint}\n"));
        }
        if !wanted.yes {
            note(found);
            confirm(
                "these rows will be restored, even if they were deleted or changed on purpose",
                &shop.name,
            )?;
        }
        let applied = step("apply").await;
        Ok(applied
            .map_err(|error| error.context("some shards were not restored; it is safe to repeat this command"))?
            + "the rows were restored\n")
    };
    let restored = restored.await;
    if let (Err(error), Ok(_)) = (step("discard").await, &restored) {
        note(format!("warning: cannot remove the schema shop_rows: {error:#}"));
    }
    restored
}

/// Of lines such as `products|3|0`.
fn changes(shard: &str, counts: &str) -> String {
    let told = |line: &str| match Vec::from_iter(line.split('|'))[..] {
        [table, added, changed] if [added, changed] != ["0"; 2] => {
            Some(format!("{shard} {table}: {added} missing, {changed} changed\n"))
        }
        _ => None,
    };
    counts.lines().filter_map(told).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_table_that_decides_the_stock_is_restored_alone() {
        assert_eq!(
            table("inventory.stock_changes"),
            Ok(("inventory".into(), "stock_changes".into()))
        );
        for name in [
            "inventory.stock_slots",
            "inventory.inventory_reservations",
            "inventory.stock_availability_changes",
            "catalog.stock_availability",
            "catalog.stock_transfer",
        ] {
            assert!(table(name).is_err_and(|why| why.contains("inconsistent")), "{name}");
        }
    }
}
