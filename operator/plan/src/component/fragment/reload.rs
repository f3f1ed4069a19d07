//! For a server that has to be told of new files.

use crate::component::workload::Pod;
use crate::shop::ValidatedShop;
use shop_contract::tls;

/// Of a container whose first process reads its files again then.
pub const SIGHUP: &str = "kill -HUP 1";

/// The file that changes with a pod's certificate, if it has one.
pub fn certificate(shop: &ValidatedShop) -> Option<String> {
    shop.is_encrypted.then(|| tls::path(tls::UPDATED))
}

impl Pod {
    /// When one of these files of one line has changed, a loop beside the server runs a shell command until that succeeds.
    pub fn reloading(mut self, files: impl IntoIterator<Item = String>, command: &str) -> Self {
        let files = Vec::from_iter(files).join(" ");
        let Some(container) = self.spec.containers.first_mut().filter(|_| !files.is_empty()) else {
            return self;
        };
        let script = format!(
            r#"look() {{ found=; for file in {files}; do read -r line < "$file"; found=$found$line; done; }}
look
loaded=$found
while sleep 10; do
  look
  [ "$found" = "$loaded" ] || {{ {command} && loaded=$found; }}
done &
exec "$@"
"#
        );
        let start = container.command.get_or_insert_default();
        start.splice(0..0, ["/bin/sh", "-c", &script, "reload"].map(str::to_owned));
        self
    }
}
