//! Runs several test programs at once. Cargo runs them one after another, and many of them mostly wait for their servers.
//! Each *lane* is the same `cargo test`, with this tool as Cargo's runner. The first lane to reach a program runs it, and
//! the others skip it. Unlike a process for each test, this lets the tests of a program share their servers.

use std::ffi::OsString;
use std::fs::File;
use std::io::ErrorKind;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

/// The first argument of the tool when Cargo runs it. The directory of claims and the program's command line follow.
const MARK: &str = "run-unless-claimed";

/// The value of Cargo's `--config` for a lane. All lanes of a run share the directory `claims`, which must be empty.
pub fn config(claims: &Path) -> Result<String> {
    let tool = std::env::current_exe().context("cannot find the current executable")?;
    let runner = serde_json::to_string(&(tool, MARK, claims))?;
    Ok(format!("target.'cfg(all())'.runner = {runner}"))
}

/// Returns `None` unless Cargo has started this process for a lane. A program that is run replaces the process.
pub fn serve_cargo() -> Option<Result<()>> {
    let arguments = Vec::from_iter(std::env::args_os().skip(1));
    match arguments.as_slice() {
        [mark, claims, program, rest @ ..] if mark == MARK => Some(run(Path::new(claims), Path::new(program), rest)),
        _ => None,
    }
}

fn run(claims: &Path, program: &Path, arguments: &[OsString]) -> Result<()> {
    if !claim(claims, program)? {
        return Ok(());
    }
    Err(Command::new(program).args(arguments).exec()).with_context(|| format!("cannot start {}", program.display()))
}

/// Cargo gives every test program a file name with a different hash.
fn claim(claims: &Path, program: &Path) -> Result<bool> {
    let file = claims.join(program.file_name().context("the test program has no name")?);
    match File::create_new(&file) {
        Ok(_) => Ok(true),
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(false),
        Err(error) => Err(error).with_context(|| format!("cannot create {}", file.display())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_skipped_only_if_another_lane_has_claimed_it() {
        let claims = tempfile::tempdir().unwrap();
        let claimed = ["out/a-1", "out/a-2", "out/a-1"].map(|it| claim(claims.path(), Path::new(it)).unwrap());
        assert_eq!(claimed, [true, true, false]);
        claim(&claims.path().join("missing"), Path::new("out/a-3")).unwrap_err();
    }
}
