//! The `shop` script refuses a machine that it cannot work on, before it installs or builds anything.

#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::os::unix::fs::PermissionsExt;
use std::process::Command;

/// Runs `./shop VERB` with one program replaced by a script, and returns what it printed.
fn refusal_with(verb: &str, program: &str, script: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    // If the refusal is missing, the script must not get as far as starting a cluster.
    for (name, body) in [
        (program, script),
        ("apt-get", "exit 1"),
        ("cargo", "exit 1"),
        ("sudo", "exit 1"),
    ] {
        let file = folder.path().join(name);
        std::fs::write(&file, format!("#!/bin/sh\n{body}\n")).unwrap();
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o755)).unwrap();
    }
    let path = format!("{}:{}", folder.path().display(), std::env::var("PATH").unwrap());
    let done = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../shop"))
        .arg(verb)
        .env("PATH", path)
        .env("SHOP_CACHE", folder.path().join("cache"))
        .output()
        .unwrap();
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(!done.status.success() && said.lines().count() == 1, "{said}");
    said
}

/// One test: a process that another thread starts would hold these scripts open for writing while they are run.
#[test]
fn another_system_a_full_disk_or_an_old_interpreter_is_refused_in_one_sentence() {
    assert!(refusal_with("up", "uname", "echo Darwin").contains("this needs Linux"));
    let full = "echo header; echo disk 99999999 97902847 2097152 98% /";
    assert!(refusal_with("up", "df", full).contains("has 2 GiB free, but ./shop up needs 15 GiB"));
    for node in ["echo v24.11.0", "exit 127"] {
        assert!(refusal_with("browser", "node", node).contains("needs Node.js 26 or newer"));
    }
    assert!(refusal_with("fuzz", "python3.15", "exit 127").contains("needs python3.15"));
}
