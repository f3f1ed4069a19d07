//! Statistics of real servers, read by users that can read nothing else.

// Test code may stop at the first surprise; clippy counts only the tests themselves as such, not what they call.
#![allow(clippy::unwrap_used)]

use shop_drivers::postgres::{
    Database, Login, connect, ensure_database, ensure_monitor, space_and_backups, space_and_backups_again,
};
use shop_drivers::statistics::{Instance, Session, Statistics};
use shop_drivers::{Report, Secrets, read_statistics};
use shop_kit_testbed::{Postgres, Redis};
use shop_plan::component::{postgres, redis as cache};
use sqlx::{PgConnection, raw_sql};

const PASSWORD: &str = "it's-a-%s-secret";

fn instance(component: &str, ip: &str, (name, port): (&str, u16)) -> Instance {
    Instance {
        component: component.into(),
        ip: Some(ip.into()),
        ports: [(name.into(), port)].into(),
        ..Instance::default()
    }
}

async fn read(instance: &Instance, session: &mut Session) -> Statistics {
    let values = &|_: &_| Ok(PASSWORD.into());
    read_statistics(instance, session, &Secrets { values, tls: None }).await
}

fn value(statistics: &Statistics, name: &str) -> Option<f64> {
    Some(statistics.samples.iter().find(|sample| sample.name == name)?.value)
}

async fn run(connection: &mut PgConnection, statements: &'static str) {
    raw_sql(statements).execute(connection).await.unwrap();
}

/// One story, because a server has one monitoring role.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn postgres_tells_its_monitor_statistics_and_no_data() {
    let server = Postgres::start().await.unwrap();
    let login = |user: &str, password: &str, database: &str| Login {
        tls: None,
        host: server.host().into(),
        port: server.port(),
        user: user.into(),
        password: password.into(),
        database: database.into(),
    };
    let superuser = login(server.superuser(), server.password(), "postgres");
    let pod = instance(postgres::NAME, server.host(), (postgres::POSTGRES_PORT, server.port()));
    let session = &mut Session::default();
    let orders = Database {
        role: "orders".into(),
        role_password: Some("another".into()),
        database: "orders".into(),
        max_connections: 5,
    };
    ensure_database(&superuser, &orders).await.unwrap();

    ensure_monitor(&superuser, "one that was lost").await.unwrap();
    assert_eq!(read(&pod, session).await.samples, [], "neither up nor down");
    assert_eq!(ensure_monitor(&superuser, PASSWORD).await.unwrap().steps.len(), 1);
    assert_eq!(ensure_monitor(&superuser, PASSWORD).await.unwrap(), Report::default());

    // With the monitor's table, the operator can keep its connection too.
    let kept = space_and_backups(&superuser).await.unwrap().connection.unwrap();
    assert!(space_and_backups_again(kept).await.unwrap().free_space > 1 << 20);

    let mut client = connect(&login("orders", "another", "orders")).await.unwrap();
    run(&mut client, "begin").await;
    let told = read(&pod, session).await;
    let open = Some(("state", "idle in transaction".to_owned()));
    assert!(
        told.samples.iter().any(|it| it.label == open && it.value == 1.0),
        "{told:?}"
    );
    assert_eq!((told.samples.len(), value(&told, "pg_in_recovery")), (21, Some(0.0)));
    assert!(value(&told, "pg_stat_activity_max_tx_duration_seconds") > Some(0.0));
    assert!(told.free_space > Some(1e6), "{told:?}");

    let mut admin = connect(&superuser).await.unwrap();
    let end = "select pg_terminate_backend(pid, 9000) from pg_stat_activity where usename = 'monitor'";
    run(&mut admin, end).await;
    assert_eq!(
        value(&read(&pod, session).await, "pg_up"),
        Some(1.0),
        "it connects again"
    );

    assert!(connect(&login(postgres::MONITOR, PASSWORD, "orders")).await.is_err());
    let mut monitor = connect(&login(postgres::MONITOR, PASSWORD, "postgres")).await.unwrap();
    run(&mut monitor, "begin read only; table volume; commit").await;
    let change = raw_sql("alter foreign table volume options (set program 'id')");
    assert!(change.execute(&mut monitor).await.is_err());

    run(&mut admin, "alter role monitor connection limit 0").await;
    assert_eq!(
        value(&read(&pod, session).await, "pg_up"),
        Some(1.0),
        "it stays connected"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn redis_tells_its_monitor_statistics_and_no_data() {
    let server = Redis::start().await.unwrap();
    let pod = instance(cache::NAME, &server.host(), (cache::PORT, server.port()));
    let session = &mut Session::default();
    assert_eq!(read(&pod, session).await.samples, [], "neither up nor down");

    let mut client = redis::Client::open(server.url()).unwrap().get_connection().unwrap();
    let mut send = |line: &str| redis::Cmd::new().arg(Vec::from_iter(line.split(' '))).exec(&mut client);
    send(&format!(
        "ACL SETUSER {} on >{PASSWORD} {}",
        cache::MONITOR,
        cache::MONITOR_RULES
    ))
    .unwrap();
    send("MSET a 1 b 2").unwrap();
    let told = read(&pod, session).await;
    let names = ["redis_up", "redis_db_keys", "redis_is_primary", "redis_master_link_up"];
    assert_eq!(
        names.map(|name| value(&told, name)),
        [Some(1.0), Some(2.0), Some(1.0), None]
    );
    assert_eq!(told.samples.len(), 10, "{told:?}");

    send(&format!("CLIENT KILL USER {}", cache::MONITOR)).unwrap();
    assert_eq!(
        value(&read(&pod, session).await, "redis_up"),
        Some(1.0),
        "it connects again"
    );
    send(&format!("ACL SETUSER {} resetpass >another", cache::MONITOR)).unwrap();
    assert_eq!(
        value(&read(&pod, session).await, "redis_up"),
        Some(1.0),
        "it stays connected"
    );
    send(&format!("ACL SETUSER {} >{PASSWORD}", cache::MONITOR)).unwrap();

    send("REPLICAOF 127.0.0.1 1").unwrap();
    assert_eq!(value(&read(&pod, session).await, "redis_master_link_up"), Some(0.0));
    send(&format!("AUTH {} {PASSWORD}", cache::MONITOR)).unwrap();
    assert_eq!(send("GET a").unwrap_err().code(), Some("NOPERM"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_server_that_never_answers_is_down_and_nothing_else_is_known() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = (postgres::POOLER_PORT, silent.local_addr().unwrap().port());
    let told = read(&instance(postgres::NAME, "127.0.0.1", port), &mut Session::default()).await;
    assert_eq!((told.samples.len(), value(&told, "pgbouncer_up")), (1, Some(0.0)));
    assert_eq!(told.failure.unwrap(), "no answer within 5 s");
}
