use super::*;
use serde_json::json;
use shop_plan::names::INSTANCE;

fn object(name: &str, version: &str) -> DynamicObject {
    serde_json::from_value(json!({
        "metadata": {
            "name": name, "namespace": "default", "uid": "u1", "resourceVersion": version,
            "labels": {"app.kubernetes.io/instance": "demo"},
            "managedFields": [{"manager": "someone"}],
        },
        "data": {"key": "value"},
    }))
    .expect("a config map")
}

fn demo() -> ShopKey {
    ShopKey {
        namespace: "default".into(),
        name: "demo".into(),
    }
}

#[test]
fn an_older_version_never_replaces_a_newer_one() {
    let cache = Cache::default();
    let kind = index_of("ConfigMap").expect("known");
    assert_eq!(cache.put(kind, &object("demo-map", "10")), [demo()]);
    assert_eq!(cache.put(kind, &object("demo-map", "9")), []);
    assert_eq!(cache.put(kind, &object("demo-map", "10")), []);
    assert_eq!(
        cache.entry(&demo(), kind, "demo-map").expect("kept").resource_version,
        "10"
    );
}

#[test]
fn how_far_a_patroni_is_wakes_nobody_but_its_role_does() {
    let cache = Cache::default();
    let kind = index_of("Pod").expect("known");
    let put = |version: &str, position: &str, role: &str| {
        let mut pod = object("demo-orders-0-0", version);
        pod.metadata.annotations = Some([("status".to_owned(), position.to_owned())].into());
        let labels = pod.metadata.labels.get_or_insert_default();
        labels.insert("role".into(), role.into());
        cache.put(kind, &pod)
    };
    assert_eq!(put("1", "100", "replica"), [demo()]);
    assert_eq!(put("2", "200", "replica"), []);
    assert_eq!(put("3", "200", "primary"), [demo()]);
    assert_eq!(put("5", "300", "primary"), []);
    assert_eq!(put("4", "200", "replica"), [], "it is older than the last heartbeat");
    assert_eq!(
        cache.remove(kind, &object("demo-orders-0-0", "6").metadata),
        Some(demo())
    );
    assert_eq!(put("7", "300", "primary"), [demo()]);
}

#[test]
fn a_late_response_to_a_write_does_not_bring_back_a_deleted_object() {
    let cache = Cache::default();
    let kind = index_of("StatefulSet").expect("known");
    let response = object("demo-redis", "10");
    cache.put(kind, &response);
    cache.remove(kind, &object("demo-redis", "11").metadata);
    cache.put_response(kind, &response);
    assert_eq!(cache.names(&demo(), kind), Vec::<String>::new());
    // A watch also reports a removal when an object loses its label, which the operator then restores.
    cache.put_response(kind, &object("demo-redis", "12"));
    assert_eq!(cache.names(&demo(), kind), ["demo-redis"]);
}

/// Of a StatefulSet that is replaced the successor is known before the watch tells the end.
#[test]
fn late_news_of_an_object_that_is_gone_leave_its_successor() {
    let cache = Cache::default();
    let kind = index_of("ConfigMap").expect("known");
    let old = object("demo-map", "1");
    let mut new = object("demo-map", "3");
    new.metadata.uid = Some("u2".into());
    cache.put(kind, &old);
    cache.put(kind, &new);
    assert_eq!(cache.put(kind, &object("demo-map", "2")), []);
    assert_eq!(cache.remove(kind, &old.metadata), None);
    assert_eq!(cache.entry(&demo(), kind, "demo-map").expect("kept").uid, "u2");
    assert_eq!(cache.remove(kind, &new.metadata), Some(demo()));
}

#[test]
fn managed_fields_are_not_kept_and_secrets_have_no_data() {
    let cache = Cache::default();
    let (map, secret) = (
        index_of("ConfigMap").expect("known"),
        index_of("Secret").expect("known"),
    );
    cache.put(map, &object("demo-map", "1"));
    cache.put(secret, &object("demo-secrets", "1"));
    let map = cache.entry(&demo(), map, "demo-map").expect("kept").value();
    assert_eq!(map["data"]["key"], "value");
    assert!(map["metadata"].get("managedFields").is_none());
    let secret = cache.entry(&demo(), secret, "demo-secrets").expect("kept").value();
    assert!(secret.get("data").is_none(), "{secret}");
}

#[test]
fn a_kind_is_unknown_until_listed_and_then_what_was_not_listed_is_gone() {
    let cache = Cache::default();
    let kind = index_of("ConfigMap").expect("known");
    cache.put(kind, &object("old", "1"));
    cache.put(kind, &object("new", "2"));
    assert!(matches!(
        cache.list::<serde_json::Value>(&demo(), "ConfigMap"),
        Seen::Unknown(_)
    ));
    let changed = cache.listed(
        kind,
        crate::cache::ALL_NAMESPACES,
        &HashSet::from([(demo(), "new".to_owned())]),
    );
    assert_eq!(changed, vec![demo()]);
    let left = cache.list::<serde_json::Value>(&demo(), "ConfigMap");
    assert_eq!(left.known().expect("listed").len(), 1);
}

