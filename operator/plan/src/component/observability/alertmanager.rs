//! Alertmanager's pod. The user's Secrets are optional to it: one that is missing must not silence the other receivers.

use super::store::{CONFIG, DATA, Server, container};
use super::{Store, routing};
use crate::component::fragment::env;
use crate::component::fragment::volume::{PodVolumes, tell_free_space};
use crate::shop::ValidatedShop;
use k8s_openapi::api::core::v1::Container;
use shop_contract::port::ALERTMANAGER;

/// Alertmanager reads the mail server's password from a file, but not the user.
const START_SCRIPT: &str = r#"cat "$CONFIG" > /tmp/alertmanager.yaml
if [ -s "$SMTP/user" ]; then
  printf 'global:\n  smtp_auth_password_file: %s\n  smtp_auth_username: |-\n    %s\n' \
    "$SMTP/password" "$(head -n 1 "$SMTP/user")" >> /tmp/alertmanager.yaml
fi
exec alertmanager --config.file=/tmp/alertmanager.yaml "$@"
"#;
const FILE: &str = "alertmanager.yaml";
const SMTP: &str = "/smtp";

pub fn server(shop: &ValidatedShop, store: &Store) -> Server {
    let args = vec![
        format!("--storage.path={DATA}"),
        format!("--web.listen-address=:{ALERTMANAGER}"),
        // It has no peers.
        "--cluster.listen-address=".into(),
        // How many new silences a power cut may cost.
        "--data.maintenance-interval=1m".into(),
        "--enable-feature=receiver-name-in-metrics".into(),
        "--log.format=json".into(),
    ];
    let start = tell_free_space(DATA) + START_SCRIPT;
    let container = Container {
        command: Some(["/bin/sh", "-ec", &start, "start"].map(str::to_owned).into()),
        env: Some(vec![
            env::plain("CONFIG", format!("{CONFIG}/{FILE}")),
            env::plain("SMTP", SMTP),
            // Go trusts the certificates there besides the public ones: the Secret may have a `ca.crt`.
            env::plain("SSL_CERT_DIR", SMTP),
        ]),
        ..container(store, "alertmanager", ("metrics", ALERTMANAGER), args)
    };
    let mut volumes = routing::mount_secrets(shop, PodVolumes::default());
    let mut receivers = shop.spec.observability.alerts.receivers.iter();
    if let Some(secret) = shop.email.as_ref().and_then(|email| email.secret.as_ref())
        && receivers.any(|receiver| receiver.email.is_some())
    {
        volumes = volumes.optional_secret("smtp", secret, &["user", "password", "ca.crt"], SMTP);
    }
    Server {
        containers: vec![container],
        ports: vec![("http", ALERTMANAGER)],
        files: vec![(FILE, routing::file(shop))],
        volumes,
        ..Server::default()
    }
}
