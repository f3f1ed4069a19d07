//! A way to the demo's gateway on somebody else's cluster.

use std::process::{Child, Command, Stdio};

use anyhow::Result;

use super::demo;
use crate::kube::Kube;

/// `kubectl port-forward` for as long as it lives.
pub struct Forward {
    child: Child,
    pub url: String,
}

impl Forward {
    pub fn start(kube: &Kube) -> Result<Forward> {
        let port = std::net::TcpListener::bind("127.0.0.1:0")?.local_addr()?.port();
        let service = format!("service/{}-gateway", demo::NAME);
        let mut command: Command =
            kube.kubectl(&["-n", demo::NAMESPACE, "port-forward", &service, &format!("{port}:80")]);
        let child = command
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        Ok(Forward {
            child,
            url: format!("http://127.0.0.1:{port}"),
        })
    }
}

impl Drop for Forward {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
