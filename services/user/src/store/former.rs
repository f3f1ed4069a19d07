//! Erases deleted accounts in the schemas that in-place restores have left.

use shop_kit_postgres::{Pool, StoreError, Transaction, erase_in_former_schemas};
use uuid::Uuid;

/// The columns of a later migration have their own statement, because a former schema may lack them.
const ACCOUNTS: [&str; 11] = [
    // The account may have had another address then, whose directory entry lies in another shard.
    "insert into user_emails_to_release (email, user_id) select email, id from FORMER.users \
     where id = any($1::uuid[]) and password_hash like '$%' on conflict do nothing",
    "update FORMER.users set email = id || '@deleted.invalid', name = 'deleted', password_hash = '-', \
     role = 'customer', deleted_at = coalesce(deleted_at, now()) where id = any($1::uuid[])",
    "update FORMER.users set email_verified_at = null, pending_email = null, totp_secret = null, totp_step = null, \
     recovery_codes = null where id = any($1::uuid[])",
    "delete from FORMER.user_sessions where user_id = any($1::uuid[])",
    "delete from FORMER.user_links where user_id = any($1::uuid[])",
    "delete from FORMER.user_addresses where user_id = any($1::uuid[])",
    "delete from FORMER.user_mails where user_id = any($1::uuid[])",
    "delete from FORMER.user_notifications where user_id = any($1::uuid[])",
    "delete from FORMER.user_webhooks where user_id = any($1::uuid[])",
    "delete from FORMER.user_webhook_deliveries where user_id = any($1::uuid[])",
    "delete from FORMER.user_idempotency where owner = any($1::uuid[])",
];
const DIRECTORY: [&str; 1] = ["delete from FORMER.user_emails where email = $1[1] and user_id = $1[2]::uuid"];

pub async fn anonymise(transaction: &mut Transaction, users: &[Uuid]) -> Result<(), StoreError> {
    let users = Vec::from_iter(users.iter().map(Uuid::to_string));
    erase_in_former_schemas(transaction, &ACCOUNTS, &users).await
}

/// Removes a directory entry. `directory` is the shard of the address.
pub async fn release(directory: &Pool, email: &str, user: Uuid) -> Result<(), StoreError> {
    let mut transaction = directory.begin().await?;
    erase_in_former_schemas(&mut transaction, &DIRECTORY, &[email.to_owned(), user.to_string()]).await?;
    transaction.commit().await
}
