use super::*;
use crate::kinds::index_of;
use serde_json::json;
use std::collections::HashSet;

fn demo() -> ShopKey {
    ShopKey {
        namespace: "default".into(),
        name: "demo".into(),
    }
}

fn claim(component: &str, part: &str) -> DataObject {
    DataObject {
        kind: "PersistentVolumeClaim",
        name: format!("data-demo-{part}-0"),
        component: component.into(),
        part: part.into(),
    }
}

fn refused(lost: &[&str], data_objects: &[DataObject]) -> Option<String> {
    let lost: Vec<String> = lost.iter().map(|key| (*key).to_owned()).collect();
    refusal(&demo(), lost.iter(), data_objects)
}

#[test]
fn a_new_shop_and_a_new_key_lock_nothing() {
    assert_eq!(refused(&["postgres-superuser", "rabbitmq-admin"], &[]), None);
    let all = [
        claim("postgres", "orders-0"),
        claim("rabbitmq", "rabbitmq"),
        claim("redis", "redis"),
    ];
    assert_eq!(
        refused(&["webhook-secret", "redis-password", "erlang-cookie"], &all),
        None
    );
}

#[test]
fn a_database_is_opened_by_its_own_password_and_by_those_of_postgres() {
    let orders = [claim("postgres", "orders-1")];
    assert_eq!(refused(&["catalog-password", "rabbitmq-shop"], &orders), None);
    for lost in [
        "orders-password",
        "postgres-superuser",
        "postgres-replication",
        "postgres-rewind",
    ] {
        let words = refused(&[lost], &orders).expect("it would lock the orders");
        assert!(words.starts_with(&format!("key {lost} is missing")), "{words}");
        assert!(words.contains("PersistentVolumeClaim data-demo-orders-1-0:"), "{words}");
    }
    for lost in ["rabbitmq-admin", "rabbitmq-shop"] {
        assert!(refused(&[lost], &[claim("rabbitmq", "rabbitmq")]).is_some(), "{lost}");
    }
}

#[test]
fn the_refusal_names_only_what_is_locked() {
    let data_objects = [
        claim("postgres", "catalog-0"),
        claim("postgres", "orders-0"),
        claim("postgres", "orders-1"),
    ];
    let words = refused(&["orders-password", "webhook-secret"], &data_objects).expect("locked");
    assert_eq!(
        words,
        "key orders-password is missing, and only the old passwords can access the data of PersistentVolumeClaim \
         data-demo-orders-0-0 and 1 more: restore them from a backup, or delete the data permanently: kubectl \
         delete statefulset,pvc -n default -l 'app.kubernetes.io/managed-by=shop-operator,\
         app.kubernetes.io/instance=demo,app.kubernetes.io/name in (orders-0,orders-1)'"
    );
}

#[test]
fn what_was_not_listed_yet_may_hold_data() {
    let cache = Cache::default();
    assert!(data_objects(&cache, &demo()).is_err());
    let claims = index_of("PersistentVolumeClaim").expect("in the table");
    let object = serde_json::from_value(json!({"metadata": {
        "name": "data-demo-orders-0-0", "namespace": "default", "uid": "u", "resourceVersion": "1",
        "labels": names::labels("demo", "postgres", "orders-0"),
    }}))
    .expect("a claim");
    cache.put(claims, &object);
    cache.listed(
        claims,
        crate::cache::ALL_NAMESPACES,
        &HashSet::from([(demo(), "data-demo-orders-0-0".to_owned())]),
    );
    assert!(
        data_objects(&cache, &demo()).is_err(),
        "StatefulSets are not listed yet"
    );
    cache.listed(
        index_of("StatefulSet").expect("in the table"),
        crate::cache::ALL_NAMESPACES,
        &HashSet::new(),
    );
    assert_eq!(data_objects(&cache, &demo()), Ok(vec![claim("postgres", "orders-0")]));
}
