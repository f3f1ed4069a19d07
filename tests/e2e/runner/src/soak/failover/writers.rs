//! A writer in each member's container, so on every side of every cut. It writes whenever its server is a primary.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Write as _};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::sleep;
use std::time::Duration;

use anyhow::Result;
use jiff::Timestamp;

use super::history::Write;
use shop_dev::shop::demo::NAMESPACE;

const INTERVAL: Duration = Duration::from_millis(100);
/// Looking for a member takes processors from the customers.
const RECONNECT: Duration = Duration::from_secs(1);

pub const CREATE: &str = "drop table if exists soak_writes; create table soak_writes (id bigint primary key)";
pub const READ: &str = "select id from soak_writes; drop table soak_writes";

/// They end when this is dropped, each once its last write has an answer.
pub struct Writers(Arc<Shared>);

#[derive(Default)]
struct Shared {
    is_over: AtomicBool,
    next: AtomicU64,
    writes: Mutex<Vec<Write>>,
}

impl Writers {
    pub fn begin(members: impl Iterator<Item = String>) -> Writers {
        let shared = Arc::new(Shared::default());
        for member in members {
            let shared = shared.clone();
            std::thread::spawn(move || {
                while !shared.is_over.load(Ordering::Relaxed) {
                    if let Some(mut psql) = connect(&member) {
                        write(&mut psql, &member, &shared);
                        let _ = psql.wait();
                    }
                    sleep(RECONNECT);
                }
            });
        }
        Writers(shared)
    }

    /// Those that were acknowledged so far.
    pub fn writes(&self) -> Vec<Write> {
        self.0.writes.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Drop for Writers {
    fn drop(&mut self) {
        self.0.is_over.store(true, Ordering::Relaxed);
    }
}

/// From the answer to [`READ`].
pub fn kept(rows: &str) -> Result<BTreeSet<u64>> {
    Ok(rows.lines().map(str::parse).collect::<Result<_, _>>()?)
}

/// Outside the pod's cgroup, so that it is neither frozen nor killed with it.
fn connect(member: &str) -> Option<Child> {
    let mut processes = std::fs::read_dir("/proc").ok()?.flatten();
    let (pid, port) = processes.find_map(|process| {
        let read = |file: &str| std::fs::read_to_string(process.path().join(file)).ok();
        read("comm").filter(|name| name.trim() == "patroni")?;
        let environment = read("environ")?;
        let variable = |name: &str| environment.split('\0').find_map(|entry| entry.strip_prefix(name));
        variable("POD_NAME=").filter(|pod| *pod == member)?;
        read("root/run/secrets/kubernetes.io/serviceaccount/namespace").filter(|name| name == NAMESPACE)?;
        Some((process.file_name(), variable("PGPORT=")?.to_owned()))
    })?;
    let mut psql = Command::new("nsenter");
    psql.arg("--target")
        .arg(pid)
        .args(["--mount", "--setuid=26", "--setgid=26"]);
    psql.args([
        "/usr/lib/postgresql/17/bin/psql",
        "-XAtq",
        "-U",
        "postgres",
        "-p",
        &port,
    ]);
    psql.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    psql.spawn().ok()
}

/// Until the connection ends.
fn write(psql: &mut Child, member: &str, shared: &Shared) -> Option<()> {
    let (mut input, mut output) = (psql.stdin.take()?, BufReader::new(psql.stdout.take()?).lines());
    while !shared.is_over.load(Ordering::Relaxed) {
        let (id, begun) = (shared.next.fetch_add(1, Ordering::Relaxed), Timestamp::now());
        // The row is printed after the commit.
        let script = format!(
            "select not pg_is_in_recovery() as is_primary \\gset\n\\if :is_primary\n\
             insert into soak_writes values ({id}) returning left(pg_walfile_name(pg_current_wal_lsn()), 8);\n\
             \\endif\n\\echo"
        );
        writeln!(input, "{script}").ok()?;
        if let Ok(timeline) = u32::from_str_radix(&output.next()?.ok()?, 16) {
            let write = Write {
                id,
                member: member.to_owned(),
                timeline,
                begun,
                acknowledged: Timestamp::now(),
            };
            shared.writes.lock().unwrap_or_else(PoisonError::into_inner).push(write);
            output.next()?.ok()?;
        }
        sleep(INTERVAL);
    }
    Some(())
}
