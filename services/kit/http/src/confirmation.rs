//! Holds the answer to a write until every datastore that the request has used confirms that its state is durable. A
//! datastore whose commits are durable by themselves registers nothing.

use crate::ApiError;
use axum::http::Method;
use axum::response::{IntoResponse, Response};
use futures::future::{BoxFuture, try_join_all};
use shop_contract::api::{CART, INTERNAL, RECOMMENDATIONS};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Reservations, carts and clicks can be lost without harm, so they do not wait.
const EXEMPT: [&str; 3] = [INTERNAL, CART, RECOMMENDATIONS];

type Waits = BTreeMap<Arc<str>, BoxFuture<'static, Result<(), ApiError>>>;

tokio::task_local! {
    static CURRENT: Confirmations;
}

/// The confirmations that a request needs, by tier. A request that needs none has `None`.
#[derive(Clone, Default)]
pub(crate) struct Confirmations(Option<Arc<Mutex<Waits>>>);

/// Makes the current request wait for a future before it is answered, once for each tier. The future is first polled after
/// the handler has returned. Does nothing outside of a request.
pub fn confirm_before_answer<F>(tier: &Arc<str>, wait: impl FnOnce() -> F)
where
    F: Future<Output = Result<(), ApiError>> + Send + 'static,
{
    if let Some(mut waits) = Confirmations::current().waits() {
        waits.entry(tier.clone()).or_insert_with(|| Box::pin(wait()));
    }
}

impl Confirmations {
    pub fn of(method: &Method, route: &str) -> Self {
        let is_exempt = method.is_safe() || EXEMPT.iter().any(|prefix| route.starts_with(prefix));
        Self((!is_exempt).then(Arc::default))
    }

    pub fn current() -> Self {
        CURRENT.try_with(Clone::clone).unwrap_or_default()
    }

    fn waits(&self) -> Option<MutexGuard<'_, Waits>> {
        Some(self.0.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub fn collect<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(self, work)
    }

    /// A refusal acknowledges nothing, and is sent at once.
    pub async fn hold(self, response: Response) -> Response {
        let waits = self.waits().map(|mut waits| std::mem::take(&mut *waits));
        let waits = waits.filter(|_| response.status().as_u16() < 400).unwrap_or_default();
        match try_join_all(waits.into_values()).await {
            Ok(_) => response,
            Err(error) => error.into_response(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run_to_completion;
    use axum::http::StatusCode;
    use shop_contract::api::{ORDERS, RESERVATIONS};

    #[tokio::test]
    async fn only_an_accepted_write_waits_for_its_confirmations() {
        let cases = [
            (Method::POST, ORDERS, StatusCode::CREATED, 503),
            (Method::DELETE, "/api/v1/sessions", StatusCode::NO_CONTENT, 503),
            (Method::POST, ORDERS, StatusCode::CONFLICT, 409),
            (Method::GET, ORDERS, StatusCode::OK, 200),
            (Method::PUT, "/api/v1/cart/lines/{product_id}", StatusCode::OK, 200),
            (Method::POST, RESERVATIONS, StatusCode::CREATED, 201),
        ];
        for (method, route, status, expected) in cases {
            let handler = run_to_completion(async move {
                confirm_before_answer(&"a".into(), || async { Ok(()) });
                confirm_before_answer(&"b".into(), || async {
                    Err(ApiError::unavailable("b", "no confirmation"))
                });
                Ok(status)
            });
            let confirmations = Confirmations::of(&method, route);
            let response = confirmations.clone().collect(handler).await.into_response();
            assert_eq!(
                confirmations.hold(response).await.status(),
                expected,
                "{method} {route}"
            );
        }
    }
}
