//! Reads the cgroups of the embedded cluster, under cgroup v1 and v2. A group is a path such as `shop-node1/host`.
//! A group's CPU counter includes the processes that have ended.

use std::path::{Path, PathBuf};

/// The control plane's group. Every other group that begins with `PREFIX` is a node.
pub const CONTROL_PLANE: &str = "shop-control";
const PREFIX: &str = "shop-";
const MIB: f64 = 1024.0 * 1024.0;

pub struct Cgroups {
    root: PathBuf,
    is_v2: bool,
}

#[derive(Debug, PartialEq)]
pub struct Memory {
    /// What `kubectl top` shows: all memory except the inactive page cache.
    pub working_set_mib: f64,
    /// Anonymous and shared memory, which does not depend on the state of the page cache.
    pub anonymous_mib: f64,
}

impl Cgroups {
    pub fn at(root: &Path) -> Self {
        Self {
            root: root.to_owned(),
            is_v2: root.join("cgroup.controllers").is_file(),
        }
    }

    /// The groups of the control plane and of the nodes. Their daemons run in the subgroup `host`.
    pub fn machines(&self) -> Vec<String> {
        let mut names = self.children("");
        names.retain(|name| name.starts_with(PREFIX));
        names
    }

    /// The UID and the group of every pod.
    pub fn pods(&self) -> Vec<(String, String)> {
        let mut pods = Vec::new();
        for node in self.machines() {
            for class in ["kubepods", "kubepods/burstable", "kubepods/besteffort"] {
                let parent = format!("{node}/{class}");
                for name in self.children(&parent) {
                    let uid = name.strip_prefix("pod");
                    pods.extend(uid.map(|uid| (uid.to_owned(), format!("{parent}/{name}"))));
                }
            }
        }
        pods
    }

    /// Returns `None` if the group has no CPU accounting.
    pub fn cpu_millis(&self, group: &str) -> Option<f64> {
        if self.is_v2 {
            Some(field(&self.read("cpu", group, "cpu.stat")?, "usage_usec")? / 1e3)
        } else {
            Some(self.number("cpuacct", group, "cpuacct.usage")? / 1e6)
        }
    }

    pub fn memory(&self, group: &str) -> Option<Memory> {
        let [usage, inactive, anonymous, shared] = if self.is_v2 {
            ["memory.current", "inactive_file", "anon", "shmem"]
        } else {
            [
                "memory.usage_in_bytes",
                "total_inactive_file",
                "total_rss",
                "total_shmem",
            ]
        };
        let stat = self.read("memory", group, "memory.stat")?;
        Some(Memory {
            working_set_mib: (self.number("memory", group, usage)? - field(&stat, inactive)?) / MIB,
            anonymous_mib: (field(&stat, anonymous)? + field(&stat, shared)?) / MIB,
        })
    }

    /// The IDs of the processes in the group itself.
    pub fn processes(&self, group: &str) -> Vec<String> {
        let text = self.read("freezer", group, "cgroup.procs").unwrap_or_default();
        text.lines().map(str::to_owned).collect()
    }

    /// Under cgroup v1, every process of the cluster is in the freezer hierarchy.
    fn children(&self, group: &str) -> Vec<String> {
        let entries = std::fs::read_dir(self.folder("freezer", group));
        let entries = entries.into_iter().flatten().flatten();
        let folders = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
        folders
            .filter_map(|entry| entry.file_name().into_string().ok())
            .collect()
    }

    fn folder(&self, controller: &str, group: &str) -> PathBuf {
        let hierarchy = if self.is_v2 { "" } else { controller };
        self.root.join(hierarchy).join(group)
    }

    fn read(&self, controller: &str, group: &str, file: &str) -> Option<String> {
        std::fs::read_to_string(self.folder(controller, group).join(file)).ok()
    }

    fn number(&self, controller: &str, group: &str, file: &str) -> Option<f64> {
        self.read(controller, group, file)?.trim().parse().ok()
    }
}

/// The value in the line `name value`.
fn field(text: &str, name: &str) -> Option<f64> {
    let mut pairs = text.lines().filter_map(|line| line.split_once(' '));
    pairs.find(|(key, _)| *key == name)?.1.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const POD: &str = "shop-node1/kubepods/burstable/pod12-ab";

    /// `@` in a path stands for the pod's group.
    fn assert_pod_is_read(files: &[(&str, &str)]) {
        let root = tempfile::tempdir().unwrap();
        for (path, text) in files {
            let path = root.path().join(path.replace('@', POD));
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        let cgroups = Cgroups::at(root.path());
        assert_eq!(cgroups.machines(), ["shop-node1"]);
        assert_eq!(cgroups.pods(), [("12-ab".to_owned(), POD.to_owned())]);
        assert_eq!(cgroups.processes(POD), ["7", "8"]);
        assert_eq!(cgroups.cpu_millis(POD), Some(2.5));
        assert_eq!(cgroups.cpu_millis("shop-node1/host"), None);
        let memory = Memory {
            working_set_mib: 3.0,
            anonymous_mib: 2.0,
        };
        assert_eq!(cgroups.memory(POD), Some(memory));
    }

    #[test]
    fn a_pod_is_read_under_cgroup_v1() {
        assert_pod_is_read(&[
            ("freezer/@/cgroup.procs", "7\n8\n"),
            ("freezer/other/cgroup.procs", ""),
            ("cpuacct/@/cpuacct.usage", "2500000\n"),
            ("memory/@/memory.usage_in_bytes", "4194304\n"),
            (
                "memory/@/memory.stat",
                "total_rss_huge 0\ntotal_rss 1048576\ntotal_shmem 1048576\ntotal_inactive_file 1048576\n",
            ),
        ]);
    }

    #[test]
    fn a_pod_is_read_under_cgroup_v2() {
        assert_pod_is_read(&[
            ("cgroup.controllers", "cpu memory\n"),
            ("@/cgroup.procs", "7\n8\n"),
            ("@/cpu.stat", "usage_usec 2500\nuser_usec 2000\n"),
            ("@/memory.current", "4194304\n"),
            ("@/memory.stat", "anon 1048576\nshmem 1048576\ninactive_file 1048576\n"),
        ]);
    }
}
