//! What the values of a Secret say. A certificate counts only together with its key.

use super::{NEXT_CERTIFICATE, NEXT_KEY, ROTATE, Values, get};
use jiff::Timestamp;
use sha2::{Digest, Sha256};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, UPDATED};
use shop_plan::component::gateway::{PUBLIC_CERTIFICATE, PUBLIC_KEY};
use shop_plan::policy::certificates::{Authority, Certificate, Issued};
use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use x509_parser::extensions::GeneralName;
use x509_parser::pem::Pem;
use x509_parser::public_key::PublicKey;

/// `None` unless it trusts whoever signs, and has somebody who does or will.
pub fn authority(values: &Values) -> Option<Authority> {
    let trusted = trusted(values)?;
    let of = |certificate, key| match values.contains_key(certificate) {
        true => pair(values, certificate, key)
            .ok()
            .filter(|found| trusted.contains(&found.fingerprint))
            .map(Some),
        false => Some(None),
    };
    let (signer, next) = (of(CERTIFICATE, KEY)?, of(NEXT_CERTIFICATE, NEXT_KEY)?);
    (signer.is_some() || next.is_some()).then(|| Authority {
        signer,
        has_next: next.is_some(),
        trusted,
        rotate: get(values, ROTATE).to_owned(),
    })
}

pub fn issued(values: &Values) -> Option<Issued> {
    let certificate = pair(values, CERTIFICATE, KEY).ok()?;
    let public = match values.contains_key(PUBLIC_CERTIFICATE) || values.contains_key(PUBLIC_KEY) {
        true => Some(pair(values, PUBLIC_CERTIFICATE, PUBLIC_KEY).ok()?),
        false => None,
    };
    Some(Issued {
        given: public.filter(|public| *public != certificate),
        certificate,
        trusted: trusted(values)?,
        updated: get(values, UPDATED).parse().ok()?,
        rotate: get(values, ROTATE).to_owned(),
    })
}

/// The user's Secret for the gateway, or what is wrong with it. Its fingerprint is that of the whole chain.
pub fn given(values: &Values) -> Result<Certificate, String> {
    pair(values, CERTIFICATE, KEY)
}

pub fn fingerprint(der: &[u8]) -> String {
    Sha256::digest(der).iter().map(|byte| format!("{byte:02x}")).collect()
}

fn trusted(values: &Values) -> Option<BTreeSet<String>> {
    let all = chain(get(values, AUTHORITIES))?;
    Some(all.iter().map(|pem| fingerprint(&pem.contents)).collect())
}

/// `None` unless it has certificates, and nothing else.
fn chain(text: &str) -> Option<Vec<Pem>> {
    let read = |pem: Result<Pem, _>| pem.ok().filter(|pem| pem.parse_x509().is_ok());
    let all: Vec<Pem> = Pem::iter_from_buffer(text.as_bytes())
        .map(read)
        .collect::<Option<_>>()?;
    (!all.is_empty()).then_some(all)
}

fn pair(values: &Values, certificate: &str, key: &str) -> Result<Certificate, String> {
    if let Some(missing) = [certificate, key].into_iter().find(|name| !values.contains_key(*name)) {
        return Err(format!("it has no key {missing}"));
    }
    let unreadable = || format!("{certificate} is not a chain of certificates in PEM");
    let chain = chain(get(values, certificate)).ok_or_else(unreadable)?;
    let first = chain[0].parse_x509().map_err(|_| unreadable())?;
    let fits = shop_kit_tls::signing_key(get(values, certificate), get(values, key)).is_ok();
    // Envoy would refuse other kinds.
    if !fits || !matches!(first.public_key().parsed(), Ok(PublicKey::RSA(_) | PublicKey::EC(_))) {
        return Err(format!(
            "{key} is not the key of the first certificate in {certificate}, or not an unencrypted one of RSA (2,048 to 4,096 \
             bits), P-256 or P-384"
        ));
    }
    let names = first.subject_alternative_name().map_err(|_| unreadable())?;
    let hosts = names.iter().flat_map(|names| &names.value.general_names);
    let host = |name: &GeneralName<'_>| match name {
        GeneralName::DNSName(host) => Some(host.to_lowercase()),
        GeneralName::IPAddress(bytes) => Some(Ipv4Addr::from(<[u8; 4]>::try_from(*bytes).ok()?).to_string()),
        _ => None,
    };
    let time = |seconds| Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX);
    Ok(Certificate {
        fingerprint: fingerprint(&Vec::from_iter(
            chain.iter().flat_map(|pem| pem.contents.iter().copied()),
        )),
        subject: first.subject().to_string(),
        issuer: first.issuer().to_string(),
        hosts: hosts.filter_map(host).collect(),
        not_before: time(first.validity().not_before.timestamp()),
        not_after: time(first.validity().not_after.timestamp()),
    })
}
