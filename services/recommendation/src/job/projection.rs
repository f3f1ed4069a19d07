//! Follows the stream. What RabbitMQ brings too is counted by the same code under the same keys of the inbox, whichever
//! comes first. Clicks and merged accounts come only this way.

use super::analytics::{REMEMBERED, Tally};
use super::{Account, time};
use crate::analytics::hour_of;
use crate::store::{analytics, clicks, cohorts, viewed};
use jiff::Timestamp;
use shop_contract::api::recommendation::{CLICK_ADDED_TO_CART, CLICK_KINDS, CLICK_VIEWED, Click};
use shop_contract::event::{ANALYTICS_WORK, USER_DELETED, USER_MERGED};
use shop_contract::stream::{CLICKS, ORDERS, PAYMENTS, Topic, USERS};
use shop_kit_events::stream::Projection;
use shop_kit_events::{HandleError, Message};
use shop_kit_postgres::{Time, Transaction};
use std::collections::HashSet;

pub const TOPICS: [Topic; 4] = [ORDERS, PAYMENTS, USERS, CLICKS];

pub struct AnalyticsProjection;

impl Projection for AnalyticsProjection {
    async fn apply(&self, transaction: &mut Transaction, batch: &[Message]) -> Result<(), HandleError> {
        if !batch.iter().any(|message| is_used(&message.kind)) {
            return Ok(());
        }
        let mut tally = Tally::since(Timestamp::now() - REMEMBERED);
        let (mut counted, mut views, mut seen) = (Vec::new(), Vec::new(), HashSet::new());
        analytics::lock(transaction).await?;
        for message in batch {
            match message.kind.as_str() {
                kind if ANALYTICS_WORK.routing_keys.contains(&kind) => tally.read(message)?,
                kind if CLICK_KINDS.contains(&kind) && seen.insert(message.id) => {
                    let click: Click = message.read()?;
                    let (at, reason) = (time(&click.at)?, click.reason.map(|it| it.to_string()));
                    counted.push((hour_of(at), kind.to_owned(), reason.unwrap_or_default()));
                    if let (Some(user), CLICK_VIEWED | CLICK_ADDED_TO_CART) = (click.user_id, kind) {
                        views.push((user, click.product_id, Time(at)));
                    }
                }
                USER_MERGED => {
                    let Account { user_id, guests } = message.read()?;
                    viewed::merge(transaction, user_id, &guests).await?;
                    cohorts::merge(transaction, user_id, &guests).await?;
                }
                USER_DELETED => viewed::forget(transaction, message.read::<Account>()?.user_id).await?,
                _ => {}
            }
        }
        tally.count(transaction).await?;
        clicks::add(transaction, counted).await?;
        Ok(viewed::add(transaction, views).await?)
    }
}

/// A batch without such events needs no lock.
fn is_used(kind: &str) -> bool {
    ANALYTICS_WORK.routing_keys.contains(&kind)
        || CLICK_KINDS.contains(&kind)
        || [USER_MERGED, USER_DELETED].contains(&kind)
}
