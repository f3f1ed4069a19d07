//! Environment variables of a container. A secret is only ever named, its value is put in by the kubelet.

use crate::task::SecretRef;
use k8s_openapi::api::core::v1::{ConfigMapKeySelector, EnvVar, EnvVarSource, ObjectFieldSelector, SecretKeySelector};

pub fn plain(name: &str, value: impl Into<String>) -> EnvVar {
    EnvVar {
        name: name.into(),
        value: Some(value.into()),
        value_from: None,
    }
}

pub fn secret(name: &str, reference: &SecretRef) -> EnvVar {
    let SecretRef { secret, key } = reference;
    let key = SecretKeySelector {
        name: secret.clone(),
        key: key.clone(),
        optional: None,
    };
    let source = EnvVarSource {
        secret_key_ref: Some(key),
        ..EnvVarSource::default()
    };
    EnvVar {
        name: name.into(),
        value: None,
        value_from: Some(source),
    }
}

/// Absent when the Secret lacks the key.
pub fn optional_secret(name: &str, reference: &SecretRef) -> EnvVar {
    let mut variable = secret(name, reference);
    let key = variable
        .value_from
        .as_mut()
        .and_then(|source| source.secret_key_ref.as_mut());
    if let Some(key) = key {
        key.optional = Some(true);
    }
    variable
}

/// Absent when the ConfigMap lacks the key.
pub fn optional_config(name: &str, config_map: &str, key: &str) -> EnvVar {
    let key = ConfigMapKeySelector {
        name: config_map.into(),
        key: key.into(),
        optional: Some(true),
    };
    let source = EnvVarSource {
        config_map_key_ref: Some(key),
        ..EnvVarSource::default()
    };
    EnvVar {
        name: name.into(),
        value: None,
        value_from: Some(source),
    }
}

/// A field of the pod itself, such as `status.podIP`.
pub fn field_ref(name: &str, path: &str) -> EnvVar {
    let field = ObjectFieldSelector {
        field_path: path.into(),
        api_version: Some("v1".into()),
    };
    let source = EnvVarSource {
        field_ref: Some(field),
        ..EnvVarSource::default()
    };
    EnvVar {
        name: name.into(),
        value: None,
        value_from: Some(source),
    }
}
