//! Where things lie. In: the environment, read once by `main`. Out: paths, nothing else.
//! `.shop` holds the state of this checkout, the cache outlives checkouts, `/run/shop-operator` holds sockets, process
//! records and the owner's name, so that a second checkout finds the first one even when its folder is gone.
//! Must not create or delete anything.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use sha2::{Digest, Sha256};

use crate::architecture::Architecture;
use crate::cluster::site::Site;

/// The one folder that every checkout on a machine shares while a cluster runs.
pub const RUNTIME: &str = "/run/shop-operator";

/// Where nodes lie whose checkout has too long a path, in a folder for each checkout.
pub const NODES_FALLBACK: &str = "/var/lib/shop-operator";

/// Longest node folder under which the kubelet's sockets still fit into 107 bytes.
const NODES_LIMIT: usize = 60;

#[derive(Clone, Debug)]
pub struct Place {
    pub checkout: PathBuf,
    pub cache: PathBuf,
    pub build: Build,
    /// Whose cluster the paths and the clients refer to.
    pub site: Site,
}

/// How the workspace's programs are compiled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Build {
    /// Optimised, for clusters and users elsewhere.
    Release,
    /// Mostly unoptimised, for the tests and the embedded cluster.
    Quick,
    /// Optimised, for another architecture than this machine's.
    Cross(Architecture),
}

impl Build {
    pub fn foreign(self) -> Option<Architecture> {
        match self {
            Build::Cross(architecture) => Some(architecture),
            Build::Release | Build::Quick => None,
        }
    }

    pub fn architecture(self) -> Architecture {
        self.foreign().unwrap_or(Architecture::HOST)
    }
}

impl Place {
    /// `SHOP_CHECKOUT` is set by the `shop` script; without it the current folder or a parent must hold the script.
    pub fn find() -> Result<Place> {
        let checkout = match std::env::var_os("SHOP_CHECKOUT") {
            Some(path) => PathBuf::from(path),
            None => {
                let here = std::env::current_dir().context("cannot read the current directory")?;
                match here.ancestors().find(|folder| folder.join("dev/Cargo.toml").is_file()) {
                    Some(folder) => folder.to_path_buf(),
                    None => bail!(
                        "{} is not inside a checkout: run ./shop from the repository root",
                        here.display()
                    ),
                }
            }
        };
        let home = || std::env::var_os("HOME").map(|home| PathBuf::from(home).join(".cache"));
        let set = |name: &str| {
            std::env::var_os(name)
                .filter(|value| !value.is_empty())
                .map(PathBuf::from)
        };
        let cache = set("SHOP_CACHE")
            .or_else(|| {
                set("XDG_CACHE_HOME")
                    .or_else(home)
                    .map(|base| base.join("shop-operator"))
            })
            .context("neither SHOP_CACHE, XDG_CACHE_HOME nor HOME is set: set one")?;
        Ok(Place {
            checkout,
            cache,
            build: Build::Quick,
            site: Site::East,
        })
    }

    /// The same place, where programs and images are built for this architecture.
    pub fn for_architecture(&self, architecture: Architecture) -> Place {
        let build = match architecture == Architecture::HOST {
            true => self.build,
            false => Build::Cross(architecture),
        };
        Place { build, ..self.clone() }
    }

    pub fn state(&self) -> PathBuf {
        self.checkout.join(".shop")
    }

    /// The same checkout, at another site.
    pub fn at(&self, site: Site) -> Place {
        Place { site, ..self.clone() }
    }

    /// The state that belongs to the site's cluster.
    pub fn site_state(&self) -> PathBuf {
        match self.site {
            Site::East => self.state(),
            Site::West | Site::Witness => self.state().join(self.site.name()),
        }
    }

    pub fn logs(&self) -> PathBuf {
        self.state().join("logs")
    }

    pub fn log(&self, name: &str) -> PathBuf {
        self.logs().join(format!("{name}.log"))
    }

    pub fn kubeconfig(&self) -> PathBuf {
        self.state().join("kubeconfig")
    }

    pub fn bin(&self) -> PathBuf {
        self.state().join("bin")
    }

    pub fn pki(&self) -> PathBuf {
        self.site_state().join("pki")
    }

    pub fn tools(&self) -> PathBuf {
        self.cache.join("tools")
    }

    /// Image layers, kubelet folders and volumes of the nodes.
    pub fn nodes(&self) -> PathBuf {
        nodes_below(&self.state())
    }

    /// A file system for each volume.
    pub fn volumes(&self) -> PathBuf {
        self.nodes().join(self.site.qualify("volumes"))
    }

    /// Where this checkout's nodes lie when its path is too long.
    pub fn nodes_fallback(&self) -> PathBuf {
        nodes_fallback_of(&self.state())
    }

    /// Sockets and mounts of one node: short names, gone after a restart of the machine.
    pub fn node_runtime(&self, node: &str) -> PathBuf {
        Path::new(RUNTIME).join(node)
    }
}

fn nodes_below(state: &Path) -> PathBuf {
    let nodes = state.join("nodes");
    if nodes.as_os_str().len() <= NODES_LIMIT {
        nodes
    } else {
        nodes_fallback_of(state).join("nodes")
    }
}

fn nodes_fallback_of(state: &Path) -> PathBuf {
    let digest = Sha256::digest(state.as_os_str().as_encoded_bytes());
    let name: String = digest.iter().take(6).map(|byte| format!("{byte:02x}")).collect();
    Path::new(NODES_FALLBACK).join(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_lie_in_the_checkout_unless_its_path_is_too_long_for_sockets() {
        assert_eq!(
            nodes_below(Path::new("/srv/shop/.shop")),
            Path::new("/srv/shop/.shop/nodes")
        );
        let deep = |name: &str| nodes_below(&PathBuf::from(format!("/{}{name}/.shop", "deep/".repeat(20))));
        assert!(deep("a").starts_with(NODES_FALLBACK) && deep("a").as_os_str().len() <= NODES_LIMIT);
        assert_ne!(deep("a"), deep("b"));
    }
}
