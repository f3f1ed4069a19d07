//! Two regions of a shop. Two namespaces stand for the two clusters: each has its own ShopDeployment, certificate authority
//! and datastores, and they communicate only through their links, with a round trip of 60 ms.

pub mod checkouts;
mod latency;
mod stopped;
mod wire;
mod witness;

pub use stopped::Stopped;
pub use wire::{Site, Wire};
pub use witness::WitnessDistance;

use crate::pod::is_ready;
use crate::status::{condition, summary};
use crate::{Shop, TIMEOUT, eventually};
use anyhow::{Context, ensure};
use k8s_openapi::api::core::v1::{Pod, Secret};
use kube::api::{ObjectMeta, PostParams};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use serde_json::{Value, json};
use shop_api::condition::{DEGRADED, RECONCILING, REGION_REPLICATING};
use shop_api::region::{REGION_ANNOTATION, RegionPhase};
use std::net::SocketAddr;

const LINK_SECRET: &str = "region-link";
const LINK_PODS: &str = "app.kubernetes.io/component=region-link";

pub struct Regions {
    pub east: Shop,
    pub west: Shop,
    pub wire: Wire,
}

async fn create_secret(shop: &Shop, secret: Secret) {
    let secrets = shop.cluster.api::<Secret>(shop.namespace());
    let created = secrets.create(&PostParams::default(), &secret).await;
    created.expect("the Secret is created");
}

async fn create(shop: &Shop, region: &str, spec: Value) {
    let mut manifest = crate::spec::document(&shop.name, spec);
    manifest.metadata.annotations = Some([(REGION_ANNOTATION.into(), region.into())].into());
    let shops = shop.cluster.raw_shops(shop.namespace());
    let created = shops.create(&PostParams::default(), &manifest).await;
    created.expect("the shop is admitted");
}

impl Regions {
    /// Gives a running shop a standby region in a new namespace, by the steps of docs/regions.md.
    pub async fn add_standby(east: Shop, namespace: &str) -> Self {
        east.cluster.create_namespace(namespace).await;
        let west = Shop::tiny(&east.cluster, namespace, json!({}));
        let wire = Wire::between([&east, &west]).await.expect("the proxies listen");
        let regions = Self { east, west, wire };
        regions.issue_certificates().await;
        regions.copy_secret("secrets").await;
        regions.copy_secret("secrets-in-use").await;
        regions.east.annotate(REGION_ANNOTATION, "east").await;
        regions.east.edit(regions.section()).await;
        create(&regions.west, "west", regions.east.raw_spec().await).await;
        regions
    }

    fn section(&self) -> Value {
        let region = |name, shop: &Shop, at: SocketAddr| {
            let gateway = format!("http://{}-gateway.{}.svc", shop.name, shop.namespace());
            json!({"name": name, "address": at.ip(), "port": at.port(), "gatewayUrl": gateway})
        };
        let [east, west] = self.wire.addresses;
        json!({"multiRegion": {
            "regions": [region("east", &self.east, east), region("west", &self.west, west)],
            "preferredRegion": "east",
            "replication": "Asynchronous",
            "link": {"secretRef": {"name": LINK_SECRET}, "serviceType": "NodePort"},
        }})
    }

    async fn issue_certificates(&self) {
        let key = || KeyPair::generate().expect("a key");
        let mut parameters = CertificateParams::default();
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let authority = CertifiedIssuer::self_signed(parameters, key()).expect("an authority");
        for (shop, at) in [&self.east, &self.west].into_iter().zip(self.wire.addresses) {
            let (key, parameters) = (key(), CertificateParams::new([at.ip().to_string()]).expect("a name"));
            let certificate = parameters.signed_by(&key, &authority).expect("a certificate");
            let files =
                json!({"ca.crt": authority.pem(), "tls.crt": certificate.pem(), "tls.key": key.serialize_pem()});
            let secret = json!({"metadata": {"name": LINK_SECRET}, "stringData": files});
            create_secret(shop, serde_json::from_value(secret).expect("a Secret")).await;
        }
    }

    async fn copy_secret(&self, suffix: &str) {
        let secrets = self.east.cluster.api::<Secret>(self.east.namespace());
        let secret = secrets.get(&format!("{}-{suffix}", self.east.name)).await;
        let secret = secret.expect("the first region has the Secret");
        let metadata = ObjectMeta {
            name: secret.metadata.name,
            labels: secret.metadata.labels,
            ..ObjectMeta::default()
        };
        create_secret(&self.west, Secret { metadata, ..secret }).await;
    }

    /// Also waits until both regions report that nothing is streamed.
    pub async fn cut_link(&self) {
        self.wire.set_cut(true);
        for shop in [&self.east, &self.west] {
            eventually(TIMEOUT, "the link is cut", || async {
                let region = shop.get().await?.status.and_then(|it| it.region).context("no region")?;
                let streams = region.databases.iter().any(|it| it.streaming);
                ensure!(region.peer.is_none() && !streams, "{region:?}");
                Ok(())
            })
            .await;
        }
    }

    pub fn repair_link(&self) {
        self.wire.set_cut(false);
    }

    /// Waits until a drill could start: both regions have settled, have only ready pods, and report no degradation.
    pub async fn until_healthy(&self) {
        self.settle().await;
        for shop in [&self.east, &self.west] {
            eventually(TIMEOUT, format!("{} is healthy", shop.namespace()), || async {
                let found = shop.get().await?;
                let is_degraded = condition(&found, DEGRADED).is_none_or(|it| it.status != "False");
                let is_seen = found.status.as_ref().and_then(|it| it.observed_generation) == found.metadata.generation;
                ensure!(is_seen && !is_degraded, "{}", summary(&found));
                let pods = shop.pods(LINK_PODS).await?;
                let is_staying = |pod: &Pod| pod.metadata.deletion_timestamp.is_none() && is_ready(pod);
                ensure!(pods.iter().all(is_staying), "the link is being updated");
                Ok(())
            })
            .await;
        }
    }

    /// Waits until both regions replicate and have nothing left to do.
    pub async fn settle(&self) {
        for shop in [&self.east, &self.west] {
            eventually(TIMEOUT, format!("{} replicates", shop.namespace()), || async {
                let found = shop.get().await?;
                let status = |kind| condition(&found, kind).map(|it| it.status.as_str());
                let is_settled = [status(REGION_REPLICATING), status(RECONCILING)] == [Some("True"), Some("False")];
                ensure!(is_settled, "{}", summary(&found));
                Ok(())
            })
            .await;
        }
    }
}

pub async fn until_phase(shop: &Shop, phase: RegionPhase) {
    eventually(TIMEOUT, format!("{} is {phase:?}", shop.namespace()), || async {
        let region = shop.get().await?.status.and_then(|it| it.region);
        ensure!(region.as_ref().is_some_and(|it| it.phase == phase), "{region:?}");
        Ok(())
    })
    .await;
}
