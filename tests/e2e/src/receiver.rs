//! Servers on this machine that a shop can send to: alerts, traces, mails.

use anyhow::Result;
use axum::Router;
use axum::body::Bytes;
use axum::extract::Path;
use axum::routing::post;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::api::{Api, Patch, PatchParams};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::{Arc, Mutex};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::Shop;

/// Path and body of each request.
#[derive(Clone, Default)]
pub struct Received(Arc<Mutex<Vec<(String, String)>>>);

impl Received {
    /// Whether a request for this path had this text in its body.
    pub fn has(&self, path: &str, text: &str) -> bool {
        let all = self.0.lock().expect("no panic while held");
        all.iter().any(|(at, body)| at == path && body.contains(text))
    }

    /// Of the PagerDuty events for this path that had this text, the incidents that they belong to.
    pub fn incidents(&self, path: &str, text: &str) -> BTreeSet<String> {
        let all = self.0.lock().expect("no panic while held");
        let found = all.iter().filter(|(at, body)| at == path && body.contains(text));
        let key = |body: &str| Some(serde_json::from_str::<Value>(body).ok()?["dedup_key"].to_string());
        found.filter_map(|(_, body)| key(body)).collect()
    }

    fn add(&self, path: String, body: String) {
        self.0.lock().expect("no panic while held").push((path, body));
    }
}

/// At the address by which this machine reaches the nodes.
pub async fn listen(shop: &Shop) -> Result<TcpListener> {
    let node = shop.cluster.node_address().await?;
    let route = UdpSocket::bind(if node.contains(':') { "[::]:0" } else { "0.0.0.0:0" })?;
    route.connect(format!("{node}:9"))?;
    Ok(TcpListener::bind((route.local_addr()?.ip(), 0)).await?)
}

/// Makes this machine one more endpoint of a Service, for as long as that exists. Gives its address.
pub async fn serve_as(shop: &Shop, service: &str, name: &str, router: Router) -> Result<IpAddr> {
    let listener = listen(shop).await?;
    let address = listener.local_addr()?;
    tokio::spawn(axum::serve(listener, router).into_future());
    add_endpoint(shop, service, name, "http", address).await?;
    Ok(address.ip())
}

/// As the EndpointSlice `name`. Whoever calls the Service gets there only if that has a `port` of this name.
pub async fn add_endpoint(shop: &Shop, service: &str, name: &str, port: &str, address: SocketAddr) -> Result<()> {
    let found: Service = shop.cluster.api(shop.namespace()).get(service).await?;
    let mut labels = found.metadata.labels.unwrap_or_default();
    labels.insert("kubernetes.io/service-name".into(), service.into());
    let owner = json!({"apiVersion": "v1", "kind": "Service", "name": service, "uid": found.metadata.uid});
    let slice = Patch::Apply(json!({
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {"name": name, "labels": labels, "ownerReferences": [owner]},
        "addressType": if address.is_ipv6() { "IPv6" } else { "IPv4" },
        "endpoints": [{"addresses": [address.ip()]}],
        "ports": [{"name": port, "port": address.port()}],
    }));
    let slices: Api<EndpointSlice> = shop.cluster.api(shop.namespace());
    slices.patch(name, &PatchParams::apply("e2e"), &slice).await?;
    Ok(())
}

/// A mail server that agrees to everything, and its section of a spec. Each mail is received at the path `mail`.
pub async fn receive_mails(shop: &Shop, received: &Received) -> Result<Value> {
    let (listener, received) = (listen(shop).await?, received.clone());
    let address = listener.local_addr()?;
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(take_mails(client, received.clone()));
        }
    });
    Ok(json!({"host": address.ip(), "port": address.port(), "tls": "none", "from": "shop@example.com"}))
}

async fn take_mails(mut client: TcpStream, received: Received) -> Result<()> {
    let (lines, mut answers) = client.split();
    let mut lines = BufReader::new(lines).lines();
    answers.write_all(b"220 here\r\n").await?;
    while let Some(command) = lines.next_line().await? {
        if command == "DATA" {
            answers.write_all(b"354 go on\r\n").await?;
            let mut mail = String::new();
            while let Some(line) = lines.next_line().await?.filter(|line| line != ".") {
                // Quoted-printable breaks long lines.
                mail += line.trim_end_matches('=');
            }
            received.add("mail".into(), mail);
        }
        answers
            .write_all(if command == "QUIT" {
                b"221 ok\r\n"
            } else {
                b"250 ok\r\n"
            })
            .await?;
    }
    Ok(())
}

/// A web server, and its URL.
pub async fn receive(shop: &Shop) -> Result<(String, Received)> {
    let listener = listen(shop).await?;
    let (url, received) = (format!("http://{}", listener.local_addr()?), Received::default());
    let all = received.clone();
    let keep = move |Path(path): Path<String>, body: Bytes| async move {
        all.add(path, String::from_utf8_lossy(&body).into_owned());
        "ok"
    };
    tokio::spawn(
        axum::serve(
            listener,
            Router::new()
                .route("/{path}", post(keep.clone()))
                .route("/v1/{path}", post(keep)),
        )
        .into_future(),
    );
    Ok((url, received))
}
