//! Another shop of the same installation.

use crate::arbiter::Operation;
use shop_api::spec::MaintenanceWindow;

/// What the order of upgrades asks about a shop. It is at hand for all of them, so it is small.
#[derive(Clone, Debug)]
pub struct Peer {
    pub namespace: String,
    pub name: String,
    pub(crate) users: u64,
    pub(crate) windows: Vec<MaintenanceWindow>,
    pub(crate) version: String,
    pub(crate) upgrading_to: Option<String>,
    pub(crate) unwell_before_upgrade: bool,
    pub(crate) is_readable: bool,
    pub(crate) has_sold: bool,
    pub(crate) has_problem: bool,
    pub(crate) only_lacks_node: bool,
    /// An operation of the shop that its upgrade waits for.
    pub(crate) blocker: Option<Operation>,
}
