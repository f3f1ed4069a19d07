//! How much room a server has. SQL has no word for that, so the server itself asks its file system.

use super::connect::named;
use super::{Login, PostgresError, connect};
use shop_contract::gate::Note;
use shop_plan::component::postgres::Contents;
use shop_plan::datastore::postgres::backup::Report;
use sqlx::{Connection, PgConnection};

/// SQLSTATE of a full disk.
const DISK_FULL: &str = "53100";

/// What a primary reports besides the state that Patroni knows.
#[derive(Debug)]
pub struct PrimaryReport {
    /// In bytes, on the volume of the data.
    pub free_space: u64,
    pub backup: Option<Box<Report>>,
    pub contents: Option<Box<Contents>>,
    /// The connection for [`space_and_backups_again`], if it can be used again.
    pub connection: Option<PgConnection>,
}

/// `login` is a superuser's, to the primary.
pub async fn space_and_backups(login: &Login) -> Result<PrimaryReport, PostgresError> {
    let failed = |error| named(login, "reading its free space", error);
    let mut server = connect(login).await?;
    let has_table = sqlx::query_scalar::<_, bool>("select to_regclass('public.volume') is not null");
    if has_table.fetch_one(&mut server).await.map_err(failed)? {
        return space_and_backups_again(server).await.map_err(failed);
    }
    let free = match read_without_table(&mut server).await {
        // There is not even room for the answer.
        Err(sqlx::Error::Database(error)) if error.code().as_deref() == Some(DISK_FULL) => 0,
        answer => answer.map_err(failed)?,
    };
    let report = with_details(free, &mut server).await;
    let _ = server.close().await;
    Ok(report)
}

/// Reads the table of `ensure_monitor`, which needs no write. Fails on a standby, so that a connection to a server that
/// is not the primary is never kept.
pub async fn space_and_backups_again(mut server: PgConnection) -> sqlx::Result<PrimaryReport> {
    let query = "select free_blocks * block_size from public.volume where not pg_is_in_recovery()";
    let free: i64 = sqlx::query_scalar(query).fetch_one(&mut server).await?;
    let report = with_details(free, &mut server).await;
    Ok(PrimaryReport {
        connection: Some(server),
        ..report
    })
}

async fn with_details(free: i64, server: &mut PgConnection) -> PrimaryReport {
    let backup = super::restore_point::report(server).await;
    let contents = contents(server).await.ok().map(Box::new);
    PrimaryReport {
        free_space: u64::try_from(free).unwrap_or_default(),
        backup,
        contents,
        connection: None,
    }
}

async fn contents(server: &mut PgConnection) -> sqlx::Result<Contents> {
    let query = sqlx::query_as(
        "select pg_database_size(oid), shobj_description(oid, 'pg_database') from pg_database where datname = any($1) order by 1 desc",
    );
    let found = query
        .bind(shop_contract::database::KNOWN)
        .fetch_optional(server)
        .await?;
    let (bytes, comment): (i64, Option<String>) = found.unwrap_or_default();
    Ok(Contents {
        bytes: bytes.unsigned_abs(),
        note: Note::parse(comment.as_deref()),
    })
}

/// The program runs in the folder of the data. `%a` are the free blocks and `%S` is their size.
/// The session waits for no standby: at its end it drops the table, and no fast shutdown interrupts that wait.
async fn read_without_table(server: &mut PgConnection) -> Result<i64, sqlx::Error> {
    let ask = r#"set synchronous_commit to local;
        create temporary table free_space (blocks bigint, size bigint);
        copy free_space from program 'stat --file-system --format="%a %S" .' with (delimiter ' ')"#;
    sqlx::raw_sql(ask).execute(&mut *server).await?;
    sqlx::query_scalar("select blocks * size from free_space")
        .fetch_one(server)
        .await
}
