//! The shop that is meant, and whether an operator looks after it.

use crate::cluster::{Cluster, ask, refuse, within};
use anyhow::{Context as _, Result, ensure};
use http::header::DATE;
use jiff::fmt::rfc2822::DateTimeParser;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::coordination::v1::Lease;
use kube::api::{ApiResource, DynamicObject, ListParams};
use kube::{Api, Resource, ResourceExt};
use serde::Deserialize;
use serde_json::Value;
use shop_api::condition::{READY, STALLED, SUSPENDED};
use shop_api::region::RegionPhase;
use shop_api::{ShopDeployment, ShopDeploymentStatus};
use shop_plan::component::observability::{self, RUNBOOKS};
use shop_plan::decide::Refused;
use shop_plan::names;
use std::time::Duration;

/// For what a command can do without.
pub const OPTIONAL: Duration = Duration::from_secs(2);
/// Its Lease lasts 30 s, and then another of its pods may take over.
const AWAY_AFTER: SignedDuration = SignedDuration::from_secs(45);

pub struct Shop {
    pub cluster: Cluster,
    pub name: String,
    /// As it is: its spec may be of another version, or refused.
    pub object: DynamicObject,
    pub status: ShopDeploymentStatus,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operator {
    Runs,
    /// With what is known of it.
    Away(String),
    Unknown(String),
}

pub fn api(cluster: &Cluster) -> Api<DynamicObject> {
    let kind = ApiResource::erase::<ShopDeployment>(&());
    Api::namespaced_with(cluster.kube.clone(), &cluster.namespace, &kind)
}

pub async fn all(cluster: &Cluster) -> Result<Vec<DynamicObject>> {
    let listed = async {
        match api(cluster).list(&ListParams::default()).await {
            Err(kube::Error::Api(status)) if status.code == 404 => Ok(None),
            listed => listed.map(Some),
        }
    };
    let listed = ask("list shops", listed).await?;
    let missing = "this cluster has no ShopDeployment CRD: check the kubeconfig context, and that the chart \
                   shop-operator-crds is installed";
    Ok(listed.ok_or_else(|| refuse(missing))?.items)
}

fn choose(mut shops: Vec<DynamicObject>, wanted: Option<&str>, namespace: &str) -> Result<DynamicObject> {
    let names = Vec::from_iter(shops.iter().map(ResourceExt::name_any)).join(", ");
    ensure!(
        !shops.is_empty(),
        refuse(format!(
            "namespace {namespace} has no shop: select another namespace with -n"
        ))
    );
    shops.retain(|shop| wanted.is_none_or(|wanted| shop.name_any() == wanted));
    ensure!(
        shops.len() < 2,
        "namespace {namespace} has several shops: select one of {names} with --shop"
    );
    let wanted = wanted.unwrap_or_default();
    shops
        .pop()
        .ok_or_else(|| refuse(format!("namespace {namespace} has no shop {wanted}, only {names}")))
}

impl Shop {
    pub async fn find(cluster: Cluster, wanted: Option<&str>) -> Result<Self> {
        let object = choose(all(&cluster).await?, wanted, &cluster.namespace)?;
        Self::of(cluster, object)
    }

    fn of(cluster: Cluster, object: DynamicObject) -> Result<Self> {
        let status = Option::deserialize(&object.data["status"]).context("the shop's status is unreadable")?;
        Ok(Self {
            cluster,
            name: object.name_any(),
            status: status.unwrap_or_default(),
            object,
        })
    }

    pub async fn again(&self) -> Result<Self> {
        Self::find(self.cluster.clone(), Some(&self.name)).await
    }

    pub fn spec(&self) -> &Value {
        &self.object.data["spec"]
    }

    /// Whether the transfer of the stock into the database `inventory` may have begun.
    pub fn has_stock_in_shards(&self) -> bool {
        self.status.stock_transfer.as_ref().is_some_and(|it| it.has_begun())
    }

    /// As it is run, which is not what its spec says while that is refused.
    pub fn has_external_databases(&self) -> bool {
        self.object.data["spec"]["postgres"]["external"].is_object()
    }

    pub fn is_suspended(&self) -> bool {
        self.status
            .condition(READY)
            .is_some_and(|ready| ready.reason == SUSPENDED)
    }

    /// Whether this cluster is the standby region of the shop.
    pub fn is_standby(&self) -> bool {
        let region = self.status.region.as_ref();
        region.is_some_and(|it| it.phase == RegionPhase::Standby)
    }

    /// Why no edit takes effect.
    pub fn refusal(&self) -> Option<&str> {
        let stalled = self
            .status
            .condition(STALLED)
            .filter(|it| it.status == "True" && self.is_observed())?;
        let refusals = [Refused::Invalid(Vec::new()), Refused::Blocked(String::new())];
        refusals
            .iter()
            .any(|it| it.reason() == stalled.reason)
            .then_some(&stalled.message)
    }

    /// Whether the status speaks of the present spec.
    pub fn is_observed(&self) -> bool {
        self.status.observed_generation >= self.object.metadata.generation
    }

    /// Of all that the operator has made for it.
    pub fn selector(&self) -> String {
        names::managed_selector(&self.name)
    }

