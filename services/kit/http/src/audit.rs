//! The audit trail: a log line for each request of the shop's staff, also for one that was refused or broken off.

use axum::extract::Request;
use axum::http::header::AUTHORIZATION;
use shop_contract::api::Role;
use shop_kit_telemetry::AUDIT;
use std::sync::{Arc, OnceLock};
use uuid::Uuid;

/// An extension of each request with a token. Whoever has checked that says whose it is.
#[derive(Clone, Default)]
pub struct Actor(Arc<OnceLock<(Uuid, Role)>>);

impl Actor {
    pub fn is(&self, user: Uuid, role: Role) {
        self.0.get_or_init(|| (user, role));
    }
}

pub(crate) struct Entry {
    actor: Actor,
    /// Without the query, which may hold what a customer is called.
    path: String,
}

impl Entry {
    pub fn begin(request: &mut Request) -> Option<Self> {
        let actor = request.headers().get(AUTHORIZATION).map(|_| Actor::default())?;
        request.extensions_mut().insert(actor.clone());
        let path = request.uri().path().to_owned();
        Some(Self { actor, path })
    }

    pub fn end(&self, method: &str, status: u16) {
        if let Some((actor, role)) = self.actor.0.get().filter(|(_, role)| *role != Role::Customer) {
            let path = self.path.as_str();
            tracing::info!(target: AUDIT, %actor, %role, method, path, status, "{role} {actor}: {method} {path}");
        }
    }
}
