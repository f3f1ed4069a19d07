//! Objects outlive the pod of the object store, each bucket opens with its own key only, and one that is added later appears.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::Secret;
use kube::api::Api;
use reqwest::StatusCode;
use rusty_s3::{Bucket, Credentials, S3Action, UrlStyle};
use serde_json::json;
use shop_contract::port;
use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod::address_of;
use shop_e2e::{SOON, Shop, eventually, fault};
use std::time::Duration;
use uuid::Uuid;

const STORAGE: &str = "app.kubernetes.io/component=storage";
const OBJECT: &str = "folder/object.txt";
const VALID: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn objects_outlive_their_server_and_buckets_have_keys_of_their_own() {
    with_demo_shop(|demo| async move {
        let text = Uuid::new_v4().to_string();
        eventually(SOON, "an object is stored", || put(&demo, "pictures", &text)).await;
        eventually(SOON, "it is read", || holds(&demo, "pictures", &text)).await;
        let wrong = Credentials::new("pictures", "wrong");
        let refused = eventually(SOON, "an answer to a wrong key", || get(&demo, "pictures", &wrong)).await;
        assert_eq!(refused.0, StatusCode::FORBIDDEN, "{}", refused.1);

        fault::kill(&demo.cluster, demo.namespace(), &demo.pod_names(STORAGE).await).await;
        eventually(SOON, "a new pod has the object", || holds(&demo, "pictures", &text)).await;

        demo.edit(json!({"storage": {"buckets": ["pictures", "backups"]}}))
            .await;
        eventually(SOON, "a bucket that was added opens", || put(&demo, "backups", &text)).await;
        let others = key_of(&demo, "pictures").await.expect("the key of pictures");
        let refused = eventually(SOON, "an answer to another's key", || get(&demo, "backups", &others)).await;
        assert_eq!(refused.0, StatusCode::FORBIDDEN, "{}", refused.1);

        eventually(SOON, "its free space is known", || has_free_space(&demo)).await;
    })
    .await;
}

async fn has_free_space(shop: &Shop) -> Result<()> {
    let pods = shop.ready_pods("app.kubernetes.io/name=collector").await?;
    let address = pods.iter().find_map(address_of).context("no collector is ready")?;
    let page = shop_kit_tls::plain_http_client()
        .get(format!("http://{address}:{}/metrics", port::SERVICE_ADMIN))
        .send()
        .await?
        .text()
        .await?;
    let is_it = |line: &str| line.starts_with("shop_volume_free_bytes") && line.contains("demo-storage-0");
    ensure!(page.lines().any(is_it), "the collector has no such series");
    Ok(())
}

async fn key_of(shop: &Shop, bucket: &str) -> Result<Credentials> {
    let secrets: Api<Secret> = shop.cluster.api(shop.namespace());
    let data = secrets.get(&format!("{}-storage", shop.name)).await?.data;
    let secret = data.unwrap_or_default().remove(&format!("{bucket}.secret-key"));
    let secret = secret.with_context(|| format!("bucket {bucket} has no key"))?;
    Ok(Credentials::new(bucket, String::from_utf8(secret.0)?))
}

async fn bucket(shop: &Shop, name: &str) -> Result<Bucket> {
    let pods = shop.ready_pods(STORAGE).await?;
    let address = pods.iter().find_map(address_of).context("no pod is ready")?;
    let endpoint = format!("https://{address}:{}", port::STORAGE).parse()?;
    Ok(Bucket::new(endpoint, UrlStyle::Path, name.to_owned(), "us-east-1")?)
}

async fn client(shop: &Shop) -> Result<reqwest::Client> {
    Ok(shop_kit_tls::http_client(shop.tls().await?.as_ref()).build()?)
}

async fn put(shop: &Shop, name: &str, text: &str) -> Result<()> {
    let (bucket, key) = (bucket(shop, name).await?, key_of(shop, name).await?);
    let url = bucket.put_object(Some(&key), OBJECT).sign(VALID);
    let answer = client(shop).await?.put(url).body(text.to_owned()).send().await?;
    let (status, said) = (answer.status(), answer.text().await?);
    ensure!(status.is_success(), "{status}: {said}");
    Ok(())
}

async fn get(shop: &Shop, name: &str, key: &Credentials) -> Result<(StatusCode, String)> {
    let url = bucket(shop, name).await?.get_object(Some(key), OBJECT).sign(VALID);
    let answer = client(shop).await?.get(url).send().await?;
    Ok((answer.status(), answer.text().await?))
}

async fn holds(shop: &Shop, name: &str, text: &str) -> Result<()> {
    let (status, found) = get(shop, name, &key_of(shop, name).await?).await?;
    ensure!(status.is_success() && found == text, "{status}: {found}");
    Ok(())
}
