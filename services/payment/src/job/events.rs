//! The consumer of `payment.work`. Applies a batch of events to payments, and then starts the provider calls that follow. The
//! messages are acknowledged before the calls are answered: a call that is lost in a crash is still due in the payment's
//! row, see `retry`.

use crate::databases::{Databases, Route};
use crate::effects::{AfterCommit, Change, PROVIDER_BUSY};
use crate::job::calls::Calls;
use crate::machine::{Input, Phase, State};
use crate::provider::{Admission, Provider};
use crate::store::changes::{write_locked, write_unlocked};
use crate::store::payment::{self, Locked, Payment, Subject};
use crate::store::{account, inbox, refund};
use futures::future::join_all;
use shop_contract::card::looks_like_card;
use shop_contract::event::{
    CreditEvent, ORDER_CANCELLED, ORDER_CREDITED, ORDER_PLACED, OrderEvent, STOCK_CLAIMED, StockEvent, USER_LOGGED_OUT,
    USER_MERGED,
};
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::{Pool, StoreError};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use uuid::Uuid;

/// The number of transactions that are tried for orders which another worker is handling at the same time.
const ATTEMPTS: usize = 5;

pub struct PaymentHandler<P> {
    pub databases: Databases,
    pub calls: Calls<P>,
}

/// An event about an order, as far as its payment is concerned.
#[derive(Clone)]
pub struct PaymentInput {
    event_id: Uuid,
    order_id: Uuid,
    user_id: Uuid,
    synthetic: bool,
    input: Input,
    /// Of `order.placed` and `order.cancelled`.
    order: Option<OrderEvent>,
    /// What the provider says about the payment of an `order.placed`.
    admission: Admission,
    is_test: Option<bool>,
}

impl<P: Provider> Handler for PaymentHandler<P> {
    async fn handle(&self, batch: &[Message]) -> Result<(), HandleError> {
        let is_rare = |it: &&Message| [ORDER_CREDITED, USER_MERGED, USER_LOGGED_OUT].contains(&it.kind.as_str());
        let (rare, of_orders): (Vec<_>, Vec<_>) = batch.iter().partition(is_rare);
        let mut inputs: Vec<PaymentInput> = of_orders
            .into_iter()
            .map(PaymentInput::read)
            .collect::<Result<_, _>>()?;
        for input in &mut inputs {
            input.offer_to(&*self.calls.provider);
        }
        match self.apply_all(&inputs, &rare).await {
            Err(error) if self.databases.follow_after(&error).await => self.apply_all(&inputs, &rare).await,
            applied => applied,
        }
    }
}

impl<P: Provider> PaymentHandler<P> {
    async fn apply_all(&self, inputs: &[PaymentInput], rare: &[&Message]) -> Result<(), HandleError> {
        let route = self.databases.route();
        let mut inputs = inputs.to_vec();
        for input in inputs.iter_mut().filter(|it| it.input == Input::Cancelled) {
            input.user_id = route.holder_of(input.subject()).await?;
        }
        let groups = route.group(inputs, |input| input.user_id)?;
        let mut applying = Vec::new();
        for (pool, inputs) in &groups {
            applying.push(self.apply_in(route, pool, inputs));
        }
        join_all(applying).await.into_iter().collect::<Result<(), _>>()?;
        for message in rare {
            match message.kind.as_str() {
                ORDER_CREDITED => credit(route, &message.read()?).await?,
                _ => account::apply(route, &message.read()?).await?,
            }
        }
        Ok(())
    }

    async fn apply_in(&self, route: Route<'_>, pool: &Pool, inputs: &[PaymentInput]) -> Result<(), HandleError> {
        let subjects = Vec::from_iter(inputs.iter().map(PaymentInput::subject));
        route.bring_to(pool, subjects).await?;
        let mut done = AfterCommit::default();
        let applied = apply(pool, inputs, self.calls.settings.retry.lease, &mut done).await;
        // The other events are not counted, because the metrics count only the provider's answers.
        let shed = done
            .events
            .iter()
            .filter(|(_, event)| event.reason.as_deref() == Some(PROVIDER_BUSY));
        self.calls.worker_metrics.shed.inc_by(shed.count() as u64);
        self.calls.start(done.calls).await;
        applied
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
                admission: Admission::Now,
                is_test: None,
            }),
            other => Err(HandleError::Poison(format!("`{other}` is not an event of payments"))),
        }
    }

    fn subject(&self) -> Subject {
        Subject {
            order_id: self.order_id,
            user_id: self.user_id,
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
            admission: Admission::Now,
            is_test: None,
        }
    }

    /// Asks the provider once about a new payment, however often writing the event is tried.
    fn offer_to(&mut self, provider: &impl Provider) {
        if let (Input::Placed, Some(order)) = (self.input, &self.order) {
            let mut payment = self.new_payment();
            complete(&mut payment, order);
            let charge = payment.charge();
            (self.admission, self.is_test) = (provider.admit(&charge), Some(provider.is_test(&charge)));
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
            test_payment: None,
            in_review: false,
            synthetic: self.synthetic,
            attempts: 0,
            cause: None,
        }
    }
}

