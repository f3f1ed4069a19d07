//! kubectl's flags for which cluster is meant, for the commands that people run.

use anyhow::Context as _;
use kube::config::KubeConfigOptions;
use kube::{Client, Config};
use std::ffi::OsString;
use std::path::PathBuf;

#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Cluster")]
pub struct Kubeconfig {
    /// Namespace of the shop [default: the context's namespace]
    #[arg(short, long, global = true)]
    pub namespace: Option<String>,
    /// Kubeconfig context to use [default: the current context]
    #[arg(long, global = true)]
    context: Option<String>,
    /// Path of the kubeconfig file [default: $KUBECONFIG, or ~/.kube/config]
    #[arg(long, global = true, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
    /// User to impersonate
    #[arg(long = "as", global = true, value_name = "USER")]
    user: Option<String>,
}

impl Kubeconfig {
    /// It does not retry: somebody waits for the answer.
    pub async fn client(&self) -> anyhow::Result<Client> {
        let mut config = self.config().await.context("no cluster")?;
        config.default_retry = false;
        config.auth_info.impersonate = self.user.clone().or(config.auth_info.impersonate);
        config.default_namespace = self.namespace.clone().unwrap_or(config.default_namespace);
        Ok(config.try_into()?)
    }

    /// Where kubectl would create an object that names none. It takes no cluster.
    pub async fn namespace(&self) -> String {
        let of_context = async || Some(self.config().await.ok()?.default_namespace);
        let named = match &self.namespace {
            Some(namespace) => Some(namespace.clone()),
            None => of_context().await,
        };
        let named = named.filter(|namespace| !namespace.is_empty());
        named.unwrap_or_else(|| "default".to_owned())
    }

    /// With which kubectl reaches the same cluster.
    pub fn flags(&self) -> Vec<OsString> {
        let all = [
            ("--context", self.context.clone().map(OsString::from)),
            ("--kubeconfig", self.kubeconfig.clone().map(OsString::from)),
            ("--as", self.user.clone().map(OsString::from)),
        ];
        let given = all.into_iter().filter_map(|(flag, value)| Some([flag.into(), value?]));
        given.flatten().collect()
    }

    async fn config(&self) -> anyhow::Result<Config> {
        let options = KubeConfigOptions {
            context: self.context.clone(),
            ..KubeConfigOptions::default()
        };
        Ok(match (&self.kubeconfig, &self.context) {
            (Some(file), _) => {
                Config::from_custom_kubeconfig(kube::config::Kubeconfig::read_from(file)?, &options).await?
            }
            (None, Some(_)) => Config::from_kubeconfig(&options).await?,
            (None, None) => Config::infer().await.ok().context("no readable kubeconfig")?,
        })
    }
}
