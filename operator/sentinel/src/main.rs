//! `shop-sentinel`: the fast part of a failover, beside the data. It runs in the container of each member of a shard and of
//! each of its poolers, and needs no operator. Without it Patroni alone fails over, when the leader lock has expired.
//! It is also the instance manager, which starts and stops the servers in these pods.
//! See docs/failover.md and docs/decisions/instance-manager.md.

/// In the shape of the lines of PostgreSQL and Patroni around it.
macro_rules! log {
    ($level:literal, $($words:tt)*) => {
        eprintln!("{:.3} {}: sentinel: {}", jiff::Timestamp::now(), $level, format_args!($($words)*))
    };
}

mod backup;
mod beat;
mod container;
mod instance;
mod member;
mod pooler;
mod reload;
mod silence;
mod supervisor;
mod vote;

use anyhow::{Context, Result, anyhow, ensure};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Files of a pod's certificate.
const AUTHORITIES: &str = "ca.crt";
const CERTIFICATE: &str = "tls.crt";
const KEY: &str = "tls.key";

/// The same provider as in `shop-kit-tls`, on which this small binary does not depend.
#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange, but the whole workspace is built with it"
)]
fn crypto_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let words = Vec::from_iter(std::env::args());
    let outcome = match Vec::from_iter(words.iter().map(String::as_str)).as_slice() {
        [instance::rewind::LINK, arguments @ ..] => instance::rewind::run(arguments),
        [_, arguments @ ..] => run(arguments).await.map(|()| 0),
        [] => Ok(1),
    };
    // An error is a single line, because the shop's status quotes the last line of a container's log.
    let code = outcome.unwrap_or_else(|error| {
        eprintln!("{error:#}");
        1
    });
    // Returning would wait for any DNS lookup that has timed out.
    std::process::exit(code)
}

async fn run(arguments: &[&str]) -> Result<()> {
    match arguments {
        ["member", ..] => member::run().await,
        ["pooler", ..] => pooler::run().await,
        ["backup", ..] => backup::main(),
        ["instance", rest @ ..] => instance::run(rest).await,
        ["pgbouncer", rest @ ..] => pooler::lifecycle::run(rest).await,
        ["supervise", helpers] => supervisor::run(helpers),
        ["install", path] => install(path),
        ["--version", ..] => {
            println!("shop-sentinel {}", env!("CARGO_PKG_VERSION"));
            Ok(())
        }
        _ => Err(anyhow!(
            "usage: shop-sentinel member | pooler | backup | instance | pgbouncer | supervise | install"
        )),
    }
}

/// An init container copies this binary for a container with a custom image.
fn install(path: &str) -> Result<()> {
    // A running binary cannot be overwritten, but it can be replaced.
    let new = format!("{path}.new");
    let copied = std::fs::copy(own_binary()?, &new).and_then(|_| std::fs::rename(&new, path));
    copied.with_context(|| format!("cannot write {path}"))
}

fn own_binary() -> Result<PathBuf> {
    std::env::current_exe().context("cannot find the path of shop-sentinel")
}

/// Signals the container's first process. The standard library cannot send signals, and the image has no `kill` binary.
fn signal_server(name: &str) -> Result<()> {
    let status = Command::new("/bin/sh")
        .args(["-c", &format!("kill -{name} 1")])
        .status();
    ensure!(status?.success(), "cannot send SIG{name} to the server");
    Ok(())
}

/// Replaces a file atomically. Only this user can read the new file.
fn replace_file(path: &Path, text: &str) -> Result<()> {
    let new = path.with_extension(format!("new-{}", std::process::id()));
    let mut options = std::fs::File::options();
    let file = options.write(true).create(true).truncate(true).mode(0o600).open(&new);
    let written = file.and_then(|mut file| file.write_all(text.as_bytes()));
    let replaced = written.and_then(|()| std::fs::rename(&new, path));
    replaced.with_context(|| format!("cannot write {}", path.display()))
}

fn variable(name: &str) -> Result<String> {
    std::env::var(name).with_context(|| format!("{name} is not set"))
}

/// Gives a helper process its own name in `ps`, so that a signal for the sentinel does not reach it.
fn name_process(name: &str) {
    let _ = std::fs::write("/proc/self/comm", name);
}

/// None in a shop that speaks clear text.
fn certificate_folder() -> Option<PathBuf> {
    std::env::var_os("SHOP_TLS").map(PathBuf::from)
}

/// As it is now.
fn password(key: &str) -> Result<String> {
    let file = format!("{}/{key}", variable("PASSWORDS")?);
    std::fs::read_to_string(&file).with_context(|| format!("cannot read {file}"))
}

/// Logs what comes up many times a second only when it changes.
#[derive(Default)]
struct Once(String);

impl Once {
    fn warn(&mut self, text: String) {
        if self.0 != text {
            log!("WARNING", "{text}");
            self.0 = text;
        }
    }

    fn clear(&mut self) {
        self.0.clear();
    }
}
