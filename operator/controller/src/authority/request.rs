//! What is asked of cert-manager, and what is made of its answers. The keys stay with the operator.

use super::{ISSUER, Values, issue, read};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::{SignedDuration, Timestamp};
use rustls::RootCertStore;
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use serde_json::{Value, json};
use shop_api::spec::IssuerRef;
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY};
use shop_plan::certificates::{Offer, PublicOrder};
use shop_plan::operation::certificate_renewal::LIFETIME;
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;

/// Less would not do for the rounds in which an authority is replaced.
const SHORTEST_LIFE: SignedDuration = SignedDuration::from_mins(50);

#[derive(Clone)]
pub struct Request {
    pub issuer: IssuerRef,
    pub hosts: BTreeSet<String>,
    holder: String,
    pub(super) key: String,
}

#[derive(Debug, PartialEq)]
pub enum Answer {
    Signed(Values),
    Pending(String),
    /// For good: only a new request can help.
    Refused(String),
}

impl Request {
    /// With the spec of its CertificateRequest.
    pub fn new(secret: &str, hosts: &BTreeSet<String>, issuer: &IssuerRef) -> Result<(Self, Value), rcgen::Error> {
        let key = issue::new_key()?;
        let parameters = issue::parameters(issue::holder(secret), hosts.clone(), Timestamp::now(), LIFETIME)?;
        let serves = (!hosts.is_empty()).then_some("server auth");
        let spec = json!({
            "issuerRef": issuer,
            "request": STANDARD.encode(parameters.serialize_request(&key)?.pem()?),
            "duration": format!("{}h", LIFETIME.as_hours()),
            "usages": Vec::from_iter(["digital signature", "client auth"].into_iter().chain(serves)),
        });
        let (issuer, hosts, key) = (issuer.clone(), hosts.clone(), key.serialize_pem());
        let holder = issue::holder(secret).to_owned();
        Ok((
            Self {
                issuer,
                hosts,
                holder,
                key,
            },
            spec,
        ))
    }

    pub fn answer(&self, status: &Value, now: Timestamp) -> Answer {
        if let Some(why) = not_ready(status) {
            let is_final = |one: &Value| {
                matches!(one["reason"].as_str(), Some("Failed" | "Denied"))
                    || (one["type"] == "Denied" || one["type"] == "InvalidRequest") && one["status"] == "True"
            };
            return if conditions(status).any(is_final) {
                Answer::Refused(why)
            } else {
                Answer::Pending(why)
            };
        }
        let pem = |field: &str| {
            let bytes = STANDARD.decode(status[field].as_str().unwrap_or_default());
            format!("{}\n", String::from_utf8_lossy(&bytes.unwrap_or_default()).trim())
        };
        let values = Values::from([
            (CERTIFICATE.into(), pem("certificate")),
            (KEY.into(), self.key.clone()),
            (AUTHORITIES.into(), pem("ca")),
            (ISSUER.into(), self.issuer.to_string()),
        ]);
        self.check(&values, now)
            .map_or_else(Answer::Refused, |()| Answer::Signed(values))
    }

    /// Whatever a pod would stumble over.
    fn check(&self, values: &Values, now: Timestamp) -> Result<(), String> {
        let Offer { certificate, signer } = read::offer(values)?;
        let [roots, chain] = [AUTHORITIES, CERTIFICATE].map(|key| read::chain(&values[key]).unwrap_or_default());
        let is_root = |one: x509_parser::certificate::X509Certificate<'_>| one.is_ca() && one.subject() == one.issuer();
        if roots.len() != 1 || !roots[0].parse_x509().is_ok_and(is_root) {
            return Err(
                "status.ca must contain exactly one root certificate, because OpenSSL rejects a chain that does \
                 not end at a root"
                    .into(),
            );
        }
        for (what, end) in [
            ("root", signer.root.not_after),
            ("intermediate", certificate.chain_ends()),
            ("certificate", certificate.not_after),
        ] {
            if end < now + SHORTEST_LIFE {
                return Err(format!("its {what} is valid only until {end}"));
            }
        }
        if certificate.not_before > now + SignedDuration::from_mins(1) {
            return Err(format!(
                "its certificate is not valid before {}",
                certificate.not_before
            ));
        }
        let name = chain[0].parse_x509().ok();
        let name = name
            .as_ref()
            .and_then(|one| one.subject().iter_common_name().next()?.as_str().ok());
        let der = |pem: &x509_parser::pem::Pem| CertificateDer::from(pem.contents.clone());
        if certificate.hosts != self.hosts || name != Some(&self.holder) {
            return Err("its certificate has other names than were requested".into());
        }
        let chain = Vec::from_iter(chain.iter().map(der));
        self.verify(der(&roots[0]), &chain, now.max(certificate.not_before))
            .map_err(|error| format!("its certificate cannot be used with its root: {error}"))
    }

    fn verify(&self, root: CertificateDer<'_>, chain: &[CertificateDer<'_>], at: Timestamp) -> anyhow::Result<()> {
        let (mut roots, provider) = (RootCertStore::empty(), shop_kit_tls::crypto_provider());
        roots.add(root)?;
        let at = UnixTime::since_unix_epoch(at.as_duration().unsigned_abs());
        if !self.hosts.is_empty() {
            let (first, algorithms) = (
                ParsedCertificate::try_from(&chain[0])?,
                provider.signature_verification_algorithms.all,
            );
            verify_server_cert_signed_by_trust_anchor(&first, &roots, &chain[1..], at, algorithms)?;
        }
        let clients = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), Arc::new(provider)).build()?;
        clients.verify_client_cert(&chain[0], &chain[1..], at)?;
        Ok(())
    }
}

/// Never the key.
impl std::fmt::Debug for Request {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?} of {}", self.hosts, self.issuer)
    }
}

/// The spec of the Certificate for customers.
pub fn public(
    PublicOrder {
        name,
        hostnames,
        issuer,
    }: &PublicOrder,
) -> Value {
    let mut spec = json!({"secretName": name, "issuerRef": issuer, "privateKey": {"rotationPolicy": "Always"}});
    let (addresses, names): (Vec<_>, Vec<_>) = hostnames.iter().partition(|host| host.parse::<IpAddr>().is_ok());
    for (key, hosts) in [("ipAddresses", addresses), ("dnsNames", names)] {
        if !hosts.is_empty() {
            spec[key] = json!(hosts);
        }
    }
    spec
}

/// Of a Certificate or CertificateRequest, in cert-manager's words.
pub fn not_ready(status: &Value) -> Option<String> {
    if conditions(status).any(|one| one["type"] == "Ready" && one["status"] == "True") {
        return None;
    }
    let told = conditions(status).filter(|one| one["type"] != "Approved");
    let words = BTreeSet::from_iter(told.filter_map(|one| one["message"].as_str()));
    Some(match words.is_empty() {
        true => "the request has no response yet: check that cert-manager is running, and whether its requests need \
             approval"
            .into(),
        false => Vec::from_iter(words).join(", "),
    })
}

fn conditions(status: &Value) -> impl Iterator<Item = &Value> {
    status["conditions"].as_array().into_iter().flatten()
}
