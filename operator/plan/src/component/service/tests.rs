//! The environment of services, workers, and how their health is told.

mod settings;

use super::{Service, environment};
use crate::contract::{Caller, Component};
use crate::fixtures::{empty_world, evicted, pod, shop, shop_of, tiny_shop, without_image};
use crate::health::State;
use crate::names;
use crate::object::{Body, ComponentId};
use crate::observed::Seen;
use crate::shop::ValidatedShop;
use serde_json::{Value, json};
use shop_contract::service::{ALL, Uses};
use std::collections::{BTreeMap, BTreeSet};

fn service(name: &str) -> Service {
    Service {
        name: name.into(),
        built_in: ALL.iter().find(|known| known.name == name),
    }
}

fn object(shop: &ValidatedShop, service_name: &str, kind: &str, name: &str) -> Option<Value> {
    let plan = service(service_name).plan(shop, &empty_world()).unwrap();
    plan.objects.into_iter().find_map(|object| match object.body {
        Body::Applied(body) if body["kind"] == kind && body["metadata"]["name"] == name => Some(body),
        Body::Applied(_) | Body::Generated { .. } => None,
    })
}

fn variables(deployment: &Value) -> BTreeSet<String> {
    let container = &deployment["spec"]["template"]["spec"]["containers"][0];
    container["env"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| one["name"].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn a_service_gets_what_it_uses_and_no_more() {
    let shop = shop();
    let user = variables(&object(&shop, "user", "Deployment", "demo-user").unwrap());
    let product = variables(&object(&shop, "product", "Deployment", "demo-product").unwrap());
    assert!(user.contains("SHOP_TOKEN_SEED") && user.contains("SHOP_SHARD_MAP"));
    assert!(!product.contains("SHOP_TOKEN_SEED") && !product.contains("SHOP_ORDERS_PASSWORD"));
    assert!(product.contains("SHOP_CATALOG_PRIMARY_HOST") && product.contains("SHOP_REDIS_MODE"));
}

#[test]
fn everything_a_service_uses_is_in_its_environment() {
    let shop = shop_of(
        "{email: {host: smtp.example.com, from: orders@example.com}, payment: {provider: stripe, secretRef: {name: a}}, \
         staffLogin: {issuer: 'https://a', clientId: a, secretRef: {name: a}, redirectUrl: 'https://a', roles: []}, \
         webhooks: [{name: a, url: 'http://a', secretRef: {name: a}}], repairsPerHour: 0, kafka: {}, opensearch: {}, \
         staff: {}, erasure: {evidenceDays: 0}, postgres: {orders: {replicas: 2}}, \
         storage: {buckets: [abc], pictureBucket: abc}}",
    );
    for (service, uses) in ALL
        .iter()
        .flat_map(|known| known.uses.iter().map(move |uses| (known.name, *uses)))
    {
        assert!(!environment::of(uses, &shop).is_empty(), "{service}: {uses:?}");
    }
}

/// The container's environment: name → its value, or `<secret>/<key>`.
fn environment(shop: &ValidatedShop, service: &str) -> BTreeMap<String, String> {
    let deployment = object(shop, service, "Deployment", &format!("demo-{service}")).unwrap();
    let env = deployment["spec"]["template"]["spec"]["containers"][0]["env"].clone();
    let read = |one: &Value| {
        let key = &one["valueFrom"]["secretKeyRef"];
        let secret = format!(
            "{}/{}",
            key["name"].as_str().unwrap_or_default(),
            key["key"].as_str().unwrap_or_default()
        );
        let value = one["value"].as_str().map_or(secret, str::to_owned);
        (one["name"].as_str().unwrap().to_owned(), value)
    };
    env.as_array().unwrap().iter().map(read).collect()
}

#[test]
fn payment_has_its_database_and_its_secret() {
    let payment = environment(&shop(), "payment");
    assert_eq!(payment["SHOP_PAYMENTS_HOST"], "demo-payments-0-pooler.default.svc");
    assert_eq!(payment["SHOP_PAYMENTS_PRIMARY_HOST"], "demo-payments-0.default.svc");
    assert_eq!(
        payment["SHOP_PAYMENTS_PASSWORD"],
        "demo-secrets-in-use/payments-password"
    );
    assert_eq!(
        payment["SHOP_WEBHOOK_SECRET"],
        "demo-secrets-in-use/webhook-secret.accepted"
    );
    assert!(!payment.contains_key("SHOP_CATALOG_PASSWORD") && !payment.contains_key("SHOP_ORDERS_PASSWORD"));
}

#[test]
fn order_finds_product_and_inventory() {
    let order = environment(&shop(), "order");
    assert_eq!(order["SHOP_PRODUCT_URL"], "https://demo-product.default.svc:8080");
    assert_eq!(order["SHOP_INVENTORY_URL"], "https://demo-inventory.default.svc:8080");
}

#[test]
fn standbys_of_the_catalogue_are_read_where_there_are_any() {
    assert!(!environment(&shop(), "product").contains_key("SHOP_CATALOG_REPLICA_HOST"));
    let product = environment(&shop_of("postgres: {catalog: {replicas: 2}}"), "product");
    assert_eq!(
        product["SHOP_CATALOG_REPLICA_HOST"],
        "demo-catalog-0-readers-pooler.default.svc"
    );
    assert_eq!(product["SHOP_CATALOG_REPLICA_PORT"], "6432");
}

#[test]
fn reconciliation_finds_the_standbys_of_each_database_that_has_several() {
    let standbys = |spec: &str| {
        let variables = environment::of(Uses::Standbys, &shop_of(spec)).into_iter();
        Vec::from_iter(variables.map(|it| format!("{}={}", it.name, it.value.unwrap())))
    };
    assert_eq!(standbys("postgres: {catalog: {replicas: 2}}"), [""; 0]);
    assert_eq!(
        standbys("audience: {dailyActiveUsers: 10k}\npostgres: {orders: {replicas: 2}}"),
        [""; 0]
    );
    let spec = "postgres: {orders: {replicas: 2, shards: 3}, payments: {replicas: 2}, inventory: {replicas: 3}}";
    let mut found = standbys(spec);
    found.sort();
    assert_eq!(
        found,
        [
            "SHOP_INVENTORY_STANDBYS=demo-inventory-{shard}-replicas.default.svc:5432",
            "SHOP_ORDERS_STANDBYS=demo-orders-{shard}-replicas.default.svc:5432",
            "SHOP_PAYMENTS_STANDBYS=demo-payments-0-replicas.default.svc:5432",
        ]
    );
    let shop = shop_of(spec);
    assert!(environment(&shop, "reconciliation").contains_key("SHOP_ORDERS_STANDBYS"));
    let plan = crate::plan(&shop, &crate::fixtures::empty_world()).unwrap();
    for name in ["demo-orders-2-replicas", "demo-inventory-0-replicas"] {
        assert!(
            plan.objects
                .iter()
                .any(|it| it.kind() == "Service" && it.name() == name),
            "{name}"
        );
    }
}

#[test]
fn only_user_gets_the_mail_server() {
    let email = "email: {host: smtp.example.com, from: 'Shop <orders@example.com>', secretRef: {name: mail}}";
    let shop = shop_of(email);
    let user = environment(&shop, "user");
    let mail = ["HOST", "PORT", "TLS", "FROM", "USER", "PASSWORD", "AUTHORITY"]
        .map(|part| user[&format!("SHOP_SMTP_{part}")].as_str());
    assert_eq!(
        mail,
        [
            "smtp.example.com",
            "587",
            "starttls",
            "Shop <orders@example.com>",
            "mail/user",
            "mail/password",
            "mail/ca.crt"
        ]
    );
    assert!(
        !environment(&shop, "order")
            .keys()
            .any(|name| name.starts_with("SHOP_SMTP_"))
    );
    assert!(!environment(&crate::fixtures::shop(), "user").contains_key("SHOP_SMTP_HOST"));
}

#[test]
fn every_built_in_service_has_an_image_and_workers() {
    let shop = shop();
    for known in ALL {
        let deployment = object(&shop, known.name, "Deployment", &format!("demo-{}", known.name)).unwrap();
        let pod = &deployment["spec"]["template"]["spec"];
        assert_eq!(pod["containers"][0]["image"], "registry.example/server:1");
        assert_eq!(pod["containers"][0]["args"], json!(["serve", known.name]));
        for worker in known.workers {
            assert!(
                object(
                    &shop,
                    known.name,
                    "Deployment",
                    &format!("demo-{}-{worker}", known.name)
                )
                .is_some()
            );
        }
    }
}

#[test]
fn the_smallest_shop_is_one_process_with_everything() {
    let shop = tiny_shop();
    let deployment = object(&shop, "all-in-one", "Deployment", "demo-all-in-one").unwrap();
    assert_eq!(
        deployment["spec"]["template"]["spec"]["containers"][0]["args"],
        json!(["serve"])
    );
    let whole = environment(&shop, "all-in-one");
    for known in ALL {
        let missing: Vec<_> = environment(&shop_of("audience: {dailyActiveUsers: 100k}"), known.name)
            .into_keys()
            .filter(|name| !whole.contains_key(name))
            .collect();
        assert!(missing.is_empty(), "{}: {missing:?}", known.name);
    }
    assert_eq!(whole["SHOP_INVENTORY_URL"], "https://127.0.0.1:8080");
    assert_eq!(shop.services.len(), 1);
    let named = shop_of("{audience: {dailyActiveUsers: 10k}, services: {order: {replicas: 2}}}");
    assert_eq!(named.services.len(), ALL.len());
}

#[test]
fn a_worker_runs_beside_the_api() {
    let shop = shop();
    let worker = object(&shop, "order", "Deployment", "demo-order-work").unwrap();
    let pod = &worker["spec"]["template"]["spec"];
    assert_eq!(pod["containers"][0]["args"], json!(["work", "order"]));
    assert!(object(&shop, "order", "Service", "demo-order").is_some());
}

#[test]
fn the_pods_of_a_service_can_find_and_wake_its_ready_workers() {
    for (shop, name, workers, callers) in [
        (shop(), "order", "order-work", &["order", "order-work"][..]),
        (tiny_shop(), "all-in-one", "all-in-one", &["all-in-one"]),
    ] {
        let found = object(&shop, name, "Service", &format!("demo-{name}-work")).unwrap();
        assert_eq!(found["spec"]["clusterIP"], "None");
        assert_eq!(found["spec"]["selector"][names::NAME], workers);
        assert!(found["spec"]["publishNotReadyAddresses"].is_null());
        let address = format!("demo-{name}-work.default.svc:8083");
        assert_eq!(environment(&shop, name)["SHOP_WORKERS"], address);

        let mut listeners = service(name).listeners(&shop);
        listeners.retain(|listener| listener.protocol == "UDP");
        let callers = Vec::from_iter(callers.iter().map(|name| Caller::Own((*name).into())));
        assert_eq!(listeners.len(), 1);
        assert_eq!((listeners[0].pods.as_str(), &listeners[0].callers), (workers, &callers));
    }
}

#[test]
fn it_starts_after_the_datastores_it_uses() {
    let needs: Vec<ComponentId> = service("order").needs();
    assert_eq!(needs, ["postgres/orders", "rabbitmq"].map(|id| ComponentId(id.into())));
    let reconciliation = service("reconciliation").needs();
    let databases = ["postgres/orders", "postgres/catalog", "postgres/payments"];
    assert_eq!(reconciliation, databases.map(|id| ComponentId(id.into())));
    assert!(service("reviews").needs().is_empty());
}

#[test]
fn a_custom_service_gets_your_environment() {
    let own = "services: {reviews: {image: 'registry.example/reviews:1', port: 3000, route: /r, env: {COLOUR: blue}}}";
    let shop = shop_of(own);
    let deployment = object(&shop, "reviews", "Deployment", "demo-reviews").unwrap();
    assert_eq!(
        variables(&deployment),
        BTreeSet::from(["COLOUR", "SHOP_TLS"].map(str::to_owned))
    );
    assert!(deployment["spec"]["template"]["spec"]["containers"][0]["args"].is_null());
}

#[test]
fn a_custom_service_that_serves_tls_has_a_certificate_for_its_name() {
    let shop = shop_of("services: {reviews: {image: a, port: 3000, tls: true}}");
    let deployment = object(&shop, "reviews", "Deployment", "demo-reviews").unwrap();
    let pod = &deployment["spec"]["template"]["spec"];
    assert_eq!(pod["containers"][0]["ports"][0]["name"], "https");
    assert_eq!(pod["volumes"][1]["secret"]["secretName"], "demo-reviews-certificate");
    let holders = service("reviews").certificates(&shop);
    assert!(holders[0].hosts[0].starts_with("demo-reviews."));
}

#[test]
fn a_new_version_without_image_degrades_and_says_why() {
    let shop = shop();
    let wanted = shop
        .services
        .iter()
        .find(|service| service.name == "user")
        .unwrap()
        .replicas
        .min();
    let mut pods: Vec<_> = (0..wanted)
        .map(|index| pod("demo", "service", "user", &format!("demo-user-a{index}")))
        .collect();
    pods.push(without_image(pod("demo", "service", "user", "demo-user-b0")));
    let mut seen = empty_world();
    seen.pods = Seen::Known(pods);
    let health = service("user").health(&shop, &seen);
    assert_eq!(health.state, State::Degraded);
    assert!(
        health
            .message
            .contains("image registry.example/none:1 cannot be pulled"),
        "{}",
        health.message
    );
}

/// No pod is there to tell.
#[test]
fn a_pod_that_may_not_be_made_is_told() {
    let why = "pods \"demo-user-b0\" is forbidden: no ServiceAccount";
    let failure = json!({"type": "ReplicaFailure", "status": "True", "message": why});
    let labels = names::labels("demo", "service", "user");
    let deployment = json!({"metadata": {"name": "demo-user", "labels": labels}, "status": {"conditions": [failure]}});
    let mut seen = empty_world();
    seen.deployments = Seen::Known(vec![serde_json::from_value(deployment).unwrap()]);
    let health = service("user").health(&shop(), &seen);
    assert_eq!(health.state, State::Unavailable);
    assert_eq!(health.message, "demo-user: its pods are refused: no ServiceAccount");
}

#[test]
fn a_worker_that_is_down_degrades_its_service() {
    let shop = shop();
    let order = shop.services.iter().find(|service| service.name == "order").unwrap();
    let mut pods: Vec<_> = (0..order.replicas.min())
        .map(|index| pod("demo", "service", "order", &format!("demo-order-a{index}")))
        .collect();
    pods.push(without_image(pod(
        "demo",
        "service",
        "order-work",
        "demo-order-work-b0",
    )));
    let mut seen = empty_world();
    seen.pods = Seen::Known(pods);
    let health = service("order").health(&shop, &seen);
    assert_eq!(health.state, State::Degraded);
    assert!(health.message.contains("demo-order-work-b0"), "{}", health.message);
}

#[test]
fn a_rollout_hides_no_trouble() {
    let shop = shop();
    let order = shop.services.iter().find(|service| service.name == "order").unwrap();
    let pods = |label: &'static str, count| {
        (0..count).map(move |index| pod("demo", "service", label, &format!("demo-{label}-a{index}")))
    };
    let mut starting = pod("demo", "service", "order", "demo-order-b0");
    starting.status = None;
    for (reason, workers, told) in [
        ("ReplicaSetUpdated", order.worker_replicas.min(), "are replaced so far"),
        ("ReplicaSetUpdated", 0, "demo-order-work: 0 of"),
        (
            "ProgressDeadlineExceeded",
            order.worker_replicas.min(),
            "do not become ready",
        ),
    ] {
        let progress = json!({"type": "Progressing", "status": "Unknown", "reason": reason});
        let status = json!({"updatedReplicas": 1, "conditions": [progress]});
        let deployment = json!({"metadata": {"name": "demo-order"}, "status": status});
        let mut seen = empty_world();
        seen.deployments = Seen::Known(vec![serde_json::from_value(deployment).unwrap()]);
        let all = pods("order", order.replicas.min()).chain(pods("order-work", workers));
        seen.pods = Seen::Known(all.chain([starting.clone()]).collect());
        let health = service("order").health(&shop, &seen);
        assert!(
            health.state == State::Degraded && health.message.contains(told),
            "{health:?}"
        );
    }
}

#[test]
fn what_an_eviction_left_behind_degrades_nothing() {
    let shop = shop();
    let mut seen = empty_world();
    let user = shop.services.iter().find(|service| service.name == "user").unwrap();
    let running = |name: &str, label: &str| pod("demo", "service", label, name);
    let mut pods: Vec<_> = (0..user.replicas.min())
        .map(|index| running(&format!("demo-user-b{index}"), "user"))
        .collect();
    pods.extend((0..user.worker_replicas.min()).map(|index| running(&format!("demo-user-work-b{index}"), "user-work")));
    pods.push(evicted(running("demo-user-a0", "user"), "ReplicaSet"));
    seen.pods = Seen::Known(pods);
    let health = service("user").health(&shop, &seen);
    assert_eq!((health.state, health.message.as_str()), (State::Ready, ""));
}
