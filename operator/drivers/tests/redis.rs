//! The Redis driver against real servers: forms, heals after lost volumes and new addresses, fails over.
//!
//! They mostly wait for elections. Not all at once: those depend on how promptly each cluster's processes are scheduled.

// Test code may stop at the first surprise; clippy counts only the tests themselves as such, not what they call.
#![allow(clippy::unwrap_used)]

use shop_drivers::redis::{Auth, Member, RedisError, Server, Shape, View, ensure, failover, read};
use shop_drivers::{Class, Report};
use shop_kit_testbed::{Redis, RedisCluster};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;

const SHAPE: Shape = Shape {
    shards: 3,
    replicas: 1,
    spare: 0,
};
const SINGLE: Shape = Shape {
    shards: 1,
    replicas: 0,
    spare: 0,
};
static FEW_AT_A_TIME: Semaphore = Semaphore::const_new(3);

/// Six servers on three machines, as pods of a StatefulSet are spread.
fn members(cluster: &RedisCluster) -> Vec<Server> {
    let ips = cluster.ips().into_iter().enumerate();
    ips.map(|(i, ip)| Server {
        pod: format!("redis-{i}"),
        ip,
        port: cluster.port(),
        node: format!("node{}", i % 3),
    })
    .collect()
}

fn auth(cluster: &RedisCluster) -> Auth {
    Auth {
        tls: None,
        user: cluster.user().to_owned(),
        password: cluster.password().to_owned(),
    }
}

/// Reconciles as the operator does, until nothing is missing.
async fn settle(members: &[Server], auth: &Auth) -> View {
    settle_as(SHAPE, members, auth).await
}

async fn settle_as(shape: Shape, members: &[Server], auth: &Auth) -> View {
    let end = Instant::now() + Duration::from_secs(180);
    loop {
        let report = ensure(members, shape, auth).await;
        let view = read(members, shape, auth).await;
        match (&report, view) {
            (Ok(Report { waiting: None, .. }), Ok(view)) if view.serving && view.problems.is_empty() => return view,
            (report, view) => assert!(Instant::now() < end, "not healthy after 180 s: {report:?}, {view:?}"),
        }
    }
}

