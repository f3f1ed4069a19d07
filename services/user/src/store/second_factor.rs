//! The second factor of an account, in its row.

use crate::second_factor::{recovery_hash, step_of};
use shop_kit_postgres::{StoreError, Transaction};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

pub enum Attempt {
    Right,
    Wrong,
    /// It was not looked at; seconds to wait.
    TooEarly(u32),
}

/// Uses a code up, or counts it as wrong: commit either way. After five wrong ones each has to wait, a minute at first and
/// twice as long each time, up to 17 hours. The first right one switches the second factor on.
pub async fn attempt(transaction: &mut Transaction, user: Uuid, code: &str) -> Result<Attempt, StoreError> {
    let select = sqlx::query(
        "select totp_secret, case when wrong_codes < 5 then 0 else \
         ceil(60 * 2 ^ least(wrong_codes - 5, 10) - extract(epoch from now() - wrong_code_at))::int end from users where id = $1 for update",
    );
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
    let (secret, wait): (Option<[u8; 20]>, i32) = transaction.fetch_one(select.bind(user), read).await?;
    // A recovery code cannot be guessed, so it need not wait.
    let step = secret
        .filter(|_| wait <= 0)
        .and_then(|secret| step_of(secret, code, shop_kit_token::now()));
    let right = sqlx::query(
        "update users set wrong_codes = 0, totp_step = greatest(totp_step, $2), recovery_codes = array_remove(recovery_codes, $3) \
         where id = $1 and ($2 > coalesce(totp_step, 0) or $3 = any(recovery_codes))",
    );
    if transaction
        .execute(right.bind(user).bind(step).bind(recovery_hash(code)))
        .await?
        == 1
    {
        return Ok(Attempt::Right);
    }
    if wait > 0 {
        return Ok(Attempt::TooEarly(wait.unsigned_abs()));
    }
    let wrong = sqlx::query("update users set wrong_codes = wrong_codes + 1, wrong_code_at = now() where id = $1");
    transaction.execute(wrong.bind(user)).await.map(|_| Attempt::Wrong)
}

/// Leaves it switched off.
pub async fn replace(transaction: &mut Transaction, user: Uuid, secret: Option<[u8; 20]>) -> Result<(), StoreError> {
    let query = sqlx::query(
        "update users set totp_secret = $2, totp_step = null, recovery_codes = null, wrong_codes = 0 where id = $1",
    );
    transaction.execute(query.bind(user).bind(secret)).await.map(drop)
}

pub async fn set_recovery_codes(transaction: &mut Transaction, user: Uuid, codes: &[String]) -> Result<(), StoreError> {
    let hashes = Vec::from_iter(codes.iter().map(|code| recovery_hash(code)));
    let query = sqlx::query("update users set recovery_codes = $2 where id = $1");
    transaction.execute(query.bind(user).bind(hashes)).await.map(drop)
}
