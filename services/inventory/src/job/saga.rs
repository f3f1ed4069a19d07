//! The stock's part of the saga: a paid order claims what it holds, a cancelled one gives it back. A batch of events is
//! executed atomically: the inbox drops what was handled before, the rest is executed, and the events that follow go into the
//! outbox. Test orders are claimed at once and touch no stock.

use crate::databases::Route;
use crate::decide::{Command, Outcome};
use crate::job::sharded_saga;
use crate::reservation::Line;
use crate::store::execute::{States, Task, execute};
use shop_contract::event::{
    CreditEvent, ORDER_CANCELLED, ORDER_CREDITED, OrderEvent, PAYMENT_AUTHORIZED, PaymentEvent, STOCK_CLAIMED,
    STOCK_REJECTED, StockEvent,
};
use shop_kit_events::{HandleError, Message, Outgoing};
use shop_kit_postgres::Time;
use shop_kit_telemetry::Scope;
use uuid::Uuid;

/// An event, as far as it concerns the stock.
pub(super) struct Notice {
    pub event: Uuid,
    user: Uuid,
    pub synthetic: bool,
    pub command: Command,
    /// The lines that the event names.
    pub lines: Vec<Line>,
}

pub async fn handle(route: &Route, batch: &[&Message]) -> Result<(), HandleError> {
    let notices: Vec<Notice> = batch.iter().copied().map(notice).collect::<Result<_, _>>()?;
    match route.shards {
        Some(_) => sharded_saga::handle(route, &notices).await?,
        None => drop(execute(&route.catalog, notices.as_slice()).await?),
    }
    Ok(())
}

impl Task for Notice {
    fn command(&self) -> Option<&Command> {
        (!self.synthetic).then_some(&self.command)
    }

    fn event(&self) -> Option<Uuid> {
        Some(self.event)
    }

    fn reply(&self, outcome: Option<&Outcome>, _: &States<'_>) -> Option<Outgoing> {
        match (outcome, &self.command) {
            (Some(outcome), _) => event(self, outcome),
            (None, Command::Claim { .. }) => event(self, &Outcome::Claimed),
            (None, _) => None,
        }
    }
}

fn notice(message: &Message) -> Result<Notice, HandleError> {
    let (user, synthetic, command, lines) = match message.kind.as_str() {
        PAYMENT_AUTHORIZED => {
            let event: PaymentEvent = message.read()?;
            let (order, named) = (event.order_id, Vec::from_iter(event.lines.iter().map(Line::from)));
            let lines = named.clone();
            (event.user_id, event.synthetic, Command::Claim { order, lines }, named)
        }
        ORDER_CANCELLED => {
            let event: OrderEvent = message.read()?;
            let (order, named) = (event.order_id, event.lines.iter().map(Line::from).collect());
            (event.user_id, event.synthetic, Command::Cancel { order }, named)
        }
        ORDER_CREDITED => {
            let event: CreditEvent = message.read()?;
            let (order, named) = (event.order_id, Vec::from_iter(event.kept.iter().map(Line::from)));
            let lines = named.clone();
            (event.user_id, false, Command::Keep { order, lines }, named)
        }
        other => return Err(HandleError::Poison(format!("`{other}` does not belong in this queue"))),
    };
    Ok(Notice {
        event: message.id,
        user,
        synthetic,
        command,
        lines,
    })
}

/// What the other services are told.
pub(super) fn event(notice: &Notice, outcome: &Outcome) -> Option<Outgoing> {
    let kind = match outcome {
        Outcome::Claimed => STOCK_CLAIMED,
        Outcome::Rejected => STOCK_REJECTED,
        Outcome::Reserved(_) | Outcome::Short(_) | Outcome::Released | Outcome::Unchanged(_) | Outcome::NotFound => {
            return None;
        }
    };
    let event = StockEvent {
        event_id: Uuid::now_v7(),
        order_id: notice.command.order(),
        user_id: notice.user,
        synthetic: notice.synthetic,
        at: Time::now().to_string(),
    };
    let cause = Scope::current().span_of_event(notice.event);
    Some(Outgoing::new(event.event_id, kind, &event).caused_by(cause))
}
