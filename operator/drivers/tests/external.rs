//! The preflight checks of external datastores, against real servers with users that are not administrators.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use serde_json::{Value, json};
use shop_contract::shard_map::Address;
use shop_drivers::{Connections, Secrets, read_view, run};
use shop_kit_testbed::{Postgres, RabbitMq, Redis, RedisCluster};
use shop_plan::datastore::external::{External, Kind, Task, View};
use shop_plan::datastore::{DatastoreTask, Target};
use shop_plan::task::SecretRef;
use sqlx::{AssertSqlSafe, Connection, PgConnection};

const PASSWORD: &str = "p@ss/w$rd 'x'";

fn address(host: &str, port: u16) -> Address {
    let host = host.into();
    Address { host, port }
}

fn datastore(name: &str, endpoints: &[Address], kind: Kind) -> External {
    External {
        name: name.into(),
        owner: "shops/demo".into(),
        endpoints: endpoints.into(),
        secret: "login".into(),
        has_tls: false,
        kind,
    }
}

/// The Secret `login` has the user `tenant`, and the Secret `wrong` has another password for it.
fn values(wanted: &SecretRef) -> Result<String, String> {
    match (wanted.secret.as_str(), wanted.key.as_str()) {
        (_, "username") => Ok("tenant".into()),
        ("wrong", "password") => Ok("mistyped".into()),
        (_, "password") => Ok(format!("{PASSWORD}\n")),
        ("damaged", "ca.crt") => Ok("not a certificate".into()),
        _ => Err("no such key".into()),
    }
}

const SECRETS: Secrets<'static> = Secrets {
    values: &values,
    tls: None,
};

async fn check(datastore: &External) -> View {
    let view = read_view(
        &Target::External(datastore.clone()),
        &mut Connections::default(),
        &SECRETS,
    )
    .await;
    view.unwrap().external().unwrap().clone()
}

async fn prepare(datastore: &External) -> Result<String, String> {
    let task = DatastoreTask::External(Task::Prepare(datastore.clone()));
    run(&task, &SECRETS).await.map_err(|error| error.to_string())
}

async fn fails(datastore: &External, words: &str) {
    let problems = check(datastore).await.problems.join("; ");
    assert!(problems.contains(words), "{words:?} is not in {problems:?}");
}

async fn passes(datastore: &External) -> View {
    let view = check(datastore).await;
    assert_eq!((&view.problems, &view.missing), (&vec![], &vec![]));
    view
}

async fn names_wrong_logins(datastore: &External) {
    let mut wrong = datastore.clone();
    wrong.secret = "wrong".into();
    fails(&wrong, "the password of user tenant is refused: check Secret wrong").await;
    (wrong.secret, wrong.has_tls) = ("damaged".into(), true);
    fails(&wrong, "ca.crt in Secret damaged contains no PEM certificate").await;
}

fn of_another_shop(datastore: &External) -> External {
    External {
        owner: "shops/other".into(),
        ..datastore.clone()
    }
}

async fn sql(server: &Postgres, database: &str, statement: &str) {
    let mut connection = PgConnection::connect(&server.url(database)).await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(statement))
        .execute(&mut connection)
        .await
        .unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn postgres_names_what_is_missing_and_remembers_whose_each_database_is() {
    let (first, second) = tokio::try_join!(Postgres::start(), Postgres::start()).unwrap();
    for server in [&first, &second] {
        let role = format!("create role tenant login connection limit 40 password $p${PASSWORD}$p$");
        sql(server, "postgres", &role).await;
        sql(server, "postgres", "create database shop owner tenant").await;
    }
    let [a, b] = [&first, &second].map(|it| address(it.host(), it.port()));
    let orders = |endpoints: &[Address], database: &str| {
        let database = database.into();
        datastore("orders", endpoints, Kind::Postgres { database })
    };
    let one = std::slice::from_ref(&a);
    for (database, options, inside, words) in [
        (
            "latin",
            "owner tenant encoding LATIN1 locale 'C'",
            "",
            "must have the encoding UTF8",
        ),
        ("ascii", "owner tenant locale 'C'", "", "such as C.UTF-8"),
        ("theirs", "", "", "GRANT USAGE, CREATE ON SCHEMA public TO \"tenant\""),
        (
            "plain",
            "owner tenant",
            "drop extension plpgsql",
            "the extension plpgsql",
        ),
        (
            "shadowed",
            "owner tenant",
            "create schema tenant authorization tenant",
            "search_path",
        ),
        ("restored", "owner tenant", "create table orders ()", "does not own"),
        (
            "blog",
            "owner tenant",
            "set role tenant; create table posts ()",
            "not a shop's",
        ),
        (
            "full",
            "owner tenant",
            "alter database \"full\" set default_transaction_read_only = on",
            "read-only",
        ),
    ] {
        sql(
            &first,
            "postgres",
            &format!("create database \"{database}\" template template0 {options}"),
        )
        .await;
        sql(&first, database, inside).await;
        fails(&orders(one, database), words).await;
        assert!(prepare(&orders(one, database)).await.unwrap_err().contains(words));
    }
    fails(&orders(one, "absent"), "\"absent\" does not exist").await;

    let shop = orders(&[a.clone(), b.clone()], "shop");
    assert_eq!(check(&shop).await.missing.len(), 2);
    prepare(&shop).await.unwrap();
    let view = passes(&shop).await;
    assert_eq!((view.usable, view.has_data, view.max_connections), (2, false, Some(40)));
    names_wrong_logins(&shop).await;
    fails(
        &orders(&[b, a.clone()], "shop"),
        "holds orders shard 1 of 2, not orders shard 0 of 2",
    )
    .await;
    fails(&orders(one, "shop"), "not orders shard 0 of 1").await;
    fails(&of_another_shop(&shop), "belongs to shop shops/demo").await;
    assert!(prepare(&of_another_shop(&shop)).await.is_err());

    let standby = second.standby().await.unwrap();
    fails(
        &orders(&[a, address(standby.host(), standby.port())], "shop"),
        "it is a standby",
    )
    .await;
    second.shut_down(true).await.unwrap();
    let view = check(&shop).await;
    assert_eq!((view.usable, view.problems.len()), (1, 1));
}

