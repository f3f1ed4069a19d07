//! The cause of a failed request, for messages.

use std::error::Error;

/// The innermost cause of an error. The outer causes only repeat the address.
pub fn innermost(error: &dyn Error) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}
