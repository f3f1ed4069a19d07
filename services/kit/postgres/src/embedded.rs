//! Migrations that are compiled into a binary. sqlx has a macro for this, but it makes cargo compile tokio, rustls and the
//! database driver a second time for the compiler's own use.

pub use include_dir;
use include_dir::{Dir, File};
use sqlx::SqlSafeStr;
use sqlx::migrate::{Migration, MigrationType, Migrator};

/// The migrations of a directory, whose path starts with `$CARGO_MANIFEST_DIR`.
///
/// Cargo does not notice that a file was added to the directory: change a Rust file of the crate along with it.
#[macro_export]
macro_rules! migrations {
    ($directory:tt) => {{
        use $crate::embedded::include_dir;
        static FILES: include_dir::Dir<'static> = include_dir::include_dir!($directory);
        $crate::embedded::migrator(&FILES)
    }};
}

/// Reads every `.sql` file as sqlx does, so that the checksums stored in existing databases remain valid.
///
/// # Panics
///
/// If such a file is not named `<version>_<description>.sql` or is not UTF-8.
pub fn migrator(directory: &'static Dir<'static>) -> Migrator {
    let is_sql = |file: &&File<'_>| file.path().extension().is_some_and(|extension| extension == "sql");
    let read = |file: &'static File<'static>| {
        migration(file).unwrap_or_else(|| panic!("{:?} is not a migration", file.path()))
    };
    Migrator::with_migrations(directory.files().filter(is_sql).map(read).collect())
}

fn migration(file: &'static File<'static>) -> Option<Migration> {
    let (version, description) = file.path().file_stem()?.to_str()?.split_once('_')?;
    let sql = file.contents_utf8()?;
    Some(Migration::new(
        version.parse().ok()?,
        description.replace('_', " ").into(),
        MigrationType::Simple,
        sql.into_sql_str(),
        sql.starts_with("-- no-transaction"),
    ))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[tokio::test]
    async fn embedded_migrations_equal_those_that_sqlx_reads_from_the_directory() {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../order/migrations");
        let expected = Migrator::new(directory).await.unwrap();
        let embedded = migrations!("$CARGO_MANIFEST_DIR/../../order/migrations");
        let stored = |migrator: &Migrator| -> Vec<_> {
            let fields = |m: &Migration| (m.version, m.description.clone(), m.checksum.clone(), m.no_tx);
            migrator.iter().map(fields).collect()
        };
        assert!(expected.iter().count() > 1);
        assert_eq!(stored(&embedded), stored(&expected));
    }
}