#[test]
fn an_object_whose_label_was_changed_is_no_longer_the_old_shops() {
    let cache = Cache::default();
    let kind = index_of("ConfigMap").expect("known");
    cache.put(kind, &object("shared", "1"));
    let mut moved = object("shared", "2");
    let labels = moved.metadata.labels.get_or_insert_default();
    labels.insert(INSTANCE.into(), "other".into());
    let other = ShopKey {
        name: "other".into(),
        ..demo()
    };
    assert_eq!(cache.put(kind, &moved), [demo(), other.clone()]);
    assert!(cache.entry(&demo(), kind, "shared").is_none());
    assert!(cache.entry(&other, kind, "shared").is_some());
}

#[test]
fn shops_that_were_not_used_for_long_are_read_and_changed_like_the_others() {
    let (cache, kind) = (Cache::default(), index_of("ConfigMap").expect("known"));
    let shops = Vec::from_iter((0..3 * store::OPEN).map(|number| ShopKey {
        name: format!("{number:02}"),
        ..demo()
    }));
    let put = |shop: &ShopKey, name: &str, version| {
        let mut object = object(name, version);
        object.metadata.labels = Some([(INSTANCE.into(), shop.name.clone())].into());
        cache.put(kind, &object)
    };
    for (version, woken) in [("1", 1), ("3", 1), ("2", 0)] {
        assert!(shops.iter().all(|shop| put(shop, &shop.name, version).len() == woken));
    }
    assert_eq!(put(&shops[1], "00", "4"), shops[..2]);
    let listed = shops[3..].iter().map(|shop| (shop.clone(), shop.name.clone()));
    assert_eq!(
        cache.listed(kind, crate::cache::ALL_NAMESPACES, &listed.collect()),
        shops[1..3]
    );
    assert_eq!([2, 3].map(|index| cache.entries(&shops[index]).len()), [0, 1]);
    assert_eq!(
        cache.entry(&shops[4], kind, "04").expect("kept").value()["data"]["key"],
        "value"
    );
}

#[test]
fn a_status_wakes_a_shop_only_when_another_installation_takes_it() {
    let cache = Cache::default();
    let put = |version: &str, message: &str, manager: Option<&str>| {
        let shop = json!({
            "apiVersion": "shop-operator.io/v1alpha1", "kind": "ShopDeployment", "spec": {},
            "metadata": {"name": "demo", "namespace": "default", "uid": "u1", "resourceVersion": version},
            "status": {"message": message, "managedBy": manager},
        });
        cache.put_shop(serde_json::from_value(shop).expect("a shop"))
    };
    assert_eq!(put("1", "", None), Some(demo()));
    assert_eq!(put("2", "serving", None), None);
    assert_eq!(put("3", "serving", Some("blue/shop-operator")), Some(demo()));
}

#[test]
fn an_annotation_wakes_a_shop_although_an_answer_has_brought_it_first() {
    let cache = Cache::default();
    let shop = |version: &str, asked: &str| {
        let metadata = json!({"name": "demo", "namespace": "default", "resourceVersion": version, "annotations": {"rotate": asked}});
        serde_json::from_value(json!({"metadata": metadata})).expect("a shop")
    };
    cache.put_shop(shop("1", ""));
    cache.put_shop_if_known(&demo(), shop("3", "now"));
    assert_eq!(cache.put_shop(shop("2", "now")), Some(demo()));
    assert_eq!(cache.shop(&demo()).unwrap().metadata.resource_version.unwrap(), "3");
    assert_eq!(cache.put_shop(shop("3", "now")), None);
}

#[test]
fn peers_are_the_other_shops_that_stay_with_this_installation() {
    let cache = Cache::default();
    for (name, wanted, recorded, deleted) in [
        ("demo", None, "blue", None),
        ("peer", None, "blue", None),
        ("foreign", None, "green", None),
        ("leaving", Some("green"), "blue", None),
        ("deleted", None, "blue", Some("2027-01-01T00:00:00Z")),
    ] {
        let shop = json!({"metadata": {"name": name, "namespace": "default", "deletionTimestamp": deleted},
            "spec": {"managedBy": wanted}, "status": {"managedBy": recorded}});
        cache.put_shop(serde_json::from_value(shop).expect("a shop"));
    }
    assert_eq!(
        Vec::from_iter(cache.peers(&demo(), "blue").iter().map(|it| &it.name)),
        ["peer"]
    );
}

#[test]
fn the_list_of_one_namespace_says_nothing_about_another() {
    let (cache, kind) = (Cache::default(), index_of("ConfigMap").expect("known"));
    let map = serde_json::json!({"metadata": {"name": "map", "namespace": demo().namespace, "resourceVersion": "1",
        "labels": {shop_plan::names::INSTANCE: demo().name}}});
    cache.put(kind, &serde_json::from_value(map).expect("an object"));
    assert_eq!(cache.listed(kind, "other", &HashSet::new()), []);
    assert!(!cache.known(&demo(), kind) && cache.entry(&demo(), kind, "map").is_some());
    assert_eq!(cache.listed(kind, &demo().namespace, &HashSet::new()), [demo()]);
    assert!(cache.known(&demo(), kind) && cache.entry(&demo(), kind, "map").is_none());
}
