//! A database moves to new servers. The operator runs both sets and a mover, which does all work on the data; when that
//! reports the end, the operator removes the set that does not serve. See docs/decisions/moves.md.

mod layout;
mod mover;
mod provenance;
mod retire;
#[cfg(test)]
mod tests;

use super::{Database, NAME, Postgres, backup, health};
use crate::health::State;
use crate::object::{Plan, Waiting};
use crate::observed::Observed;
use crate::operation::{Operation, Stage};
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::ConfigMap;
pub(super) use layout::Wish;
pub use layout::image_name;
pub(super) use mover::objects;
use shop_api::moves::{MoveStatus, ORDER_FILE, Order, Phase, REPORT_FILE, Report};

/// The name of its image, and the end of its label.
pub const MOVER: &str = "mover";
const REHEARSAL: &str = "a rehearsal";
/// Bytes. With less, WAL alone would fill it.
const LEAST_VOLUME: u64 = 512 << 20;

#[derive(Clone, Debug, PartialEq)]
pub struct Move {
    /// The servers that do not serve.
    pub other: Database,
    pub report: Report,
    pub undo: bool,
    /// The servers with the higher indexes start on volumes of an earlier ShopDeployment.
    pub is_adopted: bool,
    pub is_rehearsal: bool,
    pub image: String,
}

/// A move that has not begun.
#[derive(Clone, Debug, PartialEq)]
pub struct Pending {
    /// Waiting does not help.
    pub is_refused: bool,
    pub why: String,
}

/// The ConfigMap of a move.
#[derive(Clone, Debug, PartialEq)]
pub struct Journal {
    pub order: Order,
    pub report: Option<Report>,
}

impl Journal {
    pub fn read(found: &ConfigMap) -> Option<Self> {
        let files = found.data.as_ref()?;
        let order: Order = serde_json::from_str(files.get(ORDER_FILE)?).ok()?;
        let report = files
            .get(REPORT_FILE)
            .and_then(|it| serde_json::from_str::<Report>(it).ok());
        Some(Self {
            report: report.filter(|it| it.id == order.to.first),
            order,
        })
    }

    fn has_ended(&self) -> bool {
        self.report.as_ref().is_some_and(|it| it.status.phase.has_ended())
    }
}

impl Move {
    pub fn has_ended(&self) -> bool {
        self.report.status.phase.has_ended()
    }

    fn is_other_ready(&self, shop: &ValidatedShop, seen: &Observed) -> bool {
        health::health(&Postgres::of(&self.other).shards_of(shop, &self.other), seen).state == State::Ready
    }

    /// These servers will never serve, and their backups would never expire.
    pub fn is_rehearsal_copy(&self, serving: &Database, servers: &Database) -> bool {
        servers.first > serving.first && self.change(serving) == REHEARSAL
    }

    /// The former servers and the new ones.
    fn sides<'a>(&'a self, serving: &'a Database) -> [&'a Database; 2] {
        if self.report.status.is_switched {
            [&self.other, serving]
        } else {
            [serving, &self.other]
        }
    }

    fn change(&self, serving: &Database) -> String {
        let words = |it: &Database| {
            let class = it.storage.class_name.as_deref().unwrap_or("default");
            [
                it.shards.to_string(),
                it.version.to_string(),
                class.into(),
                it.storage.size.to_string(),
                it.revision.to_string(),
            ]
        };
        let [from, to] = self.sides(serving).map(words);
        let all = ["shards", "version", "class", "size", "revision"]
            .iter()
            .zip(from.iter().zip(&to));
        let changed = all
            .filter(|(_, (from, to))| from != to)
            .map(|(what, (from, to))| format!("{what} {from} → {to}"));
        Some(Vec::from_iter(changed).join(", "))
            .filter(|it| !it.is_empty())
            .unwrap_or(REHEARSAL.into())
    }
}

/// What the cutover waits for. Undoing a move is the way out of every other wait, so only an explicit hold delays it.
fn hold(shop: &ValidatedShop, moving: &Move, seen: &Observed) -> Option<String> {
    let new = Postgres::of(&moving.other).shards_of(shop, &moving.other);
    let blocker = shop.blocker_of(&Operation::of_database(Stage::Cutover, &moving.other.name));
    Some(match () {
        () if moving.is_rehearsal => "nothing: this is a rehearsal".into(),
        () if shop.spec.postgres.moves.as_ref().is_some_and(|it| it.hold) => {
            "spec.postgres.moves.hold to be taken out".into()
        }
        () if moving.undo => return None,
        () if shop.next_window.is_some() => format!("the maintenance window of {}", shop.next_window.as_ref()?),
        () if blocker.is_some() => format!(
            "{}; if the upgrade has a schema migration, undo the move and start it again afterwards",
            blocker?
        ),
        () if !moving.is_other_ready(shop, seen) => "the new servers, with their standbys and poolers".into(),
        () => new.iter().find_map(|it| backup::lacking_backup(it, seen))?,
    })
}

