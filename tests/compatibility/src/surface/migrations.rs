//! The services' migrations with their SHA-256. A database refuses a migration that differs from the one it applied.

use crate::{Lines, checkout};
use anyhow::Result;
use sha2::{Digest, Sha256};

pub fn lines() -> Result<Lines> {
    let mut lines = Lines::new();
    for file in checkout::files("services")? {
        if file.contains("/migrations/") && !file.contains("/tests/") {
            lines.insert(line(&file, &checkout::read(&file)?));
        }
    }
    Ok(lines)
}

fn line(file: &str, sql: &str) -> String {
    let hash = Sha256::digest(sql.as_bytes());
    let digits = Vec::from_iter(hash.iter().map(|byte| format!("{byte:02x}")));
    format!("{file} {}", digits.concat())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;

    #[test]
    fn even_a_new_blank_line_in_a_migration_is_rejected() {
        let [old, new] = ["select 1;", "select 1;\n"].map(|sql| Lines::from([line("0001.sql", sql)]));
        assert_eq!(breaks(&old, &new).len(), 1);
    }
}
