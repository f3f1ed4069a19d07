//! The private temporary folder that holds the control plane's data, credentials and logs.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result};

/// Removes the folder when standard input closes. The first attempt can fail if a server is still writing.
const CLEANER: &str = r#"read -r _; rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }"#;

/// A static value is never dropped, so a shell removes the folder when this value or the test process is gone.
pub struct Folder {
    path: PathBuf,
    _cleaner: Child,
}

impl Folder {
    pub fn create() -> Result<Self> {
        let folder = tempfile::Builder::new()
            .prefix("shop-test-control-plane-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir()
            .context("cannot create a temporary folder")?;
        let cleaner = Command::new("/bin/sh")
            .args(["-c", CLEANER, "cleaner"])
            .arg(folder.path())
            .process_group(0)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .context("cannot start /bin/sh")?;
        Ok(Self {
            path: folder.keep(),
            _cleaner: cleaner,
        })
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }

    pub fn log(&self, name: &str) -> PathBuf {
        self.file(&format!("{name}.log"))
    }

    pub fn write(&self, name: &str, content: &str) -> Result<()> {
        let file = self.file(name);
        std::fs::write(&file, content).with_context(|| format!("cannot write {}", file.display()))
    }

    /// Returns a command that runs in this folder. It inherits only `PATH`, so it sees neither the developer's
    /// kubeconfig nor a proxy.
    pub fn command(&self, binary: &Path) -> Command {
        let mut command = Command::new(binary);
        command
            .current_dir(&self.path)
            .env_clear()
            .env("HOME", &self.path)
            .env("PATH", std::env::var_os("PATH").unwrap_or_default());
        command
    }
}
