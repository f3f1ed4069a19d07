//! The witness as a ConfigMap on a Kubernetes API server. Its `resourceVersion` makes every write conditional.

use anyhow::{Context, Result, anyhow, ensure};
use futures::FutureExt;
use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::ConfigMap;
use kube::api::{ObjectMeta, PostParams};
use kube::config::{KubeConfigOptions, Kubeconfig};
use kube::{Api, Client};
use shop_link::{Stored, Witness};
use shop_plan::datastore::witness::{Config, RULING, Ruling};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The text of a kubeconfig, and the client for it.
type Connected = (String, Api<ConfigMap>);

pub struct ApiServer {
    config: Config,
    /// A request takes the client and returns it after an answer, so a connection that hangs is never used again.
    idle: Mutex<Option<Connected>>,
}

impl ApiServer {
    pub fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            idle: Mutex::default(),
        }
    }

    fn idle(&self) -> MutexGuard<'_, Option<Connected>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn connect(&self) -> Result<Connected> {
        let text = std::fs::read_to_string(&self.config.kubeconfig).ok();
        let text = text.context("its Secret is missing, or has no key kubeconfig")?;
        let idle = self.idle().take();
        if let Some(connected) = idle.filter(|(known, _)| *known == text) {
            return Ok(connected);
        }
        let api = Api::default_namespaced(Client::try_from(client_config(&text).await?)?);
        Ok((text, api))
    }

    async fn get(&self) -> Result<Option<Stored>> {
        let (name, connected) = (&self.config.config_map, self.connect().await?);
        let found = connected.1.get_opt(name).await.map_err(explain)?;
        *self.idle() = Some(connected);
        let Some(ConfigMap { metadata, data, .. }) = found else {
            return Ok(None);
        };
        let ruling = data.and_then(|it| serde_json::from_str(it.get(RULING)?).ok());
        Ok(Some(Stored {
            ruling: ruling.with_context(|| format!("ConfigMap {name} has no valid {RULING}"))?,
            resource_version: metadata
                .resource_version
                .context("the ConfigMap has no resourceVersion")?,
        }))
    }

    async fn put(&self, resource_version: Option<&str>, ruling: &Ruling) -> Result<bool> {
        let (name, connected) = (&self.config.config_map, self.connect().await?);
        let object = ConfigMap {
            metadata: ObjectMeta {
                name: Some(name.clone()),
                resource_version: resource_version.map(str::to_owned),
                ..ObjectMeta::default()
            },
            data: Some([(RULING.into(), serde_json::to_string_pretty(ruling)?)].into()),
            ..ConfigMap::default()
        };
        let written = match resource_version {
            Some(_) => connected.1.replace(name, &PostParams::default(), &object).await,
            None => connected.1.create(&PostParams::default(), &object).await,
        };
        *self.idle() = Some(connected);
        match written {
            Err(kube::Error::Api(status)) if status.code == 409 => Ok(false),
            written => written.map(|_| true).map_err(explain),
        }
    }
}

impl Witness for ApiServer {
    fn read(&self) -> BoxFuture<'_, Result<Option<Stored>>> {
        self.get().boxed()
    }

    fn replace<'a>(&'a self, resource_version: Option<&'a str>, ruling: &'a Ruling) -> BoxFuture<'a, Result<bool>> {
        self.put(resource_version, ruling).boxed()
    }
}

fn explain(error: kube::Error) -> anyhow::Error {
    match error {
        kube::Error::Api(status) => anyhow!("{:.300} (HTTP {})", status.message, status.code),
        other => other.into(),
    }
}

/// The errors end up in the shop's status, so they must not quote the kubeconfig.
async fn client_config(text: &str) -> Result<kube::Config> {
    let kubeconfig = Kubeconfig::from_yaml(text)
        .ok()
        .context("its kubeconfig is not valid")?;
    let mut users = kubeconfig.auth_infos.iter().filter_map(|it| it.auth_info.as_ref());
    let is_inline = users.all(|it| {
        let has_files = it.token_file.is_some() || it.client_certificate.is_some() || it.client_key.is_some();
        it.exec.is_none() && it.auth_provider.is_none() && !has_files
    });
    ensure!(
        is_inline,
        "its kubeconfig must contain a token or a client certificate, and must not name a credential plugin or a file"
    );
    let config = kube::Config::from_custom_kubeconfig(kubeconfig, &KubeConfigOptions::default()).await;
    let mut config = config.context("its kubeconfig cannot be used")?;
    config.default_retry = false;
    Ok(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_kubeconfig_must_carry_its_credentials_and_is_never_quoted() {
        let text = |user: &str| {
            format!(
                "current-context: w\nclusters: [{{name: w, cluster: {{server: 'https://127.0.0.1:1'}}}}]\n\
                 contexts: [{{name: w, context: {{cluster: w, user: w, namespace: votes}}}}]\nusers: [{{name: w, user: {user}}}]"
            )
        };
        let config = client_config(&text("{token: hidden}")).await.unwrap();
        assert_eq!(config.default_namespace, "votes");
        let refused = [
            ("{exec: {command: hidden}}", "credential plugin"),
            ("{tokenFile: /hidden}", "or a file"),
            ("hidden", "is not valid"),
        ];
        for (user, expected) in refused {
            let error = format!("{:#}", client_config(&text(user)).await.unwrap_err());
            assert!(error.contains(expected) && !error.contains("hidden"), "{error}");
        }
    }
}
