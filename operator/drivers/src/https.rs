//! An HTTP client for servers outside the shop, in clear text or with TLS.

use http_body_util::BodyExt;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::{self, connect::HttpConnector};
use hyper_util::rt::TokioExecutor;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, RootCertStore};
use std::error::Error;
use std::sync::Arc;

pub type Client<Body> = legacy::Client<HttpsConnector<HttpConnector>, Body>;

/// `authority` is trusted besides the public ones: certificates in PEM.
pub fn client<Body: BodyExt<Data: Send> + Send>(authority: Option<&str>) -> Result<Client<Body>, Box<dyn Error>> {
    let mut roots = RootCertStore::from_iter(webpki_roots::TLS_SERVER_ROOTS.iter().cloned());
    for certificate in CertificateDer::pem_slice_iter(authority.unwrap_or_default().as_bytes()) {
        roots.add(certificate?)?;
    }
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let tls = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(client_with(tls))
}

pub fn client_with<Body: BodyExt<Data: Send> + Send>(tls: ClientConfig) -> Client<Body> {
    let connector = HttpsConnectorBuilder::new().with_tls_config(tls);
    let connector = connector.https_or_http().enable_http1().build();
    // Many servers close a connection after a minute of silence, and a request of that moment fails.
    let idle = std::time::Duration::from_secs(20);
    legacy::Client::builder(TokioExecutor::new())
        .pool_idle_timeout(idle)
        .build(connector)
}

/// The outer causes only repeat the address.
pub fn innermost(error: &dyn Error) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}
