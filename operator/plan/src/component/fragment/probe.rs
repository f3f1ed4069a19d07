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

/// The readiness probe of a container that is ready as soon as its [`startup`] probe succeeds.
///
/// The kubelet does not wait for the period when it updates the status of a pod that is not ready. It therefore runs
/// this probe immediately after the startup probe has succeeded, and again immediately after a first failure. Without a
/// startup probe, a new pod would stay unready for up to a whole period.
pub fn ready(ask: &ProbeAction<'_>) -> Probe {
    Probe {
        period_seconds: Some(10),
        timeout_seconds: Some(10),
        failure_threshold: Some(1),
        ..probe(ask)
    }
}

/// The readiness probe of a container that becomes ready at some time after its start, such as a member of a cluster.
pub fn ready_often(ask: &ProbeAction<'_>) -> Probe {
    Probe {
        period_seconds: Some(5),
        timeout_seconds: Some(5),
        failure_threshold: Some(2),
        ..probe(ask)
    }
}

pub fn live(ask: &ProbeAction<'_>) -> Probe {
    Probe {
        period_seconds: Some(20),
        timeout_seconds: Some(14),
        failure_threshold: Some(3),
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

#[cfg(test)]
mod tests {
    use crate::fixtures::{empty_world, shop_of};

    #[test]
    fn no_new_pod_waits_for_an_infrequent_readiness_probe() {
        let mut waiting = Vec::new();
        for spec in ["audience: {dailyActiveUsers: 10k}", "observability: {mode: embedded}"] {
            let shop = shop_of(spec);
            for component in crate::component::all(&shop) {
                for object in component.plan(&shop, &empty_world()).unwrap().objects {
                    let Some(workload) = object.applied() else { continue };
                    let containers = workload["spec"]["template"]["spec"]["containers"].as_array();
                    for container in containers.into_iter().flatten() {
                        let is_infrequent = container["readinessProbe"]["periodSeconds"].as_u64() > Some(5);
                        if is_infrequent && container["startupProbe"].is_null() {
                            waiting.push(object.name().to_owned());
                        }
                    }
                }
            }
        }
        assert!(
            waiting.is_empty(),
            "add a startup probe or use ready_often: {waiting:?}"
        );
    }
}
