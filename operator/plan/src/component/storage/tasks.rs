//! When access keys and buckets are made: once the server is ready, and whenever one is seen missing.

use super::Task;
use super::{Keys, Store};
use super::{NAME, object_name, view};
use super::{Server, Settings};
use crate::component::workload_status::WorkloadStatus;
use crate::names;
use crate::observed::Observed;
use crate::shop::ValidatedShop;
use shop_contract::port::STORAGE;

/// `Err` says what is waited for.
pub fn plan(shop: &ValidatedShop, settings: &Settings, seen: &Observed) -> Result<Option<crate::Task>, String> {
    if shop.suspend {
        return Ok(None);
    }
    if let Server::Own { .. } = settings.server {
        let status = WorkloadStatus::of(seen, NAME, NAME).map_err(|why| format!("storage: {why}"))?;
        if status.ready == 0 {
            return Err("storage: its server is not ready yet".into());
        }
    }
    let missing = view(shop, seen).known().is_some_and(|view| !view.missing.is_empty());
    Ok(task(shop, settings).and_then(|task| if missing { Some(task) } else { seen.due(task) }))
}

/// `None` if only the pods that use the store have credentials for it.
pub fn task(shop: &ValidatedShop, settings: &Settings) -> Option<crate::Task> {
    let Settings {
        buckets,
        region,
        server,
    } = settings;
    let (endpoint, keys) = match server {
        Server::Own { .. } => own_endpoint(
            &shop.name,
            &names::host(&shop.namespace, &object_name(&shop.name)),
            shop.is_encrypted,
        ),
        Server::External {
            endpoint,
            secret,
            has_workload_identity,
            ..
        } => {
            let secret = secret.clone().filter(|_| !has_workload_identity)?;
            (endpoint.clone(), Keys::External { secret })
        }
    };
    let store = Store {
        endpoint,
        region: region.clone(),
        is_virtual_host: matches!(
            server,
            Server::External {
                is_virtual_host: true,
                ..
            }
        ),
        buckets: buckets.clone(),
        keys,
    };
    Some(Task::EnsureBuckets(store).into())
}

/// The endpoint and keys of the shop's own server, asked at a name or an IP.
pub fn own_endpoint(shop: &str, host: &str, is_encrypted: bool) -> (String, Keys) {
    let secret = object_name(shop);
    let scheme = if is_encrypted { "https" } else { "http" };
    let endpoint = format!("{scheme}://{}", names::host_port(host, STORAGE));
    (endpoint, Keys::Generated { secret })
}
