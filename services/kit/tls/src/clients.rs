//! The same rules for each library that connects. Without a [`Tls`] they speak clear text.

use crate::{Tls, config};
use lapin::tcp::{OwnedIdentity, OwnedTLSConfig};
use redis::{ClientTlsConfig, ConnectionAddr, RedisResult, TlsCertificates};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY};
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use std::net::IpAddr;

/// It uses no proxy.
#[allow(clippy::disallowed_methods)]
pub fn http_client(tls: Option<&Tls>) -> reqwest::ClientBuilder {
    let config = tls.map_or_else(config::without_authorities, Tls::client_config);
    reqwest::Client::builder().no_proxy().tls_backend_preconfigured(config)
}

/// For servers outside the shop, by the proxy of `HTTPS_PROXY` if there is one. It follows no redirect.
pub fn public_http_client(more_authorities: &str) -> std::io::Result<reqwest::Client> {
    let builder = public_http_builder(more_authorities)?;
    builder.build().map_err(std::io::Error::other)
}

/// The same for a caller that has further settings.
#[allow(clippy::disallowed_methods)]
pub fn public_http_builder(more_authorities: &str) -> std::io::Result<reqwest::ClientBuilder> {
    let config = config::public_client_config(more_authorities).map_err(std::io::Error::other)?;
    let client = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none());
    Ok(client.tls_backend_preconfigured(config))
}

pub fn plain_http_client() -> reqwest::Client {
    http_client(None).build().expect("nothing of it depends on the system")
}

/// Of a URL.
pub fn scheme(tls: Option<&Tls>) -> &'static str {
    if tls.is_some() { "https" } else { "http" }
}

/// `options` have their host already. sqlx also trusts the system's authorities, of which the images have none.
pub fn postgres_options(options: PgConnectOptions, tls: Option<&Tls>) -> PgConnectOptions {
    let mode = match is_address(options.get_host()) {
        true => PgSslMode::VerifyCa,
        false => PgSslMode::VerifyFull,
    };
    match tls {
        None => options.ssl_mode(PgSslMode::Disable),
        Some(Tls::Folder(folder)) => options
            .ssl_mode(mode)
            .ssl_root_cert(folder.join(AUTHORITIES))
            .ssl_client_cert(folder.join(CERTIFICATE))
            .ssl_client_key(folder.join(KEY)),
        Some(Tls::Fixed(identity)) => options
            .ssl_mode(mode)
            .ssl_root_cert_from_pem(identity.authorities.clone().into())
            .ssl_client_cert_from_pem(&identity.certificate)
            .ssl_client_key_from_pem(identity.key.expose()),
        Some(Tls::External(authorities)) => options
            .ssl_mode(PgSslMode::VerifyFull)
            .ssl_root_cert_from_pem(authorities.as_bytes().to_vec()),
    }
}

/// With the certificate of this moment. lapin also trusts the public CAs.
pub fn amqp_config(tls: Option<&Tls>) -> std::io::Result<OwnedTLSConfig> {
    let (identity, authorities) = match tls {
        None => return Ok(OwnedTLSConfig::default()),
        Some(Tls::External(authorities)) => (None, authorities.to_string()),
        Some(tls) => {
            let identity = tls.identity()?;
            let (pem, key) = (identity.certificate.into(), identity.key.expose().into());
            (Some(OwnedIdentity::PKCS8 { pem, key }), identity.authorities)
        }
    };
    Ok(OwnedTLSConfig {
        identity,
        cert_chain: Some(authorities),
    })
}

/// With the certificate of this moment.
pub fn redis_address(host: &str, port: u16, tls: Option<&Tls>) -> RedisResult<ConnectionAddr> {
    let Some(tls) = tls else {
        return Ok(ConnectionAddr::Tcp(host.to_owned(), port));
    };
    let address = ConnectionAddr::TcpTls {
        host: host.to_owned(),
        port,
        insecure: false,
        tls_params: None,
    };
    let client = redis::Client::build_with_tls(address, redis_certificates(tls)?)?;
    let mut address = client.get_connection_info().addr().clone();
    address.set_danger_accept_invalid_hostnames(is_address(host) && !matches!(tls, Tls::External(_)));
    Ok(address)
}

fn redis_certificates(tls: &Tls) -> RedisResult<TlsCertificates> {
    if let Tls::External(authorities) = tls {
        return Ok(TlsCertificates {
            client_tls: None,
            root_cert: Some(authorities.as_bytes().to_vec()),
        });
    }
    let identity = tls.identity()?;
    Ok(TlsCertificates {
        client_tls: Some(ClientTlsConfig {
            client_cert: identity.certificate.into(),
            client_key: identity.key.expose().into(),
        }),
        root_cert: Some(identity.authorities.into()),
    })
}

fn is_address(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok()
}
