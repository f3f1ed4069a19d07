//! Accounts with a role in the demo shop, each made once and logged in whenever a token is asked for. In: the gateway, a
//! role's word. Out: access tokens. Roles come from the user service's own `grant`: the first admin has nobody to ask.

use anyhow::{Context, Result};
use serde_json::json;

use super::{demo, http};
use crate::kube::Kube;

pub const CUSTOMER: &str = "customer";

pub struct Account {
    email: String,
    password: String,
}

impl Account {
    pub fn new(kube: &Kube, gateway: &str, role: &str) -> Result<Account> {
        let (email, password) = (format!("{role}-{}@example.com", random_id()?), random_id()?);
        let body = json!({"email": email, "password": password, "name": "Test"});
        http::post(&format!("{gateway}/api/v1/users"), &[], &body)?.ok("register")?;
        if role != CUSTOMER {
            let service = if demo::is_one_process(kube)? {
                "all-in-one"
            } else {
                "user"
            };
            let pod = format!("deployment/{}-{service}", demo::NAME);
            let exec = ["-n", demo::NAMESPACE, "exec", &pod, "-c", service, "--"];
            let grant = ["/usr/bin/shop-server", "grant", "--email", &email, "--role", role];
            kube.run(&[&exec[..], &grant].concat())
                .with_context(|| format!("cannot create the {role} account"))?;
        }
        Ok(Account { email, password })
    }

    /// Good for fifteen minutes.
    pub fn token(&self, gateway: &str) -> Result<String> {
        let body = json!({"email": self.email, "password": self.password});
        let session = http::post(&format!("{gateway}/api/v1/sessions"), &[], &body)?.ok("log in")?;
        let token = session["access_token"].as_str().context("the session has no token")?;
        Ok(token.to_string())
    }
}

pub fn random_id() -> Result<String> {
    let id = std::fs::read_to_string("/proc/sys/kernel/random/uuid").context("no random id")?;
    Ok(id.trim().to_string())
}

/// The header that carries a token.
pub fn bearer(token: &str) -> String {
    format!("authorization: Bearer {token}")
}
