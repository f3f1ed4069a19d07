//! PostgreSQL, Valkey and RabbitMQ for the tests that need no cluster, in the versions of the images: Debian's packages,
//! unpacked into the cache. The testbed mounts their `/usr` for each server, in a user namespace.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use sha2::{Digest, Sha256};

use crate::command;
use crate::images::debian::{KEYRING, RELEASE};
use crate::place::Place;
use crate::user;

/// The servers, and what their start scripts use.
const PACKAGES: &str = "postgresql-17,valkey-server,rabbitmq-server,coreutils,dash,grep,libc-bin,sed,tzdata,util-linux";

/// The root of the unpacked packages; `None` on a machine that cannot unpack or mount them.
pub fn ensure(place: &Place, log: &Path) -> Result<Option<PathBuf>> {
    let digest = Sha256::digest(format!("{RELEASE} {PACKAGES}"));
    let name: String = digest.iter().take(6).map(|byte| format!("{byte:02x}")).collect();
    let root = place.tools().join(format!("servers-{name}"));
    if !is_supported() {
        return Ok(None);
    }
    if !root.is_dir() {
        user::make_folder(&place.tools())?;
        let work = tempfile::Builder::new().prefix("partial-").tempdir_in(place.tools())?;
        user::chown(work.path())?;
        let partial = work.path().join("root");
        let mut unpack = user::command("mmdebstrap");
        unpack
            .args(["--quiet", "--variant=extract", "--mode=chrootless"])
            .arg(format!("--keyring={KEYRING}"))
            .arg(format!("--include={PACKAGES}"))
            .arg(RELEASE)
            .arg(&partial);
        command::logged(&mut unpack, log)?;
        std::fs::rename(&partial, &root).with_context(|| format!("cannot create {}", root.display()))?;
    }
    Ok(Some(root))
}

fn is_supported() -> bool {
    let mut mount = user::command("unshare");
    mount.args(["--map-root-user", "--mount", "mount", "--bind", "/usr", "/usr"]);
    Path::new(KEYRING).is_file()
        && Path::new("/lib").is_symlink()
        && command::succeeds(user::command("mmdebstrap").arg("--version"))
        && command::succeeds(&mut mount)
}
