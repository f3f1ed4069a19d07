//! Large product files: their upload, progress and cancellation.

use crate::catalogue::{Answer, Catalogue};
use crate::files::{all, read, summary, work};
use axum::body::{Body, Bytes};
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::api::import::{MAX_FILE_BYTES, PART_BYTES};
use sqlx::Row;
use uuid::Uuid;

const IMPORTS: &str = "/api/v1/products/imports";

/// One product whose two variants are separated by this many rows of 100 kB in a column that is ignored.
fn large_file(rows: usize) -> String {
    let filler = format!("cap,,,,,{}\n", "x".repeat(100_000)).repeat(rows);
    format!("Handle,Title,Option1 Name,Option1 Value,Price,Notes\ncap,Cap,Size,S,1,\n{filler}cap,,,M,2,\n")
}

async fn begin(shop: &Catalogue, bytes: u64) -> Answer {
    shop.send(
        "POST",
        &format!("{IMPORTS}/uploads?currency=EUR"),
        json!({"bytes": bytes}),
    )
    .await
}

async fn put_part(shop: &Catalogue, import: &str, number: usize, part: &[u8]) -> Answer {
    shop.send_file("PUT", &format!("{import}/parts/{number}"), part.to_vec())
        .await
}

async fn staged_rows(shop: &Catalogue) -> i64 {
    let count = "select (select count(*) from product_import_parts) + (select count(*) from product_import_products)";
    shop.pool
        .fetch_one(sqlx::query(count), |row| row.try_get(0))
        .await
        .unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_large_file_is_streamed_and_read_by_the_worker() {
    let shop = Catalogue::uncached().await;
    let file = Bytes::from(large_file(180));
    let chunks = Vec::from_iter(
        file.chunks(70_001)
            .map(|chunk| Ok::<_, std::io::Error>(file.slice_ref(chunk))),
    );
    let accepted = shop
        .upload("currency=EUR", Body::from_stream(futures::stream::iter(chunks)))
        .await;
    let progress = |status: &Value| {
        json!([
            status["state"],
            status["remaining"],
            status["received_bytes"],
            status["rows_read"]
        ])
    };
    assert_eq!(progress(&accepted.body), json!(["reading", 1, file.len(), 0]));
    work(&shop).await;
    let done = read(&shop, &accepted.location.unwrap()).await.body;
    assert_eq!(progress(&done), json!(["completed", 0, file.len(), 183]));
    assert_eq!(
        (&*summary(&done), &done["ignored_columns"]),
        ("1 created", &json!(["Notes"]))
    );
    assert_eq!(all(&shop).await[0]["variants"][1]["price_minor"], 200);
    assert_eq!(staged_rows(&shop).await, 0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_file_above_the_limit_or_an_interrupted_upload_imports_nothing() {
    let shop = Catalogue::uncached().await;
    let length = (MAX_FILE_BYTES + 1).to_string();
    let headers = [("content-type", "text/csv"), ("content-length", &length)];
    let whole = shop.ask("POST", IMPORTS, Some(Role::Merchant), None, &headers).await;
    for answer in [whole, begin(&shop, MAX_FILE_BYTES + 1).await] {
        assert!(answer.status == 413 && answer.text.contains("200 MiB"), "{answer:?}");
    }
    let broken = [Ok(large_file(15)), Err(std::io::Error::other("the client has left"))];
    assert_eq!(
        shop.upload("currency=EUR", Body::from_stream(futures::stream::iter(broken)))
            .await
            .status,
        400
    );
    let abandoned = begin(&shop, 2 * PART_BYTES).await.location.unwrap();
    put_part(&shop, &abandoned, 0, &vec![b'x'; PART_BYTES as usize]).await;
    shop.pool
        .execute("update product_import_jobs set active_at = now() - interval '2 hours'")
        .await
        .unwrap();
    shop_product::store::import::remove_old(&shop.pool).await.unwrap();
    work(&shop).await;
    let listed = read(&shop, IMPORTS).await.body["items"].take();
    assert_eq!(
        (&listed[0]["state"], &listed[1]["state"]),
        (&json!("failed"), &json!("failed"))
    );
    assert_eq!((all(&shop).await, staged_rows(&shop).await), (json!([]), 0));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn parts_can_arrive_in_any_order_and_more_than_once() {
    let shop = Catalogue::uncached().await;
    let file = large_file(25);
    let parts = Vec::from_iter(file.as_bytes().chunks(PART_BYTES as usize));
    let import = begin(&shop, file.len() as u64).await.location.unwrap();
    for (number, part) in [(0, parts[2]), (2, parts[0]), (3, b"")] {
        assert_eq!(put_part(&shop, &import, number, part).await.status, 422);
    }
    for (number, state) in [
        (2, "uploading"),
        (0, "uploading"),
        (0, "uploading"),
        (1, "reading"),
        (1, "completed"),
    ] {
        assert_eq!(
            put_part(&shop, &import, number, parts[number]).await.body["state"],
            state
        );
        work(&shop).await;
    }
    assert_eq!(summary(&read(&shop, &import).await.body), "1 created");

    let other = begin(&shop, 11).await.location.unwrap();
    put_part(&shop, &other, 0, b"sku,price\n1").await;
    work(&shop).await;
    let failed = read(&shop, &other).await.body;
    assert_eq!((&failed["state"], &*summary(&failed)), (&json!("failed"), "/1"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn another_worker_continues_to_read_a_file_without_repeating_rows() {
    let shop = Catalogue::uncached().await;
    let file = large_file(25);
    let import = begin(&shop, file.len() as u64).await.location.unwrap();
    for (number, part) in file.as_bytes().chunks(PART_BYTES as usize).enumerate() {
        put_part(&shop, &import, number, part).await;
    }
    // The database is lost after the first batch.
    let fault = "create function lost() returns trigger language plpgsql as $$ begin raise using errcode = '57P01'; end $$; \
        create trigger lost before update on product_import_jobs for each row when (old.rows_read > 0) execute function lost()";
    shop.pool.execute(fault).await.unwrap();
    shop_product::job::import::run(&shop.pool, &shop.content, &Default::default())
        .await
        .unwrap_err();
    let later = "drop function lost cascade; update product_import_jobs set active_at = now() - interval '1 minute'";
    shop.pool.execute(later).await.unwrap();
    assert_eq!(read(&shop, &import).await.body["rows_read"], 13);
    work(&shop).await;
    assert_eq!(summary(&read(&shop, &import).await.body), "1 created");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_cancelled_import_keeps_what_it_has_written_and_writes_no_more() {
    let shop = Catalogue::uncached().await;
    let cancel = async |import: &str| {
        shop.send("PUT", &format!("{import}/cancellation"), json!({}))
            .await
            .body
    };
    let running = shop
        .upload("currency=EUR", "Title,Price\nA,1\nB,1\nC,1\n")
        .await
        .location
        .unwrap();
    let later = shop
        .upload("currency=EUR", "Title,Price\nD,1\n")
        .await
        .location
        .unwrap();
    // The worker stops at the second product.
    let fault = "create function lost() returns trigger language plpgsql as $$ begin raise using errcode = '57P01'; end $$; \
        create trigger lost before insert on products for each row when (new.name = 'B') execute function lost()";
    shop.pool.execute(fault).await.unwrap();
    shop_product::job::import::run(&shop.pool, &shop.content, &Default::default())
        .await
        .unwrap_err();
    shop.pool.execute("drop function lost cascade").await.unwrap();
    let status = read(&shop, &running).await.body;
    assert_eq!(
        (&*summary(&status), &status["total"]),
        ("2 remaining, 1 created", &json!(3))
    );
    assert_eq!(cancel(&running).await["state"], "cancelled");
    work(&shop).await;
    assert_eq!(summary(&read(&shop, &running).await.body), "1 created");
    assert_eq!(cancel(&later).await["state"], "completed");
    assert_eq!(
        (all(&shop).await.as_array().unwrap().len(), staged_rows(&shop).await),
        (2, 0)
    );

    let uploading = begin(&shop, 1).await.location.unwrap();
    cancel(&uploading).await;
    assert_eq!(put_part(&shop, &uploading, 0, b"x").await.status, 409);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_import_of_an_earlier_release_is_finished() {
    let shop = Catalogue::uncached().await;
    let insert = sqlx::query(
        r#"with import as (insert into product_imports (id, by, dry_run, remaining, created, ignored_columns, overwrite, currency, header)
            values ($1, $1, false, 1, 4, '{}', false, 'EUR', '{"Title": "Title", "Price": "Price"}'))
        insert into product_import_entries
        values ($1, 1, '{"handle": "cup", "rows": [{"number": 6, "cells": [["Title", "Cup"], ["Price", "2.50"]]}]}')"#,
    );
    let id = Uuid::now_v7();
    shop.pool.execute(insert.bind(id)).await.unwrap();
    let import = format!("{IMPORTS}/{id}");
    assert_eq!(summary(&read(&shop, &import).await.body), "1 remaining, 4 created");
    work(&shop).await;
    assert_eq!(summary(&read(&shop, &import).await.body), "5 created");
    assert_eq!(all(&shop).await[0]["price_minor"], 250);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_import_that_has_stood_still_for_a_day_is_not_resumed() {
    let shop = Catalogue::uncached().await;
    let insert = r#"with job as (insert into product_import_jobs (id, by, state, options, format, total, active_at)
            values ($1, $1, 'importing', '{"currency": "EUR", "overwrite": false, "dry_run": false}',
                '{"header": {"Title": "Title", "Price": "Price"}}', 1, now() - make_interval(hours => $2)))
        insert into product_import_products values ($1, 2, 'cup', '[{"number": 2, "cells": [["Title", "Cup"], ["Price", "2"]]}]', 1, 0)"#;
    for (hours, state, products) in [(25, "failed", 0), (23, "completed", 1)] {
        let id = Uuid::now_v7();
        shop.pool
            .execute(sqlx::query(insert).bind(id).bind(hours))
            .await
            .unwrap();
        work(&shop).await;
        assert_eq!(read(&shop, &format!("{IMPORTS}/{id}")).await.body["state"], state);
        assert_eq!(all(&shop).await.as_array().unwrap().len(), products);
    }
}
