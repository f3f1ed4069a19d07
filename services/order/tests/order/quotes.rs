//! Amounts add up, whatever is ordered.

use proptest::prelude::*;
use serde_json::json;
use shop_contract::api::OrderLine;
use shop_contract::api::order::SoldLine;
use shop_order::quote::{Choices, quote};
use uuid::Uuid;

proptest! {
    #[test]
    fn lines_add_up_to_the_minor_unit(
        goods in prop::collection::vec((prop_oneof![0..4_i64, 0..100_000_000_000_i64], 1..100_u32), 1..50),
        off in prop_oneof![1..200_i64, 1..100_000_000_000_i64],
        rate in 0..=1_000_000_u32,
        included: bool,
    ) {
        let (mut lines, mut items) = (Vec::new(), Vec::new());
        for &(price, quantity) in &goods {
            let id = Uuid::now_v7();
            lines.push(OrderLine { product_id: id, quantity });
            items.push(json!({"id": id, "name": "", "price_minor": price, "currency": "EUR", "other_prices": {}, "weight_grams": 1}));
        }
        let offers = json!({"items": items, "voucher": {"id": Uuid::nil(), "code": "OFF", "terms": {"amount_off_minor": off}},
            "market": {"prices_include_tax": included, "tax_rate_ppm": rate,
                "shipping_methods": [{"code": "post", "name": "", "price_minor": 495}]}});
        let choices = Choices { voucher: Some("OFF".into()), ..Choices::default() };
        let quote = quote(&lines, &choices, &serde_json::from_value(offers).unwrap(), Default::default()).unwrap();

        let subtotal: i64 = goods.iter().map(|(price, quantity)| price * i64::from(*quantity)).sum();
        let (sum, shipping) = (|of: fn(&SoldLine) -> i64| quote.lines.iter().map(of).sum::<i64>(), quote.charges.shipping.unwrap());
        let added = if included { 0 } else { quote.charges.tax_minor };
        prop_assert_eq!(quote.total_minor, subtotal - off.min(subtotal) + 495 + added);
        prop_assert_eq!(quote.total_minor, sum(|it| it.total_minor) + shipping.total_minor);
        prop_assert_eq!(quote.charges.tax_minor, sum(|it| it.tax_minor) + shipping.tax_minor);
        prop_assert_eq!(quote.charges.discount_minor, sum(|it| it.discount_minor));
        for line in &quote.lines {
            let net = line.total_minor - line.tax_minor;
            prop_assert!(net >= 0 && line.discount_minor >= 0);
            prop_assert!((net as f64 * f64::from(rate) / 1e6 - line.tax_minor as f64).abs() <= 1.01);
        }
    }
}
