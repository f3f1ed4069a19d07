use super::*;
use crate::{Alarm, Woken};

const JOB: Job = Job::new("test");
const DEADLINE: Duration = Duration::from_secs(30);

/// Workers on the loopback interface, and a process that is not a worker.
async fn service(count: usize) -> (Vec<Workers>, Workers) {
    let sockets = Vec::from_iter((0..count).map(|_| UdpSocket::bind("127.0.0.1:0").unwrap()));
    let addresses = Vec::from_iter(sockets.into_iter().map(|socket| socket.local_addr().unwrap()));
    let settings = |listen| WakeSettings {
        workers: Vec::from_iter(addresses.iter().map(|address| address.to_string().parse().unwrap())),
        listen,
    };
    let mut workers = Vec::new();
    for address in &addresses {
        let worker = Workers::default();
        worker.join(&settings(*address), true).await.unwrap();
        workers.push(worker);
    }
    let api = Workers::default();
    api.join(&settings(addresses[0]), false).await.unwrap();
    (workers, api)
}

async fn until_known(workers: &[Workers]) {
    let known = async {
        while !workers.iter().all(Workers::is_reachable) {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(DEADLINE, known).await.unwrap();
}

#[tokio::test]
async fn an_announcement_before_the_first_lookup_wakes_every_worker() {
    let (workers, api) = service(4).await;
    let alarms = Vec::from_iter(workers.iter().map(|worker| Alarm::among(worker, JOB)));
    api.announce(JOB);
    for mut alarm in alarms {
        assert_eq!(alarm.sleep_at_most(DEADLINE).await, Woken::Announced);
    }
}

#[tokio::test]
async fn only_the_owner_and_its_backups_are_woken_and_only_for_their_shard() {
    let (workers, api) = service(5).await;
    until_known(&workers).await;
    let (job, other, last) = (JOB.in_shard(Some(1)), JOB.in_shard(Some(2)), Job::new("last"));
    let alarms = |worker| [job, other, last].map(|job| Alarm::among(worker, job));
    let all = Vec::from_iter(workers.iter().map(alarms));
    api.announce_to_owner(job);
    // Once the first announcement has arrived, the list is known and datagrams are sent in order.
    let owner = workers.iter().position(|worker| worker.rank(job) == Some(0)).unwrap();
    let mut first = Alarm::among(&workers[owner], job);
    assert_eq!(first.sleep_at_most(DEADLINE).await, Woken::Announced);
    api.announce(last);

    let mut woken = Vec::new();
    for [mut job, mut other, mut last] in all {
        assert_eq!(last.sleep_at_most(DEADLINE).await, Woken::Announced);
        assert!(!other.clear());
        woken.push((job.rank().unwrap(), job.clear()));
    }
    woken.sort_unstable();
    assert_eq!(woken, [(0, true), (1, true), (2, true), (3, false), (4, false)]);
}

#[test]
fn shards_are_spread_over_the_workers_and_only_those_of_a_lost_worker_move() {
    let mut workers = BTreeSet::from_iter((1..=4).map(|host| SocketAddr::from(([10, 0, 0, host], 8083))));
    let owners = |workers: &_| Vec::from_iter((0..64).map(|shard| ranked(workers, &format!("outbox/{shard}"))[0]));
    let before = owners(&workers);
    for worker in &workers {
        let owned = before.iter().filter(|owner| *owner == worker).count();
        assert!((6..=26).contains(&owned), "{worker} owns {owned} of 64");
    }
    let lost = workers.pop_first().unwrap();
    for (before, after) in before.into_iter().zip(owners(&workers)) {
        assert_eq!(before == after, before != lost);
    }
}

#[tokio::test]
async fn without_known_workers_the_process_owns_every_job_and_wakes_itself() {
    let alone = Workers::default();
    let mut alarm = Alarm::among(&alone, JOB);
    assert!(alarm.is_owner() && !alone.is_reachable() && !alarm.clear());
    alone.announce_to_owner(JOB);
    assert_eq!(alarm.sleep_at_most(DEADLINE).await, Woken::Announced);
    assert_eq!(alarm.sleep_at_most(Duration::ZERO).await, Woken::Timeout);
}
