//! `./shop soak --what drills`: one drill in each round. Its verdict has to agree with what the databases say themselves, and
//! nothing of its fault may be left. See docs/drills.md.

mod cases;

use std::io::Write;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use regex::Regex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Round;
use super::customers::under_load;
use crate::act::Admin;
use crate::fault::Injected;
use cases::{Case, Meanwhile};
pub use cases::{IN_EVERY_TEST, names};
use shop_dev::cluster::Cluster;
use shop_dev::place::Place;
use shop_dev::shop::demo::{self, NAME, NAMESPACE};
use shop_dev::{command, wait};

const LOAD: &[&str] = &["--for", "30m", "--until-eof", "--users", "20"];
const ENDS_WITHIN: Duration = Duration::from_secs(600);
/// After an accident, far less than its fault would last.
const RESTORED_WITHIN: Duration = Duration::from_secs(60);
const RUNS: &str = "drill-runs.jsonl";

#[derive(Serialize, Deserialize)]
struct Kept {
    case: String,
    /// The shop's release.
    version: String,
    /// As the drill's status has it.
    run: Value,
}

fn version(place: &Place) -> Result<String> {
    let shop = demo::get(&Cluster::kube(place)?)?.context("there is no demo shop")?;
    Ok(shop["status"]["version"].as_str().unwrap_or_default().to_owned())
}

/// Each case with its runs of this release.
fn runs(place: &Place) -> Result<Vec<(&'static Case, Vec<Value>)>> {
    let (lines, version) = (
        std::fs::read_to_string(place.state().join(RUNS)).unwrap_or_default(),
        version(place)?,
    );
    let kept = Vec::from_iter(lines.lines().filter_map(|line| serde_json::from_str::<Kept>(line).ok()));
    let of = |case: &Case| {
        Vec::from_iter(
            kept.iter()
                .filter(|it| it.case == case.name && it.version == version)
                .map(|it| it.run.clone()),
        )
    };
    Ok(cases::ALL.iter().map(|case| (case, of(case))).collect())
}

pub(super) fn is_complete(place: &Place) -> Result<bool> {
    Ok(runs(place)?.iter().all(|(case, runs)| runs.len() >= case.runs))
}

pub(super) fn print(place: &Place) -> Result<()> {
    screen_line!("\ndrill                  runs  passed  recovery time in seconds: median    max");
    for (case, runs) in runs(place)?.iter().filter(|(_, runs)| !runs.is_empty()) {
        let mut times = Vec::from_iter(
            runs.iter()
                .filter_map(|run| run["measured"]["recoveryMilliseconds"].as_u64()),
        );
        times.sort();
        let [median, max] = [times.get(times.len() / 2), times.last()]
            .map(|time| time.map_or("-".into(), |time| format!("{:.1}", *time as f64 / 1e3)));
        let passed = runs.iter().filter(|run| run["verdict"] == "Passed").count();
        screen_line!("{:<22} {:>4} {passed:>7} {median:>33} {max:>6}", case.name, runs.len());
    }
    Ok(())
}

/// Of the case that has had the fewest; as a check, of each that is named.
pub(super) fn round(round: &Round<'_>) -> Result<String> {
    let mut wanted = runs(round.place)?;
    wanted.retain(|(case, runs)| match round.names {
        [] => runs.len() < case.runs,
        names => names.iter().any(|name| name == case.name),
    });
    if round.is_check {
        wanted.iter().try_for_each(|(case, _)| drill(round, case).map(drop))?;
        return Ok("one passed and matches the audit; one was deleted and reverted its fault".into());
    }
    let (case, earlier) = wanted
        .iter()
        .min_by_key(|(_, runs)| runs.len())
        .context("each drill has had its runs")?;
    let mut run = Value::Null;
    // In every other run of an action customers shop meanwhile, and their books are audited too.
    if case.runs > 1 && !earlier.len().is_multiple_of(2) {
        under_load(round, &[LOAD, &["--rate", &round.rate.to_string()]].concat(), |_| {
            run = drill(round, case)?;
            Ok(vec![case.name.into()])
        })?;
    } else {
        run = drill(round, case)?;
    }
    let told = format!(
        "{} ({}) {}",
        case.name,
        run["fault"].as_str().unwrap_or("no run"),
        outcome(&run)
    );
    let kept = Kept {
        case: case.name.into(),
        version: version(round.place)?,
        run,
    };
    writeln!(command::open_log(&round.place.state().join(RUNS))?, "{}", json!(kept))?;
    Ok(told)
}

