use super::*;
use crate::instance::fixtures::{CONFIG, CONTROL, Control, File, Fixture, SCOPE, SYNC, database, file};
use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;

const YOUNG: Control = Control::YOUNG;
const ANY_IDENTIFIER: [Option<&str>; 4] = [None, Some(""), Some("7"), Some("8")];

fn of(control: Control) -> Vec<File> {
    database(Some(control.text()))
}

fn with(files: &[File], path: &str) -> Vec<File> {
    [files, &[file(path, "")]].concat()
}

fn marked(files: &[File]) -> Vec<File> {
    with(files, ".unfinished")
}

fn paths<'a>(paths: impl IntoIterator<Item = &'a str>) -> BTreeSet<String> {
    paths.into_iter().map(str::to_owned).collect()
}

/// What `pg_basebackup` leaves when it is killed while copying, by a power failure, and while syncing.
fn partial_clones() -> [Vec<File>; 4] {
    let label = || file("postgres/backup_label", "");
    let manifest = file("postgres/backup_manifest.tmp", "");
    [
        vec![label()],
        vec![label(), file(CONTROL, "")],
        vec![label(), file(CONTROL, &"\0".repeat(8192))],
        vec![label(), file(CONTROL, &YOUNG.text()), manifest],
    ]
}

/// The next step, and the files before and after.
fn repair(files: &[File], identifier: Option<&str>, pod: &str) -> (Next, BTreeSet<String>, BTreeSet<String>) {
    let fixture = Fixture::new(files);
    let before = fixture.files();
    let next = fixture.member(pod).repair(identifier, false).unwrap();
    (next, before, fixture.files())
}

fn assert_untouched(files: &[File], identifier: Option<&str>, pod: &str, expected: Next) {
    let (next, before, after) = repair(files, identifier, pod);
    assert_eq!((next, after), (expected, before), "{files:?} {identifier:?} {pod}");
}

fn assert_set_aside(files: &[File], identifier: Option<&str>, pod: &str, expected: Next) {
    let (next, before, after) = repair(&marked(files), identifier, pod);
    let renamed = before
        .iter()
        .map(|path| path.replace("postgres/", "postgres.incomplete/"));
    assert_eq!((next, after), (expected, renamed.collect()), "{files:?} {pod}");
}

fn assert_removed(files: &[File], pod: &str) {
    let (next, _, after) = repair(files, Some("7"), pod);
    assert_eq!((next, after), (Next::Start, paths([".unfinished"])), "{files:?}");
}

/// The members that `pod` has to wait for, and the message if they do not appear.
fn newest_elsewhere(files: &[File], sync: &Value, pod: &str, config: &Value) -> (Vec<String>, String) {
    let fixture = Fixture::new(&[]);
    let member = fixture.member(pod);
    let [config, sync] = [config, sync].map(|annotations| json!({"metadata": {"annotations": annotations}}));
    let others = member.newest_elsewhere(&config, &sync, !files.is_empty());
    let message = member.way_out(&others, !files.is_empty());
    (others.into_iter().map(str::to_owned).collect(), message)
}

#[test]
fn an_empty_volume_is_marked() {
    for identifier in [None, Some(""), Some("7")] {
        let (next, _, after) = repair(&[], identifier, "x-0");
        assert_eq!((next, after), (Next::Start, paths([".unfinished"])));
    }
}

#[tokio::test]
async fn a_member_that_was_interrupted_before_writing_anything_lets_the_others_finish_first() {
    let fixture = Fixture::new(&marked(&[]));
    let member = fixture.member("x-0");
    assert_eq!(member.repair(Some(""), false).unwrap(), Next::Wait);
    assert_eq!(member.repair(Some(""), true).unwrap(), Next::ReleaseBootstrap);
    fixture.set_identifier(Some(""));
    member.wait_for_turn(Duration::ZERO).await.unwrap();
    assert_eq!(fixture.api.annotation(CONFIG, INITIALIZE), None);
}

#[tokio::test]
async fn a_bootstrap_that_has_finished_in_the_meantime_is_not_released() {
    let fixture = Fixture::new(&[]);
    fixture.set_identifier(Some("7"));
    let stale = json!({"metadata": {"resourceVersion": "0"}});
    assert!(!fixture.member("x-0").release_bootstrap(&stale).await.unwrap());
    assert_eq!(fixture.api.annotation(CONFIG, INITIALIZE).as_deref(), Some("7"));
}

