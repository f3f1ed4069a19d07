//! `ensure_database` against a real Postgres: makes, repairs, and writes nothing when nothing differs.

// Test code may stop at the first surprise; clippy counts only the tests themselves as such, not what they call.
#![allow(clippy::unwrap_used)]

use shop_drivers::postgres::{
    Database, Login, PostgresError, connect, ensure_database, oldest_wal, region, space_and_backups,
};
use shop_drivers::{Class, Report};
use shop_kit_testbed::Postgres;
use sqlx::{AssertSqlSafe, Connection};

async fn superuser() -> Login {
    login_to(Postgres::shared().await.unwrap())
}

fn login_to(server: &Postgres) -> Login {
    Login {
        tls: None,
        host: server.host().to_owned(),
        port: server.port(),
        user: server.superuser().to_owned(),
        password: server.password().to_owned(),
        database: "postgres".to_owned(),
    }
}

/// Each test has names of its own; the odd letters have to survive quoting.
fn wanted(name: &str) -> Database {
    Database {
        role: format!("{name} \"ro'le"),
        role_password: Some("pass'word\\ \"1".to_owned()),
        database: format!("{name} \"d'b"),
        max_connections: 7,
    }
}

fn as_role(login: &Login, database: &Database) -> Login {
    Login {
        user: database.role.clone(),
        password: database.role_password.clone().unwrap(),
        database: database.database.clone(),
        ..login.clone()
    }
}

