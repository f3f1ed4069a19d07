//! A Kubernetes control plane without nodes, for tests that need only API objects. It consists of etcd, kube-apiserver,
//! kube-controller-manager and the operator of this build. Pods are created, but stay `Pending` and get no IP address.
//!
//! All tests of a process share one control plane. It needs no root privileges, listens only on 127.0.0.1, and ends
//! with the test process. It owns no async tasks or connections, so it does not depend on the runtime of any test.
//! A test with simulated [`nodes`] gets another one, which also has kube-scheduler.
//!
//! `SHOP_ETCD`, `SHOP_KUBE_APISERVER`, `SHOP_KUBE_CONTROLLER_MANAGER` and `SHOP_KUBE_SCHEDULER` must contain the full
//! paths of the binaries, and `kubectl` and `helm` must be on the `PATH`.

mod credentials;
mod fixture;
mod folder;
mod install;
pub mod nodes;
mod operator;
mod process;
mod servers;
mod tools;

pub use fixture::{with_exclusive_operator, with_namespace, with_scheduler, with_tiny_shop};
pub use operator::Operator;

use std::sync::Arc;

use anyhow::Result;
use kube::config::{KubeConfigOptions, Kubeconfig};
use kube::{Client, Config};
use tokio::sync::{OnceCell, RwLock};

use crate::Cluster;
use credentials::ADMIN_KUBECONFIG;
use folder::Folder;
use process::{Process, free_ports};

/// The error is kept, so that a failed start is not repeated for every test.
static SHARED: OnceCell<Result<ControlPlane, String>> = OnceCell::const_new();

struct ControlPlane {
    /// Every test holds a read lock, except that a test that kills the operator holds the write lock.
    operator: RwLock<Operator>,
    folder: Arc<Folder>,
    port: u16,
    _servers: [Process; 3],
}

/// Installs the chart once more, in a new namespace and with these arguments of `--set-json`. The values must restrict the
/// installation to some namespaces. Its operator is not started yet, and ends when it is dropped.
pub async fn install_another(namespace: &str, values: &[&str]) -> Result<Operator> {
    let ControlPlane { folder, port, .. } = ControlPlane::shared().await;
    let container = install::chart(folder, *port, namespace, values).await?;
    Ok(Operator::new(folder.clone(), container))
}

impl ControlPlane {
    async fn shared() -> &'static Self {
        let start = || async { Box::pin(Self::start(&[])).await.map_err(|error| format!("{error:#}")) };
        match SHARED.get_or_init(start).await {
            Ok(control_plane) => control_plane,
            Err(error) => panic!("the control plane did not start: {error}"),
        }
    }

    /// `controllers` run in addition to those that every test needs.
    async fn start(controllers: &[&str]) -> Result<Self> {
        let folder = Arc::new(Folder::create()?);
        let (etcd, etcd_url) = servers::start_etcd(&folder).await?;
        let [port] = free_ports::<1>()?;
        credentials::generate(&folder, port)?;
        let mut api_server = servers::start_api_server(&folder, port, &etcd_url).await?;
        // The garbage collector discovers new kinds only every 30 seconds, so the CRDs must exist before it starts.
        install::crds(&folder, &mut api_server).await?;
        let controller_manager = servers::start_controller_manager(&folder, controllers).await?;
        let container = install::chart(&folder, port, install::NAMESPACE, &[]).await?;
        let mut operator = Operator::new(folder.clone(), container);
        operator.start().await?;
        Ok(Self {
            operator: RwLock::new(operator),
            folder,
            port,
            _servers: [controller_manager, api_server, etcd],
        })
    }

    /// Creates an administrator's client, which belongs to the runtime of the calling test.
    async fn connect(&self) -> Result<Cluster> {
        let kubeconfig = Kubeconfig::read_from(self.folder.file(ADMIN_KUBECONFIG))?;
        let mut config = Config::from_custom_kubeconfig(kubeconfig, &KubeConfigOptions::default()).await?;
        // The library would otherwise use the proxy in HTTPS_PROXY.
        config.proxy_url = None;
        let client = Client::try_from(config)?;
        Ok(Cluster { client })
    }

    fn print_logs(&self) {
        for name in [servers::CONTROLLER_MANAGER, operator::NAME] {
            println!("{}", process::log_tail(name, &self.folder.log(name)));
        }
    }
}
