//! The operator binary of this build, running as a child process with the token of its ServiceAccount.
//!
//! The operator contacts a datastore only if one of its pods has an IP address or is ready, which never happens here.
//! It places a synthetic order through the gateway's Service name only when pending pods are 15 minutes old, which
//! is longer than a test may run. As a safeguard, the process cannot send DNS queries.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use shop_contract::probe;

use super::folder::Folder;
use super::install::Container;
use super::process::{Process, free_ports};

pub(super) const NAME: &str = "shop-operator";

const PROBE_TIMEOUT: Duration = Duration::from_secs(15);

pub struct Operator {
    folder: Arc<Folder>,
    container: Container,
    process: Option<Process>,
}

impl Operator {
    pub(super) fn new(folder: Arc<Folder>, container: Container) -> Self {
        Self {
            folder,
            container,
            process: None,
        }
    }

    /// Starts the operator unless it is running, and waits until its readiness probe succeeds.
    pub async fn start(&mut self) -> Result<()> {
        if self.process.as_mut().is_some_and(Process::is_running) {
            return Ok(());
        }
        let [port] = free_ports::<1>()?;
        let mut environment = self.container.environment.clone();
        environment.push(("SHOP_OPERATOR_LISTEN".to_owned(), format!("127.0.0.1:{port}")));
        // With zero attempts, the resolver of glibc fails without contacting a name server.
        environment.push(("RES_OPTIONS".to_owned(), "attempts:0".to_owned()));
        let mut process = Process::start(&self.folder, NAME, &binary()?, &self.container.arguments, &environment)?;
        process.wait_until(|| is_ready(port)).await?;
        self.process = Some(process);
        Ok(())
    }

    /// Sends SIGKILL and waits until the process has ended.
    pub fn kill(&mut self) {
        self.process = None;
    }
}

async fn is_ready(port: u16) -> Result<()> {
    let url = format!("http://127.0.0.1:{port}{}", probe::READY);
    let request = shop_kit_tls::plain_http_client().get(url).timeout(PROBE_TIMEOUT);
    let response = request.send().await?;
    let status = response.status();
    let text = response.text().await?;
    ensure!(status.is_success(), "{status}: {text}");
    Ok(())
}

fn binary() -> Result<PathBuf> {
    // Cargo puts the binaries in target/<profile>, and the test executable somewhere below it.
    let executable = std::env::current_exe()?;
    let mut candidates = executable.ancestors().skip(1).map(|directory| directory.join(NAME));
    candidates.find(|path| path.is_file()).with_context(|| {
        format!("{NAME} is missing: run `cargo build --workspace --bins` first, with the same profile as the tests")
    })
}
