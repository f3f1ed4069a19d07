//! What runs in the worker.

pub mod answer_writer;
pub mod answers;
pub mod calls;
pub mod events;
pub mod expire;
pub mod retry;
pub mod statements;
pub mod sweep;
pub mod transfer;
pub mod work;
