//! Probes. A pod that is merely slow passes them: taking it out of its Service would burden the others, and restarting it
//! would make a slow node slower. No failover waits for a probe.
//! See docs/decisions/overload.md.

use k8s_openapi::api::core::v1::{ExecAction, HTTPGetAction, Probe, TCPSocketAction};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

pub enum ProbeAction<'a> {
    Http(&'a str, u16),
    /// The kubelet checks no certificate, and has none.
    Https(&'a str, u16),
    Tcp(u16),
    Exec(&'a [&'a str]),
}

pub fn ready(ask: &ProbeAction<'_>) -> Probe {
    Probe {
        period_seconds: Some(3),
        timeout_seconds: Some(5),
        failure_threshold: Some(3),
        ..probe(ask)
    }
}

pub fn live(ask: &ProbeAction<'_>) -> Probe {
    Probe {
        period_seconds: Some(15),
        timeout_seconds: Some(14),
        failure_threshold: Some(4),
        ..probe(ask)
    }
}

/// Holds the live probe back until the first success; `minutes` of patience.
pub fn startup(ask: &ProbeAction<'_>, minutes: i32) -> Probe {
    Probe {
        period_seconds: Some(2),
        timeout_seconds: Some(2),
        failure_threshold: Some(minutes * 30),
        ..probe(ask)
    }
}

fn probe(ask: &ProbeAction<'_>) -> Probe {
    let number = |port: &u16| IntOrString::Int(i32::from(*port));
    match ask {
        ProbeAction::Http(path, port) | ProbeAction::Https(path, port) => Probe {
            http_get: Some(HTTPGetAction {
                path: Some((*path).into()),
                port: number(port),
                scheme: matches!(ask, ProbeAction::Https(..)).then(|| "HTTPS".into()),
                ..HTTPGetAction::default()
            }),
            ..Probe::default()
        },
        ProbeAction::Tcp(port) => Probe {
            tcp_socket: Some(TCPSocketAction {
                port: number(port),
                ..TCPSocketAction::default()
            }),
            ..Probe::default()
        },
        ProbeAction::Exec(command) => {
            let command = command.iter().map(|word| (*word).to_owned()).collect();
            Probe {
                exec: Some(ExecAction { command: Some(command) }),
                ..Probe::default()
            }
        }
    }
}