fn outcome(run: &Value) -> String {
    let parts = [&run["verdict"], &run["message"]];
    Vec::from_iter(parts.iter().filter_map(|part| part.as_str())).join(": ")
}

/// Returns the run; null when its drill was deleted.
fn drill(round: &Round<'_>, case: &Case) -> Result<Value> {
    let mut admin = Admin::new(round.place, &round.kube, round.seed)?;
    let name = format!("soak-{}", case.name.to_lowercase());
    let component = admin.random.choose(case.components).context("it has no component")?;
    let mut spec: Value = serde_saphyr::from_str(case.spec)?;
    (spec["shop"], spec["guards"]["errorBudgetLeft"]) = (json!(NAME), json!(0));
    (spec["target"]["action"], spec["target"]["component"]) = (json!(case.action), json!(component));
    spec["ordersPerSecond"] = json!(1);
    admin.wait_until_settled()?;
    admin.spread_pods()?;
    let before = case
        .before
        .map(|fault| Injected::new(round.place, fault, &[], &round.log))
        .transpose()?;
    let metadata = json!({"name": name, "namespace": NAMESPACE});
    round.kube.apply(&[
        json!({"apiVersion": "shop-operator.io/v1alpha1", "kind": "FailoverDrill", "metadata": metadata, "spec": spec}),
    ])?;
    let run = carry_out(round, &admin, case, &name);
    round.note(&format!("{run:?}"))?;
    let checked = run.and_then(|run| {
        ensure!(
            Regex::new(case.ends)?.is_match(&outcome(&run)),
            "{}: {}, and not {}",
            case.name,
            outcome(&run),
            case.ends
        );
        audit(&admin, &name, &run).map(|()| run)
    });
    // Only the actions belong on the dashboard.
    if case.runs == 1 {
        admin.run(&["delete", "failoverdrill", &name, "--ignore-not-found"])?;
    }
    before.map(Injected::undo).transpose()?;
    admin.wait_until_settled()?;
    checked
}

fn carry_out(round: &Round<'_>, admin: &Admin<'_>, case: &Case, name: &str) -> Result<Value> {
    let annotate = |annotation: &str| {
        admin.run(&[
            "annotate",
            "--overwrite",
            "failoverdrill",
            name,
            &format!("shop-operator.io/{annotation}"),
        ])
    };
    let until = |what: &str, request: &str, has_come: &dyn Fn(&Value) -> bool| {
        wait::until_ok(what, ENDS_WITHIN, Duration::from_secs(2), || {
            let mut status = round
                .kube
                .get(NAMESPACE, "failoverdrill", name)?
                .context("it is gone")?["status"]
                .take();
            let run = status["runs"][0].clone();
            ensure!(
                status["request"].take() == request && (run["verdict"].is_string() || has_come(&run)),
                "{}",
                status["message"]
            );
            Ok(run)
        })
    };
    let has_struck = |run: &Value| {
        run["timeline"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|moment| moment["text"] == run["fault"])
    };
    // The shop may not be quite well yet after the round before.
    let (request, run) = wait::until_ok(
        "the drill begins",
        Duration::from_secs(180),
        Duration::from_secs(5),
        || {
            // A failover every minute is what the policy's guard is there to prevent.
            admin.run(&[
                "annotate",
                "endpoints",
                "-l",
                "shop-operator.io/scope",
                "shop-operator.io/failovers-",
            ])?;
            let request = format!("{:.3}", Timestamp::now());
            annotate(&format!("run={request}"))?;
            let run = until("the fault begins", &request, &has_struck)?;
            ensure!(
                has_struck(&run) || Regex::new(case.ends)?.is_match(&outcome(&run)),
                outcome(&run)
            );
            Ok((request, run))
        },
    )?;
    if case.meanwhile != Meanwhile::Nothing && case.action != "podKill" {
        let is_there = || remnants().and_then(|found| found.first().cloned().context("nothing is to be seen of it"));
        round.note(&wait::until_ok(
            "the fault is there",
            RESTORED_WITHIN,
            Duration::from_millis(300),
            is_there,
        )?)?;
    }
    match case.meanwhile {
        Meanwhile::Nothing => {}
        Meanwhile::Abort => annotate(&format!("abort={}", run["number"])).map(drop)?,
        Meanwhile::Delete => admin.run(&["delete", "failoverdrill", name]).map(drop)?,
        Meanwhile::Script(line, seconds) => {
            let words = Vec::from_iter(line.split(' '));
            let accident = Injected::new(round.place, words[0], &words[1..], &round.log)?;
            std::thread::sleep(Duration::from_secs(seconds));
            is_restored()?;
            accident.undo()?;
        }
    }
    if case.meanwhile != Meanwhile::Nothing {
        is_restored()?;
    }
    let run = match case.meanwhile {
        Meanwhile::Delete => Value::Null,
        _ => until("the drill ends", &request, &|_| false)?,
    };
    is_restored().map(|()| run)
}

