//! `kubectl shop version`.

use crate::cluster::Cluster;
use crate::shop;
use crate::terminal::{Format, note};
use anyhow::Result;
use k8s_openapi::api::apps::v1::Deployment;
use kube::ResourceExt;
use serde::Serialize;
use shop_plan::names::OPERATOR_SELECTOR;
use std::collections::{BTreeMap, BTreeSet};

const LABEL: &str = "app.kubernetes.io/version";

#[derive(Default, Serialize)]
struct Versions {
    plugin: &'static str,
    /// Those that manage the shops, by namespace and name.
    operators: BTreeMap<String, String>,
    /// Of this namespace, by name.
    shops: BTreeMap<String, String>,
}

pub async fn show(cluster: Option<&Cluster>, format: Format) -> Result<String> {
    let mut all = Versions {
        plugin: shop_operator::VERSION,
        ..Versions::default()
    };
    if let Some(cluster) = cluster {
        let mut installations = BTreeSet::new();
        for shop in shop::all(cluster).await? {
            let told = |field: &str| shop.data["status"][field].as_str().map(str::to_owned);
            all.shops.insert(shop.name_any(), told("version").unwrap_or_default());
            installations.extend(told("managedBy"));
        }
        for (namespace, name) in installations.iter().filter_map(|it| it.split_once('/')) {
            let listed = cluster.within(namespace).list::<Deployment>(OPERATOR_SELECTOR).await;
            let listed = listed
                .inspect_err(|error| note(format!("warning: {error:#}")))
                .unwrap_or_default();
            let version = listed
                .iter()
                .find(|it| it.name_any() == name)
                .and_then(|it| it.labels().get(LABEL));
            all.operators.insert(
                format!("{namespace}/{name}"),
                version.map_or("unknown", String::as_str).into(),
            );
        }
    }
    Ok(format.print(&all, |screen| {
        screen.entry("plugin", all.plugin);
        for (label, versions) in [("operator", &all.operators), ("shop", &all.shops)] {
            versions
                .iter()
                .for_each(|(name, version)| screen.entry(label, &format!("{version} ({name})")));
        }
    }))
}
