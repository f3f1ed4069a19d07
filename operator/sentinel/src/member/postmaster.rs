//! Whether the postmaster leaves a connection waiting without asking for a processor. From outside, that cannot be told from
//! a saturated server, so the poolers' own trials have to wait far longer.

use std::io::{self, ErrorKind, Read};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// From the beginning of one trial to that of the next. Each costs the server a process.
const INTERVAL: Duration = Duration::from_millis(1750);
/// The same while the kernel shows that the postmaster is waiting for connections.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);
const PATIENCE: Duration = Duration::from_millis(500);

pub struct Postmaster {
    socket: PathBuf,
    last: Option<Trial>,
}

/// A connection that says nothing and hangs up. The server logs nothing about it.
struct Trial {
    stream: UnixStream,
    begun: Instant,
    process: Option<i32>,
    /// Before it began.
    sleeps: Option<u64>,
}

impl Postmaster {
    pub fn new(socket: PathBuf) -> Self {
        Self { socket, last: None }
    }

    /// Returns at once. A server that refuses connections is for the probes to find.
    pub async fn hangs(&mut self, now: Instant) -> bool {
        if let Some(trial) = &mut self.last {
            let age = now.saturating_duration_since(trial.begun);
            if trial.waits() && trial.sleeps.is_some() && trial.process.and_then(sleeps) == trial.sleeps {
                return age >= PATIENCE;
            }
            // A saturated server needs no more of them.
            if age < INTERVAL || trial.waits() {
                return false;
            }
            if age < IDLE_INTERVAL && trial.process.is_some_and(is_idle) {
                return false;
            }
        }
        self.last = self.begin(now).await.ok();
        false
    }

    /// Whether a connection is still waiting for the postmaster.
    pub fn is_on_trial(&mut self) -> bool {
        self.last.as_mut().is_some_and(Trial::waits)
    }

    async fn begin(&self, now: Instant) -> io::Result<Trial> {
        let sleeps = self.last.as_ref().and_then(|last| sleeps(last.process?));
        let stream = tokio::net::UnixStream::connect(&self.socket).await?;
        let process = stream.peer_cred()?.pid();
        let stream = stream.into_std()?;
        stream.shutdown(Shutdown::Write)?;
        Ok(Trial {
            stream,
            begun: now,
            process,
            sleeps,
        })
    }
}

impl Trial {
    /// For the server to hang up too.
    fn waits(&mut self) -> bool {
        matches!(self.stream.read(&mut [0]), Err(error) if error.kind() == ErrorKind::WouldBlock)
    }
}

/// Whether a process sleeps in epoll_wait(2), which the postmaster does only to wait for connections. False if the kernel
/// does not tell; see proc_pid_wchan(5).
fn is_idle(process: i32) -> bool {
    let read = |file: &str| std::fs::read_to_string(format!("/proc/{process}/{file}")).unwrap_or_default();
    is_in_epoll(&read("wchan"), &read("stat"))
}

fn is_in_epoll(function: &str, stat: &str) -> bool {
    let is_asleep = stat
        .rsplit_once(") ")
        .is_some_and(|(_, fields)| fields.starts_with('S'));
    is_asleep && matches!(function, "ep_poll" | "do_epoll_wait")
}

/// How often a process has gone to sleep, by proc_pid_status(5). None while it runs or waits for a processor, and in a
/// sandbox that does not count.
fn sleeps(process: i32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let field = |name| status.lines().find_map(|line| Some(line.strip_prefix(name)?.trim()));
    let count = field("voluntary_ctxt_switches:")?.parse().ok()?;
    (count > 0 && !field("State:")?.starts_with('R')).then_some(count)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;
    use std::process::{Command, Stdio};

    /// Takes a connection for each line of its input, and ends with that. `busy` keeps it waiting.
    const SERVER: &str = "
import os, socket, sys
server = socket.socket(socket.AF_UNIX); server.bind(sys.argv[1]); server.listen()
os.write(1, b'.')
for line in sys.stdin:
    connection = server.accept()[0]
    if 'busy' not in line: connection.close()
    os.write(1, b'.')
os.remove(sys.argv[1])";

    #[test]
    fn only_a_postmaster_that_waits_for_connections_needs_no_trial() {
        let is_idle = |function: &str, state: &str| is_in_epoll(function, &format!("7 (postgres) {state} 1 7"));
        assert!(is_idle("do_epoll_wait", "S") && is_idle("ep_poll", "S"));
        for (function, state) in [
            ("do_signal_stop", "T"),
            ("pipe_write", "S"),
            ("ep_poll", "D"),
            ("0", "S"),
        ] {
            assert!(!is_idle(function, state), "{function} {state}");
        }
    }

    #[tokio::test]
    async fn one_that_does_not_stir_hangs_and_one_that_is_busy_does_not() {
        let socket = std::env::temp_dir().join(format!("postmaster-{}", std::process::id()));
        let mut server = Command::new("python3");
        server.args(["-c", SERVER]).arg(&socket);
        let mut server = server.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut tell = |line: &str| {
            server.stdin.as_ref().unwrap().write_all(line.as_bytes()).unwrap();
            server.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
            let state = || std::fs::read_to_string(format!("/proc/{}/stat", server.id())).unwrap();
            while [") R ", ") D "].iter().any(|awake| state().contains(awake)) {
                std::thread::sleep(Duration::from_millis(10));
            }
        };
        let (mut postmaster, start) = (Postmaster::new(socket), Instant::now());
        let mut hangs = async |second| postmaster.hangs(start + Duration::from_secs(second)).await;
        tell("");
        assert!(!hangs(0).await);
        tell("well\n");
        assert_eq!([hangs(2).await, hangs(3).await], [false, true]);
        tell("well\n");
        assert!(!hangs(4).await);
        tell("busy\n");
        assert!(!hangs(60).await);
        server.wait().unwrap();
    }
}
