//! A mutating admission webhook on this machine's loopback interface, where the API servers of the tests run.

use std::sync::Arc;

use anyhow::Result;
use axum::routing::post;
use axum::serve::Listener;
use axum::{Json, Router};
use k8s_openapi::ByteString;
use k8s_openapi::api::admissionregistration::v1::MutatingWebhookConfiguration;
use kube::api::{Api, Patch, PatchParams};
use kube::{Resource, api::ApiResource};
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::{TlsAcceptor, server::TlsStream};

use crate::Cluster;

/// Has `mutate` change every object of these kinds in a namespace, until the test ends. Kubernetes takes a moment to call a
/// new webhook.
pub async fn install(cluster: &Cluster, namespace: &str, kinds: &[ApiResource], mutate: fn(&mut Value)) -> Result<()> {
    let identity = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()])?;
    let key = PrivateKeyDer::Pkcs8(identity.signing_key.serialize_der().into());
    let config = ServerConfig::builder_with_provider(shop_kit_tls::crypto_provider().into())
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(vec![identity.cert.der().clone()], key)?;
    let listener = Tls(TcpListener::bind("127.0.0.1:0").await?, Arc::new(config).into());
    let url = format!("https://{}/", listener.local_addr()?);
    let router = Router::new().route("/", post(async move |Json(review)| Json(respond(&review, mutate))));
    tokio::spawn(axum::serve(listener, router).into_future());

    let namespaces = Api::<k8s_openapi::api::core::v1::Namespace>::all(cluster.client.clone());
    let owner = namespaces.get(namespace).await?.owner_ref(&());
    let rule = |kind: &ApiResource| {
        // The spec of a pod cannot be changed.
        let operations = if kind.kind == "Pod" {
            json!(["CREATE"])
        } else {
            json!(["CREATE", "UPDATE"])
        };
        json!({"apiGroups": [kind.group], "apiVersions": [kind.version], "resources": [kind.plural], "operations": operations})
    };
    let configuration = json!({
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": "MutatingWebhookConfiguration",
        "metadata": {"name": namespace, "ownerReferences": [owner]},
        "webhooks": [{
            "name": "e2e.shop-operator.io",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "timeoutSeconds": 30,
            "clientConfig": {"url": url, "caBundle": ByteString(identity.cert.pem().into())},
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "rules": Vec::from_iter(kinds.iter().map(rule)),
        }],
    });
    let configurations = Api::<MutatingWebhookConfiguration>::all(cluster.client.clone());
    configurations
        .patch(namespace, &PatchParams::apply("e2e"), &Patch::Apply(configuration))
        .await?;
    Ok(())
}

fn respond(review: &Value, mutate: fn(&mut Value)) -> Value {
    let mut object = review["request"]["object"].clone();
    mutate(&mut object);
    let patch = json!([{"op": "replace", "path": "/spec", "value": object["spec"]}]);
    let response = json!({
        "uid": review["request"]["uid"],
        "allowed": true,
        "patchType": "JSONPatch",
        "patch": ByteString(patch.to_string().into()),
    });
    json!({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response})
}

/// Raises the CPU request of a workload's first container, as GKE Autopilot does with small ones.
pub fn raise_request(workload: &mut Value) {
    if let Some(cpu) = workload.pointer_mut("/spec/template/spec/containers/0/resources/requests/cpu") {
        *cpu = json!(RAISED_CPU);
    }
}

pub const RAISED_CPU: &str = "61m";

struct Tls(TcpListener, TlsAcceptor);

impl Listener for Tls {
    type Io = TlsStream<TcpStream>;
    type Addr = std::net::SocketAddr;

    async fn accept(&mut self) -> (Self::Io, Self::Addr) {
        loop {
            let (stream, address) = Listener::accept(&mut self.0).await;
            if let Ok(stream) = self.1.accept(stream).await {
                return (stream, address);
            }
        }
    }

    fn local_addr(&self) -> std::io::Result<Self::Addr> {
        self.0.local_addr()
    }
}
