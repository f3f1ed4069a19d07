//! Packages of conda-forge and Debian, pinned in `dev/tools/prebuilt.yaml`: downloaded, checked against their checksum, and
//! unpacked into the cache. Nothing is installed on the machine, and no script of a package is run.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use serde::Deserialize;
use sha2::{Digest, Sha256};

use super::kubernetes::{HAS_PACKAGES, Kubernetes};
use crate::command;
use crate::failure::Failure;
use crate::user;

const PINS: &str = include_str!("../../tools/prebuilt.yaml");
/// Debian's mirrors drop a package when a newer one replaces it. Its snapshot archive keeps it.
const DEBIAN_SNAPSHOT: &str = "https://snapshot.debian.org/archive/debian/20270103T000000Z";

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Archive {
    CondaForge,
    Debian,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Package {
    archive: Archive,
    file: String,
    pub version: String,
    sha256: String,
    /// Set if the package belongs to one version of Kubernetes.
    kubernetes: Option<Kubernetes>,
    programs: BTreeMap<String, String>,
}

/// The package that has this program for a cluster of this version, unless the program has to be compiled.
pub fn find(program: &str, kubernetes: Kubernetes) -> Result<Option<Package>> {
    if !HAS_PACKAGES || kubernetes == Kubernetes::FromSource {
        return Ok(None);
    }
    let packages: Vec<Package> = serde_saphyr::from_str(PINS).context("dev/tools/prebuilt.yaml is invalid")?;
    let fits = |it: &Package| it.programs.contains_key(program) && it.kubernetes.is_none_or(|it| it == kubernetes);
    Ok(packages.into_iter().find(fits))
}

impl Archive {
    /// The variable that names a mirror, and the usual address.
    fn mirror(self) -> (&'static str, &'static str) {
        match self {
            Self::CondaForge => ("SHOP_CONDA_FORGE", "https://conda.anaconda.org/conda-forge"),
            Self::Debian => ("SHOP_DEBIAN_MIRROR", "http://deb.debian.org/debian"),
        }
    }

    fn addresses(self) -> Vec<String> {
        let (variable, usual) = self.mirror();
        match (std::env::var(variable), self) {
            (Ok(mirror), _) if !mirror.is_empty() => vec![mirror],
            (_, Self::CondaForge) => vec![usual.into()],
            (_, Self::Debian) => vec![usual.into(), DEBIAN_SNAPSHOT.into()],
        }
    }

    /// Both formats are an archive around a compressed tar file.
    fn payload(self) -> &'static str {
        match self {
            Self::CondaForge => "pkg-*",
            Self::Debian => "data.tar*",
        }
    }
}

impl Package {
    pub fn program(&self, tools: &Path, name: &str) -> PathBuf {
        self.folder(tools).join(name)
    }

    fn folder(&self, tools: &Path) -> PathBuf {
        tools.join(format!("package-{:.12}", self.sha256))
    }

    pub fn install(&self, tools: &Path, log: &Path) -> Result<()> {
        self.install_from(&self.archive.addresses(), tools, log)
    }

    /// A program appears under its name only when it is complete.
    fn install_from(&self, mirrors: &[String], tools: &Path, log: &Path) -> Result<()> {
        let folder = self.folder(tools);
        user::make_folder(&folder)?;
        let work = tempfile::Builder::new().prefix("partial-").tempdir_in(&folder)?;
        user::chown(work.path())?;
        let file = work.path().join("package");
        self.download(mirrors, &file, log)?;
        self.verify(&file)?;
        let unpack = |archive: &Path, members: &[&str]| {
            let mut bsdtar = user::command("bsdtar");
            bsdtar.arg("-xf").arg(archive).arg("-C").arg(work.path()).args(members);
            command::logged(&mut bsdtar, log)
        };
        unpack(&file, &[self.archive.payload()])?;
        let mut files = std::fs::read_dir(work.path())?.flatten().map(|entry| entry.path());
        let payload = files.find(|it| *it != file).context("the package is empty")?;
        unpack(&payload, &Vec::from_iter(self.programs.values().map(String::as_str)))?;
        for (name, path) in &self.programs {
            std::fs::rename(work.path().join(path), folder.join(name))
                .with_context(|| format!("cannot install {path} of {}", self.file))?;
        }
        Ok(())
    }

    fn download(&self, mirrors: &[String], file: &Path, log: &Path) -> Result<()> {
        for mirror in mirrors {
            let mut curl = user::command("curl");
            curl.args(["--fail", "--silent", "--show-error", "--location", "--retry", "2"])
                .args(["--connect-timeout", "20", "--speed-limit", "1000", "--speed-time", "60"])
                .arg("--output")
                .arg(file)
                .arg(format!("{}/{}", mirror.trim_end_matches('/'), self.file));
            if command::logged(&mut curl, log).is_ok() {
                return Ok(());
            }
        }
        let (variable, _) = self.archive.mirror();
        Err(Failure::new(format!("{} cannot be downloaded", self.file))
            .way_out(format!(
                "check the network, name a mirror in {variable}, or compile instead: ./shop down --purge, then ./shop up --kubernetes 1.37"
            ))
            .log(log)
            .into())
    }

    fn verify(&self, file: &Path) -> Result<()> {
        let digest = Sha256::digest(std::fs::read(file)?);
        let found: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        if found == self.sha256 {
            return Ok(());
        }
        Err(Failure::new(format!(
            "the download of {} does not have the checksum in dev/tools/prebuilt.yaml, so it was not installed",
            self.file
        ))
        .detail(format!("expected {}, found {found}", self.sha256))
        .into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tools::list;

    #[test]
    #[cfg(target_arch = "x86_64")]
    fn each_downloaded_version_has_all_programs_of_kubernetes() {
        for version in [Kubernetes::Oldest, Kubernetes::Usual] {
            for tool in list::CLUSTER.iter().filter(|tool| tool.name.starts_with("kube")) {
                let package = find(tool.name, version).unwrap().unwrap();
                assert!(package.version.starts_with(version.name()), "{package:?}");
            }
        }
        assert!(find("etcd", Kubernetes::FromSource).unwrap().is_none());
    }

    #[test]
    fn a_download_with_another_checksum_is_not_installed() {
        let [mirror, tools] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        std::fs::write(mirror.path().join("etcd.deb"), "something else").unwrap();
        let package = Package {
            archive: Archive::Debian,
            file: "etcd.deb".into(),
            version: "1".into(),
            sha256: "0".repeat(64),
            kubernetes: None,
            programs: [("etcd".into(), "usr/bin/etcd".into())].into(),
        };
        let mirrors = [format!("file://{}", mirror.path().display())];
        let error = package
            .install_from(&mirrors, tools.path(), &mirror.path().join("log"))
            .unwrap_err();
        assert!(error.to_string().contains("does not have the checksum"), "{error}");
        assert_eq!(std::fs::read_dir(package.folder(tools.path())).unwrap().count(), 0);
    }
}
