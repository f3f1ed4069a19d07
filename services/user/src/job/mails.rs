//! Events → mails to be sent. The note in the inbox and the mails of a batch are one transaction per shard;
//! `mail::sender` sends them afterwards.

use crate::TABLES;
use crate::mail::{MailData, MailMetrics};
use crate::store::mail::{NewMail, add};
use shop_contract::api::payment::DisputeStatus;
use shop_contract::event::{EMAIL_WORK, OrderEvent, PAYMENT_REFUNDED, PaymentEvent, USER_REGISTERED, UserRegistered};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Pool, ShardedPool};
use shop_kit_telemetry::Scope;
use std::sync::Arc;
use tokio::sync::Notify;
use uuid::Uuid;

pub struct Mails {
    pub shards: ShardedPool,
    pub metrics: MailMetrics,
    /// Whether there is a mail server.
    pub to_be_sent: bool,
    /// Wakes the sender.
    pub wake: Arc<Notify>,
}

impl Handler for Mails {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let mut mails = Vec::new();
        for message in batch {
            mails.extend(mail(message)?.map(|mail| (message.id, mail)));
        }
        for (shard, mails) in self.shards.group_by_user(mails, |(_, mail)| mail.user_id)? {
            self.add(&shard.pool, mails).await?;
        }
        Ok(())
    }
}

impl Mails {
    async fn add(&self, pool: &Pool, mails: Vec<(Uuid, NewMail)>) -> Result<(), HandleError> {
        let events: Vec<Uuid> = mails.iter().map(|(event, _)| *event).collect();
        let mut transaction = pool.begin_unless_away().await?;
        let first = record_new_events(&mut transaction, &TABLES, EMAIL_WORK.name, &events).await?;
        let mails = mails.into_iter().filter(|(event, _)| first.contains(event));
        let mails: Vec<NewMail> = mails.map(|(_, mail)| mail).collect();
        let added = add(&mut transaction, &mails, self.to_be_sent).await?;
        transaction.commit().await?;
        if !self.to_be_sent {
            self.metrics.unsent(added);
        } else if added > 0 {
            self.wake.notify_one();
        }
        Ok(())
    }
}

/// `None` for test orders, test customers and chargebacks.
fn mail(message: &Message) -> Result<Option<NewMail>, HandleError> {
    let (object_id, user_id, data, synthetic) = match message.kind.as_str() {
        USER_REGISTERED => {
            let event: UserRegistered = message.read()?;
            (event.user_id, event.user_id, MailData::default(), event.synthetic)
        }
        PAYMENT_REFUNDED => {
            let event: PaymentEvent = message.read()?;
            if event.dispute == Some(DisputeStatus::Lost) {
                return Ok(None);
            }
            let data = MailData {
                order_id: Some(event.order_id),
                amount_minor: event.amount_minor,
                currency: event.currency,
                ..MailData::default()
            };
            // An order may be refunded in parts, each of which has a mail: the event stands for its part.
            (event.event_id, event.user_id, data, event.synthetic)
        }
        kind if EMAIL_WORK.routing_keys.contains(&kind) => {
            let event: OrderEvent = message.read()?;
            let data = MailData {
                order_id: Some(event.order_id),
                amount_minor: event.total_minor,
                currency: event.currency,
                receipt: event.receipt,
                part: event.part,
                cancel_reason: event.cancel_reason,
                ..MailData::default()
            };
            (
                data.part.as_ref().map_or(event.order_id, |it| it.id),
                event.user_id,
                data,
                event.synthetic,
            )
        }
        kind => return Err(HandleError::Poison(format!("there is no mail for {kind}"))),
    };
    Ok((!synthetic).then(|| NewMail {
        object_id,
        kind: message.kind.clone(),
        user_id,
        data,
        cause: Scope::current().span_of_event(message.id),
    }))
}
