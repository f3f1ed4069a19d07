use super::*;
use crate::instance::fixtures::{Fixture, SCOPE, file};
use std::cell::{Cell, RefCell};
use std::fs;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

const SLOT: &str = "postgres/pg_replslot/demo_orders_0_0";
const STANDBY: &str = "postgres/standby.signal";

/// Reports a primary at the second call.
const PG_CONTROLDATA: &str = r#"cd "${0%/*}"
if [ -e asked ]; then touch writable; echo 'state: in production'; else touch asked; echo 'state: in archive recovery'; fi"#;

/// Logs the commands for the poolers. The second pooler is unreachable at first, and has no sentinel.
const PSQL: &str = r#"cd "${0%/*}"
case $* in
  *pg_logical_emit_message*) exec test ! -e ../data/cannot-commit ;;
  *'--username pooler_b '*) [ "$PGPASSWORD" = secret ] || exit 2 ;;
  *) exit 2 ;;
esac
case $* in *'--host 127.0.0.1 '*) host=1 ;; *) host=2 ;; esac
for command; do
  case "$command $host" in
    'SHOW DATABASES 1') echo 'orders | 127.0.0.9' ;;
    'SHOW DATABASES 2') [ -e up ] || { touch up; exit 2; }; echo 'orders | demo-orders-0.default.svc' ;;
    PAUSE*) echo "PAUSE $host" >> log ;;
    RESUME* | RECONNECT*) [ -e writable ] || command='too early'; echo "$command $host" >> log ;;
  esac
done
exit 1"#;

/// A Patroni whose `/leader` has these statuses in turn, and a clock that only sleeping advances.
#[derive(Default)]
struct Simulated {
    statuses: Vec<Option<u16>>,
    grace_period: Option<u64>,
    calls: RefCell<Vec<String>>,
    clock: Cell<Duration>,
}

impl Surroundings for Simulated {
    async fn leader_status(&self) -> Option<StatusCode> {
        self.calls.borrow_mut().push("leader".into());
        let index = self.calls.borrow().len().min(self.statuses.len()) - 1;
        self.statuses[index].map(|status| StatusCode::from_u16(status).unwrap())
    }

    async fn request_switchover(&self) -> Result<()> {
        let call = format!("switchover after {:?}", self.elapsed());
        self.calls.borrow_mut().push(call);
        Ok(())
    }

    async fn grace_period(&self) -> Result<Option<u64>> {
        Ok(self.grace_period)
    }

    async fn record_primary(&self, scope: &str) -> Result<()> {
        self.calls.borrow_mut().push(format!("record {scope}"));
        Ok(())
    }

    async fn pooler_addresses(&self) -> BTreeSet<IpAddr> {
        [1, 2].map(|host| IpAddr::from([127, 0, 0, host])).into()
    }

    async fn sleep(&self, duration: Duration) {
        self.clock.set(self.clock.get() + duration);
    }

    fn elapsed(&self) -> Duration {
        self.clock.get()
    }
}

fn member(statuses: &[Option<u16>], files: &[&str]) -> (Fixture, Hooks<Simulated>) {
    let fixture = Fixture::new(&Vec::from_iter(files.iter().map(|path| file(path, ""))));
    fixture.install("pg_controldata", PG_CONTROLDATA);
    fixture.install("psql", PSQL);
    let volume = fixture.volume.clone();
    fs::write(volume.scratch.join("login-suffix"), "_b").unwrap();
    fs::write(volume.scratch.join("postgres-pooler"), "secret").unwrap();
    let admin = Admin {
        psql: volume.binaries.join("psql"),
        user: "pooler".into(),
        passwords: volume.scratch.clone(),
    };
    let hooks = Hooks {
        surroundings: Simulated {
            statuses: statuses.into(),
            ..Simulated::default()
        },
        volume,
        poolers: Poolers {
            admin,
            port: "1".into(),
        },
    };
    (fixture, hooks)
}

/// What the poolers were sent, sorted.
fn commands(fixture: &Fixture) -> Vec<String> {
    let log = fs::read_to_string(fixture.volume.binaries.join("log")).unwrap_or_default();
    let mut lines = Vec::from_iter(log.lines().map(str::to_owned));
    lines.sort();
    lines
}

async fn calls_of_pre_stop(statuses: &[Option<u16>], files: &[&str], grace_period: Option<u64>) -> Vec<String> {
    let (fixture, mut hooks) = member(statuses, files);
    hooks.surroundings.grace_period = grace_period;
    hooks.hand_over().await;
    assert!(commands(&fixture).is_empty());
    hooks.surroundings.calls.take()
}

#[tokio::test]
async fn a_primary_hands_over_before_its_pod_stops() {
    let alone = calls_of_pre_stop(&[Some(200)], &[], None).await;
    assert_eq!(alone, ["leader", "switchover after 0ns"]);
    assert!(calls_of_pre_stop(&[Some(200)], &[STANDBY], None).await.is_empty());
}

