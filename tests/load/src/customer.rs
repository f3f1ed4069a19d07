//! Customers of a run: registered through the API, so that mails have somewhere to go. Their tokens are signed here when
//! the shop's seed is known, and come from logging in otherwise.

use crate::client::with_retries;
use anyhow::{Context, anyhow};
use futures::{StreamExt, TryStreamExt};
use shop_client::Client;
use shop_contract::api::{RegisterUser, Role};
use shop_kit_token::{Claims, Signer};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use uuid::Uuid;

/// Password hashes are what they should be: slow.
const AT_A_TIME: usize = 4;
/// Of a token's fifteen minutes.
const RENEW: Duration = Duration::from_secs(600);
const PASSWORD: &str = "correct horse battery staple";

#[derive(Clone)]
pub struct Customer {
    pub id: Uuid,
    email: String,
    signer: Option<Arc<Signer>>,
    /// With the customer's token, and when that was made.
    client: Arc<Mutex<Option<(Instant, Client)>>>,
}

impl Customer {
    /// Returns the token.
    pub async fn log_in(&self, shop: &Client) -> anyhow::Result<String> {
        Ok(shop.log_in(&self.email, PASSWORD).await?.access_token)
    }

    async fn start_session(&self, shop: &Client) -> anyhow::Result<()> {
        let session = with_retries(async || shop.log_in(&self.email, PASSWORD).await).await;
        let client = shop.with_token(&session.context("logging a customer in")?.access_token);
        *self.client.lock().await = Some((Instant::now(), client));
        Ok(())
    }

    /// The shop's client with a token that holds.
    pub async fn client(&self, shop: &Client) -> anyhow::Result<Client> {
        let mut kept = self.client.lock().await;
        if let Some((_, client)) = kept.as_ref().filter(|(made, _)| made.elapsed() < RENEW) {
            return Ok(client.clone());
        }
        let token = match &self.signer {
            Some(signer) => sign(signer, self.id, Role::Customer),
            None => self.log_in(shop).await?,
        };
        let client = shop.with_token(&token);
        *kept = Some((Instant::now(), client.clone()));
        Ok(client)
    }
}

pub fn signer(seed: Option<&str>) -> anyhow::Result<Option<Arc<Signer>>> {
    let signer = seed.map(Signer::from_seed).transpose();
    Ok(signer
        .map_err(|error| anyhow!("SHOP_LOAD_TOKEN_SEED {error}"))?
        .map(Arc::new))
}

/// A token for whoever `signer` says it is.
pub fn sign(signer: &Signer, user: Uuid, role: Role) -> String {
    signer.sign(&Claims::new(user, false, shop_kit_token::now()).with_role(role))
}

/// Registers `count` customers nobody has been before.
pub async fn register(shop: &Client, signer: Option<Arc<Signer>>, count: u32) -> anyhow::Result<Vec<Customer>> {
    let one = |number: u32| register_one(shop, signer.clone(), number);
    futures::stream::iter((0..count).map(one))
        .buffer_unordered(AT_A_TIME)
        .try_collect()
        .await
}

/// Logs the customers in, so that their tokens name real sessions and no login falls into the next ten minutes.
pub async fn start_sessions(shop: &Client, customers: &[Customer]) -> anyhow::Result<()> {
    futures::stream::iter(customers.iter().map(|customer| customer.start_session(shop)))
        .buffer_unordered(AT_A_TIME)
        .try_collect()
        .await
}

async fn register_one(shop: &Client, signer: Option<Arc<Signer>>, number: u32) -> anyhow::Result<Customer> {
    let account = RegisterUser {
        email: format!("load-{}@example.com", Uuid::now_v7().simple()),
        password: PASSWORD.to_owned(),
        name: format!("Load {number}"),
        id: None,
    };
    let key = Uuid::now_v7();
    let user = with_retries(async || shop.register(&account, key).await).await;
    Ok(Customer {
        id: user.context("registering a customer")?.id,
        email: account.email,
        signer,
        client: Arc::default(),
    })
}
