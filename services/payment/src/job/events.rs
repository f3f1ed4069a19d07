//! The consumer of `payment.work`. Applies a batch of events to payments in one transaction, then starts the calls to the
//! provider that follow. The messages are acknowledged before the calls are answered: a call that is lost in a crash is still
//! due in the payment's row, see `retry`.

use crate::TABLES;
use crate::effects::{Call, Effects};
use crate::job::calls::Calls;
use crate::machine::{Input, Phase, State};
use crate::provider::Provider;
use crate::store::payment::{self, Locked, Payment};
use crate::store::{account, refund, write};
use shop_contract::card::looks_like_card;
use shop_contract::event::{
    CreditEvent, ORDER_CANCELLED, ORDER_CREDITED, ORDER_PLACED, OrderEvent, PAYMENT_WORK, STOCK_CLAIMED, StockEvent,
    USER_LOGGED_OUT, USER_MERGED,
};
use shop_kit_events::{HandleError, Handler, Message, record_new_events};
use shop_kit_postgres::{Pool, Transaction};
use std::collections::BTreeMap;
use std::time::Duration;
use uuid::Uuid;

/// Attempts at a batch whose new orders another transaction adds at the same time.
const ATTEMPTS: usize = 5;

pub struct PaymentHandler<P> {
    pub pool: Pool,
    pub calls: Calls<P>,
}

/// An event about an order, as far as its payment is concerned.
pub struct PaymentInput {
    event_id: Uuid,
    order_id: Uuid,
    user_id: Uuid,
    synthetic: bool,
    input: Input,
    /// Of `order.placed` and `order.cancelled`.
    order: Option<OrderEvent>,
}

impl<P: Provider> Handler for PaymentHandler<P> {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let is_rare = |it: &&Message| [ORDER_CREDITED, USER_MERGED, USER_LOGGED_OUT].contains(&it.kind.as_str());
        let (rare, of_orders): (Vec<_>, Vec<_>) = batch.iter().partition(is_rare);
        let inputs: Result<Vec<PaymentInput>, HandleError> = of_orders.into_iter().map(PaymentInput::read).collect();
        let calls = apply(&self.pool, &inputs?, self.calls.settings.retry.lease).await?;
        self.calls.start(calls).await;
        for message in rare {
            match message.kind.as_str() {
                ORDER_CREDITED => credit(&self.pool, &message.read()?).await?,
                _ => account::apply(&self.pool, &message.read()?).await?,
            }
        }
        Ok(())
    }
}

impl PaymentInput {
    pub fn read(message: &Message) -> Result<Self, HandleError> {
        match message.kind.as_str() {
            ORDER_PLACED => message.read().map(|event| Self::of_order(Input::Placed, event)),
            ORDER_CANCELLED => message.read().map(|event| Self::of_order(Input::Cancelled, event)),
            STOCK_CLAIMED => message.read().map(|event: StockEvent| Self {
                event_id: event.event_id,
                order_id: event.order_id,
                user_id: event.user_id,
                synthetic: event.synthetic,
                input: Input::Claimed,
                order: None,
            }),
            other => Err(HandleError::Poison(format!("`{other}` is not an event of payments"))),
        }
    }

    fn of_order(input: Input, order: OrderEvent) -> Self {
        Self {
            event_id: order.event_id,
            order_id: order.order_id,
            user_id: order.user_id,
            synthetic: order.synthetic,
            input,
            order: Some(order),
        }
    }

    /// The payment of an order that was not known before.
    fn new_payment(&self) -> Payment {
        let order = self.order.as_ref();
        Payment {
            id: Uuid::now_v7(),
            order_id: self.order_id,
            user_id: self.user_id,
            state: State::NEW,
            amount_minor: order.map_or(0, |order| order.total_minor),
            currency: order.map(|order| order.currency.clone()).unwrap_or_default(),
            token: String::new(),
            lines: Vec::new(),
            refunded_minor: 0,
            reason: None,
            dispute: None,
            synthetic: self.synthetic,
            attempts: 0,
            retry_after: Duration::ZERO,
            cause: None,
        }
    }
}

async fn credit(pool: &Pool, event: &CreditEvent) -> Result<(), HandleError> {
    let mut transaction = pool.begin().await?;
    payment::lock_by_order(&mut transaction, &[event.order_id]).await?;
    refund::insert_credit(&mut transaction, event).await?;
    Ok(transaction.commit().await?)
}

/// Writes what the events lead to. Returns the calls to make.
pub async fn apply(pool: &Pool, inputs: &[PaymentInput], lease: Duration) -> Result<Vec<Call>, HandleError> {
    for _ in 0..ATTEMPTS {
        let mut transaction = pool.begin().await?;
        if let Some(calls) = apply_in(&mut transaction, inputs, lease).await? {
            transaction.commit().await?;
            return Ok(calls);
        }
    }
    let detail = format!("{ATTEMPTS} times another transaction was first with the same new orders");
    Err(HandleError::Unavailable(detail))
}

/// `None` when another transaction was first with a new order, whose row only the next attempt sees.
async fn apply_in(
    transaction: &mut Transaction,
    inputs: &[PaymentInput],
    lease: Duration,
) -> Result<Option<Vec<Call>>, HandleError> {
    let ids: Vec<Uuid> = inputs.iter().map(|input| input.event_id).collect();
    let mut first = record_new_events(transaction, &TABLES, PAYMENT_WORK.name, &ids).await?;
    let inputs: Vec<&PaymentInput> = inputs.iter().filter(|input| first.remove(&input.event_id)).collect();
    let orders: Vec<Uuid> = inputs.iter().map(|input| input.order_id).collect();
    let Locked { known, unknown } = payment::lock_by_order(transaction, &orders).await?;
    if let Some(unknown) = unknown.first() {
        // The message waits for a worker of that version.
        return Err(HandleError::Unavailable(unknown.to_string()));
    }
    let mut known: BTreeMap<Uuid, Payment> = known.into_iter().map(|known| (known.order_id, known)).collect();
    let mut new: BTreeMap<Uuid, Payment> = BTreeMap::new();
    let (mut effects, mut placed) = (Effects::default(), Vec::new());
    for input in inputs {
        let payment = match known.get_mut(&input.order_id) {
            Some(payment) => payment,
            None => new.entry(input.order_id).or_insert_with(|| input.new_payment()),
        };
        if let (Input::Placed, Phase::New, Some(order)) = (input.input, payment.state.phase, &input.order) {
            complete(payment, order);
            placed.push(input.order_id);
        }
        effects.apply(payment, input.input, lease);
    }
    let added: Vec<&Payment> = new.values().collect();
    if !added.is_empty() && write::insert(transaction, &added).await? < added.len() as u64 {
        return Ok(None);
    }
    for payment in placed.iter().filter_map(|order| known.get(order)) {
        write::complete(transaction, payment).await?;
    }
    // Only the provider's answers are counted.
    Ok(Some(effects.write(transaction, known.values()).await?.calls))
}

/// Without a token the provider declines. A card number is not stored, though `order` accepts none.
fn complete(payment: &mut Payment, order: &OrderEvent) {
    payment.amount_minor = order.total_minor;
    payment.currency.clone_from(&order.currency);
    let token = order.payment_token.clone().filter(|token| !looks_like_card(token));
    payment.token = token.unwrap_or_default();
    payment.lines.clone_from(&order.lines);
}
