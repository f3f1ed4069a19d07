//! Ordinary administration: customers order while one act follows another, each is undone, and the shop settles without
//! anybody's help.

use anyhow::{Context, Result, ensure};

use super::Round;
use super::customers::under_load;
use crate::shop::act::{self, Act, Admin};

/// Customers come as long as acts take. Few are enough, because what is measured is how long they wait, and two slow cores
/// are busy with the act.
const LOAD: &[&str] = &["--for", "2h", "--until-eof", "--rate", "5", "--users", "20"];

/// By this factor machines differ.
const SLOW_MACHINE: u64 = 4;

pub(super) fn round(round: &Round<'_>) -> Result<String> {
    let mut admin = Admin::new(round.place, &round.kube, round.seed)?;
    admin
        .wait_until_settled()
        .context("the shop is not well to begin with")?;
    let acts = acts(&mut admin, round.names)?;
    let impact = under_load(round, LOAD, |_| {
        let mut done = Vec::new();
        for act in &acts {
            round.note(&format!("{} begins", act.name))?;
            let what = admin.carry_out(act)?;
            round.note(&what)?;
            done.push(what);
        }
        admin.wait_until_settled()?;
        round.note("the shop has settled")?;
        Ok(done)
    })?;
    let allowed = acts.iter().map(|act| act.longest_pause.as_secs()).max();
    let allowed = allowed.unwrap_or_default() * if round.is_check { SLOW_MACHINE } else { 1 };
    ensure!(
        impact.pause <= allowed as f64,
        "customers of a shard could not buy for {:.1} s, from {} UTC, during {}; {allowed} s are allowed",
        impact.pause,
        impact.from,
        impact.what
    );
    let may_fail = round.is_check || acts.iter().any(|act| !act.is_planned);
    ensure!(impact.failed == 0 || may_fail, "no request may fail: {}", impact.line());
    Ok(impact.line())
}

/// Those of these names; without any, two that the seed chooses. Both are planned or neither: a loss would excuse the
/// requests that the other one failed.
fn acts(admin: &mut Admin<'_>, names: &[String]) -> Result<Vec<&'static Act>> {
    let named = |name: &String| act::ALL.iter().find(|act| act.name == name);
    let found: Option<Vec<&Act>> = if names.is_empty() {
        let first = admin.random.choose(act::ALL).context("there are no acts")?;
        let alike: Vec<&Act> = act::ALL
            .iter()
            .filter(|act| act.is_planned == first.is_planned)
            .collect();
        let second = admin.random.choose(&alike).copied();
        Some(std::iter::once(first).chain(second).collect())
    } else {
        names.iter().map(named).collect()
    };
    found.context("there is no such act")
}