#[tokio::test]
async fn a_primary_waits_for_its_turn() {
    let calls = calls_of_pre_stop(&[Some(200), None, Some(503)], &[SLOT], None).await;
    assert_eq!(calls, ["leader"; 3]);
}

#[tokio::test]
async fn a_primary_waits_longer_if_its_pod_was_deleted_and_has_the_time() {
    for (grace_period, seconds) in [
        (None, 20),
        (Some(600), 45),
        (Some(60), 45),
        (Some(40), 25),
        (Some(0), 11),
    ] {
        let calls = calls_of_pre_stop(&[Some(200)], &[SLOT], grace_period).await;
        assert_eq!(calls.last().unwrap(), &format!("switchover after {seconds}s"));
    }
}

#[tokio::test]
async fn only_a_deleted_pod_has_a_grace_period() {
    let fixture = Fixture::new(&[]);
    assert_eq!(grace_period(&&fixture.api, "x-0").await.unwrap(), Some(0));
    for seconds in [None, Some(9)] {
        let pod = json!({"metadata": {"deletionGracePeriodSeconds": seconds}});
        fixture.api.0.borrow_mut().insert("pods/x-0".into(), pod);
        assert_eq!(grace_period(&&fixture.api, "x-0").await.unwrap(), seconds);
    }
}

#[tokio::test]
async fn only_the_holder_of_the_lock_pauses_clients() {
    let paused = async |status, files: &[&str]| {
        let (fixture, hooks) = member(&[status], files);
        hooks.pause_clients().await;
        commands(&fixture)
    };
    assert_eq!(paused(Some(200), &[]).await, ["PAUSE 1", "PAUSE 2"]);
    assert!(paused(Some(503), &[]).await.is_empty());
    assert!(paused(None, &[]).await.is_empty());
    assert!(paused(Some(200), &["cannot-commit"]).await.is_empty());
    assert!(paused(Some(200), &[STANDBY]).await.is_empty());
}

#[tokio::test]
async fn every_pooler_is_resumed_once_and_only_one_without_a_sentinel_reconnects() {
    let (fixture, hooks) = member(&[], &[]);
    hooks.after_start("on_role_change", "primary", SCOPE).await;
    assert_eq!(commands(&fixture), ["RECONNECT 2", "RESUME 1", "RESUME 2"]);
    assert_eq!(hooks.surroundings.calls.take(), [format!("record {SCOPE}")]);
}

#[tokio::test]
async fn the_leader_of_a_standby_region_resumes_the_poolers_without_being_writable() {
    let (fixture, hooks) = member(&[], &[]);
    hooks.after_start("on_role_change", "standby_leader", SCOPE).await;
    assert_eq!(commands(&fixture), ["too early 1", "too early 2", "too early 2"]);
    assert!(hooks.surroundings.calls.take().is_empty());
}

#[tokio::test]
async fn a_database_that_has_started_is_complete() {
    for role in ["primary", "replica"] {
        let (fixture, hooks) = member(&[], &[]);
        fixture.volume.mark_unfinished().unwrap();
        hooks.after_start("on_start", role, SCOPE).await;
        assert!(fixture.files().is_empty(), "{role}");
        assert_eq!(commands(&fixture).is_empty(), role == "replica");
    }
}

async fn patroni() -> (TcpListener, Pod) {
    let _ = crate::crypto_provider().install_default();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let pod = Pod {
        name: "demo-orders-0-1".into(),
        rest_port: listener.local_addr().unwrap().port().to_string(),
        poolers: String::new(),
        began: Instant::now(),
    };
    (listener, pod)
}

#[tokio::test]
async fn a_patroni_that_is_exiting_has_no_status() {
    let (_silent, pod) = patroni().await;
    assert_eq!(pod.leader_status().await, None);
}

#[tokio::test]
async fn the_switchover_names_this_member_and_logs_in() {
    let (listener, pod) = patroni().await;
    let serve = async {
        let (mut stream, mut request) = (listener.accept().await.unwrap().0, String::new());
        while !request.ends_with('}') {
            request.push(stream.read_u8().await.unwrap().into());
        }
        stream.write_all(b"HTTP/1.0 412 Refused\r\n\r\n").await.unwrap();
        request
    };
    let (request, outcome) = tokio::join!(serve, pod.switch_over("operator", "secret"));
    outcome.unwrap();
    assert!(request.starts_with("POST /switchover "), "{request}");
    assert!(request.contains("Basic b3BlcmF0b3I6c2VjcmV0"), "{request}");
    assert!(request.ends_with(r#"{"leader":"demo-orders-0-1"}"#), "{request}");
}
