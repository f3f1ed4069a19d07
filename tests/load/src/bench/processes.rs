//! CPU and memory of the machine and of its processes, read from /proc. The processes in pods are named by program and, for
//! a service, by verb: `order` serves, `order work` works.

use serde::Serialize;
use std::collections::BTreeMap;
use std::path::Path;

/// The kernel's unit of CPU time in /proc: 100 per second on every Linux there is (proc(5), sysconf(_SC_CLK_TCK)).
const TICK_MILLIS: f64 = 10.0;
const PAGE_KIB: f64 = 4.0;

#[derive(Clone, Debug, Serialize)]
pub struct Usage {
    pub process: String,
    pub mib: f64,
}

/// The CPU milliseconds that the whole machine has used since it started.
pub fn machine_millis() -> f64 {
    busy_millis(&std::fs::read_to_string("/proc/stat").unwrap_or_default())
}

/// Adds up the columns user, nice, system, irq and softirq of the first line, and skips idle and iowait.
fn busy_millis(stat: &str) -> f64 {
    let columns = stat.split_whitespace().skip(1).take(7).enumerate();
    let busy = columns.filter(|(column, _)| !matches!(column, 3 | 4));
    busy.filter_map(|(_, ticks)| ticks.parse::<f64>().ok()).sum::<f64>() * TICK_MILLIS
}

/// The CPU milliseconds so far of a process and of its children that have ended. `process` is an ID or `self`.
pub fn cpu_millis(process: &str) -> Option<f64> {
    millis_in(&std::fs::read_to_string(format!("/proc/{process}/stat")).ok()?)
}

/// After the name, which may hold anything: the 12th to 15th fields are user and system time, its own and that of its
/// children that have ended, such as PostgreSQL's sessions.
fn millis_in(stat: &str) -> Option<f64> {
    let times = stat.rsplit_once(')')?.1.split_whitespace().skip(11).take(4);
    let ticks = times.map(|ticks| ticks.parse::<f64>().ok()).sum::<Option<f64>>()?;
    Some(ticks * TICK_MILLIS)
}

/// CPU milliseconds so far of the pods with these UIDs, by process.
pub fn cpu_in(pods: &[String]) -> BTreeMap<String, f64> {
    let is_theirs = |process: &Process| pods.iter().any(|uid| process.cgroup.contains(uid));
    sum(in_pods().into_iter().filter(is_theirs))
}

fn sum(processes: impl IntoIterator<Item = Process>) -> BTreeMap<String, f64> {
    let mut sums = BTreeMap::new();
    for process in processes {
        *sums.entry(process.name).or_default() += process.cpu_millis;
    }
    sums
}

/// What was used between two looks, per `count`.
pub fn per(before: &BTreeMap<String, f64>, after: &BTreeMap<String, f64>, count: f64) -> BTreeMap<String, f64> {
    let used = |name: &String, millis: &f64| (millis - before.get(name).copied().unwrap_or(0.0)).max(0.0);
    after
        .iter()
        .map(|(name, millis)| (name.clone(), used(name, millis) / count.max(1.0)))
        .collect()
}

/// Resident memory of each process that is no database's.
pub fn memory() -> Vec<Usage> {
    let databases = [
        "postgres",
        "beam.smp",
        "valkey-server",
        "redis-server",
        "patroni",
        "python3",
    ];
    let shown = in_pods()
        .into_iter()
        .filter(|process| !databases.contains(&process.name.as_str()));
    let mut usages: Vec<Usage> = shown
        .map(|process| Usage {
            process: process.name,
            mib: process.mib,
        })
        .collect();
    usages.sort_by(|left, right| left.process.cmp(&right.process));
    usages
}

struct Process {
    cgroup: String,
    name: String,
    cpu_millis: f64,
    mib: f64,
}

fn in_pods() -> Vec<Process> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let numbered = entries.filter(|entry| {
        entry
            .file_name()
            .to_string_lossy()
            .bytes()
            .all(|byte| byte.is_ascii_digit())
    });
    numbered.filter_map(|entry| read(&entry.path())).collect()
}

/// None for a process of nobody's pod, and for one that has just ended.
fn read(folder: &Path) -> Option<Process> {
    let text = |name: &str| std::fs::read_to_string(folder.join(name)).ok();
    let cgroup = text("cgroup").filter(|cgroup| cgroup.contains("pod"))?;
    let command = text("cmdline")?;
    let stat = text("stat")?;
    let name = named(&stat, &command)?;
    if name == "pause" {
        return None;
    }
    let pages: f64 = text("statm")?.split_whitespace().nth(1)?.parse().ok()?;
    Some(Process {
        cgroup,
        name,
        cpu_millis: millis_in(&stat)?,
        mib: pages * PAGE_KIB / 1024.0,
    })
}

fn named(stat: &str, command: &str) -> Option<String> {
    let program = stat.split_once('(')?.1.rsplit_once(')')?.0;
    let mut arguments = command.split('\0').skip(1).filter(|argument| !argument.is_empty());
    Some(match (arguments.next(), arguments.next()) {
        (Some("work"), Some(service)) => format!("{service} work"),
        (Some("serve"), Some(service)) => service.to_owned(),
        _ => program.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_worker_is_told_from_its_api() {
        let stat = "7 (shop-server) S 1 1";
        let named_by = |command| named(stat, command).expect("a name");
        assert_eq!(named_by("/usr/bin/shop-server\0work\0order\0"), "order work");
        assert_eq!(named_by("/usr/bin/shop-server\0serve\0order\0"), "order");
        assert_eq!(named_by("/usr/bin/shop-server\0serve\0"), "shop-server");
        assert_eq!(named("7 (a) (b) S", "x\0").as_deref(), Some("a) (b"));
    }

    #[test]
    fn the_machine_is_not_busy_while_it_waits() {
        assert_eq!(busy_millis("cpu  1 2 3 400 500 6 7 800 0 0\ncpu0 1 2 3"), 190.0);
    }

    #[test]
    fn differences_are_per_piece() {
        let (before, after) = (
            [("order".to_owned(), 100.0)].into(),
            [("order".to_owned(), 300.0), ("x".to_owned(), 50.0)].into(),
        );
        let per = per(&before, &after, 10.0);
        assert_eq!((per["order"], per["x"]), (20.0, 5.0));
    }
}
