//! Checks of what lies outside the compiled planner: the manifests of the crates, and the code that runs in pods.

mod arrows;
mod layers;
mod membership;
mod test_targets;
