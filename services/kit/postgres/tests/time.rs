//! Times are read and written as Postgres itself prints them.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

use shop_kit_postgres::Time;
use shop_kit_testshards::OneDatabase;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_time_is_what_postgres_says() {
    let pool = OneDatabase::start(&[]).await.unwrap().pool("primary");
    let text = "to_char(at at time zone 'utc', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')";
    let text =
        format!("select at, {text} from (select $1::timestamptz as at union all select $2[1]) as times order by at");
    for time in ["1969-12-31T23:59:59.000001Z", "2026-11-24T13:00:00.5Z"] {
        let time = Time(time.parse().unwrap());
        let rows: Vec<(Time, String)> = sqlx::query_as(sqlx::AssertSqlSafe(text.clone()))
            .bind(time)
            .bind(vec![time])
            .fetch_all(&pool)
            .await
            .unwrap();
        assert_eq!(rows, vec![(time, time.to_string()); 2]);
    }
}
