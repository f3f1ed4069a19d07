//! The embedded cluster: a control plane on the host and nodes in network namespaces.
//! In: built tools and images in the registry. Out: a cluster whose nodes are Ready and whose services are available.
//! Every function may be called again at any time; what is there and right is left alone.
//! See docs/decisions/embedded-cluster.md.

pub mod addon_images;
pub mod addons;
pub mod address;
pub mod cgroup;
pub mod control_plane;
pub mod kubeconfig;
pub mod network;
pub mod node;
pub mod node_config;
pub mod pki;
pub mod registry;
pub mod site;
pub mod teardown;
pub mod wire;

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};

use crate::choice;
use crate::command;
use crate::failure::Failure;
use crate::kube::{self, Kube};
use crate::place::{Place, RUNTIME};
use crate::process::{self, Daemon, Record, Records};
use crate::tools::{self, list, list::Tool};
use crate::wait::{self, Look};
use addon_images::AddonImages;
use addons::Addon;
use address::{API_PORT, CONTROLLER_MANAGER_PORT, ETCD_PORT, Family, Node, REGISTRY_PORT, SCHEDULER_PORT, VOLUME_PORT};
use cgroup::Cgroups;
use node::Nodes;
use node_config::Machine;
use site::Site;

pub fn records() -> Records {
    Records {
        folder: Path::new(RUNTIME).join("processes"),
    }
}

pub struct Cluster<'a> {
    pub place: &'a Place,
    pub count: u8,
    family: Family,
    records: Records,
    cgroups: Cgroups,
}

