//! What a seed stands for: a running shop to start from, and a random list of events.

use crate::edits::Edit;
use crate::events::{Event, Pause, Step};
use crate::observe::Source;
use crate::reconcile::Interruption;
use crate::world::{DATABASES, World};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::strategy::Union;
use serde_json::json;
use shop_api::ShopDeploymentSpec;
use shop_api::spec::Count;
use shop_contract::database::{ANALYTICS, CONTENT, INVENTORY, ORDERS};
use std::sync::OnceLock;

#[derive(Clone, Copy, Debug)]
pub enum Start {
    /// 10,000 daily users, and therefore no standbys.
    Tiny,
    TinyWithStandbys,
    TinyWithStandbysWithoutBackups,
    /// 100,000 daily users, and therefore standbys that the spec does not mention.
    Small,
}

/// A scenario draws most of its events from one theme, because uniformly random events rarely build on each other.
#[derive(Clone, Copy)]
enum Theme {
    Moves,
    /// The random events begin right after a cutover.
    UndoWindow,
    Restores,
    /// The random events begin when only one shard has switched to restored data.
    InterruptedRestore,
    Sizing,
}

const KINDS: [(Start, Theme); 8] = [
    (Start::TinyWithStandbys, Theme::UndoWindow),
    (Start::Tiny, Theme::Restores),
    (Start::Small, Theme::Sizing),
    (Start::Tiny, Theme::Moves),
    (Start::TinyWithStandbys, Theme::InterruptedRestore),
    (Start::TinyWithStandbysWithoutBackups, Theme::UndoWindow),
    (Start::TinyWithStandbysWithoutBackups, Theme::Sizing),
    (Start::TinyWithStandbys, Theme::Moves),
];

fn kind(seed: u64) -> (Start, Theme) {
    KINDS[seed as usize % KINDS.len()]
}

pub fn start(seed: u64) -> Start {
    kind(seed).0
}

/// A slow world lets the planner see every intermediate state, and a fast one needs fewer reconciles.
pub fn steps_per_reconcile(seed: u64) -> u32 {
    [3, 1, 2, 3, 3][seed as usize % 5]
}

impl Start {
    /// Each shop is created once, and every scenario gets a copy of it.
    pub fn world(self) -> World {
        static WORLDS: [OnceLock<World>; 4] = [const { OnceLock::new() }; 4];
        WORLDS[self as usize]
            .get_or_init(|| World::running(self.spec()))
            .clone()
    }

    pub fn spec(self) -> ShopDeploymentSpec {
        let mut spec = ShopDeploymentSpec::default();
        // The world has no model of autoscalers, certificates, network policies or a Redis cluster.
        spec.policies.autoscaling.get_or_insert_default().enabled = Some(false);
        (spec.tls.enabled, spec.network_policy.enabled, spec.redis.shards) = (false, false, Some(1));
        spec.postgres.orders.shards = Some(1);
        let users = if matches!(self, Self::Small) { 100_000 } else { 10_000 };
        spec.audience.daily_active_users = Some(Count(users));
        if matches!(self, Self::TinyWithStandbys | Self::TinyWithStandbysWithoutBackups) {
            for database in DATABASES {
                crate::edits::section(&mut spec, database).replicas = Some(1);
            }
        }
        if !matches!(self, Self::TinyWithStandbysWithoutBackups) {
            let store = json!({"endpoint": crate::backup::ENDPOINT, "secretRef": {"name": "store"}});
            let backup = json!({"store": store, "bucket": crate::backup::BUCKET, "keySecretRef": {"name": "key"}});
            spec.backup = serde_json::from_value(backup).expect("the backup section is valid");
        }
        spec
    }
}

pub fn steps(seed: u64) -> impl Strategy<Value = Vec<Step>> {
    // Most events of a scenario concern the same database, so that they collide.
    let focus = DATABASES[seed as usize % DATABASES.len()];
    let database = || prop_oneof![5 => Just(focus), 1 => select(&DATABASES[..])].boxed();
    let theme = kind(seed).1;
    let [in_moves, in_undos, in_restores, in_sizing, in_administration] = match theme {
        Theme::Moves => [12, 3, 1, 1, 3],
        Theme::UndoWindow => [2, 12, 1, 1, 3],
        Theme::Restores => [2, 1, 12, 1, 3],
        Theme::InterruptedRestore => [1, 1, 4, 1, 8],
        Theme::Sizing => [2, 1, 1, 14, 3],
    };
    let event = prop_oneof![
            in_moves => moves(database(), focus),
            in_restores => restores(),
            in_sizing => sizing(database()),
            in_undos => undos(focus),
    in_administration => administration(),
            7 => faults(database()),
        ];
    let pause = prop_oneof![
            4 => Just(Pause::UntilQuiet),
            3 => Just(Pause::UntilSwitch),
    5 => (0..8_u32).prop_map(Pause::Reconciles),
            2 => select(&[3, 10, 25 * 60][..]).prop_map(Pause::Minutes),
        ];
    let step = (event, pause).prop_map(|(event, pause)| Step { event, pause });
    prop::collection::vec(step, 1..=14).prop_map(move |steps| [opening(theme, focus), steps].concat())
}

