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
use shop_contract::api::picture::PICTURES;
use shop_contract::api::{ANALYTICS, NOTIFICATIONS, ORDERS, PRODUCTS, RECOMMENDATIONS, RECONCILIATION, REGION_HEALTH};
use shop_contract::degradation::Degradation;
use shop_contract::policy::LATENCY_TARGET;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

/// A client's mistake that is answered sooner has waited for nothing.
const AT_ONCE: Duration = Duration::from_millis(5);

tokio::task_local! {
    static CURRENT: Arc<Admitted>;
}

#[derive(Clone)]
pub struct Admission(Arc<Mutex<Limit>>);

/// A request under way. It has its place until this is dropped.
pub struct Admitted {
    admission: Admission,
    route: String,
    target: Option<Duration>,
    since: Instant,
    status: OnceLock<StatusCode>,
}

impl Admission {
    pub fn new() -> Self {
        Self(Arc::new(Mutex::new(Limit::new(Instant::now()))))
    }

    pub fn admit(&self, request: &Request, route: &str) -> Option<Arc<Admitted>> {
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
        // Pictures wait for their store and health checks for the barrier, under bounds of their own, and take no place of
        // the others.
        let admission = if route.starts_with(PICTURES) || route == REGION_HEALTH {
            Self::new()
        } else {
            self.clone()
        };
        let is_admitted = admission.limit().admit(route, priority, target, since);
        is_admitted.then(|| {
            Arc::new(Admitted {
                admission,
                route: route.to_owned(),
                target,
                since,
                status: OnceLock::new(),
            })
        })
    }

    fn limit(&self) -> MutexGuard<'_, Limit> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Admitted {
    /// For work that outlasts its client.
    pub fn current() -> Option<Arc<Self>> {
        CURRENT.try_with(Clone::clone).ok()
    }

    pub fn during<F: Future>(self: &Arc<Self>, work: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(self.clone(), work)
    }

    pub fn end(&self, status: StatusCode) {
        let _ = self.status.set(status);
    }
}

impl Drop for Admitted {
    fn drop(&mut self) {
        let took = self.since.elapsed();
        let is_sample = tells_of_load(self.status.get().map(StatusCode::as_u16), took, self.target);
        self.admission
            .limit()
            .release(&self.route, self.target, is_sample.then_some(took));
    }
}

/// Whether the time that a request took does. Without a `status` its client has left.
fn tells_of_load(status: Option<u16>, took: Duration, target: Option<Duration>) -> bool {
    match status {
        // A datastore that is away is no overload.
        Some(503) => false,
        Some(400..500) => took > AT_ONCE,
        Some(_) => true,
        None => target.is_some_and(|target| took > target),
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
