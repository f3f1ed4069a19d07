//! Which servers a database has, and whether its spec asks for others. Two layouts side by side are a move, from the lower
//! indexes to the higher. It is undone whenever the former servers are all that the spec asks for.

use crate::arbiter::{Operation, Stage};
use crate::component::postgres::settings::{self, image_name};
use crate::component::postgres::{ShardId, names, sentinel, size};
use crate::datastore::postgres::Database;
use crate::datastore::postgres::moves::{MOVER, Move, Pending};
use crate::shop::{Bytes, Storage};
use crate::transfer::Subject;
use crate::validation::{Context, Problems, Shape, immutable};
use shop_api::moves::Layout;
use shop_api::spec;
use shop_contract::database::ORDERS;
use std::collections::{BTreeMap, BTreeSet};

/// Of the number of shards in one move: each server has room for only so many streams.
const LARGEST_FACTOR: u16 = 4;

/// What is written of a database. What is left out stays as it is.
#[derive(Clone, Copy)]
pub struct Wish<'a> {
    pub context: &'a Context<'a>,
    pub name: &'a str,
    pub shards: Option<u16>,
    pub size: Option<Bytes>,
    pub spec: &'a spec::Database,
}

/// A field below the database, what it is, and what is written.
type Difference = (&'static str, String, String);

/// Validates `spec.postgres`, and finds the servers on which each database runs.
pub(crate) fn databases(context: &Context, problems: &mut Problems) -> Vec<Database> {
    let postgres = &context.spec.postgres;
    let mut databases = Vec::from_iter(postgres.databases().map(|(name, spec)| {
        let field = |part| format!("spec.postgres.{name}.{part}");
        let shards = postgres.shards_of(name);
        let shards = shards.map(|it| problems.between(&field("shards"), Some(it), it, (1, size::most_shards(name))));
        let wish = Wish {
            context,
            name,
            shards,
            size: problems.bytes(&field("storage.size"), spec.storage.size.as_ref()),
            spec,
        };
        let new = size::size(context, name, shards);
        wish.resolve((new.shards, new.storage), problems, |layout, storage, problems| {
            let size = size::size(context, name, Some(layout.shards));
            let storage = wish.for_restored_shards(layout, storage, size.storage);
            settings::database(context, name, spec, layout, storage, size, problems)
        })
    }));
    sentinel::validate(&context.spec.policies.failover, &mut databases, problems);
    databases
}

impl Wish<'_> {
    /// The database that serves. `new` is what a new one has unless that is written, and `build` fills in the rest.
    pub fn resolve(
        &self,
        new: (u16, Bytes),
        problems: &mut Problems,
        build: impl Fn(Layout, Storage, &mut Problems) -> Database,
    ) -> Database {
        let (mut layouts, foreign) = self.own_layouts();
        let Some(last) = layouts.pop_last() else {
            let storage = Storage {
                size: self.size.unwrap_or(new.1),
                class_name: self.spec.storage.class_name.clone(),
            };
            let layout = self.applied_to(Layout::original(new.0));
            if let Some(rule) = self.lacking_image(layout.version) {
                problems.add(self.field("version"), layout.version, rule);
            }
            return build(layout, storage, problems);
        };
        let (from, to) = match layouts.pop_last() {
            Some(from) => (from, last),
            None => match foreign.map_or_else(|| self.begin(last, problems), |it| Err(Some(it))) {
                Ok(to) => (last, to),
                Err(pending) => {
                    return Database {
                        pending,
                        ..build(last, self.storage(last, last, true, new.1), problems)
                    };
                }
            },
        };
        let report = self.context.shape.moves.get(self.name).and_then(|it| it.report.clone());
        let report = report.filter(|it| it.id == to.first).unwrap_or_default();
        let (has_ended, is_switched) = (report.status.phase.has_ended(), report.status.is_switched);
        let fits = |layout| self.differences(layout).is_empty();
        let sizes = self.volume(from).zip(self.volume(to));
        let only_shrinks = Layout {
            first: to.first,
            ..from
        } == to
            && sizes.is_some_and(|(from, to)| to.size < from.size);
        // Also while its StatefulSet is away, smaller volumes are asked for.
        let shrinks = self
            .size
            .filter(|_| only_shrinks || !self.is_size_reverted())
            .zip(self.volume(from))
            .is_some_and(|(size, it)| size < it.size);
        let stays = if has_ended {
            !is_switched
        } else {
            fits(from) && !(shrinks && fits(to))
        };
        if !has_ended && !stays {
            for (field, is, written) in self.differences(to) {
                let rule = format!(
                    "{} is moving to {is}: wait until the move has finished, or revert the edit that started it",
                    self.name
                );
                problems.add(self.field(field), written, rule);
            }
        }
        let [former, next] =
            [(from, stays), (to, !stays)].map(|(it, is_wanted)| (it, self.storage(it, from, is_wanted, new.1)));
        let (serving, other) = if is_switched { (next, former) } else { (former, next) };
        let is_rehearsal = stays && !is_switched && self.is_rehearsed();
        let other = build(other.0, other.1, &mut Problems::default());
        let moving = Move {
            other,
            report,
            undo: stays && !is_rehearsal,
            is_adopted: self.is_adopted(to),
            is_rehearsal,
            image: self.context.image(None, MOVER),
        };
        Database {
            moving: Some(Box::new(moving)),
            ..build(serving.0, serving.1, problems)
        }
    }

    /// The layout to move to, or why there is none.
    fn begin(&self, from: Layout, problems: &mut Problems) -> Result<Layout, Option<Pending>> {
        let differences = self.differences(from);
        if differences.is_empty() {
            if let Some((size, current)) = self.smaller_size(from) {
                let why = format!(
                    "{} is back at {size}, which it was before the volumes were expanded to {current}: set it to \
                     {current}, or change {} as well to move the data to smaller volumes",
                    self.field("storage.size"),
                    self.field("revision")
                );
                return Err(Some(Pending { is_refused: true, why }));
            }
            if !self.is_rehearsed() {
                return Err(None);
            }
        }
        let status = self.context.status;
        let has_servers = self
            .scopes(from)
            .any(|it| self.context.shape.stateful_sets.contains_key(&it));
        if !has_servers && !status.is_some_and(|it| it.has_sold()) {
            for (field, is, written) in differences {
                problems.add(
                    self.field(field),
                    written,
                    immutable(is).replace("after creation", "before the shop runs"),
                );
            }
            return Err(None);
        }
        let earlier = status
            .into_iter()
            .flat_map(|it| &it.moves)
            .filter(|it| it.database == self.name);
        let first = earlier.map(|it| it.next_index).fold(from.indexes().end, u16::max);
        let to = Layout {
            first,
            ..self.applied_to(from)
        };
        let refusal = self.refusal(from, to);
        let is_refused = refusal.is_some();
        match refusal.or(self.delay(from).map(|it| format!("it starts {it}"))) {
            Some(why) => Err(Some(Pending { is_refused, why })),
            None => Ok(to),
        }
    }

    fn refusal(&self, from: Layout, to: Layout) -> Option<String> {
        let (least, most) = (
            from.shards.div_ceil(LARGEST_FACTOR),
            from.shards.saturating_mul(LARGEST_FACTOR),
        );
        if !(least..=most).contains(&to.shards) {
            return Some(format!(
                "a single move can reshard from {} shards to between {least} and {most}",
                from.shards
            ));
        }
        if !self.spec.replication_slots.is_empty() {
            return Some(format!(
                "the consumers of {} would not follow it to the new servers: revert this edit, remove the slots, which \
                 discards their unread changes, and then repeat the edit; see docs/replication-slots.md",
                self.field("replicationSlots")
            ));
        }
        let prefix = format!("{}-{}-", self.context.shop, self.name);
        let is_stray = |set: &&String| set.starts_with(&prefix) && self.scopes(from).all(|it| it != **set);
        if let Some(set) = self.context.shape.claims.keys().find(is_stray) {
            return Some(format!(
                "the volumes of {set} are left from an earlier shop: delete them first"
            ));
        }
        let bytes: u64 = self
            .scopes(from)
            .filter_map(|it| *self.context.shape.bytes.get(&it)?)
            .sum();
        let needed = Bytes(
            (2 * bytes / u64::from(to.shards.max(1)))
                .max(super::LEAST_VOLUME)
                .next_multiple_of(256 << 20),
        );
        if self.storage(to, from, true, needed).size < needed {
            return Some(format!(
                "{} must be at least {needed}: twice the data, and room for WAL",
                self.field("storage.size")
            ));
        }
        let lacks_mover = self.context.image(None, MOVER).is_empty();
        self.lacking_image(to.version)
            .or(lacks_mover.then(|| format!("needs images.{MOVER} in the operator's chart")))
    }

    fn delay(&self, from: Layout) -> Option<String> {
        let Context {
            status, spec, shape, ..
        } = self.context;
        let blocker = || {
            let running = self.context.operations();
            let other = Operation::of_database(Stage::Copy, self.name).blocker(&running)?;
            Some(format!("after {other}"))
        };
        if !spec.suspend && status.is_none() {
            return blocker();
        }
        if spec.suspend || !status.is_some_and(|it| it.has_sold()) {
            return Some("when the shop accepts orders".into());
        }
        // An optional database has no tables before its transfer, and the transfer would wait for the move.
        let has_begun = |it: Subject| {
            status
                .and_then(|status| it.in_status(status))
                .is_some_and(|it| it.has_begun())
        };
        if shape.is_being_added(self.name) || !Subject::of_database(self.name).is_none_or(has_begun) {
            return Some("when the database is in use".into());
        }

        let is_measured = shape.is_asked && self.scopes(from).all(|it| shape.bytes.get(&it) != Some(&None));
        blocker().or((!is_measured).then(|| "when all primaries answer".into()))
    }

    fn lacking_image(&self, version: u16) -> Option<String> {
        let name = image_name(version);
        let image = self.context.image(self.context.spec.postgres.image.as_ref(), &name);
        image
            .is_empty()
            .then(|| format!("needs images.{name} in the operator's chart"))
    }

    fn is_rehearsed(&self) -> bool {
        let mut drills = self.context.status.into_iter().flat_map(|it| &it.drills);
        drills.any(|it| it.moves.as_deref() == Some(self.name))
    }

    fn field(&self, part: &str) -> String {
        format!("spec.postgres.{}.{part}", self.name)
    }

    fn applied_to(&self, layout: Layout) -> Layout {
        Layout {
            first: layout.first,
            shards: self.shards.unwrap_or(layout.shards),
            version: self.spec.version.unwrap_or(layout.version),
            revision: self.spec.revision.unwrap_or(layout.revision),
        }
    }

    fn differences(&self, layout: Layout) -> Vec<Difference> {
        let wanted = self.applied_to(layout);
        let numbers = [
            ("shards", layout.shards, wanted.shards),
            ("version", layout.version, wanted.version),
            ("revision", layout.revision, wanted.revision),
        ];
        let numbers = numbers.into_iter().filter(|(_, is, written)| is != written);
        let mut all = Vec::from_iter(numbers.map(|(field, is, written)| (field, is.to_string(), written.to_string())));
        let Some(volume) = self.volume(layout) else { return all };
        let smaller = self.smaller_size(layout).filter(|_| !self.is_size_reverted());
        all.extend(smaller.map(|(size, current)| ("storage.size", current.to_string(), size.to_string())));
        // Only claims tell which class was the default.
        let claimed = |scope| self.context.shape.claims.get(&scope)?.volume.clone()?.class_name;
        let class = volume.class_name.or_else(|| self.scopes(layout).find_map(claimed));
        let other = self
            .spec
            .storage
            .class_name
            .clone()
            .filter(|it| Some(it) != class.as_ref());
        all.extend(other.map(|it| {
            (
                "storage.className",
                class.unwrap_or("the cluster's default class".into()),
                it,
            )
        }));
        all
    }

    pub(super) fn scopes(&self, layout: Layout) -> impl Iterator<Item = String> {
        layout.indexes().map(|index| {
            names::scope(
                self.context.shop,
                &ShardId {
                    database: self.name.into(),
                    index,
                },
            )
        })
    }

    /// By StatefulSets, claims and the order of a move that is under way.
    pub(super) fn layouts(&self, ignored: &[Layout]) -> BTreeSet<Layout> {
        let (shape, prefix) = (self.context.shape, format!("{}-{}-", self.context.shop, self.name));
        let own = |all: &BTreeMap<String, Shape>| {
            let found = all
                .iter()
                .filter_map(|(set, it)| Some((set.strip_prefix(&prefix)?.parse::<u16>().ok()?, it.layout)));
            Vec::from_iter(found)
        };
        let (sets, mut claims) = (own(&shape.stateful_sets), own(&shape.claims));
        claims.retain(|(_, layout)| layout.is_none_or(|it| !ignored.contains(&it)));
        // The first claims of a restored shop may be from before it was given all of its shards.
        claims.sort_by_key(|(_, layout)| layout.map(|it| it.shards));
        let told = claims.iter().chain(&sets).filter_map(|(_, layout)| *layout);
        let ordered = shape.moves.get(self.name).filter(|it| !it.has_ended());
        let all = told.chain(ordered.into_iter().flat_map(|it| [it.order.from, it.order.to]));
        let mut layouts = BTreeMap::from_iter(all.map(|it| (it.first, it)));
        let original = |all: &[(u16, Option<Layout>)]| {
            let untold = all
                .iter()
                .filter(|(index, _)| !layouts.values().any(|it| it.indexes().contains(index)));
            untold.map(|(index, _)| index.saturating_add(1)).max()
        };
        // Customers are where the map says; claims may be left from an earlier shop with more shards.
        let mapped = shape.mapped_shards.filter(|_| self.name == ORDERS);
        if let Some(shards) = original(&sets).max(mapped.or(original(&claims))) {
            let room = layouts.keys().next().copied().unwrap_or(u16::MAX);
            layouts.entry(0).or_insert(Layout::original(shards.min(room)));
        }
        if let (Some(original), Some(shards)) = (layouts.get_mut(&0), self.restored_shards()) {
            original.shards = shards;
        }
        layouts.into_values().collect()
    }

    fn restored_shards(&self) -> Option<u16> {
        self.context.shape.floors.get(self.name)?.restored_shards
    }

    /// Shards that are added for a restore get volumes for their own share of the data.
    fn for_restored_shards(&self, layout: Layout, mut storage: Storage, sized: Bytes) -> Storage {
        let shape = self.context.shape;
        let is_incomplete = self.scopes(layout).any(|it| shape.volume(&it).is_none());
        let is_restoring = self.restored_shards().is_some() && layout.first == 0 && shape.mapped_shards.is_none();
        if is_restoring && is_incomplete && self.size.is_none() {
            storage.size = storage.size.min(sized);
        }
        storage
    }
}
