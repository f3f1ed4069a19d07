//! One table or one customer: loaded beside the data, counted, and after a question brought back while the shop sells.

use super::{Restore, agent};
use crate::cluster::refuse;
use crate::shards;
use crate::shop::Shop;
use crate::terminal::{confirm, note};
use anyhow::{Result, ensure};
use shop_api::ShopDeploymentStatus;
use shop_api::transfer::TransferStatus;
use shop_contract::database::{self, ANALYTICS, CATALOG};

/// By the ends of their names: rows that are deleted on purpose, and balances that would be out of date.
const HARMFUL: &str = "outbox inbox idempotency migrations sessions _links _erasures _mails _deliveries _to_release _uploads _pictures _picture_uses _imports _import_entries \
    .payments _transfer _restored_orders .stock_slots _reservations _movements _balances _balances_cursor _best_sellers .recommendation_sales \
    .stock_availability _availability_changes .product_content_pending _transfer_log _transfer_copy _mirror_changes _retention \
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
    if let Some((database, name)) = &wanted.table
        && let Some(why) = transfer_obstacle(&shop.status, database, name)
    {
        return Err(refuse(why));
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

/// Why a transfer of data into another database rules out a restore of this table.
fn transfer_obstacle(status: &ShopDeploymentStatus, database: &str, name: &str) -> Option<String> {
    let has_begun = |transfer: &Option<TransferStatus>| transfer.as_ref().is_some_and(TransferStatus::has_begun);
    let is_of_analytics = name.starts_with("analytics_") || name.starts_with("recommendation_");
    let (data, table) = match database {
        CATALOG if name.starts_with("stock_") && has_begun(&status.stock_transfer) => {
            ("the stock is", format!("inventory.{name}"))
        }
        CATALOG if name == "product_revisions" && has_begun(&status.content_transfer) => {
            ("the history of products is", "content.content_revisions".into())
        }
        CATALOG if is_of_analytics && has_begun(&status.analytics_transfer) => {
            ("analytics and recommendations are", format!("analytics.{name}"))
        }
        ANALYTICS
            if status
                .analytics_transfer
                .as_ref()
                .is_some_and(TransferStatus::is_running) =>
        {
            return Some("the database analytics is still being filled: wait until its transfer has completed".into());
        }
        _ => return None,
    };
    Some(format!("{data} no longer stored in catalog: restore {table} instead"))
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

    #[test]
    fn the_state_of_a_transfer_is_never_restored_alone() {
        for name in [
            "payments.payment_transfer",
            "catalog.product_content_transfer",
            "catalog.product_content_pending",
            "catalog.recommendation_transfer",
            "catalog.recommendation_transfer_log",
            "analytics.recommendation_transfer_copy",
            "analytics.recommendation_mirror_changes",
        ] {
            assert!(table(name).is_err_and(|why| why.contains("inconsistent")), "{name}");
        }
    }

    #[test]
    fn a_transferred_table_is_restored_only_in_its_new_database() {
        for (transfer, phase, wanted, refusal) in [
            (
                "stock",
                "Copying",
                "catalog.stock_changes",
                Some("inventory.stock_changes"),
            ),
            ("stock", "Completed", "catalog.analytics_sales", None),
            ("content", "Waiting", "catalog.product_revisions", None),
            (
                "content",
                "Copying",
                "catalog.product_revisions",
                Some("content.content_revisions"),
            ),
            ("content", "Completed", "catalog.products", None),
            ("content", "Completed", "content.content_descriptions", None),
            ("analytics", "Waiting", "catalog.analytics_sales", None),
            (
                "analytics",
                "Copying",
                "analytics.analytics_sales",
                Some("has completed"),
            ),
            ("analytics", "Completed", "analytics.analytics_sales", None),
            (
                "analytics",
                "Completed",
                "catalog.analytics_sales",
                Some("analytics.analytics_sales"),
            ),
            (
                "analytics",
                "Completed",
                "catalog.recommendation_pairs",
                Some("analytics.recommendation_pairs"),
            ),
        ] {
            let status = serde_json::json!({format!("{transfer}Transfer"): {"phase": phase}});
            let (database, name) = table(wanted).unwrap();
            let found = transfer_obstacle(&serde_json::from_value(status).unwrap(), &database, &name);
            match refusal {
                None => assert_eq!(found, None, "{wanted}"),
                Some(words) => assert!(
                    found.as_ref().is_some_and(|it| it.contains(words)),
                    "{wanted}: {found:?}"
                ),
            }
        }
    }
}
