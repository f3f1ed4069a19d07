//! Starts etcd, kube-apiserver, kube-controller-manager and kube-scheduler. The flags work with Kubernetes 1.30 and later.

use std::net::Ipv4Addr;
use std::path::PathBuf;

use anyhow::{Context, Result};
use serde_json::json;
use tokio::net::TcpStream;

use super::credentials::{ADMIN_KUBECONFIG, CERTIFICATE, PRIVATE_KEY, PUBLIC_KEY, TOKENS};
use super::folder::Folder;
use super::process::{Process, free_ports};
use super::tools::kubectl;

pub const CONTROLLER_MANAGER: &str = "kube-controller-manager";
pub const SCHEDULER: &str = "kube-scheduler";

const CONTROLLERS: [&str; 9] = [
    "clusterrole-aggregation-controller",
    "deployment-controller",
    "garbage-collector-controller",
    "namespace-controller",
    // It removes the finalizer of PersistentVolumeClaims, which would otherwise block the deletion of a namespace.
    "persistentvolumeclaim-protection-controller",
    "replicaset-controller",
    "resourcequota-controller",
    "serviceaccount-controller",
    "statefulset-controller",
];

/// Returns the process and its client URL.
pub async fn start_etcd(folder: &Folder) -> Result<(Process, String)> {
    let [client_port, peer_port] = free_ports::<2>()?;
    let [client, peer] = [client_port, peer_port].map(|port| format!("http://127.0.0.1:{port}"));
    let cluster = format!("default={peer}");
    let flags = [
        ("data-dir", "etcd"),
        ("listen-client-urls", client.as_str()),
        ("advertise-client-urls", client.as_str()),
        ("listen-peer-urls", peer.as_str()),
        ("initial-advertise-peer-urls", peer.as_str()),
        ("initial-cluster", cluster.as_str()),
        ("unsafe-no-fsync", "true"),
        ("log-level", "warn"),
    ];
    let mut etcd = start(folder, "etcd", "SHOP_ETCD", &flags)?;
    etcd.wait_until(|| accepts_connections(client_port)).await?;
    Ok((etcd, client))
}

pub async fn start_api_server(folder: &Folder, port: u16, etcd_url: &str) -> Result<Process> {
    let port = port.to_string();
    let flags = [
        ("etcd-servers", etcd_url),
        ("bind-address", "127.0.0.1"),
        ("secure-port", port.as_str()),
        ("advertise-address", "127.0.0.1"),
        // The Endpoints of the Service `kubernetes` must not contain a loopback address.
        ("endpoint-reconciler-type", "none"),
        ("service-cluster-ip-range", "10.96.0.0/16"),
        ("cert-dir", "."),
        ("tls-cert-file", CERTIFICATE),
        ("tls-private-key-file", PRIVATE_KEY),
        ("token-auth-file", TOKENS),
        ("authorization-mode", "RBAC"),
        ("service-account-issuer", "https://kubernetes.default.svc"),
        ("service-account-key-file", PUBLIC_KEY),
        ("service-account-signing-key-file", PRIVATE_KEY),
    ];
    let mut server = start(folder, "kube-apiserver", "SHOP_KUBE_APISERVER", &flags)?;
    let probe = ["get", "--raw", "/readyz"];
    server.wait_until(|| kubectl(folder, &probe)).await?;
    Ok(server)
}

pub async fn start_controller_manager(folder: &Folder, more: &[&str]) -> Result<Process> {
    let controllers = [&CONTROLLERS, more].concat().join(",");
    let flags = [
        ("kubeconfig", ADMIN_KUBECONFIG),
        ("controllers", controllers.as_str()),
        ("leader-elect", "false"),
        ("secure-port", "0"),
        ("kube-api-qps", "200"),
        ("kube-api-burst", "200"),
    ];
    let mut manager = start(folder, CONTROLLER_MANAGER, "SHOP_KUBE_CONTROLLER_MANAGER", &flags)?;
    // One of the controllers creates this ServiceAccount.
    let probe = ["get", "serviceaccount", "default", "--namespace=default"];
    manager.wait_until(|| kubectl(folder, &probe)).await?;
    Ok(manager)
}

/// It has the default plugins, but tries a refused pod again sooner than usual.
pub fn start_scheduler(folder: &Folder) -> Result<Process> {
    let configuration = json!({
        "apiVersion": "kubescheduler.config.k8s.io/v1",
        "kind": "KubeSchedulerConfiguration",
        "leaderElection": {"leaderElect": false},
        "clientConnection": {"kubeconfig": ADMIN_KUBECONFIG, "qps": 200, "burst": 200},
        "podMaxBackoffSeconds": 1,
    });
    folder.write("scheduler.json", &configuration.to_string())?;
    let flags = [("config", "scheduler.json"), ("secure-port", "0")];
    start(folder, SCHEDULER, "SHOP_KUBE_SCHEDULER", &flags)
}

/// Starts the binary whose path is in the environment variable `variable`.
fn start(folder: &Folder, name: &'static str, variable: &str, flags: &[(&str, &str)]) -> Result<Process> {
    let binary = std::env::var_os(variable)
        .map(PathBuf::from)
        .filter(|path| path.is_absolute() && path.is_file())
        .with_context(|| format!("set {variable} to the full path of {name}, or run ./shop test --step api-server"))?;
    let arguments: Vec<String> = flags.iter().map(|(flag, value)| format!("--{flag}={value}")).collect();
    Process::start(folder, name, &binary, &arguments, &[])
}

async fn accepts_connections(port: u16) -> Result<()> {
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await?;
    Ok(())
}
