//! The sections of the spec, one file per component.

pub mod email;
pub mod external;
pub mod gateway;
pub mod kafka;
pub mod members;
pub mod observability;
pub mod pods;
pub mod postgres;
pub mod rabbitmq;
pub mod redis;
pub mod resources;
pub mod service;
pub mod storage;
pub mod storefront;
