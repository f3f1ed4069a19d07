//! The shop's certificate authority. In: the values of Secrets. Out: what they say (`read`), or new values (`issue`). It makes
//! no request and decides nothing. See docs/decisions/tls.md.

pub mod issue;
pub mod read;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

/// Of a Secret, by key.
pub type Values = BTreeMap<String, String>;

/// Keys besides those of [`shop_contract::tls`]: the authority that is to sign next, and what the annotation said.
const NEXT_CERTIFICATE: &str = "next.crt";
const NEXT_KEY: &str = "next.key";
const ROTATE: &str = "rotate";

fn get<'a>(values: &'a Values, key: &str) -> &'a str {
    values.get(key).map_or("", String::as_str)
}
