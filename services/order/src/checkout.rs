//! A checkout: the lines, their prices, their stock, and then everything at once in the customer's shard. RabbitMQ is
//! not involved, so orders are accepted while it is down, up to a limit. One statement checks the session, takes the
//! idempotency key and reads the customer and the cart, and another writes the order. A limit on unpaid orders adds a third. Requests with
//! one key may run at the same time and place one order. See docs/decisions/checkout.md.

use crate::SERVICE;
use crate::lines;
use crate::quote::{Choices, Quote, quote};
use crate::router::AppState;
use crate::stock::OUT_OF_STOCK;
use crate::store::customer::Customer;
use crate::store::place::{NewOrder, Outcome, PlaceError, place};
use crate::store::preflight::Found;
use crate::store::{IDEMPOTENCY, order, preflight};
use crate::unpaid_limit::UnpaidLimit;
use crate::voucher_limit::VoucherLimit;
use axum::http::StatusCode;
use axum::response::Response;
use shop_contract::api::order::Buyer;
use shop_contract::api::pricing::Market;
use shop_contract::api::{ORDERS, Order, OrderLine, OrderStatus, PlaceOrder};
use shop_contract::event::{ORDER_PLACED, OrderEvent};
use shop_contract::{currency, order_number};
use shop_kit_backoff::Backoff;
use shop_kit_events::Outgoing;
use shop_kit_http::{ApiError, RequestId};
use shop_kit_idempotency::{Ticket, answer, fingerprint, once_after};
use shop_kit_postgres::{Shard, StoreError, Time};
use shop_kit_telemetry::Scope;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A repeated checkout is for the same order for this long. An order's id tells when it was placed, and reconciliation
/// expects it in its shard three minutes later.
const SAME_ORDER_SECONDS: i64 = 120;
/// The delays before the checks for an order that may have been placed. They grow, so that a slow shard is not asked ever
/// more often.
const CHECK_DELAYS: Backoff = Backoff::new(Duration::from_secs(3), Duration::from_secs(64));
/// After this many checks, the reservation is left to expire. Together they take longer than the minute for which
/// [`Ticket::close`] waits for other requests.
const MAX_CHECKS: u32 = 7;

/// Without a key an order is not begun to be written after this time: its customer may be told that the shop was too
/// slow, and order again.
const WRITE_DEADLINE: Duration = Duration::from_secs(5);

pub struct Checkout {
    pub state: AppState,
    pub user: Uuid,
    /// The checkout is refused if this session has ended.
    pub session: Option<Uuid>,
    pub synthetic: bool,
    pub request: RequestId,
    pub unpaid_limit: Option<UnpaidLimit>,
    /// Validated, except for what needs the cart or the prices.
    pub body: PlaceOrder,
    pub choices: Choices,
}

impl Checkout {
    pub async fn run(self, key: Option<String>) -> Result<Response, ApiError> {
        let shard = self.state.shards.of_user(self.user)?;
        let fingerprint = fingerprint(ORDERS, &self.body)?;
        let (pool, user) = (shard.pool.clone(), self.user);
        let preflight = preflight::of_checkout(user, self.session, self.body.lines.is_none())?;
        let work =
            move |ticket: Option<Arc<Ticket>>, found: Found| async move { self.place(&shard, ticket, found).await };
        once_after(&pool, IDEMPOTENCY, user, key, fingerprint, preflight, work).await
    }

    async fn place(
        &self,
        shard: &Shard,
        ticket: Option<Arc<Ticket>>,
        Found { cart, customer }: Found,
    ) -> Result<Response, ApiError> {
        let (begun, customer) = (Instant::now(), customer.as_ref());
        self.state.outbox.check(shard).await?;
        if let Some(limit) = self.unpaid_limit {
            limit.check(shard, self.user, customer).await?;
        }
        let cart = match &self.body.lines {
            Some(_) => None,
            None => Some(self.validate_cart(cart)?),
        };
        let lines = self.body.lines.as_deref().or(cart.as_deref()).unwrap_or_default();
        let (priced, voucher) = self.price(lines, customer).await?;
        // Requests with one key use the same id, so that a checkout that was cut off is repeated with the stock it had
        // reserved.
        let shared = ticket.as_ref().map(|ticket| ticket.id()).filter(|id| is_recent(*id));
        if let Some(voucher) = &voucher {
            voucher.check(shared).await?;
        }
        for id in shared.into_iter().chain([Uuid::now_v7()]) {
            Scope::current().set_order(id);
            let failure = match self.reserve(id, lines, voucher.as_ref()).await {
                Ok(false) => continue,
                Ok(true) if ticket.is_none() && begun.elapsed() > WRITE_DEADLINE => Failure::certain(too_late()),
                Ok(true) => {
                    let order = self.order(id, shard, priced);
                    match self
                        .write(shard, &order, customer, ticket.as_deref(), cart.as_deref())
                        .await
                    {
                        Ok(response) => return Ok(response),
                        Err(failure) => failure,
                    }
                }
                Err(error) => Failure::certain(error),
            };
            if !self.synthetic && failure.error.kind != OUT_OF_STOCK {
                self.release_unless_placed(shard, id, lines.to_vec(), ticket, voucher, failure.certain);
            }
            return Err(*failure.error);
        }
        let detail = "the reservation ended at once";
        Err(ApiError::unavailable("service/inventory", detail))
    }

