//! The commands of `./shop` that test or measure a running shop, one in each file.

pub mod bench;
pub mod browser;
pub mod fault;
pub mod fleet;
pub mod fuzz;
pub mod load;
pub mod overhead;
