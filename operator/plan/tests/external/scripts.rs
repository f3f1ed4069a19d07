//! The scripts in a database's pod: a start touches a partial database and nothing else, and a change of the primary
//! holds clients back no longer than it takes.

use std::process::Command;

fn passes(file: &str, tests: usize) {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/src/component/postgres/");
    let done = Command::new("python3")
        .args(["-B", &format!("{folder}{file}")])
        .output()
        .expect("python3 is there");
    let told = String::from_utf8_lossy(&done.stderr);
    let ran = format!("Ran {tests} tests");
    assert!(done.status.success() && told.contains(&ran), "{told}");
}

#[test]
#[ignore = "needs Python; ./shop test runs it"]
fn only_a_partial_database_is_touched() {
    passes("start_test.py", 20);
}

#[test]
#[ignore = "needs Python; ./shop test runs it"]
fn clients_wait_for_the_next_primary() {
    passes("switchover_test.py", 7);
}
