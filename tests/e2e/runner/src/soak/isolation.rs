//! `./shop soak --what isolation`: while NetworkPolicies are enforced customers buy, no part of the shop is refused what it
//! tries, and every other connection between two parts is. Whoever listens between the pods reads nothing.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::Round;
use super::customers::under_load;
use crate::fault::{self, Injected};
use shop_dev::choice;

const LOAD: &[&str] = &["--for", "1h", "--until-eof", "--rate", "5", "--users", "5"];
/// Until every pod was scraped, and asked by the operator.
const ALL_HAVE_CALLED: Duration = Duration::from_secs(60);

/// Lasts until it is dropped.
pub(super) fn enforce(round: &Round<'_>) -> Result<Injected> {
    Injected::new(round.place, "policies-enforced", &[], &round.log)
}

pub(super) fn round(round: &Round<'_>) -> Result<String> {
    round.wait_until_settled()?;
    let enforced = enforce(round)?;
    let mut captured = String::new();
    under_load(round, LOAD, |_| {
        captured = script(round, "capture.py", &[])?;
        std::thread::sleep(if round.is_check {
            Duration::ZERO
        } else {
            ALL_HAVE_CALLED
        });
        Ok(vec!["policies came into force".into()])
    })?;
    let probed = script(round, "policies.py", &["probe"])?;
    enforced.undo()?;
    Ok(format!("{probed}; {captured}"))
}

fn script(round: &Round<'_>, name: &str, args: &[&str]) -> Result<String> {
    let mut python = Command::new("python3");
    python
        .arg("-B")
        .arg(round.place.checkout.join("tests/e2e/network").join(name));
    python.args(args).envs(fault::environment(round.place));
    python.env("HOST_ADDRESS", choice::family(round.place).host());
    let ended = python.output().context("cannot start python3")?;
    ensure!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
    Ok(String::from_utf8_lossy(&ended.stdout).trim().to_owned())
}
