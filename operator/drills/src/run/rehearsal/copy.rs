//! The restored shop. There is one at a time. Its Secret is created first and deleted last, so it tells whether anything is left.

use super::{LOOK_EVERY, Source};
use crate::{Context, ask, world};
use anyhow::{Context as _, Result, ensure};
use k8s_openapi::NamespaceResourceScope;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod, Secret};
use kube::api::{AttachParams, DeleteParams, DynamicObject, ListParams, PostParams};
use kube::{Api, Resource};
use serde::Deserialize;
use serde_json::{Value, from_value, json};
use shop_api::ShopDeploymentStatus;
use shop_plan::names::ALL_IN_ONE;
use shop_plan::{names, pod};
use std::time::{Duration, Instant};
use tokio::io::AsyncReadExt;

/// Of the shop and of its Secret.
pub const NAME: &str = "rehearsal";
const GONE_WITHIN: Duration = Duration::from_secs(300);
const RECONCILE: [&str; 4] = ["/usr/bin/shop-server", "reconcile", "--output=json", "--wait=150"];

pub struct Copy<'a> {
    context: &'a Context,
    pub namespace: &'a str,
}

impl<'a> Copy<'a> {
    pub fn of(context: &'a Context) -> Option<Self> {
        let namespace = context.settings.rehearsal_namespace.as_ref()?;
        Some(Self { context, namespace })
    }

    fn api<K: Resource<Scope = NamespaceResourceScope, DynamicType = ()>>(&self) -> Api<K> {
        Api::namespaced(self.context.kube.clone(), self.namespace)
    }

    fn shops(&self) -> Api<DynamicObject> {
        world::shops(self.context, self.namespace)
    }

    pub async fn exists(&self) -> Result<bool> {
        Ok(ask(self.api::<Secret>().get_metadata_opt(NAME)).await?.is_some())
    }

    /// Takes the next step; true when nothing is left.
    pub async fn remove(&self) -> Result<bool> {
        let (how, named) = (
            DeleteParams::default(),
            ListParams::default().fields(&format!("metadata.name={NAME}")),
        );
        let its = ListParams::default().labels(&format!("{}={NAME}", names::INSTANCE));
        let (claims, secrets) = (self.api::<PersistentVolumeClaim>(), self.api::<Secret>());
        let shops = ask(self.shops().delete_collection(&how, &named)).await?;
        let claims = ask(claims.delete_collection(&how, &its)).await?;
        let pods = ask(self.api::<Pod>().list_metadata(&its)).await?;
        let left = shops.left().map_or(0, |it| it.items.len())
            + claims.left().map_or(0, |it| it.items.len())
            + pods.items.len();
        if left == 0 {
            ask(secrets.delete_collection(&how, &its)).await?;
            ask(secrets.delete_collection(&how, &named)).await?;
        }
        Ok(left == 0)
    }

    pub async fn create(&self, source: &Source) -> Result<()> {
        let (begun, how) = (Instant::now(), PostParams::default());
        while !self.remove().await? {
            ensure!(
                begun.elapsed() < GONE_WITHIN,
                "namespace {} still contains objects of the previous copy",
                self.namespace
            );
            tokio::time::sleep(LOOK_EVERY).await;
        }
        let secret = from_value(json!({"metadata": {"name": NAME}, "data": source.keys}))?;
        ask(self.api::<Secret>().create(&how, &secret)).await?;
        let shop = DynamicObject::new(NAME, &world::kind()).data(json!({"spec": source.spec}));
        ask(self.shops().create(&how, &shop)).await.map(drop)
    }

    /// `None`: it is gone.
    pub async fn status(&self) -> Result<Option<ShopDeploymentStatus>> {
        let shop = ask(self.shops().get_opt(NAME)).await?;
        Ok(shop.map(|it| ShopDeploymentStatus::deserialize(&it.data["status"]).unwrap_or_default()))
    }

    pub async fn reconcile(&self) -> Result<Value> {
        let (pods, labels) = (
            self.api::<Pod>(),
            format!("{}={NAME},{}={ALL_IN_ONE}", names::INSTANCE, names::NAME),
        );
        let all = ask(pods.list(&ListParams::default().labels(&labels))).await?;
        let server = all
            .iter()
            .find(|it| pod::is_ready(it))
            .context("the copy has no ready service pods")?;
        let mut process = ask(pods.exec(pod::name(server), RECONCILE, &AttachParams::default())).await?;
        let (mut out, mut errors) = process.stdout().zip(process.stderr()).context("it has no output")?;
        let (mut report, mut complaint) = (String::new(), String::new());
        tokio::try_join!(out.read_to_string(&mut report), errors.read_to_string(&mut complaint))?;
        let why = || {
            pod::last_line(&complaint)
                .or(pod::last_line(&report))
                .unwrap_or_default()
        };
        serde_json::from_str(&report)
            .ok()
            .with_context(|| format!("reconciliation has failed: {}", why()))
    }
}
