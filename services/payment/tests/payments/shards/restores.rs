//! The statements of an in-place restore that concern payments in the shards.

use super::{Sharded, add_captured, id_days_ago, run, texts};
use shop_kit_postgres::Pool;
use sqlx::AssertSqlSafe;

const BRING: &str = include_str!("../../../../../operator/sentinel/src/backup/sql/bring.sql");
const PAYMENTS: &str = include_str!("../../../../../operator/sentinel/src/backup/sql/payments.sql");
const TRANSFER: &str = include_str!("../../../../../operator/sentinel/src/backup/sql/transfer.sql");
/// Stands for loading a restore point of this moment.
const LOAD: &str = "do $$ declare name text; columns text; begin
    drop schema if exists shop_restored cascade;
    create schema shop_restored;
    for name, columns in select relname, string_agg(quote_ident(attname), ', ') from pg_class join pg_attribute on attrelid = oid
        where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition
        and attnum > 0 and not attisdropped and attgenerated = '' group by relname
    loop
        execute format('create table shop_restored.%1$I (like public.%1$I including all);
            insert into shop_restored.%1$I (%2$s) select %2$s from public.%1$I', name, columns);
    end loop;
end $$";
const RENAME: &str =
    "select set_config('shop.former', 'shop_former_a', true), set_config('shop.point', now()::text, true);
    alter schema public rename to shop_former_a; alter schema shop_restored rename to public;";

async fn is_refused(central: &Pool) -> bool {
    let checked = central.execute(TRANSFER).await;
    checked.is_err_and(|error| error.to_string().contains("restore into a new shop"))
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_point_from_before_the_transfer_is_refused_afterwards() {
    let sharded = Sharded::start().await;
    let central = &sharded.central;
    run(central, LOAD).await;
    assert!(!is_refused(central).await);
    run(central, "alter schema shop_restored rename to earlier").await;
    sharded.begin().await;
    run(central, "alter schema earlier rename to shop_restored").await;
    assert!(is_refused(central).await);
    run(central, "drop table shop_restored.payment_transfer").await;
    assert!(is_refused(central).await);
    run(central, LOAD).await;
    central.execute(TRANSFER).await.unwrap();
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shard_keeps_the_money_that_has_moved_since_the_point() {
    let sharded = Sharded::start().await;
    sharded.finish().await;
    let (shard, user) = (sharded.shard(0), sharded.two.user_in(0));
    let [damaged, refunded, later] = [2, 1, 0].map(id_days_ago);
    add_captured(&shard, damaged, user).await;
    add_captured(&shard, refunded, user).await;
    run(&shard, LOAD).await;
    add_captured(&shard, later, user).await;
    let since = format!(
        "update payments set amount_minor = 1 where order_id = '{damaged}'; \
         update payments set refunded_minor = 100 where order_id = '{refunded}'; \
         insert into payment_refunds (id, payment_id, order_id, user_id, amount_minor, state) \
         values ('{refunded}', '{refunded}', '{refunded}', '{user}', 100, 'done'); \
         insert into provider_ledger (key, operation, payment_id, order_id, user_id, amount_minor, currency, outcome, synthetic) \
         values ('refund', 'refund', '{refunded}', '{refunded}', '{user}', 100, 'EUR', 'done', false)"
    );
    run(&shard, since).await;
    let mut switch = shard.begin().await.unwrap();
    let script = AssertSqlSafe([BRING, RENAME, PAYMENTS].concat());
    switch.execute(script).await.unwrap();
    switch.commit().await.unwrap();

    let net = "select concat(order_id, ' ', amount_minor - refunded_minor, ' ', \
        (select count(*) from payment_refunds where payment_id = payments.id)) from payments";
    let expected = [
        format!("{damaged} 1500 0"),
        format!("{refunded} 1400 1"),
        format!("{later} 1500 0"),
    ];
    assert_eq!(texts(&shard, net).await, expected);
    let noted = texts(
        &shard,
        "select concat(order_id, ' ', is_reversed) from payment_restored_orders",
    )
    .await;
    assert_eq!(noted, [format!("{refunded} t"), format!("{later} f")]);
    let problem = "select coalesce(obj_description('public'::regnamespace, 'pg_namespace'), '')";
    assert_eq!(texts(&shard, problem).await, [""]);
}