impl<'a> Cluster<'a> {
    pub fn new(place: &'a Place, count: u8) -> Result<Cluster<'a>> {
        Ok(Cluster {
            place,
            count,
            family: choice::family(place),
            records: records(),
            cgroups: cgroup::detect()?,
        })
    }

    pub fn kube(place: &Place) -> Result<Kube> {
        Ok(Kube {
            kubectl: tools::path(place, &list::KUBECTL)?,
            helm: tools::path(place, &list::HELM)?,
            kubeconfig: Some(place.kubeconfig()),
            context: choice::has_two_regions(place).then(|| place.site.name().to_owned()),
        })
    }

    /// The registry, which the images step needs before there is a cluster.
    pub fn start_registry(&self) -> Result<()> {
        network::ensure_bridge(Site::East, self.family)?;
        let join = self.cgroups.ensure(&Site::East.control_group())?;
        self.start(&control_plane::registry(self.place, &join)?)?;
        self.wait_for(&list::REGISTRY, REGISTRY_PORT, &registry::answers)
    }

    fn start(&self, daemon: &Daemon) -> Result<()> {
        self.records.ensure(daemon, &self.place.log(&daemon.name)).map(drop)
    }

    /// Everything up to Ready nodes, or only etcd and the API server for the witness.
    pub fn start_nodes_and_control_plane(&self, progress: &dyn Fn(&str)) -> Result<()> {
        let site = self.place.site;
        network::ensure_bridge(site, self.family)?;
        progress("certificates");
        pki::ensure(&self.place.pki(), &self.place.log("pki"), site, self.family)?;
        kubeconfig::write_for_admin(self.place, choice::sites(self.place), self.family)?;
        let join = self.cgroups.ensure(&site.control_group())?;
        progress("etcd");
        self.start(&control_plane::etcd(self.place, &join)?)?;
        let health = format!("{}/health", control_plane::etcd_url(self.place));
        self.wait_for(&list::ETCD, site.port(ETCD_PORT), &|| {
            command::succeeds(Command::new("curl").args(["-fsS", "-m", "2", &health]))
        })?;
        progress("API server");
        std::fs::write(control_plane::audit_policy(self.place), control_plane::AUDIT_POLICY)?;
        // Made by the API server it would be root's alone.
        command::open_log(&self.place.log(&site.qualify("audit")))?;
        self.start(&control_plane::api_server(self.place, &join, self.family)?)?;
        // A starved API server lets the databases' leader locks expire.
        self.cgroups.count_twice(&site.control_group())?;
        let kube = Self::kube(self.place)?;
        if site == Site::Witness {
            return self.wait_for(&list::API_SERVER, API_PORT, &|| kube.ready());
        }
        self.start(&control_plane::volume(self.place, &join)?)?;
        let nodes = self.nodes()?;
        for node in site.nodes(self.count) {
            nodes.start_runtime(node)?;
        }
        self.wait_for(&list::API_SERVER, API_PORT, &|| kube.ready())?;
        self.start(&control_plane::controller_manager(self.place, &join)?)?;
        self.start(&control_plane::scheduler(self.place, &join)?)?;
        // Pods that were there before find their volumes mounted.
        self.wait_for(&list::VOLUME, site.port(VOLUME_PORT), &|| true)?;
        // A node that was Ready when the cluster stopped still says so; only a report after the start counts.
        let since = now();
        let mut restarted = false;
        for node in site.nodes(self.count) {
            restarted |= nodes.start_kubelet(node)?;
        }
        self.wait_for(&list::CONTROLLER_MANAGER, site.port(CONTROLLER_MANAGER_PORT), &|| true)?;
        self.wait_for(&list::SCHEDULER, site.port(SCHEDULER_PORT), &|| true)?;
        let all: Vec<Node> = site.nodes(self.count).collect();
        self.wait_until_ready(&all, &kube, &nodes, restarted.then_some(since.as_str()), progress)
    }

    /// The registry keeps running, because it serves all sites.
    pub fn kill_control_plane(&self) -> Result<()> {
        let daemons = [
            &list::API_SERVER,
            &list::ETCD,
            &list::CONTROLLER_MANAGER,
            &list::SCHEDULER,
            &list::VOLUME,
        ];
        for tool in daemons {
            self.records.stop(&self.place.site.qualify(tool.name), Duration::ZERO)?;
        }
        Ok(())
    }

    /// One node that was dead, up to Ready.
    pub fn start_node(&self, node: Node) -> Result<()> {
        let nodes = self.nodes()?;
        nodes.start_runtime(node)?;
        let since = now();
        let restarted = nodes.start_kubelet(node)?;
        let kube = Self::kube(self.place)?;
        self.wait_until_ready(&[node], &kube, &nodes, restarted.then_some(since.as_str()), &|_| ())
    }

    pub fn start_addon(&self, addon: &Addon, progress: &dyn Fn(&str)) -> Result<()> {
        progress(&format!("starting {}", addon.deployment));
        let kube = Self::kube(self.place)?;
        addons::ensure(
            self.place,
            &kube,
            addon,
            &AddonImages::references(self.place)?,
            self.family,
        )?;
        addons::wait_until_available(self.place, &kube, addon)
    }

    pub fn nodes(&self) -> Result<Nodes<'_>> {
        Ok(Nodes {
            place: self.place,
            records: &self.records,
            cgroups: &self.cgroups,
            count: self.count,
            family: self.family,
            pause_image: AddonImages::references(self.place)?.pause,
            machine: machine()?,
        })
    }

    pub fn cgroups(&self) -> &Cgroups {
        &self.cgroups
    }

    /// Waits until a daemon of the host serves its port, it and nobody else; when it ends, that is said at once.
    fn wait_for(&self, tool: &Tool, port: u16, answers: &dyn Fn() -> bool) -> Result<()> {
        let name = &self.place.site.qualify(tool.name);
        let log = self.place.log(name);
        wait::until(name, Duration::from_secs(60), Duration::from_millis(200), || {
            let record = self.alive(name).map_err(|failure| add_port_owner(failure, port))?;
            Ok(if process::listens(record.pid, port) && answers() {
                Look::Ready(())
            } else {
                Look::NotYet(format!("no response on port {port}"))
            })
        })
        .map_err(|error| match error.downcast::<Failure>() {
            Ok(failure) => failure.log(&log).into(),
            Err(other) => other,
        })
    }

