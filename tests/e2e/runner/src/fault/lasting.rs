//! Runs the scripts in tests/e2e/faults. Each is a process that reverts its fault when its input ends, which also happens
//! when this program is killed.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{BufRead, BufReader};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result, bail, ensure};

use shop_dev::place::Place;
use shop_dev::shop::demo::{NAME, NAMESPACE};
use shop_dev::{choice, command};

const FOLDER: &str = "tests/e2e/faults";

/// Lasts until it is undone or dropped.
pub struct Injected {
    process: Child,
    /// What a person would find out about it, such as `POD`.
    pub facts: BTreeMap<String, String>,
}

impl Injected {
    pub fn new(place: &Place, fault: &str, arguments: &[&str], log: &Path) -> Result<Injected> {
        let mut run = Command::new(place.checkout.join(FOLDER).join("run"));
        run.arg(fault).args(arguments).envs(environment(place));
        run.env("HOST_ADDRESS", choice::family(place).host());
        run.env("SHOP_TOOL", std::env::current_exe()?);
        run.stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(command::open_log(log)?);
        // Ctrl-C must not reach the commands that undo it.
        let mut process = run
            .process_group(0)
            .spawn()
            .context("cannot start tests/e2e/faults/run")?;
        let told = BufReader::new(process.stdout.take().context("its output is not a pipe")?);
        let mut injected = Injected {
            process,
            facts: BTreeMap::new(),
        };
        for line in told.lines() {
            let line = line?;
            if line == "injected" {
                return Ok(injected);
            }
            injected
                .facts
                .extend(line.split_once('=').map(|(name, value)| (name.into(), value.into())));
        }
        bail!("the fault {fault} cannot be injected")
    }

    pub fn undo(mut self) -> Result<()> {
        // Closes its input before it waits.
        ensure!(self.process.wait()?.success(), "the fault cannot be undone");
        Ok(())
    }
}

impl Drop for Injected {
    fn drop(&mut self) {
        let _ = self.process.wait();
    }
}

pub fn script(checkout: &Path, fault: &str) -> PathBuf {
    checkout.join(FOLDER).join(format!("{fault}.sh"))
}

/// Of a shell that works on the demo shop.
pub fn environment(place: &Place) -> [(&'static str, OsString); 4] {
    let mut path = place.bin().into_os_string();
    path.push(":");
    path.push(std::env::var_os("PATH").unwrap_or_default());
    [
        ("PATH", path),
        ("KUBECONFIG", place.kubeconfig().into()),
        ("NAMESPACE", NAMESPACE.into()),
        ("SHOP", NAME.into()),
    ]
}
