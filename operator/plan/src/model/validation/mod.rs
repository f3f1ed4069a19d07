//! The tools with which each section of a spec is validated.

pub(crate) mod compute;
mod edge;
mod problem;
mod sections;
pub(crate) mod service_policy;
mod shape;

use crate::arbiter::{Operation, Stage};
use crate::capacity::Demand;
use crate::inputs::Inputs;
use crate::topology::sizing::{self, Compute, Sizes, Tier};
pub(crate) use problem::immutable;
pub use problem::{Problem, Problems};
pub(crate) use sections::{Section, sections};
pub use shape::{ImmutableShape, Shape, Volume};
use shop_api::backup::Phase;
use shop_api::{ShopDeploymentSpec, ShopDeploymentStatus};
use shop_contract::service::Placement;

/// What a common node of 64 has left for one pod.
const MOST_CPU: u64 = 60_000;

/// What a check reads.
pub(crate) struct Context<'a> {
    pub shop: &'a str,
    pub spec: &'a ShopDeploymentSpec,
    pub status: Option<&'a ShopDeploymentStatus>,
    pub inputs: &'a Inputs,
    pub shape: &'a ImmutableShape,
    pub tier: Tier,
    pub sizes: Sizes,
    pub demand: Demand,
}

impl Context<'_> {
    pub fn is_encrypted(&self) -> bool {
        self.shape.is_encrypted.unwrap_or(self.spec.tls.enabled)
    }

    /// The databases that the services are given. One that is added to a running shop has to start first.
    pub fn placement(&self) -> Placement {
        let postgres = &self.spec.postgres;
        postgres.placement_with(|it| postgres.has_database(it) && !self.shape.is_being_added(it))
    }

    /// The upgrade, the restore, the transfers and the known restarts that are in progress or requested.
    pub fn operations(&self) -> Vec<Operation> {
        // A region that has lost its status still has its peer.
        let two_regions = self
            .spec
            .multi_region
            .iter()
            .map(|_| Operation::of_shop(Stage::TwoRegions));
        let Some(status) = self.status else {
            return two_regions.collect();
        };
        let point = self.spec.backup.as_ref().and_then(|it| it.restore_to.as_ref());
        let is_restoring = status.restore.as_ref().map_or(point.is_some(), |it| {
            it.phase != Phase::Done || point.is_some_and(|point| *point != it.point)
        });
        let is_upgrading = status.version != self.inputs.release() || status.upgrading_to.is_some();
        let restarts = self.shape.restarting.iter();
        let stages = [(is_upgrading, Stage::Upgrade), (is_restoring, Stage::Restore)];
        stages
            .into_iter()
            .filter(|(is_so, _)| *is_so)
            .map(|(_, stage)| Operation::of_shop(stage))
            .chain(two_regions)
            .chain(restarts.map(|database| Operation::of_database(Stage::Restart, database)))
            .chain(crate::arbiter::transfers(status))
            .collect()
    }

    /// `least`, with the CPU for the audience's peak when so many pods share the work of a part.
    pub fn for_peak(&self, part: &str, pods: u16, least: Compute) -> Compute {
        let needed = sizing::reserves_cpu(self.spec).then(|| self.demand.request(part, pods));
        Compute {
            cpu: least.cpu.max(needed.unwrap_or_default().min(MOST_CPU)),
            ..least
        }
    }

    /// Whether it is overcommitted and names no amount of data. Its volumes then have the least size.
    pub fn is_only_tried_out(&self) -> bool {
        let audience = &self.spec.audience;
        self.spec.overcommit && audience.orders_per_day.is_none() && audience.products.is_none()
    }

    /// The image the user wrote, else the one the operator was installed with.
    pub fn image(&self, written: Option<&String>, name: &str) -> String {
        written.cloned().unwrap_or_else(|| self.inputs.images.of(name))
    }
}