async fn allow(host: &str, port: u16, password: &str, rules: &str) {
    let client = redis::Client::open(format!("redis://shop:{password}@{host}:{port}/")).unwrap();
    let mut connection = client.get_multiplexed_async_connection().await.unwrap();
    let mut command = redis::cmd("ACL");
    command.arg(&["SETUSER", "tenant", "reset", "on", &format!(">{PASSWORD}")]);
    command
        .arg(Vec::from_iter(rules.split(' ')))
        .exec_async(&mut connection)
        .await
        .unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn redis_names_a_missing_permission_and_the_wrong_mode() {
    let server = Redis::start().await.unwrap();
    let cache = |host: &str, port, is_cluster| datastore("redis", &[address(host, port)], Kind::Redis { is_cluster });
    let single = cache(&server.host(), server.port(), false);
    for (rules, words) in [
        ("~other:* +@all", "cannot run GET"),
        ("~shop:* +ping +get +set", "cannot run EVAL"),
        ("~shop:* +ping +get +eval", "cannot run EVAL with GET and SET"),
    ] {
        allow(&server.host(), server.port(), server.password(), rules).await;
        fails(&single, words).await;
    }
    allow(
        &server.host(),
        server.port(),
        server.password(),
        "~shop:* +ping +get +set +eval",
    )
    .await;
    passes(&single).await;
    names_wrong_logins(&single).await;
    fails(&cache(&server.host(), server.port(), true), "cannot run CLUSTER SLOTS").await;

    let cluster = RedisCluster::start(1).await.unwrap();
    let host = &cluster.ips()[0];
    allow(host, cluster.port(), cluster.password(), "~shop:* +@all").await;
    fails(
        &cache(host, cluster.port(), false),
        "set spec.redis.external.cluster to true",
    )
    .await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn rabbitmq_gets_its_topology_from_a_policymaker_and_serves_one_shop() {
    let server = RabbitMq::start().await.unwrap();
    let management = address(&server.host(), server.management_port());
    let put = async |path: &str, body: Value| {
        let url = format!("http://{}:{}/api/{path}", management.host, management.port);
        let request = shop_kit_tls::plain_http_client().put(url).json(&body);
        let response = request.basic_auth(server.admin(), Some(server.password())).send().await;
        response.unwrap().error_for_status().unwrap();
    };
    let kind = Kind::RabbitMq {
        management: management.clone(),
        vhost: "/".into(),
    };
    let broker = datastore("rabbitmq", &[address(&server.host(), server.amqp_port())], kind);
    put("users/tenant", json!({"password": PASSWORD, "tags": "management"})).await;
    names_wrong_logins(&broker).await;
    fails(&broker, "has no permissions on it").await;
    put(
        "permissions/%2F/tenant",
        json!({"configure": ".*", "write": ".*", "read": ".*"}),
    )
    .await;
    assert!(
        prepare(&broker)
            .await
            .unwrap_err()
            .contains("needs the tag policymaker")
    );
    put("users/tenant", json!({"password": PASSWORD, "tags": "policymaker"})).await;
    put(
        "permissions/%2F/tenant",
        json!({"configure": "", "write": ".*", "read": ".*"}),
    )
    .await;
    let refused = prepare(&broker).await.unwrap_err();
    assert!(
        refused.contains("the permissions configure, write and read"),
        "{refused}"
    );

    put(
        "permissions/%2F/tenant",
        json!({"configure": ".*", "write": ".*", "read": ".*"}),
    )
    .await;
    assert!(check(&broker).await.missing.len() > 10);
    prepare(&broker).await.unwrap();
    passes(&broker).await;
    let purge = DatastoreTask::External(Task::Purge(broker.clone(), "restore".into()));
    run(&purge, &SECRETS).await.unwrap();
    prepare(&of_another_shop(&broker)).await.unwrap();
    fails(&of_another_shop(&broker), "belongs to shop shops/demo").await;
    passes(&broker).await;
}
