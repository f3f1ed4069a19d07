//! The mail server of the user service's tests, as a child process that ends with the value.

use anyhow::{Context, Result};
use shop_contract::env;
use std::process::Stdio;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../user/tests/work/mailserver.py");

pub struct MailServer {
    port: String,
    _server: (Child, TempDir),
}

impl MailServer {
    pub async fn start() -> Result<Self> {
        let (folder, mut command) = (tempfile::tempdir()?, Command::new("/usr/bin/python3"));
        command.arg(SCRIPT).arg(folder.path()).args(["0", "none"]);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let mut output = BufReader::new(child.stdout.take().context("its output")?).lines();
        let port = output.next_line().await?.context("is python3-aiosmtpd installed?")?;
        Ok(Self {
            port,
            _server: (child, folder),
        })
    }

    pub fn environment(&self) -> [(&'static str, String); 4] {
        [
            (env::SMTP_HOST, "127.0.0.1".into()),
            (env::SMTP_PORT, self.port.clone()),
            (env::SMTP_TLS, "none".into()),
            (env::SMTP_FROM, "shop@tea.example".into()),
        ]
    }
}
