//! The defaults of an object store outside the cluster, which pictures and backups share.

use super::REGION;
use shop_api::spec::ExternalStorage;
use std::collections::BTreeMap;

pub fn region(store: &ExternalStorage) -> &str {
    let written = store.region.as_deref();
    written.or_else(|| amazon_region(&store.endpoint)).unwrap_or(REGION)
}

/// The last label before the domain, as in `s3.dualstack.eu-west-1.amazonaws.com` or `s3-eu-west-1.amazonaws.com`.
fn amazon_region(endpoint: &str) -> Option<&str> {
    let (host, _) = endpoint.split_once(".amazonaws.com")?;
    let label = host.trim_end_matches(".vpce").rsplit(['.', '/']).next()?;
    let label = label.trim_start_matches("s3-");
    (label.matches('-').count() >= 2 && label.ends_with(|last: char| last.is_ascii_digit())).then_some(label)
}

/// For a ServiceAccount whose pods use these stores.
pub fn account_annotations<'a>(stores: impl IntoIterator<Item = &'a ExternalStorage>) -> BTreeMap<String, String> {
    let identities = stores.into_iter().filter_map(|it| it.workload_identity.as_ref());
    identities
        .flat_map(|it| it.service_account_annotations.clone())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_region_of_an_amazon_endpoint_is_in_its_name() {
        for (host, written, expected) in [
            ("s3.eu-central-1.amazonaws.com", None, "eu-central-1"),
            ("s3-eu-west-1.amazonaws.com:443", None, "eu-west-1"),
            ("s3-fips.dualstack.us-gov-west-1.amazonaws.com", None, "us-gov-west-1"),
            ("s3.cn-north-1.amazonaws.com.cn", None, "cn-north-1"),
            (
                "bucket.vpce-1a2b-3c4d.s3.ap-south-1.vpce.amazonaws.com",
                None,
                "ap-south-1",
            ),
            ("s3.amazonaws.com", None, "us-east-1"),
            ("s3-external-1.amazonaws.com", None, "us-east-1"),
            ("s3.eu-west-2.example.com", None, "us-east-1"),
            ("s3.eu-central-1.amazonaws.com", Some("auto"), "auto"),
        ] {
            let store = ExternalStorage {
                endpoint: format!("https://{host}"),
                region: written.map(Into::into),
                ..ExternalStorage::default()
            };
            assert_eq!(region(&store), expected, "{host}");
        }
    }
}
