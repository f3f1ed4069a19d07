//! The program that builds images: buildah, else podman, else docker.
//! In: a build context with its Containerfile. Out: an image in the builder's store, or in a registry.
//! Must not know which images there are. Buildah keeps its store in our cache: on overlayfs, with a cache of layers, or
//! as plain copies of files where the cache's file system cannot hold an overlay.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, bail};

use super::debian;
use crate::architecture::Architecture;
use crate::command;
use crate::failure::Failure;

/// Where Debian and its relatives keep the certificates this machine trusts.
const CERTIFICATES: &str = "/etc/ssl/certs/ca-certificates.crt";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Builder {
    Buildah {
        store: PathBuf,
        has_overlay: bool,
        /// The architecture of its images, unless it is this machine's.
        foreign: Option<Architecture>,
    },
    Podman,
    Docker,
}

impl Builder {
    pub fn find(work: &Path, foreign: Option<Architecture>) -> Result<Builder> {
        let works = |program: &str| command::succeeds(Command::new(program).arg("version"));
        if works("buildah") {
            let buildah = |folder: &str, has_overlay: bool| Builder::Buildah {
                store: work.join(folder),
                has_overlay,
                foreign,
            };
            let layered = buildah("layers", true);
            let has_overlay = command::succeeds(layered.command().arg("images"));
            return Ok(if has_overlay { layered } else { buildah("store", false) });
        }
        if let Some(architecture) = foreign {
            bail!("images for {architecture} need buildah");
        }
        if works("podman") {
            return Ok(Builder::Podman);
        }
        if works("docker") {
            return Ok(Builder::Docker);
        }
        Err(Failure::new("no image builder found")
            .way_out("install buildah, podman or docker")
            .into())
    }

