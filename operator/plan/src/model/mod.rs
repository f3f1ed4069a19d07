//! The data that all other layers exchange: the validated shop, observations, plans and tasks, with the names and the
//! arithmetic that belong to them. Nothing here builds a Kubernetes object or advances an operation.

pub mod accepted;
pub mod arbiter;
pub mod capacity;
pub mod certificates;
pub mod contract;
pub mod datastore;
pub mod digest;
pub mod health;
pub mod inputs;
pub mod installation;
pub mod names;
pub mod object;
pub mod observed;
pub mod passwords;
pub mod peer;
pub mod pod;
pub mod quantity;
pub mod shop;
pub mod task;
pub mod template;
pub mod thresholds;
pub mod topology;
pub mod transfer;
pub mod unreadable;
pub mod validation;
pub mod volume;
