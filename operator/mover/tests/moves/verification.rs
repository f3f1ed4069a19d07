//! What the comparison of both sides finds, and what it costs the side that serves.

use super::{PATIENCE, Servers, under_load};
use shop_api::moves::{MoveStatus, Order, Phase};
use shop_contract::gate::LOCK;
use shop_mover::Mover;
use sqlx::{AssertSqlSafe, Connection, Executor};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// Every pause revokes access once.
const COUNT_PAUSES: &str = "create schema spy; create sequence spy.pauses;
    create function spy.pause() returns event_trigger language plpgsql as $$ begin perform nextval('spy.pauses'); end $$;
    create event trigger spy on ddl_command_end when tag in ('REVOKE') execute function spy.pause()";
const PAUSES: &str = "select coalesce(pg_sequence_last_value('spy.pauses'), 0)";

/// Changes all rows of `stock` whenever the mover waits for the followers, so that they match only in a pause.
const KEEP_STOCK_CHANGING: &str = "create function shop_move.sell() returns trigger language plpgsql as
        $$ begin update public.stock set sold = sold + 1; return null; end $$;
    create trigger sell after insert on shop_move.marks execute function shop_move.sell()";

impl Servers {
    /// Two servers, of which the second has a copy of these tables that has not been compared yet.
    async fn with_copy_of(tables: &str) -> (Self, Order) {
        let servers = Self::start("catalog", 2, &[]).await;
        servers.sql(0, &format!("set role catalog; {tables}")).await;
        let order = servers.held([0, 1, 2]);
        servers.copy(&order).await;
        (servers, order)
    }

    pub fn held(&self, indexes: [u16; 3]) -> Order {
        Order {
            hold: Some(String::new()),
            ..self.order(indexes)
        }
    }

    /// Stops before the first step of the comparison.
    pub async fn copy(&self, order: &Order) {
        self.reach(order, Phase::Copying).await;
        let begun = Instant::now();
        for index in order.to.indexes().map(usize::from) {
            loop {
                assert!(begun.elapsed() < PATIENCE, "server {index} does not finish its copy");
                let has_all = "select bool_and(cardinality(subpublications) = 2) from pg_subscription";
                let is_ready = "select bool_and(srsubstate = 'r') from pg_subscription_rel";
                if self.sql(index, has_all).await != "t" {
                    self.until(order, |_| true).await;
                } else if self.sql(index, is_ready).await == "t" {
                    break;
                }
                sleep(Duration::from_millis(20)).await;
            }
        }
    }

    /// The message with which a new mover's comparison ends.
    pub async fn verdict(&self, order: &Order) -> String {
        self.until(order, has_verdict).await.message
    }
}

