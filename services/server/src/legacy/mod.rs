//! Support for shops that were created with commit baa0d5db. Its migrations and several of its API names were later
//! replaced without an upgrade path. See docs/upgrades.md.

pub mod api;
pub mod databases;
