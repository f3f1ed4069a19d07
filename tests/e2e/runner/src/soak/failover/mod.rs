//! `./shop soak --what failover`: one fault in each round, while customers order and a writer in each member of a shard
//! keeps a history. See docs/failover.md.

mod following;
mod history;
mod kinds;
mod table;
mod writers;

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde_json::Value;

use super::Round;
use super::customers::{Impact, under_load};
use super::processors::Usage;
use crate::act::Admin;
use crate::fault::Injected;
pub use kinds::{IN_EVERY_TEST, names};
use kinds::{Kind, Strike};
use shop_dev::cluster::address::{GATEWAY_PORT, Node, host_port};
use shop_dev::cluster::{Cluster, cgroup, network};
use shop_dev::place::Place;
use shop_dev::shop::demo::{self, NAME};
use shop_dev::verbs::node;
use shop_dev::{choice, wait};
use table::Run;
use writers::Writers;

/// Customers a second, as in a week.
pub const RATE: u16 = 5;
const LOAD: &[&str] = &["--for", "30m", "--until-eof", "--users", "20"];
/// For which a fault stays after the shop should have got over it.
const AFTERMATH: Duration = Duration::from_secs(5);
const NEVER: Duration = Duration::from_secs(90);
const RETURN: Duration = Duration::from_secs(600);
/// In one run of three a node stays away until Kubernetes has given it up and moved its pods.
const GIVEN_UP: u64 = 65;

/// What a fault is aimed at.
struct Target<'a> {
    admin: Admin<'a>,
    /// Such as `orders-0`.
    shard: String,
    /// Before the fault.
    members: Vec<Value>,
    poolers: Vec<Value>,
}

/// Whether each kind has had its runs.
pub(super) fn is_complete(place: &Place, rate: u16) -> Result<bool> {
    let runs = runs(place, rate)?;
    Ok(kinds::ALL.iter().all(|kind| count(kind, &runs) >= kind.runs))
}

pub(super) fn print(place: &Place, rate: u16) -> Result<()> {
    let missed = table::print(place, &runs(place, rate)?)?;
    ensure!(missed == 0, "{missed} goals were missed");
    Ok(())
}

fn version(place: &Place) -> Result<String> {
    let shop = demo::get(&Cluster::kube(place)?)?.context("there is no demo shop")?;
    Ok(shop["status"]["version"].as_str().unwrap_or_default().to_owned())
}

fn runs(place: &Place, rate: u16) -> Result<Vec<Run>> {
    Ok(table::runs(place, &version(place)?, rate))
}

fn count(kind: &Kind, runs: &[Run]) -> usize {
    runs.iter().filter(|run| run.fault == kind.name).count()
}

/// Of the kind that has had the fewest.
pub(super) fn round(round: &Round<'_>) -> Result<String> {
    let before = runs(round.place, round.rate)?;
    let is_wanted = |kind: &&Kind| match round.names {
        [] => count(kind, &before) < kind.runs,
        names => names.iter().any(|name| name == kind.name),
    };
    let wanted = kinds::ALL.iter().filter(is_wanted);
    let kind = wanted.min_by_key(|kind| count(kind, &before));
    let kind = kind.context("each kind has had its runs")?;
    let target = Target::choose(round)?;
    let mut run = Run {
        fault: kind.name.into(),
        version: version(round.place)?,
        rate: round.rate,
        seed: round.seed,
        ..Run::default()
    };
    let (cgroups, nodes) = (cgroup::detect()?, target.admin.nodes);
    if !round.is_check {
        Node::all(nodes).try_for_each(|node| cgroups.favour_pods(&node.handle()))?;
    }
    let outcome = measure(round, kind, target, &mut run).and_then(|()| judge(kind, &run));
    if round.is_check {
        return outcome;
    }
    // A round that has failed is kept too: the next call must not pass without it.
    run.missed = outcome.as_ref().err().map(ToString::to_string).or(run.missed);
    table::add(round.place, &run)?;
    Node::all(nodes).try_for_each(|node| cgroups.share_with_daemons(&node.handle()))?;
    let missed = run.missed.map(|why| format!("; MISSED: {why}"));
    Ok(outcome? + &missed.unwrap_or_default())
}

/// By its history.
fn judge(kind: &Kind, run: &Run) -> Result<String> {
    let Run {
        fault,
        failed_requests,
        acknowledged,
        lost,
        by_a_second_primary,
        ..
    } = run;
    let found = format!(
        "{fault}: of {acknowledged} acknowledged writes {lost} are lost, and {by_a_second_primary} were a second primary's"
    );
    if kind.is_control {
        let is_seen = *lost > 0 && *by_a_second_primary > 0;
        ensure!(is_seen, "{found}, although a safety was off: the check is blind");
        return Ok(format!("{found}, as it has to be"));
    }
    ensure!(lost + by_a_second_primary == 0, found);
    let pause = run.pause.unwrap_or(f64::INFINITY);
    Ok(format!(
        "{fault}: pause {pause:.1} s, {failed_requests} requests failed, all orders and {acknowledged} writes kept"
    ))
}

