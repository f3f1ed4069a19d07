//! `spec.podSecurity`, `spec.defaultCpuLimit`, and the object stores outside the cluster.

use super::labels::check_annotations;
use crate::accepted::AcceptedSpec;
use crate::datastore::postgres;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use crate::validation::Problems;
use crate::{names, pod};
use k8s_openapi::api::core::v1::Pod;
use serde_json::json;
use shop_api::ShopDeploymentSpec;
use shop_api::rule::{ASSIGNED_OR_CHOSEN, NEEDS_CREDENTIALS};
use shop_api::spec::{AddressingStyle, ExternalStorage, StoreProvider};
use std::net::IpAddr;

/// With less, the startup probes of the datastores time out.
const LEAST_MILLICORES: u64 = 100;
const PICTURES: &str = "spec.storage.external";

pub fn check(spec: &ShopDeploymentSpec, problems: &mut Problems) {
    let field = "spec.defaultCpuLimit";
    let limit = problems.millicores(field, spec.default_cpu_limit.as_ref());
    if let Some(limit) = limit.filter(|limit| *limit < LEAST_MILLICORES) {
        problems.add(
            field,
            format!("{limit}m"),
            format!("must be at least {LEAST_MILLICORES}m"),
        );
    }
    if let Some(user) = spec
        .pod_security
        .as_ref()
        .and_then(|it| it.run_as_user.filter(|_| it.assigned_ids))
    {
        problems.add("spec.podSecurity.runAsUser", user, ASSIGNED_OR_CHOSEN);
    }
    let stores = [
        (PICTURES, spec.storage.as_ref().map(|it| &it.external)),
        ("spec.backup.store", spec.backup.as_ref().map(|it| &it.repository.store)),
        (
            "spec.restoreFrom.store",
            spec.restore_from.as_ref().map(|it| &it.repository.store),
        ),
    ];
    for (field, store) in stores {
        if let Some(Some(store)) = store {
            check_store(field, store, problems);
        }
    }
}

fn check_store(field: &str, store: &ExternalStorage, problems: &mut Problems) {
    let (provider, at) = (store.provider.unwrap_or_default(), |part: &str| {
        format!("{field}.{part}")
    });
    let name = json!(provider).as_str().unwrap_or_default().to_owned();
    if field == PICTURES && provider != StoreProvider::S3 {
        problems.add(
            at("provider"),
            &name,
            "must be S3; only backups can use other providers",
        );
    }
    match &store.workload_identity {
        None if store.secret_ref.is_none() => problems.add(field, &store.endpoint, NEEDS_CREDENTIALS),
        None => {}
        Some(_) if provider == StoreProvider::Azure => {
            let rule = "does not support workloadIdentity: put an account key or a SAS token into secretRef";
            problems.add(at("provider"), &name, rule);
        }
        Some(identity) => {
            let field = at("workloadIdentity.serviceAccountAnnotations");
            check_annotations(&field, &identity.service_account_annotations, problems);
        }
    }
    let host = store.endpoint.split_once("://").map_or("", |(_, rest)| rest);
    let is_address = host.starts_with('[') || host.split(':').next().is_some_and(|it| it.parse::<IpAddr>().is_ok());
    match (provider, store.addressing_style) {
        (StoreProvider::Gcs, Some(_)) => problems.add(at("provider"), &name, "has no addressingStyle: omit it"),
        (StoreProvider::S3, Some(AddressingStyle::VirtualHost)) if is_address => {
            problems.add(
                at("endpoint"),
                &store.endpoint,
                "must have a host name for VirtualHost addressing",
            );
        }
        (StoreProvider::Azure, None | Some(AddressingStyle::VirtualHost))
            if is_address || !host.contains('.') || host.starts_with("blob.") =>
        {
            let rule = "must start with the storage account, as in https://ACCOUNT.blob.core.windows.net";
            problems.add(at("endpoint"), &store.endpoint, rule);
        }
        _ => {}
    }
}

/// PostgreSQL does not start on a data directory that another user owns. A shop whose databases have not run can still be
/// corrected, such as one that was created again with the wrong IDs.
pub fn check_edit(shop: &ValidatedShop, seen: &Observed, problems: &mut Problems) {
    let mut claims = seen.claims.known().into_iter().flatten();
    let has_volumes = claims.any(|claim| claim.spec.as_ref().is_some_and(|it| it.volume_name.is_some()));
    let is_database =
        |it: &&Pod| pod::label(it, names::COMPONENT) == Some(postgres::NAME) && !pod::is_of_deployment(it);
    let pods = seen.pods.known();
    let has_run = pods.is_none_or(|pods| pods.iter().filter(is_database).any(pod::is_ready));
    let has_data = |accepted: &AcceptedSpec| shop.has_sold || (has_volumes && (has_run || accepted.spec.suspend));
    let accepted = seen
        .accepted_spec
        .known()
        .filter(|it| it.shop == shop.uid && has_data(it));
    let Some(accepted) = accepted else { return };
    let [before, now] = [&accepted.spec, &shop.spec].map(|spec| spec.pod_security.clone().unwrap_or_default());
    if before != now {
        let rule = format!(
            "must remain {}, because that user owns the files on the volumes: create a new shop instead, for example from a backup",
            json!(before)
        );
        problems.add("spec.podSecurity", json!(now), rule);
    }
}
