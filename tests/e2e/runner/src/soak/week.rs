//! Ordinary administration: customers order while one act follows another, each is undone, and the shop settles without
//! anybody's help.

use anyhow::{Context, Result, ensure};

use super::Round;
use super::customers::under_load;
use super::processors::Usage;
use crate::act::{self, Act, Admin};

/// Customers come as long as acts take. Few are enough, because what is measured is how long they wait, and two slow cores
/// are busy with the act.
const LOAD: &[&str] = &["--for", "2h", "--until-eof", "--users", "20"];

/// Seconds that a planned act may cost, unless the machine is so many percent busy meanwhile.
const PLANNED_PAUSE: u64 = 1;
const SATURATED: u64 = 80;

pub(super) fn round(round: &Round<'_>) -> Result<String> {
    let mut admin = Admin::new(round.place, &round.kube, round.seed)?;
    admin
        .wait_until_settled()
        .context("the shop is not well to begin with")?;
    let acts = acts(&mut admin, round.names)?;
    let carry_out = |_| {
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
    };
    let rate = round.rate.to_string();
    let (impact, usage) = Usage::during(|| under_load(round, &[LOAD, &["--rate", &rate]].concat(), carry_out));
    let impact = impact?;
    let busy = usage.busy_percent(impact.from, impact.pause).unwrap_or_default();
    let allowed = allowed_pause(&acts, busy);
    ensure!(
        impact.pause <= allowed as f64,
        "customers of a shard could not buy for {:.1} s, from {:.1}, during {}, with processors {busy} % busy; {allowed} s are allowed",
        impact.pause,
        impact.from,
        impact.what
    );
    let may_fail = acts.iter().any(|act| !act.is_planned);
    ensure!(impact.failed == 0 || may_fail, "no request may fail: {}", impact.line());
    Ok(format!("{}, processors {busy} % busy in that pause", impact.line()))
}

/// In seconds.
fn allowed_pause(acts: &[&Act], busy_percent: u64) -> u64 {
    let longest = acts
        .iter()
        .map(|act| act.longest_pause.as_secs())
        .max()
        .unwrap_or_default();
    if busy_percent < SATURATED && acts.iter().all(|act| act.is_planned) {
        PLANNED_PAUSE
    } else {
        longest
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_saturated_machine_excuses_more_than_a_second_of_a_planned_act() {
        let allowed = |name: &str, busy| allowed_pause(&[act::ALL.iter().find(|act| act.name == name).unwrap()], busy);
        assert_eq!([allowed("drain", 50), allowed("drain", 100)], [1, 5]);
        assert_eq!([allowed("switchover", 100), allowed("reboot", 50)], [1, 25]);
    }
}
