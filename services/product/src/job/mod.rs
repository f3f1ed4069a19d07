//! What runs beside the API.

pub mod expire_history;
pub mod import;
pub mod index;
pub mod move_content;
pub mod picture;
pub mod refresh;
pub mod seed;
pub mod sweep;
mod when_due;
pub mod work;
