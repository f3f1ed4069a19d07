//! Accounts and sessions.

use crate::{Client, Error};
use reqwest::Method;
use shop_contract::api::user::{Account, SessionTokens};
use shop_contract::api::{LogIn, RegisterUser, SESSIONS, USERS};
use uuid::Uuid;

const PASSWORD: &str = "correct horse battery staple";

impl Client {
    pub async fn register(&self, account: &RegisterUser, key: Uuid) -> Result<Account, Error> {
        self.request(Method::POST, USERS).key(key).body(account).read().await
    }

    pub async fn log_in(&self, email: &str, password: &str) -> Result<SessionTokens, Error> {
        let body = LogIn {
            code: None,
            email: email.to_owned(),
            password: password.to_owned(),
        };
        self.request(Method::POST, SESSIONS).body(&body).read().await
    }

    /// A new customer, for tests: the id, and a client with the customer's token. No mail reaches the address.
    pub async fn new_customer(&self) -> Result<(Uuid, Self), Error> {
        let account = RegisterUser {
            email: format!("{}@example.invalid", Uuid::now_v7()),
            password: PASSWORD.to_owned(),
            name: "A customer".to_owned(),
            id: None,
        };
        let user = self.register(&account, Uuid::now_v7()).await?;
        let session = self.log_in(&account.email, PASSWORD).await?;
        Ok((user.id, self.with_token(&session.access_token)))
    }
}
