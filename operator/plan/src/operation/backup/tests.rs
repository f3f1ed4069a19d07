use super::*;
use crate::accepted::AcceptedSpec;
use crate::datastore;
use crate::fixtures::{datastores, deployment, empty_world, inputs, shop_of};
use crate::observed::Seen;
use crate::{component, decide};

const PLACE: &str = "bucket: copies, keySecretRef: {name: key}";
const STORE: &str = "store: {endpoint: 'https://s3.example.com', secretRef: {name: s3}}";

/// The reason of `Recoverable`, and whether a point is made, when `change` has its way with the report of `catalog`.
fn told(spec: &str, change: fn(&mut Report)) -> (String, bool) {
    let (shop, mut seen) = (
        ValidatedShop {
            has_sold: true,
            ..shop_of(spec)
        },
        empty_world(),
    );
    for shard in shards(&shop) {
        let mut report = Report {
            place: settings::place(&shop, &shop.spec.backup.as_ref().unwrap().repository),
            is_continuous: true,
            last_backup: Some(shop.now.to_string()),
            newest_point: Some(shop.now.strftime(POINT_NAME).to_string()),
            ..Report::default()
        };
        if shard.id.database == CATALOG {
            change(&mut report);
        }
        let mut view = component::postgres::View::healthy(&shard.scope(), 2, 0);
        view.backup = Some(report.into());
        datastores(&mut seen).insert(shard.scope(), Seen::Known(datastore::View::Postgres(view)));
    }
    let status = status(&shop, &seen, None, &[]).unwrap();
    assert_eq!(
        super::status(&shop, &empty_world(), Some(status.clone()), &[]).unwrap(),
        status,
        "unknown is not absent"
    );
    let (_, reason, _) = verdict(&shop, shop.spec.backup.as_ref().unwrap(), &status, &seen);
    let plan = crate::plan(&shop, &seen).unwrap();
    (reason.into(), plan.tasks.contains(&task(&shop)))
}

#[test]
fn a_shop_is_recoverable_with_a_fresh_point_and_both_store_and_key_elsewhere() {
    let spec = format!("backup: {{{PLACE}, {STORE}, keyIsKeptElsewhere: true}}");
    assert_eq!(told(&spec, |_| {}), ("PointArchived".into(), true));
    assert_eq!(
        told(&spec, |it| it.place.push_str("-former")),
        ("NoPointYet".into(), false)
    );
    assert_eq!(
        told(&spec, |it| it.newest_point = Some("20200101T000000Z".into())),
        ("PointTooOld".into(), true)
    );
    assert_eq!(
        told(&spec, |it| (it.problem, it.is_continuous) =
            (Some(("StoreFull".into(), "".into())), false)),
        ("StoreFull".into(), false)
    );
    let unexpired = told(&spec, |it| it.expiry_problem = Some("the store refuses".into()));
    assert_eq!(unexpired, ("ExpiryFailed".into(), true));
    assert_eq!(told(&spec.replace("true", "false"), |_| {}).0, "KeyOnlyInCluster");
    let own = format!(
        "{}\nstorage: {{buckets: [copies]}}",
        spec.replace(&format!("{STORE},"), "")
    );
    for inside in [own, spec.replace("example.com", "minio.svc:9000")] {
        assert_eq!(told(&inside, |_| {}).0, "StoreInCluster");
    }
}

#[test]
fn what_would_mix_or_lose_backups_is_refused() {
    let backup = format!("backup: {{{PLACE}, {STORE}}}");
    let restore = format!("restoreFrom: {{{PLACE}, {STORE}, point: 20270101T120000Z}}");
    for (before, now, refusal) in [
        ("{}", backup.clone(), None),
        (&restore, restore.replace("copies", "corrected"), None),
        ("{}", format!("backup: {{{PLACE}}}"), Some("spec.storage.buckets")),
        ("{}", backup.replace("https", "http"), Some("HTTPS")),
        (
            "{}",
            backup.replace("bucket", "fullSchedule: weekly, bucket"),
            Some("fullSchedule"),
        ),
        (&restore, format!("{restore}\n{backup}"), Some("must differ")),
        ("{}", restore.clone(), Some("when a shop is created")),
        (&restore, restore.replace("T12", "T13"), Some("when a shop is created")),
        (&restore, "{}".into(), Some("cannot be removed")),
    ] {
        let shop = deployment(&now);
        let accepted = AcceptedSpec {
            shop: shop.metadata.uid.clone().unwrap(),
            spec: deployment(before).spec,
            release: None,
            floors: Default::default(),
        };
        let seen = Observed {
            accepted_spec: Seen::Known(accepted),
            ..empty_world()
        };
        match (decide::validated(&shop, &inputs(), &seen).err(), refusal) {
            (Some(found), Some(words)) => assert!(found.to_string().contains(words), "{found}"),
            (found, _) => assert!(found.is_none() && refusal.is_none(), "{now}: {found:?}"),
        }
    }
}

#[test]
fn a_restore_does_not_begin_beside_the_queues_of_an_earlier_shop() {
    let shop = deployment(&format!("restoreFrom: {{{PLACE}, {STORE}, point: 20270101T120000Z}}"));
    for (component, is_valid) in [("rabbitmq", false), ("storage", true)] {
        let claims = serde_json::json!([{"metadata": {"name": "data", "labels": {names::COMPONENT: component}}}]);
        let seen = Observed {
            claims: Seen::Known(serde_json::from_value(claims).unwrap()),
            ..empty_world()
        };
        assert_eq!(decide::validated(&shop, &inputs(), &seen).is_ok(), is_valid);
    }
}

#[test]
fn what_a_rehearsal_has_found_outlasts_its_drill_but_not_the_path() {
    let spec = format!("backup: {{{PLACE}, {STORE}, keyIsKeptElsewhere: true}}");
    let (shop, seen) = (shop_of(&spec), empty_world());
    let mut before = status(&shop, &seen, None, &[]).unwrap();
    before.newest_point = Some(shop.now.strftime(POINT_NAME).to_string());
    let drill = serde_json::json!({"lastRun": {"rehearsal": {"url": before.url, "failure": "damaged"}}});
    let drills = [serde_json::from_value(drill).unwrap()];
    let found = status(&shop, &seen, status(&shop, &seen, Some(before), &drills), &[]).unwrap();
    assert_eq!(
        verdict(&shop, shop.spec.backup.as_ref().unwrap(), &found, &seen).1,
        "RehearsalFailed"
    );
    let moved = status(&shop_of(&spec.replace("copies", "others")), &seen, Some(found), &drills);
    assert_eq!(moved.unwrap().last_rehearsal, None);
}