pub fn in_progress(databases: &[Database]) -> Vec<Operation> {
    let of = |it: &Database| Operation::of_move(&it.name, &it.moving.as_ref()?.report.status);
    databases.iter().filter_map(of).collect()
}

/// The databases whose move would create its first objects with this plan.
pub fn starting(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let starts =
        |it: &&Database| it.moving.as_ref().is_some_and(|it| !it.is_adopted) && !seen.moves.contains_key(&it.name);
    let databases = shop.datastores.databases.iter().filter(starts);
    databases.map(|it| it.name.clone()).collect()
}

/// A database whose servers that do not serve could miss a change.
pub fn with_unwell_side<'a>(shop: &'a ValidatedShop, seen: &Observed) -> Option<&'a str> {
    let mut all = shop.datastores.databases.iter().filter_map(|it| it.moving.as_deref());
    Some(
        &all.find(|it| !it.has_ended() && !it.is_other_ready(shop, seen))?
            .other
            .name,
    )
}

/// Comes after the components, whose objects it reads.
pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    for database in shop.datastores.databases.iter().filter(|_| !shop.suspend) {
        let reason = match (&database.pending, database.moving.as_deref()) {
            (Some(it), _) => format!("the move has not begun: {}", it.why),
            (_, Some(it)) if it.has_ended() => retire::retire(shop, &it.other, seen, plan),
            // For a day there is only the way back.
            (_, Some(it)) if it.report.status.phase == Phase::Switched && !it.report.status.is_stuck && !it.undo => {
                continue;
            }
            (_, Some(it)) => {
                let verb = if it.undo {
                    "the move is being rolled back"
                } else {
                    "moving"
                };
                format!("{verb} ({}): {}", it.change(database), message(it))
            }
            (None, None) => continue,
        };
        plan.waiting.push(Waiting {
            component: database.component(),
            reason,
        });
    }
}

fn message(moving: &Move) -> &str {
    Some(&*moving.report.status.message)
        .filter(|it| !it.is_empty())
        .unwrap_or("its mover has not reported yet")
}

/// For whoever asks what an edit would do.
pub fn announcements(shop: &ValidatedShop) -> impl Iterator<Item = String> {
    shop.datastores.databases.iter().filter_map(|database| {
        let words = match (
            &database.pending,
            database.moving.as_deref().filter(|it| !it.has_ended()),
        ) {
            (Some(it), _) => format!("does not move now: {}", it.why),
            (_, Some(it)) if it.undo => format!("returns to its old servers, which undoes {}", it.change(database)),
            (_, it) => format!(
                "moves to new servers ({}), and the old ones are deleted afterwards; the cost shown is for the current \
                 servers",
                it?.change(database)
            ),
        };
        Some(format!("{} {words}", database.name))
    })
}

/// Why a move that the spec asks for cannot be.
pub fn refusal(shop: &ValidatedShop) -> Option<String> {
    shop.datastores.databases.iter().find_map(|database| {
        let it = database.pending.as_ref().filter(|it| it.is_refused)?;
        Some(format!("{} cannot move: {}", database.name, it.why))
    })
}

/// One that has ended stays as it was told `before`.
pub fn status(shop: &ValidatedShop, before: &[MoveStatus]) -> Vec<MoveStatus> {
    let of = |database: &Database| {
        let before = before.iter().find(|it| it.database == database.name);
        let ended = before.filter(|it| it.phase.has_ended()).cloned();
        let Some(it) = &database.moving else {
            // Its servers may be gone before its end was told.
            let phase = if before?.is_switched {
                Phase::Completed
            } else {
                Phase::Cancelled
            };
            return Some(MoveStatus {
                phase,
                is_stuck: false,
                ..before?.clone()
            });
        };
        // Backups are kept by index, so none is used twice.
        let indexes = it.sides(database)[1].layout().indexes();
        let now = || MoveStatus {
            database: database.name.clone(),
            change: it.change(database),
            message: message(it).into(),
            is_stuck: !shop.suspend
                && (it.report.status.is_stuck
                    || it.report.status.message.is_empty()
                    || message(it).contains(backup::FAILS)),
            next_index: if it.has_ended() { indexes.end } else { indexes.start },
            ..it.report.status.clone()
        };
        Some(ended.filter(|it| it.next_index == indexes.end).unwrap_or_else(now))
    };
    shop.datastores.databases.iter().filter_map(of).collect()
}
