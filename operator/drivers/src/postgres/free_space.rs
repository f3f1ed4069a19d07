//! How much room a server has. SQL has no word for that, so the server itself asks its file system.

use super::connect::named;
use super::{Login, PostgresError, connect};
use shop_contract::gate::Note;
use shop_plan::component::postgres::Contents;
use shop_plan::component::postgres::backup::Report;
use sqlx::{Connection, PgConnection};

/// SQLSTATE of a full disk.
const DISK_FULL: &str = "53100";

/// Bytes that are free where the data are, how its backups do, and what it holds. `login` is a superuser's, to the primary.
pub async fn space_and_backups(
    login: &Login,
) -> Result<(u64, Option<Box<Report>>, Option<Box<Contents>>), PostgresError> {
    let mut server = connect(login).await?;
    let free = match read(&mut server).await {
        // There is not even room for the answer.
        Err(sqlx::Error::Database(error)) if error.code().as_deref() == Some(DISK_FULL) => 0,
        answer => answer.map_err(|error| named(login, "reading its free space", error))?,
    };
    let report = super::restore_point::report(&mut server).await;
    let contents = contents(&mut server).await.ok().map(Box::new);
    let _ = server.close().await;
    Ok((u64::try_from(free).unwrap_or_default(), report, contents))
}

async fn contents(server: &mut PgConnection) -> sqlx::Result<Contents> {
    let query = sqlx::query_as(
        "select pg_database_size(oid), shobj_description(oid, 'pg_database') from pg_database where datname = any($1) order by 1 desc",
    );
    let found = query.bind(shop_contract::database::ALL).fetch_optional(server).await?;
    let (bytes, comment): (i64, Option<String>) = found.unwrap_or_default();
    Ok(Contents {
        bytes: bytes.unsigned_abs(),
        note: Note::parse(comment.as_deref()),
    })
}

/// The program runs in the folder of the data. `%a` are the free blocks and `%S` is their size.
/// The session waits for no standby: at its end it drops the table, and no fast shutdown interrupts that wait.
async fn read(server: &mut PgConnection) -> Result<i64, sqlx::Error> {
    let ask = r#"set synchronous_commit to local;
        create temporary table free_space (blocks bigint, size bigint);
        copy free_space from program 'stat --file-system --format="%a %S" .' with (delimiter ' ')"#;
    sqlx::raw_sql(ask).execute(&mut *server).await?;
    sqlx::query_scalar("select blocks * size from free_space")
        .fetch_one(server)
        .await
}
