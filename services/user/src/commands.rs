//! What is done from outside the API, because nobody in the shop could make the first admin or let the last one in again.

use crate::email::Email;
use crate::link::Purpose;
use crate::store::{link, user};
use anyhow::{Context, anyhow, ensure};
use shop_contract::api::Role;
use shop_contract::api::user::Account;
use shop_kit_postgres::ShardedPool;

/// Returns the account as it was.
pub async fn grant(shards: &ShardedPool, email: &str, role: Role) -> anyhow::Result<Account> {
    let account = find(shards, email).await?;
    ensure!(
        user::set_role(shards, account.id, role).await?,
        "{email} can have no role"
    );
    Ok(account)
}

/// Unlocks an account and removes its password, sessions and second factor. Returns the token of a password reset.
pub async fn recover(shards: &ShardedPool, email: &str) -> anyhow::Result<String> {
    let Account { id, email, .. } = find(shards, email).await?;
    let pool = shards.of_user(id)?.pool;
    let mut transaction = pool.begin().await?;
    user::clear_credentials(&mut transaction, id).await?;
    transaction.commit().await?;
    Ok(link::issue(&pool, id, Purpose::ResetPassword, &email).await?)
}

async fn find(shards: &ShardedPool, email: &str) -> anyhow::Result<Account> {
    let parsed = Email::parse(email).map_err(|error| anyhow!("`{email}` {error}"))?;
    let found = user::find_by_email(shards, &parsed).await?.filter(|it| !it.synthetic);
    Ok(found
        .with_context(|| format!("no account with a password has the address {email}"))?
        .account)
}
