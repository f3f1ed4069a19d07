//! What an injector does on its node, with the node's network and processes in view. It touches only the processes of the
//! pods that it was given.

use super::injector::{MARGIN, Order, PORT};
use anyhow::{Context as _, Result, ensure};
use jiff::Timestamp;
use serde_json::Value;
use shop_api::drill::Action;
use shop_contract::port::{AMQP, AMQP_TLS, KAFKA, REDIS, SEARCH};
use shop_plan::component::postgres::DATA;
use std::collections::BTreeSet;
use std::fs::{File, read_to_string};
use std::os::fd::AsRawFd;
use std::process::Command;
use uuid::Uuid;

const TABLE: &str = "inet shop_drill";
/// The first process of a pod, which only holds its namespaces.
const SANDBOX: &str = "pause";

pub struct NodeFault<'a> {
    order: &'a Order,
    /// Networks and the volume are held open: by the end their processes may be gone.
    networks: Vec<File>,
    volume: Option<File>,
    /// For packets that come and go.
    rules: [Vec<String>; 2],
}

impl<'a> NodeFault<'a> {
    /// Finds all that it takes, and changes nothing.
    pub fn of(order: &'a Order) -> Result<Self> {
        let mut fault = Self::left_behind(order);
        ensure!(
            !processes(&order.pods[..1]).is_empty(),
            "the pod does not run on this node"
        );
        fault.rules = match order.action {
            Action::SlowNetwork => {
                ["iif", "oif"].map(|way| vec![format!("{way} != lo numgen random mod 10 == 0 drop")])
            }
            Action::DependencyDown => {
                let reset = |port| format!("iif != lo tcp dport {port} reject with tcp reset");
                [[REDIS, AMQP, AMQP_TLS, KAFKA, SEARCH].map(reset).into(), Vec::new()]
            }
            Action::NodeCut | Action::NodeKill => {
                let cables = cables(order)?;
                [("dport", "iifname"), ("sport", "oifname")].map(|(port, way)| {
                    let cut = cables.iter().map(|cable| format!("{way} {cable} drop"));
                    [format!("tcp {port} {PORT} accept")].into_iter().chain(cut).collect()
                })
            }
            Action::DiskHang => {
                let mounts = |pid: &u32| read_to_string(format!("/proc/{pid}/mountinfo")).ok();
                let own = processes(&order.pods).iter().find_map(mounts).unwrap_or_default();
                let all = String::from_iter(all_processes().filter_map(|pid| mounts(&pid)));
                ensure!(
                    fault.volume.is_some() && is_alone(&own, &all),
                    "the volume is not a separate file system: freezing it would affect other workloads"
                );
                return Ok(fault);
            }
            Action::ProcessHang | Action::PodKill | Action::Switchover | Action::Restore | Action::Move => {
                return Ok(fault);
            }
        };
        ensure!(!fault.networks.is_empty(), "the pod has no network of its own");
        for network in &fault.networks {
            nft(network, &["--check", &fault.table()])?;
        }
        Ok(fault)
    }

    /// Enough to restore.
    pub fn left_behind(order: &'a Order) -> Self {
        let of_pod = |pod: &Uuid| {
            processes(&[*pod])
                .iter()
                .find_map(|pid| File::open(format!("/proc/{pid}/ns/net")).ok())
        };
        let networks = match order.action {
            Action::NodeCut | Action::NodeKill => File::open("/proc/self/ns/net").into_iter().collect(),
            Action::SlowNetwork | Action::DependencyDown => order.pods.iter().filter_map(of_pod).collect(),
            Action::ProcessHang
            | Action::DiskHang
            | Action::PodKill
            | Action::Switchover
            | Action::Restore
            | Action::Move => Vec::new(),
        };
        let volume = |pid: &u32| File::open(format!("/proc/{pid}/root{DATA}")).ok();
        let volume = (order.action == Action::DiskHang).then(|| processes(&order.pods).iter().find_map(volume));
        Self {
            order,
            networks,
            volume: volume.flatten(),
            rules: Default::default(),
        }
    }

    /// The kernel ends the rules' effect by itself, whatever becomes of this process. There is no set: an older nft, such as
    /// the node's own, crashes when it reads one of a newer.
    fn table(&self) -> String {
        let end = (Timestamp::now() + self.order.lasts + MARGIN).as_second();
        let [comes, goes] = self.rules.each_ref().map(|rules| rules.join("; "));
        let (first, last) = match self.order.action.hits_node() {
            true => ("prerouting priority -350", "postrouting priority 350"),
            false => ("input priority 0", "output priority 0"),
        };
        // 58 is ICMPv6, by which IPv6 finds its neighbours.
        let spared = format!("meta time > {end} accept; meta l4proto 58 accept");
        format!(
            "add table {TABLE}; delete table {TABLE}; table {TABLE} {{
                chain comes {{ type filter hook {first}; {spared}; {comes}; }}
                chain goes {{ type filter hook {last}; {spared}; {goes}; }}
            }}"
        )
    }

    pub fn inject(&self) -> Result<()> {
        self.networks
            .iter()
            .try_for_each(|network| nft(network, &[&self.table()]))?;
        if let Some(volume) = &self.volume {
            run("fsfreeze", &["--freeze", &path(volume)])?;
        }
        if matches!(self.order.action, Action::ProcessHang | Action::NodeKill) {
            // Twice, for those that were being started.
            signal("STOP", &self.order.pods)?;
            signal("STOP", &self.order.pods)?;
        }
        Ok(())
    }

    /// All of it, whatever fails. It does no harm where nothing was injected.
    pub fn restore(&self) -> Result<()> {
        let mut outcomes = vec![match self.order.action {
            // Only now: its kubelet would start them again, which that of a dead node does not.
            Action::NodeKill => signal("KILL", &self.order.pods),
            Action::ProcessHang => signal("CONT", &self.order.pods),
            _ => Ok(()),
        }];
        if let Some(volume) = &self.volume {
            // It refuses one that is not frozen.
            let thawed = run("fsfreeze", &["--unfreeze", &path(volume)]).map(drop);
            outcomes.push(thawed.or_else(|why| {
                if why.to_string().contains("Invalid argument") {
                    Ok(())
                } else {
                    Err(why)
                }
            }));
        }
        let remove = format!("add table {TABLE}; delete table {TABLE}");
        outcomes.extend(self.networks.iter().map(|network| nft(network, &[&remove])));
        outcomes.into_iter().collect()
    }
}

