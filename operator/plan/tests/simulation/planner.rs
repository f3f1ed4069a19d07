//! Everything that the simulation uses of the planner. No other file of the simulation imports `shop_plan`.

pub use shop_plan::capacity::Prices;
pub use shop_plan::component::if_healthy;
pub use shop_plan::component::postgres::ROLE_LABEL;
pub use shop_plan::datastore::postgres::backup::{POINT_NAME, Report as AgentReport};
pub use shop_plan::datastore::postgres::moves::Journal;
pub use shop_plan::datastore::postgres::{
    Contents as ReportedContents, Member, NAME as POSTGRES, Task as PostgresTask, View as PostgresView,
};
pub use shop_plan::datastore::region::{Leader, RECORD, Record, View as RegionView};
pub use shop_plan::datastore::workers::{Report as WorkerReport, Transfer};
pub use shop_plan::datastore::{DatastoreTask, View};
pub use shop_plan::decide::{self, Planned, Refused};
pub use shop_plan::inputs::Images;
pub use shop_plan::object::{Object, Wave};
pub use shop_plan::observed::{SyntheticOrder, TaskOutcome};
pub use shop_plan::passwords::{Passwords, Round, Wanted as WantedPasswords};
pub use shop_plan::report::{Outcome, Running, report};
pub use shop_plan::transfer::Subject;
pub use shop_plan::volume::claim_of;
pub use shop_plan::{Inputs, Observed, Plan, Seen, Task, accepted, names};
