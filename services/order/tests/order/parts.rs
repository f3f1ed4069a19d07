//! Whatever is shipped, cancelled and returned, in whatever order: no unit counts twice, and the money adds up.

use proptest::prelude::*;
use shop_contract::api::OrderLine;
use shop_contract::api::fulfillment::{NewShipment, ReceiveReturn, RequestReturn, ReturnReason, ReturnStatus};
use shop_contract::api::order::{Charges, ShippingCharge, SoldLine};
use shop_order::fulfillment::{Action, apply, kept};
use shop_order::state::State;
use shop_order::store::row::OrderView;
use uuid::Uuid;

/// Two lines of three units, and 4.95 for shipping.
fn order(totals: [i64; 2]) -> OrderView {
    let line = |index: usize| SoldLine {
        product_id: Uuid::from_u128(index as u128),
        quantity: 3,
        total_minor: totals[index],
        ..SoldLine::default()
    };
    let shipping = Some(ShippingCharge {
        total_minor: 495,
        ..ShippingCharge::default()
    });
    OrderView {
        id: Uuid::nil(),
        number: String::new(),
        user_id: Uuid::nil(),
        status: String::new(),
        held: false,
        total_minor: totals[0] + totals[1] + 495,
        currency: "EUR".into(),
        shard: 0,
        lines: vec![line(0), line(1)],
        charges: Charges {
            shipping,
            ..Charges::default()
        },
        cancel_reason: None,
        ship_to: None,
        record: Default::default(),
        created_at: String::new(),
    }
}

proptest! {
    #[test]
    fn when_all_is_back_exactly_the_total_was_granted(
        totals in [0..1000_i64, 0..1000_i64],
        steps in prop::collection::vec((0..5, 0..2_u128, 1..5_u32), 0..14),
    ) {
        let (mut order, mut state) = (order(totals), State::Confirmed);
        let rest = [0, 2, 3].into_iter().flat_map(|verb| (0..6).map(move |unit| (verb, unit % 2, 1)));
        for (verb, product, quantity) in [(0, 0, 1)].into_iter().chain(steps).chain(rest) {
            let lines = vec![OrderLine { product_id: Uuid::from_u128(product), quantity }];
            let open = order.record.returns.iter().find(|it| it.status == ReturnStatus::Requested).map(|it| it.id).unwrap_or_default();
            let action = match verb {
                0 => Action::Ship(NewShipment { lines: Some(lines), tracking: None }),
                1 => Action::CancelLines(lines),
                2 => Action::RequestReturn(RequestReturn { lines, reason: ReturnReason::Unwanted }),
                3 => Action::ReceiveReturn(open, ReceiveReturn { restock: true, refund_minor: None }),
                _ => Action::RefuseReturn(open),
            };
            let mut after = order.clone();
            if let Ok(outcome) = apply(&mut after, state, action) {
                (order, state) = (after, outcome.to.unwrap_or(state));
            }
        }
        prop_assert_eq!((state, kept(&order), order.record.credited_minor), (State::Shipped, vec![], order.total_minor));
    }
}
