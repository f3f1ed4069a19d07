//! How pgBackRest reaches an object store: its options, and the entries of the Secret that it needs.

use crate::component::storage::{ACCESS_KEY, AUTHORITY, SECRET_KEY, external};
use shop_api::spec::{AddressingStyle, ExternalStorage, StoreProvider};
use std::collections::BTreeMap;

const SESSION_TOKEN: &str = "session-token";
const SERVICE_ACCOUNT: &str = "service-account.json";
const ACCOUNT: &str = "account";
const ACCOUNT_KEY: &str = "account-key";
const SAS_TOKEN: &str = "sas-token";
/// Every entry that any store reads.
pub const ENTRIES: [&str; 8] = [
    ACCESS_KEY,
    SECRET_KEY,
    AUTHORITY,
    SESSION_TOKEN,
    SERVICE_ACCOUNT,
    ACCOUNT,
    ACCOUNT_KEY,
    SAS_TOKEN,
];

type Options = BTreeMap<&'static str, String>;

#[derive(Default)]
pub struct Access {
    pub options: Options,
    /// Options whose value is an entry of the Secret.
    pub secrets: Vec<(&'static str, &'static str)>,
    /// The same for an entry that may be absent, with the options that its presence implies.
    pub optional: Option<(&'static str, &'static str, Options)>,
}

/// `folder` is where the Secret is mounted.
pub fn access(store: &ExternalStorage, bucket: &str, folder: &str) -> Access {
    let mut access = Access::default();
    let mut set = |option, value: &str| drop(access.options.insert(option, value.into()));
    let has_identity = store.workload_identity.is_some();
    match store.provider.unwrap_or_default() {
        StoreProvider::S3 => {
            set("repo1-s3-endpoint", &store.endpoint);
            set("repo1-s3-region", external::region(store));
            set("repo1-s3-bucket", bucket);
            if store.addressing_style == Some(AddressingStyle::VirtualHost) {
                set("repo1-s3-uri-style", "host");
            }
            if has_identity {
                set("repo1-s3-key-type", "web-id");
            } else {
                access.secrets = vec![("repo1-s3-key", ACCESS_KEY), ("repo1-s3-key-secret", SECRET_KEY)];
                access.optional = Some(("repo1-s3-token", SESSION_TOKEN, Options::new()));
            }
        }
        StoreProvider::Gcs => {
            set("repo1-type", "gcs");
            set("repo1-gcs-endpoint", &store.endpoint);
            set("repo1-gcs-bucket", bucket);
            if has_identity {
                set("repo1-gcs-key-type", "auto");
            } else {
                set("repo1-gcs-key", &format!("{folder}/{SERVICE_ACCOUNT}"));
            }
        }
        StoreProvider::Azure => {
            set("repo1-type", "azure");
            set("repo1-azure-container", bucket);
            let host = store.endpoint.trim_start_matches("https://").split_once('.');
            match host.filter(|_| store.addressing_style != Some(AddressingStyle::Path)) {
                Some((account, domain)) => {
                    set("repo1-azure-account", account);
                    set("repo1-azure-endpoint", &format!("https://{domain}"));
                }
                None => {
                    set("repo1-azure-uri-style", "path");
                    set("repo1-azure-endpoint", &store.endpoint);
                    access.secrets.push(("repo1-azure-account", ACCOUNT));
                }
            }
            access.secrets.push(("repo1-azure-key", ACCOUNT_KEY));
            let implied = [("repo1-azure-key-type", "sas".into())];
            access.optional = Some(("repo1-azure-key", SAS_TOKEN, implied.into()));
        }
    }
    access
}
