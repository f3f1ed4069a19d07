//! Decides when the requests of drills, load tests and end-to-end tests begin. The caller decides what a request is and
//! whether it has failed.
//!
//! In an [`open_loop`], each request begins when its [`schedule`] says so, regardless of earlier requests. In a
//! [`closed_loop`], each worker waits for the end of one request before it begins the next.

pub mod closed_loop;
pub mod latency;
pub mod open_loop;
pub mod schedule;