fn is_restored() -> Result<()> {
    wait::until_ok(
        "the fault is taken back",
        RESTORED_WITHIN,
        Duration::from_secs(1),
        || {
            let left = remnants()?;
            ensure!(left.is_empty(), "{}", left.join(", "));
            Ok(())
        },
    )
}

/// Of a drill's fault, as this machine sees it: without the cluster's help.
fn remnants() -> Result<Vec<String>> {
    let mut script = Command::new("bash");
    script.args(["-c", include_str!("remnants.sh")]);
    Ok(command::output(&mut script)?.lines().map(str::to_owned).collect())
}

/// The report's orders are looked up by SQL, and the shop's status has to tell of the run.
fn audit(admin: &Admin<'_>, name: &str, run: &Value) -> Result<()> {
    if run["measured"].is_null() {
        return Ok(());
    }
    let report = run["report"].as_str().context("the run has no report")?;
    let report: Value =
        serde_json::from_str(&admin.run(&["get", "configmap", report, "-o", r"jsonpath={.data.report\.json}"])?)?;
    let orders = Vec::from_iter(
        report["orders"]["acknowledged"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(Value::as_str),
    );
    let count = |database: &str, rows: &str| {
        let statement = format!("select count(*) from {rows} = any('{{{}}}')", orders.join(","));
        let primaries = admin.pods("role=primary")?;
        let primaries = primaries.iter().filter_map(|pod| pod["metadata"]["name"].as_str());
        let of_each = primaries.filter(|pod| pod.starts_with(&format!("{NAME}-{database}-")));
        of_each
            .map(|pod| {
                Ok(admin
                    .run(&["exec", pod, "--", "psql", "-XAtd", database, "-c", &statement])?
                    .trim()
                    .parse::<usize>()?)
            })
            .sum::<Result<usize>>()
    };
    let there = count("orders", "orders where id")?;
    let paid = count("payments", "payments where state = 'captured' and order_id")?;
    let (told, lost, unpaid) = (&run["measured"], orders.len() - there, there.saturating_sub(paid));
    // More may have been paid since.
    let agrees = told["books"]["lostOrders"] == lost && told["books"]["unpaidOrders"].as_u64() >= Some(unpaid as u64);
    ensure!(
        there > 0 && agrees && told["acknowledgedOrders"] == orders.len(),
        "the drill says {told}; by the databases {lost} are lost and {unpaid} unpaid"
    );
    if !matches!(run["verdict"].as_str(), Some("Passed" | "Failed")) {
        return Ok(());
    }
    admin.until("the shop's status has the result", || {
        let drills = admin.shop()?["status"]["drills"].take();
        let is_it = |drill: &Value| drill["name"] == name && drill["lastRun"]["measured"] == *told;
        ensure!(drills.as_array().is_some_and(|all| all.iter().any(is_it)), "{drills}");
        Ok(())
    })
}
