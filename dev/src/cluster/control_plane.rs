//! etcd, API server, controller manager, scheduler, volumes and registry as daemons of the host. Pure: commands, no
//! starting.

use std::path::PathBuf;

use anyhow::Result;
use serde_json::json;

use super::address::{
    API_PORT, CONTROLLER_MANAGER_PORT, ETCD_PEER_PORT, ETCD_PORT, Family, REGISTRY, SCHEDULER_PORT, VOLUME_PORT,
};
use crate::place::Place;
use crate::process::Daemon;
use crate::tools::{self, list};
use crate::user;

pub fn etcd_url(place: &Place) -> String {
    format!("http://127.0.0.1:{}", place.site.port(ETCD_PORT))
}

fn daemon(place: &Place, tool: &list::Tool, join: &[PathBuf], args: Vec<String>) -> Result<Daemon> {
    Ok(Daemon {
        name: place.site.qualify(tool.name),
        program: tools::path(place, tool)?,
        args,
        envs: [
            super::node::go_runtime_env(),
            vec![("OTEL_TRACES_EXPORTER".into(), "none".into())],
        ]
        .concat(),
        netns: None,
        join: join.to_vec(),
        config: String::new(),
        has_lazy_timers: true,
    })
}

/// Flags from pairs: `--name=value`.
fn flags(pairs: &[(&str, &str)]) -> Vec<String> {
    pairs.iter().map(|(name, value)| format!("--{name}={value}")).collect()
}

pub fn etcd(place: &Place, join: &[PathBuf]) -> Result<Daemon> {
    let (data, client) = (place.site_state().join("etcd"), etcd_url(place));
    let peer = format!("http://127.0.0.1:{}", place.site.port(ETCD_PEER_PORT));
    let args = flags(&[
        ("data-dir", &data.to_string_lossy()),
        ("listen-client-urls", &client),
        ("advertise-client-urls", &client),
        ("listen-peer-urls", &peer),
        ("initial-advertise-peer-urls", &peer),
        ("initial-cluster", &format!("default={peer}")),
        // Safe against killed processes, not against a power cut, which a test cluster need not survive.
        ("unsafe-no-fsync", "true"),
        ("log-level", "warn"),
    ]);
    daemon(place, &list::ETCD, join, args)
}

pub const AUDIT_POLICY: &str = include_str!("manifests/audit-policy.yaml");

pub fn audit_policy(place: &Place) -> PathBuf {
    place.state().join("audit-policy.yaml")
}

pub fn api_server(place: &Place, join: &[PathBuf], family: Family) -> Result<Daemon> {
    let pki = place.pki();
    let file = |name: &str| pki.join(name).to_string_lossy().into_owned();
    let args = flags(&[
        ("etcd-servers", &etcd_url(place)),
        ("service-cluster-ip-range", family.services()),
        ("bind-address", &place.site.host(family)),
        ("advertise-address", &place.site.host(family)),
        ("secure-port", &API_PORT.to_string()),
        ("tls-cert-file", &file("apiserver.crt")),
        ("tls-private-key-file", &file("apiserver.key")),
        ("client-ca-file", &file("ca.crt")),
        ("service-account-issuer", "https://kubernetes.default.svc"),
        ("service-account-key-file", &file("service-account.pub")),
        ("service-account-signing-key-file", &file("service-account.key")),
        ("authorization-mode", "Node,RBAC"),
        ("enable-admission-plugins", "NodeRestriction"),
        // For the injectors of drills.
        ("allow-privileged", "true"),
        ("kubelet-certificate-authority", &file("ca.crt")),
        ("kubelet-client-certificate", &file("kubelet-client.crt")),
        ("kubelet-client-key", &file("kubelet-client.key")),
        ("kubelet-preferred-address-types", "InternalIP"),
        ("audit-policy-file", &audit_policy(place).to_string_lossy()),
        (
            "audit-log-path",
            &place.log(&place.site.qualify("audit")).to_string_lossy(),
        ),
        ("audit-log-maxsize", "20"),
        ("audit-log-maxbackup", "1"),
        // The host has no route to ClusterIPs, only to pods.
        ("enable-aggregator-routing", "true"),
        ("requestheader-client-ca-file", &file("ca.crt")),
        ("requestheader-allowed-names", "front-proxy-client"),
        ("requestheader-extra-headers-prefix", "X-Remote-Extra-"),
        ("requestheader-group-headers", "X-Remote-Group"),
        ("requestheader-username-headers", "X-Remote-User"),
        ("proxy-client-cert-file", &file("front-proxy.crt")),
        ("proxy-client-key-file", &file("front-proxy.key")),
    ]);
    daemon(place, &list::API_SERVER, join, args)
}

pub fn controller_manager(place: &Place, join: &[PathBuf]) -> Result<Daemon> {
    let pki = place.pki();
    let file = |name: &str| pki.join(name).to_string_lossy().into_owned();
    let own = file("controller-manager.conf");
    let args = flags(&[
        ("kubeconfig", &own),
        ("authentication-kubeconfig", &own),
        ("authorization-kubeconfig", &own),
        ("secure-port", &place.site.port(CONTROLLER_MANAGER_PORT).to_string()),
        ("service-account-private-key-file", &file("service-account.key")),
        ("root-ca-file", &file("ca.crt")),
        ("cluster-signing-cert-file", &file("ca.crt")),
        ("cluster-signing-key-file", &file("ca.key")),
        ("use-service-account-credentials", "true"),
        ("leader-elect", "false"),
        // A drill that cuts a node should not have to wait for the usual 50 s.
        ("node-monitor-grace-period", "20s"),
    ]);
    daemon(place, &list::CONTROLLER_MANAGER, join, args)
}

pub fn scheduler(place: &Place, join: &[PathBuf]) -> Result<Daemon> {
    let own = place.pki().join("scheduler.conf");
    let own = own.to_string_lossy();
    let args = flags(&[
        ("kubeconfig", &own),
        ("authentication-kubeconfig", &own),
        ("authorization-kubeconfig", &own),
        ("secure-port", &place.site.port(SCHEDULER_PORT).to_string()),
        ("leader-elect", "false"),
    ]);
    daemon(place, &list::SCHEDULER, join, args)
}

/// Provisions, grows and deletes volumes. Those that exist are mounted before it listens.
pub fn volume(place: &Place, join: &[PathBuf]) -> Result<Daemon> {
    let args = flags(&[
        ("kubeconfig", &place.pki().join("volume.conf").to_string_lossy()),
        ("folder", &place.volumes().to_string_lossy()),
        ("port", &place.site.port(VOLUME_PORT).to_string()),
    ]);
    daemon(place, &list::VOLUME, join, args)
}

/// The registry's layers lie in the cache, so that a fresh checkout has nothing to push.
pub fn registry(place: &Place, join: &[PathBuf]) -> Result<Daemon> {
    let config = json!({
        "version": "0.1",
        "log": {"level": "warn", "accesslog": {"disabled": true}},
        "storage": {
            "filesystem": {"rootdirectory": place.cache.join("registry")},
            "delete": {"enabled": true},
            "maintenance": {"uploadpurging": {"enabled": false}},
        },
        "http": {"addr": REGISTRY},
    });
    let file = place.state().join("registry.yaml");
    user::make_folder(&place.state())?;
    std::fs::write(&file, config.to_string())?;
    let mut daemon = daemon(
        place,
        &list::REGISTRY,
        join,
        vec!["serve".into(), file.to_string_lossy().into_owned()],
    )?;
    daemon.config = config.to_string();
    Ok(daemon)
}
