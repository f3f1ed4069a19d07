//! A shop with separate databases keeps selling while the catalogue's primary does not answer.

use super::customer::{APIS, COUNTRIES, Customer};
use super::proxy::RoundTrip;
use super::split_shop::{Layout, SplitShop};
use crate::shop::until;
use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use shop_kit_testbed::Postgres;
use sqlx::{Connection, PgConnection};
use std::time::{Duration, Instant};

const FROZEN_FOR: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_secs(1);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn no_checkout_fails_while_the_catalogues_primary_is_frozen_for_a_minute() -> Result<()> {
    let server = Postgres::start().await?;
    let standby = server.standby().await?;
    let layout = Layout {
        shards: 2,
        has_payments_in_shards: true,
        stock_shards: 2,
        standby: Some(&standby),
        apis: APIS,
        workers: &[("order", 1), ("inventory", 1), ("payment", 1), ("product", 1)],
    };
    let shop = Box::pin(SplitShop::start(&server, &layout)).await?;
    let customers = [Customer::in_shard(&shop, 0).await?, Customer::in_shard(&shop, 1).await?];
    let replayed = async || {
        let mut connection = PgConnection::connect(&server.url("postgres")).await?;
        let select = "select exists (select from pg_stat_replication where replay_lsn >= pg_current_wal_flush_lsn())";
        sqlx::query_scalar(select).fetch_one(&mut connection).await
    };
    until(replayed, |has_replayed: &bool| *has_replayed).await?;

    shop.proxy.freeze(Some("catalog"));
    let (begun, position) = (Instant::now(), shop.proxy.position());
    let keep_ordering = async |customer: &Customer<'_>| {
        for country in COUNTRIES
            .into_iter()
            .cycle()
            .take_while(|_| begun.elapsed() < FROZEN_FOR)
        {
            customer.fill_cart().await?;
            let ordered = customer.check_out(country).await;
            ordered.with_context(|| format!("after {:?}", begun.elapsed()))?;
            tokio::time::sleep(PAUSE).await;
        }
        anyhow::Ok(())
    };
    try_join_all(customers.iter().map(keep_ordering)).await?;
    let trips = shop.proxy.since(position);
    ensure!(
        trips.iter().any(|it| it.database == "standby"),
        "no price came from the standby"
    );
    let is_answered = |it: &&RoundTrip| it.database == "catalog" && it.ends_transaction;
    ensure!(
        trips.iter().filter(is_answered).count() == 0,
        "the catalogue has answered"
    );
    Ok(())
}
