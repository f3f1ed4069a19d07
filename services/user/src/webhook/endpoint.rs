//! The webhooks of the merchant's systems, from `spec.webhooks`.

use serde::Deserialize;
use shop_contract::env::WEBHOOKS;
use shop_kit_config::Env;

#[derive(Clone, Deserialize)]
pub struct Endpoint {
    pub name: String,
    pub url: String,
    /// All, if empty.
    #[serde(default)]
    pub events: Vec<String>,
    #[serde(skip)]
    pub secret: String,
}

impl Endpoint {
    pub fn read_all(env: &Env) -> Option<Vec<Self>> {
        let all = serde_json::from_str(env.optional(WEBHOOKS).as_deref().unwrap_or("[]"));
        let mut all: Vec<Self> = all.map_err(|error| env.problem(WEBHOOKS, error)).ok()?;
        for (index, endpoint) in all.iter_mut().enumerate() {
            // One that is malformed fails its deliveries, not the process.
            endpoint.secret = env.optional(&format!("{WEBHOOKS}_{index}")).unwrap_or_default();
        }
        Some(all)
    }

    pub fn takes(&self, kind: &str) -> bool {
        self.events.is_empty() || self.events.iter().any(|it| it == kind)
    }
}
