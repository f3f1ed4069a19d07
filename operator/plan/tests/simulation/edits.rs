//! Edits of the spec. Each sets one field and returns the edit that reverts it.

use shop_api::ShopDeploymentSpec;
use shop_api::spec::{Count, Database, Quantity};
use shop_contract::database::{ANALYTICS, CATALOG, CONTENT, INVENTORY, ORDERS};
use std::mem::replace;

/// The first field of an edit of one database is the name of the database. `None` removes the field.
#[derive(Clone, Debug)]
pub enum Edit {
    Shards(Option<u16>),
    ContentShards(Option<u16>),
    Revision(&'static str, Option<u16>),
    Size(&'static str, Option<String>),
    Replicas(&'static str, Option<u16>),
    Memory(&'static str, Option<String>),
    Audience(Option<Count>),
    Hold(bool),
    UndoWindow(Option<String>),
    RestoreTo(Option<String>),
    Suspend(bool),
}

/// Adds the section of an optional database if the spec lacks it.
pub fn section<'a>(spec: &'a mut ShopDeploymentSpec, database: &str) -> &'a mut Database {
    match database {
        CATALOG => &mut spec.postgres.catalog,
        INVENTORY => &mut spec.postgres.inventory.get_or_insert_default().database,
        CONTENT => &mut spec.postgres.content.get_or_insert_default().database,
        ANALYTICS => spec.postgres.analytics.get_or_insert_default(),
        ORDERS => &mut spec.postgres.orders.database,
        _ => &mut spec.postgres.payments,
    }
}

pub fn holds_moves(spec: &ShopDeploymentSpec) -> bool {
    spec.postgres.moves.as_ref().is_some_and(|moves| moves.hold)
}

impl Edit {
    pub fn apply(self, spec: &mut ShopDeploymentSpec) -> Self {
        let quantity = |field: &mut Option<Quantity>, new: Option<String>| Some(replace(field, new.map(Quantity))?.0);
        match self {
            Self::Shards(new) => Self::Shards(replace(&mut spec.postgres.orders.shards, new)),
            Self::ContentShards(new) => {
                Self::ContentShards(replace(&mut spec.postgres.content.get_or_insert_default().shards, new))
            }
            Self::Revision(it, new) => Self::Revision(it, replace(&mut section(spec, it).revision, new)),
            Self::Size(it, new) => Self::Size(it, quantity(&mut section(spec, it).storage.size, new)),
            Self::Replicas(it, new) => Self::Replicas(it, replace(&mut section(spec, it).replicas, new)),
            Self::Memory(it, new) => Self::Memory(it, quantity(&mut section(spec, it).resources.limits.memory, new)),
            Self::Audience(new) => Self::Audience(replace(&mut spec.audience.daily_active_users, new)),
            Self::Hold(new) => Self::Hold(replace(&mut spec.postgres.moves.get_or_insert_default().hold, new)),
            Self::UndoWindow(new) => {
                let moves = spec.postgres.moves.get_or_insert_default();
                Self::UndoWindow(replace(&mut moves.undo_window, new))
            }
            Self::RestoreTo(new) => {
                Self::RestoreTo(spec.backup.as_mut().and_then(|it| replace(&mut it.restore_to, new)))
            }
            Self::Suspend(new) => Self::Suspend(replace(&mut spec.suspend, new)),
        }
    }
}
