//! A job reads only the shards that have work.

use crate::setup::Setup;
use shop_kit_testshards::TIMEOUT;
use shop_kit_wake::{Intervals, Job};
use shop_user::schedule::{Schedule, ShardWaker};
use std::time::Duration;

const JOB: Job = Job::new("user.test");
const NEVER: Intervals = Intervals {
    poll: Duration::from_secs(3600),
    sweep: Duration::from_secs(3600),
};

async fn due(schedule: &mut Schedule) -> Vec<u16> {
    let shards = tokio::time::timeout(TIMEOUT, schedule.due()).await.unwrap();
    shards.iter().map(|shard| shard.index).collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn after_the_start_a_shard_is_read_only_when_it_has_work() {
    let (setup, waker) = (Setup::start().await, ShardWaker::default());
    let mut schedule = Schedule::new(setup.pools.clone(), JOB, NEVER, waker.clone());
    assert_eq!(due(&mut schedule).await, [0, 1]);
    waker.wake(1);
    assert_eq!(due(&mut schedule).await, [1]);
    let announce = async { shop_kit_wake::announce(JOB.in_shard(Some(0))) };
    assert_eq!(tokio::join!(due(&mut schedule), announce).0, [0]);
    schedule.succeeded(1, Some(Duration::from_millis(20)));
    assert_eq!(due(&mut schedule).await, [1]);
    schedule.failed(0);
    assert_eq!(due(&mut schedule).await, [0]);
}
