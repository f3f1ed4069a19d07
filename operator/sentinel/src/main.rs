//! `shop-sentinel`: the fast part of a failover, beside the data. It runs in the container of each member of a shard and of
//! each of its poolers, and needs no operator. Without it Patroni alone fails over, when the leader lock has expired.
//! See docs/failover.md.

/// In the shape of the lines of PostgreSQL and Patroni around it.
macro_rules! log {
    ($level:literal, $($words:tt)*) => {
        eprintln!("{:.3} {}: sentinel: {}", jiff::Timestamp::now(), $level, format_args!($($words)*))
    };
}

mod backup;
mod beat;
mod member;
mod pooler;
mod reload;
mod silence;
mod vote;

use anyhow::{Context, Result, bail};
use std::path::PathBuf;

/// Files of a pod's certificate.
const AUTHORITIES: &str = "ca.crt";
const CERTIFICATE: &str = "tls.crt";
const KEY: &str = "tls.key";

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    match std::env::args().nth(1).as_deref() {
        Some("member") => member::run().await,
        Some("pooler") => pooler::run().await,
        Some("backup") => backup::main(),
        Some("reload") => reload::run(),
        Some("watchdog") => pooler::watchdog::run(),
        Some("--version") => {
            println!("shop-sentinel {}", env!("CARGO_PKG_VERSION"));
            Ok(())
        }
        _ => bail!("usage: shop-sentinel member | pooler | backup | reload | watchdog"),
    }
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