    pub fn name(&self) -> &'static str {
        match self {
            Builder::Buildah { .. } => "buildah",
            Builder::Podman => "podman",
            Builder::Docker => "docker",
        }
    }

    /// The name under which `FROM debian:trixie-slim` finds an image that was made here.
    pub fn base_reference(&self) -> String {
        match self {
            Builder::Buildah { .. } | Builder::Podman => format!("localhost/{}", debian::NAME),
            Builder::Docker => debian::NAME.to_string(),
        }
    }

    pub fn foreign(&self) -> Option<Architecture> {
        match self {
            Builder::Buildah { foreign, .. } => *foreign,
            Builder::Podman | Builder::Docker => None,
        }
    }

    fn command(&self) -> Command {
        let mut command = Command::new(self.name());
        if let Builder::Buildah { store, has_overlay, .. } = self {
            command
                .arg("--root")
                .arg(store.join("root"))
                .arg("--runroot")
                .arg(store.join("run"));
            if *has_overlay {
                command.args([
                    "--storage-driver",
                    "overlay",
                    "--storage-opt",
                    "overlay.skip_mount_home=true",
                ]);
            } else {
                command.args(["--storage-driver", "vfs"]);
            }
        }
        command
    }

    pub fn has(&self, reference: &str) -> bool {
        let mut command = self.command();
        match self {
            Builder::Buildah { .. } => command.args(["inspect", "--type", "image", reference]),
            Builder::Podman | Builder::Docker => command.args(["image", "inspect", reference]),
        };
        command::succeeds(&mut command)
    }

    /// Takes up what an interrupted build left.
    pub fn tidy(&self, log: &Path) -> Result<()> {
        match self {
            Builder::Buildah { .. } => command::logged(self.command().args(["rm", "--all"]), log),
            Builder::Podman | Builder::Docker => Ok(()),
        }
    }

    /// A root file system in a tar archive becomes an image.
    pub fn import(&self, archive: &Path, reference: &str, log: &Path) -> Result<()> {
        if matches!(self, Builder::Podman | Builder::Docker) {
            return command::logged(self.command().arg("import").arg(archive).arg(reference), log);
        }
        let container = command::output(self.command().args(["from", "scratch"]))?
            .trim()
            .to_string();
        if container.is_empty() {
            bail!("buildah returned no container name");
        }
        command::logged(
            self.command()
                .args(["add", "--quiet", &container])
                .arg(archive)
                .arg("/"),
            log,
        )?;
        let mut config = self.command();
        config
            .arg("config")
            .args(self.foreign().map(|it| format!("--arch={it}")));
        command::logged(config.args(["--cmd", "/bin/sh", &container]), log)?;
        command::logged(
            self.command()
                .args(["commit", "--quiet", "--rm", &container, reference]),
            log,
        )
    }

    pub fn build(&self, context: &Path, reference: &str, version: Option<&str>, log: &Path) -> Result<()> {
        command::logged(&mut self.build_command(context, ["--tag", reference], version), log)
    }

    /// Builds the stage `packages` into the cache of layers, if the Containerfile and the builder have them.
    pub fn build_packages(&self, context: &Path, version: Option<&str>, log: &Path) -> Result<()> {
        let recipe = std::fs::read_to_string(context.join("Containerfile"))?;
        if matches!(self, Builder::Buildah { has_overlay: false, .. }) || !recipe.contains(" AS packages\n") {
            return Ok(());
        }
        command::logged(&mut self.build_command(context, ["--target", "packages"], version), log)
    }

    fn build_command(&self, context: &Path, goal: [&str; 2], version: Option<&str>) -> Command {
        let mut command = self.command();
        command
            .arg("build")
            .args(self.foreign().map(|it| format!("--platform=linux/{it}")))
            .args(version.map(|it| format!("--build-arg=VERSION={it}")));
        match self {
            Builder::Buildah { has_overlay, .. } => {
                // No network or process namespaces are needed.
                command.args(["--isolation", "chroot", "--format", "oci"]);
                command.arg(format!("--layers={has_overlay}"));
                if self.has(&self.base_reference()) {
                    command.arg("--pull=never");
                }
            }
            Builder::Podman => {
                command.args(["--format", "oci"]);
            }
            Builder::Docker => {}
        }
        if Path::new(CERTIFICATES).is_file() {
            command
                .arg("--secret")
                .arg(format!("id=certificates,src={CERTIFICATES}"));
        }
        command
            .arg("--file")
            .arg(context.join("Containerfile"))
            .args(goal)
            .arg(context);
        command
    }

    /// `members` are references with a tag and a digest, in the repository of `remote`.
    pub fn push_index(&self, members: &[String], remote: &str, plain_http: bool, log: &Path) -> Result<()> {
        const LIST: &str = "localhost/shop/index";
        anyhow::ensure!(matches!(self, Builder::Buildah { .. }), "an image index needs buildah");
        let manifest = |verb: &str| {
            let mut command = self.command();
            command.args(["manifest", verb]);
            command
        };
        let tls = plain_http.then_some("--tls-verify=false");
        // An interrupted release may have left it.
        command::succeeds(manifest("rm").arg(LIST));
        command::logged(manifest("create").arg(LIST), log)?;
        for member in members {
            let source = format!("docker://{}", without_tag(member));
            command::logged(manifest("add").args(tls).args([LIST, &source]), log)?;
        }
        let mut push = manifest("push");
        push.args(["--quiet", "--rm", "--all=false", "--format=oci"]).args(tls);
        command::logged(push.args([LIST, &format!("docker://{remote}")]), log)
    }

    /// `plain_http` is for the embedded registry alone; docker allows it by its own configuration.
    pub fn push(&self, local: &str, remote: &str, plain_http: bool, log: &Path) -> Result<()> {
        if self == &Builder::Docker {
            command::logged(self.command().args(["tag", local, remote]), log)?;
            return command::logged(self.command().args(["push", "--quiet", remote]), log);
        }
        let mut command = self.command();
        command.args(["push", "--quiet"]);
        if plain_http {
            // The embedded nodes read zstd, which takes a fraction of the CPU time of gzip.
            command.args(["--tls-verify=false", "--compression-format=zstd"]);
        }
        command::logged(command.arg(local).arg(format!("docker://{remote}")), log)
    }
}

/// Buildah refuses a reference that has both a tag and a digest.
fn without_tag(pinned: &str) -> String {
    let parts = pinned
        .split_once('@')
        .and_then(|(tagged, digest)| Some((tagged.rsplit_once(':')?.0, digest)));
    parts.map_or(pinned.into(), |(repository, digest)| format!("{repository}@{digest}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(command: &Command) -> Vec<String> {
        command
            .get_args()
            .map(|word| word.to_string_lossy().into_owned())
            .collect()
    }

    #[test]
    fn each_builder_is_told_file_name_and_folder() {
        let context = Path::new("images/redis");
        for builder in [Builder::Podman, Builder::Docker] {
            let words = words(&builder.build_command(context, ["--tag", "localhost/shop/redis:k"], None));
            assert_eq!(words[0], "build");
            let end = [
                "--file",
                "images/redis/Containerfile",
                "--tag",
                "localhost/shop/redis:k",
                "images/redis",
            ];
            assert!(words.ends_with(&end.map(String::from)), "{words:?}");
        }
    }

    #[test]
    fn buildah_is_told_its_store_and_its_platform() {
        let builder = Builder::Buildah {
            store: PathBuf::from("cache/images/store"),
            has_overlay: false,
            foreign: Some(Architecture::Arm64),
        };
        let build = words(&builder.build_command(Path::new("images/redis"), ["--tag", "k"], None));
        assert!(build.contains(&"--platform=linux/arm64".into()), "{build:?}");
        let words = words(&builder.command());
        assert_eq!(words[..2], ["--root", "cache/images/store/root"]);
    }
}