/// The session of the previous mover may not have ended yet.
fn has_verdict(status: &MoveStatus) -> bool {
    (status.is_stuck && !status.message.contains("another mover")) || status.phase == Phase::Verified
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_missing_extra_or_different_row_is_found_wherever_it_lies() {
    // The first range ends with the 100th row, which has the number 200, and the second one usually with number 1000.
    let rows = r"insert into events select case when n <= 300 then 'o''b\' else 'z' end, 2 * n, '' from generate_series(1, 600) as n;
        insert into ledger overriding system value select generate_series(1, 200);
        insert into keyless values (1), (1);";
    let (servers, order) = Servers::with_copy_of(&format!(
        "create table events (consumer text, number int, body text, primary key (consumer, number));
         create table ledger (id bigint generated always as identity); create index on ledger (id);
         create table keyless (number int); create table unused (id uuid primary key);
         create table stock (id int primary key, sold int, notes text); alter table stock alter notes set storage external;
         insert into stock values (1, 0, repeat('x', 9000)); {rows}"
    ))
    .await;
    servers.sql(0, KEEP_STOCK_CHANGING).await;
    let mut cases = Vec::new();
    for number in [2, 200, 202, 1000, 1002, 1200] {
        cases.push(("events differs", format!("delete from events where number = {number}")));
    }
    for number in [200, 202] {
        let damage = format!("update events set body = null where number = {number}");
        cases.push(("events differs", damage));
    }
    for key in ["'', 0", r"'o''b\', 201", "'p', 0", "'z', 1201", "'zz', 0"] {
        cases.push(("events differs", format!("insert into events values ({key}, '')")));
    }
    let twins =
        |count| format!("insert into ledger overriding system value select 100 from generate_series(1, {count})");
    cases.extend([
        ("ledger differs", twins(1)),
        ("ledger gains rows faster", twins(700)),
        ("keyless differs", "insert into keyless values (1)".into()),
        ("unused differs", "insert into unused values (gen_random_uuid())".into()),
        // An update does not replicate a large value that it leaves unchanged.
        ("stock differs", "update stock set notes = 'lost'".into()),
    ]);
    for (expected, damage) in cases {
        servers.sql(1, &damage).await;
        let verdict = servers.verdict(&order).await;
        assert!(verdict.starts_with(expected), "{damage}: {verdict}");
        let repair =
            format!("truncate events, ledger, keyless, unused; {rows} update stock set notes = repeat('x', 9000)");
        servers.sql(1, &repair).await;
    }
    let status = servers.until(&order, has_verdict).await;
    assert_eq!(
        (status.phase, status.verified_rows),
        (Phase::Verified, 803),
        "{status:?}"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_row_in_the_wrong_shard_or_in_two_shards_is_found() {
    let servers = Servers::start("orders", 3, &["user", "order"]).await;
    let users = "insert into users select md5(n::text)::uuid, n::text, '', '' from generate_series(1, 300) as n";
    servers.sql(0, users).await;
    let order = servers.held([0, 1, 3]);
    servers.copy(&order).await;
    let user = servers
        .sql(1, "select to_json(users) from users order by id desc limit 1")
        .await;
    let id = servers.sql(1, "select id from users order by id desc limit 1").await;
    let insert = format!("insert into users select * from json_populate_record(null::users, '{user}')");
    // A foreign key's cascade would run as the owner, who is locked out.
    let delete = format!("set session_replication_role = replica; delete from users where id = '{id}'");

    servers.sql(2, &insert).await;
    let verdict = servers.verdict(&order).await;
    assert!(
        verdict.starts_with("users differs") && verdict.contains(&id),
        "{verdict}"
    );
    servers.sql(1, &delete).await;
    assert_eq!(
        servers.verdict(&order).await,
        "rows of users would be in another customer's shard"
    );
    servers.sql(1, &insert).await;
    servers.sql(2, &delete).await;
    assert_eq!(servers.until(&order, has_verdict).await.phase, Phase::Verified);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_busy_table_is_compared_in_bounded_snapshots_with_one_pause_and_an_estimate() {
    let (servers, order) = Servers::with_copy_of(
        "create table items (id int primary key, sold int); insert into items select 2 * generate_series(1, 100000), 0",
    )
    .await;
    servers.sql(0, COUNT_PAUSES).await;
    // A transaction, and therefore a snapshot, fails once it has hashed more rows than this.
    let allow = async |rows: u32| {
        let counting = format!(
            "create or replace function pg_catalog.md5(text) returns text language plpgsql as $$ begin
                if set_config('spy.rows', (coalesce(nullif(current_setting('spy.rows', true), ''), '0')::int + 1)::text, true)::int > {rows} then
                    raise 'too many rows in one snapshot';
                end if;
                return uncounted_md5($1);
             end $$"
        );
        servers.sql(0, &counting).await;
    };
    servers.sql(0, "alter function md5(text) rename to uncounted_md5").await;
    allow(99).await;
    assert_eq!(
        servers.verdict(&order).await,
        "catalog-0: too many rows in one snapshot"
    );
    allow(10_500).await;

    let pool = servers.settings().pool();
    let write = async || {
        let [updated, deleted, inserted] = [(); 3].map(|()| rand::random_range(0..110_000));
        let statements = format!(
            "update items set sold = sold + 1 where id = 2; update items set sold = sold + 1 where id = 2 * {updated};
             delete from items where id = 2 * {deleted} + 4; insert into items values (2 * {inserted} + 1, 0) on conflict do nothing"
        );
        pool.execute(AssertSqlSafe(statements)).await.unwrap();
    };
    let mut messages = Vec::new();
    let work = async {
        let watch = async |it: &MoveStatus| {
            messages.push(it.message.clone());
            has_verdict(it)
        };
        let status = Servers::drive(&mut servers.mover(), &order, watch).await;
        assert!(!status.is_stuck && status.verified_rows > 90_000, "{status:?}");
    };
    under_load(write, work).await;
    assert_eq!(servers.sql(0, PAUSES).await, "1");
    let has_estimate = |it: &String| it.contains(" % done, ") && it.ends_with(" left");
    assert!(messages.iter().any(has_estimate), "{messages:?}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn more_changing_rows_than_one_snapshot_may_read_cause_no_false_alarm() {
    let rows = "insert into stock select generate_series(1, 10100), 0";
    let (servers, order) =
        Servers::with_copy_of(&format!("create table stock (id int primary key, sold int); {rows}")).await;
    servers.sql(0, COUNT_PAUSES).await;
    // All rows become suspects, and the pause that would prove them missing fails.
    servers.sql(1, "truncate stock").await;
    let mut transaction = servers.session(0).await;
    let enter = format!("select pg_advisory_lock_shared({LOCK})");
    transaction.execute(AssertSqlSafe(enter)).await.unwrap();
    let impatient = Order {
        max_pause_milliseconds: 500,
        ..order.clone()
    };
    let mut mover = servers.mover();
    Servers::drive(&mut mover, &impatient, async |it| {
        it.message.contains("the pause would")
    })
    .await;

    transaction.close().await.unwrap();
    servers.sql(1, rows).await;
    servers.sql(0, KEEP_STOCK_CHANGING).await;
    let has_ended = async |it: &MoveStatus| it.phase == Phase::Verified || it.message.contains("differs");
    let status = Servers::drive(&mut mover, &order, has_ended).await;
    assert_eq!(
        (status.phase, status.verified_rows),
        (Phase::Verified, 10_100),
        "{status:?}"
    );
    // A comparison that had begun again would have found all ranges equal, and paused once.
    assert!(servers.sql(0, PAUSES).await.parse::<u32>().unwrap() >= 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn compared_ranges_count_neither_for_another_mover_nor_for_another_copy() {
    // One step compares `a`, but not all the tables after it.
    let others = String::from_iter((0..15).map(|it| format!("create table b{it} (id int primary key);")));
    let (servers, order) = Servers::with_copy_of(&format!(
        "create table a (id int primary key); insert into a values (1); {others}"
    ))
    .await;
    let halfway = async || -> Mover {
        let mut mover = servers.mover();
        Servers::drive(&mut mover, &order, async |it| it.phase == Phase::Verifying).await;
        mover
    };

    let killed = halfway().await;
    let snapshots = "select count(backend_xmin) from pg_stat_activity where application_name = 'shop-mover'";
    assert_eq!(servers.sql(0, snapshots).await, "0");
    drop(killed);
    servers.sql(1, "delete from a").await;
    assert!(servers.verdict(&order).await.starts_with("a differs"));
    servers.sql(1, "insert into a values (1)").await;

    // While this mover is cut off, another one copies again.
    let mut mover = halfway().await;
    mover.disconnect();
    let stream = servers.sql(1, "select subname from pg_subscription").await;
    servers.sql(1, &format!("drop subscription {stream}")).await;
    servers.copy(&order).await;
    servers.sql(1, "delete from a").await;
    let status = Servers::drive(&mut mover, &order, async |it| has_verdict(it)).await;
    assert!(status.message.starts_with("a differs"), "{status:?}");

    // The alert must not resolve merely because the next comparison makes progress.
    servers.sql(1, "insert into a values (1)").await;
    let is_verified = async |it: &MoveStatus| {
        assert!(!it.message.starts_with("comparing"), "{it:?}");
        it.phase == Phase::Verified
    };
    Servers::drive(&mut mover, &order, is_verified).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_table_of_the_services_can_be_read_in_ranges() {
    let services = [
        "user",
        "order",
        "product",
        "inventory",
        "recommendation",
        "payment",
        "reconciliation",
    ];
    let servers = Servers::start("shop", 1, &services).await;
    let content = include_str!("../../../../services/product/shards/migrations/0001_content.sql");
    servers.sql(0, content).await;
    servers.sql(0, "create table keyless (number int unique)").await;
    servers.sql(0, include_str!("../../src/sql/prepare.sql")).await;
    let keyless = format!(
        "select string_agg(it ->> 'name', ' ') from ({}) as tables (it) where json_array_length(it -> 'key') = 0",
        include_str!("../../src/sql/tables.sql")
    );
    assert_eq!(servers.sql(0, &keyless).await, "keyless");
}
