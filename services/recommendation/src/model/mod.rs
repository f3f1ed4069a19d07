//! Learns recommendations. In: the stream's events, pass by pass, in any order within a pass and any number of times. Out:
//! each product's neighbours, and how good they are. Pure, and of bounded memory. See docs/decisions/recommendations.md.

mod neighbours;
mod quality;
mod sample;

pub use neighbours::{Neighbours, Shoppers};

use crate::job::{Account, time};
use crate::purchases::product_of;
use jiff::Timestamp;
use sample::{History, Sample, key, note};
use shop_contract::api::recommendation::{CLICK_ADDED_TO_CART, CLICK_VIEWED, Click, TrainedModel};
use shop_contract::event::{ORDER_CONFIRMED, OrderEvent, USER_DELETED, USER_MERGED};
use shop_contract::stream::{CLICKS, ORDERS, Topic, USERS};
use shop_kit_events::{HandleError, Message};
use std::collections::BTreeMap;
use uuid::Uuid;

/// For customers' histories, and as much for those of anonymous visits, which therefore never crowd them out.
pub const SAMPLE_BYTES: usize = 8 << 20;

/// A topic, and the kinds that are read from it.
pub type Pass = (Topic, &'static [&'static str]);

/// Who is deleted is known only when it is known who is who.
pub const PASSES: [Pass; 4] = [
    (ORDERS, &[ORDER_CONFIRMED]),
    (CLICKS, &[CLICK_VIEWED, CLICK_ADDED_TO_CART]),
    (USERS, &[USER_MERGED]),
    (USERS, &[USER_DELETED]),
];

pub struct Trainer {
    customers: Sample,
    visits: Sample,
    unreadable: u32,
}

pub struct Model {
    pub neighbours: Neighbours,
    pub summary: TrainedModel,
}

impl Trainer {
    pub fn new(sample_bytes: usize) -> Self {
        Self {
            customers: Sample::new(sample_bytes),
            visits: Sample::new(sample_bytes),
            unreadable: 0,
        }
    }

    pub fn read(&mut self, (_, kinds): Pass, batch: &[Message]) {
        for message in batch.iter().filter(|it| kinds.contains(&it.kind.as_str())) {
            if self.apply(message).is_err() {
                self.unreadable = self.unreadable.saturating_add(1);
            }
        }
    }

    fn apply(&mut self, message: &Message) -> Result<(), HandleError> {
        match message.kind.as_str() {
            ORDER_CONFIRMED => {
                let order: OrderEvent = message.read()?;
                let at = time(&order.placed_at)?.as_millisecond();
                for line in &order.lines {
                    let bought = (at, product_of(&order, line.product_id));
                    self.customers
                        .add(key(order.user_id), |it| note(&mut it.bought, bought));
                }
            }
            USER_MERGED => merge(&mut self.customers.shoppers, &message.read()?),
            USER_DELETED => {
                self.customers.shoppers.remove(&key(message.read::<Account>()?.user_id));
            }
            _ => {
                let click: Click = message.read()?;
                let viewed = (time(&click.at)?.as_millisecond(), click.product_id);
                let (sample, shopper): (_, Uuid) = match (click.user_id, click.visit_id) {
                    (Some(user), _) => (&mut self.customers, user),
                    (None, Some(visit)) => (&mut self.visits, visit),
                    (None, None) => return Ok(()),
                };
                sample.add(key(shopper), |it| note(&mut it.viewed, viewed));
            }
        }
        Ok(())
    }

    pub fn finish(self, now: Timestamp) -> Model {
        let histories = Vec::from_iter(self.customers.shoppers.values().chain(self.visits.shoppers.values()));
        let mut shoppers = Shoppers::default();
        histories.iter().for_each(|it| shoppers.add(!it.bought.is_empty()));
        let quality = quality::evaluate(&histories);
        let neighbours = Neighbours::learn(&histories);
        let summary = TrainedModel {
            digest: neighbours.digest(),
            trained_at: now.to_string(),
            buyers: shoppers.buyers,
            visitors: shoppers.visitors,
            products: neighbours.products().len() as u32,
            unreadable: self.unreadable,
            quality,
        };
        Model { neighbours, summary }
    }
}

fn merge(customers: &mut BTreeMap<u128, History>, account: &Account) {
    for guest in &account.guests {
        if let Some(history) = customers.remove(&key(*guest)) {
            customers.entry(key(account.user_id)).or_default().absorb(history);
        }
    }
}
