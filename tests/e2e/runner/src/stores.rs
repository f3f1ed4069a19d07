//! Where the demo shop's embedded stores answer from this machine. Addresses are those of pods and move with them.

use anyhow::{Context, Result};

use shop_dev::cluster::address::host_port;
use shop_dev::kube::Kube;
use shop_dev::shop::demo::{NAME, NAMESPACE};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stores {
    pub metrics: String,
    pub logs: String,
    pub alertmanager: String,
}

impl Stores {
    pub fn find(kube: &Kube) -> Result<Stores> {
        let labels = format!("app.kubernetes.io/instance={NAME},app.kubernetes.io/component=observability");
        let pods = kube.items(&["-n", NAMESPACE, "get", "pods", "-l", &labels])?;
        let url = |part: &str, port: u16| -> Result<String> {
            let name = format!("{NAME}-{part}-0");
            let pod = pods.iter().find(|pod| pod["metadata"]["name"] == name);
            let address = pod.and_then(|pod| pod["status"]["podIP"].as_str());
            let address =
                address.with_context(|| format!("{name} is not running: is spec.observability.mode embedded?"))?;
            Ok(format!("http://{}", host_port(address, port)))
        };
        Ok(Stores {
            metrics: url("metrics", 8428)?,
            logs: url("logs", 9428)?,
            alertmanager: url("alertmanager", 9093)?,
        })
    }
}
