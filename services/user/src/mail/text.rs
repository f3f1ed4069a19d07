//! What a mail says: the same sentences as plain text and as HTML. Pure. Everything that comes from outside is escaped.

use serde::{Deserialize, Serialize};
use shop_contract::api::CancelReason;
use shop_contract::api::order::SoldLine;
use shop_contract::event::{
    ORDER_CANCELLED, ORDER_CONFIRMED, ORDER_SHIPPED, PAYMENT_REFUNDED, Receipt, USER_REGISTERED,
};
use shop_contract::{currency, order_number};
use uuid::Uuid;

/// What a mail is made of, taken from its event and stored until it is sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MailData {
    pub order_id: Option<Uuid>,
    pub amount_minor: i64,
    pub currency: String,
    pub receipt: Option<Receipt>,
    pub cancel_reason: Option<CancelReason>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MailText {
    pub subject: String,
    pub plain: String,
    pub html: String,
}

/// `None` for an event that has no mail.
pub(super) fn mail_text(shop: &str, name: &str, kind: &str, data: &MailData) -> Option<MailText> {
    let (subject, sentences) = sentences(shop, kind, data)?;
    let greeting = format!("Hello {name},");
    let lines = data
        .receipt
        .as_ref()
        .map(|it| lines(it, &data.currency))
        .unwrap_or_default();
    Some(MailText {
        subject,
        plain: plain(shop, &greeting, &sentences, &lines),
        html: html(shop, &greeting, &sentences, &lines),
    })
}

fn sentences(shop: &str, kind: &str, data: &MailData) -> Option<(String, Vec<String>)> {
    let order = data.order_id.map(order_number::of).unwrap_or_default();
    let amount = currency::format(data.amount_minor, &data.currency);
    Some(match kind {
        USER_REGISTERED => (
            format!("Welcome to {shop}"),
            vec![format!(
                "your account at {shop} is ready. You can log in with this e-mail address."
            )],
        ),
        ORDER_CONFIRMED => (
            format!("Your order {order} is confirmed"),
            vec![
                format!("thank you for your order {order}. It is paid, and we are packing it."),
                format!("Total: {amount}"),
            ],
        ),
        ORDER_SHIPPED => (
            format!("Your order {order} is on its way"),
            vec![format!("your order {order} has left our warehouse.")],
        ),
        ORDER_CANCELLED => (
            format!("Your order {order} is cancelled"),
            vec![
                format!("your order {order} is cancelled: {}.", reason_text(data.cancel_reason)),
                "If it was paid already, you get your money back and another mail from us.".to_owned(),
            ],
        ),
        PAYMENT_REFUNDED => (
            format!("Your money for order {order} is on its way back"),
            vec![format!(
                "we have sent back {amount} for your order {order}. Your bank may need some days."
            )],
        ),
        _ => return None,
    })
}

fn reason_text(reason: Option<CancelReason>) -> &'static str {
    match reason {
        Some(CancelReason::Customer) | None => "as you wished",
        Some(CancelReason::Support) => "by our support",
        Some(CancelReason::PaymentDeclined) => "the payment was declined",
        Some(CancelReason::OutOfStock) => "something in it is sold out",
    }
}

fn lines(Receipt { lines, charges }: &Receipt, currency: &str) -> Vec<String> {
    let money = |minor| currency::format(minor, currency);
    let line = |line: &SoldLine| format!("{} × {} at {}", line.quantity, line.name, money(line.price_minor));
    let voucher = charges
        .voucher
        .iter()
        .map(|code| format!("Voucher {code}: {}", money(-charges.discount_minor)));
    let shipping = charges
        .shipping
        .iter()
        .map(|it| format!("Shipping ({}): {}", it.name, money(it.price_minor)));
    let tax = if charges.prices_include_tax {
        "Included tax"
    } else {
        "Tax"
    };
    let tax = (charges.tax_minor > 0).then(|| format!("{tax}: {}", money(charges.tax_minor)));
    lines
        .iter()
        .map(line)
        .chain(voucher)
        .chain(shipping)
        .chain(tax)
        .collect()
}

fn plain(shop: &str, greeting: &str, sentences: &[String], lines: &[String]) -> String {
    let mut parts = vec![greeting.to_owned()];
    parts.extend(sentences.iter().cloned());
    if !lines.is_empty() {
        parts.push(
            lines
                .iter()
                .map(|line| format!("- {line}"))
                .collect::<Vec<_>>()
                .join("\n"),
        );
    }
    parts.push(format!("-- \n{shop}"));
    parts.join("\n\n")
}

fn html(shop: &str, greeting: &str, sentences: &[String], lines: &[String]) -> String {
    let paragraph = |text: &str| format!("<p>{}</p>\n", escaped(text));
    let mut body = paragraph(greeting);
    body.extend(sentences.iter().map(|sentence| paragraph(sentence)));
    if !lines.is_empty() {
        let items: String = lines
            .iter()
            .map(|line| format!("<li>{}</li>\n", escaped(line)))
            .collect();
        body += &format!("<ul>\n{items}</ul>\n");
    }
    let shop = escaped(shop);
    format!("<!doctype html>\n<html lang=\"en\">\n<body>\n{body}<hr>\n<p>{shop}</p>\n</body>\n</html>\n")
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::api::order::Charges;

    fn data() -> MailData {
        MailData {
            order_id: Some(Uuid::from_u128(0xabcdef12)),
            amount_minor: 1290,
            currency: "EUR".to_owned(),
            receipt: Some(Receipt {
                lines: vec![SoldLine {
                    name: "Kettle".to_owned(),
                    quantity: 2,
                    price_minor: 645,
                    ..SoldLine::default()
                }],
                charges: Charges {
                    tax_minor: 206,
                    prices_include_tax: true,
                    ..Charges::default()
                },
            }),
            cancel_reason: Some(CancelReason::OutOfStock),
        }
    }

    #[test]
    fn every_event_of_the_queue_has_a_mail() {
        for kind in shop_contract::event::EMAIL_WORK.routing_keys {
            let text = mail_text("Tea & Co", "Ada <b>", kind, &data()).unwrap();
            assert!(
                !text.subject.contains('\n') && text.plain.contains("Hello Ada <b>,"),
                "{text:?}"
            );
            assert!(
                text.html.contains("Hello Ada &lt;b&gt;,") && text.html.contains("Tea &amp; Co"),
                "{text:?}"
            );
        }
        assert_eq!(mail_text("Tea", "Ada", "product.changed", &data()), None);
    }

    #[test]
    fn a_confirmation_has_lines_and_total() {
        let text = mail_text("Tea", "Ada", ORDER_CONFIRMED, &data()).unwrap();
        assert_eq!(text.subject, "Your order 00000-0000N-WVVRJ is confirmed");
        assert!(
            text.plain.contains("Total: 12.90 EUR")
                && text
                    .plain
                    .contains("- 2 × Kettle at 6.45 EUR\n- Included tax: 2.06 EUR")
        );
        assert!(text.html.contains("<li>2 × Kettle at 6.45 EUR</li>"));
    }

    #[test]
    fn amounts_have_the_decimals_of_their_currency() {
        let yen = MailData {
            amount_minor: 500,
            currency: "JPY".to_owned(),
            ..data()
        };
        let text = mail_text("Tea", "Ada", PAYMENT_REFUNDED, &yen).unwrap();
        assert!(text.plain.contains("we have sent back 500 JPY"), "{text:?}");
    }
}
