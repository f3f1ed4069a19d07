//! DNS, metrics and the StorageClass of the embedded cluster: manifests with our images, applied when one changed.
//! In: image references and paths. Out: applied objects, all Deployments available.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::addon_images::AddonImages;
use super::address::Family;
use super::pki;
use crate::failure::Failure;
use crate::kube::{self, Kube};
use crate::place::Place;
use crate::wait::{self, Look};

/// Manifests that are applied together, and the Deployment in `kube-system` that they create.
pub struct Addon {
    pub deployment: &'static str,
    manifests: &'static [&'static str],
}

pub const DNS_AND_STORAGE: Addon = Addon {
    deployment: "coredns",
    manifests: &[
        include_str!("manifests/coredns.yaml"),
        include_str!("manifests/storage-class.yaml"),
    ],
};

pub const METRICS: Addon = Addon {
    deployment: "metrics-server",
    manifests: &[include_str!("manifests/metrics-server.yaml")],
};

impl Addon {
    fn marker(&self, place: &Place) -> PathBuf {
        place.site_state().join(format!("{}.digest", self.deployment))
    }
}

/// Applies them unless the very same were applied to this cluster before.
pub fn ensure(place: &Place, kube: &Kube, addon: &Addon, images: &AddonImages, family: Family) -> Result<()> {
    let objects = objects(place, addon, images, family)?;
    let mut hasher = DefaultHasher::new();
    serde_json::to_string(&objects)?.hash(&mut hasher);
    let digest = format!("{:016x}", hasher.finish());
    let marker = addon.marker(place);
    if std::fs::read_to_string(&marker).is_ok_and(|before| before == digest) {
        return Ok(());
    }
    kube.apply(&objects)?;
    std::fs::write(&marker, digest).context("cannot record the applied manifests")
}

pub fn wait_until_available(place: &Place, kube: &Kube, addon: &Addon) -> Result<()> {
    let look = || {
        let found = kube.get("kube-system", "deployment", addon.deployment)?;
        Ok(if found.is_some_and(|found| kube::is_true(&found, "Available")) {
            Look::Ready(())
        } else {
            Look::NotYet(format!("{} is not available", addon.deployment))
        })
    };
    wait::until(
        "cluster services",
        Duration::from_secs(180),
        Duration::from_millis(500),
        look,
    )
    .map_err(|error| {
        let _ = std::fs::remove_file(addon.marker(place));
        let mut failure =
            Failure::new(error.to_string()).way_out("for details, run kubectl -n kube-system describe pods");
        failure.details = crate::failure::explain(&error, 0);
        failure.into()
    })
}

fn objects(place: &Place, addon: &Addon, images: &AddonImages, family: Family) -> Result<Vec<Value>> {
    let by_name = BTreeMap::from([("coredns", &images.coredns), ("metrics-server", &images.metrics_server)]);
    let mut objects = Vec::new();
    if addon.deployment == METRICS.deployment {
        objects.push(certificate(place)?);
    }
    for manifest in addon.manifests {
        objects.extend(kube::parse_documents(manifest)?);
    }
    let authority = pki::base64(&place.pki().join("ca.crt"))?;
    for object in &mut objects {
        if object["kind"] == "APIService" {
            object["spec"]["caBundle"] = json!(authority);
        }
        if object["spec"]["clusterIP"].is_string() {
            object["spec"]["clusterIP"] = json!(family.dns());
        }
        let Some(containers) = object
            .pointer_mut("/spec/template/spec/containers")
            .and_then(Value::as_array_mut)
        else {
            continue;
        };
        for container in containers {
            let name = container["image"].as_str().context("a container has an image")?;
            let image = by_name
                .get(name)
                .with_context(|| format!("no image is built for {name}"))?;
            container["image"] = json!(image);
        }
    }
    Ok(objects)
}

fn certificate(place: &Place) -> Result<Value> {
    let read =
        |name: &str| std::fs::read_to_string(place.pki().join(name)).with_context(|| format!("cannot read {name}"));
    Ok(json!({
        "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
        "metadata": {"name": "metrics-server-tls", "namespace": "kube-system"},
        "stringData": {"tls.crt": read("metrics-server.crt")?, "tls.key": read("metrics-server.key")?},
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::place::Build;

    #[test]
    fn the_storage_class_names_our_provisioner() {
        let classes = kube::parse_documents(include_str!("manifests/storage-class.yaml")).unwrap();
        let name = format!("{:?}", classes[0]["provisioner"].as_str().unwrap());
        assert!(include_str!("../../tools/volume/main.go").contains(&name));
    }

    #[test]
    fn every_container_gets_an_image_of_ours() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place {
            checkout: folder.path().into(),
            cache: folder.path().join("cache"),
            build: Build::Release,
            site: crate::cluster::site::Site::East,
        };
        std::fs::create_dir_all(place.pki()).unwrap();
        for name in ["ca.crt", "metrics-server.crt", "metrics-server.key"] {
            std::fs::write(place.pki().join(name), "x").unwrap();
        }
        let image = |name: &str| format!("r/{name}:1");
        let images = AddonImages {
            pause: image("pause"),
            coredns: image("coredns"),
            metrics_server: image("metrics-server"),
        };
        let objects = [DNS_AND_STORAGE, METRICS]
            .map(|addon| objects(&place, &addon, &images, Family::Ipv6).unwrap())
            .concat();
        let used: Vec<_> = objects
            .iter()
            .filter_map(|object| object.pointer("/spec/template/spec/containers/0/image")?.as_str())
            .collect();
        assert_eq!(used, [images.coredns, images.metrics_server]);
        let dns = objects
            .iter()
            .find(|object| object["spec"]["clusterIP"].is_string())
            .unwrap();
        assert_eq!(dns["spec"]["clusterIP"], Family::Ipv6.dns());
    }
}
