//! Makes Patroni and PgBouncer reload their certificate and passwords when the mounted files change.

use crate::component::fragment::passwords;
use crate::component::workload::Pod;
use crate::shop::ValidatedShop;
use shop_contract::tls;

/// Starts a watcher before the first container's command. When the certificate or the file `key` of the passwords has
/// changed, the watcher runs the shell command `prepare` and sends SIGHUP to the container's first process.
pub fn on_change(mut pod: Pod, shop: &ValidatedShop, key: &str, prepare: &str) -> Pod {
    let certificate = shop.is_encrypted.then(|| tls::path(tls::UPDATED));
    let files = Vec::from_iter(certificate.into_iter().chain([passwords::path(key)])).join(" ");
    // The loop runs only in a custom image whose `shop-sentinel` is missing or lacks the subcommand.
    let script = format!(
        r#"loaded=$(cat {files})
LOADED=$loaded shop-sentinel reload "$1" {files} || while sleep 10; do
  found=$(cat {files})
  [ "$found" = "$loaded" ] || {{ sh -c "$1" && loaded=$found; }}
done &
shift
exec "$@"
"#
    );
    let command = format!("{prepare} && kill -HUP 1");
    if let Some(container) = pod.spec.containers.first_mut() {
        let start = container.command.get_or_insert_default();
        start.splice(0..0, ["/bin/sh", "-c", &script, "reload", &command].map(str::to_owned));
    }
    pod
}