async fn run(login: &Login, statement: String) {
    let mut connection = connect(login).await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(statement))
        .execute(&mut connection)
        .await
        .unwrap();
    connection.close().await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn makes_role_and_database_and_then_nothing_more() {
    let (login, database) = (superuser().await, wanted("new"));
    let first = ensure_database(&login, &database).await.unwrap();
    assert!(first.changed, "{first:?}");
    assert_eq!(ensure_database(&login, &database).await.unwrap(), Report::default());
    let mut own = connect(&as_role(&login, &database)).await.unwrap();
    sqlx::raw_sql("create table things (id int); insert into things values (1)")
        .execute(&mut own)
        .await
        .unwrap();
    let stored: String = {
        let mut connection = connect(&login).await.unwrap();
        let query = sqlx::query_scalar("select rolpassword from pg_authid where rolname = $1");
        query.bind(&database.role).fetch_one(&mut connection).await.unwrap()
    };
    assert!(stored.starts_with("SCRAM-SHA-256$"), "{stored}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn others_may_not_connect() {
    let (login, mine, other) = (superuser().await, wanted("mine"), wanted("other"));
    ensure_database(&login, &mine).await.unwrap();
    ensure_database(&login, &other).await.unwrap();
    let stranger = Login {
        database: mine.database.clone(),
        ..as_role(&login, &other)
    };
    let refused = connect(&stranger).await.unwrap_err();
    assert!(
        matches!(&refused, PostgresError::Refused { code, .. } if code == "42501"),
        "{refused}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn repairs_just_what_somebody_changed() {
    let (login, database) = (superuser().await, wanted("repair"));
    ensure_database(&login, &database).await.unwrap();
    let role = r#""repair ""ro'le""#;
    for (change, repair) in [
        (
            format!("alter role {role} createdb connection limit 99"),
            "corrected the role's privileges",
        ),
        (format!("alter role {role} nologin"), "corrected the role's privileges"),
        (
            format!("alter role {role} password 'another'"),
            "set the role's password",
        ),
        (
            r#"alter database "repair ""d'b" owner to postgres"#.to_owned(),
            "changed the database's owner to its role",
        ),
        (
            r#"grant connect on database "repair ""d'b" to public"#.to_owned(),
            "revoked public access to the database",
        ),
    ] {
        run(&login, change.clone()).await;
        let report = ensure_database(&login, &database).await.unwrap();
        assert_eq!(report.steps.len(), 1, "after {change}: {report:?}");
        assert!(report.steps[0].starts_with(repair), "after {change}: {report:?}");
        connect(&as_role(&login, &database)).await.unwrap();
        assert_eq!(
            ensure_database(&login, &database).await.unwrap(),
            Report::default(),
            "after {change}"
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_role_at_its_connection_limit_is_not_taken_for_a_wrong_password() {
    let (login, mut database) = (superuser().await, wanted("full"));
    ensure_database(&login, &database).await.unwrap();
    // The limit is lowered afterwards, because the backend that checked the password may not have exited yet.
    let _only = connect(&as_role(&login, &database)).await.unwrap();
    database.max_connections = 1;
    ensure_database(&login, &database).await.unwrap();
    assert_eq!(ensure_database(&login, &database).await.unwrap(), Report::default());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_server_has_the_wal_it_is_writing_and_not_the_first() {
    let login = superuser().await;
    let mut server = connect(&login).await.unwrap();
    let writes: i64 = sqlx::query_scalar("select pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0')::bigint")
        .fetch_one(&mut server)
        .await
        .unwrap();
    let oldest = oldest_wal(&login).await.unwrap();
    // A whole segment at least, in bytes.
    assert!(
        (1 << 20..=writes.unsigned_abs()).contains(&oldest),
        "{oldest} of {writes}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn free_space_is_told_also_where_transactions_do_not_write() {
    let (login, database) = (superuser().await, wanted("room"));
    ensure_database(&login, &database).await.unwrap();
    let read_only = r#"alter database "room ""d'b" set default_transaction_read_only = on"#;
    run(&login, read_only.to_owned()).await;
    let inside = Login {
        database: database.database,
        ..login
    };
    let free = space_and_backups(&inside).await.unwrap().free_space;
    assert!(free > 1 << 20, "{free} bytes");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn free_space_is_told_also_while_the_standby_is_lost() {
    let (login, database) = (superuser().await, wanted("alone"));
    ensure_database(&login, &database).await.unwrap();
    // All other databases of the server wait for nothing.
    for statement in [
        r#"alter database "alone ""d'b" set synchronous_commit = on"#,
        "alter system set synchronous_standby_names = 'nobody'",
        "select pg_reload_conf(), pg_sleep(0.2)",
    ] {
        run(&login, statement.to_owned()).await;
    }
    let inside = Login {
        database: database.database,
        ..login
    };
    let told = tokio::time::timeout(std::time::Duration::from_secs(30), space_and_backups(&inside)).await;
    assert!(matches!(told, Ok(Ok(_))), "{told:?}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn two_at_once_do_not_disturb_each_other() {
    let (login, database) = (superuser().await, wanted("twice"));
    let (one, two) = tokio::join!(ensure_database(&login, &database), ensure_database(&login, &database));
    assert!(one.unwrap().changed != two.unwrap().changed);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn failures_name_host_and_class() {
    let (login, database) = (superuser().await, wanted("fails"));
    let wrong = Login {
        password: "wrong".to_owned(),
        ..login.clone()
    };
    let error = ensure_database(&wrong, &database).await.unwrap_err();
    assert!(
        matches!(error, PostgresError::WrongPassword { .. }) && error.class() == Class::Fatal,
        "{error}"
    );
    let nobody = Login {
        port: 1,
        ..login.clone()
    };
    let error = ensure_database(&nobody, &database).await.unwrap_err();
    assert_eq!(error.class(), Class::Transient, "{error}");
    assert!(error.to_string().contains(&login.host), "{error}");
    let reserved = Database {
        role: "pg_mine".to_owned(),
        ..database
    };
    let error = ensure_database(&login, &reserved).await.unwrap_err();
    assert_eq!(error.class(), Class::Invalid, "{error}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_leader_reports_its_new_timeline_as_soon_as_it_is_promoted() {
    let primary = Postgres::start().await.unwrap();
    let standby = primary.standby().await.unwrap();
    let state = async |server: &Postgres| {
        let leader = region::read_leader(&login_to(server)).await.unwrap();
        (leader.is_in_recovery, leader.timeline)
    };
    assert_eq!([state(&primary).await, state(&standby).await], [(false, 1), (true, 1)]);
    // Dirty buffers prolong the checkpoint after the promotion, and the control file has the old timeline until it ends.
    let fill = "create table filler as select generate_series(1, 100000)";
    run(&login_to(&primary), fill.into()).await;
    primary.shut_down(true).await.unwrap();
    run(&login_to(&standby), "select pg_promote()".into()).await;
    assert_eq!(state(&standby).await, (false, 2));
}
