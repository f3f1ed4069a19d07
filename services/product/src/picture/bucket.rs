//! The bucket of pictures, through the S3 API. It need not be public.

use super::identity::Identity;
use axum::http::{Method, StatusCode};
use reqwest::{Response, Url};
use rusty_s3::{Credentials, S3Action, UrlStyle};
use shop_contract::api::picture::{MAX_BYTES, NewPicture, PictureUpload, UPLOAD_FOLDER, UPLOADS};
use shop_contract::env;
use shop_kit_config::Env;
use shop_kit_http::ApiError;
use shop_kit_tls::{Tls, http_client, public_http_client};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use uuid::Uuid;

/// Of a signed address.
const LIFETIME: Duration = Duration::from_secs(300);
const TIMEOUT: Duration = Duration::from_secs(15);
/// For a customer, with the wait for a turn.
const READ_TIMEOUT: Duration = Duration::from_secs(4);
/// Each may hold a file in memory.
const READS_AT_ONCE: usize = 32;

#[derive(Clone, Debug)]
pub struct Bucket {
    bucket: rusty_s3::Bucket,
    access: Access,
    client: reqwest::Client,
    /// Browsers reach it through the gateway.
    is_own: bool,
    reads: Arc<Semaphore>,
}

#[derive(Clone, Debug)]
enum Access {
    Key(Credentials),
    WorkloadIdentity(Arc<Identity>),
}

pub fn upload_key(id: Uuid) -> String {
    format!("{UPLOAD_FOLDER}/{id}")
}

pub fn file_key(name: &str, file: &str) -> String {
    format!("pictures/{name}/{file}")
}

impl Bucket {
    /// `Some(None)`: the shop has none.
    pub fn read(env: &Env) -> Option<Option<Self>> {
        let Some(name) = env.optional(env::PICTURE_BUCKET) else {
            return Some(None);
        };
        let (endpoint, region) = (env.parsed(env::STORAGE_URL), env.text(env::STORAGE_REGION));
        // Without them the store refuses, and only pictures fail.
        let [id, secret] =
            [env::STORAGE_ACCESS_KEY, env::STORAGE_SECRET_KEY].map(|name| env.optional(name).unwrap_or_default());
        let is_own = env.parsed_or(env::STORAGE_IS_OWN, false)?;
        let client = match is_own {
            true => http_client(Tls::optional(env).as_ref())
                .build()
                .map_err(std::io::Error::other),
            false => public_http_client(&env.optional(env::STORAGE_AUTHORITY).unwrap_or_default()),
        };
        let client = client
            .map_err(|error| env.problem(env::STORAGE_AUTHORITY, error))
            .ok()?;
        let access = match env.parsed_or(env::STORAGE_WORKLOAD_IDENTITY, false)? {
            true => Access::WorkloadIdentity(Identity::new(client.clone(), reqsign_core::OsEnv).into()),
            false => Access::Key(Credentials::new(id.trim(), secret.trim())),
        };
        let style = match env.parsed_or(env::STORAGE_VIRTUAL_HOST, false)? {
            true => UrlStyle::VirtualHost,
            false => UrlStyle::Path,
        };
        let bucket = rusty_s3::Bucket::new(endpoint?, style, name, region?);
        Some(Some(Self {
            bucket: bucket.map_err(|error| env.problem(env::STORAGE_URL, error)).ok()?,
            access,
            client,
            is_own,
            reads: Arc::new(Semaphore::new(READS_AT_ONCE)),
        }))
    }

    async fn credentials(&self) -> Result<Credentials, ApiError> {
        match &self.access {
            Access::Key(key) => Ok(key.clone()),
            Access::WorkloadIdentity(identity) => identity.credentials(LIFETIME).await.map_err(unavailable),
        }
    }

