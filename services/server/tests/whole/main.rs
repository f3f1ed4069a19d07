//! The one process, with all services in it.

mod collector;
mod environment;
mod fits;
mod process;
mod secrets;
mod sells;
mod shop;
mod stories;
mod traces;
