//! The consumer of `inventory.work`. It passes the events of orders to the saga, and handles counts and ended sessions.

use crate::config::LEDGER_KEEP_MONTHS;
use crate::databases::{Databases, Route};
use crate::job::saga;
use crate::stock;
use crate::store::change::MAX_UNITS;
use crate::store::count::Count;
use crate::store::expiry::Cutoff;
use crate::store::session;
use shop_contract::event::{AccountEvent, STAFF_LOGGED_OUT, STOCK_COUNTED, StockCounted};
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::Time;
use std::num::NonZeroU16;
use std::time::Duration;
use uuid::Uuid;

/// The time in a UUID is rounded down to this.
const RESOLUTION_OF_IDS: Duration = Duration::from_millis(1);

pub struct InventoryHandler {
    pub databases: Databases,
    pub ledger_months: Option<NonZeroU16>,
}

impl Handler for InventoryHandler {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let (mut sessions, mut counts, mut of_orders) = (Vec::new(), Vec::new(), Vec::new());
        for message in batch {
            match message.kind.as_str() {
                STAFF_LOGGED_OUT => sessions.extend(message.read::<AccountEvent>()?.sessions),
                STOCK_COUNTED => counts.push(read_count(message, self.ledger_months)?),
                _ => of_orders.push(message),
            }
        }
        let (sessions, counts, of_orders) = (&sessions, &counts, &of_orders);
        let handle = |route: Route| async move {
            if !of_orders.is_empty() {
                saga::handle(&route, of_orders).await?;
            }
            stock::count(&route, counts).await?;
            if !sessions.is_empty() {
                // In a shop with shards, the orders must not wait for the catalogue.
                let catalog = &route.catalog;
                catalog.unless_away(session::end(catalog, sessions)).await?;
            }
            Ok(())
        };
        self.databases.run(handle).await
    }
}

fn read_count(message: &Message, ledger_months: Option<NonZeroU16>) -> Result<Count, HandleError> {
    let event: StockCounted = message.read()?;
    let refused = |rule: &str| HandleError::Poison(format!("{STOCK_COUNTED} {}: {rule}", message.id));
    let on_hand = i64::from(event.on_hand);
    if !(0..=MAX_UNITS).contains(&on_hand) {
        return Err(refused(&format!(
            "on_hand is {on_hand}, but must be between 0 and {MAX_UNITS}"
        )));
    }
    let taken_at = Time::of_id(event.event_id).and_then(|time| time.0.checked_add(RESOLUTION_OF_IDS).ok());
    let taken_at = taken_at.ok_or_else(|| refused("event_id must be a UUID of version 7"))?;
    // The movements since the count was taken are added to it, so none of them may have expired.
    if ledger_months
        .and_then(Cutoff::keeping)
        .is_some_and(|cutoff| event.event_id < cutoff.id)
    {
        return Err(refused(&format!(
            "the count of {taken_at} is older than {LEDGER_KEEP_MONTHS} allows: count the product again"
        )));
    }
    Ok(Count {
        id: event.event_id,
        product: event.product_id,
        on_hand,
        taken_at: Some(Time(taken_at)),
        actor: Uuid::nil(),
    })
}
