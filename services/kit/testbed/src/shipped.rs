//! The servers in the versions of the images. `./shop test` unpacks their Debian packages and names the directory in
//! `SHOP_TEST_SERVERS`. Without that variable the tests use the servers that are installed on the machine.

use std::path::{Path, PathBuf};

/// The second `unshare` turns root into nobody, because PostgreSQL refuses to run as root.
const ENTER: &str = r#"mount --bind "$0/usr" /usr && exec /usr/bin/unshare --map-user=65534 --map-group=65534 -- "$@""#;

pub(crate) fn root() -> Option<PathBuf> {
    std::env::var_os("SHOP_TEST_SERVERS").map(PathBuf::from)
}

/// Where this process finds the file that a server sees at `path`.
pub(crate) fn outside(path: &str) -> PathBuf {
    root()
        .unwrap_or("/".into())
        .join(Path::new(path.trim_start_matches('/')))
}

/// The arguments in front of a server's command that give it the unpacked `/usr`.
pub(crate) fn prefix() -> Vec<String> {
    let Some(root) = root() else { return Vec::new() };
    let root = root.display().to_string();
    ["unshare", "--map-root-user", "--mount", "/bin/sh", "-c", ENTER, &root]
        .map(String::from)
        .to_vec()
}