fn measure(round: &Round<'_>, kind: &Kind, mut target: Target<'_>, run: &mut Run) -> Result<()> {
    target.sql(writers::CREATE)?;
    let (gateway, mut struck) = (target.gateway(kind)?, Timestamp::now());
    let (shard, mut undone) = (target.shard.clone(), struck);
    let writers = Writers::begin(target.members.iter().map(name));
    let rate = round.rate.to_string();
    let mut impact = under_load(
        round,
        &[LOAD, &["--gateway", &gateway, "--rate", &rate]].concat(),
        |_| {
            // At any moment between two probes, and between two renewals of the lock.
            let calm = Duration::from_millis(1000 + target.admin.random.below(5000));
            run.busy_percent = Usage::during(|| sleep(calm)).1.busy_percent_throughout();
            ensure!(!writers.writes().is_empty(), "the primary acknowledges no write");
            target.strike(round, kind.strikes, &mut |at, hits_node| {
                struck = at;
                round.note(&format!("{} has struck {shard} at {struck:.3}", kind.name))?;
                let long = if hits_node && round.seed.is_multiple_of(3) {
                    GIVEN_UP
                } else {
                    0
                };
                outlast(kind, &writers, Duration::from_secs(kind.lasts.max(long)))?;
                undone = Timestamp::now();
                Ok(())
            })?;
            round.note("the fault is undone")?;
            target.wait_until_whole()?;
            Ok(vec![kind.name.to_owned()])
        },
    )?;
    let writes = writers.writes();
    drop(writers);
    // Few customers may all miss a short outage.
    let promotion = history::promotion(&writes).map(|at| at.duration_since(struck).as_secs_f64());
    impact.pause = impact
        .pause
        .max(history::longest_gap(&writes))
        .max(promotion.unwrap_or(0.0));
    run.pause = Some(impact.pause);
    run.promotion = promotion;
    run.followed = promotion.and_then(|_| target.followed(struck, undone).ok()?);
    run.failed_requests = impact.failed;
    run.acknowledged = writes.len();
    run.lost = history::lost(&writes, &writers::kept(&target.sql(writers::READ)?)?);
    run.by_a_second_primary = history::by_a_second_primary(&writes);
    run.missed = missed(kind, &impact, struck);
    Ok(())
}

fn outlast(kind: &Kind, writers: &Writers, least: Duration) -> Result<()> {
    let begun = Instant::now();
    if kind.fails_over {
        let promotion = || history::promotion(&writers.writes()).context("no other member takes writes");
        wait::until_ok("a failover", NEVER, Duration::from_millis(200), promotion)?;
    }
    sleep(least.saturating_sub(begun.elapsed()) + AFTERMATH);
    Ok(())
}

fn missed(kind: &Kind, impact: &Impact, struck: Timestamp) -> Option<String> {
    let after = |at: Timestamp| at.duration_since(struck).as_secs_f64();
    let stray = impact.last_failure.map(after).filter(|last| *last > kind.goal);
    if impact.pause >= kind.goal {
        Some(format!("the goal is {} s", kind.goal))
    } else if let Some(last) = stray {
        Some(format!(
            "a request failed that came {last:.1} s after the fault: {:?}",
            impact.failures
        ))
    } else {
        let mut checkouts = impact.failures.iter().filter(|step| step.starts_with("checkout"));
        checkouts.next().filter(|_| !kind.checkouts_may_fail).cloned()
    }
}

fn name(pod: &Value) -> String {
    pod["metadata"]["name"].as_str().unwrap_or_default().to_owned()
}

