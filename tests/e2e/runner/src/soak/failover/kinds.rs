//! The faults that a shop gets over by itself, and what customers may notice of each.

use Strike::{NodeCut, NodeKilled, PowerCut, Script};

pub struct Kind {
    pub name: &'static str,
    /// One after the other.
    pub strikes: &'static [Strike],
    /// Seconds in which nobody of a shard can buy, at most. No request that comes later may fail.
    pub goal: f64,
    /// Of the median pause, once it has had its runs.
    pub median_goal: f64,
    /// Seconds for which it lasts at least.
    pub lasts: u64,
    /// It also lasts until another member takes writes.
    pub fails_over: bool,
    pub checkouts_may_fail: bool,
    /// A safety is off, and the history has to be found wrong.
    pub is_control: bool,
    pub runs: usize,
}

pub enum Strike {
    /// Of tests/e2e/faults, with its arguments. In them `SHARD` is the shard's name, `REDIS` a primary of Redis, and `RABBITMQ`
    /// and `GATEWAY` are one of their pods.
    Script(&'static str),
    /// That of the member with this role.
    NodeCut(&'static str),
    NodeKilled(&'static str),
    /// Of all nodes.
    PowerCut,
}

const fn failover(name: &'static str, goal: f64, strikes: &'static [Strike]) -> Kind {
    Kind {
        name,
        strikes,
        goal,
        median_goal: goal,
        lasts: 0,
        fails_over: true,
        checkouts_may_fail: true,
        is_control: false,
        runs: 10,
    }
}

/// The primary may stay.
const fn other(name: &'static str, goal: f64, lasts: u64, strikes: &'static [Strike]) -> Kind {
    Kind {
        lasts,
        fails_over: false,
        ..failover(name, goal, strikes)
    }
}

const fn unnoticed(name: &'static str, lasts: u64, strikes: &'static [Strike]) -> Kind {
    Kind {
        checkouts_may_fail: false,
        ..other(name, 3.0, lasts, strikes)
    }
}

/// The leader lock lives for 20 s, and is looked at every 5 s.
const fn patroni_alone(name: &'static str, strikes: &'static [Strike]) -> Kind {
    Kind {
        runs: 3,
        ..failover(name, 35.0, strikes)
    }
}

const fn control(name: &'static str, strikes: &'static [Strike]) -> Kind {
    Kind {
        is_control: true,
        runs: 1,
        ..failover(name, 35.0, strikes)
    }
}

const CUT: Strike = Script("primary-cut-off SHARD both poolers standbys api");
const DELETED: Strike = Script("member-fails SHARD primary deleted");
const FROZEN: Strike = Script("member-fails SHARD primary frozen");
const OFF: Strike = Script("failover-policy-off SHARD");

/// Patroni alone would never end it, and the former primary goes on streaming to its successor.
pub const IN_EVERY_TEST: &str = "cut-from-poolers";

#[rustfmt::skip]
pub const ALL: &[Kind] = &[
    Kind { median_goal: 2.0, ..failover("primary-deleted", 3.0, &[DELETED]) },
    other("primary-killed", 3.0, 0, &[Script("member-fails SHARD primary killed")]),
    failover("primary-frozen", 8.0, &[FROZEN]),
    // Sessions go on until the promotion.
    failover("postmaster-frozen", 8.0, &[Script("member-fails SHARD primary postmaster-frozen")]),
    failover("disk-frozen", 8.0, &[Script("member-fails SHARD primary disk-frozen")]),
    failover("node-cut", 6.0, &[NodeCut("primary")]),
    failover("node-killed", 6.0, &[NodeKilled("primary")]),
    failover(IN_EVERY_TEST, 15.0, &[Script("primary-cut-off SHARD both poolers")]),
    failover("cut-but-from-api", 15.0, &[Script("primary-cut-off SHARD both poolers standbys")]),
    failover("cut-but-from-standby", 15.0, &[Script("primary-cut-off SHARD both poolers api")]),
    failover("cut-with-a-pooler", 15.0, &[Script("primary-cut-off SHARD both pooler standbys")]),
    failover("one-way-in", 15.0, &[Script("primary-cut-off SHARD in poolers standbys api")]),
    failover("one-way-out", 15.0, &[Script("primary-cut-off SHARD out poolers standbys api")]),
    other("cut-from-standbys", 6.0, 5, &[Script("primary-cut-off SHARD both standbys")]),
    unnoticed("cut-from-api", 30, &[Script("primary-cut-off SHARD both api")]),
    other("standby-frozen", 6.0, 5, &[Script("member-fails SHARD replica frozen")]),
    other("standby-node-cut", 6.0, 30, &[NodeCut("replica")]),
    other("narrow-network", 6.0, 20, &[Script("member-fails SHARD primary narrow")]),
    failover("all-primaries-deleted", 6.0, &[Script("pods-deleted role=primary")]),
    other("shard-deleted", 60.0, 0, &[Script("pods-deleted app.kubernetes.io/name=SHARD")]),
    other("hold-never-ended", 8.0, 10, &[Script("hold-never-ended SHARD")]),
    other("power-cut", 180.0, 0, &[PowerCut]),
    failover("wrong-clock", 8.0, &[Script("clock-jumps SHARD"), FROZEN]),
    failover("without-operator", 8.0, &[Script("operator-scaled-to-zero"), FROZEN]),
    unnoticed("redis-primary", 5, &[Script("pod-killed REDIS")]),
    unnoticed("rabbitmq-node", 5, &[Script("pod-killed RABBITMQ")]),
    other("gateway-pod", 3.0, 5, &[Script("pod-killed GATEWAY")]),
    unnoticed("api-server-away", 120, &[Script("api-server-away")]),
    unnoticed("api-server-frozen", 120, &[Script("api-server-frozen")]),
    Kind { runs: 3, ..failover("after-bulk-write", 8.0, &[Script("bulk-written SHARD"), FROZEN]) },
    Kind { runs: 3, ..failover("back-without-wal", 8.0, &[FROZEN, Script("wal-removed-meanwhile SHARD")]) },
    patroni_alone("without-sentinels", &[Script("sentinels-frozen SHARD"), FROZEN]),
    Kind { lasts: 40, ..patroni_alone("patroni-frozen", &[Script("member-fails SHARD primary patroni-frozen")]) },
    patroni_alone("off-primary-deleted", &[OFF, DELETED]),
    patroni_alone("off-primary-frozen", &[OFF, FROZEN]),
    patroni_alone("off-node-cut", &[OFF, NodeCut("primary")]),
    control("control-no-fence", &[CUT, Script("safety-off SHARD fence")]),
    control("control-asynchronous", &[Script("safety-off SHARD commit"), CUT]),
];

pub fn names() -> impl Iterator<Item = &'static str> {
    ALL.iter().map(|kind| kind.name)
}
