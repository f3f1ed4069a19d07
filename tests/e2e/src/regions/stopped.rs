//! Stops the processes of a region's pods.

use super::LINK_PODS;
use crate::Shop;
use kube::ResourceExt;
use shop_faults::process::{Signal, signal};

/// The processes continue when it is dropped.
pub struct Stopped(Vec<String>);

impl Stopped {
    /// The region then reaches neither the other region nor the witness, while its gateway, services and databases keep
    /// running.
    pub async fn link(shop: &Shop) -> Self {
        Self::of(shop, LINK_PODS).await
    }

    /// The operator and the API server, which both regions share, keep running.
    pub async fn region(shop: &Shop) -> Self {
        Self::of(shop, "").await
    }

    async fn of(shop: &Shop, selector: &str) -> Self {
        let pods = shop.pods(selector).await.expect("pods can be listed");
        let stopped = Self(pods.iter().filter_map(ResourceExt::uid).collect());
        signal(Signal::Stop, &stopped.0).expect("the processes are stopped");
        stopped
    }

    /// The kubelets start the containers again.
    pub fn kill(&self) {
        signal(Signal::Kill, &self.0).expect("the processes are killed");
    }
}

impl Drop for Stopped {
    fn drop(&mut self) {
        if let Err(error) = signal(Signal::Continue, &self.0) {
            eprintln!("the processes stay stopped: {error:#}");
        }
    }
}
