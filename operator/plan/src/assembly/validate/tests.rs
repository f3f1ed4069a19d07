use super::*;
use crate::component::postgres::shards::even_map;
use crate::fixtures::{deployment, empty_world, inputs, shop, shop_of, tiny_shop};
use crate::observed::{Observed, Seen};
use crate::shop::Bytes;
use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use serde_json::json;

fn problems(spec: &str) -> Vec<String> {
    let problems = validate(&deployment(spec), &inputs(), &ImmutableShape::default()).expect_err("the spec is wrong");
    problems.iter().map(Problem::to_string).collect()
}

#[test]
fn the_small_shop_is_the_default() {
    let shop = shop();
    let databases: Vec<_> = shop
        .datastores
        .databases
        .iter()
        .map(|d| (d.name.as_str(), d.shards, d.replicas, d.synchronous))
        .collect();
    assert_eq!(
        databases,
        [
            ("catalog", 1, 1, true),
            ("orders", 2, 1, true),
            ("payments", 1, 1, true)
        ]
    );
    assert_eq!(
        (
            shop.datastores.redis.shards,
            shop.datastores.redis.replicas,
            shop.datastores.rabbitmq.nodes,
            shop.gateway.replicas.min()
        ),
        (3, 1, 3, 2)
    );
    let pods = |service: &crate::shop::Service| {
        (
            service.name.clone(),
            service.replicas.min(),
            service.worker_replicas.min(),
        )
    };
    let pods: Vec<_> = shop.services.iter().map(pods).collect();
    let wanted = [
        ("user", 2, 1),
        ("product", 2, 1),
        ("order", 2, 2),
        ("inventory", 2, 2),
        ("payment", 1, 2),
        ("recommendation", 1, 1),
        ("reconciliation", 1, 1),
    ];
    assert_eq!(pods, wanted.map(|(name, api, worker)| (name.to_owned(), api, worker)));
}

#[test]
fn the_tiny_shop_has_one_of_everything() {
    let shop = tiny_shop();
    assert!(
        shop.datastores
            .databases
            .iter()
            .all(|database| (database.shards, database.replicas) == (1, 0))
    );
    assert_eq!(
        (
            shop.datastores.redis.shards,
            shop.datastores.redis.replicas,
            shop.datastores.rabbitmq.nodes,
            shop.gateway.replicas.min()
        ),
        (1, 0, 1, 1)
    );
}

#[test]
fn everything_wrong_is_said_at_once_with_field_value_and_rule() {
    let spec = "
        postgres: {orders: {shards: 2000, resources: {limits: {memory: lots}}}, payments: {parameters: {port: '1'}}}
        redis: {shards: 2}
        rabbitmq: {nodes: 4}
        gateway: {nodePort: 30080}
        email: {host: 'smtp example', port: 0, tls: none, from: nobody, secretRef: {name: mail}}
        services:
          user: {port: 9000, tls: false}
          operator: {image: a, port: 8080, tls: true}
          order: {replicas: 2, autoscaling: {minReplicas: 5, maxReplicas: 3}}
          reviews: {route: /api/v1/users/1, env: {SHOP_NAME: mine}}
          inside: {image: a, port: 8080, route: /internal/v1/reservations}
          orders-0: {image: a, port: 80}";
    insta::assert_snapshot!(problems(spec).join("\n"));
}

#[test]
fn an_audience_of_nobody_is_refused() {
    let wanted = "spec.audience.dailyActiveUsers: Invalid value: 0: must be at least 1";
    assert_eq!(problems("audience: {dailyActiveUsers: 0}"), [wanted]);
}

