//! The drills of the soak: each action, drills that have to fail, and accidents in the middle of one.

use Meanwhile::{Abort, Delete, Nothing, Script};

pub struct Case {
    pub name: &'static str,
    pub action: &'static str,
    /// The seed chooses one.
    pub components: &'static [&'static str],
    /// Merged into the drill's spec.
    pub spec: &'static str,
    /// Of tests/e2e/faults, for all of the round.
    pub before: Option<&'static str>,
    /// While the fault lasts.
    pub meanwhile: Meanwhile,
    /// A regular expression for `VERDICT: MESSAGE`.
    pub ends: &'static str,
    pub runs: usize,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Meanwhile {
    Nothing,
    Abort,
    Delete,
    /// Of tests/e2e/faults, and the seconds for which it lasts.
    Script(&'static str, u64),
}

const DATABASES: &[&str] = &["orders", "orders", "catalog", "payments"];
const ANY: &[&str] = &[
    "orders", "orders", "catalog", "payments", "gateway", "order", "redis", "rabbitmq",
];

/// A machine that is too slow for the bound makes it fail, and rightly.
const fn action(action: &'static str, components: &'static [&'static str]) -> Case {
    Case {
        name: action,
        action,
        components,
        spec: "{}",
        before: None,
        meanwhile: Nothing,
        ends: "^Passed|^Failed: ((no (checkouts|writes)|stopped after|checkouts that began|no other member)[^;]+(; )?)+$",
        runs: 10,
    }
}

const fn control(name: &'static str, spec: &'static str, ends: &'static str) -> Case {
    Case {
        name,
        spec,
        ends,
        runs: 1,
        ..action("podKill", &["orders"])
    }
}

/// The fault would last far longer than it is waited for.
const fn accident(name: &'static str, of: Case, meanwhile: Meanwhile, ends: &'static str) -> Case {
    let spec = "{target: {duration: 3m}, hypothesis: {recoveryTime: 2m}, stop: {outage: 3m}}";
    Case {
        name,
        spec,
        meanwhile,
        ends,
        runs: 1,
        ..of
    }
}

const PATIENT: &str = "{target: {duration: 5s}, hypothesis: {recoveryTime: 2m}, stop: {outage: 3m}}";
const GATEWAY_HANGS: Case = action("processHang", &["gateway"]);
const ASYNCHRONOUS: Option<&str> = Some("orders-asynchronous");

/// Without a failover, which a slow machine takes minutes to get over.
pub const IN_EVERY_TEST: [&str; 2] = ["deleted", "patient"];

#[rustfmt::skip]
pub const ALL: &[Case] = &[
    action("podKill", ANY),
    action("switchover", DATABASES),
    action("processHang", ANY),
    action("diskHang", DATABASES),
    action("slowNetwork", ANY),
    action("dependencyDown", &["redis", "rabbitmq"]),
    action("nodeCut", &["orders"]),
    action("nodeKill", &["orders"]),
    Case { before: Some("across-zones"), ..action("zoneLoss", &["orders", "catalog"]) },
    Case { components: &["gateway"], ..control("patient", PATIENT, "^Passed") },
    control("bound-too-tight", "{target: {duration: 5s}, hypothesis: {recoveryTime: 100ms}}", r"^Failed: no .*\(bound 0.1 s\)"),
    Case { components: &["gateway"], meanwhile: Script("drill-order-deleted", 0), ..control("order-deleted", "{}", "^Failed: acknowledged orders lost: 1") },
    Case { before: ASYNCHRONOUS, ..control("asynchronous-refused", "{}", "^Refused: orders-. has no synchronous standby") },
    Case { before: ASYNCHRONOUS, action: "processHang", ..control("asynchronous", "{guards: {redundancy: false}}", "^Failed: .*stopped after") },
    accident("aborted", action("nodeCut", &["orders"]), Abort, "^Aborted: somebody"),
    accident("deleted", action("slowNetwork", &["catalog"]), Delete, "^$"),
    accident("shop-edited", action("slowNetwork", &["catalog"]), Script("shop-edited", 0), "^Aborted: the shop was edited"),
    accident("runner-killed", action("nodeCut", &["orders"]), Script("drill-part-killed shop-drill", 0), "^Aborted: its runner has ended"),
    accident("injector-killed", action("diskHang", &["payments"]), Script("drill-part-killed shop-drill-injector", 0), "the fault has ended before its time"),
    accident("api-server-frozen", GATEWAY_HANGS, Script("api-server-frozen", 20), "^Aborted: its runner has lost the API server"),
    Case { name: "without-operator", meanwhile: Script("operator-scaled-to-zero", 20), runs: 1, ..action("processHang", &["orders"]) },
];

pub fn names() -> impl Iterator<Item = &'static str> {
    ALL.iter().map(|case| case.name)
}
