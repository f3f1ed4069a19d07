use super::*;
use Evidence::{PodMissing, Silent, Stopped};
use std::cell::RefCell;

const OLD: &str = "old";
const ME: &str = "me";

/// Patroni's records, and a primary whose Patroni wants to do without its standby, one step at a time.
struct World(RefCell<State>);

struct State {
    /// By [`Name`]: version and values.
    records: [(u64, BTreeMap<String, String>); 3],
    now: Timestamp,
    /// Calls of the sentinel so far, and before which of them each step of the primary comes.
    calls: usize,
    steps: Vec<usize>,
    step: usize,
    /// The version of the sync record that the primary has read; none once it has given up.
    read: Option<u64>,
    acknowledges_alone: bool,
}

impl State {
    fn write(&mut self, name: Name, values: Value) {
        let (version, record) = &mut self.records[name as usize];
        *version += 1;
        record.extend(serde_json::from_value::<BTreeMap<_, _>>(values).unwrap());
    }

    /// `Ha._run_cycle` of Patroni 4.0 and 4.1: `load_cluster_from_dcs`, `update_lock`, `process_sync_replication`.
    fn run_primary(&mut self, until: usize) {
        while self.steps.get(self.step).is_some_and(|before| *before <= until) {
            let [lock, sync, _] = &self.records;
            match self.step {
                0 => self.read = Some(sync.0),
                1 if lock.1["leader"] == OLD => self.write(Name::Lock, json!({})),
                2 if self.read == Some(sync.0) => {
                    self.write(Name::Sync, json!({"sync_standby": ""}));
                    self.acknowledges_alone = true;
                }
                _ => self.read = None,
            }
            self.step += 1;
        }
    }

    fn call(&mut self) {
        self.run_primary(self.calls);
        self.calls += 1;
    }
}

impl Records for World {
    async fn read(&self, name: Name) -> Result<Record> {
        let mut state = self.0.borrow_mut();
        state.call();
        let (version, values) = state.records[name as usize].clone();
        Ok(Record {
            version: version.to_string(),
            values,
            read_at: state.now,
        })
    }

    async fn is_member(&self, pod: &str) -> Result<bool> {
        Ok(pod == OLD)
    }

    async fn write(&self, name: Name, version: &str, values: Value) -> Result<()> {
        let mut state = self.0.borrow_mut();
        state.call();
        ensure!(state.records[name as usize].0.to_string() == version, "409 Conflict");
        state.write(name, values);
        Ok(())
    }
}

impl World {
    fn new(steps: &[usize]) -> Self {
        let world = Self(RefCell::new(State {
            records: Default::default(),
            now: Timestamp::UNIX_EPOCH,
            calls: 0,
            steps: steps.to_vec(),
            step: 0,
            read: None,
            acknowledges_alone: false,
        }));
        world.set(Name::Lock, json!({"leader": OLD}));
        world.set(Name::Sync, json!({"leader": OLD, "sync_standby": ME}));
        world
    }

    fn set(&self, name: Name, values: Value) {
        self.0.borrow_mut().write(name, values);
    }

    async fn take_over(&self, evidence: Evidence) -> Result<String, String> {
        let failure = Failure {
            votes: 2,
            evidence,
            overdue: Duration::from_secs(2),
        };
        let (me, policy) = (ME, &Policy::example());
        let taken = take_over(self, &Case { me, policy, failure }).await;
        taken.map_err(|error| error.to_string())
    }
}

#[tokio::test]
async fn in_no_order_of_steps_does_the_primary_go_on_alone_while_its_standby_takes_over() {
    const CALLS: usize = 5;
    let mut won = [0, 0];
    for first in 0..=CALLS {
        for second in first..=CALLS {
            for third in second..=CALLS {
                let world = World::new(&[first, second, third]);
                let has_taken_over = world.take_over(Silent).await.is_ok();
                let mut state = world.0.into_inner();
                state.run_primary(usize::MAX);
                assert!(!(has_taken_over && state.acknowledges_alone), "{:?}", state.steps);
                won[usize::from(has_taken_over)] += 1;
            }
        }
    }
    assert!(won.iter().all(|times| *times > 0), "{won:?}");
}

#[tokio::test]
async fn only_the_synchronous_standby_takes_over_and_only_from_its_primary() {
    for (name, values, why) in [
        (
            Name::Sync,
            json!({"sync_standby": "other"}),
            "not the synchronous standby",
        ),
        (Name::Lock, json!({"leader": "other"}), "other has the leader lock"),
        (Name::Switchover, json!({"leader": OLD}), "a switchover is in progress"),
    ] {
        let world = World::new(&[]);
        world.set(name, values);
        assert!(world.take_over(Stopped).await.unwrap_err().contains(why), "{why}");
    }
    let released = World::new(&[]);
    released.set(Name::Lock, json!({"leader": ""}));
    assert_eq!(released.take_over(Stopped).await.as_deref(), Ok(OLD));
}

#[tokio::test]
async fn silence_is_believed_only_so_often_and_a_stopped_or_deleted_primary_always() {
    let world = World::new(&[]);
    let at = async |second, evidence| {
        world.0.borrow_mut().now = Timestamp::from_second(second).unwrap();
        world.set(Name::Lock, json!({"leader": OLD}));
        world.take_over(evidence).await.err().unwrap_or_default()
    };
    assert_eq!(at(0, Silent).await, "");
    assert!(at(59, Silent).await.contains("coolDown"));
    assert_eq!(
        [at(59, Stopped).await, at(60, Silent).await, at(120, Silent).await],
        ["", "", ""]
    );
    assert!(at(3599, Silent).await.contains("maxPerHour"));
    assert_eq!(at(3600, Silent).await, "");
    world.set(Name::Lock, json!({"leader": "deleted"}));
    world.set(Name::Sync, json!({"leader": "deleted"}));
    assert_eq!(world.take_over(Silent).await.as_deref(), Ok("deleted"));
}

#[tokio::test]
async fn without_votes_only_a_primary_whose_pod_is_gone_is_replaced() {
    let world = World::new(&[]);
    assert_eq!(
        world.take_over(PodMissing).await.unwrap_err(),
        "the pod of old still exists"
    );
    world.set(Name::Lock, json!({"leader": "deleted"}));
    world.set(Name::Sync, json!({"leader": "deleted"}));
    assert_eq!(world.take_over(PodMissing).await.as_deref(), Ok("deleted"));
    world.set(Name::Lock, json!({"leader": "deleted"}));
    world.set(Name::Switchover, json!({"leader": "deleted"}));
    assert_eq!(world.take_over(PodMissing).await.as_deref(), Ok("deleted"));
}
