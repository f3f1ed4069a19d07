//! The program `shop-server` as a child process that ends with the value.

use crate::shop::until;
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use shop_contract::env;
use shop_contract::probe::{METRICS, READY};
use shop_kit_telemetry::OPEN_METRICS;
use std::fs::File;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};
use tokio::process::{Child, Command};
use tokio::sync::Mutex;
use uuid::Uuid;

/// A process that starts opens dozens of connections. With several at once, a slow machine takes longer for a log-in
/// than a request waits.
static STARTING: Mutex<()> = Mutex::const_new(());
/// Of user, product, order, inventory and payment.
const OUTBOXES: usize = 5;

/// The binary that is built from the current source.
pub const SERVER: &str = env!("CARGO_BIN_EXE_shop-server");

/// One process of one service.
pub struct Launch {
    /// For example `["work", "order"]`.
    pub arguments: [&'static str; 2],
    pub environment: Vec<(&'static str, String)>,
}

pub struct Process {
    admin: SocketAddr,
    /// Standard output and standard error.
    output: PathBuf,
    _child: Child,
}

impl Process {
    /// Starts all services in one process. Returns when it is ready and its workers have reached their databases.
    pub async fn start(environment: Vec<(&str, String)>, folder: &Path) -> Result<Self> {
        let _turn = STARTING.lock().await;
        let this = Self::spawn(SERVER, &["serve"], environment, folder.join("output")).await?;
        let measured = async || anyhow::Ok(this.metrics().await?.matches("shop_outbox_oldest_seconds{").count());
        until(measured, |outboxes| *outboxes >= OUTBOXES).await?;
        Ok(this)
    }

    /// Starts each process when the previous one is ready.
    pub async fn start_each(launches: Vec<Launch>, folder: &Path) -> Result<Vec<Self>> {
        let _turn = STARTING.lock().await;
        let mut started = Vec::new();
        for Launch { arguments, environment } in launches {
            let output = folder.join(format!("output-{}", started.len()));
            let process = Self::spawn(SERVER, &arguments, environment, output).await;
            started.push(process.with_context(|| format!("starting `{}`", arguments.join(" ")))?);
        }
        Ok(started)
    }

    /// Returns when the process is ready.
    pub async fn spawn(
        program: &str,
        arguments: &[&str],
        environment: Vec<(&str, String)>,
        output: PathBuf,
    ) -> Result<Self> {
        let (admin, file) = (free_address()?, File::create(&output)?);
        let mut command = Command::new(program);
        command.args(arguments).env_clear().envs(environment);
        command.env(env::LISTEN_ADMIN, admin.to_string());
        let _child = command
            .stdout(file.try_clone()?)
            .stderr(file)
            .kill_on_drop(true)
            .spawn()?;
        let this = Self { admin, output, _child };
        until(async || anyhow::Ok(this.get(READY).await), Result::is_ok).await??;
        Ok(this)
    }

    /// As Prometheus gets them.
    pub async fn metrics(&self) -> Result<String> {
        self.get(METRICS).await
    }

    /// The sum of the series whose line holds `label`; `None` if there is none.
    pub async fn metric(&self, name: &str, label: &str) -> Result<Option<u64>> {
        let text = self.metrics().await?;
        let lines = text
            .lines()
            .filter(|line| line.starts_with(name) && line.contains(label));
        let values = lines.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok());
        Ok(values.reduce(|sum, value| sum + value))
    }

    /// The log lines so far whose message holds `text`. Fails if any line is not as all must be.
    pub fn logged(&self, text: &str) -> Result<Vec<Value>> {
        let output = std::fs::read_to_string(&self.output)?;
        let mut found = Vec::new();
        for line in output.split_inclusive('\n').filter(|line| line.ends_with('\n')) {
            let line: Value = serde_json::from_str(line).with_context(|| format!("not JSON: {line}"))?;
            for field in ["timestamp", "level", "message", "shop", "service"] {
                ensure!(line[field].is_string(), "no {field}: {line}");
            }
            if line["message"].as_str().is_some_and(|message| message.contains(text)) {
                found.push(line);
            }
        }
        Ok(found)
    }

    /// Waits for the first of them.
    pub async fn log_line(&self, text: &str) -> Result<Value> {
        let lines = until(async || self.logged(text), |lines| !lines.is_empty()).await;
        Ok(lines.with_context(|| format!("`{text}` in the log"))?.remove(0))
    }

    async fn get(&self, path: &str) -> Result<String> {
        let http = shop_kit_tls::plain_http_client();
        let request = http
            .get(format!("http://{}{path}", self.admin))
            .header("accept", OPEN_METRICS);
        Ok(request.send().await?.error_for_status()?.text().await?)
    }
}

/// Its log is shown when the test has failed.
impl Drop for Process {
    fn drop(&mut self) {
        let output = std::fs::read_to_string(&self.output).unwrap_or_default();
        output
            .lines()
            .filter(|line| !line.contains("DEBUG"))
            .for_each(|line| println!("{line}"));
    }
}

/// On a loopback address of its own, so that nobody else takes the port.
pub fn free_address() -> Result<SocketAddr> {
    let [a, b, ..] = Uuid::new_v4().into_bytes();
    Ok(TcpListener::bind((Ipv4Addr::new(127, a, b, 2), 0))?.local_addr()?)
}

/// A UDP address for a worker's wake-up calls. A worker recognises its own address only on 127.0.0.1, which all tests
/// share. The port is therefore below the ephemeral range, where no other socket takes it before the worker has started.
pub fn free_wake_address() -> Result<SocketAddr> {
    const FIRST_PORT: u32 = 20_000;
    const PORTS: u32 = 10_000;
    static TRIED: AtomicU32 = AtomicU32::new(0);
    let offset = std::process::id() % 100 * 100;
    for _ in 0..PORTS {
        let port = FIRST_PORT + (offset + TRIED.fetch_add(1, Ordering::Relaxed)) % PORTS;
        if let Ok(socket) = UdpSocket::bind((Ipv4Addr::LOCALHOST, u16::try_from(port)?)) {
            return Ok(socket.local_addr()?);
        }
    }
    anyhow::bail!("none of the {PORTS} UDP ports from {FIRST_PORT} is free on 127.0.0.1")
}
