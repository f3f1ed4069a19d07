//! Writes PgBouncer's authentication file from the mounted passwords.
//! See docs/decisions/passwords.md.

use crate::{replace_file, variable};
use anyhow::{Context, Result};
use std::path::Path;

pub fn write() -> Result<()> {
    let (role, admin, monitor) = (variable("ROLE")?, variable("ADMIN")?, variable("MONITOR")?);
    let text = users(Path::new(&variable("PASSWORDS")?), &role, &admin, &monitor)?;
    replace_file(Path::new(&variable("USERS")?), &text)
}

/// A role has two logins, which alternate when passwords are rotated. The first accepted password belongs to the login in
/// use, and a second one to the other login.
fn users(passwords: &Path, role: &str, admin: &str, monitor: &str) -> Result<String> {
    let read = |key: &str| {
        let text = std::fs::read_to_string(passwords.join(key)).with_context(|| format!("cannot read {key}"))?;
        anyhow::Ok(text.trim_end_matches('\n').to_owned())
    };
    let line = |login: &str, password: &str| format!("\"{login}\" \"{}\"\n", password.replace('"', "\"\""));
    let suffix = read("login-suffix")?;
    let suffixes = [suffix.as_str(), if suffix.is_empty() { "_b" } else { "" }];
    let mut text = String::new();
    for (name, key) in [(role, format!("{role}-password")), (admin, "postgres-pooler".into())] {
        let accepted = read(&format!("{key}.accepted"))?;
        for (suffix, password) in suffixes.iter().zip(accepted.split_ascii_whitespace()) {
            text += &line(&format!("{name}{suffix}"), password);
        }
    }
    Ok(text + &line(monitor, &read("postgres-monitor")?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_password_belongs_to_the_other_login() {
        let folder = tempfile::tempdir().unwrap();
        let set = |key, text| std::fs::write(folder.path().join(key), text).unwrap();
        let listed = || users(folder.path(), "orders", "pooler", "monitor");
        set("login-suffix", "");
        set("orders-password.accepted", "new\nold\n");
        set("postgres-monitor", "watch\n");
        assert!(listed().is_err(), "a password is missing");
        set("postgres-pooler.accepted", "pause");
        let expected = "'orders' 'new'\n'orders_b' 'old'\n'pooler' 'pause'\n'monitor' 'watch'\n";
        assert_eq!(listed().unwrap().replace('"', "'"), expected);
        set("login-suffix", "_b");
        let expected = "'orders_b' 'new'\n'orders' 'old'\n'pooler_b' 'pause'\n'monitor' 'watch'\n";
        assert_eq!(listed().unwrap().replace('"', "'"), expected);
    }
}
