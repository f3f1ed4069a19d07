//! An object store through its S3 API: buckets, and on the shop's own server (versitygw) an access key for each.
//!
//! `sign` proves who asks, `api` asks, `accounts` makes access keys; this file holds the verbs. Makes only what is missing;
//! takes no bucket, object or key away.

mod accounts;
mod api;
mod error;
mod sign;
#[cfg(test)]
mod tests;

pub use error::StorageError;

use crate::cause::innermost;
use crate::statistics::{Instance, Statistics};
use crate::{Error, Secrets};
use api::{Answer, Api, Call, element};
use http::{Method, StatusCode};
use reqwest::{Client, redirect};
use shop_kit_tls::{http_client, public_http_client};
use shop_plan::component::storage::{ACCESS_KEY, AUTHORITY, Keys, ROOT, SECRET_KEY, Store, Task, View, secret_key};
use shop_plan::task::SecretRef;

/// The one region whose buckets are made without naming it.
const UNNAMED_REGION: &str = "us-east-1";

struct AccessKey {
    id: String,
    secret: String,
}

/// Which buckets do not open with their key.
pub(crate) async fn read_view(store: &Store, kept: &mut Option<Client>, secrets: &Secrets<'_>) -> Result<View, Error> {
    let client = match kept.clone() {
        Some(client) => client,
        None => client(store, secrets)?,
    };
    *kept = Some(client.clone());
    let mut missing = Vec::new();
    for bucket in &store.buckets {
        let (api, path) = address(store, bucket, &client);
        let answer = look(&api, &key_of(store, bucket, secrets)?, bucket, &path).await?;
        if !answer.status.is_success() {
            missing.push(bucket.clone());
        }
    }
    Ok(View { missing })
}

/// Only the free space of its volume.
pub(crate) async fn read_statistics(instance: &Instance) -> Statistics {
    Statistics::read_beside_server(instance).await
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Result<String, Error> {
    let Task::EnsureBuckets(store) = task;
    let client = client(store, secrets)?;
    let mut made = Vec::new();
    for bucket in &store.buckets {
        let (api, path) = address(store, bucket, &client);
        let key = key_of(store, bucket, secrets)?;
        let found = look(&api, &key, bucket, &path).await?;
        if found.status.is_success() {
            continue;
        }
        match &store.keys {
            Keys::Generated { secret } => {
                let root = generated(secret, ROOT, secrets)?;
                accounts::ensure(&api, &root, &key, bucket).await?;
            }
            Keys::External { .. } if found.status == StatusCode::NOT_FOUND => {
                create(&api, &key, bucket, &path, &store.region).await?;
            }
            // Somebody else's, in another region, or not for this key.
            Keys::External { .. } => api.succeeded(found, &format!("looking for bucket {bucket}"))?,
        }
        made.push(format!("created bucket {bucket}"));
    }
    Ok(made.join("; "))
}

/// The server of a bucket, and the bucket's path there.
fn address(store: &Store, bucket: &str, client: &Client) -> (Api, String) {
    let (endpoint, path) = match store.is_virtual_host {
        true => (store.endpoint.replacen("://", &format!("://{bucket}."), 1), "/".into()),
        false => (store.endpoint.clone(), format!("/{bucket}")),
    };
    (Api::new(&endpoint, &store.region, client.clone()), path)
}

async fn look(api: &Api, key: &AccessKey, bucket: &str, path: &str) -> Result<Answer, StorageError> {
    let action = format!("looking for bucket {bucket}");
    api.ask(key, Call::new(Method::HEAD, path), &action).await
}

async fn create(api: &Api, key: &AccessKey, bucket: &str, path: &str, region: &str) -> Result<(), StorageError> {
    let (mut call, action) = (Call::new(Method::PUT, path), format!("creating bucket {bucket}"));
    if region != UNNAMED_REGION {
        call = call.body(element("CreateBucketConfiguration", &[("LocationConstraint", region)]));
    }
    api.succeeded(api.ask(key, call, &action).await?, &action)
}

/// Requests to an external store use the proxy in `HTTPS_PROXY`, if there is one. Requests to the shop's own store never do.
fn client(store: &Store, secrets: &Secrets<'_>) -> Result<Client, StorageError> {
    let client = match &store.keys {
        Keys::Generated { .. } => {
            let client = http_client(secrets.tls.as_ref()).redirect(redirect::Policy::none());
            client.build().map_err(|error| innermost(&error))
        }
        Keys::External { secret } => {
            let authority = secrets.get(&of(secret, AUTHORITY)).unwrap_or_default();
            public_http_client(&authority).map_err(|error| innermost(&error))
        }
    };
    client.map_err(|cause| StorageError::Invalid {
        endpoint: store.endpoint.clone(),
        cause,
    })
}

/// What a bucket is used with.
fn key_of(store: &Store, bucket: &str, secrets: &Secrets<'_>) -> Result<AccessKey, Error> {
    match &store.keys {
        Keys::Generated { secret } => generated(secret, bucket, secrets),
        // A file that a Secret was made from often ends with a line break.
        Keys::External { secret } => Ok(AccessKey {
            id: secrets.get(&of(secret, ACCESS_KEY))?.trim().to_owned(),
            secret: secrets.get(&of(secret, SECRET_KEY))?.trim().to_owned(),
        }),
    }
}

fn generated(secret: &str, id: &str, secrets: &Secrets<'_>) -> Result<AccessKey, Error> {
    Ok(AccessKey {
        id: id.to_owned(),
        secret: secrets.get(&secret_key(secret, id))?,
    })
}

fn of(secret: &str, key: &str) -> SecretRef {
    SecretRef {
        secret: secret.to_owned(),
        key: key.to_owned(),
    }
}
