//! A server process that cannot outlive the test process.

use std::fs::File;
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

use super::folder::Folder;

/// The shell forks a watcher and then replaces itself with the server. The watcher kills their process group when
/// standard input closes, which happens however the test process ends. `PR_SET_PDEATHSIG` is not an alternative,
/// because it kills the server as soon as the thread of the test that started it ends.
const WRAPPER: &str = r#"exec 3<&0 </dev/null; (read -r _ <&3; kill -s KILL 0) & exec "$@" 3<&-"#;

const START_TIMEOUT: Duration = Duration::from_secs(180);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
const LOG_LINES: usize = 40;

/// Dropping the value kills the process with SIGKILL.
pub struct Process {
    name: &'static str,
    child: Child,
    log: PathBuf,
}

impl Process {
    /// Starts `binary` in `folder`, and appends its output to the log of `name`.
    pub fn start(
        folder: &Folder,
        name: &'static str,
        binary: &Path,
        arguments: &[String],
        environment: &[(String, String)],
    ) -> Result<Self> {
        let log = folder.log(name);
        let output = File::options().create(true).append(true).open(&log);
        let output = output.with_context(|| format!("cannot write {}", log.display()))?;
        let child = folder
            .command(Path::new("/bin/sh"))
            .args(["-c", WRAPPER, name])
            .arg(binary)
            .args(arguments)
            .envs(environment.iter().cloned())
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()
            .with_context(|| format!("cannot start {name}"))?;
        Ok(Self { name, child, log })
    }

    pub fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Polls until `check` succeeds. Fails with the end of the log if the process exits or the deadline passes.
    pub async fn wait_until<T, F>(&mut self, mut check: impl FnMut() -> F) -> Result<()>
    where
        F: Future<Output = Result<T>>,
    {
        let (name, deadline) = (self.name, Instant::now() + START_TIMEOUT);
        loop {
            let Err(error) = check().await else { return Ok(()) };
            if let Some(status) = self.child.try_wait()? {
                bail!("{name} ended with {status}\n{}", log_tail(name, &self.log));
            }
            ensure!(
                Instant::now() < deadline,
                "{name} was not ready within {START_TIMEOUT:?}: {error:#}\n{}",
                log_tail(name, &self.log)
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub fn log_tail(name: &str, log: &Path) -> String {
    let bytes = std::fs::read(log).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let lines: Vec<&str> = text.lines().collect();
    let tail = lines[lines.len().saturating_sub(LOG_LINES)..].join("\n");
    format!("The log of {name} ends with:\n{tail}")
}

/// Returns distinct ports that are currently free on 127.0.0.1.
pub fn free_ports<const N: usize>() -> Result<[u16; N]> {
    let (mut ports, mut listeners) = ([0; N], Vec::new());
    for port in &mut ports {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).context("cannot listen on 127.0.0.1")?;
        *port = listener.local_addr()?.port();
        listeners.push(listener);
    }
    Ok(ports)
}
