//! `shop-sentinel reload COMMAND FILE...` runs a shell command when mounted files have changed, until the command succeeds.
//! The variable `LOADED` has the concatenated contents of the files from before the server started.

use crate::{name_process, variable};
use anyhow::{Context, Result};
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_secs(10);

struct Watcher {
    command: String,
    files: Vec<PathBuf>,
    loaded: String,
}

pub fn run() -> Result<()> {
    name_process("shop-reload");
    let mut arguments = std::env::args().skip(2);
    let mut watcher = Watcher {
        command: arguments
            .next()
            .context("usage: shop-sentinel reload COMMAND FILE...")?,
        files: arguments.map(PathBuf::from).collect(),
        loaded: variable("LOADED")?,
    };
    loop {
        std::thread::sleep(INTERVAL);
        watcher.poll();
    }
}

impl Watcher {
    fn poll(&mut self) {
        let contents = self.files.iter().filter_map(|file| std::fs::read_to_string(file).ok());
        let contents: String = contents.collect();
        // The shell that set `LOADED` removed trailing newlines too.
        let contents = contents.trim_end_matches('\n');
        if contents == self.loaded {
            return;
        }
        match Command::new("/bin/sh").args(["-c", &self.command]).status() {
            Ok(status) if status.success() => self.loaded = contents.to_owned(),
            Ok(status) => log!("WARNING", "reloading the credentials failed with {status}: retrying"),
            Err(error) => log!("WARNING", "cannot reload the credentials: {error}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn a_change_runs_the_command_until_it_succeeds() {
        let folder = tempfile::tempdir().unwrap();
        let [first, second, runs, works] = ["first", "second", "runs", "works"].map(|name| folder.path().join(name));
        for (file, text) in [(&first, "a\n"), (&second, "b\n"), (&runs, "")] {
            fs::write(file, text).unwrap();
        }
        let mut watcher = Watcher {
            command: format!("echo >> '{}'; test -e '{}'", runs.display(), works.display()),
            files: vec![first, second.clone()],
            loaded: "a\nb".into(),
        };
        let mut runs_after_poll = || {
            watcher.poll();
            fs::read(&runs).unwrap().len()
        };
        assert_eq!(runs_after_poll(), 0);
        fs::write(second, "c\n").unwrap();
        assert_eq!([runs_after_poll(), runs_after_poll()], [1, 2]);
        fs::write(works, "").unwrap();
        assert_eq!([runs_after_poll(), runs_after_poll()], [3, 3]);
    }
}
