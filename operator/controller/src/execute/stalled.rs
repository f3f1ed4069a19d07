//! Why an order was not confirmed in time, and whose fault that is. Pure: in go the order and the state of its payment, out
//! comes a failure that names the next one who should have acted.

use super::synthetic_order::Failure;
use shop_contract::api::payment::PaymentStatus;
use shop_contract::api::{CancelReason, Order, OrderStatus};
use std::time::Duration;

/// `payment` is `None` when nobody has begun one.
pub fn why_stalled(order: &Order, payment: Option<PaymentStatus>, waited: Duration) -> Failure {
    let failure = |tier: &str, message: String| Failure {
        tier: tier.to_owned(),
        message: format!("order {} {message}", order.id),
    };
    if order.status == OrderStatus::Cancelled {
        let (tier, why) = match order.cancel_reason {
            Some(CancelReason::PaymentDeclined) => ("service/payment", "its payment was declined"),
            Some(CancelReason::OutOfStock) => ("service/inventory", "its stock reservation was refused"),
            Some(CancelReason::Customer | CancelReason::Support | CancelReason::Refunded) | None => {
                ("service/order", "the cancellation was unexpected")
            }
        };
        return failure(tier, format!("was cancelled: {why}"));
    }
    let (tier, next) = match payment {
        None => ("rabbitmq", NOT_BEGUN),
        Some(PaymentStatus::Authorized) => ("service/inventory", NOT_CLAIMED),
        Some(PaymentStatus::Captured) => ("service/order", "it is paid, but the order worker has not confirmed it"),
        Some(
            PaymentStatus::Authorizing
            | PaymentStatus::Declined
            | PaymentStatus::Capturing
            | PaymentStatus::Voiding
            | PaymentStatus::Voided
            | PaymentStatus::Refunding
            | PaymentStatus::Refunded,
        ) => ("service/payment", "the payment worker has not settled its payment"),
    };
    failure(tier, format!("was not confirmed within {} s: {next}", waited.as_secs()))
}

const NOT_BEGUN: &str = "its payment has not started: the order worker is not publishing, RabbitMQ is not \
                         delivering, or the payment worker is not consuming";
const NOT_CLAIMED: &str =
    "the inventory worker has not claimed its stock, or the payment worker has not captured its payment";

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use uuid::Uuid;

    fn order(status: OrderStatus, cancel_reason: Option<CancelReason>) -> Order {
        let order = json!({
            "id": Uuid::nil(), "user_id": Uuid::nil(), "status": status, "total_minor": 1, "currency": "EUR", "shard": 0,
            "lines": [], "cancel_reason": cancel_reason, "created_at": "",
        });
        serde_json::from_value(order).expect("an order")
    }

    #[test]
    fn the_next_one_to_act_is_named() {
        let placed = order(OrderStatus::Placed, None);
        let tier = |payment| why_stalled(&placed, payment, Duration::from_secs(20)).tier;
        let tiers = [
            None,
            Some(PaymentStatus::Capturing),
            Some(PaymentStatus::Authorized),
            Some(PaymentStatus::Captured),
        ]
        .map(tier);
        assert_eq!(
            tiers,
            ["rabbitmq", "service/payment", "service/inventory", "service/order"]
        );
        let message = why_stalled(&placed, None, Duration::from_secs(20)).message;
        assert!(message.contains("20 s") && message.contains("RabbitMQ"), "{message}");
    }

    #[test]
    fn a_cancelled_order_names_who_refused() {
        let of = |reason| why_stalled(&order(OrderStatus::Cancelled, reason), None, Duration::ZERO).tier;
        let tiers = [
            CancelReason::PaymentDeclined,
            CancelReason::OutOfStock,
            CancelReason::Support,
        ]
        .map(|one| of(Some(one)));
        assert_eq!(tiers, ["service/payment", "service/inventory", "service/order"]);
    }
}
