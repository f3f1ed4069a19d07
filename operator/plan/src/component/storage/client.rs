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
    variables.extend(match &settings.server {
        Server::Own { .. } => [
            plain(env::STORAGE_URL, endpoint(shop)),
            plain(env::STORAGE_ACCESS_KEY, bucket),
            secret(env::STORAGE_SECRET_KEY, &secret_key(&object_name(&shop.name), bucket)),
            plain(env::STORAGE_IS_OWN, "true"),
        ],
        Server::External { endpoint, secret: name } => {
            let of = |key: &str| SecretRef {
                secret: name.clone(),
                key: key.into(),
            };
            [
                plain(env::STORAGE_URL, endpoint),
                // A shop without this Secret still has to sell.
                optional_secret(env::STORAGE_ACCESS_KEY, &of(ACCESS_KEY)),
                optional_secret(env::STORAGE_SECRET_KEY, &of(SECRET_KEY)),
                optional_secret(env::STORAGE_AUTHORITY, &of(AUTHORITY)),
            ]
        }
    });
    Some(variables)
}
