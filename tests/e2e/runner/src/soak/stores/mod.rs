//! `./shop soak --what stores`: customers notice nothing while each part that watches the shop first hangs and is then
//! gone, nobody hoards what it cannot deliver, and all of it works again afterwards.

mod memory;

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use super::Round;
use super::customers::under_load;
use crate::fault::Injected;
use crate::stores::Stores;
use shop_dev::screen::human;
use shop_dev::shop::demo::{NAME, NAMESPACE};
use shop_dev::shop::http;
use shop_dev::wait;

/// Two at a time. The collector runs while the stores are gone, because it has most to hoard.
const PAIRS: [[&str; 2]; 2] = [["collector", "alertmanager"], ["metrics", "logs"]];
const LOAD: &[&str] = &["--for", "1h", "--until-eof", "--rate", "10", "--users", "20"];
/// Each with the number of samples that it lasts for. A pod that hangs for longer is restarted by the kubelet.
const FAULTS: [(&str, u32); 2] = [("part-frozen", 4), ("part-killed", 8)];
const SAMPLE_INTERVAL: Duration = Duration::from_secs(15);
/// MiB of all parts together.
const BUDGET: u64 = 550;

pub(super) fn round(round: &Round<'_>) -> Result<String> {
    round
        .wait_until_settled()
        .context("the shop is not well to begin with")?;
    screen_line!();
    let mut most = 0;
    for pair in PAIRS {
        let parts = pair.join(" and ");
        let impact = under_load(round, LOAD, |_| {
            // A store is at its largest under load, and one that has just started at its smallest.
            std::thread::sleep(2 * SAMPLE_INTERVAL);
            most = most.max(footprint(round)?);
            let grown = outage(round, pair)?;
            let back = Instant::now();
            wait_until_recovered(round)?;
            Ok(vec![format!(
                "senders level off (+{grown} MiB at most), recovered in {}",
                human(back.elapsed())
            )])
        })?;
        ensure!(impact.failed == 0, "{} requests failed without {parts}", impact.failed);
        screen_line!(
            " {parts:<27} no request failed, longest pause {:.1} s, {}",
            impact.pause,
            impact.what
        );
        most = most.max(footprint(round)?);
    }
    ensure!(
        most < BUDGET,
        "collector and stores take {most} MiB; {BUDGET} are allowed"
    );
    Ok(format!("collector and stores take at most {most} of {BUDGET} MiB"))
}

/// Returns by how many MiB a sender still grew towards the end.
fn outage(round: &Round<'_>, pair: [&str; 2]) -> Result<u64> {
    let parts = pair.join(",");
    let senders = format!(
        "app.kubernetes.io/component in (gateway,service,observability),\
         app.kubernetes.io/name notin (metrics,logs,alertmanager,{parts})"
    );
    let (before, mut samples, mut faults) = (restarts(round, &senders)?, Vec::new(), Vec::new());
    for (fault, count) in FAULTS {
        faults.push(Injected::new(round.place, fault, &pair, &round.log)?);
        for _ in 0..count {
            std::thread::sleep(SAMPLE_INTERVAL);
            let sample = patiently("memory is measured", || memory::of(&round.kube, &senders))?;
            round.note(&format!("{fault} {parts}: {sample:?}"))?;
            samples.push(sample);
        }
    }
    faults.into_iter().try_for_each(Injected::undo)?;
    let after = restarts(round, &senders)?;
    ensure!(
        after == before,
        "pods restarted without {parts}: before {before}, now {after}"
    );
    memory::levels_off(&samples).with_context(|| format!("memory grows without {parts}"))
}

fn restarts(round: &Round<'_>, labels: &str) -> Result<String> {
    let labels = format!("app.kubernetes.io/instance={NAME},{labels}");
    let counts = "jsonpath={range .items[*]}{.metadata.name}={.status.containerStatuses[*].restartCount} {end}";
    round
        .kube
        .run(&["-n", NAMESPACE, "get", "pods", "-l", &labels, "-o", counts])
}

/// Samples and spans of now arrive, and Alertmanager answers.
fn wait_until_recovered(round: &Round<'_>) -> Result<()> {
    round.wait_until_settled()?;
    let now = jiff::Timestamp::now();
    patiently("the stores work again", || {
        let Stores {
            metrics,
            logs,
            alertmanager,
        } = Stores::find(&round.kube)?;
        let ask = |url: String| http::get(&url, &[])?.ok(&url);
        let samples = ask(format!(
            "{metrics}/api/v1/query?query=timestamp(pg_up)%3E{}",
            now.as_second()
        ))?;
        ensure!(samples["data"]["result"][0].is_object(), "no new samples");
        for service in ["gateway", "order"] {
            let span = ask(format!(
                "{logs}/select/logsql/query?query=signal:span+service:{service}&start={now}&limit=1"
            ))?;
            ensure!(span.is_object(), "no new spans of {service}");
        }
        ask(format!("{alertmanager}/api/v2/status")).map(drop)
    })
}

fn footprint(round: &Round<'_>) -> Result<u64> {
    patiently("the memory of all parts", || {
        let memory = memory::of(&round.kube, "app.kubernetes.io/component=observability")?;
        ensure!(memory.len() == PAIRS.as_flattened().len(), "only {memory:?}");
        round.note(&format!("MiB: {memory:?}"))?;
        Ok(memory.values().sum())
    })
}

fn patiently<T>(what: &str, attempt: impl FnMut() -> Result<T>) -> Result<T> {
    wait::until_ok(what, Duration::from_secs(180), Duration::from_secs(3), attempt)
}
