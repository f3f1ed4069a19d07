//! A stored mail → a message as mail servers take it. Its Message-ID follows from the fact alone, so a second copy
//! after a crash between sending and recording it is recognised as the same mail. Pure but for the date.

use super::Letterhead;
use super::text::mail_text;
use crate::store::mail::Mail;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, MultiPart};
use lettre::{Address, Message};

/// After an error the mail can never be sent.
pub(super) fn message(
    letterhead: &Letterhead,
    from: &Mailbox,
    mail: &Mail,
    token: Option<&str>,
) -> Result<Message, String> {
    let text = mail_text(letterhead, &mail.name, &mail.kind, &mail.data, token)?;
    let address = address(&mail.recipient).ok_or("the address is malformed")?;
    let mut builder = Message::builder()
        .from(from.clone())
        .to(Mailbox::new(
            Some(mail.name.clone()).filter(|it| !it.is_empty()),
            address,
        ))
        .subject(text.subject)
        .message_id(Some(message_id(from, mail)));
    // RFC 3834: no out-of-office reply, please.
    if let Ok(name) = HeaderName::new_from_ascii("Auto-Submitted".to_owned()) {
        builder = builder.raw_header(HeaderValue::new(name, "auto-generated".to_owned()));
    }
    builder
        .multipart(MultiPart::alternative_plain_html(text.plain, text.html))
        .map_err(|error| format!("the message cannot be made: {error}"))
}

/// With its domain in ASCII, which every server takes.
fn address(text: &str) -> Option<Address> {
    let (local, domain) = text.rsplit_once('@')?;
    Address::new(local, idna::domain_to_ascii(domain).ok()?).ok()
}

fn message_id(from: &Mailbox, mail: &Mail) -> String {
    format!("<{}.{}@{}>", mail.kind, mail.object_id, from.email.domain())
}
