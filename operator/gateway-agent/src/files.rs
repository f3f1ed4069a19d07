//! The storefront's files, which the image has, for Envoy to pass on.

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, header};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use tower_http::services::{ServeDir, ServeFile};

const FOLDER: &str = "/usr/share/shop/web";

pub fn routes() -> Router {
    let file = |name| ServeFile::new(format!("{FOLDER}/{name}"));
    let assets = ServeDir::new(format!("{FOLDER}/assets")).append_index_html_on_directories(false);
    Router::new()
        .nest_service("/assets", assets.precompressed_br().precompressed_gzip())
        .route_service("/sw.js", file("sw.js"))
        .fallback_service(file("index.html"))
        .layer(from_fn(with_lifetime))
}

async fn with_lifetime(mut request: Request, next: Next) -> Response {
    // Times in an image do not tell which release is the one that runs.
    request.headers_mut().remove(header::IF_MODIFIED_SINCE);
    request.headers_mut().remove(header::IF_NONE_MATCH);
    let has_digest = request
        .uri()
        .path()
        .strip_prefix("/assets/")
        .is_some_and(|name| name.contains('-'));
    let mut response = next.run(request).await;
    let lifetime = match response.status().is_success() {
        true if has_digest => "public, max-age=31536000, immutable",
        true => "no-cache",
        // During an upgrade another pod has it.
        false => "no-store",
    };
    response
        .headers_mut()
        .insert(header::CACHE_CONTROL, HeaderValue::from_static(lifetime));
    response
        .headers_mut()
        .insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    response
}
