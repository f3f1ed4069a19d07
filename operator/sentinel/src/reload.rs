//! Notices when the mounted certificate or passwords have changed.

use anyhow::Result;
use std::path::PathBuf;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(10);

pub struct Watcher {
    files: Vec<PathBuf>,
    loaded: String,
}

pub fn contents(files: &[PathBuf]) -> String {
    let contents = files.iter().filter_map(|file| std::fs::read_to_string(file).ok());
    contents.collect()
}

impl Watcher {
    /// `loaded` has the [`contents`] of the files from before the server started.
    pub fn new(files: Vec<PathBuf>, loaded: String) -> Self {
        Self { files, loaded }
    }

    /// Calls `reload` after each change, until it succeeds.
    pub fn run(mut self, reload: impl Fn() -> Result<()>) -> ! {
        loop {
            std::thread::sleep(INTERVAL);
            self.poll(&reload);
        }
    }

    fn poll(&mut self, reload: impl FnOnce() -> Result<()>) {
        let found = contents(&self.files);
        if found != self.loaded {
            match reload() {
                Ok(()) => self.loaded = found,
                Err(error) => log!("WARNING", "cannot reload the credentials, retrying: {error:#}"),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_reloaded_until_that_succeeds() {
        let folder = tempfile::tempdir().unwrap();
        let files = ["first", "second"].map(|name| folder.path().join(name));
        files.iter().for_each(|file| std::fs::write(file, "old").unwrap());
        let mut watcher = Watcher::new(files.to_vec(), contents(&files));
        let mut reloads = |succeeds: bool| {
            let mut is_called = false;
            watcher.poll(|| {
                is_called = true;
                anyhow::ensure!(succeeds, "the file cannot be written");
                Ok(())
            });
            is_called
        };
        assert!(!reloads(true));
        std::fs::write(&files[1], "new").unwrap();
        assert_eq!([false, false, true, true].map(reloads), [true, true, true, false]);
    }
}
