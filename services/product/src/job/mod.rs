//! What runs beside the API.

pub mod import;
pub mod index;
pub mod picture;
pub mod refresh;
pub mod seed;
mod when_due;
pub mod work;
