//! The primitives from which faults are built. They act on the pods of the node on which they run, and require root and
//! the node's process namespace. The injector of a FailoverDrill and the fault scripts of the tests both use them.

mod command;
pub mod network;
pub mod process;
pub mod volume;

pub use command::run;