/// Each would be refused by the API server, when a part of the shop has been applied.
#[test]
fn what_no_pod_can_have_is_refused_before_anything_is_applied() {
    let affinity = |terms: &str| {
        format!(
            "affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {{nodeSelectorTerms: {terms}}}}}}}"
        )
    };
    let wrong = [
        ("labels", "labels: {app.kubernetes.io/instance: mine}".to_owned()),
        ("labels", "labels: {role: primary}".into()),
        ("labels.team", "labels: {team: 'a b'}".into()),
        ("annotations", "annotations: {shop-operator.io/template: x}".into()),
        ("nodeSelector", "nodeSelector: {'disk/': ssd}".into()),
        ("tolerations[0]", "tolerations: [{value: shop}]".into()),
        (
            "tolerations[1]",
            "tolerations: [{operator: Exists}, {key: a, effect: Never}]".into(),
        ),
        ("affinity.nodeAffinity", affinity("[]")),
        (
            "affinity.nodeAffinity",
            affinity("[{matchExpressions: [{key: zone, operator: In}]}]"),
        ),
    ];
    for (field, pods) in wrong {
        for section in ["", "redis.", "services.order."] {
            let path: Vec<&str> = section.split_terminator('.').collect();
            let opened: String = path.iter().map(|part| format!("{part}: {{")).collect();
            let found = problems(&format!("{{{opened}pods: {{{pods}}}{}}}", "}".repeat(path.len())));
            let wanted = format!("spec.{section}pods.{field}: Invalid value: ");
            assert!(found.len() == 1 && found[0].starts_with(&wanted), "{pods}: {found:?}");
        }
    }
}

#[test]
fn every_size_fits_its_own_connection_budget() {
    for users in ["10k", "100k", "1M", "10M", "100M"] {
        let spec = format!("audience: {{dailyActiveUsers: {users}}}");
        let result = validate(&deployment(&spec), &inputs(), &ImmutableShape::default());
        assert!(result.is_ok(), "{users}: {:?}", result.err());
    }
}

#[test]
fn an_overdrawn_connection_budget_is_refused_with_the_way_out() {
    let found = problems("services: {order: {autoscaling: {minReplicas: 2, maxReplicas: 1000}}}");
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(
        found[0].contains("lower replicas or autoscaling.maxReplicas"),
        "{found:?}"
    );
}

/// What cannot be changed: shards of `orders` and of the cache, nodes of the broker.
fn fixed(shop: &ValidatedShop) -> (u16, u16, u16) {
    let datastores = &shop.datastores;
    (shop.orders().shards, datastores.redis.shards, datastores.rabbitmq.nodes)
}

/// The validated shop of a spec, made over what there is.
fn over(spec: &str, seen: &Observed) -> Result<ValidatedShop, Vec<Problem>> {
    let shape = ImmutableShape::of(seen).expect("it is known");
    validate(&deployment(spec), &inputs(), &shape)
}