    async fn price(
        &self,
        lines: &[OrderLine],
        customer: Option<&Customer>,
    ) -> Result<(Quote, Option<VoucherLimit>), ApiError> {
        let mut offers = self.state.prices.find(lines, &self.choices, &self.request).await?;
        // No merchant's setting keeps the shop from being ready.
        if self.synthetic {
            offers.market = Some(Market::default());
            offers.items.iter_mut().for_each(|offer| offer.weight_grams = None);
        }
        let quote = quote(lines, &self.choices, &offers, Time::now().0).map_err(ApiError::invalid)?;
        if quote.charges.shipping.is_some() && self.body.ship_to.is_none() {
            return Err(ApiError::invalid_field("/ship_to", "is needed: something is shipped"));
        }
        if self
            .body
            .expected_total_minor
            .flatten()
            .is_some_and(|seen| seen != quote.total_minor)
        {
            return Err(total_changed(&quote));
        }
        if !self.synthetic {
            ApiError::reject_if_any(Vec::from_iter(self.state.provider.refusal(&quote)))?;
        }
        let limit = VoucherLimit::of(&self.state.shards, offers.voucher.as_ref(), self.user, customer);
        Ok((quote, limit))
    }

    /// False if the order needs a new id.
    async fn reserve(
        &self,
        order: Uuid,
        lines: &[OrderLine],
        voucher: Option<&VoucherLimit>,
    ) -> Result<bool, ApiError> {
        let reserved = self.synthetic || self.state.stock.reserve(order, lines, &self.request).await?;
        if let (true, Some(voucher)) = (reserved, voucher) {
            voucher.redeem(order).await?;
        }
        Ok(reserved)
    }

    fn validate_cart(&self, lines: Vec<OrderLine>) -> Result<Vec<OrderLine>, ApiError> {
        if lines.is_empty() {
            return Err(ApiError::invalid_field("/lines", "is missing and the cart is empty"));
        }
        ApiError::reject_if_any(lines::validate(&lines, self.synthetic))?;
        Ok(lines)
    }

    fn order(&self, id: Uuid, shard: &Shard, priced: Quote) -> Order {
        Order {
            id,
            number: order_number::of(id),
            user_id: self.user,
            status: OrderStatus::Placed,
            held: false,
            total_minor: priced.total_minor,
            currency: priced.currency,
            shard: shard.index,
            lines: priced.lines,
            charges: priced.charges,
            cancel_reason: None,
            ship_to: self.body.ship_to.clone(),
            record: Default::default(),
            // The id's own time, so that both lie in the same month.
            created_at: Time::of_id(id).unwrap_or_else(Time::now).to_string(),
        }
    }

    async fn write(
        &self,
        shard: &Shard,
        order: &Order,
        customer: Option<&Customer>,
        ticket: Option<&Ticket>,
        cart: Option<&[OrderLine]>,
    ) -> Result<Response, Failure> {
        let body = serde_json::to_string(order);
        let body = body.map_err(|error| Failure::certain(ApiError::internal(SERVICE, error)))?;
        let location = format!("{ORDERS}/{}", order.id);
        let new = NewOrder {
            order,
            synthetic: self.synthetic,
            payment_token: &self.body.payment_token,
            customer,
            event: self.event(order, customer),
            answer: &body,
            location: &location,
            ticket,
            cart,
        };
        let (error, advice) = match place(shard, &new).await {
            Ok(Outcome::Placed) => {
                self.state.progress.placed(order, self.synthetic);
                return Ok(answer(StatusCode::CREATED, Some(&location), body));
            }
            Ok(Outcome::CartChanged) => return Err(Failure::certain(cart_changed())),
            Err(PlaceError::NotPlaced(error)) => return Err(Failure::certain(error.into())),
            Err(PlaceError::Unknown(error)) if ticket.is_some() => (error, "send it again with the same key"),
            Err(PlaceError::Unknown(error)) => (error, "look at your orders"),
        };
        Err(Failure {
            error: Box::new(outcome_unknown(error, advice)),
            certain: false,
        })
    }

