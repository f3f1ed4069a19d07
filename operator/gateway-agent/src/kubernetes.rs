//! Objects of the pod's namespace, as they are now.

use anyhow::Result;
use futures::StreamExt;
use k8s_openapi::NamespaceResourceScope;
use kube::runtime::{reflector, watcher};
use kube::{Api, Client, Config, Resource};
use serde::de::DeserializeOwned;
use shop_kit_backoff::Backoff;
use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

/// Of one watch, which may have been cut off unnoticed.
const WATCH_SECONDS: u32 = 30;
const PATIENCE: Duration = Duration::from_secs(5);
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(3));

pub async fn client() -> Result<Client> {
    let mut config = Config::infer().await?;
    config.connect_timeout = Some(PATIENCE);
    config.read_timeout = Some(Duration::from_secs(WATCH_SECONDS.into()) + PATIENCE);
    Ok(Client::try_from(config)?)
}

/// Tells all of them after each change, or why they cannot even be listed. Never ends.
pub async fn follow<K>(client: Client, which: watcher::Config, mut tell: impl FnMut(Result<Vec<Arc<K>>, String>))
where
    K: Resource<Scope = NamespaceResourceScope, DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
{
    let (mut has_failed, mut backoff) = (false, BACKOFF);
    loop {
        let (store, writer) = reflector::store();
        let api = Api::<K>::default_namespaced(client.clone());
        let mut events = std::pin::pin!(reflector(writer, watcher(api, which.clone().timeout(WATCH_SECONDS))));
        while let Some(event) = events.next().await {
            match event {
                Ok(watcher::Event::Init | watcher::Event::InitApply(_)) => {}
                Ok(_) => {
                    has_failed = false;
                    backoff.reset();
                    tell(Ok(store.state()));
                }
                Err(watcher::Error::InitialListFailed(error)) => {
                    let why = format!("cannot list {}: {error}", K::plural(&()));
                    if !std::mem::replace(&mut has_failed, true) {
                        tracing::warn!("{why}");
                    }
                    tell(Err(why));
                    break;
                }
                // A list tells whether the API server is there; a resumed watch would be silent.
                Err(_) => break,
            }
        }
        tokio::time::sleep(backoff.next_delay()).await;
    }
}
