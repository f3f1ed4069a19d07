//! The mail server of the user service's tests, as a child process that ends with the value.

use crate::{STOREFRONT, until};
use quoted_printable::{ParseMode, decode};
use std::net::{IpAddr, SocketAddr};
use std::process::Stdio;
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

const SCRIPT: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../services/user/tests/work/mailserver.py"
);

pub struct MailServer {
    pub address: SocketAddr,
    folder: TempDir,
    _server: Child,
}

impl MailServer {
    pub async fn start(ip: IpAddr) -> Self {
        let (folder, mut command) = (tempfile::tempdir().unwrap(), Command::new("/usr/bin/python3"));
        command
            .arg(SCRIPT)
            .arg(folder.path())
            .args(["0", "none"])
            .env("LISTEN", ip.to_string());
        let mut server = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut output = BufReader::new(server.stdout.take().unwrap()).lines();
        let port = output
            .next_line()
            .await
            .unwrap()
            .expect("is python3-aiosmtpd installed?");
        Self {
            address: (ip, port.parse().unwrap()).into(),
            folder,
            _server: server,
        }
    }

    /// Waits for one with these words.
    pub async fn mail(&self, to: &str, words: &str) -> String {
        let inbox = async || {
            let files = std::fs::read_dir(self.folder.path())
                .unwrap()
                .map(|it| it.unwrap().path());
            let mails = files.filter(|it| it.extension().is_some_and(|end| end == "mail"));
            let mails = mails.map(|it| decode(std::fs::read(it).unwrap(), ParseMode::Robust).unwrap());
            let mails = mails.map(|it| String::from_utf8_lossy(&it).into_owned());
            Vec::from_iter(mails.filter(|it| it.starts_with(&format!("X-Envelope-To: {to}"))))
        };
        let mails = until(words, inbox, |all| all.iter().any(|it| it.contains(words))).await;
        mails.into_iter().find(|it| it.contains(words)).unwrap()
    }

    /// That of a link to this page.
    pub async fn token(&self, to: &str, page: &str) -> String {
        let link = format!("{STOREFRONT}/account/{page}#token=");
        let mail = self.mail(to, &link).await;
        mail.split_once(&link).unwrap().1.lines().next().unwrap().to_owned()
    }
}
