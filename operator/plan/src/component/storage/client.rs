//! How `product` finds the bucket of pictures.

use super::{ACCESS_KEY, AUTHORITY, SECRET_KEY, Server, endpoint, object_name, secret_key};
use crate::component::fragment::env::{optional_secret, plain, secret};
use crate::shop::ValidatedShop;
use crate::task::SecretRef;
use k8s_openapi::api::core::v1::EnvVar;
use shop_contract::env;

pub fn pictures(shop: &ValidatedShop) -> Option<Vec<EnvVar>> {
    let (settings, bucket) = (
        shop.datastores.storage.as_ref()?,
        shop.spec.storage.as_ref()?.picture_bucket.as_ref()?,
    );
    let mut variables = vec![
        plain(env::PICTURE_BUCKET, bucket),
        plain(env::STORAGE_REGION, &settings.region),
    ];
    match &settings.server {
        Server::Own { .. } => variables.extend([
            plain(env::STORAGE_URL, endpoint(shop)),
            plain(env::STORAGE_ACCESS_KEY, bucket),
            secret(env::STORAGE_SECRET_KEY, &secret_key(&object_name(&shop.name), bucket)),
            plain(env::STORAGE_IS_OWN, "true"),
        ]),
        Server::External {
            endpoint,
            secret,
            is_virtual_host,
            has_workload_identity,
        } => {
            // A shop without this Secret still has to sell.
            let from_secret = |(variable, key): (&str, &str)| {
                let (secret, key) = (secret.clone()?, key.into());
                Some(optional_secret(variable, &SecretRef { secret, key }))
            };
            variables.push(plain(env::STORAGE_URL, endpoint));
            if *has_workload_identity {
                variables.push(plain(env::STORAGE_WORKLOAD_IDENTITY, "true"));
            } else {
                let keys = [
                    (env::STORAGE_ACCESS_KEY, ACCESS_KEY),
                    (env::STORAGE_SECRET_KEY, SECRET_KEY),
                ];
                variables.extend(keys.into_iter().filter_map(from_secret));
            }
            variables.extend(from_secret((env::STORAGE_AUTHORITY, AUTHORITY)));
            variables.extend(is_virtual_host.then(|| plain(env::STORAGE_VIRTUAL_HOST, "true")));
        }
    }
    Some(variables)
}