    fn alive(&self, name: &str) -> Result<Record, Failure> {
        let ended = || Failure::new(format!("{name} exited")).log(self.place.log(name));
        self.records.alive(name).ok_or_else(ended)
    }

    fn wait_until_ready(
        &self,
        wanted: &[Node],
        kube: &Kube,
        nodes: &Nodes<'_>,
        since: Option<&str>,
        progress: &dyn Fn(&str),
    ) -> Result<()> {
        let limit = Duration::from_secs(120);
        let fresh = |node: &serde_json::Value| {
            let beat = kube::condition_of(node, "Ready").and_then(|ready| ready["lastHeartbeatTime"].as_str());
            since.is_none_or(|since| beat.is_some_and(|beat| beat >= since))
        };
        wait::until("nodes Ready", limit, Duration::from_millis(300), || {
            // As a machine's supervisor would: a kubelet gives up when its runtime is still reading what it had.
            for node in wanted.iter().filter(|node| !nodes.runs(**node)) {
                nodes.start_kubelet(*node)?;
            }
            let is_wanted = |found: &serde_json::Value| {
                let name = found["metadata"]["name"].as_str();
                wanted.iter().any(|node| Some(node.name().as_str()) == name)
            };
            let found: Vec<_> = kube.items(&["get", "nodes"])?.into_iter().filter(is_wanted).collect();
            let ready = found
                .iter()
                .filter(|node| kube::is_true(node, "Ready") && fresh(node))
                .count();
            progress(&format!("{ready}/{} nodes Ready", wanted.len()));
            if ready >= wanted.len() {
                return Ok(Look::Ready(()));
            }
            let waiting: Vec<String> = found
                .iter()
                .filter(|node| !kube::is_true(node, "Ready"))
                .map(|node| {
                    let why = kube::condition_of(node, "Ready").and_then(|ready| ready["message"].as_str());
                    format!(
                        "{}: {}",
                        node["metadata"]["name"].as_str().unwrap_or("?"),
                        why.unwrap_or("no status reported")
                    )
                })
                .collect();
            Ok(Look::NotYet(format!(
                "{ready} of {} Ready; {}",
                wanted.len(),
                waiting.join("; ")
            )))
        })
        .map_err(|error| match error.downcast::<Failure>() {
            Ok(failure) => {
                let log = failure.log.clone();
                failure
                    .way_out("./shop node start NODE, or ./shop down and ./shop up")
                    .log(log.unwrap_or_else(|| self.place.log(&node::kubelet_name(self.place.site.first_node()))))
                    .into()
            }
            Err(other) => other,
        })
    }
}

/// As the API server writes times.
fn now() -> String {
    jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

/// Adds who else listens where a daemon should.
fn add_port_owner(failure: Failure, port: u16) -> Failure {
    match process::listeners(port).first() {
        Some(other) => failure
            .detail(format!("{other} is already listening on port {port}"))
            .way_out("stop that process, then run the same command again"),
        None => failure,
    }
}

fn machine() -> Result<Machine> {
    let cpus = std::thread::available_parallelism()
        .context("the number of CPUs is unknown")?
        .get();
    let text = std::fs::read_to_string("/proc/meminfo").context("cannot determine the memory size")?;
    let kib = text
        .lines()
        .find_map(|line| {
            line.strip_prefix("MemTotal:")?
                .trim()
                .strip_suffix(" kB")?
                .trim()
                .parse::<u64>()
                .ok()
        })
        .context("/proc/meminfo has no MemTotal")?;
    Ok(Machine {
        cpus: cpus as u64,
        memory_bytes: kib << 10,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_sits_on_a_port_is_named() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap().port();
        let failure = add_port_owner(Failure::new("registry ended"), port);
        assert!(failure.details[0].ends_with(&format!("is already listening on port {port}")));
        assert!(failure.way_out.is_some());
    }
}
