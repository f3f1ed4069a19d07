//! Tells that an order has reached a status, once that is committed: a count, and a line in the log, by which its number
//! leads somewhere also when its trace is not sampled.

use crate::store::change::StatusChange;
use prometheus::{IntCounterVec, Registry};
use shop_contract::api::{CancelReason, Order, OrderStatus};
use shop_kit_telemetry::{Scope, counters};
use uuid::Uuid;

#[derive(Clone)]
pub struct Progress(IntCounterVec);

struct Step {
    order: Uuid,
    user: Uuid,
    shard: u16,
    synthetic: bool,
    status: OrderStatus,
    reason: Option<CancelReason>,
}

impl Progress {
    pub fn new(registry: &Registry) -> prometheus::Result<Self> {
        use OrderStatus::{Cancelled, Confirmed, Delivered, Packing, Placed, Shipped};
        let help = "Orders that reached each status, excluding synthetic orders.";
        let statuses = [Placed, Confirmed, Packing, Shipped, Delivered, Cancelled];
        counters(registry, "shop_orders_total", help, "status", statuses).map(Self)
    }

    pub fn placed(&self, order: &Order, synthetic: bool) {
        self.tell(Step {
            order: order.id,
            user: order.user_id,
            shard: order.shard,
            synthetic,
            status: OrderStatus::Placed,
            reason: None,
        });
    }

    pub fn changed(&self, change: &StatusChange) {
        let stored = &change.order;
        self.tell(Step {
            order: stored.order.id,
            user: stored.order.user_id,
            shard: stored.order.shard,
            synthetic: stored.synthetic,
            status: change.to.status(),
            reason: change.to.reason(),
        });
    }

    fn tell(&self, step: Step) {
        let status = step.status.to_string();
        if !step.synthetic {
            self.0.with_label_values(&[&status]).inc();
        }
        let span = Scope::current().span_of_order(step.order);
        tracing::info!(
            trace_id = span.map(|span| span.trace_id()),
            order_id = %step.order,
            user_id = %step.user,
            shard = step.shard,
            reason = step.reason.map(|reason| reason.to_string()),
            synthetic = step.synthetic.then_some(true),
            "order {status}"
        );
    }
}
