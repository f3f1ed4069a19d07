//! Notices the exit of the WAL sender or WAL receiver. This costs far less than asking the server whether it still replicates.

use std::time::Duration;
use tokio::sync::mpsc;

const INTERVAL: Duration = Duration::from_millis(250);

#[derive(Default)]
pub struct Process {
    /// The process ID, and a channel that closes when the process has exited.
    watched: Option<(i32, mpsc::Receiver<()>)>,
}

impl Process {
    /// Returns when the process has exited. If it cannot be watched, returns after [`INTERVAL`].
    pub async fn exit(&mut self, id: i32) {
        self.watched.take_if(|(watched, _)| *watched != id);
        let (_, running) = self.watched.get_or_insert_with(|| (id, watch(id)));
        if running.is_closed() {
            tokio::time::sleep(INTERVAL).await;
        } else {
            running.recv().await;
        }
    }
}

/// A thread wakes up once for each interval, whereas Tokio's timer wheel usually wakes up twice.
fn watch(id: i32) -> mpsc::Receiver<()> {
    let (sender, receiver) = mpsc::channel(1);
    let folder = format!("/proc/{id}");
    // If the thread cannot start, the channel closes.
    let _ = std::thread::Builder::new().spawn(move || {
        while !sender.is_closed() && std::fs::exists(&folder).unwrap_or(false) {
            std::thread::sleep(INTERVAL);
        }
    });
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::{Command, Stdio};
    use tokio::time::timeout;

    #[tokio::test]
    async fn the_wait_ends_with_the_process() {
        let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().unwrap();
        let (mut process, id) = (Process::default(), child.id().cast_signed());
        let is_early = timeout(INTERVAL * 2, process.exit(id)).await.is_ok();
        // This closes its input.
        child.wait().unwrap();
        assert!(!is_early);
        timeout(Duration::from_secs(30), process.exit(id)).await.unwrap();
    }
}