    /// The pod of its store of logs or metrics. While an edit is refused the shop runs as before, so the status tells.
    pub fn store(&self, part: &str) -> Option<String> {
        let name = format!("{}/{part}", observability::NAME);
        let has_it = self.status.components.iter().any(|component| component.name == name);
        has_it.then(|| names::pod(&observability::object_name(&self.name, part), 0))
    }

    pub fn runbook(&self, page: &str) -> String {
        let folder = self.spec()["observability"]["alerts"]["runbooksUrl"].as_str();
        format!("{}/{page}.md", folder.unwrap_or(RUNBOOKS).trim_end_matches('/'))
    }

    /// Namespace and name of the operator's Lease.
    pub fn installation(&self) -> Option<(&str, &str)> {
        let named = self.spec()["managedBy"].as_str().or(self.status.managed_by.as_deref());
        named?.split_once('/')
    }

    /// Without one the status stays as it was, whatever happens to the shop.
    pub async fn operator(&self, limit: Duration) -> Operator {
        let Some((namespace, name)) = self.installation() else {
            return Operator::Away("no operator manages this shop yet".into());
        };
        match within(limit, self.renewal(namespace, name)).await {
            Ok(Some((renewed, now))) if now.duration_since(renewed) < AWAY_AFTER => Operator::Runs,
            Ok(Some((renewed, _))) => Operator::Away(format!("{namespace}/{name} was last seen at {renewed:.0}")),
            Ok(None) => Operator::Away(format!("{namespace}/{name} is not running")),
            Err(error) => Operator::Unknown(format!("cannot get leases in {namespace}: {error:#}")),
        }
    }

    /// When the Lease was renewed, and the time by the API server: the clock of this machine may be wrong.
    async fn renewal(&self, namespace: &str, name: &str) -> Result<Option<(Timestamp, Timestamp)>> {
        let request = http::Request::get(format!("{}/{name}", Lease::url_path(&(), Some(namespace))));
        let (head, body) = self
            .cluster
            .kube
            .send(request.body(Vec::new().into())?)
            .await?
            .into_parts();
        if head.status == 404 {
            return Ok(None);
        }
        ensure!(head.status.is_success(), "{}", head.status);
        let lease: Lease = serde_json::from_slice(&body.collect_bytes().await?)?;
        let date = head
            .headers
            .get(DATE)
            .map(|date| DateTimeParser::new().parse_timestamp(date));
        let now = date.and_then(Result::ok).unwrap_or_else(Timestamp::now);
        Ok(lease
            .spec
            .and_then(|spec| spec.renew_time)
            .map(|renewed| (renewed.0, now)))
    }
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use crate::cluster::Refusal;
    use serde_json::{from_value, json};

    /// Of a cluster that is not there. `conditions` are type, status, reason and message, in place of the healthy ones.
    pub fn shop(spec: &Value, conditions: &[[&str; 4]], components: &Value) -> Shop {
        let healthy = [
            ["Ready", "True", "CheckoutSucceeds", "a test order passes"],
            ["Valid", "True", "SpecAccepted", ""],
            ["Degraded", "False", "AsExpected", ""],
            ["Redundant", "True", "NoSingleInstance", ""],
            ["Encrypted", "True", "MutualTls", ""],
            ["Programmed", "True", "Programmed", ""],
            ["PaymentsLive", "True", "LiveKey", ""],
            ["Stalled", "False", "NotStalled", ""],
            ["Reconciling", "False", "Settled", ""],
        ];
        let conditions = healthy.map(|healthy| {
            let [kind, status, reason, message] = *conditions.iter().find(|it| it[0] == healthy[0]).unwrap_or(&healthy);
            json!({"type": kind, "status": status, "reason": reason, "message": message,
                "lastTransitionTime": "2026-01-05T02:13:41Z"})
        });
        let status = json!({"observedGeneration": 1, "conditions": conditions, "components": components,
            "message": "serving", "version": format!("{}+ab", shop_operator::VERSION)});
        let object = json!({"metadata": {"name": "demo", "generation": 1}, "spec": spec, "status": status});
        let nowhere = kube::Config::new("http://127.0.0.1:1".parse().unwrap());
        Shop::of(Cluster::new(nowhere.try_into().unwrap()), from_value(object).unwrap()).unwrap()
    }

    #[test]
    fn the_shop_is_the_only_one_or_named() {
        let shops = ["a", "b"].map(|name| from_value::<DynamicObject>(json!({"metadata": {"name": name}})).unwrap());
        assert_eq!(choose(shops[..1].into(), None, "shops").unwrap().name_any(), "a");
        assert_eq!(
            choose(shops.clone().into(), Some("b"), "shops").unwrap().name_any(),
            "b"
        );
        let several = choose(shops.clone().into(), None, "shops").unwrap_err();
        assert!(several.to_string().contains("one of a, b") && !several.is::<Refusal>());
        let unknown = choose(shops[..1].into(), Some("c"), "shops").unwrap_err();
        assert!(unknown.to_string().contains("no shop c, only a") && unknown.is::<Refusal>());
    }
}