fn assert_pairs_apart(view: &View, members: &[Server]) {
    let machine = |id: &str| {
        let node = view.members.iter().find(|node| node.id == id).unwrap();
        members
            .iter()
            .find(|member| Some(&member.pod) == node.pod.as_ref())
            .unwrap()
            .node
            .clone()
    };
    let replicas: Vec<_> = view.members.iter().filter(|node| !node.primary).collect();
    assert_eq!((view.members.len(), replicas.len()), (6, 3), "{view:?}");
    let primaries: BTreeSet<_> = replicas.iter().filter_map(|node| node.primary_id.as_ref()).collect();
    assert_eq!(primaries.len(), 3, "each primary has its replica: {view:?}");
    for replica in replicas {
        let primary = replica.primary_id.as_ref().unwrap();
        assert_ne!(
            machine(&replica.id),
            machine(primary),
            "a pair on one machine: {view:?}"
        );
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn forms_a_cluster_with_pairs_apart_and_then_does_nothing() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let cluster = RedisCluster::start(6).await.unwrap();
    let (members, auth) = (members(&cluster), auth(&cluster));
    let before = read(&members, SHAPE, &auth).await.unwrap();
    assert!(
        !before.serving && before.slots_assigned == 0 && !before.problems.is_empty(),
        "{before:?}"
    );
    let view = settle(&members, &auth).await;
    assert_eq!(view.slots_assigned, 16_384);
    assert_pairs_apart(&view, &members);
    assert_eq!(ensure(&members, SHAPE, &auth).await.unwrap(), Report::default());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn waits_without_logging_in_again_and_again() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let cluster = RedisCluster::start(6).await.unwrap();
    let (members, auth) = (members(&cluster), auth(&cluster));
    let view = settle(&members, &auth).await;
    let replica = view.members.iter().find(|node| !node.primary).unwrap().pod.clone();
    let replica = members.iter().find(|one| Some(&one.pod) == replica.as_ref()).unwrap();
    let url = format!(
        "redis://{}:{}@{}:{}/",
        auth.user, auth.password, replica.ip, replica.port
    );
    let mut admin = redis::Client::open(url).unwrap().get_connection().unwrap();
    let mut cut_off = redis::pipe();
    cut_off.cmd("CONFIG").arg(&["SET", "masterauth", "wrong"]);
    cut_off.cmd("CLIENT").arg(&["KILL", "TYPE", "master"]);
    cut_off.exec(&mut admin).unwrap();
    let mut logins = || {
        let info: redis::InfoDict = redis::cmd("INFO").arg("stats").query(&mut admin).unwrap();
        info.get::<u32>("total_connections_received").unwrap()
    };
    let before = logins();
    let waiting = tokio::time::timeout(Duration::from_secs(2), ensure(&members, SHAPE, &auth)).await;
    assert!(waiting.is_err(), "{waiting:?}");
    assert!(logins() - before <= 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn forms_nothing_while_a_server_is_missing() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let mut cluster = RedisCluster::start(6).await.unwrap();
    cluster.remove(4);
    let (all, auth) = (members(&cluster), auth(&cluster));
    let report = ensure(&all, SHAPE, &auth).await.unwrap();
    assert!(!report.changed && report.waiting.is_some(), "{report:?}");
    let report = ensure(&all[..4], SHAPE, &auth).await.unwrap();
    assert!(!report.changed && report.waiting.is_some(), "{report:?}");
    cluster.replace(4).await.unwrap();
    settle(&members(&cluster), &auth).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn heals_after_a_restart_that_changes_every_address() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let mut cluster = RedisCluster::start(6).await.unwrap();
    let auth = auth(&cluster);
    let before = settle(&members(&cluster), &auth).await;
    cluster.restart_elsewhere().await.unwrap();
    let after = settle(&members(&cluster), &auth).await;
    let ids = |view: &View| view.members.iter().map(|node| node.id.clone()).collect::<BTreeSet<_>>();
    assert_eq!(ids(&before), ids(&after));
    assert_pairs_apart(&after, &members(&cluster));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn takes_in_a_replaced_replica_and_a_replaced_primary() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let mut cluster = RedisCluster::start(6).await.unwrap();
    let auth = auth(&cluster);
    let mut view = settle(&members(&cluster), &auth).await;
    for primary in [false, true] {
        let lost = view
            .members
            .iter()
            .find(|node| node.primary == primary)
            .unwrap()
            .clone();
        let index = members(&cluster)
            .iter()
            .position(|member| Some(&member.pod) == lost.pod.as_ref())
            .unwrap();
        cluster.replace(index).await.unwrap();
        view = settle(&members(&cluster), &auth).await;
        assert!(
            view.members.iter().all(|node| node.id != lost.id),
            "the lost one is forgotten: {view:?}"
        );
        assert_pairs_apart(&view, &members(&cluster));
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn survives_the_loss_of_most_primaries() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let mut cluster = RedisCluster::start(6).await.unwrap();
    let auth = auth(&cluster);
    let view = settle(&members(&cluster), &auth).await;
    let names: Vec<_> = view
        .members
        .iter()
        .filter(|node| node.primary)
        .filter_map(|node| node.pod.clone())
        .collect();
    for name in &names[..2] {
        let index = members(&cluster).iter().position(|member| member.pod == *name).unwrap();
        cluster.replace(index).await.unwrap();
    }
    let view = settle(&members(&cluster), &auth).await;
    assert_eq!(view.slots_assigned, 16_384);
    assert_eq!(view.members.len(), 6, "{view:?}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn fails_over_to_its_replica() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let cluster = RedisCluster::start(6).await.unwrap();
    let (members, auth) = (members(&cluster), auth(&cluster));
    let view = settle(&members, &auth).await;
    let replica = view.members.iter().find(|node| !node.primary).unwrap();
    let member = |id: &str| {
        let node = view.members.iter().find(|node| node.id == id).unwrap();
        members
            .iter()
            .find(|member| Some(&member.pod) == node.pod.as_ref())
            .unwrap()
    };
    let (old, new) = (member(replica.primary_id.as_ref().unwrap()), member(&replica.id));
    failover(old, new, &auth).await.unwrap();
    failover(old, new, &auth).await.unwrap();
    let after = settle(&members, &auth).await;
    assert!(
        after
            .members
            .iter()
            .any(|node| node.id == replica.id && node.primary && node.slots > 0),
        "{after:?}"
    );
    let other = after
        .members
        .iter()
        .find(|node| !node.primary && node.id != member_id(&after, old));
    let other = members
        .iter()
        .find(|member| Some(&member.pod) == other.unwrap().pod.as_ref());
    assert!(failover(old, other.unwrap(), &auth).await.is_err(), "it is no primary");
}

fn member_id(view: &View, member: &Server) -> String {
    let is_it = |node: &&Member| node.pod.as_ref() == Some(&member.pod);
    view.members.iter().find(is_it).unwrap().id.clone()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn fails_over_to_a_replica_of_another() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let cluster = RedisCluster::start(6).await.unwrap();
    let (members, auth) = (members(&cluster), auth(&cluster));
    let view = settle(&members, &auth).await;
    let primary = view.members.iter().find(|node| node.primary).unwrap();
    let stray = |node: &&Member| !node.primary && node.primary_id.as_ref() != Some(&primary.id);
    let stray = view.members.iter().find(stray).unwrap();
    let member = |pod: &Option<String>| members.iter().find(|member| Some(&member.pod) == pod.as_ref()).unwrap();
    failover(member(&primary.pod), member(&stray.pod), &auth).await.unwrap();
    let after = settle(&members, &auth).await;
    let successor = after.members.iter().find(|node| node.id == stray.id).unwrap();
    assert_eq!((successor.primary, successor.slots), (true, primary.slots), "{after:?}");
    assert_eq!(after.slots_assigned, 16_384);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_single_server_answers_or_is_named() {
    let server = Redis::shared().await.unwrap();
    let member = Server {
        pod: "redis-0".into(),
        ip: server.host(),
        port: server.port(),
        node: "node0".into(),
    };
    let auth = Auth {
        tls: None,
        user: server.user().into(),
        password: server.password().into(),
    };
    assert!(
        read(std::slice::from_ref(&member), SINGLE, &auth)
            .await
            .unwrap()
            .serving
    );
    assert_eq!(
        ensure(std::slice::from_ref(&member), SINGLE, &auth).await.unwrap(),
        Report::default()
    );
    let wrong = Auth {
        password: "wrong".into(),
        ..auth.clone()
    };
    let error = ensure(std::slice::from_ref(&member), SINGLE, &wrong).await.unwrap_err();
    assert!(
        matches!(error, RedisError::LoginRefused { .. }) && error.class() == Class::Fatal,
        "{error}"
    );
    let nobody = Server {
        port: 1,
        ..member.clone()
    };
    let error = ensure(&[nobody], SINGLE, &auth).await.unwrap_err();
    assert!(
        error.class() == Class::Transient && error.to_string().contains("redis-0"),
        "{error}"
    );
    let error = ensure(&[member], Shape { shards: 2, ..SHAPE }, &auth)
        .await
        .unwrap_err();
    assert_eq!(error.class(), Class::Invalid, "{error}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn gains_a_shard_and_parts_with_it() {
    let _turn = FEW_AT_A_TIME.acquire().await.unwrap();
    let mut cluster = RedisCluster::start(4).await.unwrap();
    let (all, auth) = (members(&cluster), auth(&cluster));
    let shape = |shards, spare| Shape {
        shards,
        replicas: 0,
        spare,
    };
    settle_as(shape(3, 0), &all[..3], &auth).await;
    let view = settle_as(shape(4, 0), &all, &auth).await;
    assert!(view.members.iter().all(|node| node.slots == 4096), "{view:?}");
    let Server { ip, port, .. } = &all[3];
    let url = format!("redis://{}:{}@{ip}:{port}/", auth.user, auth.password);
    let mut last = redis::Client::open(url).unwrap().get_connection().unwrap();
    let taken = (0..200).filter(|key| redis::cmd("SET").arg(*key).arg(1).exec(&mut last).is_ok());
    assert!(taken.count() > 0);
    assert_eq!(settle_as(shape(3, 1), &all, &auth).await.shards(), 3);
    assert_eq!(redis::cmd("DBSIZE").query::<u64>(&mut last).unwrap(), 0);
    cluster.remove(3);
    assert!(settle_as(shape(3, 0), &all[..3], &auth).await.is_whole(3));
}
