//! The test that runs the workspace's binaries.

use crate::release::check;
use crate::surface::command_lines;

#[test]
#[ignore = "needs the workspace's binaries; ./shop test runs it"]
fn command_lines_are_still_served() -> anyhow::Result<()> {
    check("command-lines", &command_lines::lines()?)
}