fn stateful_set(name: &str, annotation: &str, value: u16) -> StatefulSet {
    let claim = json!({"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "5Gi"}}}});
    let set = json!({
        "metadata": {"name": name, "annotations": {annotation: value.to_string()}},
        "spec": {"serviceName": "s", "selector": {}, "template": {}, "volumeClaimTemplates": [claim]},
    });
    serde_json::from_value(set).expect("a set")
}

/// A shop with two shards of `orders`, three of the cache and three nodes of the broker.
fn existing() -> Observed {
    let sets = [
        stateful_set("demo-orders-0", names::REPLICAS_ANNOTATION, 2),
        stateful_set("demo-orders-1", names::REPLICAS_ANNOTATION, 2),
        stateful_set("demo-redis", names::SHARDS_ANNOTATION, 3),
        stateful_set("demo-rabbitmq", names::REPLICAS_ANNOTATION, 3),
    ];
    Observed {
        stateful_sets: Seen::Known(sets.into()),
        ..empty_world()
    }
}

#[test]
fn a_larger_audience_never_moves_what_is_fixed() {
    let shop = over("audience: {dailyActiveUsers: 10M}", &existing()).expect("it is valid");
    assert_eq!(fixed(&shop), (2, 3, 3));
    assert_eq!(shop.orders().storage.size, Bytes(5 << 30));
    assert_eq!(shop.orders().replicas, 2);
}

#[test]
fn cache_and_broker_are_resized_but_a_cluster_stays_one() {
    let shop = over("{redis: {shards: 4}, rabbitmq: {nodes: 1}}", &existing()).expect("it is valid");
    assert_eq!((shop.datastores.redis.shards, shop.datastores.rabbitmq.nodes), (4, 1));
    let found = over("redis: {shards: 1}", &existing()).expect_err("it is a cluster");
    assert!(found[0].to_string().contains("cannot change between"), "{}", found[0]);
}

#[test]
fn a_long_name_is_refused() {
    let mut shop = deployment("{}");
    shop.metadata.name = Some("a".repeat(31));
    let found = validate(&shop, &inputs(), &ImmutableShape::default()).expect_err("the name is too long");
    assert_eq!(found[0].field, "metadata.name");
}

fn claim(name: &str, size: &str) -> PersistentVolumeClaim {
    let claim = json!({"metadata": {"name": name}, "spec": {
        "storageClassName": "fast", "resources": {"requests": {"storage": size}},
    }});
    serde_json::from_value(claim).expect("a claim")
}

/// What is left when StatefulSets are lost: the volumes, which nothing but their owner takes away.
fn claims(claims: &[PersistentVolumeClaim]) -> Observed {
    Observed {
        claims: Seen::Known(claims.to_vec()),
        ..empty_world()
    }
}

#[test]
fn a_lost_stateful_set_moves_no_customer() {
    let seen = Observed {
        stateful_sets: Seen::Known(vec![stateful_set("demo-orders-0", names::REPLICAS_ANNOTATION, 1)]),
        ..claims(&[
            claim("data-demo-orders-0-0", "1Gi"),
            claim("data-demo-orders-1-0", "1Gi"),
        ])
    };
    let shop = over("audience: {dailyActiveUsers: 10M}", &seen).expect("it is valid");
    assert_eq!(shop.orders().shards, 2);
}

#[test]
fn claims_of_an_earlier_shop_do_not_reshape_the_one_that_runs() {
    let seen = Observed {
        stateful_sets: Seen::Known(vec![stateful_set("demo-rabbitmq", names::REPLICAS_ANNOTATION, 3)]),
        shard_map: Seen::Known(even_map(&shop_of("postgres: {orders: {shards: 2}}"))),
        ..claims(&[
            claim("data-demo-orders-3-0", "1Gi"),
            claim("data-demo-rabbitmq-4", "1Gi"),
        ])
    };
    let shop = over("{}", &seen).expect("it is valid");
    assert_eq!((shop.orders().shards, shop.datastores.rabbitmq.nodes), (2, 3));
}

#[test]
fn the_published_map_tells_the_shards_of_a_shop_whose_creation_stopped_half_way() {
    let seen = Observed {
        shard_map: Seen::Known(even_map(&shop_of("postgres: {orders: {shards: 3}}"))),
        ..claims(&[claim("data-demo-orders-0-0", "1Gi")])
    };
    assert_eq!(over("{}", &seen).expect("it is valid").orders().shards, 3);
}

#[test]
fn a_shop_made_again_over_its_volumes_gets_its_old_shape() {
    let mut redis = claim("data-demo-redis-0", "2Gi");
    redis.metadata.annotations = Some([(names::SHARDS_ANNOTATION.to_owned(), "6".to_owned())].into());
    let seen = claims(&[
        claim("data-demo-orders-1-0", "3Gi"),
        claim("data-demo-orders-0-0", "3Gi"),
        claim("data-demo-orders-0-1", "4Gi"),
        redis,
        // The last of three was not made yet when its set was lost.
        claim("data-demo-rabbitmq-1", "1Gi"),
        claim("data-demo-rabbitmq-0", "1Gi"),
        claim("somebody-elses", "1Gi"),
    ]);
    let shop = over("audience: {dailyActiveUsers: 10k}", &seen).expect("it is valid");
    assert_eq!(fixed(&shop), (2, 6, 3));
    assert_eq!(shop.orders().storage.size, Bytes(3 << 30));
    let other = "postgres: {orders: {storage: {className: slow}}}";
    let found = over(other, &seen).expect_err("the volumes are of another class");
    assert!(found[0].to_string().contains("it is fast"), "{}", found[0]);
}

#[test]
fn while_the_volumes_are_not_known_nothing_is_decided() {
    let seen = Observed {
        claims: Seen::Unknown("the first list is not complete".into()),
        ..empty_world()
    };
    let why = ImmutableShape::of(&seen).expect_err("it could be the wrong shape");
    assert!(why.contains("the first list is not complete"), "{why}");
}

#[test]
fn a_volume_its_owner_has_grown_does_not_contradict_the_spec() {
    let seen = claims(&[claim("data-demo-orders-0-0", "9Gi")]);
    let sized = |size: &str| {
        let spec = format!("postgres: {{orders: {{storage: {{size: {size}}}}}}}");
        over(&spec, &seen)
    };
    assert_eq!(
        sized("5Gi").expect("the volume holds that").orders().storage.size,
        Bytes(5 << 30)
    );
    let larger = sized("20Gi").expect("the volume can grow");
    assert_eq!(larger.orders().storage.size, Bytes(20 << 30));
}

#[test]
fn a_volume_grows_and_shrinks_only_by_a_move() {
    let of = |size: &str| {
        over(
            &format!("postgres: {{orders: {{storage: {{size: {size}}}}}}}"),
            &existing(),
        )
    };
    assert_eq!(of("6Gi").expect("it grows").orders().storage.size, Bytes(6 << 30));
    let lowered = of("4Gi").expect("it moves");
    assert_eq!(
        Vec::from_iter(lowered.orders().sides().map(|it| it.storage.size.0 >> 30)),
        [5, 4]
    );
}

#[test]
fn a_fixed_field_that_is_taken_out_again_goes_on_with_what_there_is() {
    let of = |spec: &str| over(spec, &existing());
    assert!(of("redis: {shards: 1}").is_err());
    assert_eq!(
        fixed(&of("audience: {dailyActiveUsers: 10M}").expect("nothing contradicts")),
        (2, 3, 3)
    );
}

#[test]
fn a_parameter_is_known_by_one_spelling_only() {
    let of = |name: &str| format!("postgres: {{orders: {{parameters: {{{name}: x}}}}}}");
    let refused = [
        "Synchronous_Commit",
        "\"work mem\"",
        "\"\"",
        "9lives",
        "superuser_reserved_connections",
        "fsync",
    ];
    for name in refused {
        let found = problems(&of(name));
        assert!(
            found[0].starts_with("spec.postgres.orders.parameters: Invalid value: "),
            "{found:?}"
        );
    }
    for name in ["application_name", "pg_stat_statements.max", "_mine.level2"] {
        let result = validate(&deployment(&of(name)), &inputs(), &ImmutableShape::default());
        assert!(result.is_ok(), "{name}: {:?}", result.err());
    }
}

#[test]
fn parameters_with_which_postgres_would_not_start_in_its_pod_are_refused() {
    let of = |parameters: &str| {
        format!(
            "postgres: {{image: own, orders: {{resources: {{limits: {{memory: 1Gi}}}}, parameters: {parameters}}}}}"
        )
    };
    for (parameters, way_out) in [
        ("{shared_buffers: 769MB}", "raise resources.limits.memory"),
        ("{shared_buffers: '131072'}", "which is 1Gi"),
        ("{huge_pages: 'on'}", "try or off"),
        ("{timezone: Europe/Berlinn}", "allowed are application_name"),
        ("{search_path: foo}", "allowed are application_name"),
        ("{max_locks_per_transaction: '1000000'}", "which is 1Gi"),
        ("{min_wal_size: 16MB}", "at least 32MB"),
        ("{max_stack_depth: 16MB}", "at most 7MB"),
        ("{wal_buffers: 700MB}", "more than a tenth"),
        ("{max_worker_processes: '262143'}", "at most 256"),
        ("{wrok_mem: 8MB}", "did you mean work_mem?"),
    ] {
        let found = problems(&of(parameters));
        assert!(found[0].contains(way_out), "{found:?}");
    }
    let fits = deployment(&of(
        "{shared_buffers: 768MB, huge_pages: try, max_locks_per_transaction: '256'}",
    ));
    assert_eq!(validate(&fits, &inputs(), &ImmutableShape::default()).err(), None);
}

#[test]
fn a_memory_limit_without_its_unit_is_refused() {
    let found = problems("redis: {resources: {limits: {memory: '128'}}}");
    assert!(found[0].ends_with("a number without a unit means bytes"), "{found:?}");
}

#[test]
fn a_failover_policy_that_cannot_hold_is_refused_with_the_reason() {
    let told = problems("policies: {failover: {detectionTime: 100ms, coolDown: 2h}}");
    assert!(
        told[0].contains("detectionTime") && told[0].contains("round trip"),
        "{told:?}"
    );
    assert!(told[1].contains("coolDown: Invalid value: 2h"), "{told:?}");
    let told = problems("{policies: {failover: {enabled: true}}, postgres: {orders: {synchronous: false}}}");
    assert!(
        told.len() == 1 && told[0].contains("synchronous standby of orders"),
        "{told:?}"
    );
}

#[test]
fn only_a_database_with_a_synchronous_standby_has_a_failover_policy() {
    let having = |spec| {
        let databases = shop_of(spec).datastores.databases;
        Vec::from_iter(databases.iter().map(|database| database.failover.is_some()))
    };
    assert_eq!(having("postgres: {orders: {synchronous: false}}"), [true, false, true]);
    assert_eq!(having("policies: {failover: {enabled: false}}"), [false; 3]);
}

#[test]
fn what_would_open_the_gateway_or_break_it_is_refused() {
    let spec = "
        gateway:
          aliases: [www.example.com]
          externalTrafficPolicy: Local
          cors: {allowOrigins: ['*'], allowCredentials: true}
          clientAddress: {trustedProxies: [10.0.0.0/8, 10.0.0.1, '::/0']}
          limits: {maxRequestBody: 1Gi, requestReceivedTimeout: 0s, idleTimeout: soon}";
    insta::assert_snapshot!(problems(spec).join("\n"));
}

#[test]
fn policies_that_contradict_each_other_or_the_shop_are_refused() {
    let spec = "
        policies:
          rateLimit: {loginsPerMinute: 0, exempt: [0.0.0.0/0]}
          services:
            orders: {}
            product: {timeout: 1s, retry: {perTryTimeout: 1s, backoff: 0s}, outlierDetection: {panicThreshold: 101}}";
    insta::assert_snapshot!(problems(spec).join("\n"));
}

#[test]
fn a_rule_that_protects_nothing_or_locks_everybody_out_is_refused() {
    let rules = "[{path: /products}, {path: /api}, {path: /api/v1, methods: [GET]}, {path: /api/v1/products/1}, {path: /api/v1/cartoons}]";
    let found = problems(&format!("gateway: {{authorization: {rules}}}"));
    let [first, second, last] = &found[..] else {
        panic!("{found:?}")
    };
    assert!(
        first.contains("[0].path") && last.contains("[4].path") && second.contains("[1].path"),
        "{found:?}"
    );
}

#[test]
fn a_rule_that_keeps_customers_from_buying_is_refused() {
    let rules = "[{path: /api/v1/products, roles: [merchant], methods: [POST]}, \
        {path: /api/v1/products, roles: [customer]}, {path: /api/v1/products, roles: [merchant]}]";
    let found = problems(&format!("gateway: {{authorization: {rules}}}"));
    assert!(
        matches!(&found[..], [one] if one.contains("[2].path") && one.contains("GET /api/v1/products")),
        "{found:?}"
    );
    for path in ["users", "payments", "cart/lines", "categories"] {
        let rule = format!("{{path: /api/v1/{path}, roles: [support]}}");
        assert_eq!(problems(&format!("gateway: {{authorization: [{rule}]}}")).len(), 1);
    }
}
