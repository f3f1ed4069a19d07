//! RabbitMQ's management interface on any ready node.

use anyhow::{Context, Result, ensure};
use k8s_openapi::api::core::v1::Pod;
use reqwest::{Method, StatusCode};
use serde::Deserialize;
use shop_contract::{event, port};

use crate::Shop;
use crate::pod::address_of;

/// Selects its pods.
pub const RABBITMQ: &str = "app.kubernetes.io/component=rabbitmq";
const USER: &str = "operator";

pub struct RabbitMq {
    base: String,
    password: String,
    http: reqwest::Client,
}

#[derive(Deserialize)]
struct Queue {
    name: String,
    /// Nodes that have a replica.
    members: Vec<String>,
    #[serde(flatten)]
    load: Load,
}

/// What is in a queue, and for whom.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Load {
    pub messages_ready: u64,
    pub messages_unacknowledged: u64,
    pub consumers: u64,
}

impl RabbitMq {
    pub async fn of(shop: &Shop) -> Result<Self> {
        let pods = shop.ready_pods(RABBITMQ).await?;
        let pod = pods.first().context("no RabbitMQ pod is ready")?;
        Self::at(shop, pod).await
    }

    pub async fn at(shop: &Shop, pod: &Pod) -> Result<Self> {
        let address = address_of(pod).context("a pod that is ready has an address")?;
        Ok(Self {
            base: format!("https://{address}:{}", port::RABBITMQ_MANAGEMENT_TLS),
            password: shop.in_use("rabbitmq-admin").await?,
            http: shop_kit_tls::http_client(shop.tls().await?.as_ref()).build()?,
        })
    }

    async fn queues(&self) -> Result<Vec<Queue>> {
        let url = format!("{}/api/queues/{}", self.base, event::VHOST);
        let answer = self.http.get(url).basic_auth(USER, Some(&self.password)).send().await?;
        Ok(answer.error_for_status()?.json().await?)
    }

    /// Queues that are not empty.
    pub async fn waiting(&self) -> Result<Vec<(String, Load)>> {
        let queues = self.queues().await?.into_iter().map(|queue| (queue.name, queue.load));
        Ok(queues
            .filter(|(_, load)| load.messages_ready + load.messages_unacknowledged > 0)
            .collect())
    }

    pub async fn load(&self, name: &str) -> Result<Load> {
        let queue = self.queues().await?.into_iter().find(|queue| queue.name == name);
        Ok(queue.with_context(|| format!("there is no queue {name}"))?.load)
    }

    /// `Ok` when this node knows of all queues and each has so many replicas.
    pub async fn has_replicas(&self, count: usize) -> Result<()> {
        let queues = self.queues().await?;
        for Queue { name, members, .. } in &queues {
            ensure!(members.len() == count, "{}: queue {name} is on {members:?}", self.base);
        }
        ensure!(
            queues.len() >= event::QUEUES.len(),
            "{}: {} queues",
            self.base,
            queues.len()
        );
        Ok(())
    }

    pub async fn delete_queue(&self, name: &str) -> Result<()> {
        self.queue(Method::DELETE, name).await
    }

    pub async fn has_queue(&self, name: &str) -> Result<()> {
        self.queue(Method::GET, name).await
    }

    async fn queue(&self, method: Method, name: &str) -> Result<()> {
        let url = format!("{}/api/queues/{}/{name}", self.base, event::VHOST);
        let request = self.http.request(method.clone(), url);
        let status: StatusCode = request.basic_auth(USER, Some(&self.password)).send().await?.status();
        ensure!(status.is_success(), "{method} of queue {name}: {status}");
        Ok(())
    }
}
