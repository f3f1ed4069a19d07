//! What can go wrong in the demo shop: sudden faults, which it gets over by itself, and lasting ones, which need a person.

mod lasting;
mod sudden;

pub use lasting::{Injected, environment, script};
pub use sudden::{SeededRandom, strike};