async fn credit(route: Route<'_>, event: &CreditEvent) -> Result<(), HandleError> {
    let order = Subject {
        order_id: event.order_id,
        user_id: event.user_id,
    };
    let pool = route.of_user(route.holder_of(order).await?)?;
    route.bring_to(&pool, [order]).await?;
    let mut transaction = unless_away(&pool, pool.begin()).await?;
    payment::lock_by_order(&mut transaction, &[event.order_id]).await?;
    refund::insert_credit(&mut transaction, event).await?;
    Ok(transaction.commit().await?)
}

/// Writes the effects of the events, normally without a transaction. Whatever was committed is added to `committed`,
/// even if the events of another order then fail.
pub async fn apply(
    pool: &Pool,
    inputs: &[PaymentInput],
    lease: Duration,
    committed: &mut AfterCommit,
) -> Result<(), HandleError> {
    let mut seen = BTreeSet::new();
    let mut remaining: Vec<&PaymentInput> = inputs.iter().filter(|input| seen.insert(input.event_id)).collect();
    for attempt in 0..=ATTEMPTS {
        let done = if attempt == 0 {
            unless_away(pool, apply_unlocked(pool, &remaining, lease)).await?
        } else {
            let events: Vec<Uuid> = remaining.iter().map(|input| input.event_id).collect();
            let handled = inbox::handled(pool, &events).await?;
            remaining.retain(|input| !handled.contains(&input.event_id));
            apply_locked(pool, &remaining, lease).await?
        };
        remaining.retain(|input| !done.written.values().any(|order| *order == input.order_id));
        committed.merge(done);
        if remaining.is_empty() {
            return Ok(());
        }
    }
    let detail = format!("{ATTEMPTS} times another transaction was first with the same orders");
    Err(HandleError::Unavailable(detail))
}

/// The events of a shard that is down fail at once, because those of the other shards wait behind them in the queue.
async fn unless_away<T>(pool: &Pool, work: impl Future<Output = Result<T, StoreError>>) -> Result<T, StoreError> {
    match pool.shard() {
        Some(_) => pool.unless_away(work).await,
        None => work.await,
    }
}

/// Assumes that no event is a duplicate. A batch of nothing but `order.placed` also assumes that its orders are new.
async fn apply_unlocked(pool: &Pool, inputs: &[&PaymentInput], lease: Duration) -> Result<AfterCommit, StoreError> {
    let are_all_placed = inputs.iter().all(|input| input.input == Input::Placed);
    let stored = if are_all_placed {
        Vec::new()
    } else {
        payment::find_by_order(pool, &orders(inputs)).await?
    };
    write_unlocked(pool, decide(inputs, stored, lease)).await
}

async fn apply_locked(pool: &Pool, inputs: &[&PaymentInput], lease: Duration) -> Result<AfterCommit, HandleError> {
    if inputs.is_empty() {
        return Ok(AfterCommit::default());
    }
    let mut transaction = pool.begin().await?;
    let Locked { known, unknown } = payment::lock_by_order(&mut transaction, &orders(inputs)).await?;
    if let Some(unknown) = unknown.first() {
        // The message waits for a worker of that version.
        return Err(HandleError::Unavailable(unknown.to_string()));
    }
    let done = write_locked(&mut transaction, decide(inputs, known, lease)).await?;
    transaction.commit().await?;
    Ok(done)
}

fn orders(inputs: &[&PaymentInput]) -> Vec<Uuid> {
    inputs.iter().map(|input| input.order_id).collect()
}

/// Returns one change for each order. An order that has no payment in `stored` gets a new one.
fn decide(inputs: &[&PaymentInput], stored: Vec<Payment>, lease: Duration) -> Vec<Change> {
    let mut changes: BTreeMap<Uuid, Change> = BTreeMap::new();
    for payment in stored {
        changes.insert(payment.order_id, Change::of_stored(payment, lease));
    }
    for input in inputs {
        let change = changes
            .entry(input.order_id)
            .or_insert_with(|| Change::of_new(input.new_payment(), lease));
        if let (Input::Placed, Phase::New, Some(order)) = (input.input, change.payment.state.phase, &input.order) {
            complete(&mut change.payment, order);
            change.payment.test_payment = input.is_test;
            let buyer = order.buyer.as_ref().filter(|_| change.payment.charge().is_stripes());
            change.ship_to = buyer.and_then(|buyer| buyer.ship_to.clone());
        }
        change.handled.push(input.event_id);
        match input.admission {
            Admission::Now => change.apply(input.input),
            Admission::Later => {
                change.apply(input.input);
                change.postpone();
            }
            Admission::Declined => change.apply(Input::Shed),
        }
    }
    changes.into_values().collect()
}

/// Without a token the provider declines. A card number is not stored, though `order` accepts none.
fn complete(payment: &mut Payment, order: &OrderEvent) {
    payment.amount_minor = order.total_minor;
    payment.currency.clone_from(&order.currency);
    let token = order.payment_token.clone().filter(|token| !looks_like_card(token));
    payment.token = token.unwrap_or_default();
    payment.lines.clone_from(&order.lines);
}
