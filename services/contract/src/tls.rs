//! The keys of the Secret with a part's certificate, which are also the files in its pods. All are replaced at once.

/// Where pods have them.
pub const FOLDER: &str = "/etc/shop/tls";
/// The authorities that it trusts: the shop's own, and another while that is being replaced. PEM, like the next two.
pub const AUTHORITIES: &str = "ca.crt";
/// For servers and clients alike.
pub const CERTIFICATE: &str = "tls.crt";
pub const KEY: &str = "tls.key";
/// When they were written (RFC 3339).
pub const UPDATED: &str = "updated";

pub fn path(file: &str) -> String {
    format!("{FOLDER}/{file}")
}