/// The interfaces with the node's address or a default route, in quotes.
fn cables(order: &Order) -> Result<BTreeSet<String>> {
    let names = |arguments: &[&str], key: &str| {
        let found: Vec<Value> = serde_json::from_str(&run("ip", &[&["-json"], arguments].concat())?)?;
        anyhow::Ok(BTreeSet::from_iter(
            found.iter().filter_map(|one| Some(format!("{:?}", one[key].as_str()?))),
        ))
    };
    let mut cables = names(&["address", "show", "to", &order.address.to_string()], "ifname")?;
    ensure!(
        !cables.is_empty(),
        "no interface here has the node's address {}",
        order.address
    );
    for family in ["-4", "-6"] {
        cables.extend(names(&[family, "route", "show", "default"], "dev").unwrap_or_default());
    }
    cables.remove("\"lo\"");
    Ok(cables)
}

fn all_processes() -> impl Iterator<Item = u32> {
    let all = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    all.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

fn processes(pods: &[Uuid]) -> Vec<u32> {
    let read = |pid: &u32, file: &str| read_to_string(format!("/proc/{pid}/{file}")).unwrap_or_default();
    all_processes()
        .filter(|pid| is_among(&read(pid, "cgroup"), pods) && read(pid, "comm").trim() != SANDBOX)
        .collect()
}

/// systemd writes the UID with underscores.
fn is_among(cgroups: &str, pods: &[Uuid]) -> bool {
    let cgroups = cgroups.replace('_', "-");
    pods.iter().any(|pod| cgroups.contains(&format!("pod{pod}")))
}

/// Whether nobody uses another folder of the volume's file system, or lives in it. See proc_pid_mountinfo(5).
fn is_alone(own: &str, all: &str) -> bool {
    fn mounts(text: &str) -> impl DoubleEndedIterator<Item = [&str; 3]> {
        text.lines()
            .filter_map(|line| Vec::from_iter(line.split(' ').skip(2).take(3)).try_into().ok())
    }
    mounts(own)
        .rfind(|[_, _, place]| *place == DATA)
        .is_some_and(|[device, folder, _]| {
            mounts(all).all(|[other, root, place]| other != device || ([folder, "/"].contains(&root) && place != "/"))
        })
}

fn signal(name: &str, pods: &[Uuid]) -> Result<()> {
    let pids = String::from_iter(processes(pods).iter().map(|pid| format!(" {pid}")));
    // Some have ended meanwhile.
    run(
        "sh",
        &[
            "-c",
            &format!("for pid in{pids}; do kill -s {name} $pid || [ ! -e /proc/$pid ] || exit; done"),
        ],
    )
    .map(drop)
}

fn nft(network: &File, arguments: &[&str]) -> Result<()> {
    run(
        "nsenter",
        &[&[&format!("--net={}", path(network)), "nft"], arguments].concat(),
    )
    .map(drop)
}

/// For another process.
fn path(file: &File) -> String {
    format!("/proc/{}/fd/{}", std::process::id(), file.as_raw_fd())
}

fn run(program: &str, arguments: &[&str]) -> Result<String> {
    let output = Command::new(program).args(arguments).output();
    let output = output.with_context(|| format!("cannot start {program}"))?;
    ensure!(
        output.status.success(),
        "{program}: {}",
        String::from_utf8_lossy(&output.stderr).trim()
    );
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_belongs_to_the_pod_is_touched() {
        let pod = ["0f1e2d3c-0000-4000-8000-000000000001".parse().unwrap()];
        assert!(is_among(
            "0::/kubepods/burstable/pod0f1e2d3c-0000-4000-8000-000000000001/ab12\n",
            &pod
        ));
        assert!(is_among(
            "0::/kubepods.slice/kubepods-pod0f1e2d3c_0000_4000_8000_000000000001.slice/cri.scope",
            &pod
        ));
        assert!(!is_among("0::/kubepods/pod0f1e2d3c-0000-4000-8000-000000000002/ab12", &pod) && !is_among("", &pod));
        let own = "70 60 0:50 / / ro - overlay\n71 70 8:1 /pvc-1 /data rw - ext4\n";
        let beside = |other: &str| is_alone(own, &format!("{own}{other}"));
        assert!(beside(
            "20 1 8:1 / /mnt/disk rw - ext4\n30 1 8:2 /pvc-2 /data rw - ext4"
        ));
        assert!(!beside("30 1 8:1 /pvc-2 /data rw - ext4") && !beside("20 1 8:1 / / rw - ext4") && !is_alone("", own));
    }
}
