//! For a server that has to be told of new files.

use crate::component::workload::Pod;
use crate::shop::ValidatedShop;
use shop_contract::tls;

const CHECK_SECONDS: u8 = 10;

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
        let start = container.command.get_or_insert_default();
        start.splice(0..0, wrapper(&files, command, CHECK_SECONDS));
        self
    }
}

/// A command that starts the loop and then runs its arguments.
///
/// Bash waits without starting a process, by reading from a pipe that stays empty. An image without Bash uses `sleep`.
fn wrapper(files: &str, command: &str, seconds: u8) -> [String; 4] {
    let script = format!(
        r#"look() {{ found=; for file in {files}; do read -r line < "$file"; found=$found$line; done; }}
look
loaded=$found
pipe=${{TMPDIR:-/tmp}}/reload
[ -p "$pipe" ] || mkfifo "$pipe"
while read -rt {seconds} line 2> /dev/null <> "$pipe"; [ $? -gt 128 ] || sleep {seconds}; do
  look
  [ "$found" = "$loaded" ] || {{ {command} && loaded=$found; }}
done &
exec "$@"
"#
    );
    let choose_shell = r#"shell=/bin/bash; [ -x $shell ] || shell=/bin/sh; exec $shell -c "$0" reload "$@""#;
    ["/bin/sh", "-c", choose_shell, &script].map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    /// Runs its arguments with a `sleep` that reports its use, and ends when the loop has ended.
    const HARNESS: &str = r#"TMPDIR=$(mktemp -d)
export TMPDIR PATH="$TMPDIR:$PATH"
echo old > "$TMPDIR/file"
printf '#!/bin/sh\necho slept\n' > "$TMPDIR/sleep"
chmod +x "$TMPDIR/sleep"
"$@" | cat
rm -r "$TMPDIR"
"#;

    #[test]
    fn a_changed_file_is_reloaded_and_waiting_starts_no_process() {
        let output = Command::new("timeout")
            .args(["60", "/bin/sh", "-ec", HARNESS, "harness"])
            .args(super::wrapper("$TMPDIR/file", r#"echo "$found" && exit"#, 1))
            .args([
                "/bin/sh",
                "-c",
                r#"echo new > "$TMPDIR/next"; mv "$TMPDIR/next" "$TMPDIR/file""#,
            ])
            .output()
            .unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stdout), "new\n", "{output:?}");
    }
}
