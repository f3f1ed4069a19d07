//! `./shop images --in-container` on a machine without compilers, with a stand-in for the container engine.

#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

/// Records its calls, has the image `cached` already, finds `published` in the registry, and fails the verb in `FAILING`.
const DOCKER: &str = r#"
echo "$*" >> calls
[ "$1" != "$FAILING" ] || exit 1
case $1 in
    create) echo container ;;
    image) [ "$3" = r.example/cached:1 ] ;;
    pull) case $* in *published*) ;; *) exit 1 ;; esac ;;
    cp)
        mkdir "$3"
        printf 'published r.example/published:0 \ncached r.example/cached:1 \npostgres-18 r.example/postgres-18:2 18\n' > "$3/images.txt"
        echo 'images: {}' > "$3/values.yaml" ;;
esac"#;

struct Run {
    succeeded: bool,
    said: String,
    calls: Vec<String>,
    values: Option<String>,
}

fn run(programs: &Path, failing: &str, arguments: &[&str]) -> Run {
    let folder = tempfile::tempdir().unwrap();
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
    let done = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../shop"))
        .args(["images", "--in-container", "--values", "my images.yaml"])
        .args(arguments)
        .current_dir(&folder)
        .envs([("PATH", path.as_str()), ("FAILING", failing)])
        .output()
        .unwrap();
    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).ok();
    Run {
        succeeded: done.status.success(),
        said: String::from_utf8(done.stderr).unwrap(),
        calls: read("calls").unwrap_or_default().lines().map(String::from).collect(),
        values: read("my images.yaml"),
    }
}

/// One test: a process that another thread starts would hold these scripts open for writing while they are run.
#[test]
fn the_engine_builds_what_is_missing_and_the_values_are_written_last() {
    let programs = tempfile::tempdir().unwrap();
    for (name, body) in [
        ("docker", DOCKER),
        ("podman", "exit 1"),
        ("uname", "echo Darwin"),
        ("cargo", "exit 1"),
        ("sudo", "exit 1"),
    ] {
        let file = programs.path().join(name);
        std::fs::write(&file, format!("#!/bin/sh\n{body}\n")).unwrap();
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o755)).unwrap();
    }
    let flags = ["--registry=r.example", "--arch", "arm64"];
    let done = run(programs.path(), "", &flags);
    assert!(done.succeeded, "{}", done.said);
    assert_eq!(done.values.as_deref(), Some("images: {}\n"));
    let calls = |verb: &str| Vec::from_iter(done.calls.iter().filter(|it| it.starts_with(verb)));
    let builds = calls("build --platform linux/arm64 ");
    assert_eq!(builds.len(), 2, "{:?}", done.calls);
    assert!(builds[0].contains("--build-arg REGISTRY=r.example "), "{builds:?}");
    assert!(
        builds[1].contains("--tag r.example/postgres-18:2 --build-arg VERSION=18 "),
        "{builds:?}"
    );
    assert_eq!(
        calls("push"),
        [
            "push --quiet r.example/cached:1",
            "push --quiet r.example/postgres-18:2"
        ]
    );

    let local = run(programs.path(), "push", &[]);
    assert!(local.succeeded, "{}", local.said);

    for (failing, arguments, cause) in [
        ("push", &flags[..], "image cached cannot be pushed to r.example"),
        ("build", &flags, "the compilation failed"),
        ("info", &flags, "neither podman nor docker answers"),
        ("", &["--arch", "sparc"], "--arch must be amd64 or arm64"),
        (
            "",
            &["--registry", "https://r.example"],
            "--registry must be a lower-case prefix",
        ),
        ("", &["--registry"], "--registry needs a value"),
        (
            "",
            &["--values", "absent/images.yaml"],
            "cannot write absent/images.yaml",
        ),
    ] {
        let failed = run(programs.path(), failing, arguments);
        assert!(!failed.succeeded && failed.said.contains(cause), "{}", failed.said);
        assert_eq!(failed.values, None);
    }
}