impl<'a> Target<'a> {
    fn choose(round: &'a Round<'_>) -> Result<Target<'a>> {
        let mut admin = Admin::new(round.place, &round.kube, round.seed)?;
        let shards = admin.shop()?["spec"]["postgres"]["orders"]["shards"].as_u64();
        let shard = format!("orders-{}", admin.random.below(shards.unwrap_or(2)));
        let mut target = Target {
            admin,
            shard,
            members: Vec::new(),
            poolers: Vec::new(),
        };
        target
            .wait_until_whole()
            .and_then(|()| target.admin.spread_pods())
            .context("the shop is not well to begin with")?;
        target.members = target.pods("")?;
        target.poolers = target.pods("-pooler")?;
        // A failover every minute is what the policy's guard is there to prevent.
        let locks = [
            "annotate",
            "endpoints",
            "-l",
            "shop-operator.io/scope",
            "shop-operator.io/failovers-",
        ];
        target.admin.run(&locks)?;
        Ok(target)
    }

    /// `labels` go on where the shard's name ends.
    fn pods(&self, labels: &str) -> Result<Vec<Value>> {
        self.admin
            .pods(&format!("app.kubernetes.io/name={}{labels}", self.shard))
    }

    fn sql(&self, statement: &str) -> Result<String> {
        let primary = self.pods(",role=primary")?.first().map(name);
        let primary = primary.context("the shard has no primary")?;
        self.admin.run(&["exec", &primary, "--", "psql", "-XAtqc", statement])
    }

    /// The shop's status may be some seconds old.
    fn wait_until_whole(&self) -> Result<()> {
        // Each look takes processors from the customers.
        wait::until_ok(
            "the shard has a synchronous standby",
            RETURN,
            Duration::from_secs(3),
            || {
                let standbys = self.sql("select count(*) from pg_stat_replication where sync_state = 'sync'")?;
                ensure!(standbys.trim() == "1", "it has none");
                Ok(())
            },
        )?;
        self.admin.wait_until_settled()
    }

    /// Seconds from the promotion until the last pooler that could do so during the fault had followed.
    fn followed(&self, struck: Timestamp, undone: Timestamp) -> Result<Option<f64>> {
        let since = format!("--since-time={struck:.0}");
        let log = |pod: &Value| self.admin.run(&["logs", &name(pod), &since]);
        let primary = self.pods(",role=primary")?.pop().context("the shard has no primary")?;
        let address = primary["status"]["podIP"].as_str().unwrap_or_default();
        // One that was on a lost node may be gone, and its replacement had nobody to follow.
        let poolers = Vec::from_iter(self.poolers.iter().filter_map(|pod| log(pod).ok()));
        Ok(following::seconds(
            &log(&primary)?,
            address,
            &poolers,
            &(struck..undone),
        ))
    }

    fn node(&self, role: &str) -> Result<Node> {
        let member = self
            .members
            .iter()
            .find(|pod| pod["metadata"]["labels"]["role"] == role);
        let node = member.and_then(|pod| Node::named(pod["spec"]["nodeName"].as_str()?, self.admin.nodes));
        node.with_context(|| format!("the shard has no {role}"))
    }

    /// On a node that stays: sparing customers the others is the work of a load balancer.
    fn gateway(&self, kind: &Kind) -> Result<String> {
        let lost = kind.strikes.iter().find_map(|strike| match strike {
            Strike::NodeCut(role) | Strike::NodeKilled(role) => self.node(role).ok(),
            Strike::Script(_) | Strike::PowerCut => None,
        });
        let node = Node::all(self.admin.nodes).find(|node| Some(*node) != lost);
        let address = node
            .context("there is no other node")?
            .address_in(choice::family(self.admin.place));
        Ok(format!("http://{}", host_port(&address, GATEWAY_PORT)))
    }

    /// Carries these out, calls `meanwhile` with when the last struck and whether it hit a node, and undoes them.
    fn strike(
        &mut self,
        round: &Round<'_>,
        strikes: &[Strike],
        meanwhile: &mut dyn FnMut(Timestamp, bool) -> Result<()>,
    ) -> Result<()> {
        let (place, cluster) = (round.place, Cluster::new(round.place, self.admin.nodes)?);
        let now = Timestamp::now();
        let (outcome, undone) = match strikes.split_first() {
            None => return meanwhile(now, false),
            Some((Strike::Script(line), rest)) => {
                let line = self.fill_in(line)?;
                let words: Vec<&str> = line.split(' ').collect();
                let injected = Injected::new(place, words[0], &words[1..], &round.log)?;
                (self.strike(round, rest, meanwhile), injected.undo())
            }
            Some((Strike::NodeCut(role), _)) => {
                let node = self.node(role)?;
                network::set_cable(node, false)?;
                (meanwhile(now, true), network::set_cable(node, true))
            }
            Some((Strike::NodeKilled(role), _)) => {
                let node = self.node(role)?;
                // A dying kernel closes no connection.
                network::set_cable(node, false)?;
                // Nor does it take the others' processors and disk, as ending and unmounting its containers does for seconds.
                let frozen = cluster.cgroups().freeze(&node.handle(), true);
                let outcome = frozen.and_then(|()| meanwhile(now, true));
                let killed = node::kill(place, &cluster, node);
                (outcome.and(killed), cluster.start_node(node))
            }
            Some((Strike::PowerCut, _)) => {
                let killed = Node::all(cluster.count).try_for_each(|node| node::kill(place, &cluster, node));
                let outcome = killed.and_then(|()| meanwhile(now, false));
                (outcome, cluster.start_nodes_and_control_plane(&|_| ()))
            }
        };
        outcome.and(undone)
    }

    fn fill_in(&mut self, line: &str) -> Result<String> {
        let Some((_, part @ ("REDIS" | "RABBITMQ" | "GATEWAY"))) = line.split_once(' ') else {
            return Ok(line.replace("SHARD", &self.shard));
        };
        let pods = self
            .admin
            .pods(&format!("app.kubernetes.io/name={}", part.to_lowercase()))?;
        let is_replica = |pod: &String| {
            let role = self
                .admin
                .run(&["exec", pod, "--", "/bin/sh", "/run/valkey/cli", "role"]);
            !role.is_ok_and(|role| role.starts_with("master"))
        };
        let pods = Vec::from_iter(pods.iter().map(name).filter(|pod| part != "REDIS" || !is_replica(pod)));
        let pod = self.admin.random.choose(&pods);
        Ok(line.replace(part, pod.with_context(|| format!("{NAME} has no {part}"))?))
    }
}
