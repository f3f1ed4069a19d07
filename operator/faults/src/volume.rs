//! Freezes the file system of a volume, so that every write to it blocks.

use std::fmt::Display;
use std::fs::File;
use std::path::Path;

use anyhow::{Context, Result};

use crate::command::{path, run};
use crate::process;

/// It is held open, because the pod's processes may be gone by the time that it is thawed.
pub struct Volume(File);

impl Volume {
    /// The volume that one of the pods has mounted at `mount_point`.
    pub fn of_pods(pods: &[impl Display], mount_point: &str) -> Option<Self> {
        let open = |pid: &u32| File::open(format!("/proc/{pid}/root{mount_point}")).ok();
        process::of_pods(pods).iter().find_map(open).map(Self)
    }

    /// The volume that the node has mounted at this path.
    pub fn at(mount_point: &Path) -> Result<Self> {
        let opened = File::open(mount_point).with_context(|| format!("cannot open {}", mount_point.display()));
        opened.map(Self)
    }

    pub fn freeze(&self) -> Result<()> {
        run("fsfreeze", &["--freeze", &path(&self.0)]).map(drop)
    }

    /// Succeeds if the volume is not frozen.
    pub fn thaw(&self) -> Result<()> {
        match run("fsfreeze", &["--unfreeze", &path(&self.0)]) {
            Err(error) if !error.to_string().contains("Invalid argument") => Err(error),
            _ => Ok(()),
        }
    }
}

/// Whether the volume at `mount_point` is a file system of its own, so that freezing it affects no other workload.
pub fn is_separate(pods: &[impl Display], mount_point: &str) -> bool {
    let mounts = |pid: u32| process::read(pid, "mountinfo");
    let own = process::of_pods(pods)
        .into_iter()
        .map(mounts)
        .find(|text| !text.is_empty());
    let all = String::from_iter(process::all().map(mounts));
    is_alone(mount_point, &own.unwrap_or_default(), &all)
}

/// Whether no process uses another directory of the file system, or has it as its root. See proc_pid_mountinfo(5).
fn is_alone(mount_point: &str, own: &str, all: &str) -> bool {
    fn mounts(text: &str) -> impl DoubleEndedIterator<Item = [&str; 3]> {
        text.lines()
            .filter_map(|line| Vec::from_iter(line.split(' ').skip(2).take(3)).try_into().ok())
    }
    mounts(own)
        .rfind(|[_, _, place]| *place == mount_point)
        .is_some_and(|[device, folder, _]| {
            mounts(all).all(|[other, root, place]| other != device || ([folder, "/"].contains(&root) && place != "/"))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_system_that_others_use_is_not_separate() {
        let own = "70 60 0:50 / / ro - overlay\n71 70 8:1 /pvc-1 /data rw - ext4\n";
        let beside = |other: &str| is_alone("/data", own, &format!("{own}{other}"));
        assert!(beside(
            "20 1 8:1 / /mnt/disk rw - ext4\n30 1 8:2 /pvc-2 /data rw - ext4"
        ));
        assert!(!beside("30 1 8:1 /pvc-2 /data rw - ext4") && !beside("20 1 8:1 / / rw - ext4"));
        assert!(!is_alone("/data", "", own));
    }
}