    /// In the background, after a failure. Other requests with the same key may be about to place the order, or this one
    /// has, unless it is `certain`. The shard knows, once it answers.
    fn release_unless_placed(
        &self,
        shard: &Shard,
        order: Uuid,
        lines: Vec<OrderLine>,
        ticket: Option<Arc<Ticket>>,
        voucher: Option<VoucherLimit>,
        certain: bool,
    ) {
        let (shard, stock, request) = (shard.clone(), self.state.stock.clone(), self.request.clone());
        tokio::spawn(Scope::current().run(async move {
            let release = || async {
                let is_released = stock.release(order, &lines, &request).await;
                match &voucher {
                    Some(voucher) => voucher.give_back(order).await.is_ok() && is_released,
                    None => is_released,
                }
            };
            if certain && ticket.is_none() && release().await {
                return;
            }
            for check in 1..=MAX_CHECKS {
                tokio::time::sleep(CHECK_DELAYS.delay_after(check)).await;
                match is_placed(&shard, order, ticket.as_deref()).await {
                    Ok(Some(true)) => return,
                    Ok(Some(false)) if release().await => return,
                    Ok(_) => {}
                    Err(error) => tracing::debug!("not known whether it was placed: {error}"),
                }
            }
            tracing::info!("reservation not released, it will expire");
        }));
    }

    fn event(&self, order: &Order, customer: Option<&Customer>) -> Outgoing {
        let event = OrderEvent {
            event_id: Uuid::now_v7(),
            order_id: order.id,
            user_id: order.user_id,
            total_minor: order.total_minor,
            currency: order.currency.clone(),
            lines: order.lines.iter().map(Into::into).collect(),
            receipt: None,
            part: None,
            payment_token: Some(self.body.payment_token.clone()),
            cancel_reason: None,
            synthetic: self.synthetic,
            placed_at: order.created_at.clone(),
            at: order.created_at.clone(),
            buyer: customer.map(|customer| Buyer {
                name: customer.name.clone(),
                email: customer.email.clone(),
                ship_to: order.ship_to.clone(),
            }),
            test_payment: false,
        };
        Outgoing::new(event.event_id, ORDER_PLACED, &event).caused_by(Scope::current().span())
    }
}

struct Failure {
    error: Box<ApiError>,
    /// This request has not placed the order.
    certain: bool,
}

impl Failure {
    fn certain(error: ApiError) -> Self {
        Self {
            error: Box::new(error),
            certain: true,
        }
    }
}

/// Whether it is placed; `None` while a later request with its key may still do it.
async fn is_placed(shard: &Shard, order: Uuid, ticket: Option<&Ticket>) -> Result<Option<bool>, StoreError> {
    if let Some(ticket) = ticket
        && !ticket.close().await?
    {
        return Ok(None);
    }
    Ok(Some(order::find(shard, None, order).await?.is_some()))
}

fn is_recent(id: Uuid) -> bool {
    let made = Time::of_id(id).unwrap_or_default();
    Time::now().0.as_second() - made.0.as_second() < SAME_ORDER_SECONDS
}

fn outcome_unknown(error: StoreError, advice: &str) -> ApiError {
    let mut error = ApiError::from(error);
    error.detail = format!("{}; whether the order was placed is not known: {advice}", error.detail);
    error
}

fn too_late() -> ApiError {
    ApiError::unavailable(SERVICE, "the shop is busy and nothing was ordered: try again")
}

fn total_changed(quote: &Quote) -> ApiError {
    let detail = format!(
        "nothing was ordered: the total is {} now",
        currency::format(quote.total_minor, &quote.currency)
    );
    ApiError {
        total_minor: Some(quote.total_minor),
        ..ApiError::new(StatusCode::CONFLICT, "total-changed", detail)
    }
}

fn cart_changed() -> ApiError {
    let detail = "the cart was changed or ordered meanwhile: look at it and order again";
    ApiError::new(StatusCode::CONFLICT, "cart-changed", detail)
}
