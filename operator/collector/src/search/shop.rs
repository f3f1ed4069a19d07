//! Finds the shop that is meant, and asks its log store through a forwarded port: the caller's kubeconfig is all it takes,
//! and no NetworkPolicy is in the way, as it would be of the API server's proxy.

use crate::record::Record;
use crate::{client, store};
use anyhow::{Context as _, bail, ensure};
use http::{Request, StatusCode, header::HOST};
use http_body_util::BodyExt;
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{ApiResource, DynamicObject, ListParams};
use kube::{Api, ResourceExt};
use shop_api::ShopDeployment;
use shop_contract::port::VICTORIA_LOGS;
use shop_plan::component::observability::{LOGS, object_name};
use shop_plan::names;
use std::time::Duration;

/// Longer than the store works on a query.
const DEADLINE: Duration = Duration::from_secs(40);

#[derive(clap::Args)]
pub struct ShopArguments {
    /// Needed when the namespace has several.
    #[arg(long)]
    shop: Option<String>,
    /// Default: that of the current context.
    #[arg(long, short)]
    namespace: Option<String>,
}

pub struct Shop {
    pub name: String,
    namespace: String,
    kube: kube::Client,
}

impl Shop {
    pub async fn find(ShopArguments { shop, namespace }: ShopArguments) -> anyhow::Result<Self> {
        let kube = client::kubernetes().await?;
        let namespace = namespace.unwrap_or_else(|| kube.default_namespace().to_owned());
        let shops = Api::namespaced_with(kube.clone(), &namespace, &ApiResource::erase::<ShopDeployment>(&()));
        let shops = shops.list(&ListParams::default()).await;
        let shops = shops.with_context(|| format!("cannot list the shops of namespace {namespace}"))?;
        let name = choose(&shops.items, shop.as_deref(), &namespace)?;
        Ok(Self { name, namespace, kube })
    }

    pub async fn query(&self, parameters: &[(&str, &str)]) -> anyhow::Result<Vec<Record>> {
        let Self { name, namespace, .. } = self;
        let pod = names::pod(&object_name(name, LOGS), 0);
        let path = client::url("", store::QUERY, parameters);
        let cause = match tokio::time::timeout(DEADLINE, self.get(&pod, &path)).await {
            Ok(Ok((status, text))) => match status.as_u16() {
                200 => return Record::from_lines(&text).context("the log store's answer is unreadable"),
                400 | 422 => bail!("the log store refuses the query: {}", text.trim()),
                _ => text.trim().to_owned(),
            },
            Ok(Err(error)) => cause(&error),
            Err(_) => format!("no answer within {} s", DEADLINE.as_secs()),
        };
        bail!("the log store {pod} cannot be asked: {cause}. See kubectl describe shop {name} -n {namespace}")
    }

    async fn get(&self, pod: &str, path: &str) -> anyhow::Result<(StatusCode, String)> {
        let pods = Api::<Pod>::namespaced(self.kube.clone(), &self.namespace);
        let mut forwarded = pods.portforward(pod, &[VICTORIA_LOGS]).await?;
        let stream = forwarded.take_stream(VICTORIA_LOGS).context("no port is forwarded")?;
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        let request = Request::get(path).header(HOST, pod).body(String::new())?;
        let (head, body) = sender.send_request(request).await?.into_parts();
        let body = body.collect().await?.to_bytes();
        Ok((head.status, String::from_utf8_lossy(&body).into_owned()))
    }
}

fn cause(error: &anyhow::Error) -> String {
    use kube::client::UpgradeConnectionError::ProtocolSwitch;
    let status = match error.downcast_ref() {
        Some(kube::Error::Api(status)) => status.code,
        Some(kube::Error::UpgradeConnection(ProtocolSwitch(status))) => status.as_u16(),
        _ => return error.to_string(),
    };
    match status {
        401 | 403 => "that takes the permission to get and create pods/portforward".to_owned(),
        400 | 404 => "it does not run, as while the shop starts or is suspended".to_owned(),
        _ => format!("the API server answers {status}"),
    }
}

pub fn choose(shops: &[DynamicObject], wanted: Option<&str>, namespace: &str) -> anyhow::Result<String> {
    let names = Vec::from_iter(shops.iter().map(ResourceExt::name_any)).join(", ");
    let shop = match (shops, wanted) {
        ([], _) => bail!("namespace {namespace} has no shop: name another one with -n"),
        ([only], None) => only,
        (_, None) => bail!("namespace {namespace} has several shops: name one of {names} with --shop"),
        (_, Some(wanted)) => {
            let found = shops.iter().find(|shop| shop.name_any() == wanted);
            found.with_context(|| format!("namespace {namespace} has no shop {wanted}, only {names}"))?
        }
    };
    let name = shop.name_any();
    let mode = shop.data["spec"]["observability"]["mode"].as_str().unwrap_or("none");
    // While an edit is refused, the shop runs as before.
    let mut components = shop.data["status"]["components"].as_array().into_iter().flatten();
    ensure!(
        mode == "embedded" || components.any(|component| component["name"] == "observability/logs"),
        "shop {name} stores no logs and traces, because spec.observability.mode is {mode}: set it to embedded, or use \
         kubectl logs and your own trace store"
    );
    Ok(name)
}
