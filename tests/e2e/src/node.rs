//! Takes a node out of service while a test acts. The node returns even if the test fails or is cancelled.

use std::io::{Read, Write};
use std::os::unix::net::UnixStream;
use std::process::Command;

use anyhow::{Result, ensure};
use tokio::task::spawn_blocking;

type Action = fn(&str) -> Result<()>;

/// Drains the node with kubectl, which respects disruption budgets.
pub async fn while_drained(node: &str, act: impl Future<Output = ()>) {
    let drain: Action = |node| {
        let flags = ["--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s"];
        run(Command::new("kubectl").args(["drain", node]).args(flags))
    };
    let uncordon: Action = |node| run(Command::new("kubectl").args(["uncordon", node]));
    between(drain, uncordon, node, act).await;
}

/// Kills all processes of the node at once, as a power failure would. Requires the embedded cluster.
pub async fn while_lost(node: &str, act: impl Future<Output = ()>) {
    between(|node| power("kill", node), |node| power("start", node), node, act).await;
}

async fn between(begin: Action, end: Action, node: &str, act: impl Future<Output = ()>) {
    let (undo, name) = (Undo(end, node.to_owned()), node.to_owned());
    let begun = spawn_blocking(move || begin(&name)).await.expect("it does not panic");
    begun.expect("the node can be taken out of service");
    act.await;
    spawn_blocking(move || drop(undo)).await.expect("it does not panic");
}

struct Undo(Action, String);

impl Drop for Undo {
    fn drop(&mut self) {
        if let Err(error) = self.0(&self.1) {
            eprintln!("{} did not return to service: {error:#}", self.1);
        }
    }
}

/// This requires root, which the tests do not have. `./shop test` therefore does it for them on request.
fn power(verb: &str, node: &str) -> Result<()> {
    let Some(socket) = std::env::var_os("SHOP_NODE_SOCKET") else {
        return run(Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../shop")).args(["node", verb, node]));
    };
    let (mut stream, mut answer) = (UnixStream::connect(socket)?, String::new());
    writeln!(stream, "{verb} {node}")?;
    stream.read_to_string(&mut answer)?;
    ensure!(answer == "ok", "cannot {verb} {node}: {answer}");
    Ok(())
}

fn run(command: &mut Command) -> Result<()> {
    let ended = command.output()?;
    let complaint = String::from_utf8_lossy(&ended.stderr);
    ensure!(ended.status.success(), "{command:?} failed: {complaint}");
    Ok(())
}
