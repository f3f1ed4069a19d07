//! Finds the shop that is meant, and asks its log store through the API server: the caller's kubeconfig is all it takes.

use crate::record::Record;
use crate::{client, store};
use anyhow::{Context as _, bail, ensure};
use kube::api::{ApiResource, DynamicObject, ListParams};
use kube::{Api, ResourceExt};
use shop_api::ShopDeployment;
use shop_contract::port::VICTORIA_LOGS;
use shop_plan::component::observability::{LOGS, object_name};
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
        let Self { name, namespace, kube } = self;
        let service = object_name(name, LOGS);
        let proxy = format!("/api/v1/namespaces/{namespace}/services/{service}:{VICTORIA_LOGS}/proxy");
        let request = http::Request::get(client::url(&proxy, store::QUERY, parameters)).body(Vec::new())?;
        let cause = match tokio::time::timeout(DEADLINE, kube.request_text(request)).await {
            Ok(Ok(lines)) => return Record::from_lines(&lines).context("the log store's answer is unreadable"),
            Ok(Err(kube::Error::Api(status))) => match status.code {
                400 | 422 => bail!("the log store refuses the query: {}", status.message.trim()),
                403 => bail!("you need the permission to get services/proxy of {service} in namespace {namespace}"),
                _ => status.message.trim().to_owned(),
            },
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("no answer within {} s", DEADLINE.as_secs()),
        };
        bail!("the log store {service} cannot be asked ({cause}): see kubectl describe shop {name} -n {namespace}")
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
