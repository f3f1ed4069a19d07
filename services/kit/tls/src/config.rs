//! What rustls needs to serve and to call.

use crate::Tls;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{ResolvesClientCert, Resumption, verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{CryptoProvider, ring, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, RootCertStore, ServerConfig, SignatureScheme,
    WantsVerifier,
};
use std::sync::{Arc, LazyLock};

static PROVIDER: LazyLock<Arc<CryptoProvider>> = LazyLock::new(|| Arc::new(crypto_provider()));

/// The cryptography of every connection. It has no post-quantum key exchange, which is why rustls deprecates it.
#[expect(
    deprecated,
    reason = "the other TLS libraries of the workspace are also built with ring"
)]
pub fn crypto_provider() -> CryptoProvider {
    ring::default_provider()
}

impl Tls {
    /// For one connection. It refuses clients without a certificate of the shop.
    pub fn server_config(&self) -> Result<ServerConfig, Error> {
        let clients = WebPkiClientVerifier::builder_with_provider(self.roots()?.into(), PROVIDER.clone());
        let mut config = ServerConfig::builder_with_provider(PROVIDER.clone())
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .with_client_cert_verifier(clients.build().map_err(general)?)
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(self.signing_key()?)));
        config.send_tls13_tickets = 0;
        Ok(config)
    }

    /// For any number of connections.
    pub fn client_config(&self) -> ClientConfig {
        if let Self::External(authorities) = self {
            let roots = roots(authorities).unwrap_or_else(|_| RootCertStore::empty());
            return client().with_root_certificates(roots).with_no_client_auth();
        }
        let this = Arc::new(self.clone());
        let verified = client().dangerous().with_custom_certificate_verifier(this.clone());
        let mut config = verified.with_client_cert_resolver(this);
        // A resumed session would rest on a certificate that may no longer be trusted.
        config.resumption = Resumption::disabled();
        config
    }

    fn roots(&self) -> Result<RootCertStore, Error> {
        roots(&self.identity().map_err(general)?.authorities)
    }

    fn signing_key(&self) -> Result<CertifiedKey, Error> {
        let identity = self.identity().map_err(general)?;
        signing_key(&identity.certificate, identity.key.expose())
    }
}

/// Fails unless the key is that of the chain's first certificate. Both are PEM.
pub fn signing_key(chain: &str, key: &str) -> Result<CertifiedKey, Error> {
    let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(general)?;
    CertifiedKey::from_der(certificates(chain)?, key, &PROVIDER)
}

pub fn roots(authorities: &str) -> Result<RootCertStore, Error> {
    let mut roots = RootCertStore::empty();
    certificates(authorities)?
        .into_iter()
        .try_for_each(|it| roots.add(it))?;
    Ok(roots)
}

/// Trusts nobody.
pub fn without_authorities() -> ClientConfig {
    client()
        .with_root_certificates(RootCertStore::empty())
        .with_no_client_auth()
}

/// Trusts the public authorities, and those of `more` (PEM).
pub fn public_client_config(more: &str) -> Result<ClientConfig, Error> {
    let mut roots = RootCertStore::from_iter(webpki_roots::TLS_SERVER_ROOTS.iter().cloned());
    certificates(more)?.into_iter().try_for_each(|it| roots.add(it))?;
    Ok(client().with_root_certificates(roots).with_no_client_auth())
}

fn client() -> ConfigBuilder<ClientConfig, WantsVerifier> {
    let versions = ClientConfig::builder_with_provider(PROVIDER.clone()).with_safe_default_protocol_versions();
    versions.expect("ring has ciphers for both versions")
}

fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, Error> {
    let all: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    all.map_err(general)
}

fn general(error: impl ToString) -> Error {
    Error::General(error.to_string())
}

impl ServerCertVerifier for Tls {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let certificate = ParsedCertificate::try_from(certificate)?;
        let algorithms = PROVIDER.signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&certificate, &self.roots()?, intermediates, now, algorithms)?;
        if !matches!(name, ServerName::IpAddress(_)) {
            verify_server_name(&certificate, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(
            message,
            certificate,
            signed,
            &PROVIDER.signature_verification_algorithms,
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(
            message,
            certificate,
            signed,
            &PROVIDER.signature_verification_algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        PROVIDER.signature_verification_algorithms.supported_schemes()
    }
}

impl ResolvesClientCert for Tls {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.signing_key().ok().map(Arc::new)
    }

    fn has_certs(&self) -> bool {
        true
    }
}
