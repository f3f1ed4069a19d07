//! Lists what the product serves today, and compares it with what earlier releases served. The tests of the manual
//! (`shop-docs`) generate their reference pages from the same lists.

pub mod checkout;
pub mod help;
pub mod release;
pub mod schema;
pub mod source;
pub mod surface;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod with_binaries;

/// What is served, as sorted lines of one fact each.
pub type Lines = std::collections::BTreeSet<String>;
