//! A shop runs on PostgreSQL, Redis and RabbitMQ servers outside the cluster, over TLS and without an administrator's rights.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use anyhow::ensure;
use k8s_openapi::api::core::v1::Secret;
use kube::ResourceExt;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use shop_api::condition::{DEGRADED, STALLED};
use shop_contract::api::PRODUCTS;
use shop_e2e::catalogue::PRODUCT;
use shop_e2e::customers::under_load;
use shop_e2e::external::{Protocol, Provider};
use shop_e2e::fixture::minutes;
use shop_e2e::{SOON, Shop, TIMEOUT, eventually};
use shop_kit_testbed::{Postgres, RabbitMq, Redis};
use sqlx::{AssertSqlSafe, Connection, PgConnection};

const SERVICES: &str = "app.kubernetes.io/component=service";

struct Servers {
    /// `catalog`, `payments` and the first shard of `orders`.
    shared: Postgres,
    /// The second shard.
    primary: Postgres,
    standby: Postgres,
    redis: Redis,
    rabbitmq: RabbitMq,
}

async fn sql(server: &Postgres, statement: &str) {
    let mut connection = PgConnection::connect(&server.url("postgres")).await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(statement))
        .execute(&mut connection)
        .await
        .unwrap();
}

impl Servers {
    async fn start() -> Self {
        let started = tokio::try_join!(Postgres::start(), Postgres::start(), Redis::start(), RabbitMq::start());
        let (shared, primary, redis, rabbitmq) = started.unwrap();
        for (server, databases) in [(&shared, &["catalog", "payments", "sales"][..]), (&primary, &["sales"])] {
            sql(server, "create role tenant login password 'first'").await;
            for database in databases {
                sql(server, &format!("create database {database} owner tenant")).await;
            }
        }
        let rules = [
            "SETUSER", "tenant", "on", ">first", "~shop:*", "+ping", "+get", "+set", "+eval",
        ];
        let servers = Self {
            standby: primary.standby().await.unwrap(),
            shared,
            primary,
            redis,
            rabbitmq,
        };
        redis::cmd("ACL")
            .arg(&rules)
            .exec_async(&mut servers.cache().await)
            .await
            .unwrap();
        for (path, body) in [
            ("vhosts/rented", json!({})),
            ("users/tenant", json!({"password": "first", "tags": "policymaker"})),
            (
                "permissions/rented/tenant",
                json!({"configure": ".*", "write": ".*", "read": ".*"}),
            ),
        ] {
            let broker = &servers.rabbitmq;
            let url = format!("http://{}:{}/api/{path}", broker.host(), broker.management_port());
            let request = shop_kit_tls::plain_http_client().put(url).json(&body);
            let response = request.basic_auth(broker.admin(), Some(broker.password())).send().await;
            response.unwrap().error_for_status().unwrap();
        }
        servers
    }

    async fn cache(&self) -> redis::aio::MultiplexedConnection {
        let client = redis::Client::open(self.redis.url()).unwrap();
        client.get_multiplexed_async_connection().await.unwrap()
    }

    async fn spec(&self, provider: &Provider) -> Value {
        let other =
            async |name, host: String, port| provider.publish(name, Protocol::Other, &host, port).await.unwrap();
        let (shared, second) = (
            publish(provider, "first", &self.shared).await,
            publish(provider, "second", &self.primary).await,
        );
        let (login, broker) = (json!({"name": "login"}), &self.rabbitmq);
        json!({
            "services": null,
            "postgres": {"catalog": null, "orders": null, "payments": null, "external": {
                "catalog": {"endpoint": shared, "secretRef": login},
                "payments": {"endpoint": shared, "secretRef": login},
                "orders": {"endpoints": [shared, second], "database": "sales", "secretRef": {"name": "orders"}},
            }},
            "redis": {"shards": null, "replicas": null, "external": {
                "endpoint": other("cache", self.redis.host(), self.redis.port()).await, "secretRef": login,
            }},
            "rabbitmq": {"nodes": null, "external": {
                "endpoint": other("amqp", broker.host(), broker.amqp_port()).await,
                "managementEndpoint": other("management", broker.host(), broker.management_port()).await,
                "virtualHost": "rented", "secretRef": login,
            }},
        })
    }
}

async fn publish(provider: &Provider, name: &str, server: &Postgres) -> String {
    let published = provider.publish(name, Protocol::Postgres, server.host(), server.port());
    published.await.unwrap()
}

async fn put_secret(shop: &Shop, name: &str, password: &str, authority: &str) {
    let data = json!({"username": "tenant", "password": password, "ca.crt": authority});
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
    let secrets = shop.cluster.api::<Secret>(shop.namespace());
    secrets
        .patch(name, &PatchParams::apply("e2e"), &Patch::Apply(secret))
        .await
        .unwrap();
}

async fn service_pods(shop: &Shop) -> Vec<String> {
    let pods = shop.pods(SERVICES).await.unwrap();
    pods.iter().filter_map(ResourceExt::uid).collect()
}

async fn is_stalled_by(shop: &Shop, words: &str, components: &[&str]) {
    eventually(SOON, format!("{components:?} report {words:?}"), || async {
        let status = shop.get().await?.status.unwrap_or_default();
        let stalled = status.condition(STALLED).filter(|it| it.reason == "PreflightFailed");
        ensure!(
            stalled.is_some_and(|it| it.message.contains(words)),
            "{:?}",
            status.conditions
        );
        for component in status
            .components
            .iter()
            .filter(|it| components.contains(&it.name.as_str()))
        {
            ensure!(component.message.contains(words), "{component:?}");
        }
        Ok(())
    })
    .await;
}

