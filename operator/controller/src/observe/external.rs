//! The Secrets of external datastores. They are the user's own, so no watch shows them, and they are read for each use.

use crate::cache::ShopKey;
use crate::context::Context;
use futures::future::join_all;
use k8s_openapi::api::core::v1::Secret;
use kube::Api;
use shop_plan::datastore::external::{External, SECRET_VERSION};
use shop_plan::task::SecretRef;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

const READ_TIMEOUT: Duration = Duration::from_secs(5);

type Values = BTreeMap<String, String>;

/// By the name of the Secret. `None` if it does not exist, and an error if that is unknown.
pub struct UserSecrets(BTreeMap<String, Result<Option<Values>, String>>);

impl UserSecrets {
    pub async fn read(context: &Context, key: &ShopKey, datastores: &[&External]) -> Self {
        let api = &Api::<Secret>::namespaced(context.client.clone(), &key.namespace);
        let read = |name: String| async move {
            let found = match tokio::time::timeout(READ_TIMEOUT, api.get_opt(&name)).await {
                Ok(found) => found.map_err(|error| error.to_string()),
                Err(_) => Err("the API server does not answer".into()),
            };
            let found = found.map_err(|why| format!("Secret {name} cannot be read: {why}"));
            (name, found.map(|secret| secret.map(values)))
        };
        let names = BTreeSet::from_iter(datastores.iter().map(|it| it.secret.clone()));
        Self(join_all(names.into_iter().map(read)).await.into_iter().collect())
    }

    /// Why nothing is known about a datastore's Secret.
    pub fn failure(&self, datastore: &External) -> Option<String> {
        self.0.get(&datastore.secret)?.as_ref().err().cloned()
    }

    pub fn value(&self, SecretRef { secret, key }: &SecretRef) -> Result<String, String> {
        match self.0.get(secret) {
            Some(Ok(Some(values))) => values
                .get(key)
                .cloned()
                .ok_or(format!("Secret {secret} has no key {key}")),
            Some(Err(why)) => Err(why.clone()),
            Some(Ok(None)) | None => Err(format!("Secret {secret} does not exist")),
        }
    }
}

fn values(secret: Secret) -> Values {
    let version = secret.metadata.resource_version.unwrap_or_default();
    let data = secret.data.unwrap_or_default().into_iter();
    // A `ca.crt` that is not text must fail as a certificate, and not count as absent.
    let values = data.map(|(key, value)| (key, String::from_utf8_lossy(&value.0).into_owned()));
    values.chain([(SECRET_VERSION.to_owned(), version)]).collect()
}
