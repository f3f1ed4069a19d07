//! Makes pictures of uploads, one at a time, and deletes the files that nobody needs. A worker may be lost at any moment.

use crate::job::when_due::run_when_due;
use crate::picture::bucket::{Bucket, file_key, upload_key};
use crate::picture::{NAME_LENGTH, files, render, url};
use crate::store::picture::{self, Upload};
use base64::prelude::{BASE64_STANDARD, Engine};
use futures::future::try_join_all;
use sha2::{Digest, Sha256};
use shop_kit_http::ApiError;
use shop_kit_postgres::Pool;
use shop_kit_process::run_periodically;
use shop_kit_wake::Intervals;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const INTERVALS: Intervals = Intervals {
    poll: Duration::from_secs(1),
    sweep: Duration::from_secs(60),
};
const SWEEP_INTERVAL: Duration = Duration::from_secs(600);
/// A file that ends its worker must not do so for ever.
const MAX_ATTEMPTS: i32 = 3;
const BROKE_OFF: &str = "reading it broke off: save it again, smaller";

pub async fn work(pool: Pool, bucket: Option<Bucket>, stop: CancellationToken) {
    let Some(bucket) = bucket else { return };
    let make = || async { make_all(&pool, &bucket, &stop).await.map_err(|error| error.detail) };
    let sweep = || async { sweep(&pool, &bucket, &stop).await.map_err(|error| error.detail) };
    tokio::join!(
        run_when_due(picture::JOB, INTERVALS, &stop, make),
        run_periodically("sweep of pictures", SWEEP_INTERVAL, &stop, sweep),
    );
}

/// Returns the time until the next upload is due.
async fn make_all(pool: &Pool, bucket: &Bucket, stop: &CancellationToken) -> Result<Option<Duration>, ApiError> {
    let next_due = picture::next_upload_due(pool).await?;
    if next_due != Some(Duration::ZERO) {
        return Ok(next_due);
    }
    while !stop.is_cancelled()
        && let Some(upload) = picture::take_upload(pool).await?
    {
        let verdict = make(pool, bucket, &upload).await;
        if verdict.is_err() {
            picture::put_back(pool, upload.id).await?;
        }
        picture::finish_upload(pool, upload.id, &verdict?).await?;
        bucket.delete(&upload_key(upload.id)).await?;
    }
    // The next check learns when the lease of another worker ends.
    Ok(Some(INTERVALS.poll))
}

/// The picture's address, or what is wrong with the file.
async fn make(pool: &Pool, bucket: &Bucket, upload: &Upload) -> Result<Result<String, String>, ApiError> {
    if upload.attempts > MAX_ATTEMPTS {
        return Ok(Err(BROKE_OFF.into()));
    }
    let Some(content) = bucket.get(&upload_key(upload.id)).await? else {
        return Ok(Err("nothing was uploaded".into()));
    };
    let (content_type, sha256) = (upload.content_type.clone(), upload.sha256.clone());
    let rendered = tokio::task::spawn_blocking(move || check_and_render(&content, &content_type, &sha256)).await;
    let (name, contents) = match rendered.unwrap_or_else(|_| Err(BROKE_OFF.into())) {
        Ok(rendered) => rendered,
        Err(reason) => return Ok(Err(reason.replace(char::is_control, " "))),
    };
    picture::announce(pool, &name).await?;
    for (key, content) in keys(&name).iter().zip(contents) {
        bucket.put(key, content).await?;
    }
    Ok(Ok(url(&name)))
}

/// Returns the picture's name and its files. Hashing and rendering block the thread.
fn check_and_render(content: &[u8], content_type: &str, sha256: &str) -> Result<(String, Vec<Vec<u8>>), String> {
    // Not every store checks it.
    let digest = Sha256::digest(content);
    if BASE64_STANDARD.encode(digest) != sha256 {
        return Err("it is not the file that was announced".into());
    }
    let name = String::from_iter(digest.iter().take(NAME_LENGTH / 2).map(|byte| format!("{byte:02x}")));
    Ok((name, render::render(content, content_type)?))
}

async fn sweep(pool: &Pool, bucket: &Bucket, stop: &CancellationToken) -> Result<(), ApiError> {
    while !stop.is_cancelled()
        && let Some(id) = picture::old_upload(pool).await?
    {
        bucket.delete(&upload_key(id)).await?;
        picture::forget_upload(pool, id).await?;
    }
    while !stop.is_cancelled() {
        // Whoever uploads the same file meanwhile waits for the row.
        let mut transaction = pool.begin().await?;
        let released = picture::take_released(&mut transaction).await?;
        if let Some((name, true)) = &released {
            try_join_all(keys(name).iter().map(|key| bucket.delete(key))).await?;
        }
        transaction.commit().await?;
        if released.is_none() {
            break;
        }
    }
    Ok(())
}

fn keys(name: &str) -> Vec<String> {
    files().map(|(file, _)| file_key(name, &file)).collect()
}