/// Waits until the shop has acknowledged further orders in the second shard.
async fn sells_in_second_shard(shop: &Shop) {
    let count = || async {
        let mut connection = shop_e2e::postgres::connect(shop, "orders", 1).await?;
        let select = sqlx::query_scalar("select count(*) from orders where status = 'confirmed'");
        anyhow::Ok::<i64>(select.fetch_one(&mut connection).await?)
    };
    let before = eventually(SOON, "the second shard answers", count).await;
    eventually(TIMEOUT, "orders are confirmed in the second shard", || async {
        ensure!(count().await? >= before + 2, "too few");
        Ok(())
    })
    .await;
}

async fn starts_only_with_a_valid_secret(shop: &Shop, provider: &Provider) {
    let all = [
        "postgres/catalog",
        "postgres/orders",
        "postgres/payments",
        "redis",
        "rabbitmq",
    ];
    let put_both = async |password, authority: &str| {
        for name in ["login", "orders"] {
            put_secret(shop, name, password, authority).await;
        }
    };
    shop.create().await;
    is_stalled_by(shop, "does not exist", &all).await;
    put_both("first", &Provider::new(shop).unwrap().authority).await;
    is_stalled_by(shop, "its certificate is not signed by a trusted CA", &all).await;
    assert_eq!(service_pods(shop).await, [""; 0]);
    put_both("first", &provider.authority).await;
    assert_eq!(shop.settles().await.status.unwrap().primaries, "4/4");
    let others = shop
        .pod_names("app.kubernetes.io/component notin (service, gateway)")
        .await;
    assert_eq!(others, [""; 0]);
}

async fn follows_a_failover(shop: &Shop, provider: &Provider, servers: &Servers) {
    sells_in_second_shard(shop).await;
    servers.primary.shut_down(true).await.unwrap();
    publish(provider, "second", &servers.standby).await;
    shop.until_condition(DEGRADED, "True", &["it is a standby"]).await;
    sql(&servers.standby, "select pg_promote()").await;
    sells_in_second_shard(shop).await;
}

async fn takes_a_new_password_once_it_is_valid(shop: &Shop, provider: &Provider, servers: &Servers) {
    let before = service_pods(shop).await;
    put_secret(shop, "orders", "second", &provider.authority).await;
    is_stalled_by(shop, "the password of user tenant is refused", &["postgres/orders"]).await;
    let customer = shop.gateway().await.unwrap().register().await.unwrap();
    customer.buy().await.unwrap();
    assert_eq!(service_pods(shop).await, before);
    for server in [&servers.shared, &servers.standby] {
        sql(server, "alter role tenant password 'second'").await;
    }
    // The other two databases have the same role.
    let renewed = json!({"secretRef": {"name": "orders"}});
    shop.edit(json!({"postgres": {"external": {"catalog": renewed, "payments": renewed}}}))
        .await;
    shop.settles().await;
    assert_ne!(service_pods(shop).await, before);
}

async fn uses_the_cache_and_names_the_providers_duties(shop: &Shop, servers: &Servers) {
    eventually(SOON, "a product that was viewed is in the cache", || async {
        let url = format!("{}{PRODUCTS}/{PRODUCT}", shop.gateway().await?.address);
        shop_kit_tls::plain_http_client()
            .get(url)
            .send()
            .await?
            .error_for_status()?;
        let pattern = format!("shop:{}:0:product:*", shop.get().await?.uid().unwrap());
        let keys: Vec<String> = redis::cmd("KEYS")
            .arg(pattern)
            .query_async(&mut servers.cache().await)
            .await?;
        ensure!(!keys.is_empty(), "it has no key of this shop");
        Ok(())
    })
    .await;
    let refused = shop.plugin(&["psql", "orders-0"]).await.unwrap_err();
    assert!(format!("{refused:#}").contains("are external"), "{refused:#}");
    let checks = shop.plugin(&["check"]).await.unwrap();
    assert!(
        checks
            .lines()
            .any(|it| it.starts_with("skipped") && it.contains("backups")),
        "{checks}"
    );
    let status = shop.plugin(&["status"]).await.unwrap();
    assert!(
        status.contains("its provider is responsible for failover, backups"),
        "{status}"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_shop_sells_on_external_datastores_through_a_failover_and_a_new_password() {
    let test = async |unconfigured: Shop| {
        let (servers, provider) = (Box::pin(Servers::start()).await, Provider::new(&unconfigured).unwrap());
        let shop = &Shop::tiny(
            &unconfigured.cluster,
            unconfigured.namespace(),
            Box::pin(servers.spec(&provider)).await,
        );
        Box::pin(starts_only_with_a_valid_secret(shop, &provider)).await;
        let incidents = async {
            Box::pin(follows_a_failover(shop, &provider, &servers)).await;
            Box::pin(takes_a_new_password_once_it_is_valid(shop, &provider, &servers)).await;
            Box::pin(shop_e2e::postgres::transfer_payments(shop)).await;
            sells_in_second_shard(shop).await;
        };
        Box::pin(under_load(shop, 4, incidents)).await;
        Box::pin(uses_the_cache_and_names_the_providers_duties(shop, &servers)).await;
    };
    minutes(18).with_tiny_shop("external", json!({}), test).await;
}
