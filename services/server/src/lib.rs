//! The one program of all built-in services, as a library: `main.rs` only starts it, and tests run a whole shop with it.

pub mod all;
pub mod legacy;
mod metrics;
pub mod program;
pub mod service;
