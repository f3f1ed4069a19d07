//! Pages through the account's events to find the payments whose webhooks were lost.

use super::Stripe;
use super::api::Error;
use super::objects::{Event, Page};
use super::pacing::Purpose;
use crate::store::cursor;
use crate::store::reference::{self, News};

/// The events that can change the statement of a payment.
const TYPES: [&str; 13] = [
    "charge.dispute.closed",
    "charge.dispute.created",
    "charge.dispute.funds_reinstated",
    "charge.dispute.funds_withdrawn",
    "charge.dispute.updated",
    "charge.refund.updated",
    "charge.refunded",
    "radar.early_fraud_warning.created",
    "radar.early_fraud_warning.updated",
    "refund.failed",
    "refund.updated",
    "review.closed",
    "review.opened",
];

impl Stripe {
    /// Finishes a pass through the events, unless none is due or another worker is making it.
    pub async fn read_events(&self) -> anyhow::Result<()> {
        let (central, livemode) = (&self.databases.central, self.is_live.unwrap_or(true));
        while let Some(position) = cursor::take_due(central, livemode).await? {
            let since = position.since.to_string();
            let mut query = vec![("created[gte]", since.as_str()), ("limit", "100")];
            query.extend(TYPES.map(|kind| ("types[]", kind)));
            query.extend(position.last_event.as_deref().map(|id| ("starting_after", id)));
            let page: Page<Event> = match self.api.get(Purpose::Statement, "events", &query).await {
                // The event has expired, or it is another account's.
                Err(Error::NotFound) if position.last_event.is_some() => {
                    cursor::continue_after(central, livemode, None).await?;
                    continue;
                }
                page => page?,
            };
            reference::request_statements(
                self.databases.route(),
                &Vec::from_iter(page.data.iter().filter_map(news)),
            )
            .await?;
            match page.data.last().filter(|_| page.has_more) {
                Some(last) => cursor::continue_after(central, livemode, Some(&last.id)).await?,
                None => cursor::finish_pass(central, livemode).await?,
            }
        }
        Ok(())
    }
}

fn news(event: &Event) -> Option<News<'_>> {
    Some(News {
        event: Some(&event.id),
        reference: event.data["object"]["payment_intent"].as_str()?,
    })
}