    /// An address that takes this file and no other.
    pub async fn presign(&self, id: Uuid, file: &NewPicture) -> Result<PictureUpload, ApiError> {
        let credentials = self.credentials().await?;
        let headers = BTreeMap::from([
            ("content-type".to_owned(), file.content_type.clone()),
            ("x-amz-checksum-sha256".to_owned(), file.sha256.clone()),
        ]);
        let key = upload_key(id);
        let mut put = self.bucket.put_object(Some(&credentials), &key);
        put.headers_mut().insert("content-length", file.bytes.to_string());
        for (name, value) in headers.clone() {
            put.headers_mut().insert(name, value);
        }
        let signed = put.sign(LIFETIME);
        Ok(PictureUpload {
            id,
            url: match self.is_own {
                true => format!("{UPLOADS}/{id}?{}", signed.query().unwrap_or_default()),
                false => signed.into(),
            },
            headers,
            expires_in: LIFETIME.as_secs(),
        })
    }

    /// [`Self::get`] for somebody who waits.
    pub async fn get_soon(&self, key: &str) -> Result<Option<Vec<u8>>, ApiError> {
        let read = async {
            let _turn = self.reads.acquire().await;
            self.get(key).await
        };
        tokio::time::timeout(READ_TIMEOUT, read).await.map_err(unavailable)?
    }

    /// Of an object that is larger than any upload, only the beginning.
    pub async fn get(&self, key: &str) -> Result<Option<Vec<u8>>, ApiError> {
        let credentials = self.credentials().await?;
        let url = self.bucket.get_object(Some(&credentials), key).sign(LIFETIME);
        let Some(mut answer) = self.send(Method::GET, url, Vec::new()).await? else {
            return Ok(None);
        };
        let mut content = Vec::new();
        while content.len() as u64 <= MAX_BYTES
            && let Some(chunk) = answer.chunk().await.map_err(failed)?
        {
            content.extend_from_slice(&chunk);
        }
        Ok(Some(content))
    }

    pub async fn put(&self, key: &str, content: Vec<u8>) -> Result<(), ApiError> {
        let credentials = self.credentials().await?;
        let url = self.bucket.put_object(Some(&credentials), key).sign(LIFETIME);
        let answer = self.send(Method::PUT, url, content).await?;
        answer.map(drop).ok_or_else(|| unavailable("there is no such bucket"))
    }

    pub async fn delete(&self, key: &str) -> Result<(), ApiError> {
        let credentials = self.credentials().await?;
        let url = self.bucket.delete_object(Some(&credentials), key).sign(LIFETIME);
        self.send(Method::DELETE, url, Vec::new()).await.map(drop)
    }

    async fn send(&self, method: Method, url: Url, body: Vec<u8>) -> Result<Option<Response>, ApiError> {
        let answer = self
            .client
            .request(method, url)
            .timeout(TIMEOUT)
            .body(body)
            .send()
            .await
            .map_err(failed)?;
        match answer.status() {
            StatusCode::NOT_FOUND => Ok(None),
            status if status.is_success() => Ok(Some(answer)),
            status => Err(unavailable(status)),
        }
    }
}

/// The address is signed, and must not be told.
fn failed(error: reqwest::Error) -> ApiError {
    unavailable(error.without_url())
}

fn unavailable(cause: impl std::fmt::Display) -> ApiError {
    ApiError::unavailable("storage", format!("the store of pictures fails: {cause}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_upload_names_the_bucket_in_the_path_or_in_the_host() {
        for (is_virtual, start) in [
            (false, "https://s3.example.com/images/"),
            (true, "https://images.s3.example.com/"),
        ] {
            let env = Env::of([
                (env::PICTURE_BUCKET, "images".into()),
                (env::STORAGE_URL, "https://s3.example.com".into()),
                (env::STORAGE_REGION, "eu-central-1".into()),
                (env::STORAGE_VIRTUAL_HOST, is_virtual.to_string()),
            ]);
            let file = serde_json::json!({"content_type": "image/png", "bytes": 1, "sha256": "AA=="});
            let bucket = Bucket::read(&env).flatten().unwrap();
            let upload = bucket
                .presign(Uuid::nil(), &serde_json::from_value(file).unwrap())
                .await;
            assert!(upload.unwrap().url.starts_with(&format!("{start}{UPLOAD_FOLDER}/")));
        }
    }
}