#[test]
fn a_database_without_the_marker_is_never_touched() {
    for identifier in ANY_IDENTIFIER {
        for files in [database(None), of(YOUNG), of(Control::STANDBY)] {
            assert_untouched(&files, identifier, "x-0", Next::Start);
        }
    }
}

#[test]
fn whatever_may_hold_data_is_kept() {
    let at = |checkpoint, timeline| Control {
        checkpoint,
        timeline,
        ..YOUNG
    };
    let rewound = with(&of(Control::STANDBY), "postgres/backup_label");
    let others = [rewound, with(&of(YOUNG), "postgres/standby.signal")];
    let controls = [
        Control::STANDBY,
        at("0/3000028", "1"),
        at("0/2000080", "2"),
        at("1/0", "1"),
    ];
    for files in controls.map(of).into_iter().chain(others) {
        for identifier in ANY_IDENTIFIER {
            for pod in ["x-0", "x-1"] {
                assert_untouched(&marked(&files), identifier, pod, Next::Start);
            }
        }
    }
}

#[test]
fn a_complete_clone_is_a_standby_before_patroni_sees_it() {
    let clone = with(&with(&of(YOUNG), "postgres/backup_label"), "postgres/backup_manifest");
    for files in [marked(&clone), clone] {
        let fixture = Fixture::new(&with(&files, "postgres/postmaster.pid"));
        let root = fixture.volume.root.display();
        let pg_ctl = format!("cd {root} && test -e postgres/standby.signal && touch $1");
        fixture.install("pg_ctl", &pg_ctl);
        assert_eq!(fixture.member("x-0").repair(Some("7"), false).unwrap(), Next::Start);
        let before = files.iter().map(|(path, _)| path.as_str());
        let added = ["postgres/standby.signal", "start", "stop"];
        assert_eq!(fixture.files(), paths(before.chain(added)));
    }
}

#[test]
fn the_database_of_the_cluster_is_kept_however_young_it_is() {
    assert_untouched(&marked(&of(YOUNG)), Some("7"), "x-0", Next::Start);
}

#[tokio::test]
async fn patroni_does_not_start_while_another_member_has_newer_data() {
    let fixture = Fixture::new(&of(Control::STANDBY));
    fixture.api.set(SYNC, json!({"leader": "x-1"}));
    let error = fixture.member("x-0").wait_for_turn(Duration::from_millis(500)).await;
    let message = format!("{:#}", error.unwrap_err());
    assert!(message.starts_with("the newest data are in x-1."), "{message}");
}

#[test]
fn a_partial_database_is_set_aside_until_the_cluster_has_a_complete_one() {
    for files in [database(None), database(Some(String::new())), of(YOUNG)] {
        for pod in ["x-0", "x-1"] {
            assert_set_aside(&files, Some(""), pod, Next::ReleaseBootstrap);
        }
        assert_set_aside(&files, None, "x-0", Next::Start);
    }
    let identifier = "8";
    for files in [database(None), of(Control { identifier, ..YOUNG })] {
        assert_removed(&marked(&files), "x-1");
    }
    assert_removed(&[file("postgres.incomplete/PG_VERSION", "17")], "x-0");
}

#[test]
fn the_first_directory_that_was_set_aside_is_kept() {
    let (next, _, after) = repair(&with(&marked(&of(YOUNG)), "postgres.incomplete/first"), None, "x-0");
    assert_eq!(next, Next::Start);
    assert_eq!(after, paths([".unfinished", "postgres.incomplete/first"]));
}

#[test]
fn a_recreated_shop_waits_for_the_member_that_has_the_data() {
    assert_untouched(&marked(&database(None)), None, "x-1", Next::Wait);
    for files in partial_clones() {
        assert_untouched(&files, None, "x-0", Next::Wait);
    }
}

#[test]
fn only_a_member_with_the_newest_data_starts_a_recreated_shop() {
    let (data, none) = (of(Control::STANDBY), Value::Null);
    let [first, second, third] = ["demo-orders-0-0", "demo-orders-0-1", "demo-orders-0-2"];
    let (both, alone) = (
        json!({"leader": first, "sync_standby": second}),
        json!({"leader": first}),
    );
    for (sync, pod) in [
        (&both, first),
        (&both, second),
        (&alone, first),
        (&json!({}), third),
        (&none, third),
    ] {
        assert!(newest_elsewhere(&data, sync, pod, &none).0.is_empty(), "{sync} {pod}");
    }
    assert_eq!(newest_elsewhere(&data, &both, third, &none).0, [first, second]);
    assert_eq!(newest_elsewhere(&[], &both, first, &none).0, [first, second]);
    let (others, message) = newest_elsewhere(&data, &alone, second, &none);
    assert_eq!(others, [first]);
    let command = format!("endpoints demo-orders-0-sync leader={second}");
    assert!(message.ends_with(&command) && message.len() <= 160, "{message}");
}