fn opening(theme: Theme, focus: &'static str) -> Vec<Step> {
    let step = |event, pause| Step { event, pause };
    match theme {
        Theme::UndoWindow => vec![step(Event::Edit(Edit::Revision(focus, Some(1))), Pause::UntilSwitch)],
        Theme::InterruptedRestore => vec![
            step(Event::RequestRestore, Pause::UntilQuiet),
            step(Event::ConfirmRestore, Pause::UntilSwitch),
        ],
        Theme::Moves | Theme::Restores | Theme::Sizing => Vec::new(),
    }
}

type Database = BoxedStrategy<&'static str>;

fn edit(edit: impl Strategy<Value = Edit> + 'static) -> BoxedStrategy<Event> {
    edit.prop_map(Event::Edit).boxed()
}

fn moves(database: Database, focus: &str) -> Union<BoxedStrategy<Event>> {
    let revision = (database.clone(), 1..4_u16).prop_map(|(it, number)| Edit::Revision(it, Some(number)));
    let shards = (1..4_u16).prop_map(|count| Edit::Shards(Some(count)));
    let returning = (database.clone(), 0..2_u16, any::<bool>());
    let returning =
        returning.prop_map(|(database, gap, is_slow)| Event::EarlierClaimsReturn { database, gap, is_slow });
    Union::new_weighted(vec![
        (6, edit(revision)),
        (if focus == ORDERS { 6 } else { 1 }, edit(shards)),
        (1, edit(database.prop_map(|it| Edit::Revision(it, None)))),
        (1, (0..3_usize).prop_map(Event::Revert).boxed()),
        (1, edit(Just(Edit::UndoWindow(Some("2m".into()))))),
        (2, returning.boxed()),
    ])
}

fn undos(focus: &'static str) -> impl Strategy<Value = Event> {
    prop_oneof![
        3 => Just(Event::UndoMoves),
        3 => edit(prop::bool::weighted(0.7).prop_map(Edit::Hold)),
        2 => (0..2_usize).prop_map(move |nth| Event::StandbyFails(focus, nth)),
        1 => (0..2_usize).prop_map(move |nth| Event::BackupsFail(focus, nth)),
    ]
}

fn restores() -> Union<BoxedStrategy<Event>> {
    Union::new_weighted(vec![
        (4, Just(Event::RequestRestore).boxed()),
        (5, Just(Event::ConfirmRestore).boxed()),
        (1, edit(Just(Edit::RestoreTo(None)))),
        (1, Just(Event::RecreateShop).boxed()),
    ])
}

fn sizing(database: Database) -> Union<BoxedStrategy<Event>> {
    let users = select(&[10_000, 10_000, 100_000][..]).prop_map(|users| Edit::Audience(Some(Count(users))));
    let replicas = (database.clone(), prop::option::of(0..3_u16)).prop_map(|(it, count)| Edit::Replicas(it, count));
    let size = (database.clone(), 1..7_u8).prop_map(|(it, size)| Edit::Size(it, Some(format!("{size}Gi"))));
    let memory = (database, 2..4_u8).prop_map(|(it, size)| Edit::Memory(it, Some(format!("{size}Gi"))));
    Union::new_weighted(vec![
        (5, edit(users)),
        (3, edit(replicas)),
        (3, edit(size)),
        (2, edit(memory)),
        (2, (0..3_usize).prop_map(Event::Revert).boxed()),
    ])
}

fn administration() -> impl Strategy<Value = Event> {
    const OPTIONAL: &[&str] = &[INVENTORY, CONTENT, ANALYTICS];
    prop_oneof![
        4 => subsequence(OPTIONAL, 1..=3).prop_map(Event::AddDatabases),
        1 => edit((select(OPTIONAL), 1..3_u16).prop_map(|(it, number)| Edit::Revision(it, Some(number)))),
        1 => edit((1..3_u16).prop_map(|count| Edit::ContentShards(Some(count)))),
        2 => Just(Event::RotatePasswords),
        2 => Just(Event::UpgradeOperator),
        1 => Just(Event::RollBackOperator),
        2 => edit(any::<bool>().prop_map(Edit::Suspend)),
        2 => Just(Event::RecreateShop),
        2 => Just(Event::LoseStatus),
    ]
}

pub fn faults(database: Database) -> Union<BoxedStrategy<Event>> {
    let interruption = prop_oneof![
        any::<u8>().prop_map(Interruption::FailedWrites),
        any::<u8>().prop_map(Interruption::CrashWhileApplying),
        Just(Interruption::CrashBeforeStatus),
    ];
    let source = || (select(&Source::ALL[..]), 1..8_u32);
    let shard = || (database.clone(), 0..4_usize);
    Union::new_weighted(vec![
        (3, shard().prop_map(|(it, nth)| Event::StandbyFails(it, nth)).boxed()),
        (2, shard().prop_map(|(it, nth)| Event::BackupsFail(it, nth)).boxed()),
        (1, shard().prop_map(|(it, nth)| Event::PrimaryCrashes(it, nth)).boxed()),
        (1, shard().prop_map(|(it, nth)| Event::PatroniIsSilent(it, nth)).boxed()),
        (1, (0..3_usize).prop_map(Event::LoseNode).boxed()),
        (1, (0..3_usize).prop_map(Event::DeleteNode).boxed()),
        (2, source().prop_map(|(it, times)| Event::Stale(it, times)).boxed()),
        (2, source().prop_map(|(it, times)| Event::Unknown(it, times)).boxed()),
        (3, interruption.prop_map(Event::Interrupt).boxed()),
        (1, Just(Event::RestartOperator).boxed()),
        (2, Just(Event::FaultsEnd).boxed()),
    ])
}
