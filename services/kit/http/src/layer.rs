//! The layer around every route: gives the request an id, admits it, ends it at its deadline, turns a panic and every
//! refusal without a body into a problem, counts it by route template, traces it and logs it once.

use crate::admission::{self, Admission};
use crate::confirmation::Confirmations;
use crate::error::problem_response;
use crate::{ApiError, audit, span};
use axum::Router;
use axum::extract::{DefaultBodyLimit, MatchedPath, Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Version, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use futures::FutureExt;
use shop_contract::api::{MAX_BODY_BYTES, PRODUCT_IMPORTS};
use shop_contract::problem::Problem;
use shop_kit_telemetry::{Metrics, Scope};
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Taken from the client when it is short and plain, made otherwise; returned with every answer.
pub const REQUEST_ID: &str = "x-request-id";

/// In metrics only, as nginx and gRPC have it.
const CLIENT_CLOSED: u16 = 499;

/// The deadline of a request that uploads a product file. It is the longest that the gateway can wait for a request.
const UPLOAD_DEADLINE: Duration = Duration::from_secs(3600);

/// The id of the request being handled.
#[derive(Clone, Debug)]
pub struct RequestId(pub String);

/// What every service's HTTP server has in common.
#[derive(Clone)]
pub struct HttpLayer {
    pub service: &'static str,
    pub metrics: Metrics,
    /// A request that takes longer is answered with 504.
    pub deadline: Duration,
    /// Bytes; a larger body is answered with 413.
    pub body_limit: usize,
    admission: Admission,
}

impl HttpLayer {
    pub fn new(service: &'static str, metrics: Metrics) -> Self {
        Self {
            service,
            metrics,
            deadline: Duration::from_secs(10),
            body_limit: MAX_BODY_BYTES,
            admission: Admission::new(),
        }
    }

    /// Nothing may be added to the router afterwards.
    pub fn wrap(self, router: Router) -> Router {
        router
            .fallback(|| async { ApiError::not_found("no such path") })
            .layer(DefaultBodyLimit::max(self.body_limit))
            .layer(from_fn_with_state(self, handle))
    }
}

async fn handle(State(layer): State<HttpLayer>, mut request: Request, next: Next) -> Response {
    let started = Instant::now();
    let method = method_label(request.method());
    let matched = request
        .extensions()
        .get::<MatchedPath>()
        .map(|path| path.as_str().to_owned());
    let route = matched.unwrap_or_else(|| "unmatched".to_owned());
    let id = request_id(request.headers());
    request.extensions_mut().insert(RequestId(id.clone()));
    let entry = audit::Entry::begin(&mut request);
    let audit = |status| entry.iter().for_each(|entry| entry.end(method, status));
    let span = span::start(request.headers(), &id, method, &route);
    // One process may run all services.
    let service = shop_contract::service::of_path(&route).unwrap_or(layer.service);
    let scope = Scope::request(service, id.clone(), route.clone(), span.context());
    let span = span.in_scope(&scope);

    let answer = async {
        let mut unanswered = Unanswered(Some(|| {
            audit(CLIENT_CLOSED);
            layer
                .metrics
                .request(method, &route, CLIENT_CLOSED, started.elapsed(), None);
        }));
        let response = run(&layer, request, &route, next).await;
        unanswered.0 = None;
        let (status, took) = (response.status().as_u16(), started.elapsed());
        audit(status);
        let exported = span::end(span, &response, &id);
        layer.metrics.request(method, &route, status, took, exported);
        tracing::debug!(method, status, took_ms = took.as_millis() as u64, "answered");
        finish(response, &id)
    };
    scope.run(answer).await
}

async fn run(layer: &HttpLayer, request: Request, route: &str, next: Next) -> Response {
    let Some(admitted) = layer.admission.admit(&request, route) else {
        return admission::refusal(tier(layer));
    };
    let is_http1 = request.version() < Version::HTTP_2;
    let is_upload = request.method() != Method::GET && route.starts_with(PRODUCT_IMPORTS);
    let deadline = if is_upload { UPLOAD_DEADLINE } else { layer.deadline };
    let confirmations = Confirmations::of(request.method(), route);
    let handler = confirmations.clone().collect(next.run(request));
    let work = AssertUnwindSafe(admitted.during(handler)).catch_unwind();
    let response = match tokio::time::timeout(deadline, work).await {
        Ok(Ok(response)) => response,
        Ok(Err(_panic)) => ApiError::internal(tier(layer), "a handler panicked").into_response(),
        Err(_late) => deadline_exceeded(layer, deadline).into_response(),
    };
    admitted.end(response.status());
    // Waiting for another region says nothing about the load on this process.
    drop(admitted);
    let mut response = confirmations.hold(response).await;
    if is_http1 && response.status() == StatusCode::INTERNAL_SERVER_ERROR {
        // So whoever calls the Service's address is soon left with connections to the pods that work.
        response
            .headers_mut()
            .insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
    response
}

/// Calls its function when it is dropped, as a request is whose client has left.
struct Unanswered<F: FnOnce()>(Option<F>);

impl<F: FnOnce()> Drop for Unanswered<F> {
    fn drop(&mut self) {
        if let Some(count) = self.0.take() {
            count();
        }
    }
}

fn tier(layer: &HttpLayer) -> String {
    format!("service/{}", layer.service)
}

fn deadline_exceeded(layer: &HttpLayer, deadline: Duration) -> ApiError {
    let detail = format!("not done after {} s", deadline.as_secs());
    let mut error = ApiError::new(StatusCode::GATEWAY_TIMEOUT, "deadline", detail);
    error.tier = Some(tier(layer));
    error
}

fn method_label(method: &Method) -> &'static str {
    match method.as_str() {
        "GET" => "GET",
        "HEAD" => "HEAD",
        "POST" => "POST",
        "PUT" => "PUT",
        "PATCH" => "PATCH",
        "DELETE" => "DELETE",
        "OPTIONS" => "OPTIONS",
        _ => "_OTHER",
    }
}

fn request_id(headers: &HeaderMap) -> String {
    let given = headers
        .get(REQUEST_ID)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default();
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    if (1..=64).contains(&given.len()) && given.bytes().all(plain) {
        given.to_owned()
    } else {
        Uuid::now_v7().to_string()
    }
}

/// Completes a problem with the request's id and makes one where a layer below answered a bare status.
fn finish(mut response: Response, id: &str) -> Response {
    let status = response.status();
    let known = response.extensions_mut().remove::<Problem>();
    if let Some(problem) = known.or_else(|| problem_for_status(status)) {
        let body = problem_response(Problem {
            request_id: Some(id.to_owned()),
            ..problem
        });
        let (made, body) = body.into_parts();
        let (mut parts, _) = response.into_parts();
        parts.headers.remove(header::CONTENT_LENGTH);
        parts.headers.extend(made.headers);
        response = Response::from_parts(parts, body);
    }
    // What does not say that it is public is one customer's, also to a CDN that keeps all it may.
    let lifetime = response.headers_mut().entry(header::CACHE_CONTROL);
    lifetime.or_insert(HeaderValue::from_static("no-store"));
    if let Ok(value) = HeaderValue::from_str(id) {
        response.headers_mut().insert(REQUEST_ID, value);
    }
    response
}

fn problem_for_status(status: StatusCode) -> Option<Problem> {
    let kind = match status {
        StatusCode::METHOD_NOT_ALLOWED => "method",
        status if status.is_client_error() => "refused",
        status if status.is_server_error() => "internal",
        _ => return None,
    };
    let detail = if status == StatusCode::METHOD_NOT_ALLOWED {
        "see the `allow` header"
    } else {
        ""
    };
    Some(ApiError::new(status, kind, detail).problem())
}