#[tokio::test]
async fn without_a_synchronous_standby_the_last_primary_starts_first() {
    let fixture = Fixture::new(&[]);
    fixture.api.set(&format!("endpoints/{SCOPE}"), json!({}));
    // The first call creates the record, and the second updates it.
    for primary in ["x-0", "x-1"] {
        fixture.member(primary).record_primary().await.unwrap();
    }
    let metadata = fixture.api.0.borrow()[SYNC]["metadata"].clone();
    assert_eq!(metadata["labels"], json!({"scope": "x"}));
    let (data, mut sync) = (of(Control::STANDBY), metadata["annotations"].clone());
    assert_eq!(newest_elsewhere(&data, &sync, "x-0", &Value::Null).0, ["x-1"]);
    assert!(newest_elsewhere(&data, &sync, "x-1", &Value::Null).0.is_empty());
    sync["leader"] = json!("x-0");
    assert!(newest_elsewhere(&data, &sync, "x-0", &Value::Null).0.is_empty());
}

#[test]
fn patroni_follows_the_record_itself_unless_the_data_is_lost() {
    let (data, running) = (of(Control::STANDBY), json!({"config": "{}"}));
    let (data, empty) = (data.as_slice(), &[][..]);
    let [first, second] = ["demo-payments-0-0", "demo-payments-0-1"];
    let (both, alone) = (
        json!({"leader": first, "sync_standby": second}),
        json!({"leader": first}),
    );
    for (files, sync, pod) in [
        (data, &alone, first),
        (data, &alone, second),
        (empty, &alone, second),
        (empty, &both, first),
    ] {
        assert!(
            newest_elsewhere(files, sync, pod, &running).0.is_empty(),
            "{sync} {pod}"
        );
    }
    let (others, message) = newest_elsewhere(empty, &alone, first, &running);
    assert_eq!(others, [first]);
    assert!(message.contains("data are lost") && message.len() <= 160, "{message}");
}

#[test]
fn a_partial_clone_is_made_again_with_and_without_the_marker() {
    for files in partial_clones() {
        assert_removed(&files, "x-0");
        assert_removed(&marked(&files), "x-0");
    }
}

#[test]
fn an_interrupted_clone_of_the_other_region_begins_again() {
    for files in partial_clones() {
        for (identifier, expected) in [(None, Next::Start), (Some(""), Next::ReleaseBootstrap)] {
            let fixture = Fixture::new(&marked(&files));
            let mut member = fixture.member("x-1");
            assert_eq!(member.repair(identifier, false).unwrap(), Next::Wait);
            member.follows_other_region = true;
            assert_eq!(member.repair(identifier, false).unwrap(), expected);
            assert!(member.volume.entries().unwrap().is_empty(), "{files:?}");
        }
    }
}

#[tokio::test]
async fn what_cannot_be_read_is_not_touched() {
    let complete = || Fixture::new(&marked(&of(YOUNG)));
    let wrong_checksum = r#"cat "$1/global/pg_control"; echo warning >&2"#;
    let failing = ["echo error >&2; exit 1", "kill -9 $$", wrong_checksum, "true"].map(|script| {
        let fixture = complete();
        fixture.install("pg_controldata", script);
        fixture
    });
    let not_executable = complete();
    let binary = not_executable.volume.binaries.join("pg_controldata");
    std::fs::set_permissions(binary, std::fs::Permissions::from_mode(0o644)).unwrap();
    // Reading a folder as a file fails, as reading from a broken disk does.
    let broken = Fixture::new(&marked(&[file(&format!("{CONTROL}/x"), "")]));
    let no_folder = Fixture::new(&marked(&[file("postgres", "")]));
    for fixture in failing.into_iter().chain([not_executable, broken, no_folder]) {
        let before = fixture.files();
        for identifier in [None, Some(""), Some("7")] {
            fixture.set_identifier(identifier);
            let error = fixture.member("x-0").wait_for_turn(WAIT_FOR_OTHERS).await.unwrap_err();
            assert_eq!(error.to_string(), "the database is left as it is");
            assert_eq!(fixture.files(), before);
        }
    }
}
