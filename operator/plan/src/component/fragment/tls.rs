//! A pod's certificate. In a shop that speaks clear text, pods stay as they are.

use super::env;
use crate::component::workload::Pod;
use crate::names;
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::{SecretVolumeSource, Volume, VolumeMount};
use shop_contract::tls::FOLDER;

const VOLUME: &str = "tls";
/// PostgreSQL refuses a key that everybody may read.
const MODE: i32 = 0o440;

impl Pod {
    /// Its first container gets the files of [`shop_contract::tls`].
    pub fn with_certificate(mut self, shop: &ValidatedShop, holder: &str) -> Self {
        let Some(container) = self.spec.containers.first_mut().filter(|_| shop.is_encrypted) else {
            return self;
        };
        let variable = env::plain(shop_contract::env::TLS, FOLDER);
        container.env.get_or_insert_default().insert(0, variable);
        container.volume_mounts.get_or_insert_default().push(VolumeMount {
            name: VOLUME.into(),
            mount_path: FOLDER.into(),
            read_only: Some(true),
            ..VolumeMount::default()
        });
        self.spec.volumes.get_or_insert_default().push(Volume {
            name: VOLUME.into(),
            secret: Some(SecretVolumeSource {
                secret_name: Some(names::certificate(&shop.name, holder)),
                default_mode: Some(MODE),
                ..SecretVolumeSource::default()
            }),
            ..Volume::default()
        });
        self.annotations.insert(
            names::CERTIFICATE_ANNOTATION.into(),
            names::certificate(&shop.name, holder),
        );
        self.labels.insert(names::TLS_LABEL.into(), "true".into());
        self
    }
}
