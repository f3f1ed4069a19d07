//! Finds out which of the project's patches the image's Patroni lacks. The operator reports them in the shop's status.

use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};
use std::process::Command;

/// Where the project's image has Patroni.
const PACKAGE: &str = "/usr/lib/python3/dist-packages/patroni";
const RECHECK_LOCK: &str = "recheck-lock";
const UNKNOWN: &str = "unknown";

/// The name of each patch in `images/postgres`, a file that it changes, and text that it adds there. Images of earlier
/// releases made their changes with `sed`, and have the same text.
const PATCHES: [(&str, &str, &str); 8] = [
    (RECHECK_LOCK, "ha.py", "lost the lock again"),
    (
        "recover-before-rewind",
        "ha.py",
        "in ('in archive recovery', 'shut down in recovery')",
    ),
    ("own-lock-conflict", "dcs/kubernetes.py", "conflict on its own lock"),
    ("clock-set-back", "__main__.py", "min(self.next_run, time.time())"),
    (
        "fast-switchover",
        "postgresql/__init__.py",
        "STOP_POLLING_INTERVAL = 0.05",
    ),
    (
        "keep-address",
        "dcs/kubernetes.py",
        "resource_version, True, False, None)",
    ),
    ("fewer-pod-updates", "dcs/kubernetes.py", "< 65536"),
    ("sync-across-zones", "postgresql/sync.py", "member_zones"),
];

/// The names of the missing patches as a list for people, or `None` if all are applied. `patroni` is its launcher script.
pub fn missing(patroni: &Path) -> Option<String> {
    let package = if Path::new(PACKAGE).is_dir() {
        Ok(PACKAGE.into())
    } else {
        locate(patroni)
    };
    match package.and_then(|package| missing_in(&package)) {
        Ok(names) => (!names.is_empty()).then(|| names.join(", ")),
        Err(error) => {
            log!("WARNING", "cannot check Patroni's patches: {error:#}");
            Some(UNKNOWN.into())
        }
    }
}

/// Without `recheck-lock`, Patroni can go on as the leader after a sentinel has given the lock to another member.
pub fn allow_takeover(missing: Option<&str>) -> bool {
    missing.is_none_or(|names| names != UNKNOWN && !names.contains(RECHECK_LOCK))
}

fn missing_in(package: &Path) -> Result<Vec<&'static str>> {
    let mut names = Vec::new();
    for (name, file, text) in PATCHES {
        let source = std::fs::read_to_string(package.join(file)).with_context(|| format!("cannot read {file}"))?;
        names.extend((!source.contains(text)).then_some(name));
    }
    Ok(names)
}

/// Asks the interpreter that the launcher script names.
fn locate(patroni: &Path) -> Result<PathBuf> {
    let script = std::fs::read_to_string(patroni)?;
    let interpreter = script.lines().next().and_then(|line| line.strip_prefix("#!"));
    let mut words = interpreter.unwrap_or_default().split_whitespace();
    let mut python = Command::new(words.next().context("the launcher names no interpreter")?);
    let output = python
        .args(words)
        .args(["-c", "import patroni; print(patroni.__path__[0])"])
        .output()?;
    ensure!(output.status.success(), "the interpreter cannot import Patroni");
    Ok(String::from_utf8(output.stdout)?.trim_end().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    /// A package that consists of the lines that the image's patches add, except those of one patch.
    fn package_without(omitted: &str) -> tempfile::TempDir {
        let (package, mut count) = (tempfile::tempdir().unwrap(), 0);
        for entry in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../images/postgres")).unwrap() {
            let path = entry.unwrap().path();
            if path.extension().is_none_or(|extension| extension != "patch") {
                continue;
            }
            count += 1;
            let is_omitted = path.to_str().unwrap().ends_with(&format!("-{omitted}.patch"));
            for change in fs::read_to_string(path).unwrap().split("+++ b/patroni/").skip(1) {
                let file = package.path().join(change.lines().next().unwrap());
                let added = change.lines().filter(|line| line.starts_with('+') && !is_omitted);
                fs::create_dir_all(file.parent().unwrap()).unwrap();
                let before = fs::read_to_string(&file).unwrap_or_default();
                fs::write(file, before + &String::from_iter(added)).unwrap();
            }
        }
        assert_eq!(count, PATCHES.len());
        package
    }

    #[test]
    fn a_sentinel_takes_over_only_if_patroni_is_known_to_check_its_lock_again() {
        let missing = [
            None,
            Some("keep-address"),
            Some("recheck-lock, keep-address"),
            Some(UNKNOWN),
        ];
        assert_eq!(missing.map(allow_takeover), [true, true, false, false]);
    }

    #[test]
    fn every_patch_of_the_image_is_noticed_when_it_is_missing() {
        assert!(missing_in(package_without("none").path()).unwrap().is_empty());
        for (name, ..) in PATCHES {
            assert_eq!(missing_in(package_without(name).path()).unwrap(), [name]);
        }
        assert!(missing_in(tempfile::tempdir().unwrap().path()).is_err());
    }
}
