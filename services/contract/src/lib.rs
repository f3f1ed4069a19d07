//! What the operator and the services promise each other, in one place: both sides compile against it, so a name, a
//! port or a route cannot drift apart. Holds data and pure functions only; it opens no connection and reads no clock.

pub mod api;
pub mod barrier;
pub mod bucket;
pub mod card;
pub mod charge;
pub mod country;
pub mod currency;
pub mod database;
pub mod degradation;
pub mod edge;
pub mod env;
pub mod event;
pub mod forwarding;
pub mod gate;
pub mod gateway;
pub mod mailbox;
pub mod order_number;
pub mod policy;
pub mod port;
pub mod probe;
pub mod problem;
pub mod redact;
pub mod request_id;
pub mod search;
pub mod seed;
pub mod service;
pub mod shard_map;
pub mod stream;
mod text;
pub mod tls;
pub mod token;
