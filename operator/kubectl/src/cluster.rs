//! Requests to the API server. Each ends within its time, and its error says what was wanted.

use anyhow::{Context as _, Result, anyhow, ensure};
use http::{Request, StatusCode, header::HOST};
use http_body_util::BodyExt;
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use k8s_openapi::NamespaceResourceScope;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{AttachParams, ListParams, LogParams};
use kube::client::UpgradeConnectionError::ProtocolSwitch;
use kube::{Api, Client, Resource};
use serde::de::DeserializeOwned;
use std::fmt::{self, Debug, Display};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt};

pub const TIMEOUT: Duration = Duration::from_secs(15);
/// Requests at a time, where there is one for each pod.
pub const AT_ONCE: usize = 16;

#[derive(Clone)]
pub struct Cluster {
    pub kube: Client,
    pub namespace: String,
}

/// The answer is no, as opposed to no answer.
#[derive(Debug)]
pub struct Refusal(String);

impl std::error::Error for Refusal {}

impl Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

pub fn refuse(why: impl Into<String>) -> anyhow::Error {
    Refusal(why.into()).into()
}

/// `to` follows the word "cannot".
pub async fn ask<T>(to: impl Display, request: impl Future<Output = kube::Result<T>>) -> Result<T> {
    let answer = within(TIMEOUT, async { request.await.map_err(|error| anyhow!(cause(&error))) }).await;
    answer.with_context(|| format!("cannot {to}"))
}

pub async fn within<T>(limit: Duration, work: impl Future<Output = Result<T>>) -> Result<T> {
    let answer = tokio::time::timeout(limit, work).await;
    answer.unwrap_or_else(|_| Err(anyhow!("no answer within {limit:?}")))
}

fn cause(error: &kube::Error) -> String {
    match error {
        kube::Error::Api(status) => status.message.trim().to_owned(),
        kube::Error::UpgradeConnection(ProtocolSwitch(status)) => match status.as_u16() {
            401 | 403 => "forbidden".to_owned(),
            400 | 404 => "it is not running".to_owned(),
            _ => format!("the API server responded with {status}"),
        },
        error => {
            let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
            causes.last().map(ToString::to_string).unwrap_or_default()
        }
    }
}

impl Cluster {
    pub fn new(kube: Client) -> Self {
        let namespace = kube.default_namespace().to_owned();
        Self { kube, namespace }
    }

    pub fn within(&self, namespace: &str) -> Self {
        let (kube, namespace) = (self.kube.clone(), namespace.to_owned());
        Self { kube, namespace }
    }

    pub fn api<K: Resource<Scope = NamespaceResourceScope, DynamicType = ()>>(&self) -> Api<K> {
        Api::namespaced(self.kube.clone(), &self.namespace)
    }

    pub async fn list<K>(&self, labels: &str) -> Result<Vec<K>>
    where
        K: Resource<Scope = NamespaceResourceScope, DynamicType = ()> + Clone + DeserializeOwned + Debug,
    {
        let (api, wanted) = (self.api::<K>(), ListParams::default().labels(labels));
        Ok(ask(format!("list {}", K::plural(&())), api.list(&wanted)).await?.items)
    }

    pub async fn log(&self, pod: &str, wanted: &LogParams) -> Result<String> {
        use futures::AsyncReadExt;
        let (pods, mut bytes) = (self.api::<Pod>(), Vec::new());
        let stream = ask(format!("read the log of {pod}"), pods.log_stream(pod, wanted)).await?;
        let read = async { Ok(std::pin::pin!(stream).read_to_end(&mut bytes).await?) };
        within(TIMEOUT, read)
            .await
            .with_context(|| format!("cannot read the log of {pod}"))?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    /// What the command prints; if it fails, the error is what it complains of.
    pub async fn exec(&self, pod: &str, container: &str, command: &[&str], limit: Duration) -> Result<String> {
        let (pods, streams) = (self.api::<Pod>(), AttachParams::default().container(container));
        let started = pods.exec(pod, command.iter().copied(), &streams);
        let mut process = ask(format!("use pods/exec of {pod}"), started).await?;
        let run = async {
            let (out, complaint) = tokio::try_join!(read(process.stdout()), read(process.stderr()))?;
            let status = process
                .take_status()
                .context("the command returned no exit code")?
                .await;
            let has_succeeded = status.is_some_and(|status| status.status.as_deref() == Some("Success"));
            ensure!(has_succeeded, "the command failed: {}", complaint.trim());
            Ok(out)
        };
        within(limit, run).await.with_context(|| format!("pod {pod}"))
    }
}

async fn read(stream: Option<impl AsyncRead + Unpin>) -> Result<String> {
    let mut bytes = Vec::new();
    stream
        .context("the command has no output stream")?
        .read_to_end(&mut bytes)
        .await?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// HTTP through a forwarded port: no NetworkPolicy is in the way, as it would be of the API server's proxy.
pub struct Forward {
    pod: String,
    sender: SendRequest<String>,
}

impl Forward {
    pub async fn to(cluster: &Cluster, pod: &str, port: u16) -> Result<Self> {
        let (pods, ports) = (cluster.api::<Pod>(), [port]);
        let mut forwarded = ask(format!("use pods/portforward of {pod}"), pods.portforward(pod, &ports)).await?;
        let stream = forwarded.take_stream(port).context("no port is forwarded")?;
        let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(async move { (connection.await, forwarded) });
        Ok(Self {
            pod: pod.into(),
            sender,
        })
    }

    pub async fn get(&mut self, path: &str, limit: Duration) -> Result<(StatusCode, String)> {
        let request = Request::get(path).header(HOST, &self.pod).body(String::new())?;
        let answer = within(limit, async {
            self.sender.ready().await?;
            let (head, body) = self.sender.send_request(request).await?.into_parts();
            let body = body.collect().await?.to_bytes();
            Ok((head.status, String::from_utf8_lossy(&body).into_owned()))
        });
        answer.await.with_context(|| format!("pod {}", self.pod))
    }
}
