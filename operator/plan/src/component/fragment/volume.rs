//! Volumes and where they are mounted; [`PodVolumes`] keeps the two lists of a pod from drifting apart.

use k8s_openapi::api::core::v1::{
    ConfigMapVolumeSource, EmptyDirVolumeSource, KeyToPath, SecretVolumeSource, Volume, VolumeMount,
};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;

/// Runs the words after it once no other container holds the volume. A force-deleted pod's successor starts while the old
/// container still shuts down on the same node; two servers on one folder would destroy it, and a primary's successor
/// would take the old one's lock for its own instead of letting the standby take over.
pub fn lock_command(volume: &str) -> Vec<String> {
    vec!["/usr/bin/flock".into(), "--no-fork".into(), format!("{volume}/.in-use")]
}

/// The volumes of a pod, with the path each has in every container.
#[derive(Clone, Default)]
pub struct PodVolumes {
    pub volumes: Vec<Volume>,
    pub mounts: Vec<VolumeMount>,
}

impl PodVolumes {
    /// A writable folder that goes with the pod.
    pub fn empty_dir(mut self, name: &str, path: &str) -> Self {
        self.volumes.push(Volume {
            name: name.into(),
            empty_dir: Some(EmptyDirVolumeSource::default()),
            ..Volume::default()
        });
        self.mount(name, path, false)
    }

    /// A writable folder in memory, counted against the container's limit.
    pub fn memory(mut self, name: &str, path: &str, limit: &str) -> Self {
        let source = EmptyDirVolumeSource {
            medium: Some("Memory".into()),
            size_limit: Some(Quantity(limit.into())),
        };
        self.volumes.push(Volume {
            name: name.into(),
            empty_dir: Some(source),
            ..Volume::default()
        });
        self.mount(name, path, false)
    }

    pub fn config(mut self, name: &str, config_map: &str, path: &str) -> Self {
        let source = ConfigMapVolumeSource {
            name: config_map.into(),
            ..ConfigMapVolumeSource::default()
        };
        self.volumes.push(Volume {
            name: name.into(),
            config_map: Some(source),
            ..Volume::default()
        });
        self.mount(name, path, true)
    }

    /// Those of these keys that exist: the pod starts without them, and gets them when they are created.
    pub fn optional_secret(self, name: &str, secret: &str, keys: &[impl AsRef<str>], path: &str) -> Self {
        self.secret(name, secret, keys, path, Some(true))
    }

    /// The same for all its keys, so that a new one restarts nothing.
    pub fn whole_secret(mut self, name: &str, secret: &str, path: &str) -> Self {
        let source = SecretVolumeSource {
            secret_name: Some(secret.into()),
            optional: Some(true),
            ..SecretVolumeSource::default()
        };
        self.volumes.push(Volume {
            name: name.into(),
            secret: Some(source),
            ..Volume::default()
        });
        self.mount(name, path, true)
    }

    pub(super) fn secret(
        mut self,
        name: &str,
        secret: &str,
        keys: &[impl AsRef<str>],
        path: &str,
        optional: Option<bool>,
    ) -> Self {
        let file = |key: &str| KeyToPath {
            key: key.into(),
            path: key.into(),
            mode: None,
        };
        let source = SecretVolumeSource {
            secret_name: Some(secret.into()),
            items: Some(keys.iter().map(|key| file(key.as_ref())).collect()),
            optional,
            ..SecretVolumeSource::default()
        };
        self.volumes.push(Volume {
            name: name.into(),
            secret: Some(source),
            ..Volume::default()
        });
        self.mount(name, path, true)
    }

    /// The claim of the same name, which the StatefulSet's template makes.
    pub fn claim(self, name: &str, path: &str) -> Self {
        self.mount(name, path, false)
    }

    fn mount(mut self, name: &str, path: &str, read_only: bool) -> Self {
        self.mounts.push(VolumeMount {
            name: name.into(),
            mount_path: path.into(),
            read_only: read_only.then_some(true),
            ..VolumeMount::default()
        });
        self
    }
}

/// A line for a start script: `free-space` runs beside the server, for the collector. Where the image lacks it, or when it
/// ends, the server runs all the same.
pub fn tell_free_space(folder: &str) -> String {
    format!(
        "free-space {folder} :{} 2> /dev/null &\n",
        shop_contract::port::FREE_SPACE
    )
}
