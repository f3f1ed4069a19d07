//! What a person asks for with [`crate::names::ROTATE_ANNOTATION`]: `WHAT/ANYTHING`. The Secrets record the value they were
//! renewed for, so it may stay in Git, and only another value asks again.

use crate::names::ROTATE_ANNOTATION;
use crate::shop::ValidatedShop;

pub const CERTIFICATES: &str = "certificates";
pub const AUTHORITY: &str = "authority";
pub const PASSWORDS: &str = "passwords";
pub const TOKEN_KEY: &str = "token-key";
pub const ALL: [&str; 4] = [CERTIFICATES, AUTHORITY, PASSWORDS, TOKEN_KEY];

/// `done` is the value that was recorded.
pub fn is_asked(shop: &ValidatedShop, what: &str, done: &str) -> bool {
    asked(shop) == Some(what) && shop.rotate != done
}

pub fn problem(shop: &ValidatedShop) -> Option<String> {
    let is_fine = shop.rotate.is_empty() || asked(shop).is_some_and(|what| ALL.contains(&what));
    let (value, all) = (&shop.rotate, ALL.join(", "));
    (!is_fine).then(|| {
        format!(
            "{ROTATE_ANNOTATION} is `{value}`: must be one of {all}, followed by a slash and a unique suffix, such \
             as the date"
        )
    })
}

fn asked(shop: &ValidatedShop) -> Option<&str> {
    Some(shop.rotate.split_once('/')?.0)
}
