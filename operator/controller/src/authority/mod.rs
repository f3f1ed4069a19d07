//! The shop's certificate authority. In: the values of Secrets. Out: what they say (`read`), or new values (`issue`). It makes
//! no request and decides nothing. See docs/decisions/tls.md.

pub mod issue;
pub mod read;
pub mod request;
#[cfg(test)]
mod tests;

use shop_contract::tls::{CERTIFICATE, KEY};
use std::collections::BTreeMap;

/// Of a Secret, by key.
pub type Values = BTreeMap<String, String>;

/// Keys besides those of [`shop_contract::tls`]. What the annotation said, and who has signed a certificate.
const ROTATE: &str = "rotate";
const SIGNED_BY: &str = "signed-by";
/// In the place of a key: the issuer of cert-manager that has it.
const ISSUER: &str = "issuer";
/// Certificate, key and issuer of the authority that signs, and of the one that is to.
const SIGNER: [&str; 3] = [CERTIFICATE, KEY, ISSUER];
const NEXT: [&str; 3] = ["next.crt", "next.key", "next.issuer"];

fn get<'a>(values: &'a Values, key: &str) -> &'a str {
    values.get(key).map_or("", String::as_str)
}
