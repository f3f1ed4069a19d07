//! The versions of Kubernetes that the embedded cluster can run.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum, Serialize, Deserialize)]
pub enum Kubernetes {
    /// The oldest supported version, downloaded (x86-64 only)
    #[value(name = "1.30")]
    #[serde(rename = "1.30")]
    Oldest,
    /// Downloaded (x86-64 only)
    #[value(name = "1.34")]
    #[serde(rename = "1.34")]
    Usual,
    /// Compiled from source, together with etcd and containerd
    #[value(name = "1.37")]
    #[serde(rename = "1.37")]
    FromSource,
}

/// Whether the pinned packages run on this machine.
pub const HAS_PACKAGES: bool = cfg!(target_arch = "x86_64");

impl Kubernetes {
    pub const DEFAULT: Self = if HAS_PACKAGES { Self::Usual } else { Self::FromSource };

    pub fn name(self) -> &'static str {
        match self {
            Self::Oldest => "1.30",
            Self::Usual => "1.34",
            Self::FromSource => "1.37",
        }
    }
}
