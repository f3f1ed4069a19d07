//! Finds and signals the processes of pods, which are identified by their UIDs.

use std::fmt::Display;
use std::fs::read_to_string;

use anyhow::Result;

use crate::run;

/// The first process of a pod, which only holds its namespaces.
const SANDBOX: &str = "pause";

pub(crate) fn all() -> impl Iterator<Item = u32> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

/// Empty if the process has exited.
pub(crate) fn read(pid: u32, file: &str) -> String {
    read_to_string(format!("/proc/{pid}/{file}")).unwrap_or_default()
}

pub(crate) fn with_sandboxes(pods: &[impl Display]) -> Vec<u32> {
    all().filter(|pid| is_among(&read(*pid, "cgroup"), pods)).collect()
}

/// The processes in the pods' containers.
pub fn of_pods(pods: &[impl Display]) -> Vec<u32> {
    let mut pids = with_sandboxes(pods);
    pids.retain(|pid| !is_sandbox(*pid));
    pids
}

pub(crate) fn is_sandbox(pid: u32) -> bool {
    read(pid, "comm").trim() == SANDBOX
}

/// systemd writes the UID with underscores.
fn is_among(cgroups: &str, pods: &[impl Display]) -> bool {
    let cgroups = cgroups.replace('_', "-");
    pods.iter().any(|pod| cgroups.contains(&format!("pod{pod}")))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    Stop,
    Continue,
    Kill,
}

/// Signals every process in the pods' containers.
pub fn signal(signal: Signal, pods: &[impl Display]) -> Result<()> {
    if signal == Signal::Stop {
        // A second pass reaches the processes that were being started during the first.
        send(signal, &of_pods(pods))?;
    }
    send(signal, &of_pods(pods))
}

/// A process that has already exited is not an error.
fn send(signal: Signal, pids: &[u32]) -> Result<()> {
    let name = match signal {
        Signal::Stop => "STOP",
        Signal::Continue => "CONT",
        Signal::Kill => "KILL",
    };
    let pids = String::from_iter(pids.iter().map(|pid| format!(" {pid}")));
    // The images have no kill program, only the shell's built-in command.
    let each = format!("for pid in{pids}; do kill -s {name} $pid || [ ! -e /proc/$pid ] || exit; done");
    run("sh", &["-c", &each]).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::process::ExitStatusExt;

    #[test]
    fn only_the_cgroups_of_the_pod_match() {
        let pod = ["0f1e2d3c-0000-4000-8000-000000000001"];
        let cgroupfs = "0::/kubepods/burstable/pod0f1e2d3c-0000-4000-8000-000000000001/ab12\n";
        let systemd = "0::/kubepods.slice/kubepods-pod0f1e2d3c_0000_4000_8000_000000000001.slice/cri.scope";
        assert!(is_among(cgroupfs, &pod) && is_among(systemd, &pod));
        assert!(!is_among("0::/kubepods/pod0f1e2d3c-0000-4000-8000-000000000002/ab12", &pod) && !is_among("", &pod));
    }

    #[test]
    fn a_signal_arrives_although_another_process_has_exited() {
        const ABOVE_PID_MAX: u32 = 1 << 23;
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let sent = send(Signal::Kill, &[ABOVE_PID_MAX, child.id()]);
        assert_eq!(child.wait().unwrap().signal(), Some(9));
        sent.unwrap();
    }
}
