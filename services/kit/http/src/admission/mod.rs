//! Admission control: a process that has more to do than it can refuses the least important requests at once, so that the
//! others are answered in time. See docs/decisions/overload.md.

mod limit;
#[cfg(test)]
mod tests;

use crate::ApiError;
use axum::extract::Request;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse, Response};
use limit::{Limit, Priority};
use shop_contract::api::{ANALYTICS, NOTIFICATIONS, ORDERS, PRODUCTS, RECOMMENDATIONS, RECONCILIATION};
use shop_contract::degradation::Degradation;
use shop_contract::policy::LATENCY_TARGET;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

#[derive(Clone)]
pub struct Admission(Arc<Mutex<Limit>>);

/// A request under way.
pub struct Admitted<'a> {
    admission: &'a Admission,
    route: &'a str,
    since: Instant,
    /// Whether its duration tells of load. That of a client who leaves does.
    is_sample: bool,
}

impl Admission {
    pub fn new() -> Self {
        Self(Arc::new(Mutex::new(Limit::new(Instant::now()))))
    }

    pub fn admit<'a>(&'a self, request: &Request, route: &'a str) -> Option<Admitted<'a>> {
        let target = request.headers().get(LATENCY_TARGET);
        let target = target.and_then(|target| target.to_str().ok()?.parse().ok());
        let (target, since) = (target.map(Duration::from_millis), Instant::now());
        let mut query = request.uri().query().unwrap_or_default().split('&');
        let priority = priority(request.method(), route);
        // These share their path with requests that cost far less.
        let route = match route {
            PRODUCTS if query.any(|pair| pair.starts_with("q=")) => "search",
            ORDERS if priority == Priority::Checkout => "checkout",
            route => route,
        };
        let is_admitted = self.limit().admit(route, priority, target, since);
        is_admitted.then(|| Admitted {
            admission: self,
            route,
            since,
            is_sample: true,
        })
    }

    fn limit(&self) -> MutexGuard<'_, Limit> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Admitted<'_> {
    /// A datastore that is away is no overload, and a request that was malformed has waited for nothing.
    pub fn end(mut self, status: StatusCode) {
        self.is_sample = ![400, 403, 422, 503].contains(&status.as_u16());
    }
}

impl Drop for Admitted<'_> {
    fn drop(&mut self) {
        let took = self.is_sample.then(|| self.since.elapsed());
        self.admission.limit().release(self.route, took);
    }
}

pub fn refusal(tier: String) -> Response {
    let error = ApiError::refused(
        Degradation::Overloaded,
        tier,
        "the shop is busy and has done nothing: try again",
    );
    // Envoy does not repeat such a request.
    ([("x-envoy-ratelimited", "true")], error).into_response()
}

fn priority(method: &Method, route: &str) -> Priority {
    let extras = [RECOMMENDATIONS, ANALYTICS, NOTIFICATIONS, RECONCILIATION];
    match (method, route) {
        (&Method::POST, ORDERS) => Priority::Checkout,
        (&Method::GET, ORDERS | PRODUCTS) => Priority::Low,
        _ if extras.iter().any(|extra| route.starts_with(extra)) => Priority::Low,
        _ => Priority::Normal,
    }
}
